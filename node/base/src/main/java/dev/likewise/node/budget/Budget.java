package dev.likewise.node.budget;

import dev.likewise.node.budget.Evictable.Activity;
import java.util.List;
import java.util.Optional;

/**
 * A limited amount of one resource, of which clients hold parts through {@link Lease}s. Thread-safe.
 *
 * <p>A client gets what it asks for if one of these holds:
 *
 * <ol>
 *   <li>The resource is not {@linkplain Resource#scarceAbove scarce}.
 *   <li>Its address and its network stay within their shares, which are percentages of what is still <em>unused</em>.
 *   <li>It can displace leases of a much larger holder; see {@link Holdings#victimsFor}.
 * </ol>
 *
 * <p>Source: the dynamic thresholds and the pushout policy in Choudhury and Hahne, "Dynamic Queue Length Thresholds for
 * Shared-Memory Packet Switches", 1998.
 */
public final class Budget {
    /** By default, a network can thus hold four fifths, which one greedy address cannot deny to its neighbors. */
    private static final int SHARES_PER_NETWORK = 16;

    /** Evicted leases are released asynchronously. Meanwhile, the limit may be exceeded by this fraction. */
    private static final int OVERDRAFT_DIVISOR = 8;

    /** A network that wants no more than this fraction of the limit has not caused the scarcity. */
    private static final int BYSTANDER_DIVISOR = 100;

    private final long limit;
    private final long scarceAbove;
    private final int sharePercent;
    private final Rejections rejections;

    // Guarded by this.
    private final Holdings holdings = new Holdings();
    private long used;

    /**
     * @param limit in the resource's unit, at least 0
     * @param sharePercent how much of the unused amount one address may hold, 1 to 100; 0 disables shares and eviction
     */
    public Budget(Resource resource, long limit, int sharePercent) {
        this.limit = limit;
        this.scarceAbove = resource.scarceAbove(limit);
        this.sharePercent = sharePercent;
        this.rejections = new Rejections(resource);
    }

    /** Returns an empty lease that is never evicted. */
    public Lease lease(Client client) {
        return new Lease(client, null);
    }

    /** Returns an empty lease that may be evicted, unless its client is trusted. */
    public Lease lease(Client client, Evictable owner) {
        return new Lease(client, owner);
    }

    /** Tests whether a client could acquire an amount now, without acquiring it. A rejection is counted. */
    public synchronized Optional<Rejection> check(Client client, long amount) {
        return fits(client, amount, used) || !victimsFor(client, amount).isEmpty()
                ? Optional.empty()
                : reject(client, amount);
    }

    private Optional<Rejection> makeRoom(Client client, long amount, long usedBefore) {
        if (fits(client, amount, usedBefore)) {
            return Optional.empty();
        }
        List<Lease> victims = victimsFor(client, amount);
        victims.forEach(Lease::evict);
        return victims.isEmpty() ? reject(client, amount) : Optional.empty();
    }

    private boolean fits(Client client, long amount, long usedBefore) {
        if (amount <= 0 || usedBefore + amount <= (hasShare(client) ? scarceAbove : limit)) {
            return true;
        }
        long unused = limit - usedBefore;
        // Rounded up, so that the last unit of a small budget can be used.
        long share = (unused * sharePercent + 99) / 100;
        return amount <= unused
                && holdings.ofAddress(client) + amount <= share
                && holdings.ofNetwork(client) + amount <= SHARES_PER_NETWORK * share;
    }

    private List<Lease> victimsFor(Client client, long amount) {
        return used > limit + limit / OVERDRAFT_DIVISOR ? List.of() : holdings.victimsFor(client, amount);
    }

    private Optional<Rejection> reject(Client client, long amount) {
        boolean isBystander =
                !hasShare(client) || holdings.ofNetwork(client) + amount <= Math.max(1, limit / BYSTANDER_DIVISOR);
        return rejections.add(client, isBystander ? Rejection.Cause.LIMIT : Rejection.Cause.SHARE);
    }

    public synchronized long used() {
        return used;
    }

    public Usage usage() {
        return rejections.usage(used(), limit);
    }

    /** Whether a client is limited to a share, and not only by the limit. */
    public boolean hasShare(Client client) {
        return sharePercent > 0 && !client.isTrusted();
    }

    /** The amount that one connection, request or task holds. Thread-safe. A rejected change has no effect. */
    public final class Lease {
        private final Evictable owner;

        // Guarded by the budget.
        private Client client;
        private long amount;
        private Optional<Rejection> eviction = Optional.empty();

        private Lease(Client client, Evictable owner) {
            this.client = client;
            this.owner = owner;
        }

        /** Adds to the amount, or with a negative argument subtracts from it, which always succeeds. */
        public Optional<Rejection> grow(long delta) {
            return grow(delta, delta);
        }

        private Optional<Rejection> grow(long delta, long required) {
            synchronized (Budget.this) {
                Optional<Rejection> rejection =
                        eviction.isPresent() && delta > 0 ? eviction : makeRoom(client, required, used);
                if (rejection.isEmpty()) {
                    force(delta);
                }
                return rejection;
            }
        }

        /**
         * Like {@link #grow(long)}, but needs only one unused unit, so the budget may be overdrawn once. This lets a
         * trusted client get an item that is larger than a small budget, such as a page of an export.
         */
        public Optional<Rejection> growIfNotExhausted(long delta) {
            return grow(delta, Math.min(1, delta));
        }

        /** Sets the amount, which is at least 0. Shrinking always succeeds. */
        public Optional<Rejection> resize(long total) {
            synchronized (Budget.this) {
                return grow(total - amount);
            }
        }

        /** Charges the amount to another client from now on. This always succeeds for a trusted client. */
        public Optional<Rejection> transferTo(Client other) {
            synchronized (Budget.this) {
                if (other.equals(client)) {
                    return Optional.empty();
                }
                attribute(amount, 0);
                Optional<Rejection> rejection = makeRoom(other, amount, Math.min(used, limit) - amount);
                client = rejection.isEmpty() ? other : client;
                attribute(0, amount);
                return rejection;
            }
        }

        /** Adds an amount that is already in use, even beyond the limit. Precede it with {@link Budget#check}. */
        public void force(long delta) {
            synchronized (Budget.this) {
                attribute(amount, amount + delta);
                amount += delta;
                used += delta;
            }
        }

        /** Returns the whole amount to the budget. The lease can be released again, and grow again unless evicted. */
        public void release() {
            synchronized (Budget.this) {
                force(-amount);
            }
        }

        public long amount() {
            synchronized (Budget.this) {
                return amount;
            }
        }

        Activity activity() {
            return owner == null ? Activity.WORKING : owner.activity();
        }

        /** The amount stays in use until the owner releases it, but no longer counts against the client. */
        private void evict() {
            Optional<Rejection> reason = reject(client, 0);
            attribute(amount, 0);
            eviction = reason;
            owner.evict();
        }

        private void attribute(long before, long after) {
            if (before != after && hasShare(client) && eviction.isEmpty()) {
                holdings.update(client, this, before, after);
            }
        }
    }
}
