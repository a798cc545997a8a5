package dev.likewise.cli.consumer.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.client.Trust;
import dev.likewise.cli.shell.Failure;
import dev.likewise.common.HttpProxy;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Posts each delivery to one URL, signed according to Standard Webhooks (standardwebhooks.com). Each delivery has its
 * own backoff, so one that the receiver rejects does not block the others. Deliveries may therefore arrive out of
 * order.
 */
final class Webhook implements Channel {
    static final int CONNECTIONS = 16;
    static final Duration TIMEOUT = Duration.ofSeconds(15);
    static final Duration RETRY_AFTER_MAX = Duration.ofMinutes(10);

    private static final String ALGORITHM = "HmacSHA256";
    private static final String SECRET_PREFIX = "whsec_";
    private static final int SECRET_BYTES_MIN = 24;
    private static final int SECRET_BYTES_MAX = 64;

    /** How long a response body may take after the status line, before its connection is closed instead of reused. */
    private static final Duration BODY_TIMEOUT = Duration.ofSeconds(1);

    /**
     * Where and how requests are sent.
     *
     * @param request has the URL and the user's headers; it is only copied
     */
    record Endpoint(HttpRequest.Builder request, Trust trust, Optional<HttpProxy> proxy) {}

    private record Head(int statusCode, HttpHeaders headers) {}

    private final Endpoint endpoint;
    private final HttpClient client;
    private final List<SecretKeySpec> secrets;
    private final InstantSource clock;
    private final Duration firstPause;
    private final ScheduledThreadPoolExecutor threads;

    Webhook(Endpoint endpoint, List<SecretKeySpec> secrets, InstantSource clock, Duration firstPause) {
        this.endpoint = endpoint;
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(endpoint.trust().context());
        endpoint.proxy().map(HttpProxy::selector).ifPresent(builder::proxy);
        this.client = builder.build();
        this.secrets = secrets;
        this.clock = clock;
        this.firstPause = firstPause;
        // After close, a retry is discarded. The outbox still has its delivery.
        this.threads = new ScheduledThreadPoolExecutor(
                CONNECTIONS,
                task -> {
                    Thread thread = new Thread(task, "webhook");
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /**
     * Reads one secret from each line.
     *
     * @throws Failure if the file is unusable; the message never shows a secret
     */
    static List<SecretKeySpec> secrets(Path file) {
        try {
            List<SecretKeySpec> secrets = ClientCommand.readValues("--secret-file", file).stream()
                    .map(line -> secret(line.trim()))
                    .toList();
            if (!secrets.isEmpty()) {
                return secrets;
            }
        } catch (IllegalArgumentException e) {
            // The message below says what is expected.
        }
        throw Failure.usage("--secret-file: " + file + " does not hold secrets (expected on each line: " + SECRET_PREFIX
                + " and " + SECRET_BYTES_MIN + " to " + SECRET_BYTES_MAX + " bytes in base64)");
    }

    /**
     * @throws IllegalArgumentException if the string is not a valid secret
     */
    static SecretKeySpec secret(String text) {
        byte[] bytes = text.startsWith(SECRET_PREFIX)
                ? Base64.getDecoder().decode(text.substring(SECRET_PREFIX.length()))
                : new byte[0];
        if (bytes.length < SECRET_BYTES_MIN || bytes.length > SECRET_BYTES_MAX) {
            throw new IllegalArgumentException("not a secret");
        }
        return new SecretKeySpec(bytes, ALGORITHM);
    }

    /** The value of {@code webhook-signature}: one signature for each secret. */
    static String signatures(List<SecretKeySpec> secrets, String id, long epochSecond, String body) {
        byte[] signed = (id + "." + epochSecond + "." + body).getBytes(UTF_8);
        StringJoiner signatures = new StringJoiner(" ");
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            for (SecretKeySpec secret : secrets) {
                mac.init(secret);
                signatures.add("v1," + Base64.getEncoder().encodeToString(mac.doFinal(signed)));
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("each Java has " + ALGORITHM, e);
        }
        return signatures.toString();
    }

    @Override
    public void send(Delivery delivery, DeliveryReport report) {
        threads.execute(() -> attempt(delivery, report, 1));
    }

    private void attempt(Delivery delivery, DeliveryReport report, int attempt) {
        long pauseMillis = Channel.backoff(firstPause, attempt).toMillis();
        try {
            Head response = post(delivery);
            if (response.statusCode() / 100 == 2) {
                report.delivered(delivery);
                return;
            }
            report.failed(explain(response.statusCode()));
            pauseMillis = Math.max(pauseMillis, retryAfterMillis(response));
        } catch (ExecutionException | RuntimeException | Error e) {
            // Catch errors too, because the pool would swallow them and the delivery would never be retried.
            report.failed(HttpProxy.explain(e, "the receiver", endpoint.proxy()));
        } catch (InterruptedException e) {
            // The webhook is closed. The outbox still has the delivery.
            Thread.currentThread().interrupt();
            return;
        }
        threads.schedule(() -> attempt(delivery, report, attempt + 1), pauseMillis, TimeUnit.MILLISECONDS);
    }

    /** Returns the status line and the headers. A body that is slow or broken does not change the result. */
    private Head post(Delivery delivery) throws ExecutionException, InterruptedException {
        CompletableFuture<Head> head = new CompletableFuture<>();
        CompletableFuture<HttpResponse<Void>> exchange = client.sendAsync(request(delivery), response -> {
            head.complete(new Head(response.statusCode(), response.headers()));
            return BodySubscribers.discarding();
        });
        CountDownLatch ended = new CountDownLatch(1);
        exchange.whenComplete((response, failure) -> {
            if (failure != null) {
                head.completeExceptionally(failure);
            } else {
                // The client does not call the body handler if a proxy demands credentials for a tunnel.
                head.complete(new Head(response.statusCode(), response.headers()));
            }
            ended.countDown();
        });
        try {
            Head response = head.get();
            ended.await(BODY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return response;
        } finally {
            exchange.cancel(true);
        }
    }

    /** Each attempt has a fresh timestamp, because receivers reject old signatures. */
    private HttpRequest request(Delivery delivery) {
        long second = clock.instant().getEpochSecond();
        return endpoint.request()
                .copy()
                .timeout(TIMEOUT)
                .header("webhook-id", delivery.id())
                .header("webhook-timestamp", Long.toString(second))
                .header("webhook-signature", signatures(secrets, delivery.id(), second, delivery.json()))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(delivery.json()))
                .build();
    }

    private String explain(int status) {
        String remedy = switch (status) {
            case 301, 302, 303, 307, 308 -> ": redirects are not followed, so specify the final URL";
            case 401, 403 -> ": check the credentials, the signing secret and the clocks";
            case 404, 405 -> ": check the path of the URL";
            case 407 -> ": put the proxy's user and password into its URL";
            default -> "";
        };
        return "the receiver"
                + endpoint.proxy().map(proxy -> " or the proxy " + proxy).orElse("") + " responded with status "
                + status + remedy;
    }

    private static long retryAfterMillis(Head response) {
        return response.headers()
                .firstValue("Retry-After")
                .filter(seconds -> seconds.matches("[0-9]{1,9}"))
                .map(seconds -> Math.min(Long.parseLong(seconds) * 1000, RETRY_AFTER_MAX.toMillis()))
                .orElse(0L);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
