package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.ShardView.TombstoneGauges;
import dev.likewise.replication.store.ForkTips;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class InitialSyncTest {
    private final AtomicInteger joined = new AtomicInteger();
    private final ShardViews views = new ShardViews(2);
    private GroupCommit commits;

    @BeforeEach
    void watch() {
        Lifecycle lifecycle = new Lifecycle();
        lifecycle.require(Lifecycle.Phase.JOINING, "joining");
        EngineListener listener = new EngineListener() {
            @Override
            public void onInitialSyncComplete() {
                joined.incrementAndGet();
            }
        };
        commits = new GroupCommit(views, new EngineCounters(2), new OwnedRange(), lifecycle, List.of(listener));
    }

    @Test
    void initialSyncCompletesWhenEveryShardHasItsSnapshot() {
        publish(0, true);
        publish(1, true);
        commits.checkInitialSync();
        publish(1, false);
        commits.checkInitialSync();
        assertThat(joined).hasValue(0);

        publish(0, false);
        commits.checkInitialSync();
        assertThat(joined).hasValue(1);
    }

    @Test
    void initialSyncIsReportedOnce() {
        publish(0, false);
        publish(1, false);
        commits.checkInitialSync();
        publish(0, true);
        commits.checkInitialSync();
        publish(0, false);
        commits.checkInitialSync();
        assertThat(joined).hasValue(1);
    }

    private void publish(int shard, boolean pending) {
        views.publish(new ShardView(
                shard,
                VersionVector.EMPTY,
                VersionVector.EMPTY,
                HybridTimestamp.ZERO,
                HybridTimestamp.ZERO,
                Map.of(),
                0,
                pending,
                TombstoneGauges.NONE,
                VersionVector.EMPTY,
                ForkTips.NONE,
                0,
                ShardView.CellProgress.NONE,
                Map.of()));
    }
}
