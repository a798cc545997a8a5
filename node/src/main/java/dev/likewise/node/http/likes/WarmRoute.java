package dev.likewise.node.http.likes;

import dev.likewise.crdt.Ids;
import dev.likewise.node.http.auth.Credentials;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.json.JsonText;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * {@code POST /v1/posts:warm}: reads some posts before their readers come. So the first wave of readers and taps finds
 * them in memory, and does not wait for the disk all at once.
 */
public final class WarmRoute implements Route {
    public static final String PATH = "/v1/posts:warm";

    private final Services services;
    private final CountRoutes counts;
    private final Function<Order, Warmed> nodes;

    /**
     * What a request asks for.
     *
     * @param seconds how long a gateway keeps the posts subscribed
     */
    public record Order(List<String> posts, long seconds) {
        private static final String POSTS = "posts";
        private static final String SECONDS = "seconds";
        private static final long SECONDS_DEFAULT = 600;
        private static final long SECONDS_MAX = 86_400;

        /** @throws ProblemException 401 or 403 without the scope; 400 if the body is no order */
        static Order of(Request request, Credentials credentials) {
            credentials.requireScope(request, PostPolicy.WRITE_SCOPE);
            JsonFields body = JsonFields.read(request.body());
            body.requireOnly(Set.of(POSTS, SECONDS));
            List<String> posts = body.ids(POSTS, CountRoutes.PREVIEWS_MAX);
            if (posts.isEmpty()) {
                throw ProblemException.field(
                        POSTS, "posts: none (expected: 1 to " + CountRoutes.PREVIEWS_MAX + " ids)");
            }
            long seconds = body.integer(SECONDS, SECONDS_DEFAULT);
            if (seconds < 1 || seconds > SECONDS_MAX) {
                throw ProblemException.field(SECONDS, "seconds: " + seconds + " (expected: 1 to " + SECONDS_MAX + ")");
            }
            return new Order(posts.stream().distinct().toList(), seconds);
        }
    }

    /**
     * The answer.
     *
     * @param nodes how many nodes have read the posts
     * @param nodesFailed how many have not
     */
    public record Warmed(int posts, int nodes, int nodesFailed) {}

    WarmRoute(Services services, CountRoutes counts, Function<Order, Warmed> nodes) {
        this.services = services;
        this.counts = counts;
        this.nodes = nodes;
    }

    /** Ranking the comments of many posts takes long. So it runs where no read waits behind it. */
    @Override
    public void handle(Request request, Responder responder) {
        Order order = Order.of(request, services.credentials());
        services.pool().runBulk(responder, () -> {
            Warmed warmed = nodes.apply(order);
            counts.warm(order.posts());
            responder.respond(Response.of(HttpResponseStatus.OK, Answers.PRIVATE, Ids.utf8(JsonText.of(warmed))));
        });
    }
}
