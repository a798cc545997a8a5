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
        assertThat(sessions.who(0).session()).isEmpty();
        assertThat(sessions.who(0).user()).contains("u1");
    }

    @Test
    void latestSessionIsSentOnlyWithThatUsersNextTap() {
        sessions.responded(0, Optional.of("a"));

        assertThat(sessions.who(1).session()).contains("a");
        assertThat(sessions.who(2).session()).isEmpty();
    }

    @Test
    void repeatedTapOnAPostUsesTheSessionOfThePreviousOne() {
        sessions.responded(0, Optional.of("a"));
        sessions.responded(1, Optional.of("b"));

        assertThat(sessions.who(3).session()).contains("a");
        sessions.responded(3, Optional.of("c"));
        assertThat(sessions.who(4).session()).contains("c");
    }

    @Test
    void responseWithoutASessionChangesNothing() {
        sessions.responded(0, Optional.of("a"));
        sessions.responded(1, Optional.empty());

        assertThat(sessions.who(4).session()).contains("a");
    }
}
