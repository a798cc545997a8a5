package dev.likewise.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Live counts; see {@link Likewise#watch(Collection, Consumer)}. */
public final class Subscription implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Likewise.class.getName());

    private static final Duration RECONNECT_FIRST = Duration.ofMillis(250);
    private static final Duration RECONNECT_MAX = Duration.ofSeconds(10);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int SILENT_HEARTBEATS_MAX = 3;

    /** This many ids of the maximum length fit into a message, even if every byte needs three characters. */
    private static final int IDS_PER_MESSAGE = 150;

    private final Transport transport;
    private final UserClient self;
    private final Optional<String> relation;
    private final List<String> ids;
    private final Consumer<LiveCount> listener;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    /** The last count of each id. Its lock is held while the listener runs. */
    private final Map<String, LiveCount> reported = new HashMap<>();

    private volatile Connection connection;

    private Subscription(
            Transport transport,
            UserClient self,
            Optional<String> relation,
            List<String> ids,
            Consumer<LiveCount> listener) {
        this.transport = transport;
        this.self = self;
        this.relation = relation;
        this.ids = ids;
        this.listener = requireNonNull(listener);
    }

    static Subscription open(
            Transport transport,
            UserClient self,
            Optional<String> relation,
            Collection<String> ids,
            Consumer<LiveCount> listener) {
        if (ids.isEmpty()) {
            throw new IllegalArgumentException("ids: none (expected: at least one)");
        }
        List<String> distinct =
                ids.stream().map(id -> Request.checkId("id", id)).distinct().toList();
        Subscription subscription = new Subscription(transport, self, relation, distinct, listener);
        transport.register(subscription);
        transport.http.later(Duration.ZERO, () -> subscription.connect(0));
        return subscription;
    }

    /**
     * Returns a future that completes when the subscription has ended. It fails with a {@link RejectedException} if the
     * cluster rejects the ids or the token or has disabled relations, or with the exception that the listener has
     * thrown. Both are also logged.
     */
    public CompletableFuture<Void> done() {
        return done.copy();
    }

    /** Ends the subscription. Does not block, so a call of the listener may still be in progress. */
    @Override
    public void close() {
        done.complete(null);
        release();
    }

    private void fail(Throwable cause) {
        if (done.completeExceptionally(cause)) {
            LOG.log(Level.WARNING, "A subscription to live counts has ended", cause);
        }
        release();
    }

    private void release() {
        transport.unregister(this);
        Optional.ofNullable(connection).ifPresent(current -> current.end(Duration.ZERO));
    }

    /** @param failures the number of consecutive connections that have delivered nothing */
    private void connect(int failures) {
        if (!done.isDone()) {
            connection = new Connection(
                    transport.router.choose(Optional.empty(), Map.of()).endpoint(), failures);
            connection.open();
        }
    }

    /** Reads the counts once. As an ordinary call, this fails over, and finds out why a socket was rejected. */
    private CompletableFuture<Void> poll() {
        return relation.isEmpty()
                ? self.lookupAsync(ids)
                        .thenAccept(posts ->
                                posts.forEach((id, post) -> report(new LiveCount(id, post.count(), post.display()))))
                : self.relation(relation.get())
                        .lookupAsync(ids)
                        .thenAccept(targets -> targets.forEach(
                                (id, target) -> report(new LiveCount(id, target.count(), target.display()))));
    }

    private void report(LiveCount count) {
        try {
            synchronized (reported) {
                if (!done.isDone() && !count.equals(reported.put(count.id(), count))) {
                    listener.accept(count);
                }
            }
        } catch (Throwable e) {
            fail(e);
        }
    }

    /** One WebSocket. When it ends for any reason, the next one follows. */
    private final class Connection implements WebSocket.Listener {
        private final Endpoint endpoint;
        private final int failures;
        private final StringBuilder message = new StringBuilder();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        private volatile Duration silenceMax = transport.attemptTimeout;
        private volatile long heardNanos = System.nanoTime();
        private volatile boolean hasDelivered;

        Connection(Endpoint endpoint, int failures) {
            this.endpoint = endpoint;
            this.failures = failures;
        }

        void open() {
            try {
                WebSocket.Builder builder = transport.http.newSocket().connectTimeout(transport.attemptTimeout);
                transport
                        .authorization()
                        .ifPresentOrElse(
                                value -> builder.header("Authorization", value).subprotocols("likewise.v1"),
                                () -> builder.subprotocols("likewise.v1", "likewise.anonymous"));
                URI url = URI.create(endpoint.url().toString().replaceFirst("^http", "ws") + "/v1/live");
                builder.buildAsync(url, this).whenComplete((socket, failure) -> {
                    if (failure == null) {
                        ended.thenRun(socket::abort);
                        check();
                    } else {
                        end(Duration.ZERO);
                    }
                });
            } catch (Throwable e) {
                LOG.log(Level.WARNING, "A subscription to live counts cannot connect", e);
                end(Duration.ZERO);
            }
        }

        /** Leaves a node that has gone silent, and follows the calls to another region and back. */
        private void check() {
            boolean isSilent = System.nanoTime() - heardNanos > silenceMax.toNanos();
            if (done.isDone() || isSilent || transport.router.avoids(endpoint)) {
                end(Duration.ZERO);
            } else if (!ended.isDone()) {
                transport.http.later(CHECK_INTERVAL, this::check);
            }
        }

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean isLast) {
            message.append(part);
            if (isLast && !ended.isDone()) {
                handle(socket, Json.parse(message.toString().getBytes(UTF_8)));
                message.setLength(0);
                heardNanos = System.nanoTime();
            }
            socket.request(1);
            return null;
        }

        private void handle(WebSocket socket, JsonNode json) {
            switch (json.path("type").asText()) {
                case "hello" -> {
                    silenceMax = Duration.ofMillis(json.required("beat_ms").longValue() * SILENT_HEARTBEATS_MAX);
                    subscribe(socket, 0);
                }
                case "count" -> {
                    hasDelivered = true;
                    report(Json.read(json, LiveCount.class));
                }
                case "error" -> {
                    Problem problem = Problem.of(json.path("status").intValue(), json, "problem");
                    if (problem.isTemporary()) {
                        end(Duration.ofSeconds(json.path("retry_after").longValue()));
                    } else {
                        fail(new RejectedException("the subscription", problem));
                    }
                }
                case "bye" -> end(Duration.ofMillis(json.path("retry_ms").longValue()));
                default -> {} // A newer node may send other messages.
            }
        }

        /** A socket accepts a message only after it has sent the previous one. */
        private void subscribe(WebSocket socket, int from) {
            if (from < ids.size()) {
                List<String> chunk = ids.subList(from, Math.min(ids.size(), from + IDS_PER_MESSAGE));
                Map<String, Object> subscribe = relation.isEmpty()
                        ? Map.of("type", "subscribe", "posts", chunk)
                        : Map.of("type", "subscribe", "relation", relation.get(), "targets", chunk);
                socket.sendText(new String(Json.write(subscribe), UTF_8), true)
                        .thenRun(() -> subscribe(socket, from + IDS_PER_MESSAGE));
            }
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            end(Duration.ZERO);
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            end(Duration.ZERO);
        }

        /** @param wait how long the node has asked the client to wait */
        void end(Duration wait) {
            if (!ended.complete(null) || done.isDone()) {
                return;
            }
            Duration delay = wait.plus(Http.backoff(RECONNECT_FIRST, hasDelivered ? 0 : failures, RECONNECT_MAX));
            transport.http.later(delay, hasDelivered ? () -> connect(0) : this::pollAndReconnect);
        }

        private void pollAndReconnect() {
            CompletableFuture.completedFuture(null)
                    .thenCompose(nothing -> done.isDone() ? done : poll())
                    .whenComplete((nothing, failure) -> {
                        if (failure != null && Http.cause(failure) instanceof RejectedException rejected) {
                            fail(rejected);
                        } else {
                            connect(failures + 1);
                        }
                    });
        }
    }
}
