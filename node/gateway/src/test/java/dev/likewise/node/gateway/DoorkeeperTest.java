package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Subject;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DoorkeeperTest {
    private static final long PERIOD = TimeUnit.MILLISECONDS.toNanos(100);

    private static long admittedOfScan(Doorkeeper doorkeeper, long nowNanos) {
        return IntStream.range(0, 100_000)
                .filter(i -> doorkeeper.admits(Subject.post("p" + i), nowNanos))
                .count();
    }

    @Test
    void scanIsAdmittedOnlyUpToTheRate() {
        Doorkeeper doorkeeper = new Doorkeeper(PERIOD, 0);

        assertThat(admittedOfScan(doorkeeper, 0)).isEqualTo(Doorkeeper.FIRST_MISSES_PER_SECOND);
        assertThat(admittedOfScan(doorkeeper, PERIOD)).isZero();
        assertThat(admittedOfScan(doorkeeper, TimeUnit.SECONDS.toNanos(1)))
                .isEqualTo(Doorkeeper.FIRST_MISSES_PER_SECOND);
    }

    @Test
    void duringAScanASubjectIsAdmittedOnItsSecondMissInOnePeriod() {
        Doorkeeper doorkeeper = new Doorkeeper(PERIOD, 0);
        admittedOfScan(doorkeeper, 0);

        assertThat(doorkeeper.admits(Subject.post("hot"), 0)).isFalse();
        assertThat(doorkeeper.admits(Subject.post("hot"), PERIOD)).isFalse();
        assertThat(doorkeeper.admits(Subject.post("hot"), PERIOD + 1)).isTrue();
    }
}
