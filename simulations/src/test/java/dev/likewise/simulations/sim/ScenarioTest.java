package dev.likewise.simulations.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the scripted scenarios. {@link MutationsTest} shows that they can fail. */
class ScenarioTest {
    @ParameterizedTest
    @MethodSource("names")
    void scenarioPasses(String name) {
        Scenario scenario = Scenario.named(name).orElseThrow();
        Optional<InvariantViolation> broken = scenario.run(Mutation.NONE);
        assertThat(broken)
                .as(() -> broken.map(invariant -> invariant.invariant() + ": " + invariant.getMessage())
                                .orElse("")
                        + String.join("\n", scenario.trace(Mutation.NONE, 60)))
                .isEmpty();
    }

    static Stream<String> names() {
        return Scenario.ALL.stream().map(Scenario::name);
    }

    @Test
    void namesAreUnique() {
        List<String> names = names().toList();
        assertThat(names).doesNotHaveDuplicates().hasSizeGreaterThan(20);
    }
}
