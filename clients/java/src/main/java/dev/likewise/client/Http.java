package dev.likewise.client;

import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpTimeoutException;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;

/** The JDK's HTTP client, with the timers and threads that it lacks. Thread-safe. */
final class Http {
    /** Its threads end when they are idle, so it needs no shutdown, and no task is ever rejected. */
    final Executor executor =
            new ThreadPoolExecutor(0, Integer.MAX_VALUE, 5, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                Thread thread = new Thread(task, "likewise-client");
                thread.setDaemon(true);
                return thread;
            });

    private final HttpClient client;
    private final boolean ownsClient;
    private volatile boolean isClosed;

    /** @param tls whether any request may use HTTPS */
    Http(Optional<HttpClient> given, Duration connectTimeout, boolean tls) {
        // A missing Jackson module must fail here, and not after a write has been sent.
        Json.parse(new byte[0]);
        ownsClient = given.isEmpty();
        client = given.orElseGet(() -> {
            HttpClient.Builder builder =
                    HttpClient.newBuilder().connectTimeout(connectTimeout).executor(executor);
            if (!tls) {
                // The default context loads all cipher suites and certificates, which delays a short-lived process.
                builder.sslContext(new SSLContext(null, null, "none") {}).sslParameters(new SSLParameters());
            }
            return builder.build();
        });
    }

    /** Sends one request. Unlike the JDK's own timeout, this one also covers the body of the response. */
    CompletableFuture<HttpResponse<byte[]>> send(HttpRequest.Builder request, Duration timeout) {
        // With HTTP/2, Java 17 fails the requests that exceed the server's limit of streams instead of queueing them.
        request.version(HttpClient.Version.HTTP_1_1);
        CompletableFuture<HttpResponse<byte[]>> exchange = client.sendAsync(request.build(), head -> new BoundedBody());
        return exchange.copy()
                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionallyAsync(
                        failure -> {
                            // This closes the connection, so that a node skips the request if it has not begun.
                            exchange.cancel(true);
                            throw new CompletionException(
                                    failure instanceof TimeoutException
                                            ? new HttpTimeoutException("no response in " + timeout.toMillis() + " ms")
                                            : cause(failure));
                        },
                        executor);
    }

    WebSocket.Builder newSocket() {
        return client.newWebSocketBuilder();
    }

    /** Returns an executor that runs each task after a delay. */
    Executor after(Duration delay) {
        return delay.isZero()
                ? executor
                : CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, executor);
    }

    /** Runs a task after a delay, unless the client has been closed by then. */
    void later(Duration delay, Runnable task) {
        after(delay).execute(() -> {
            if (!isClosed) {
                task.run();
            }
        });
    }

    /** Returns an exponential backoff with full jitter, which is between zero and {@code first} for attempt 0. */
    static Duration backoff(Duration first, int attempt, Duration max) {
        long bound = Math.min(max.toNanos(), first.toNanos() << Math.min(attempt, 20));
        return Duration.ofNanos(ThreadLocalRandom.current().nextLong(bound));
    }

    static Duration min(Duration a, Duration b) {
        return a.compareTo(b) <= 0 ? a : b;
    }

    static Duration max(Duration a, Duration b) {
        return a.compareTo(b) >= 0 ? a : b;
    }

    /** Whether a request that has failed in this way may have reached its node. */
    static boolean mayHaveSent(Throwable cause) {
        return !(cause instanceof ConnectException
                || cause instanceof HttpConnectTimeoutException
                || cause instanceof SSLHandshakeException
                || invalidCertificate(cause).isPresent());
    }

    /** Returns why this side has rejected the server's certificate, which no retry can change. */
    static Optional<Throwable> invalidCertificate(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(CertificateException.class::isInstance)
                .findFirst();
    }

    /** Describes the failure of a request, with the remedy for an invalid certificate. */
    static String describe(Throwable failure) {
        // The JDK has no exception types for these causes.
        return invalidCertificate(failure)
                .map(Throwable::getMessage)
                .map(reason -> reason.matches("No (subject alternative|name matching).*")
                        ? "a certificate for another host name (" + reason + "); use a name that the certificate lists"
                        : "an untrusted certificate (" + reason + "); renew it if it has expired, or add its CA to the"
                                + " JVM's trust store (javax.net.ssl.trustStore) or to the builder's httpClient")
                .orElse(failure.toString());
    }

    static Optional<Duration> retryAfter(HttpResponse<?> response) {
        return response.headers()
                .firstValue("Retry-After")
                .filter(seconds -> seconds.matches("[0-9]{1,6}"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)));
    }

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    void close() {
        isClosed = true;
        // Before Java 21, the client releases its connections when it is garbage-collected.
        if (ownsClient && client instanceof AutoCloseable closeable) {
            executor.execute(() -> {
                try {
                    closeable.close();
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
        }
    }

    /** Keeps a wrong address from exhausting the heap. The JDK has {@code BodyHandlers.limiting} only from Java 25. */
    private static final class BoundedBody implements BodySubscriber<byte[]> {
        private static final int BYTES_MAX = 64 << 20;

        private final BodySubscriber<byte[]> body = HttpResponse.BodySubscribers.ofByteArray();
        private Flow.Subscription subscription;
        private long bytes;

        @Override
        public void onSubscribe(Flow.Subscription given) {
            subscription = given;
            body.onSubscribe(given);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            bytes += buffers.stream().mapToLong(ByteBuffer::remaining).sum();
            if (bytes <= BYTES_MAX) {
                body.onNext(buffers);
            } else {
                body.onError(new ProtocolException("the response has more than " + BYTES_MAX + " bytes"));
                subscription.cancel();
            }
        }

        @Override
        public void onError(Throwable failure) {
            body.onError(failure);
        }

        @Override
        public void onComplete() {
            body.onComplete();
        }

        @Override
        public CompletionStage<byte[]> getBody() {
            return body.getBody();
        }
    }
}
