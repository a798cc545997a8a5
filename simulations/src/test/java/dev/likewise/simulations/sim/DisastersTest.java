package dev.likewise.simulations.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.likewise.replication.region.Durability;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.Simulation.Mode;
import dev.likewise.testkit.Slow;
import org.junit.jupiter.api.Test;

/** Schedules in which disks are lost, rolled back, restored and copied, and replicas retired. */
@Slow
class DisastersTest {
    private static final long SEEDS = 60;

    @Test
    void disastersOccurAndAllInvariantsHold() {
        Counters counters = new Counters();
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(Swarm.run(seed, Mode.DISASTERS, Mutation.NONE, counters))
                    .as("seed %s", seed)
                    .isEmpty();
        }
        for (Counter counter : new Counter[] {
            Counter.LOST, Counter.ROLLED_BACK, Counter.RESTORED, Counter.COPIED, Counter.RETIRED, Counter.REBOOTSTRAPS
        }) {
            assertThat(counters.of(counter)).as(counter.name()).isPositive();
        }
        assertThat(counters.of(Counter.RECOVERED)).isPositive();
        assertThat(counters.of(Counter.DAMAGED)).isPositive();
        assertThat(counters.of(Counter.ERASURES)).isPositive();
        assertThat(counters.of(Counter.IMPORTS)).isPositive();
        assertThat(counters.of(Counter.EXPORTS_DEFERRED)).isPositive();
        assertThat(counters.of(Counter.LOST_WHILE_REBOOTSTRAPPING)).isPositive();
        for (Counter counter : new Counter[] {
            Counter.FORWARDED,
            Counter.DECLINED,
            Counter.FAILOVERS,
            Counter.REPLAYS,
            Counter.LOST_AFTER_RESPONSE,
            Counter.COPIES_CONFIRMED,
            Counter.UNCONFIRMED
        }) {
            assertThat(counters.of(counter)).as(counter.name()).isPositive();
        }
    }

    /**
     * No mutation reaches this invariant, because another one detects a false response first, so the test forges one.
     */
    @Test
    void detectsALostRegionDurableTap() {
        Cluster cluster =
                new Cluster(Plan.faultFree(2).with(Plan.Regions.of(1)), Mode.DISASTERS, Mutation.NONE, 1, false);
        cluster.run(1_000);
        cluster.isolate(0);
        cluster.like(0, "ann");
        cluster.run(2_000);
        cluster.world.requests.get(0).response().respond(Durability.REGION);
        cluster.lose(0);
        cluster.retire(1, cluster.world.node(0).id);

        assertThatExceptionOfType(InvariantViolation.class)
                .isThrownBy(cluster::converge)
                .extracting(InvariantViolation::invariant)
                .isEqualTo("no tap with a second copy is lost with one disk, or with one region if it is in two");
    }

    @Test
    void sameSeedGivesTheSameSchedule() {
        for (long seed = 1; seed <= 5; seed++) {
            assertThat(digest(seed)).isEqualTo(digest(seed));
        }
        assertThat(digest(1)).isNotEqualTo(digest(2));
    }

    private static long digest(long seed) {
        Simulation simulation = Mode.DISASTERS.of(seed, Mutation.NONE, false);
        simulation.run();
        return simulation.world.trace.digest();
    }
}
