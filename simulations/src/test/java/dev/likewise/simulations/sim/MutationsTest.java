package dev.likewise.simulations.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.Slow;
import org.junit.jupiter.api.Test;

/** An invariant is useful only if it can fail, so each mutation must be caught. This is {@code likewise sim --mutations}. */
@Slow
class MutationsTest {
    @Test
    void everyMutationIsCaught() {
        SimRun run = SimRun.of("--mutations");

        assertThat(run.status()).as(run.out()).isZero();
        assertThat(run.lines())
                .filteredOn(line -> line.contains("does not throw"))
                .map(line -> line.split(" ")[0])
                .as("only the store's contract check may detect a mutation by throwing")
                .containsExactly("gap-skipped-chain-ignored", "own-entry-from-snapshot");
        assertThat(run.lines())
                .hasSizeGreaterThanOrEqualTo(Mutation.all().size())
                .endsWith("PASSED: all " + Mutation.all().size() + " mutations were detected");
    }
}
