package dev.likewise.client;

import static dev.likewise.client.Transport.await;
import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A client for one Likewise cluster. Create one for each process and share it:
 *
 * <pre>{@code
 * try (Likewise likes = Likewise.builder().seed("https://us.likes.example").token(tokens::current).build()) {
 *     TapResult result = likes.as("alice").like("sunrise");
 *     Map<String, PostLikes> page = likes.as("alice").lookup(List.of("sunrise", "cats"));
 * }
 * }</pre>
 *
 * <p>The client discovers the regions, calls the nearest one that works, and returns to a nearer one when that has
 * recovered. It retries each call until {@link Builder#timeout}. A retried like counts once and does not override a
 * later unlike, even in another region.
 *
 * <p>It learns the nodes from {@code GET /v1/regions}, pings each at the start and every 30 seconds, and spreads users
 * over the nodes of the region with the lowest latency. After a connection error, a 5xx or {@link
 * Builder#attemptTimeout}, a call retries at the next node. Other calls then avoid the node too, although that takes
 * three calls in a row with a 5xx. It is pinged after 1 to 11 seconds, and traffic returns once that succeeds. A rate
 * limit causes a wait instead of a failover. A call never retries at a node whose certificate is invalid, and fails
 * immediately if there is no other. Changes of region and invalid certificates are logged through {@link System.Logger}.
 */
public final class Likewise implements AutoCloseable {
    private final Transport transport;
    private final Sender sender;

    private Likewise(Transport transport, Duration timeout) {
        this.transport = transport;
        sender = transport.sender(timeout);
    }

    /** Returns a builder, which needs at least one {@linkplain Builder#seed seed}. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns a view of this client whose calls have another {@linkplain Builder#timeout timeout}:
     *
     * <pre>{@code
     * likes.withTimeout(Duration.ofMillis(300)).as("alice").lookup(posts);
     * }</pre>
     *
     * <p>It is cheap, and shares this client's connections and sessions. Do not close it, which closes this client too.
     */
    public Likewise withTimeout(Duration timeout) {
        return new Likewise(transport, Builder.checkTimeout("timeout", timeout));
    }

    /**
     * Returns a client that acts for a user. It is cheap, so there is no need to keep it. If the cluster requires
     * tokens, the token must have the scope {@code users:act}, or be this user's own.
     */
    public UserClient as(String user) {
        return new UserClient(sender, transport.sessions, Request.checkId("user", user));
    }

    /**
     * Like {@link #as(String)}, but the user also reads the writes that other processes have made for them. The session
     * replaces the one that this client remembers, unless it is one of the 16 that the client has seen before that.
     *
     * @param session the latest result of {@link UserClient#session()}, or {@code null} or empty if there is none. It
     *     may come from a cookie, because a damaged session is discarded and a forged one misleads only its owner.
     */
    public UserClient as(String user, String session) {
        UserClient client = as(user);
        transport.sessions.restore(user, Objects.requireNonNullElse(session, ""));
        return client;
    }

    /**
     * Returns a client that acts as the subject of the token, with all of its scopes, or anonymously if there is no
     * token. Use it for public counts.
     */
    public UserClient self() {
        return new UserClient(sender, transport.sessions, Request.SELF);
    }

    /**
     * Applies up to 10,000 taps of any users. Of several for the same user and post, the latest wins, which is the last
     * in the list unless their times differ. A batch does not update sessions. Requires the scope {@code likes:batch}.
     *
     * @return the outcome, in which single taps may have been {@linkplain BatchResult#rejected rejected}
     */
    public BatchResult batch(List<Tap.ByUser> taps) {
        return await(batchAsync(taps));
    }

    /** The asynchronous form of {@link #batch}. */
    public CompletableFuture<BatchResult> batchAsync(List<Tap.ByUser> taps) {
        Instant now = Tap.now();
        List<Tap.ByUser> lines = taps.stream()
                .map(each -> each.tap().completed(now).by(each.user()))
                .toList();
        Request request = Request.write("POST", "/v1/likes:batch")
                .lines(lines.stream().map(Tap.ByUser::toLine).toList());
        return sender.send(request, json -> BatchResult.of(json, lines));
    }

    /**
     * Names the author of a post, which notifications, blocks and comment moderation depend on. It replaces both
     * settings of the post. Requires the scope {@code posts:write}.
     *
     * @param hideCount whether only the author sees the post's counts
     */
    public void setAuthor(String post, String author, boolean hideCount) {
        Map<String, Object> settings = Map.of("author", author, "hide_count", hideCount);
        await(sender.send(
                Request.write("PUT", "/v1/posts/{post}/settings", post).json(settings)));
    }

    /** Returns a client for moderators. It is cheap, and sends no request yet. */
    public ModerationClient moderation() {
        return new ModerationClient(sender);
    }

    /** Returns a reader of the cluster's changes. It is cheap, and sends no request yet. */
    public ChangeFeed changeFeed(ChangeFeed.Content content) {
        return new ChangeFeed(sender, content);
    }

    /** Watches one post; see {@link #watch(Collection, Consumer)}. */
    public Subscription watch(String post, Consumer<LiveCount> listener) {
        return watch(List.of(post), listener);
    }

    /**
     * Reports the current like counts of posts, and then their changes, over one WebSocket. It reconnects and fails
     * over by itself, and polls while no socket can be opened. Does not block.
     *
     * @param posts 1 to 500 ids, or up to 50,000 with the scope {@code live:gateway}
     * @param listener is called by one thread at a time. A busy post's intermediate counts are skipped.
     */
    public Subscription watch(Collection<String> posts, Consumer<LiveCount> listener) {
        return Subscription.open(transport, self(), Optional.empty(), posts, listener);
    }

    /** Like {@link #watch(Collection, Consumer)}, for a relation whose count is public, such as {@code follows}. */
    public Subscription watch(String relation, Collection<String> targets, Consumer<LiveCount> listener) {
        return Subscription.open(transport, self(), Optional.of(relation), targets, listener);
    }

    /** Returns the region that calls go to at the moment, or empty if no node has responded to a ping yet. */
    public Optional<String> region() {
        return transport.router.region();
    }

    /**
     * Ends all subscriptions, and blocks until the pending calls have completed, which takes at most their
     * timeout. Later calls throw {@link IllegalStateException}.
     */
    @Override
    public void close() {
        transport.close();
    }

    /** The settings of a client. Not thread-safe. */
    public static final class Builder {
        final List<URI> seeds = new ArrayList<>();
        Optional<Supplier<String>> token = Optional.empty();
        Optional<HttpClient> httpClient = Optional.empty();
        Consumer<Attempt> listener = attempt -> {};
        CallerContext context = CallerContext.NONE;
        boolean discovery = true;
        Duration timeout = Duration.ofSeconds(30);
        Duration attemptTimeout = Duration.ofSeconds(3);
        int maxRequests = 256;
        int maxSessions = 100_000;

        private Builder() {}

        /**
         * Adds the base URL of a node, a gateway or a load balancer, such as {@code https://us.likes.example}. Name one
         * in each region, so that the client can start while a region is down. The first is used until the latencies
         * are known.
         *
         * @throws IllegalArgumentException if it is not an HTTP or HTTPS URL
         */
        public Builder seed(String url) {
            seeds.add(Endpoint.parse(url)
                    .orElseThrow(() -> new IllegalArgumentException(
                            "seed: " + url + " (expected: a URL such as https://us.likes.example)")));
            return this;
        }

        /**
         * Sets the source of the bearer token. It is called on one of the client's threads for each attempt, so it
         * should cache the token and renew it before it expires. Without a token, only {@code auth none} accepts writes.
         */
        public Builder token(Supplier<String> source) {
            token = Optional.of(source);
            return this;
        }

        /**
         * Sets whether the client also calls the nodes that the cluster advertises, which is the default. Turn it off
         * if all traffic must pass through the seeds. The client uses plain HTTP or a loopback address only if a
         * seed does.
         */
        public Builder discovery(boolean enabled) {
            discovery = enabled;
            return this;
        }

        /** Sets how long a call may take, including all waits and retries: up to a day, and by default 30 seconds. */
        public Builder timeout(Duration duration) {
            timeout = checkTimeout("timeout", duration);
            return this;
        }

        /**
         * Sets how long a node may take to respond before the client fails over. The default is 3 seconds. A batch gets
         * as much again for every 1,000 taps. No attempt gets more than half of {@link #timeout}.
         */
        public Builder attemptTimeout(Duration duration) {
            attemptTimeout = checkTimeout("attemptTimeout", duration);
            return this;
        }

        /** Limits the requests in flight, each of which needs a connection. Further calls wait. The default is 256. */
        public Builder maxRequests(int requests) {
            maxRequests = checkPositive("maxRequests", requests);
            return this;
        }

        /**
         * Limits the number of users whose sessions the client remembers, in up to 700 bytes each. It forgets the least
         * recently active. The default is 100,000.
         */
        public Builder maxSessions(int users) {
            maxSessions = checkPositive("maxSessions", users);
            return this;
        }

        /**
         * Sets the HTTP client, for example to configure TLS or a proxy. {@link Likewise#close} does not close it. Give it
         * a connect timeout below {@link #attemptTimeout}, or a write to an unreachable node has an unknown outcome.
         */
        public Builder httpClient(HttpClient client) {
            httpClient = Optional.of(client);
            return this;
        }

        /**
         * Adds a listener for each attempt of a call, such as {@link MicrometerListener}. It must be thread-safe and
         * must not block. Its exceptions are logged.
         */
        public Builder listener(Consumer<Attempt> added) {
            listener = listener.andThen(requireNonNull(added));
            return this;
        }

        /**
         * Connects each call to the application's trace or request. With OpenTelemetry:
         *
         * <pre>{@code
         * builder.context(headers -> propagator.inject(Context.current(), headers, Map::put))
         * }</pre>
         *
         * @param injector puts {@code traceparent}, {@code tracestate} or {@code X-Request-Id} into a map; other headers
         *     are ignored. It runs on the thread that makes the call, and all attempts send its headers. Its exceptions
         *     are logged.
         */
        public Builder context(Consumer<Map<String, String>> injector) {
            context = new CallerContext(requireNonNull(injector));
            return this;
        }

        /**
         * Creates the client. It does not block, and succeeds even if the cluster is unreachable.
         *
         * @throws IllegalStateException if there is no seed
         */
        public Likewise build() {
            if (seeds.isEmpty()) {
                throw new IllegalStateException("no seed is set: call seed(URL) with the address of a node");
            }
            return new Likewise(new Transport(this), timeout);
        }

        static Duration checkTimeout(String name, Duration duration) {
            if (duration.toMillis() < 1 || duration.compareTo(Duration.ofDays(1)) > 0) {
                throw new IllegalArgumentException(name + ": " + duration + " (expected: 1 ms to 1 day)");
            }
            return duration;
        }

        private static int checkPositive(String name, int value) {
            if (value < 1) {
                throw new IllegalArgumentException(name + ": " + value + " (expected: at least 1)");
            }
            return value;
        }
    }
}
