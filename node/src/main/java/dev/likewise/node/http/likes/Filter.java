package dev.likewise.node.http.likes;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.HttpCounters.FilterOutcome;
import dev.likewise.node.http.server.HttpCounters.ReasonCounters;
import dev.likewise.node.http.server.Json;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.net.ConnectionFailure;
import dev.likewise.node.work.Supervisor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The filter hook: asks the operator's service about a comment or a like. No thread waits for the service, and the
 * number of open calls is bounded. So a service that hangs delays only the requests that ask it, and each of those by
 * {@code filter-timeout} at most. Safe for all threads; never blocks.
 */
public final class Filter implements AutoCloseable {
    /** The longest response body. A longer one is no verdict. */
    static final int BODY_BYTES_MAX = 64 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(Filter.class);
    private static final long WARNING_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** What the service says. */
    public enum Verdict {
        PASS,
        HOLD,
        REFUSE;

        private static Verdict of(String name) {
            return valueOf(name.toUpperCase(Locale.ROOT));
        }
    }

    private final CommentSettings settings;
    private final ReasonCounters<FilterOutcome> counters;
    private final Budget calls;
    private final AtomicLong warnedAt = new AtomicLong(System.nanoTime() - WARNING_PAUSE_NANOS);

    /** Its threads start with the first call. */
    private final ExecutorService threads;

    /** Both are {@code null} without {@code filter-url}. */
    private final HttpClient client;

    private final HttpRequest.Builder template;

