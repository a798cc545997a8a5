package dev.likewise.replication.link;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.Links.Link;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Remembers the processes that this node has met recently without a link having come up. */
final class Encounters {
    /** Bounds memory, because any number of nodes can connect. */
    private static final int ENCOUNTERS_MAX = 256;

    /**
     * The last Hello of one process.
     *
     * @param address the dialed address, or the remote host of an accepted connection
     * @param dialed whether this node has ever dialed it
     * @param since the tick of its first Hello, or of the first in which it was retired
     */
    record Encounter(NodeSummary peer, String address, boolean dialed, long since, long ticks) {}

    /** A member and its copy have the same replica id. */
    private record Key(ReplicaId id, long run) {}

    private final long memoryMillis;
    private final Map<Key, Encounter> encounters =
            new TreeMap<>(Comparator.comparing(Key::id).thenComparing(Key::run));

    Encounters(GossipSettings settings) {
        // A node that is still there is met again with every redial.
        memoryMillis = 3 * settings.redialMaxMillis() + 2 * settings.heartbeatMillis() + 2_000;
    }

    /** Records a Hello, and returns everything that is known of its sender. */
    Encounter met(NodeSummary peer, Link link, long ticks) {
        Optional<Encounter> last = of(peer);
        long since = last.filter(before -> before.peer().isRetired() == peer.isRetired())
                .map(Encounter::since)
                .orElse(ticks);
        // The source port changes with every connection.
        Encounter next = last.filter(before -> before.dialed() && !link.dialed)
                .map(before -> new Encounter(peer, before.address(), true, since, ticks))
                .orElseGet(() -> new Encounter(
                        peer,
                        link.dialed ? link.address : link.address.replaceFirst(":[0-9]+$", ""),
                        link.dialed,
                        since,
                        ticks));
        // An address and a store each have one process at a time.
        encounters
                .values()
                .removeIf(other ->
                        (link.dialed && other.dialed() && other.address().equals(link.address))
                                || peer.isRestartOf(other.peer()));
        if (last.isPresent() || encounters.size() < ENCOUNTERS_MAX) {
            encounters.put(new Key(peer.id(), peer.run()), next);
        }
        return next;
    }

    Optional<Encounter> of(NodeSummary peer) {
        return Optional.ofNullable(encounters.get(new Key(peer.id(), peer.run())));
    }

    /** Forgets a process whose link is up, along with the earlier runs and the damaged store that it replaces. */
    void linked(NodeSummary peer) {
        encounters
                .values()
                .removeIf(met -> met.peer().id().equals(peer.id())
                        ? peer.runsOf(peer.id()).endOf(met.peer().run()).isPresent()
                        : met.peer().isDamaged() && met.peer().hasNameOf(peer));
    }

    void expire(long ticks) {
        encounters.values().removeIf(encounter -> ticks - encounter.ticks() > memoryMillis);
    }

    /** Returns all encounters, by replica id. */
    Stream<Encounter> all() {
        return encounters.values().stream();
    }

    Stream<NodeSummary> peers() {
        return all().map(Encounter::peer);
    }
}
