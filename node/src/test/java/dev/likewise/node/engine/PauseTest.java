package dev.likewise.node.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A process that stood still does not take what waited meanwhile for taps of now. */
class PauseTest {
    private static final long PAUSE = TimeUnit.SECONDS.toNanos(4);

    private static TestTap like(EngineFixture node, String user, long arrivedAfter) {
        TestTap tap = new TestTap();
        tap.arrivedAfter = arrivedAfter;
        node.engine.submit(tap.like("p", user));
        return tap;
    }

    @Test
    void aTapThatMayHaveWaitedThroughAPauseIsRefusedAndTheNextOneIsTaken() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            long before = node.clock.nanos();
            like(node, "u1", before).answer.get(10, TimeUnit.SECONDS);

            node.stoodStill.addAndGet(PAUSE);
            TestTap late = like(node, "u2", before);
            assertThatThrownBy(() -> late.answer.get(10, TimeUnit.SECONDS)).hasMessageContaining("stood still");

            TestTap next = like(node, "u3", node.clock.nanos());
            assertThat(next.answer.get(10, TimeUnit.SECONDS).columns().count()).isEqualTo(2);
        }
    }

    @Test
    void aShortStandstillIsNoPause() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            long before = node.clock.nanos();
            node.stoodStill.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
            like(node, "u1", before).answer.get(10, TimeUnit.SECONDS);
        }
    }
}
