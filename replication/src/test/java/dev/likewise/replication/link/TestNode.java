package dev.likewise.replication.link;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.region.FakeHost;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.wire.Build;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** One node's links, with a recording driver and views that the test sets. */
final class TestNode {
    static final long START_MICROS = 1_800_000_000_000_000L;
    static final int SHARDS = 2;

    /** The table of a node that belongs to a cluster, but knows no other member yet. */
    static final MemberTable FOUNDED = MemberTable.EMPTY.with(new ClusterId(7));

    /** The id of each node's process. */
    static final long RUN = 1;

    final ReplicaId id;
    final FakeDriver driver = new FakeDriver();
    final List<ShardView> views = new ArrayList<>();
    final Gossip gossip;

    TestNode(ReplicaId id, String cluster, int shards, MemberTable members, List<String> peers) {
        this(id, cluster, shards, members, peers, ClusterMember.MAIN_CELL);
    }

    TestNode(ReplicaId id, String cluster, int shards, MemberTable members, List<String> peers, String cell) {
        this.id = id;
        for (int shard = 0; shard < shards; shard++) {
            views.add(view(shard, VersionVector.EMPTY));
        }
        GossipSettings settings = new GossipSettings(
                Build.current("test"),
                cluster,
                new ShardPlacement(shards, 1),
                new TreeMap<>(),
                peers,
                1_000,
                5_000,
                100,
                5_000);
        ClusterMember addresses = new ClusterMember(0, List.of(id.region() + ":7"), List.of(), false, cell);
        // Half the jitter: pauses are three quarters of the full ones.
        gossip = new Gossip(
                settings,
                id,
                addresses,
                members.withRuns(id, members.get(id).runs().then(RUN, HybridTimestamp.ZERO)),
                () -> List.copyOf(views),
                new HalfRandom(),
                driver,
                new Region(Region.Settings.STANDARD, id, shards, new FakeHost(() -> views)));
    }

    static TestNode of(String region, String... peers) {
        return new TestNode(id(region), "likes", SHARDS, FOUNDED, List.of(peers));
    }

    static ReplicaId id(String region) {
        return ReplicaId.of(region, "n", "1");
    }

    static ShardView view(int shard, VersionVector applied) {
        return new ShardView(
                shard, applied, VersionVector.EMPTY, HybridTimestamp.ZERO, HybridTimestamp.ZERO, Map.of(), 0);
    }

    static Now at(long millis) {
        return new Now(START_MICROS + 1_000 * millis, millis);
    }

    /** Always in the middle. */
    static final class HalfRandom implements RandomGenerator {
        private final SplittableRandom unused = new SplittableRandom(1);

        @Override
        public long nextLong() {
            return unused.nextLong();
        }

        @Override
        public double nextDouble() {
            return 0.5;
        }
    }
}
