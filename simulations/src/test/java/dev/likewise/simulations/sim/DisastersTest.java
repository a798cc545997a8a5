package dev.likewise.simulations.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.Simulation.Course;
import org.junit.jupiter.api.Test;

/** Schedules in which disks are lost, rolled back, restored and copied, and replicas retired. */
class DisastersTest {
    private static final long SEEDS = 60;

    @Test
    void theyHappenAndAllLawsHold() {
        Counters counters = new Counters();
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(Swarm.run(seed, Course.DISASTERS, Mutation.NONE, counters))
                    .as("seed %s", seed)
                    .isEmpty();
        }
        for (Counter counter : new Counter[] {
            Counter.LOST, Counter.ROLLED_BACK, Counter.RESTORED, Counter.COPIED, Counter.RETIRED, Counter.STARTED_OVER
        }) {
            assertThat(counters.of(counter)).as(counter.name()).isPositive();
        }
        assertThat(counters.of(Counter.RECOVERED)).isPositive();
    }

    /** In it a node starts over and loses its disk before it has joined: nobody else knows that its former life is over. */
    @Test
    void whoLosesItsDiskWhileItStartsOverIsRetiredWithItsFormerLife() {
        assertThat(Swarm.run(638_558_848L, Course.DISASTERS, Mutation.NONE, new Counters()))
                .isEmpty();
    }

    @Test
    void sameSeedIsTheSameSchedule() {
        for (long seed = 1; seed <= 5; seed++) {
            assertThat(digest(seed)).isEqualTo(digest(seed));
        }
        assertThat(digest(1)).isNotEqualTo(digest(2));
    }

    private static long digest(long seed) {
        Simulation simulation = Course.DISASTERS.of(seed, Mutation.NONE, false);
        simulation.run();
        return simulation.world.story.digest();
    }
}
