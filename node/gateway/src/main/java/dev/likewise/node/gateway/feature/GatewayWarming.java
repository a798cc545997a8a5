package dev.likewise.node.gateway.feature;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Reads.Watched;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.feature.likes.WarmRoute;
import dev.likewise.node.feature.likes.WarmRoute.WarmRequest;
import dev.likewise.node.feature.likes.WarmRoute.Warmed;
import dev.likewise.node.gateway.CellResponses;
import dev.likewise.node.gateway.Cells;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.proto.ForwardedRead;
import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The gateway's part of {@code POST /v1/posts:warm}. It warms every node, because any of them may receive readers after
 * a failure. It also subscribes to the posts, so that the gateway has their counts before the first read. Thread-safe.
 */
public final class GatewayWarming implements Feature {
    /** The maximum number of posts that are kept subscribed. Requests beyond it are rejected with 503. */
    public static final int POSTS_MAX = 1_000;

    private static final int RETRY_SECONDS = 60;
    private static final Duration EXPIRY_INTERVAL = Duration.ofMillis(50);

    private final Cells cells;
    private final Reads reads;
    private final LongSupplier nanos;
    private final Worker expiry;

    /** The time at which each post's subscription expires. */
    private final Map<String, Long> expiryNanos = new HashMap<>();

    public GatewayWarming(Cells cells, Services services) {
        this.cells = cells;
        this.reads = services.reads();
        this.nanos = services.nanos();
        this.expiry = services.supervisor().worker("warming");
    }

    @Override
    public void start(HttpServer publicPort) {
        expiry.repeat(EXPIRY_INTERVAL, this::expire);
    }

    @Override
    public void close() {
        expiry.cancel();
    }

    /** Subscribes to the posts and warms them on every node. Blocks. */
    public Warmed warm(WarmRequest request) {
        subscribe(request);
        ForwardedRead call = InternalRoutes.call(WarmRoute.PATH, request.posts())
                .setMethod(HttpMethod.POST.name())
                .setTrusted(true)
                .build();
        List<Boolean> done = CellResponses.await(CellResponses.all(cells.nodes().values().stream()
                .map(link -> cells.request(link, call).handle((response, failure) -> failure == null))
                .toList()));
        int warm = Collections.frequency(done, true);
        int failed = done.size() - warm + cells.unreachableNodes().size();
        return new Warmed(request.posts().size(), warm, failed);
    }

    private synchronized void subscribe(WarmRequest request) {
        long added = request.posts().stream()
                .filter(post -> !expiryNanos.containsKey(post))
                .count();
        if (expiryNanos.size() + added > POSTS_MAX) {
            throw new ServiceException(
                            ErrorCode.OVERLOADED,
                            "posts: " + added + " more, and " + expiryNanos.size() + " are warm (expected: at most "
                                    + POSTS_MAX + " in total); wait until other posts expire")
                    .retryAfter(RETRY_SECONDS);
        }
        long expiresAt = nanos.getAsLong() + TimeUnit.SECONDS.toNanos(request.seconds());
        for (String post : request.posts()) {
            // The latest request wins, so an operator can also shorten a subscription.
            if (expiryNanos.put(post, expiresAt) == null) {
                reads.follow(Watched.POST, post, true);
            }
        }
    }

    /** Ends the expired subscriptions. */
    private synchronized void expire() {
        long now = nanos.getAsLong();
        for (Iterator<Map.Entry<String, Long>> posts = expiryNanos.entrySet().iterator(); posts.hasNext(); ) {
            Map.Entry<String, Long> post = posts.next();
            if (now - post.getValue() >= 0) {
                reads.follow(Watched.POST, post.getKey(), false);
                posts.remove();
            }
        }
    }
}
