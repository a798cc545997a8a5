package dev.likewise.replication.link;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.DecisionTable.Fact;
import dev.likewise.replication.link.DecisionTable.State;
import dev.likewise.replication.link.Encounters.Encounter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps one member for each name. The process that has a link keeps the name, and retires the other members with that
 * name once they stay silent, as happens after a lost disk. A node that is retired by mistake is rebuilt, and recovers
 * its writes. See ADR 0074.
 */
final class NameConflicts {
    private final Links links;
    private final Encounters encounters;
    private final long waitMillis;

    /** For each silent member, the tick since which this node could have heard from it. */
    private final Map<ReplicaId, Long> silentSince = new TreeMap<>();

    /** @param waitMillis how long a member has to respond, and to prove that it is still running */
    NameConflicts(Links links, Encounters encounters, long waitMillis) {
        this.links = links;
        this.encounters = encounters;
        this.waitMillis = waitMillis;
    }

    /** Adds whether another process has the name of a peer. A link to one that has died takes a while to time out. */
    void addFacts(Set<Fact> facts, NodeSummary own, Encounter met) {
        NodeSummary peer = met.peer();
        boolean isOwnName = own.hasNameOf(peer) && own.state() == State.ACTIVE && peer.state() != State.ACTIVE;
        NodeSummary.addIf(facts, Fact.NAME_IN_USE, isOwnName);
        NodeSummary.addIf(facts, Fact.NAME_IS_TAKEN, isOwnName && !own.id().equals(peer.id()));
        for (Links.Link link : links.up()) {
            NodeSummary other = link.summary(link.peer());
            boolean isSameReplica = other.id().equals(peer.id());
            if (other.hasNameOf(peer) && !(isSameReplica && other.run() == peer.run())) {
                facts.add(Fact.NAME_IN_USE);
                NodeSummary.addIf(
                        facts,
                        Fact.NAME_IS_TAKEN,
                        !isSameReplica && link.lastReceivedTicks() - met.since() > waitMillis);
            }
        }
    }

    /** Returns the members to retire now. */
    List<ReplicaId> membersToRetire(ReplicaId self, MemberTable members, long ticks) {
        // Without a complete peer, a silent member may have the only copy. A peer may still reject after its Hello.
        List<ReplicaId> silent = members.otherIncarnations(self).stream()
                .filter(member -> !links.peers().contains(member))
                .filter(member -> encounters.peers().noneMatch(peer -> peer.id().equals(member)))
                .filter(member -> links.up().stream()
                        .anyMatch(link -> link.peerReports.number() > 1
                                && link.summary(link.peer()).isComplete()))
                .toList();
        silentSince.keySet().retainAll(silent);
        silent.forEach(member -> silentSince.putIfAbsent(member, ticks));
        return silent.stream()
                .filter(member -> ticks - silentSince.get(member) >= waitMillis)
                .toList();
    }
}
