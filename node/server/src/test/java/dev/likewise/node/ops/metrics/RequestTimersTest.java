package dev.likewise.node.ops.metrics;

import static io.netty.handler.codec.http.HttpResponseStatus.NOT_FOUND;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpResponseStatus.SERVICE_UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.Machine;
import dev.likewise.node.telemetry.MetricSamples;
import dev.likewise.node.telemetry.MetricSamples.MetricSample;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.handler.codec.http.HttpMethod;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestTimersTest {
    private static final String LIKES = "/v1/posts/{post}/likes";
    private static final long MILLI = 1_000_000;

    private static RequestTimers timers(boolean isStrict) {
        return new RequestTimers(
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT), new HttpCounters().sheds(), () -> isStrict);
    }

    @Test
    void tapThatWaitsForASecondCopyIsNotSlow() {
        RequestTimers timers = timers(true);
        timers.responded(LIKES, HttpMethod.POST, OK, 300 * MILLI);
        timers.responded(LIKES, HttpMethod.POST, OK, 501 * MILLI);

        assertThat(timers.budgets()).extracting(sample -> sample.value()).startsWith(1.0, 1.0, 0.0);
    }

    @ParameterizedTest
    @CsvSource({"true, taps, true", "true, reads, false", "false, taps, false"})
    void errorsPointAtThePeersOnlyIfTheyAreOfWritesThatNeedACopy(boolean isStrict, String budget, boolean expected) {
        MetricSamples samples = new MetricSamples();
        samples.add(0, List.of());
        samples.add(1, List.of(new MetricSample("likewise:" + budget, Map.of("outcome", "failed"), 20)));
        Machine machine = new Machine("us/us-1", "url", new Step("where", "start"));
        HealthCheck check = new HealthCheck(machine, Path.of("data"), samples, Instant.EPOCH);

        timers(isStrict).checkHealth(check);

        assertThat(check.issues())
                .singleElement()
                .matches(issue -> issue.toString().contains("cluster peers") == expected);
    }

    @Test
    void slowAndFailedRequestsAreCountedSeparatelyAndClientErrorsAreGood() {
        RequestTimers timers = timers(false);
        timers.responded(LIKES, HttpMethod.POST, OK, MILLI);
        timers.responded(LIKES, HttpMethod.POST, OK, 70 * MILLI);
        timers.responded(LIKES, HttpMethod.DELETE, NOT_FOUND, 900 * MILLI);
        timers.responded(LIKES, HttpMethod.POST, OK, 101 * MILLI);
        timers.responded(LIKES, HttpMethod.POST, SERVICE_UNAVAILABLE, MILLI);
        timers.responded(LIKES, HttpMethod.POST, SERVICE_UNAVAILABLE, 900 * MILLI);
        timers.responded(LIKES, HttpMethod.GET, OK, 70 * MILLI);
        timers.responded("/v1/changes", HttpMethod.GET, OK, 900 * MILLI);

        assertThat(timers.budgets())
                .extracting(reading -> reading.name() + " " + reading.labels().get("outcome") + " " + reading.value())
                .containsExactly(
                        "likewise:taps good 3.0",
                        "likewise:taps slow 1.0",
                        "likewise:taps failed 2.0",
                        "likewise:reads good 0.0",
                        "likewise:reads slow 1.0",
                        "likewise:reads failed 0.0");
    }
}
