package dev.likewise.node.http.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BucketsTest {
    private final AtomicLong nanos = new AtomicLong();

    private Buckets<String> buckets(int perSecond, int burst, int max) {
        return new Buckets<>("requests from this user", perSecond, Duration.ofSeconds(1), burst, max, nanos::get);
    }

    private void advance(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    /** Returns 0 if a token was available. */
    private static int retrySeconds(Buckets<String> buckets) {
        ServiceException rejection = catchThrowableOfType(ServiceException.class, () -> buckets.consume("u1", 1));
        return rejection == null ? 0 : rejection.retrySeconds();
    }

    private static int taken(Buckets<String> buckets, String key, int tries) {
        int taken = 0;
        for (int i = 0; i < tries; i++) {
            try {
                buckets.consume(key, 1);
                taken++;
            } catch (ServiceException e) {
                assertThat(e.code()).isEqualTo(ErrorCode.TOO_MANY_REQUESTS);
            }
        }
        return taken;
    }

    @Test
    void allowsABurstAndThenTheSustainedRate() {
        Buckets<String> buckets = buckets(20, 40, 100);

        assertThat(taken(buckets, "u1", 100)).isEqualTo(40);
        advance(Duration.ofMillis(50));
        assertThat(taken(buckets, "u1", 100)).isEqualTo(1);
        advance(Duration.ofSeconds(1));
        assertThat(taken(buckets, "u1", 100)).isEqualTo(20);
        advance(Duration.ofHours(1));
        assertThat(taken(buckets, "u1", 100)).isEqualTo(40);
    }

    @Test
    void eachKeyHasItsOwnBucket() {
        Buckets<String> buckets = buckets(1, 1, 100);

        assertThat(taken(buckets, "u1", 2)).isEqualTo(1);
        assertThat(taken(buckets, "u2", 2)).isEqualTo(1);
    }

    @Test
    void tokenIsAvailableAfterTheRetryDelay() {
        Buckets<String> buckets = buckets(1, 3, 100);
        assertThat(taken(buckets, "u1", 3)).isEqualTo(3);
        assertThat(retrySeconds(buckets)).isEqualTo(1);
        advance(Duration.ofMillis(999));
        assertThat(retrySeconds(buckets)).isEqualTo(1);
        advance(Duration.ofMillis(1));
        assertThat(retrySeconds(buckets)).isZero();

        Buckets<String> quick = buckets(1_000, 1, 100);
        quick.consume("u1", 1);
        assertThat(retrySeconds(quick)).isEqualTo(1);
        assertThatThrownBy(() -> quick.consume("u1", 1))
                .hasMessage("too many requests from this user (expected: 1000 a second, up to 1 at once)");
    }

    @Test
    void numberOfBucketsIsBounded() {
        Buckets<String> buckets = buckets(1, 100, 1_000);
        for (int i = 0; i < 50_000; i++) {
            buckets.consume("u" + i, 1);
        }

        assertThat(buckets.size()).isLessThanOrEqualTo(1_000);
        assertThat(taken(buckets, "u49999", 200)).isBetween(99, 100);
    }

    @Test
    void evictionGrantsAtMostOneBurstAtATime() {
        Buckets<String> buckets = buckets(1, 10, 100);
        int taken = taken(buckets, "often", 200);
        for (int i = 0; i < 10_000; i++) {
            buckets.consume("once-" + i, 1);
        }

        assertThat(taken).isEqualTo(10);
        assertThat(taken(buckets, "often", 200)).isLessThanOrEqualTo(10);
    }

    @Test
    void refilledBucketsExpire() {
        Buckets<String> buckets = buckets(10, 40, 1_000);
        taken(buckets, "u1", 40);
        advance(Duration.ofSeconds(4));
        assertThat(buckets.size()).isOne();
        advance(Duration.ofSeconds(1));

        assertThat(buckets.size()).isZero();
    }
}
