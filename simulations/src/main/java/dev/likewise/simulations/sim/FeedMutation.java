package dev.likewise.simulations.sim;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.replication.feed.ClusterPosition;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.feed.ClusterReader.ChangeBatch;
import dev.likewise.replication.feed.ClusterReader.GoneException;
import dev.likewise.replication.feed.ClusterReader.RegisterChange;
import dev.likewise.replication.feed.HighWaterMarks;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.ShardState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Mutations of the change feed and of the cursors that consumers keep. */
enum FeedMutation implements Mutation {
    /** Consumers of the change feed see deltas that are not durable. */
    FEED_BEFORE_DURABLE(Detector.seeds()) {
        @Override
        public ShardView viewForConsumers(ShardView published, ShardState written) {
            return new ShardView(
                    published.shard(),
                    written.applied(),
                    written.purged(),
                    written.horizon(),
                    written.clock(),
                    Map.of(),
                    0);
        }
    },
    /** The cursor of a full page is the end of the logs, so the rest is skipped. */
    FEED_SKIPS_AFTER_FULL_PAGE(Detector.seeds()) {
        @Override
        public ChangeBatch changes(ClusterReader reader, ClusterPosition after, int limit) {
            ChangeBatch page = reader.page(after, limit);
            return page.more() ? new ChangeBatch(page.writes(), page.subjects(), reader.end(), false) : page;
        }
    },
    /** A node that is behind a cursor moves it back to its own end, so changes are delivered again. */
    FEED_CURSOR_MOVES_BACK(Detector.seeds()) {
        @Override
        public ChangeBatch changes(ClusterReader reader, ClusterPosition after, int limit) {
            return reader.page(after.notAfter(reader.end()), limit);
        }
    },
    /** A page is sorted by stamps, which differs from the order of a log that has late taps. */
    FEED_SORTED_BY_STAMP(Detector.seeds()) {
        @Override
        public ChangeBatch changes(ClusterReader reader, ClusterPosition after, int limit) {
            ChangeBatch page = reader.page(after, limit);
            List<RegisterChange> sorted = new ArrayList<>(page.writes());
            sorted.sort(Comparator.comparing(write -> write.register().stamp().time()));
            return new ChangeBatch(sorted, page.subjects(), page.next(), page.more());
        }
    },
    /** Trimmed deltas are skipped without an error. */
    FEED_HIDES_TRIM(Detector.seeds()) {
        @Override
        public ChangeBatch changes(ClusterReader reader, ClusterPosition after, int limit) {
            try {
                return reader.page(after, limit);
            } catch (GoneException gone) {
                return new ChangeBatch(List.of(), Set.of(), reader.end(), false);
            }
        }
    },
    /** A node rejects a cursor from a node that is ahead of it. */
    FEED_REJECTS_CURSOR_AHEAD(Detector.seeds()) {
        @Override
        public ChangeBatch changes(ClusterReader reader, ClusterPosition after, int limit) {
            reader.requireAllUpTo(after);
            return reader.page(after, limit);
        }
    },
    /** Consumers of the change feed do not export again after a replica is retired. */
    FEED_IGNORES_RETIREMENT(Detector.disasters(100)) {
        @Override
        public MemberTable membersForConsumers(MemberTable correct) {
            MemberTable visible = MemberTable.EMPTY.with(correct.cluster());
            for (ReplicaId active : correct.active()) {
                visible = visible.with(active, correct.get(active));
            }
            return visible;
        }
    },
    /** Cursors do not identify their cluster. */
    FEED_IGNORES_CLUSTER(Detector.scenario("consumer-meets-another-cluster")) {
        @Override
        public MemberTable membersForConsumers(MemberTable correct) {
            MemberTable anonymous = MemberTable.EMPTY;
            for (ReplicaId member : correct.asMap().keySet()) {
                anonymous = anonymous.with(member, correct.get(member));
            }
            return anonymous;
        }
    },
    /** The page with the last deltas of a retired replica tells the consumer that it has caught up. */
    FEED_ENDS_BEFORE_RETIREMENT(Detector.disasters(200)) {
        @Override
        public boolean hasMore(ChangeBatch page, ClusterPosition end) {
            return page.more() && end.isAheadOf(page.next());
        }
    },
    /** A cursor records only where to resume, although exports and counts include later writes. */
    FEED_WITHOUT_MARKS(Detector.scenario("export-includes-rolled-back-write")) {
        @Override
        public ClusterPosition checkpoint(ClusterReader reader, ClusterPosition next, ShardSlice slice) {
            return next;
        }
    },
    /** A node waits for the deltas in a cursor even after their origin has reported a later, shorter log. */
    FEED_AWAITS_LOST_DELTAS(Detector.scenario("consumer-leaves-rolled-back-node")) {
        @Override
        public ShardView viewForConsumers(ShardView published, ShardState written) {
            return new ShardView(
                    published.shard(),
                    published.applied(),
                    published.purged(),
                    published.horizon(),
                    published.includedUntil(),
                    Map.of(),
                    0);
        }
    },
    /** A node discards a mark whose deltas it has trimmed, as if it had verified it. */
    FEED_TRUSTS_TRIMMED_MARK(Detector.scenario("rolled-back-log-trimmed-during-export")) {
        @Override
        public ClusterPosition checkpoint(ClusterReader reader, ClusterPosition next, ShardSlice slice) {
            HighWaterMarks marks =
                    new HighWaterMarks(reader.checkpoint(next, slice).marks().byOrigin(), false);
            return new ClusterPosition(next.open(), next.closed(), next.closedDigest(), next.closedAt(), marks);
        }
    },
    /** A consumer exports only its slice, but then receives the changes of all shards. */
    FEED_IGNORES_SLICE(Detector.seeds()) {
        @Override
        public ChangeBatch changesOfSlice(ClusterReader reader, ClusterPosition after, int limit, ShardSlice slice) {
            return reader.page(after, limit);
        }
    },
    /** A consumer of counts keeps a cursor that is ahead of the node from which it read the counts. */
    COUNTS_NOT_REPEATED(Detector.seeds(150)) {
        @Override
        public ClusterPosition afterCounts(ClusterPosition next, ClusterPosition end) {
            return next;
        }
    };

    private final Detector detector;

    FeedMutation(Detector detector) {
        this.detector = detector;
    }

    @Override
    public Detector detector() {
        return detector;
    }
}
