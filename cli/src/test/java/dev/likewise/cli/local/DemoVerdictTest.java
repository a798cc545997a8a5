package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.likewise.cli.local.DemoCommand.DemoVerdict;
import dev.likewise.cli.shell.CommandJson;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DemoVerdictTest {
    @Test
    void correctRequiresEveryCountAndEveryLike() {
        assertThat(verdict(70, 0).isCorrect()).isTrue();
        assertThat(verdict(71, 0).isCorrect()).isFalse();
        assertThat(verdict(70, 1).isCorrect()).isFalse();
        assertThat(new DemoVerdict(false, 156, 70, Map.of("us", 70L), 0, 90, 300).isCorrect())
                .isFalse();
    }

    @Test
    void jsonHasTheSameNamesWhateverTheVerdict() throws IOException {
        assertThat(new JsonMapper().readTree(CommandJson.text(verdict(71, 2))).fieldNames())
                .toIterable()
                .containsExactly(
                        "correct",
                        "converged",
                        "taps",
                        "expected",
                        "regions",
                        "wrong_elements",
                        "plain_pn_counter",
                        "heal_ms");
    }

    private static DemoVerdict verdict(long count, long wrongMembers) {
        return new DemoVerdict(true, 156, 70, Map.of("us", count), wrongMembers, 90, 300);
    }
}
