package dev.likewise.simulations.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.testkit.Slow;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

/** An invariant is useful only if it can fail, so each mutation must be caught. This is {@code likewise sim --mutations}. */
@Slow
class MutationsTest {
    @Test
    void everyMutationIsCaught() {
        ByteArrayOutputStream report = new ByteArrayOutputStream();

        boolean allCaught = new Swarm(new PrintStream(report, true, UTF_8)).runMutations();

        assertThat(allCaught).as(report.toString(UTF_8)).isTrue();
        assertThat(report.toString(UTF_8).lines()).hasSizeGreaterThanOrEqualTo(Mutation.values().length - 1);
    }
}