    /**
     * @param calls counts the open calls
     * @throws IOException if the file with the token cannot be used
     */
    public Filter(CommentSettings settings, Budget calls, ReasonCounters<FilterOutcome> counters, Supervisor supervisor)
            throws IOException {
        this.threads = supervisor.elasticPool("filter-hook");
        this.settings = settings;
        this.calls = calls;
        this.counters = counters;
        if (settings.filterUrl().isEmpty()) {
            client = null;
            template = null;
            return;
        }
        template = HttpRequest.newBuilder(URI.create(settings.filterUrl().get()))
                .header("Content-Type", "application/json");
        if (settings.filterTokenFile().isPresent()) {
            template.header(
                    "Authorization", authorization(settings.filterTokenFile().get()));
        }
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofMillis(settings.filterTimeoutMillis()))
                .executor(threads)
                .build();
    }

    /**
     * Reads the file with the token, before anything is started. Blocks.
     *
     * @throws IOException if there is a file, and it cannot be used
     */
    public static void requireToken(CommentSettings settings) throws IOException {
        if (settings.filterTokenFile().isPresent()) {
            authorization(settings.filterTokenFile().get());
        }
    }

    /** A token alone is a bearer token. A line such as {@code Basic dXNlcjpwYXNz} is sent as it is. */
    private static String authorization(Path file) throws IOException {
        String token = Files.isReadable(file) && Files.isRegularFile(file)
                ? Files.readString(file).strip()
                : "";
        if (!token.matches("([A-Za-z]{1,20} )?[!-~]{1,1024}")) {
            throw new IOException("filter-token-file: '" + file
                    + "' (expected: a readable file with one line of 1 to 1024 printable characters without spaces,"
                    + " optionally after a scheme such as Basic)");
        }
        return token.contains(" ") ? token : "Bearer " + token;
    }

    /** Whether likes must ask. */
    boolean judgesTaps() {
        return client != null && !settings.filterTaps().equals("off");
    }

    /**
     * Asks about a like, a share, a save or views.
     *
     * @param passed runs on the asker's executor; otherwise the asker gets a problem
     */
    void judgeTap(Json.Fields question, Awaiting asker, Runnable passed) {
        ask(question, Verdict.of(settings.filterTaps()), asker, verdict -> {
            if (verdict == Verdict.HOLD) {
                throw new ProblemException(ProblemType.HELD_BY_FILTER, "this does not count yet");
            }
            passed.run();
        });
    }

    /**
     * Asks about a comment. Without {@code filter-url}, each comment passes at once, on this thread.
     *
     * @param then gets {@code PASS} or {@code HOLD}; a refused asker gets a problem. It must not block.
     */
    void judgeComment(Json.Fields question, Awaiting asker, Consumer<Verdict> then) {
        if (client == null) {
            then.accept(Verdict.PASS);
        } else {
            ask(question, Verdict.of(settings.filterLate()), asker, then);
        }
    }

    private void ask(Json.Fields question, Verdict ifLate, Awaiting asker, Consumer<Verdict> then) {
        call(asker.chargedTo(), Json.object(question))
                .thenAccept(answer -> asker.executor()
                        .execute(() -> asker.guard(() -> {
                            counters.count(answer.map(verdict -> FilterOutcome.valueOf(verdict.name()))
                                    .orElse(FilterOutcome.LATE));
                            Verdict verdict = answer.orElse(ifLate);
                            if (verdict == Verdict.REFUSE) {
                                throw answer.isPresent()
                                        ? new ProblemException(
                                                ProblemType.REFUSED_BY_FILTER, "the site does not take this")
                                        : new ProblemException(
                                                        ProblemType.OVERLOADED, "the site's filter has not answered")
                                                .retryAfter(1);
                            }
                            then.accept(verdict);
                        })));
    }

    /**
     * The verdict; empty if none comes in time, or if too many calls are open. The future never fails.
     *
     * @throws ProblemException 429 beyond the caller's share, because a client must not be able to make its own call late
     */
    CompletableFuture<Optional<Verdict>> call(Client caller, byte[] question) {
        Budget.Lease lease = calls.lease(caller);
        Optional<Rejection> rejection = lease.grow(1);
        ProblemException.throwIfPresent(rejection.filter(why -> why.cause() == Rejection.Cause.SHARE));
        if (rejection.isPresent()) {
            warn(calls.used() + " calls are open");
            return CompletableFuture.completedFuture(Optional.empty());
        }
        HttpRequest request = template.copy()
                .POST(HttpRequest.BodyPublishers.ofByteArray(question))
                .build();
        CompletableFuture<byte[]> body = new CompletableFuture<>();
        CompletableFuture<?> call = client.sendAsync(request, head -> collect(head.statusCode(), body));
        call.whenComplete((response, failure) ->
                body.completeExceptionally(failure == null ? new IOException("no response") : failure));
        // The client's own timeout ends with the headers, so a body that hangs needs this one.
        return body.orTimeout(settings.filterTimeoutMillis(), TimeUnit.MILLISECONDS)
                .handle((response, failure) -> {
                    lease.release();
                    if (failure != null) {
                        // Only now, because cancelling closes a connection that could be reused.
                        call.cancel(true);
                        warn(ConnectionFailure.of(failure).reason());
                        return Optional.empty();
                    }
                    return verdictIn(response);
                });
    }

    /** Completes {@code body}, and fails it as soon as the status or the length rules out a verdict. */
    private static HttpResponse.BodySubscriber<Void> collect(int status, CompletableFuture<byte[]> body) {
        if (status != 200) {
            body.completeExceptionally(new IOException("status " + status));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        return HttpResponse.BodySubscribers.ofByteArrayConsumer(chunk -> {
            if (chunk.isEmpty()) {
                body.complete(bytes.toByteArray());
            } else if (bytes.size() + chunk.get().length > BODY_BYTES_MAX) {
                body.completeExceptionally(new IOException("a body of more than " + BODY_BYTES_MAX + " bytes"));
            } else {
                bytes.writeBytes(chunk.get());
            }
        });
    }

    private Optional<Verdict> verdictIn(byte[] body) {
        try {
            return Optional.of(Verdict.of(JsonObject.read(body).text("verdict")));
        } catch (RuntimeException notAVerdict) {
            // The answer may quote the comment, so the log must not have it.
            warn("a body without \"verdict\": \"pass\", \"hold\" or \"refuse\"");
        }
        return Optional.empty();
    }

    private void warn(String why) {
        long last = warnedAt.get();
        long now = System.nanoTime();
        if (now - last >= WARNING_PAUSE_NANOS && warnedAt.compareAndSet(last, now)) {
            LOG.warn("filter-url gave no verdict ({}), so filter-late or filter-taps decides: check that service", why);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
