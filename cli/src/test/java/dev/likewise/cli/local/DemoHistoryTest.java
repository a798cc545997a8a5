package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.local.DemoCommand.DemoHistory;
import dev.likewise.client.Durability;
import dev.likewise.client.TapResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DemoHistoryTest {
    private final DemoHistory history = new DemoHistory();

    @Test
    void theLastTapByVersionWinsInWhateverOrderResponsesCome() {
        history.acknowledged("u1", false, response("000000000000000b@us", true));
        history.acknowledged("u1", true, response("000000000000000a@eu", true));
        history.acknowledged("u2", true, response("000000000000000c@us", true));

        assertThat(history.likers()).containsExactly("u2");
        assertThat(history.users()).containsExactly("u1", "u2");
        assertThat(history.taps()).isEqualTo(3);
    }

    @Test
    void plainCounterAddsTheChangesSeenByEachSide() {
        history.acknowledged("u1", true, response("a@us", true));
        history.acknowledged("u1", true, response("b@eu", true));
        history.acknowledged("u1", true, response("c@eu", false));
        history.acknowledged("u2", false, response("d@eu", true));

        assertThat(history.plain()).isEqualTo(1);
        assertThat(history.likers()).hasSize(1);
    }

    private static TapResult response(String version, boolean changed) {
        return new TapResult(
                true,
                changed,
                false,
                OptionalLong.of(1),
                Optional.of("1"),
                false,
                Map.of(),
                List.of(),
                Optional.of(version),
                Durability.NODE);
    }
}
