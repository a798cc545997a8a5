package dev.likewise.replication.region;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Decides when a node that starts has what its siblings have: their records of all origins, and their receipts. Before
 * that the node would tell users an old state, and would repeat taps that a sibling has answered.
 *
 * <p>A node gives records and receipts whether it serves or not. So nodes that start together do not block each other.
 */
final class Arrival {
    /** How long the node waits for the link to a sibling that is a member. */
    static final long LINK_WAIT_MILLIS = 2_000;

    /** The node stops waiting when it has come no closer for this long. A broken sibling must not stop the region. */
    static final long PATIENCE_MILLIS = 10_000;

    private final ReplicaId self;
    private final Supplier<MemberTable> members;
    private final Consumer<List<ReplicaId>> whenOver;
    private final Map<ReplicaId, Long> knownSince = new TreeMap<>();

    /** One report of each sibling. Later reports do not move the goal, because under load it would never be reached. */
    private final Map<ReplicaId, List<PeerView>> goals = new TreeMap<>();

    private long progress;
    private long movedAt;

    Arrival(Now now, ReplicaId self, Supplier<MemberTable> members, Consumer<List<ReplicaId>> whenOver) {
        this.self = self;
        this.members = members;
        this.whenOver = whenOver;
        this.movedAt = now.ticks();
    }

    /** Returns true, after it has told the node, if the wait is over. */
    boolean tick(Now now, List<ShardView> views, Map<ReplicaId, Region.Sibling> linked) {
        List<ReplicaId> awaited = new ArrayList<>();
        for (ReplicaId member : members.get().active()) {
            if (member.isSiblingOf(self)
                    && !member.node().equals(self.node())
                    && !linked.containsKey(member)
                    && now.ticks() - knownSince.computeIfAbsent(member, first -> now.ticks()) < LINK_WAIT_MILLIS) {
                awaited.add(member);
            }
        }
        if (awaitsSnapshot(views, linked.values())) {
            goals.clear();
            movedAt = now.ticks();
            return false;
        }
        long reached = 0;
        for (Region.Sibling sibling : linked.values()) {
            // A sibling that joins has nothing to give, and may need hours.
            if (sibling.views.stream().noneMatch(PeerView::takesNothing)) {
                long missing = missingRecords(views, goals.computeIfAbsent(sibling.id, first -> sibling.views));
                reached += sibling.receipts.map(ReceiptExchange::pagesStored).orElse(0L) - missing;
                if (missing > 0 || !isLevelWith(sibling)) {
                    awaited.add(sibling.id);
                }
            }
        }
        if (reached != progress) {
            progress = reached;
            movedAt = now.ticks();
        }
        boolean over = awaited.isEmpty() || now.ticks() - movedAt >= PATIENCE_MILLIS;
        if (over) {
            whenOver.accept(awaited);
        }
        return over;
    }

    /** A node with data waits for the end of a snapshot only while a sibling serves in its place. */
    private static boolean awaitsSnapshot(List<ShardView> views, Collection<Region.Sibling> linked) {
        boolean replaced = linked.stream().anyMatch(sibling -> sibling.heard.getServing());
        return views.stream()
                .anyMatch(view -> view.pending() && (replaced || view.applied().equals(VersionVector.EMPTY)));
    }

    private long missingRecords(List<ShardView> views, List<PeerView> goal) {
        long missing = 0;
        for (ShardView view : views) {
            VersionVector wanted = goal.get(view.shard()).applied();
            for (ReplicaId origin : wanted.asMap().keySet()) {
                if (!origin.equals(self)) {
                    missing += Math.max(0, wanted.seq(origin) - view.applied().seq(origin));
                }
            }
        }
        return missing;
    }

    private static boolean isLevelWith(Region.Sibling sibling) {
        // Only its first Standing tells whether this node lags.
        return sibling.heard.getNumber() > 0
                && !sibling.heard.getYouLag()
                && sibling.receipts.map(ReceiptExchange::isComplete).orElse(true);
    }
}
