package dev.likewise.node.http.server;

import static dev.likewise.node.testing.TestSettings.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.ShedReason;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.testing.Http2Client;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import dev.likewise.node.testing.TestSettings;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the memory budget that all request bodies share, in both versions of HTTP. */
public class BodyBudgetTest {
    private static final int BUDGET_BYTES = 64 << 10;
    /** Including the spare capacity of its buffer, this uses between one and two thirds of the budget. */
    private static final int A_THIRD = 21 << 10;
    /** More than the budget that then remains. */
    private static final int TOO_MUCH = 48 << 10;

    private static final String LOOKUP = "/v1/likes:lookup";
    private static final String TYPE = "Content-Type: application/json";
    private static final String[] JSON = {"Content-Type", "application/json"};
    private static final byte[] SMALL = "{\"posts\":[\"p\"]}".getBytes(StandardCharsets.UTF_8);

    private RunningNode running = with(TestSettings.TIMEOUTS);

    private static RunningNode with(Timeouts timeouts) {
        return new RunningNode(TestSettings.with(TestSettings.LIMITS, timeouts, TestSettings.bodyBudget(BUDGET_BYTES)));
    }

    @AfterEach
    void stop() {
        running.close();
    }

    private static byte[] blanks(int length) {
        return " ".repeat(length).getBytes(StandardCharsets.US_ASCII);
    }

    private static String chunk(int length) {
        return Integer.toHexString(length) + "\r\n" + " ".repeat(length) + "\r\n";
    }

    private void awaitHeld(int atLeast, int atMost) {
        await().until(() ->
                running.used(Resource.BODY_BYTES) >= atLeast && running.used(Resource.BODY_BYTES) <= atMost);
    }

    private static void assertShed(RawClient.ReceivedResponse response) {
        assertThat(response.status()).isEqualTo(503);
        assertThat(TestJson.at(response.body(), "type")).isEqualTo("/problems/overloaded");
        assertThat(response.header("retry-after")).isEqualTo("1");
    }

    private void assertBudgetReleased() {
        awaitHeld(0, 0);
        try (Http2Client client = running.http2()) {
            int stream = client.begin("POST", LOOKUP, JSON);
            client.data(stream, SMALL, true);
            assertThat(client.response(stream).status()).isEqualTo(200);
        }
        awaitHeld(0, 0);
    }

    @Test
    void bodyOverBudgetIsShedBeforeItIsRead() {
        try (Http2Client holder = running.http2()) {
            holder.data(holder.begin("POST", LOOKUP, JSON), blanks(16 << 10), false);
            awaitHeld(16 << 10, BUDGET_BYTES);

            try (Http2Client other = running.http2();
                    RawClient old = running.raw()) {
                String length = String.valueOf(60 << 10);
                int stream = other.begin("POST", LOOKUP, "Content-Type", "application/json", "Content-Length", length);
                assertShed(other.response(stream));
                assertShed(old.request("POST", LOOKUP, TYPE, "Content-Length: " + length)
                        .response());
            }
        }
        assertThat(running.counters.sheds().get(ShedReason.BUDGET)).isEqualTo(2);
        assertBudgetReleased();
    }

    @Test
    void bodyIsShedIfTheBudgetRunsOutWhileItIsRead() {
        try (RawClient holder = running.raw()) {
            holder.request("POST", LOOKUP, TYPE, "Transfer-Encoding: chunked").send(chunk(A_THIRD));
            awaitHeld(A_THIRD, BUDGET_BYTES);

            try (Http2Client other = running.http2();
                    RawClient old = running.raw()) {
                int stream = other.begin("POST", LOOKUP, JSON);
                for (int sent = 0; sent < TOO_MUCH; sent += 16 << 10) {
                    other.data(stream, blanks(16 << 10), false);
                }
                assertShed(other.response(stream));
                old.request("POST", LOOKUP, TYPE, "Transfer-Encoding: chunked").send(chunk(TOO_MUCH));
                assertShed(old.response());
            }
            awaitHeld(A_THIRD, BUDGET_BYTES);
        }
        assertBudgetReleased();
    }

    @Test
    void announcedLengthConsumesNoBudget() {
        try (Http2Client many = running.http2()) {
            for (int i = 0; i < 8; i++) {
                many.begin("POST", LOOKUP, "Content-Type", "application/json", "Content-Length", "60000");
            }
            assertBudgetReleased();
        }
    }

    @Test
    void discardedBodiesConsumeNoBudget() {
        try (Http2Client client = running.http2()) {
            int stream = client.begin("GET", "/v1/posts/p/likes", JSON);
            for (int i = 0; i < 8; i++) {
                client.data(stream, blanks(16 << 10), i == 7);
            }
            assertThat(client.response(stream).status()).isEqualTo(200);
        }
    }

    @Test
    void resetStreamReleasesItsBudget() {
        try (Http2Client client = running.http2()) {
            int stream = client.begin("POST", LOOKUP, JSON);
            client.data(stream, blanks(16 << 10), false);
            awaitHeld(16 << 10, BUDGET_BYTES);
            client.reset(stream, 8);
            awaitHeld(0, 0);
        }
    }

    @Test
    void disconnectedClientReleasesItsBudget() {
        RawClient old = running.raw();
        old.request("POST", LOOKUP, TYPE, "Content-Length: 20000").send(" ".repeat(16 << 10));
        awaitHeld(16 << 10, BUDGET_BYTES);
        old.reset();
        awaitHeld(0, 0);

        Http2Client client = running.http2();
        client.data(client.begin("POST", LOOKUP, JSON), blanks(16 << 10), false);
        awaitHeld(16 << 10, BUDGET_BYTES);
        client.reset();
        awaitHeld(0, 0);
    }

    @Test
    void incompleteBodyReleasesItsBudget() {
        running.close();
        running = with(new Timeouts(LONG, 200, LONG, LONG));
        try (Http2Client client = running.http2();
                RawClient old = running.raw()) {
            int stream = client.begin("POST", LOOKUP, JSON);
            client.data(stream, blanks(16 << 10), false);
            old.request("POST", LOOKUP, TYPE, "Content-Length: 20000").send(" ".repeat(16 << 10));

            assertThat(client.response(stream).status()).isEqualTo(408);
            running.startTimers();
            assertThat(old.response().status()).isEqualTo(408);
            awaitHeld(0, 0);
        }
    }

    @Test
    void bodyIsChargedUntilTheResponse() throws InterruptedException {
        CountDownLatch release = new CountDownLatch(1);
        running.node.beforeReads = release::await;
        running.node.published = false;
        try (Http2Client client = running.http2()) {
            int stream = client.begin("POST", LOOKUP, JSON);
            client.data(stream, SMALL, true);
            awaitHeld(SMALL.length, BUDGET_BYTES);
            assertThat(client.response(client.request("GET", "/v1/ping")).status())
                    .isEqualTo(204);
            assertThat(running.used(Resource.BODY_BYTES)).isPositive();
            release.countDown();
            assertThat(client.response(stream).status()).isEqualTo(200);
            awaitHeld(0, 0);
        }
    }
}
