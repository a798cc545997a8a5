package dev.likewise.cli.consumer.notify;

import static dev.likewise.cli.consumer.notify.Reports.delivery;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.cli.client.Trust;
import dev.likewise.cli.consumer.notify.Receiver.Call;
import dev.likewise.cli.shell.Failure;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookTest {
    /** With this secret the libraries of Standard Webhooks test their signatures. */
    private static final String KNOWN_SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

    @TempDir
    Path dir;

    private final Reports reports = new Reports();
    private Receiver receiver;
    private Webhook webhook;

    @BeforeEach
    void start() throws IOException {
        receiver = new Receiver();
        // The receiver knows only the second secret, as during a rotation.
        Path secrets = Files.writeString(dir.resolve("secrets"), KNOWN_SECRET + "\n\n" + Receiver.SECRET + "\n");
        AtomicLong second = new AtomicLong();
        webhook = new Webhook(
                new Webhook.Endpoint(HttpRequest.newBuilder(receiver.url()), Trust.DEFAULT, Optional.empty()),
                Webhook.secrets(secrets),
                () -> Instant.ofEpochSecond(second.incrementAndGet()),
                Duration.ofMillis(5));
    }

    @AfterEach
    void stop() {
        webhook.close();
        receiver.close();
    }

    @Test
    void theSignatureIsThatOfStandardWebhooks() {
        assertThat(Webhook.signatures(
                        List.of(Webhook.secret(KNOWN_SECRET)),
                        "msg_p5jXN8AQM9LWM0D4loKWxJek",
                        1614265330,
                        "{\"test\": 2432232314}"))
                .isEqualTo("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    }

    @Test
    void deliveryIsRetriedWithTheSameIdAndANewSignature() {
        List<Integer> responses = List.of(Receiver.HANG_UP, 500, 301, 404, 204);
        receiver.status = call -> responses.get(receiver.calls.size() - 1);

        webhook.send(delivery(1), reports);
        reports.awaitDelivered(1);

        assertThat(receiver.calls)
                .hasSize(5)
                .allMatch(call -> call.id().equals("id-1")
                        && call.body().equals(delivery(1).json())
                        && call.target().equals("/hook/?team=a%20b"));
        assertThat(receiver.calls).extracting(Call::timestamp).doesNotHaveDuplicates();
        assertThat(reports.failures).hasSize(4).contains("the receiver responded with status 500");
    }

    @Test
    void retryAfterIsRespected() {
        receiver.status = call -> receiver.calls.size() == 1 ? 429 : 204;

        webhook.send(delivery(1), reports);
        reports.awaitDelivered(1);

        assertThat(receiver.calls.get(1).nanos() - receiver.calls.get(0).nanos())
                .isGreaterThanOrEqualTo(Duration.ofSeconds(1).toNanos());
    }

    @Test
    void aSlowOrRejectedDeliveryDoesNotHoldUpTheOthers() {
        CompletableFuture<Integer> slow = new CompletableFuture<>();
        receiver.status = call -> switch (call.id()) {
            case "id-1" -> slow.join();
            case "id-2" -> 400;
            default -> 204;
        };
        try {
            for (int number = 1; number <= 3; number++) {
                webhook.send(delivery(number), reports);
            }
            reports.awaitDelivered(3);
            assertThat(reports.delivered).containsExactly(3L);
        } finally {
            slow.complete(204);
        }
        reports.awaitDelivered(1);
    }

    @Test
    void backoffDoublesUpToAMinute() {
        assertThat(Channel.backoff(Channel.INITIAL_BACKOFF, 1).toMillis()).isBetween(750L, 1_000L);
        assertThat(Channel.backoff(Channel.INITIAL_BACKOFF, 4).toMillis()).isBetween(6_000L, 8_000L);
        assertThat(Channel.backoff(Channel.INITIAL_BACKOFF, 1_000_000).toMillis())
                .isBetween(45_000L, 60_000L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "whsec_c2hvcnQ=", "whsec_not base64!", "MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"})
    void aWrongSecretIsRejectedAndNotShown(String text) throws IOException {
        Path file = Files.writeString(dir.resolve("wrong"), text);

        assertThatThrownBy(() -> Webhook.secrets(file))
                .isInstanceOf(Failure.class)
                .hasMessageContaining("whsec_ and 24 to 64 bytes in base64")
                .hasMessageNotContaining(text);
    }
}
