package dev.likewise.node.gateway;

import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Reads.Watched;
import dev.likewise.node.http.ForGateways;
import dev.likewise.node.http.likes.WarmRoute;
import dev.likewise.node.http.likes.WarmRoute.Order;
import dev.likewise.node.http.likes.WarmRoute.Warmed;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.replication.proto.ForwardedRead;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * {@code POST /v1/posts:warm} at a gateway. It warms every node, because any node may get readers after a fault. And it
 * subscribes to the posts, so that it has their counts when the first reader asks. Safe for all threads.
 */
final class Warming {
    /** The most posts that are subscribed by an order. Further orders get a 503. */
    static final int POSTS_MAX = 1_000;

    private static final int RETRY_SECONDS = 60;

    private final Cells cells;
    private final Reads reads;
    private final LongSupplier nanos;

    /** By post: when its subscription ends. */
    private final Map<String, Long> untilNanos = new HashMap<>();

    Warming(Cells cells, Reads reads, LongSupplier nanos) {
        this.cells = cells;
        this.reads = reads;
        this.nanos = nanos;
    }

    /** Blocks. */
    Warmed warm(Order order) {
        subscribe(order);
        ForwardedRead call = ForGateways.call(WarmRoute.PATH, order.posts())
                .setMethod(HttpMethod.POST.name())
                .setTrusted(true)
                .build();
        List<Boolean> done = Answers.await(Answers.all(cells.nodes().values().stream()
                .map(link -> cells.request(link, call).handle((answer, failure) -> failure == null))
                .toList()));
        int warm = Collections.frequency(done, true);
        int failed = done.size() - warm + cells.nodesAway().size();
        return new Warmed(order.posts().size(), warm, failed);
    }

    private synchronized void subscribe(Order order) {
        long added = order.posts().stream()
                .filter(post -> !untilNanos.containsKey(post))
                .count();
        if (untilNanos.size() + added > POSTS_MAX) {
            throw new ProblemException(
                            ProblemType.OVERLOADED,
                            "posts: " + added + " more, and " + untilNanos.size() + " are warm (expected: at most "
                                    + POSTS_MAX + " together); wait until the seconds of others are over")
                    .retryAfter(RETRY_SECONDS);
        }
        long until = nanos.getAsLong() + TimeUnit.SECONDS.toNanos(order.seconds());
        for (String post : order.posts()) {
            // The newest order counts, so an operator can also end a subscription sooner.
            if (untilNanos.put(post, until) == null) {
                reads.follow(Watched.POST, post, true);
            }
        }
    }

    /** Ends the subscriptions whose time is over. Call it several times a second. */
    synchronized void keep() {
        long now = nanos.getAsLong();
        for (Iterator<Map.Entry<String, Long>> posts = untilNanos.entrySet().iterator(); posts.hasNext(); ) {
            Map.Entry<String, Long> post = posts.next();
            if (now - post.getValue() >= 0) {
                reads.follow(Watched.POST, post.getKey(), false);
                posts.remove();
            }
        }
    }
}
