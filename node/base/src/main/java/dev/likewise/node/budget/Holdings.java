package dev.likewise.node.budget;

import dev.likewise.node.budget.Budget.Lease;
import dev.likewise.node.budget.Evictable.Activity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * How much of one budget each network and each address holds, and whose leases give way when it is scarce. Holders of
 * nothing are not stored, so the budget's limit bounds the size. Not thread-safe.
 */
final class Holdings {
    /** A victim holds at least this multiple of the newcomer's total, so that equals do not displace each other. */
    private static final int VICTIM_FACTOR = 2;

    private static final Comparator<Holder<?>> LARGEST_FIRST = Comparator.<Holder<?>>comparingLong(
                    holder -> -holder.amount)
            .thenComparingLong(holder -> holder.client.prefix())
            .thenComparingInt(holder -> holder.client.addressBytes());

    /** A network with its addresses, largest first, or an address with its leases, oldest first. */
    private static final class Holder<T> {
        private final Client client;
        private final Set<T> parts;
        private long amount;

        Holder(Client client, Set<T> parts) {
            this.client = client;
            this.parts = parts;
        }
    }

    private final Map<Client, Holder<Lease>> addresses = new HashMap<>();
    private final Map<Client, Holder<Holder<Lease>>> networks = new HashMap<>();
    private final Set<Holder<Holder<Lease>>> ranking = new TreeSet<>(LARGEST_FIRST);

    long ofAddress(Client client) {
        return amountOf(addresses.get(client));
    }

    long ofNetwork(Client client) {
        return amountOf(networks.get(client.network()));
    }

    private static long amountOf(Holder<?> holder) {
        return holder == null ? 0 : holder.amount;
    }

    /** Records that the amount of a client's lease has changed. */
    void update(Client client, Lease lease, long before, long after) {
        var address = addresses.computeIfAbsent(client, key -> new Holder<>(key, new LinkedHashSet<>()));
        var network =
                networks.computeIfAbsent(client.network(), key -> new Holder<>(key, new TreeSet<>(LARGEST_FIRST)));
        if (after == 0) {
            address.parts.remove(lease);
        } else {
            address.parts.add(lease);
        }
        add(address, after - before, addresses, network.parts);
        add(network, after - before, networks, ranking);
    }

    private static <T> void add(Holder<T> holder, long delta, Map<Client, Holder<T>> index, Set<Holder<T>> sorted) {
        sorted.remove(holder);
        holder.amount += delta;
        if (holder.amount == 0) {
            index.remove(holder.client);
        } else {
            sorted.add(holder);
        }
    }

    /**
     * Returns leases that cover the amount that a client wants, or none if there are too few. They belong to much larger
     * networks, or to much larger addresses in the client's own network.
     */
    List<Lease> victimsFor(Client client, long amount) {
        List<Lease> victims = new ArrayList<>();
        long missing = amount;
        long networkMin = VICTIM_FACTOR * (ofNetwork(client) + amount);
        for (var network : ranking) {
            if (missing <= 0 || network.amount < networkMin) {
                break;
            }
            missing = collect(network, 0, missing, victims);
        }
        var own = networks.get(client.network());
        if (own != null) {
            missing = collect(own, VICTIM_FACTOR * (ofAddress(client) + amount), missing, victims);
        }
        return missing > 0 ? List.of() : victims;
    }

    /** Adds leases of the addresses that hold at least {@code addressMin}, and returns the amount still missing. */
    private static long collect(Holder<Holder<Lease>> network, long addressMin, long wanted, List<Lease> victims) {
        long missing = wanted;
        for (Holder<Lease> address : network.parts) {
            if (missing <= 0 || address.amount < addressMin) {
                break;
            }
            for (Activity activity : List.of(Activity.IDLE, Activity.OPEN)) {
                for (var leases = address.parts.iterator(); missing > 0 && leases.hasNext(); ) {
                    Lease lease = leases.next();
                    if (lease.activity() == activity) {
                        victims.add(lease);
                        missing -= lease.amount();
                    }
                }
            }
        }
        return missing;
    }
}
