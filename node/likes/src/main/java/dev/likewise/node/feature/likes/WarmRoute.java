package dev.likewise.node.feature.likes;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.service.Responses;
import java.util.List;
import java.util.function.Function;

/**
 * {@code POST /v1/posts:warm}: loads posts into memory ahead of their traffic, so that the first wave of reads and taps
 * does not hit the disk all at once.
 */
public final class WarmRoute implements Route {
    public static final String PATH = "/v1/posts:warm";

    private final Services services;
    private final CountRoutes counts;
    private final Function<WarmRequest, Warmed> nodes;

    /**
     * The request body.
     *
     * @param seconds how long a gateway stays subscribed to the posts
     */
    public record WarmRequest(
            List<String> posts,
            @JsonProperty(defaultValue = "600") long seconds) {
        private static final String POSTS = "posts";
        private static final int POSTS_MAX = 50;
        private static final long SECONDS_MAX = 86_400;

        public WarmRequest {
            posts = JsonBody.checkedIds(POSTS, posts, POSTS_MAX).stream()
                    .distinct()
                    .toList();
            if (posts.isEmpty()) {
                throw ServiceException.field(POSTS, "posts: empty (expected: 1 to " + POSTS_MAX + " ids)");
            }
            if (seconds < 1 || seconds > SECONDS_MAX) {
                throw ServiceException.field(
                        "seconds", "seconds: " + seconds + " (expected: 1 to " + SECONDS_MAX + ")");
            }
        }
    }

    /**
     * The response body.
     *
     * @param nodes the number of nodes that loaded the posts
     * @param nodesFailed the number of nodes that did not
     */
    public record Warmed(int posts, int nodes, int nodesFailed) {}

    WarmRoute(Services services, CountRoutes counts, Function<WarmRequest, Warmed> nodes) {
        this.services = services;
        this.counts = counts;
        this.nodes = nodes;
    }

    /** Runs as bulk work, so that no read waits while the comments of many posts are ranked. */
    @Override
    public void handle(Request request, Responder responder) {
        services.credentials().requireScope(request, Caller.POSTS_SCOPE);
        WarmRequest warmRequest = JsonBody.read(request.body(), WarmRequest.class);
        services.pool().runBulk(responder, () -> {
            Warmed warmed = nodes.apply(warmRequest);
            counts.warm(warmRequest.posts());
            responder.respond(Responses.ok(Responses.PRIVATE, warmed));
        });
    }
}
