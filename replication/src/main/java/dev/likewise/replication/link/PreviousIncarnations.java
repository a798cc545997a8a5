package dev.likewise.replication.link;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the previous incarnations of a node that started empty or from a backup, which are the members with the same
 * region and node name that do not respond. While such a member is running, its peers do not admit this node.
 *
 * <p>A live node that is retired by mistake re-bootstraps and recovers its writes. The decision is made once per empty disk
 * and is not repeated after a re-bootstrap, so two nodes cannot retire each other indefinitely. See ADR 0022.
 */
final class PreviousIncarnations {
    private final ReplicaId self;
    private final Links links;
    private final long waitMillis;
    private final Runnable whenDone;
    private final Set<ReplicaId> responded = new TreeSet<>();

    /** For each unresponsive candidate, the tick since which it is known and a peer with data is connected. */
    private final Map<ReplicaId, Long> silentSince = new TreeMap<>();

    /** The incarnations to retire; {@code null} until decided. */
    private List<ReplicaId> previous;

    private boolean done;

    /** The tick since which peers have rejected this node because of its name. */
    private OptionalLong rejectedSince = OptionalLong.empty();

    private boolean gaveUp;

    /**
     * @param waitMillis how long a member with the same name has to respond
     */
    PreviousIncarnations(ReplicaId self, Links links, long waitMillis, Runnable whenDone) {
        this.self = self;
        this.links = links;
        this.waitMillis = waitMillis;
        this.whenDone = whenDone;
    }

    boolean isPending() {
        return !done;
    }

    /** Records that a peer has a link to a member with this node's name. A link to a dead one times out. */
    void nameTaken(long ticks) {
        rejectedSince = OptionalLong.of(rejectedSince.orElse(ticks));
        gaveUp |= previous == null && ticks - rejectedSince.getAsLong() > 2 * waitMillis;
    }

    boolean isRejected() {
        return previous == null && rejectedSince.isPresent();
    }

    /** Whether this node must stop trying, because it would otherwise take over when that member next restarts. */
    boolean hasGivenUp() {
        return gaveUp;
    }

    /** Returns the replicas to retire now. */
    List<ReplicaId> tick(long ticks, MemberTable members) {
        if (previous == null) {
            return decide(ticks, members);
        }
        if (!done && anyLink(link -> link.peerReports.view(0).retired().containsAll(previous))) {
            done = true;
            whenDone.run();
        }
        return List.of();
    }

    private List<ReplicaId> decide(long ticks, MemberTable members) {
        links.up().stream().filter(link -> link.peerReports.number() > 1).forEach(link -> responded.add(link.peer()));
        // An empty peer may not know the previous incarnations, and a candidate may hold the only copy of the data.
        // A peer that has sent only its Hello may still reject this node.
        if (!anyLink(
                link -> link.peerReports.number() > 1 && link.party(link.peer()).isComplete())) {
            silentSince.clear();
            return List.of();
        }
        rejectedSince = OptionalLong.empty();
        List<ReplicaId> silent = members.otherIncarnations(self).stream()
                .filter(candidate -> !responded.contains(candidate))
                .toList();
        silent.forEach(candidate -> silentSince.putIfAbsent(candidate, ticks));
        if (silent.stream().anyMatch(candidate -> ticks - silentSince.get(candidate) < waitMillis)) {
            return List.of();
        }
        previous = silent;
        return previous;
    }

    private boolean anyLink(Predicate<Links.Link> test) {
        return links.up().stream().anyMatch(test);
    }
}
