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
        assertThat(run.out())
                .as("an exception does not show that an invariant can fail")
                .doesNotContain("does not throw");
        assertThat(run.lines())
                .hasSizeGreaterThanOrEqualTo(Mutation.all().size())
                .endsWith("PASSED: all " + Mutation.all().size() + " mutations were detected");
    }
}
