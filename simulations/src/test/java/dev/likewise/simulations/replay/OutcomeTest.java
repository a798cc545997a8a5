package dev.likewise.simulations.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.replay.Trace.Outcome;
import dev.likewise.simulations.replay.Trace.RecordedTap;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OutcomeTest {
    @Test
    void theLastActionOfEachPairWins() {
        Outcome outcome =
                Outcome.of(trace("u1 p1 +", "u1 p1 +", "u2 p1 +", "u2 p1 -", "u3 p1 -", "u3 p1 +", "u1 p2 -"));

        assertThat(outcome.likes()).isEqualTo(Map.of("p1", 2L, "p2", 0L));
        assertThat(outcome.pairs()).isEqualTo(4);
        assertThat(outcome.livePairs()).isEqualTo(2);
    }

    @Test
    @Slow
    void recordedTracesMatchTheirPublishedTotals() {
        Path file = Prerequisites.trace("polis-likes.csv");

        Trace trace = Trace.read(file);
        Outcome outcome = Outcome.of(trace);

        assertThat(trace.taps()).hasSize(88_160);
        assertThat(outcome.users()).isEqualTo(4_839);
        assertThat(outcome.likes()).hasSize(1_288);
        assertThat(outcome.pairs()).isEqualTo(87_148);
        assertThat(outcome.livePairs()).isEqualTo(87_120);
        assertThat(outcome.likes().values().stream().mapToLong(Long::longValue).sum())
                .isEqualTo(87_120);
    }

    /** Taps written as {@code user post +} or {@code user post -}. */
    static Trace trace(String... taps) {
        List<RecordedTap> recorded = new ArrayList<>();
        for (int i = 0; i < taps.length; i++) {
            String[] parts = taps[i].split(" ");
            recorded.add(new RecordedTap(i + 1, i, parts[0], parts[1], parts[2].equals("+")));
        }
        return new Trace(recorded);
    }
}
