package dev.likewise.replication.stability;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What one node knows, at one moment, about the deltas that each cluster member has. Immutable.
 *
 * <p>Conclusions are drawn only from <i>conclusive</i> members, which can receive nothing that the active members do
 * not already have or have yet to write. Such a member is not merging a snapshot, and no longer accepts deltas from any
 * retired replica.
 *
 * @param members must include every replica that the reports have named
 * @param views the durable views of this node's shards, by number
 * @param unmetPeers the configured addresses that this node has never reached, and which may belong to unknown members
 * @param reports the last report of each connected peer
 */
public record Stability(
        ReplicaId self,
        MemberTable members,
        List<ShardView> views,
        Set<String> unmetPeers,
        Map<ReplicaId, MemberReport> reports) {

    /**
     * One report of a member, which describes all its shards at the same moment.
     *
     * @param receivedAt when it arrived, in ticks
     * @param retiring whether a shard may still have been accepting deltas from a replica that the report lists as
     *     retired
     * @param shards by number
     */
    public record MemberReport(long receivedAt, boolean retiring, List<PeerView> shards) {
        public MemberReport {
            shards = List.copyOf(shards);
        }

        /** A configured peer that nobody has met may be another member. */
        boolean hasMetAllPeers() {
            return shards.stream().allMatch(PeerView::allPeersContacted);
        }
    }

    public Stability {
        views = List.copyOf(views);
        unmetPeers = Set.copyOf(unmetPeers);
        reports = Map.copyOf(reports);
    }

    /** Returns a copy with a later state of this node. */
    public Stability with(MemberTable moreMembers, List<ShardView> laterViews) {
        return new Stability(self, MemberTable.merge(members, moreMembers), laterViews, unmetPeers, reports);
    }

    /** Returns the ids of the active members that are not connected, and the addresses of peers that never were. */
    public SortedSet<String> unreachable() {
        SortedSet<String> names = new TreeSet<>(unmetPeers);
        for (ReplicaId member : matching(member -> !member.equals(self) && !reports.containsKey(member))) {
            names.add(member.toString());
            names.removeAll(members.get(member).gossip());
        }
        return names;
    }

    /**
     * Returns what may still reveal an unknown member: the addresses that this node has never reached, and the ids of
     * the members that report such addresses.
     */
    public SortedSet<String> mayKnowOtherMembers() {
        SortedSet<String> names = new TreeSet<>(unmetPeers);
        matching(member -> reports.containsKey(member) && !reports.get(member).hasMetAllPeers())
                .forEach(member -> names.add(member.toString()));
        return names;
    }

    /**
     * Returns the active members that may have deltas of these origins which this node lacks. If there is none, and the
     * origins are retired, this node has all of their logs that will ever be delivered. The result includes this node
     * while it is not conclusive.
     */
    public SortedSet<ReplicaId> mayHaveMoreOf(Collection<ReplicaId> origins) {
        return matching(member -> member.equals(self)
                ? !isConclusive()
                : conclusiveReport(member)
                        .map(report -> origins.stream().anyMatch(origin -> hasMoreOf(origin, report)))
                        .orElse(true));
    }

    private boolean hasMoreOf(ReplicaId origin, MemberReport report) {
        return views.stream()
                .anyMatch(view ->
                        !Frontier.of(view).includes(Frontier.of(report.shards().get(view.shard())), origin));
    }

    boolean isConclusive() {
        int retired = members.retired().size();
        return views.stream().allMatch(view -> !view.pending() && view.retired() == retired);
    }

    Optional<MemberReport> conclusiveReport(ReplicaId member) {
        Set<ReplicaId> retired = members.retired();
        return Optional.ofNullable(reports.get(member))
                .filter(report -> !report.retiring())
                .filter(report -> report.shards().stream()
                        .allMatch(shard -> !shard.pending() && shard.retired().containsAll(retired)));
    }

    SortedSet<ReplicaId> matching(Predicate<ReplicaId> condition) {
        return members.active().stream().filter(condition).collect(Collectors.toCollection(TreeSet::new));
    }
}
