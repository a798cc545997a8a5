package dev.likewise.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestJson;
import java.net.http.HttpResponse;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the headers and fields with which a client says when its user tapped. */
public class TapTimeTest {
    private static final String TIME = "Likewise-Tap-Time";
    private static final String BEFORE = "Likewise-Tap-Before";
    private static final Instant NOW = Instant.parse("2026-01-31T09:30:00Z");

    private final RunningNode running = new RunningNode();

    @BeforeEach
    void writeNewerTap() {
        running.setTime(NOW);
        running.node.setTime(NOW);
        running.unlike("p", "u");
    }

    @AfterEach
    void stop() {
        running.close();
    }

    private static String ago(long millis) {
        return Long.toString(NOW.toEpochMilli() - millis);
    }

    private static boolean isSuperseded(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
        return TestJson.object(response.body()).containsKey("superseded");
    }

    @ParameterizedTest
    @ValueSource(strings = {TIME, BEFORE})
    void oldTapLosesToANewerOne(String header) {
        assertThat(isSuperseded(running.like("p", "u", header, ago(4_000)))).isTrue();
        assertThat(isSuperseded(running.like("p", "u", header, ago(4_000), "Likewise-Tap-Age", "0")))
                .isTrue();
        assertThat(running.node.register("p", "u").present()).isFalse();
    }

    /** Browsers know the nodes' clock only to the second. */
    @ParameterizedTest
    @ValueSource(longs = {0, 2_000, -3_600_000})
    void upperBoundWithinTwoSecondsOrInTheFutureMeansNow(long ago) {
        assertThat(isSuperseded(running.like("p", "u", BEFORE, ago(ago)))).isFalse();
        assertThat(running.node.register("p", "u").present()).isTrue();
    }

    @Test
    void tapAgeAppliesInAdditionToAnUpperBound() {
        assertThat(isSuperseded(running.like("p", "u", BEFORE, ago(0), "Likewise-Tap-Age", "400")))
                .isTrue();
    }

    @Test
    void timeThatIsTooFarAheadIsRejected() {
        HttpResponse<String> response = running.like("p", "u", TIME, ago(-5_001));
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(TestJson.at(response.body(), "detail")).asString().contains("in the future");
        assertThat(running.like("q", "u", TIME, ago(-5_000)).statusCode()).isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "-1", "1.5", "1", "1e12", "NaN", "1769851800", "9999999999999999"})
    void implausibleTimeIsRejected(String time) {
        HttpResponse<String> response = running.like("p", "u", TIME, time);
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(TestJson.at(response.body(), "field")).isEqualTo(TIME);
        assertThat(TestJson.at(response.body(), "detail")).asString().contains("milliseconds since 1970");
    }

    @Test
    void batchLinesAndSocketMessagesAcceptATapTime() {
        String late = "\"post\":\"p\",\"tapped_at\":" + ago(4_000) + "}";
        HttpResponse<String> batch = running.call(
                "POST",
                running.uri("/v1/likes:batch"),
                "{\"user\":\"u\",\"action\":\"like\"," + late,
                "Content-Type",
                "application/x-ndjson");
        assertThat(batch.body()).contains("\"accepted\":1");
        assertThat(running.node.register("p", "u").present()).isFalse();
        try (SocketClient client = SocketClient.of(running, "u")) {
            client.send("{\"type\":\"like\",\"id\":\"k1\"," + late);
            assertThat(client.next("ack").get("superseded").asBoolean()).isTrue();
        }
    }
}
