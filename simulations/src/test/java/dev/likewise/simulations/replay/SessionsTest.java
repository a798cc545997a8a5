package dev.likewise.simulations.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.replay.Player.Sessions;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private final Sessions sessions =
            new Sessions(OutcomeTest.trace("u1 p1 +", "u1 p2 +", "u2 p1 +", "u1 p1 -", "u1 p3 +"));

    @Test
    void firstTapHasNoSession() {
        assertThat(sessions.of(0)).isEmpty();
    }

    @Test
    void latestSessionIsSentOnlyWithThatUsersNextTap() {
        sessions.responded(0, Optional.of("a"));

        assertThat(sessions.of(1)).contains("a");
        assertThat(sessions.of(2)).isEmpty();
    }

    @Test
    void repeatedTapOnAPostUsesTheSessionOfThePreviousOne() {
        sessions.responded(0, Optional.of("a"));
        sessions.responded(1, Optional.of("b"));

        assertThat(sessions.of(3)).contains("a");
        sessions.responded(3, Optional.of("c"));
        assertThat(sessions.of(4)).contains("c");
    }

    @Test
    void responseWithoutASessionChangesNothing() {
        sessions.responded(0, Optional.of("a"));
        sessions.responded(1, Optional.empty());

        assertThat(sessions.of(4)).contains("a");
    }
}
