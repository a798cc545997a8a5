package dev.likewise.simulations.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.replay.Player.Sessions;
import dev.likewise.simulations.replay.Trace.RecordedTap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private final List<RecordedTap> taps = OutcomeTest.trace("u1 p1 +", "u1 p2 +", "u2 p1 +", "u1 p1 -", "u1 p3 +")
            .taps();
    private final Sessions sessions = new Sessions();

    @Test
    void firstTapHasNoSession() {
        assertThat(sessions.of(taps.get(0))).isEmpty();
    }

    @Test
    void latestSessionIsSentOnlyWithThatUsersNextTap() {
        sessions.responded(taps.get(0), Optional.of("a"));

        assertThat(sessions.of(taps.get(1))).contains("a");
        assertThat(sessions.of(taps.get(2))).isEmpty();
    }

    @Test
    void repeatedTapOnAPostUsesTheSessionOfThePreviousOne() {
        sessions.responded(taps.get(0), Optional.of("a"));
        sessions.responded(taps.get(1), Optional.of("b"));

        assertThat(sessions.of(taps.get(3))).contains("a");
        sessions.responded(taps.get(3), Optional.of("c"));
        assertThat(sessions.of(taps.get(4))).contains("c");
    }

    @Test
    void responseWithoutASessionChangesNothing() {
        sessions.responded(taps.get(0), Optional.of("a"));
        sessions.responded(taps.get(1), Optional.empty());

        assertThat(sessions.of(taps.get(4))).contains("a");
    }
}
