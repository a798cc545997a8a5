package dev.likewise.replication.stability;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.Stability.MemberReport;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.IntStream;

/**
 * Waits until a <i>cut</i>, the state of all shards of this node at one moment, is causally stable. Two things then
 * hold: every active member has the cut on its disk, and this node has every write that a member made before it had the
 * cut. No clock is involved. Not thread-safe.
 *
 * <p>This takes two reports from each member. The first shows that the member has the cut in all shards. The second,
 * which follows about a heartbeat later, also includes the writes that were on their way to another shard at that time.
 * This node must then apply everything in the second report.
 *
 * <p>Source: Baquero, Almeida and Shoker, "Making operation-based CRDTs operation-based", DAIS 2014.
 */
public final class CausalBarrier {
    private final List<Frontier> cut;

    /** For each member, when its first report that includes the cut arrived, in ticks. */
    private final Map<ReplicaId, Long> hasCutSince = new HashMap<>();

    /** The first report after that. It is kept because, under load, the newest one may always be ahead of this node. */
    private final Map<ReplicaId, MemberReport> laterReports = new HashMap<>();

    /**
     * Takes the cut from a store, including commits that are not durable yet. Discard the barrier if the store is
     * reopened, because those may be lost.
     */
    public CausalBarrier(NodeStore store) {
        cut = IntStream.range(0, store.shards())
                .mapToObj(shard -> {
                    ShardState state = store.shard(shard).state();
                    return new Frontier(state.applied(), state.forks());
                })
                .toList();
    }

    /** Takes the cut from the durable views of all shards, by number. */
    public CausalBarrier(List<ShardView> views) {
        cut = views.stream().map(Frontier::of).toList();
    }

    /**
     * Updates the barrier, and returns the members that it is waiting for, which may include this node. The cut is
     * stable if there are none. Call it about once per heartbeat, or more often.
     */
    public SortedSet<ReplicaId> awaited(Stability now) {
        List<Frontier> own = now.views().stream().map(Frontier::of).toList();
        return now.matching(member -> member.equals(now.self())
                ? !now.isConclusive() || !now.unmetPeers().isEmpty() || !includes(own, cut)
                : !hasPassed(member, now.conclusiveReport(member).filter(MemberReport::hasMetAllPeers), own));
    }

    private boolean hasPassed(ReplicaId member, Optional<MemberReport> report, List<Frontier> own) {
        if (report.isEmpty() || !includes(frontiers(report.get()), cut)) {
            hasCutSince.remove(member);
            laterReports.remove(member);
            return false;
        }
        MemberReport newest = report.get();
        if (hasCutSince.computeIfAbsent(member, absent -> newest.receivedAt()) == newest.receivedAt()) {
            return false;
        }
        // Any later report will do. The first one may name deltas that a rollback has since erased.
        MemberReport first = laterReports.computeIfAbsent(member, absent -> newest);
        return includes(own, frontiers(first)) || includes(own, frontiers(newest));
    }

    private static List<Frontier> frontiers(MemberReport report) {
        return report.shards().stream().map(Frontier::of).toList();
    }

    private static boolean includes(List<Frontier> shards, List<Frontier> others) {
        return IntStream.range(0, shards.size())
                .allMatch(shard -> shards.get(shard).includes(others.get(shard)));
    }
}
