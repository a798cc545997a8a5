package dev.likewise.node.service;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.likewise.common.ConnectionFailure;
import dev.likewise.common.HttpProxy;
import dev.likewise.common.ProtectedFiles;
import dev.likewise.crdt.Comment.HoldReason;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.host.StartupChecks;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.json.Json;
import dev.likewise.node.net.BoundedCalls;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.node.telemetry.LogThrottle;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client of the filter hook, an operator's service that returns a verdict on a comment or a like.
 *
 * <p>Calls are asynchronous and their number is bounded, so a service that hangs delays only the requests that need a
 * verdict, each by at most {@code filter-timeout}. Thread-safe; never blocks.
 */
public final class FilterHook implements AutoCloseable {
    /** The maximum size of a response body. A larger response counts as no verdict. */
    static final int BODY_BYTES_MAX = 64 << 10;

    private static final int USER_AGENT_CHARS_MAX = 512;

    private static final Logger LOG = LoggerFactory.getLogger(FilterHook.class);

    /** The decision of the filter service. */
    public enum FilterVerdict {
        PASS,
        HOLD,
        REJECT;

        private static FilterVerdict of(String name) {
            return valueOf(name.toUpperCase(Locale.ROOT));
        }
    }

    /** The body of a call. */
    @JsonInclude(NON_ABSENT)
    private record FilterCall(@JsonUnwrapped Record action, Optional<String> address, Optional<String> userAgent) {}

    /** An ordinary call, so that a service needs no code for it. */
    private static final byte[] PROBE = Json.bytes(Map.of(
            "type",
            "tap",
            "post",
            "likewise-probe",
            "user",
            "likewise-probe",
            "address",
            "127.0.0.1",
            "user_agent",
            "likewise"));

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    private final CommentSettings settings;
    private final Function<Request, InetAddress> clients;
    private final long timeoutMillis;
    private final EnumCounters<FilterOutcome> counters;
    private final Budget calls;
    private final LogThrottle<FilterOutcome> throttle = new LogThrottle<>(Duration.ofMinutes(1), System::nanoTime);

    /** Starts its threads on the first call. */
    private final ExecutorService threads;

    /** The client and the request template are {@code null} unless {@code filter-url} is set. */
    private final HttpClient client;

    private final HttpRequest.Builder template;

    private final Worker probes;
    private volatile boolean hasResponded;
    private volatile String lastFailure = "no response yet";

