package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.ShardView.PeerProgress;
import dev.likewise.replication.store.ForkTips;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FreshnessTest {
    private static final ReplicaId SELF = ReplicaId.parse("eu/eu-1/a");
    private static final ReplicaId SIBLING = ReplicaId.parse("eu/eu-2/a");
    private static final ReplicaId US = ReplicaId.parse("us/us-1/a");
    private static final ReplicaId US2 = ReplicaId.parse("us/us-2/a");
    private static final ReplicaId AP = ReplicaId.parse("ap/ap-1/a");

    private final SystemClock clock = new SystemClock();
    private final ShardViews views = new ShardViews(2);
    private final long now = clock.wallMicros();

    @Test
    void asOfIsTheMinimumOverAllRegionsAndShards() {
        views.publish(view(0, ago(10), Map.of(US, ago(500), AP, ago(200))));
        views.publish(view(1, ago(20), Map.of(US, ago(300), AP, ago(100))));
        Freshness freshness = freshness(US, AP);

        assertThat(freshness.asOf()).isEqualTo(instant(ago(500)));
        assertThat(freshness.behind()).isEmpty();
        assertThat(freshness.stalenessMillis().get("us")).isBetween(500L, 5_000L);
        assertThat(freshness.stalenessMillis()).containsOnlyKeys("ap", "us");
    }

    @Test
    void asOfInIdleClusterFollowsLocalWrites() {
        views.publish(view(0, ago(10), Map.of()));
        views.publish(view(1, ago(900), Map.of()));

        assertThat(freshness().asOf()).isEqualTo(instant(ago(900)));
    }

    @Test
    void regionSilentForFiveSecondsIsBehind() {
        views.publish(view(0, ago(0), Map.of(US, ago(6_000), AP, ago(100))));
        views.publish(view(1, ago(0), Map.of(US, ago(100), AP, ago(100))));

        assertThat(freshness(US, AP).behind()).containsExactly("us");
    }

    @Test
    void regionIsAsFreshAsItsStalestNode() {
        views.publish(view(0, ago(0), Map.of(US, ago(100), US2, ago(7_000))));
        views.publish(view(1, ago(0), Map.of(US, ago(100), US2, ago(7_000))));

        assertThat(freshness(US, US2).behind()).containsExactly("us");
    }

    @Test
    void memberThatNeverReportedLeavesAsOfUnknownAndIsStaleSinceItWasMissed() {
        views.publish(view(0, ago(0), Map.of()));
        views.publish(view(1, ago(0), Map.of()));

        assertThat(freshness(US).asOf()).isEqualTo(Instant.EPOCH);
        assertThat(freshness(US).knownAsOf()).isEmpty();
        assertThat(freshness(US).stalenessMillis().get("us")).isBetween(0L, 60_000L);
        assertThat(freshness(US).behind()).containsExactly("us");
    }

    @Test
    void retiredMemberIsIgnored() {
        views.publish(view(0, ago(10), Map.of()));
        views.publish(view(1, ago(10), Map.of()));
        MemberTable members = MemberTable.EMPTY.with(US, ClusterMember.UNKNOWN.asRetired());

        assertThat(views.freshness(SELF, members, clock).asOf()).isEqualTo(instant(ago(10)));
    }

    @Test
    void deadNodeDelaysAsOfButItsLiveRegionIsNotBehind() {
        publish(Map.of(US, ago(100), US2, ago(60_000)), US, progress(VersionVector.EMPTY, false));
        Freshness freshness = freshness(US, US2);
        assertThat(freshness.behind()).isEmpty();
        assertThat(freshness.stalenessMillis().get("us")).isBetween(100L, 5_000L);
        assertThat(freshness.asOf()).isEqualTo(instant(ago(60_000)));
    }

    @Test
    void regionIsBehindIfSilentNodeIsStillLinkedToItsSibling() {
        publish(Map.of(US, ago(100), US2, ago(60_000)), US, progress(VersionVector.EMPTY, false, US2));
        assertThat(freshness(US, US2).behind()).containsExactly("us");
    }

    @Test
    void regionIsBehindUntilLastDeltasOfDeadNodeArrive() {
        VersionVector more = VersionVector.EMPTY.with(US2, new LogPosition(1, 1));
        publish(Map.of(US, ago(100), US2, ago(60_000)), US, progress(more, false));
        assertThat(freshness(US, US2).behind()).containsExactly("us");
    }

    @Test
    void regionIsBehindWhenAllItsNodesAreSilent() {
        publish(Map.of(US, ago(6_000), US2, ago(60_000)), US, progress(VersionVector.EMPTY, false));
        assertThat(freshness(US, US2).behind()).containsExactly("us");
    }

    @Test
    void localRegionIsBehindWhileLiveSiblingLags() {
        publish(Map.of(SIBLING, ago(6_000)), SIBLING, progress(VersionVector.EMPTY, true));
        assertThat(freshness(SIBLING).behind()).containsExactly("eu");
        assertThat(freshness(SIBLING).stalenessMillis()).containsOnlyKeys("eu");
    }

    @Test
    void deadSiblingDelaysOnlyAsOf() {
        publish(Map.of(SIBLING, ago(6_000)), SIBLING, progress(VersionVector.EMPTY, false));
        Freshness freshness = freshness(SIBLING);
        assertThat(freshness.behind()).isEmpty();
        assertThat(freshness.stalenessMillis()).isEmpty();
        assertThat(freshness.asOf()).isEqualTo(instant(ago(6_000)));
    }

    private static PeerProgress progress(VersionVector reported, boolean servedSibling, ReplicaId... forwardsTo) {
        return new PeerProgress(0, reported, servedSibling, Set.of(forwardsTo));
    }

    private void publish(Map<ReplicaId, HybridTimestamp> received, ReplicaId peer, PeerProgress progress) {
        for (int shard = 0; shard < views.size(); shard++) {
            views.publish(new ShardView(
                    shard,
                    VersionVector.EMPTY,
                    VersionVector.EMPTY,
                    HybridTimestamp.ZERO,
                    ago(0),
                    received,
                    0,
                    false,
                    ShardView.TombstoneGauges.NONE,
                    VersionVector.EMPTY,
                    ForkTips.NONE,
                    0,
                    ShardView.CellProgress.NONE,
                    Map.of(peer, progress)));
        }
    }

    private Freshness freshness(ReplicaId... others) {
        MemberTable members = MemberTable.EMPTY.with(SELF, ClusterMember.UNKNOWN);
        for (ReplicaId other : others) {
            members = members.with(other, ClusterMember.UNKNOWN);
        }
        return views.freshness(SELF, members, clock);
    }

    private HybridTimestamp ago(long millis) {
        return HybridTimestamp.ofMicros(now - millis * 1_000);
    }

    private static Instant instant(HybridTimestamp time) {
        return Instant.ofEpochSecond(time.micros() / 1_000_000, time.micros() % 1_000_000 * 1_000);
    }

    private static ShardView view(int shard, HybridTimestamp own, Map<ReplicaId, HybridTimestamp> received) {
        return new ShardView(shard, VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ZERO, own, received, 0);
    }
}
