package dev.likewise.simulations.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.likewise.replication.region.Durability;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.Simulation.Course;
import dev.likewise.testkit.Slow;
import org.junit.jupiter.api.Test;

/** Schedules in which disks are lost, rolled back, restored and copied, and replicas retired. */
@Slow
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
        for (Counter counter : new Counter[] {
            Counter.FORWARDED, Counter.DECLINED, Counter.FAILOVERS, Counter.REPLAYS, Counter.LOST_AFTER_ANSWER
        }) {
            assertThat(counters.of(counter)).as(counter.name()).isPositive();
        }
    }

    /** In it a node starts over and loses its disk before it has joined: nobody else knows that its former life is over. */
    @Test
    void whoLosesItsDiskWhileItStartsOverIsRetiredWithItsFormerLife() {
        Counters counters = new Counters();
        assertThat(Swarm.run(638_558_848L, Course.DISASTERS, Mutation.NONE, counters))
                .isEmpty();
        assertThat(counters.of(Counter.LOST_STARTING_OVER))
                .as("the seed still shows this")
                .isPositive();
    }

    /** No mutation reaches this law, because another law notices a false answer at once. So the test forges one. */
    @Test
    void lostTapWithTheDurabilityRegionIsNoticed() {
        Cluster cluster = new Cluster(Plan.calm(2).with(Plan.Regions.of(1)), Course.DISASTERS, Mutation.NONE, 1, false);
        cluster.run(1_000);
        cluster.isolate(0);
        cluster.like(0, "ann");
        cluster.run(2_000);
        cluster.world.requests.get(0).answer().answer(Durability.REGION);
        cluster.lose(0);
        cluster.retire(1, cluster.world.node(0).id);

        assertThatExceptionOfType(LawBroken.class)
                .isThrownBy(cluster::converge)
                .extracting(LawBroken::law)
                .isEqualTo("no tap with the durability region is lost with one disk");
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
