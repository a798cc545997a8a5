package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Tests that taps which waited during a process pause are not treated as new. */
class PauseTest {
    private static final long PAUSE = 2 * EngineFixture.PAUSE_THRESHOLD.toNanos();

    private static TestTap like(EngineFixture node, String user, long arrivedAfter) {
        TestTap tap = new TestTap();
        tap.arrivedAfter = arrivedAfter;
        node.engine.writes().submit(tap.like("p", user));
        return tap;
    }

    @Test
    void tapThatMayHaveWaitedThroughAPauseFailsAndTheNextSucceeds() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            long before = node.clock.nanos();
            like(node, "u1", before).response.get();

            node.nanos.addAndGet(PAUSE);
            TestTap late = like(node, "u2", before);
            assertThatThrownBy(() -> late.response.get()).hasMessageContaining("was paused");

            TestTap next = like(node, "u3", node.clock.nanos());
            assertThat(next.response.get().counterEntries().count()).isEqualTo(2);
        }
    }

    @Test
    void shortStallIsNotAPause() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            long before = node.clock.nanos();
            node.nanos.addAndGet(EngineFixture.PAUSE_THRESHOLD.toNanos() / 2);
            like(node, "u1", before).response.get();
        }
    }
}
