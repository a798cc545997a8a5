package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.client.Counts.Counted;
import dev.likewise.cli.client.NodeClient.TapAnswer;
import dev.likewise.cli.local.DemoCommand.DemoHistory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DemoHistoryTest {
    private final DemoHistory history = new DemoHistory();

    @Test
    void theLastTapByVersionWinsInWhateverOrderAnswersCome() {
        history.acknowledged("u1", false, answer("000000000000000b@us", true));
        history.acknowledged("u1", true, answer("000000000000000a@eu", true));
        history.acknowledged("u2", true, answer("000000000000000c@us", true));

        assertThat(history.likers()).containsExactly("u2");
        assertThat(history.users()).containsExactly("u1", "u2");
        assertThat(history.taps()).isEqualTo(3);
    }

    @Test
    void thePlainCounterAddsWhatEachSideBelievesToHaveChanged() {
        history.acknowledged("u1", true, answer("a@us", true));
        history.acknowledged("u1", true, answer("b@eu", true));
        history.acknowledged("u1", true, answer("c@eu", false));
        history.acknowledged("u2", false, answer("d@eu", true));

        assertThat(history.plain()).isEqualTo(1);
        assertThat(history.likers()).hasSize(1);
    }

    private static TapAnswer answer(String version, boolean changed) {
        return new TapAnswer(
                true,
                changed,
                false,
                new Counted(1, "1", false, false, Optional.empty(), Map.of(), List.of(), 0, 0),
                version,
                "node");
    }
}
