package dev.likewise.simulations.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.sim.Figures.Figure;
import org.junit.jupiter.api.Test;

/** Schedules in which disks are lost, rolled back, restored and copied, and replicas retired. */
class LivesTest {
    private static final long SEEDS = 60;

    @Test
    void theyHappenAndAllLawsHold() {
        Figures figures = new Figures();
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(Swarm.run(seed, Course.LIVES, Mutation.NONE, figures))
                    .as("seed %s", seed)
                    .isEmpty();
        }
        for (Figure figure : new Figure[] {
            Figure.LOST, Figure.ROLLED_BACK, Figure.RESTORED, Figure.COPIED, Figure.RETIRED, Figure.STARTED_OVER
        }) {
            assertThat(figures.of(figure)).as(figure.name()).isPositive();
        }
        assertThat(figures.of(Figure.RETAKEN)).isPositive();
    }

    /** In it a node starts over and loses its disk before it has joined: nobody else knows that its former life is over. */
    @Test
    void whoLosesItsDiskWhileItStartsOverIsRetiredWithItsFormerLife() {
        assertThat(Swarm.run(638_558_848L, Course.LIVES, Mutation.NONE, new Figures()))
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
        Simulation simulation = Course.LIVES.of(seed, Mutation.NONE, false);
        simulation.run();
        return simulation.world.story.digest();
    }
}
