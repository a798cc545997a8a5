package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.runtime.engine.Lifecycle.Fault;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class StallWatchTest {
    private static final Duration TOO_LONG = StallWatch.WAIT_MAX.plusSeconds(1);

    @Test
    void hangingSyncRejectsWritesUntilItReturns() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            node.disk.holdSyncs();
            TestTap waiting = node.like("post", "ann");
            await().until(node.disk::aSyncWaits);
            node.nanos.addAndGet(TOO_LONG.toNanos());

            assertRejectsWritesUntil(node, node.disk::releaseSyncs);
            assertThat(waiting.response.get().counterEntries().count()).isOne();
        }
    }

    @Test
    void hangingReadRejectsWritesUntilItReturns() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            node.disk.oldestRead = TOO_LONG;

            assertRejectsWritesUntil(node, () -> node.disk.oldestRead = Duration.ZERO);
        }
    }

    private static void assertRejectsWritesUntil(EngineFixture node, Runnable repair) throws Exception {
        try {
            await().until(() -> node.engine.notReady().isPresent());
            assertThat(node.engine.notReady()).contains("the disk has not responded for more than 10 s");
            assertThat(node.engine.writes().submit(new TestTap().like("post", "bob")))
                    .isEqualTo(SubmitResult.NOT_WRITABLE);
            assertThat(node.engine.readRejection()).isEmpty();
        } finally {
            repair.run();
        }
        await().until(() -> node.engine.notReady().isEmpty());
        node.like("post", "bob").response.get();
    }

    @Test
    void neitherASlowDiskNorAPauseOfTheProcessIsAStall() {
        Iterator<Duration> waits = List.of(StallWatch.WAIT_MAX, StallWatch.WAIT_MAX, TOO_LONG, Duration.ZERO, TOO_LONG)
                .iterator();
        Lifecycle lifecycle = new Lifecycle();
        StallWatch watch = new StallWatch(waits::next, lifecycle);

        while (waits.hasNext()) {
            watch.check();
            assertThat(lifecycle.has(Fault.DISK_STALLED)).isFalse();
        }
    }
}
