package dev.likewise.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogThrottleTest {
    private Duration now = Duration.ZERO;

    @Test
    void messageIsRepeatedAfterTheIntervalAndNotBefore() {
        LogThrottle<String> throttle = new LogThrottle<>(Duration.ofDays(1), () -> now.toNanos());
        assertThat(throttle.shouldLog("first")).isTrue();

        now = Duration.ofHours(23);
        assertThat(Stream.of("first", "second").filter(throttle::shouldLog)).containsExactly("second");

        now = Duration.ofHours(24);
        assertThat(Stream.of("first", "second").filter(throttle::shouldLog)).containsExactly("first");
    }
}
