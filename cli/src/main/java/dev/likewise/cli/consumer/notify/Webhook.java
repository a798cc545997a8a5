package dev.likewise.cli.consumer.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.cli.client.HttpAnswer;
import dev.likewise.cli.client.HttpCall;
import dev.likewise.cli.client.HttpPool;
import dev.likewise.cli.client.Trust;
import dev.likewise.cli.shell.Failure;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Posts each delivery to one URL, signed as Standard Webhooks (standardwebhooks.com) describes. Each delivery has its
 * own pauses, so one that the receiver refuses does not hold up the others. The order is therefore not kept.
 */
final class Webhook implements Way {
    static final int CONNECTIONS = 16;
    static final Duration TIMEOUT = Duration.ofSeconds(15);
    static final Duration RETRY_AFTER_MAX = Duration.ofMinutes(10);

    private static final String ALGORITHM = "HmacSHA256";
    private static final String SECRET_PREFIX = "whsec_";
    private static final int SECRET_BYTES_MIN = 24;
    private static final int SECRET_BYTES_MAX = 64;

    private final HttpPool pool;
    private final String target;
    private final List<SecretKeySpec> secrets;
    private final InstantSource clock;
    private final Duration firstPause;
    private final ScheduledThreadPoolExecutor threads;

    Webhook(URI url, Trust trust, List<SecretKeySpec> secrets, InstantSource clock, Duration firstPause) {
        this.pool = new HttpPool(URI.create(url.getScheme() + "://" + url.getRawAuthority()), trust);
        this.target = (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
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
            List<SecretKeySpec> secrets = Files.readAllLines(file).stream()
                    .filter(line -> !line.isBlank())
                    .map(line -> secret(line.trim()))
                    .toList();
            if (!secrets.isEmpty()) {
                return secrets;
            }
        } catch (IOException e) {
            throw Failure.usage(
                    "--secret-file: cannot read " + file + " (" + Failure.fileReason(e) + "): check its name", e);
        } catch (IllegalArgumentException e) {
            // The message below says what is expected.
        }
        throw Failure.usage("--secret-file: " + file + " does not hold secrets (expected on each line: " + SECRET_PREFIX
                + " and " + SECRET_BYTES_MIN + " to " + SECRET_BYTES_MAX + " bytes in base64)");
    }

    /** @throws IllegalArgumentException if the text is no secret */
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
    public String name() {
        return "webhook";
    }

    @Override
    public void send(Delivery delivery, Report report) {
        threads.execute(() -> attempt(delivery, report, 1));
    }

    // Nobody waits for a retry: it tells the report how it has ended.
    @SuppressWarnings("FutureReturnValueIgnored")
    private void attempt(Delivery delivery, Report report, int attempt) {
        long pauseMillis = Way.pause(firstPause, attempt).toMillis();
        try {
            HttpAnswer answer = pool.send(call(delivery), TIMEOUT);
            if (answer.isSuccess()) {
                report.delivered(delivery);
                return;
            }
            report.failed("the receiver answers " + answer.status());
            pauseMillis = Math.max(pauseMillis, retryAfterMillis(answer));
        } catch (IOException | RuntimeException e) {
            report.failed(e.toString());
        }
        threads.schedule(() -> attempt(delivery, report, attempt + 1), pauseMillis, TimeUnit.MILLISECONDS);
    }

    /** Each attempt has its own time, because receivers refuse old signatures. */
    private HttpCall call(Delivery delivery) {
        long second = clock.instant().getEpochSecond();
        return new HttpCall("POST", target)
                .withHeader("webhook-id", delivery.id())
                .withHeader("webhook-timestamp", Long.toString(second))
                .withHeader("webhook-signature", signatures(secrets, delivery.id(), second, delivery.json()))
                .withHeader("User-Agent", "likewise")
                .withJson(delivery.json());
    }

    private static long retryAfterMillis(HttpAnswer answer) {
        return answer.header("Retry-After")
                .filter(seconds -> seconds.matches("[0-9]{1,9}"))
                .map(seconds -> Math.min(Long.parseLong(seconds) * 1000, RETRY_AFTER_MAX.toMillis()))
                .orElse(0L);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        pool.close();
    }
}
