package dev.likewise.client;

import java.lang.System.Logger.Level;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Starts {@linkplain Call calls}, limits their requests in flight, and holds what they share. Thread-safe. */
final class Transport {
    private static final System.Logger LOG = System.getLogger(Likewise.class.getName());
    private static final Pattern TOKEN = Pattern.compile("[!-~]+");

    final Http http;
    final Router router;
    final Sessions sessions;
    final CallerContext context;
    final Duration attemptTimeout;

    private final Optional<Supplier<String>> token;
    private final Consumer<Attempt> listener;

    private final Set<Call<?>> pendingCalls = new HashSet<>();

    /** The end of all pending writes of each user. */
    private final Map<String, CompletableFuture<Void>> lastWrites = new ConcurrentHashMap<>();

    private final Set<Subscription> subscriptions = new HashSet<>();
    private final Queue<Runnable> waitingForPermit = new ArrayDeque<>();
    private int permits;
    private boolean isClosed;

    Transport(Likewise.Builder settings) {
        // A call needs time to fail over.
        attemptTimeout = Http.min(settings.attemptTimeout, settings.timeout.dividedBy(2));
        context = settings.context;
        token = settings.token;
        listener = settings.listener;
        permits = settings.maxRequests;
        sessions = new Sessions(settings.maxSessions);
        // Connecting times out first, because that failure proves that nothing was written.
        http = new Http(settings.httpClient, attemptTimeout.multipliedBy(2).dividedBy(3), true);
        router = new Router(http, settings.seeds, settings.discovery, attemptTimeout);
        router.refresh();
    }

    /** Returns a sender whose calls may each take this long. */
    Sender sender(Duration timeout) {
        return new Sender() {
            @Override
            public <T> CompletableFuture<T> sendForResponse(Request request, Function<HttpResponse<byte[]>, T> parser) {
                return start(request, new Call<>(Transport.this, request, parser, timeout));
            }
        };
    }

    private <T> CompletableFuture<T> start(Request request, Call<T> call) {
        CompletableFuture<Void> turn = CompletableFuture.completedFuture(null);
        synchronized (this) {
            requireOpen();
            pendingCalls.add(call);
            // A node derives the next session from the one in the request. Of two concurrent writes, even to different
            // posts, the session would therefore keep only one.
            if (request.isWrite() && request.user().isPresent()) {
                String user = request.user().get();
                turn = lastWrites.getOrDefault(user, turn);
                // A call with a short timeout can end before its turn.
                CompletableFuture<Void> next = CompletableFuture.allOf(turn, call.ended);
                lastWrites.put(user, next);
                next.thenRun(() -> lastWrites.remove(user, next));
            }
        }
        call.ended.thenRun(() -> {
            synchronized (this) {
                pendingCalls.remove(call);
            }
        });
        call.start(turn);
        return call.result;
    }

    /** Reads the values of distinct ids in concurrent calls, and returns them in the order of the ids. */
    static <V> CompletableFuture<Map<String, V>> inChunks(
            Collection<String> ids, int size, Function<List<String>, CompletableFuture<Map<String, V>>> read) {
        List<String> distinct =
                ids.stream().map(id -> Request.checkId("id", id)).distinct().toList();
        List<CompletableFuture<Map<String, V>>> chunks =
                Request.chunks(distinct, size).stream().map(read).toList();
        CompletableFuture<Map<String, V>> all = CompletableFuture.allOf(chunks.toArray(CompletableFuture<?>[]::new))
                .thenApply(nothing -> {
                    Map<String, V> values = new LinkedHashMap<>();
                    for (int i = 0; i < distinct.size(); i++) {
                        values.put(distinct.get(i), chunks.get(i / size).join().get(distinct.get(i)));
                    }
                    return Collections.unmodifiableMap(values);
                });
        all.whenComplete((values, failure) -> chunks.forEach(chunk -> chunk.cancel(false)));
        return all;
    }

    /** Blocks until a call has completed. */
    static <T> T await(CompletableFuture<T> call) {
        try {
            return call.get();
        } catch (ExecutionException e) {
            // The exception was created on one of the client's threads, whose stack would not show the caller.
            throw (LikewiseException) e.getCause().fillInStackTrace();
        } catch (InterruptedException e) {
            call.cancel(false);
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("the thread was interrupted during the call", e);
        }
    }

    /**
     * Returns the value of the {@code Authorization} header. Calls the application, so it may block or throw.
     *
     * @throws IllegalStateException if the token is malformed
     */
    Optional<String> authorization() {
        return authorization(token);
    }

    static Optional<String> authorization(Optional<Supplier<String>> token) {
        return token.map(source -> {
            String value = source.get();
            // The JDK's own error message would contain the token.
            if (value == null || !TOKEN.matcher(value.strip()).matches()) {
                throw new IllegalStateException("the token is missing or malformed (expected: one line of ASCII)");
            }
            return "Bearer " + value.strip();
        });
    }

    /** Runs a task on the client's threads once another request may be sent. It must lead to {@link #releasePermit}. */
    synchronized void withPermit(Runnable task) {
        if (permits > 0) {
            permits--;
            http.executor.execute(task);
        } else {
            waitingForPermit.add(task);
        }
    }

    synchronized void releasePermit() {
        if (waitingForPermit.isEmpty()) {
            permits++;
        } else {
            http.executor.execute(waitingForPermit.remove());
        }
    }

    void report(Attempt attempt) {
        try {
            listener.accept(attempt);
        } catch (Throwable e) {
            LOG.log(Level.WARNING, "A listener has failed", e);
        }
    }

    synchronized void register(Subscription subscription) {
        requireOpen();
        subscriptions.add(subscription);
    }

    synchronized void unregister(Subscription subscription) {
        subscriptions.remove(subscription);
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the client is closed");
        }
    }

    void close() {
        List<Subscription> open;
        CompletableFuture<Void> drained;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(subscriptions);
            drained = CompletableFuture.allOf(
                    pendingCalls.stream().map(call -> call.ended).toArray(CompletableFuture<?>[]::new));
        }
        open.forEach(Subscription::close);
        drained.join();
        http.close();
    }
}
