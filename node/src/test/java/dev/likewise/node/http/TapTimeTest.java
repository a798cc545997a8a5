package dev.likewise.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code Likewise-Tap-Time}: a tap that was long on its way is as old as its touch. */
class TapTimeTest {
    private static final String TIME = "Likewise-Tap-Time";

    private final RunningNode running = new RunningNode();

    @BeforeEach
    void somethingNewerStands() {
        running.unlike("p", "u");
    }

    @AfterEach
    void stop() {
        running.close();
    }

    private static String ago(long millis) {
        return Long.toString(System.currentTimeMillis() - millis);
    }

    private static boolean isSuperseded(HttpResponse<String> answer) {
        assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 201);
        return TestJson.object(answer.body()).containsKey("superseded");
    }

    @Test
    void aTouchOfLongAgoLosesToWhatIsNewer() {
        assertThat(isSuperseded(running.like("p", "u", TIME, ago(4_000)))).isTrue();
        assertThat(isSuperseded(running.like("p", "u", TIME, ago(4_000), "Likewise-Tap-Age", "0")))
                .isTrue();
        assertThat(running.node.register("p", "u").present()).isFalse();
    }

    /** Clients know the nodes' clock to the second only. */
    @ParameterizedTest
    @ValueSource(longs = {0, 500, -3_600_000})
    void whatIsLessThanTwoSecondsOffOrInTheFutureIsATouchOfNow(long ago) {
        assertThat(isSuperseded(running.like("p", "u", TIME, ago(ago)))).isFalse();
        assertThat(running.node.register("p", "u").present()).isTrue();
    }

    @Test
    void theAgeThatTheClientSaysCountsBesideIt() {
        assertThat(isSuperseded(running.like("p", "u", TIME, ago(0), "Likewise-Tap-Age", "400")))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "-1", "1.5", "1", "9999999999999999"})
    void whatIsNoTimeOfTheLastDayIsRefused(String time) {
        HttpResponse<String> answer = running.like("p", "u", TIME, time);
        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(TestJson.at(answer.body(), "field")).isEqualTo(TIME);
        assertThat(TestJson.at(answer.body(), "detail")).asString().contains("milliseconds since 1970");
    }

    @Test
    void linesOfABatchAndMessagesOfASocketSayItToo() {
        String late = "\"post\":\"p\",\"tapped_at\":" + ago(4_000) + "}";
        running.call(
                "POST",
                running.uri("/v1/likes:batch"),
                "{\"user\":\"u\",\"action\":\"like\"," + late,
                "Content-Type",
                "application/x-ndjson");
        assertThat(running.node.register("p", "u").present()).isFalse();
        try (SocketClient client = SocketClient.of(running, "u")) {
            client.send("{\"type\":\"like\",\"id\":\"k1\"," + late);
            assertThat(client.next("ack").get("superseded").asBoolean()).isTrue();
        }
    }
}
