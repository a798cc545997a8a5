package dev.likewise.simulations.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.sim.Counters.Counter;
import org.junit.jupiter.api.Test;

/** What the protocol does not do while all is well. */
class QuietTest {
    @Test
    void steadyStateSendsEachRecordToEachPeerOnce() {
        Cluster cluster = Cluster.connected(Plan.calm(5));
        for (int i = 0; i < 100; i++) {
            cluster.like(i % 5, "u" + i % 7);
            cluster.run(20);
        }
        cluster.converge();
        Counters counters = cluster.world.counters;
        long own = cluster.world.laws.history.records();
        assertThat(counters.of(Counter.RECORDS)).isEqualTo(5 * own);
        assertThat(counters.of(Counter.RECORDS_RECEIVED)).isEqualTo(4 * own);
        assertThat(counters.of(Counter.PULLS)).isZero();
    }
}
