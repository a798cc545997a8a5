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

/**
 * {@code POST /v1/posts:warm}: reads some posts before their readers come. So the first wave of readers and taps finds
 * them in memory, and does not wait for the disk all at once.
 */
public final class WarmRoute implements Route {
    public static final String PATH = "/v1/posts:warm";

    private final Services services;
    private final CountRoutes counts;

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
        public static Order of(Request request, Credentials credentials) {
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

        /**
         * The answer to this order.
         *
         * @param warm how many nodes have read the posts
         * @param failed how many nodes were asked, and have not read them
         */
        public Response done(int warm, int failed) {
            return Response.of(
                    HttpResponseStatus.OK,
                    Answers.PRIVATE,
                    Ids.utf8(JsonText.of(new Done(posts.size(), warm, failed))));
        }

        private record Done(int posts, int nodes, int nodesFailed) {}
    }

    WarmRoute(Services services, CountRoutes counts) {
        this.services = services;
        this.counts = counts;
    }

    /** Ranking the comments of many posts takes long. So it runs where no read waits behind it. */
    @Override
    public void handle(Request request, Responder responder) {
        Order order = Order.of(request, services.credentials());
        services.pool().runBulk(responder, () -> {
            counts.warm(order.posts());
            responder.respond(order.done(1, 0));
        });
    }
}
