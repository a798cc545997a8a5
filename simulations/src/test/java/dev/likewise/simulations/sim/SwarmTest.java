package dev.likewise.simulations.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.sim.Simulation.Mode;
import dev.likewise.testkit.Slow;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random schedules: 10 seeds. {@code -Dsim.seeds=N} and {@code -Dseed=S} choose others. */
class SwarmTest {
    private static final long FIRST = Long.getLong("seed", 1);
    private static final long END = FIRST + Long.getLong("sim.seeds", 10);

    /** Few enough to stay within the default timeout on a busy machine. */
    private static final long SEEDS_PER_TEST = 5;

    static LongStream firstSeeds() {
        return LongStream.iterate(FIRST, seed -> seed < END, seed -> seed + SEEDS_PER_TEST);
    }

    @ParameterizedTest
    @MethodSource("firstSeeds")
    void allInvariantsHoldInAFixedSetOfSchedules(long first) {
        SimRun run = SimRun.of("--seed " + first + " --seeds " + Math.min(SEEDS_PER_TEST, END - first));

        assertThat(run.status()).as(run.out()).isZero();
        System.out.print(run.out());
    }

    /** With this seed the vectors become equal while a purge of counter entries awaits its sync. */
    @Test
    void convergenceWaitsUntilCommittedCountsArePublished() {
        SimRun run = SimRun.of("--seed 920000317");

        assertThat(run.status()).as(run.out()).isZero();
    }

    /** With this seed two replicas are retired at once, and a consumer holds a write that only one of them had. */
    @Test
    void consumerExportsAgainBeforeItHasCaughtUpWithARetirement() {
        SimRun run = SimRun.of("--seed 581648203");

        assertThat(run.status()).as(run.out()).isZero();
    }

    /** With this seed the donor that an operator has chosen restarts before it has offered a snapshot. */
    @Test
    void joinEndsWhenItsDonorRestarts() {
        SimRun run = SimRun.of("--seed 754867949");

        assertThat(run.status()).as(run.out()).isZero();
    }

    /** With this seed an operator destroys one copy of an unlike, and gives up the other with a forced join. */
    @Test
    void forcedJoinCountsAsTheLossOfACopy() {
        SimRun run = SimRun.of("--seed 754868035");

        assertThat(run.status()).as(run.out()).isZero();
    }

    /** With this seed a node reopens its store after it has joined, while one of its shards is still empty. */
    @Test
    void nodeThatHasJoinedNeverJoinsAgain() {
        SimRun run = SimRun.of("--seed 754868427");

        assertThat(run.status()).as(run.out()).isZero();
    }

    @Test
    @Slow
    void sameSeedGivesTheSameSchedule() {
        for (long seed = 1; seed <= 10; seed++) {
            assertThat(digest(seed, true)).as("seed %s", seed).isEqualTo(digest(seed, false));
        }
        assertThat(digest(1, false)).isNotEqualTo(digest(2, false));
    }

    private static long digest(long seed, boolean traced) {
        Simulation simulation = Mode.RELIABLE_DISKS.of(seed, Mutation.NONE, traced);
        simulation.run();
        return simulation.world.trace.digest();
    }
}
