package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.ShardView.TombstoneGauges;
import dev.likewise.replication.store.ForkTips;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShardViewsTest {
    private final AtomicInteger joined = new AtomicInteger();
    private final ShardViews views = new ShardViews(2);

    @BeforeEach
    void watch() {
        views.afterInitialSync(joined::incrementAndGet);
    }

    @Test
    void initialSyncCompletesWhenEveryShardHasItsSnapshot() {
        publish(0, true);
        publish(1, true);
        views.checkInitialSync();
        publish(1, false);
        views.checkInitialSync();
        assertThat(joined).hasValue(0);

        publish(0, false);
        views.checkInitialSync();
        assertThat(joined).hasValue(1);
    }

    @Test
    void initialSyncIsReportedOnce() {
        publish(0, false);
        publish(1, false);
        views.checkInitialSync();
        publish(0, true);
        views.checkInitialSync();
        publish(0, false);
        views.checkInitialSync();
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