    /**
     * @param timeoutMillis how long a call waits for its verdict
     * @param calls limits the number of calls in flight
     * @param clients returns the address of a request's client, which may be behind a proxy
     * @throws IOException if the token file is unreadable or malformed
     */
    public FilterHook(
            CommentSettings settings,
            long timeoutMillis,
            Budget calls,
            EnumCounters<FilterOutcome> counters,
            Supervisor supervisor,
            Function<Request, InetAddress> clients)
            throws IOException {
        this.clients = clients;
        this.threads = supervisor.elasticPool("filter-hook");
        this.probes = supervisor.worker("filter-probe");
        this.settings = settings;
        this.timeoutMillis = timeoutMillis;
        this.calls = calls;
        this.counters = counters;
        if (settings.filterUrl().isEmpty()) {
            client = null;
            template = null;
            return;
        }
        Optional<HttpProxy> proxy = proxy(settings);
        template = HttpRequest.newBuilder(URI.create(settings.filterUrl().get()))
                .header("Content-Type", "application/json");
        if (settings.filterTokenFile().isPresent()) {
            template.header(
                    "Authorization", authorization(settings.filterTokenFile().get()));
        }
        proxy.ifPresent(chosen -> chosen.headers().forEach(template::header));
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofMillis(timeoutMillis))
                .executor(threads);
        proxy.map(HttpProxy::selector).ifPresent(builder::proxy);
        client = builder.build();
    }

    private static Optional<HttpProxy> proxy(CommentSettings settings) throws IOException {
        return HttpProxy.forServer(URI.create(settings.filterUrl().orElseThrow()), System.getenv(), IOException::new);
    }

    /**
     * Validates the token file and the proxy, so that a misconfiguration is reported before anything starts. Blocks.
     *
     * @throws IOException if either is configured but unusable
     */
    public static void validate(CommentSettings settings) throws IOException {
        if (settings.filterUrl().isPresent()) {
            proxy(settings);
        }
        if (settings.filterTokenFile().isPresent()) {
            authorization(settings.filterTokenFile().get());
        }
    }

    /**
     * Returns the {@code Authorization} value. A bare token is sent as a bearer token, and a line with a scheme, such
     * as {@code Basic dXNlcjpwYXNz}, is sent unchanged.
     */
    private static String authorization(Path file) throws IOException {
        Optional<String> violation = ProtectedFiles.violation(file);
        if (violation.isPresent()) {
            throw new IOException("filter-token-file: '" + file + "' " + violation.get());
        }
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

    /** If no like passes without a verdict, calls the service until it returns one, and makes readiness wait for it. */
    void start(StartupChecks startup) {
        if (settings.filterTaps().equals("reject")) {
            probes.repeat(Duration.ZERO, PROBE_INTERVAL, () -> {
                if (call(Client.TRUSTED, PROBE).get().isPresent()) {
                    hasResponded = true;
                    probes.cancel();
                }
            });
            startup.require(
                    () -> hasResponded
                            ? Optional.empty()
                            : Optional.of(
                                    "filter-url has returned no verdict (" + lastFailure + "), and filter-taps rejects"
                                            + " likes without one: check the service, filter-url, filter-token-file and filter-timeout"));
        }
    }

    /** Returns whether taps need a verdict. */
    boolean checksTaps() {
        return client != null && !settings.filterTaps().equals("off");
    }

    /**
     * Requests a verdict on a like, a share, a save or views.
     *
     * @param passed runs on the requester's executor if the action passes; otherwise the requester receives an error
     */
    void checkTap(Request request, Record payload, Requester requester, Runnable passed) {
        requestVerdict(request, payload, FilterVerdict.of(settings.filterTaps()), requester, hold -> {
            if (hold != HoldReason.NONE) {
                throw new ServiceException(ErrorCode.HELD_BY_FILTER, "the filter is holding this for review");
            }
            passed.run();
        });
    }

    /**
     * Requests a verdict on a comment. Without {@code filter-url}, every comment passes immediately, on the calling
     * thread.
     *
     * @param onVerdict receives why the comment is held, if it is, and must not block; on {@code REJECT}, the
     *     requester receives an error instead
     */
    public void checkComment(Request request, Record payload, Requester requester, Consumer<HoldReason> onVerdict) {
        if (client == null) {
            onVerdict.accept(HoldReason.NONE);
        } else {
            requestVerdict(request, payload, FilterVerdict.of(settings.filterOnTimeout()), requester, onVerdict);
        }
    }

    private void requestVerdict(
            Request request,
            Record payload,
            FilterVerdict onTimeout,
            Requester requester,
            Consumer<HoldReason> onVerdict) {
        FilterCall body = new FilterCall(
                payload,
                Optional.ofNullable(request.client()).map(peer -> NetUtil.toAddressString(clients.apply(request))),
                Optional.ofNullable(request.header(HttpHeaderNames.USER_AGENT))
                        .map(agent -> agent.substring(0, Math.min(agent.length(), USER_AGENT_CHARS_MAX))));
        call(requester.chargedTo(), Json.bytes(body))
                .thenAccept(response -> requester
                        .executor()
                        .execute(() -> requester.guard(() -> {
                            counters.count(response.map(verdict -> FilterOutcome.valueOf(verdict.name()))
                                    .orElse(FilterOutcome.TIMEOUT));
                            FilterVerdict verdict = response.orElse(onTimeout);
                            if (verdict == FilterVerdict.REJECT) {
                                throw response.isPresent()
                                        ? new ServiceException(
                                                ErrorCode.REJECTED_BY_FILTER, "the site's filter rejected this")
                                        : new ServiceException(
                                                ErrorCode.DEPENDENCY_UNAVAILABLE,
                                                "the site's filter gave no verdict in time");
                            }
                            HoldReason hold = response.isPresent() ? HoldReason.FILTER : HoldReason.FILTER_UNAVAILABLE;
                            onVerdict.accept(verdict == FilterVerdict.HOLD ? hold : HoldReason.NONE);
                        })));
    }

    /**
     * Calls the service. The future never fails; its result is empty if no verdict arrives in time or too many calls
     * are in flight.
     *
     * @throws ServiceException 429 if the caller exceeds its share of the calls, because a client must not be able to
     *     force the timeout verdict on its own request
     */
    CompletableFuture<Optional<FilterVerdict>> call(Client caller, byte[] payload) {
        Budget.Lease lease = calls.lease(caller);
        Optional<Rejection> rejection = lease.grow(1);
        ServiceException.throwIfPresent(rejection.filter(reason -> reason.cause() == Rejection.Cause.SHARE));
        if (rejection.isPresent()) {
            warn(calls.used() + " calls are in flight");
            return CompletableFuture.completedFuture(Optional.empty());
        }
        HttpRequest request = template.copy()
                .POST(HttpRequest.BodyPublishers.ofByteArray(payload))
                .build();
        return BoundedCalls.send(client, request, BODY_BYTES_MAX, timeoutMillis).handle((response, failure) -> {
            lease.release();
            if (failure != null) {
                warn(ConnectionFailure.of(failure).reason());
                return Optional.empty();
            }
            return parseVerdict(response);
        });
    }

    private Optional<FilterVerdict> parseVerdict(byte[] body) {
        try {
            record FilterResponse(String verdict) {}
            return Optional.of(
                    FilterVerdict.of(Json.read(body, FilterResponse.class).verdict()));
        } catch (RuntimeException notAVerdict) {
            // The response may quote the comment, so it must not be logged.
            warn("a body without \"verdict\": \"pass\", \"hold\" or \"reject\"");
        }
        return Optional.empty();
    }

    private void warn(String reason) {
        lastFailure = reason;
        if (throttle.shouldLog(FilterOutcome.TIMEOUT)) {
            LOG.warn(
                    "filter-url returned no verdict ({}); falling back to filter-on-timeout or filter-taps. Check the filter service",
                    reason);
        }
    }

    @Override
    public void close() {
        probes.cancel();
        threads.shutdownNow();
    }
}
