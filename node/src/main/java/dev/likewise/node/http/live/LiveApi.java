package dev.likewise.node.http.live;

import dev.likewise.node.http.likes.LikesApi;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Cors;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.http.server.WebSocket;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The routes that push counts: two streams of server-sent events, and the WebSocket. */
public final class LiveApi {
    private static final HeaderBlock EVENTS = HeaderBlock.of(
            "Content-Type", "text/event-stream",
            // Without no-transform, a compressing proxy buffers the first events.
            "Cache-Control", "no-store, no-transform",
            // Without this header, nginx buffers the events.
            "X-Accel-Buffering", "no");

    private static final String PROTOCOL = "likewise.v1";
    private static final String PROTOCOL_FIELD = "Sec-WebSocket-Protocol";

    /** Offered beside the protocol by a client that will send no token. It sees what an event stream shows. */
    private static final String ANONYMOUS = "likewise.anonymous";

    private final LiveHub hub;
    private final RateLimits rates;
    private final Cors cors;

    public LiveApi(LiveHub hub, RateLimits rates, Cors cors) {
        this.hub = hub;
        this.rates = rates;
        this.cors = cors;
    }

    /** All routes, in the order of the documentation. */
    public List<RouteSpec> routes() {
        Route onePost = (request, responder) -> stream(request, responder, List.of(request.pathId("post")));
        Route manyPosts = (request, responder) ->
                stream(request, responder, request.query().ids("posts", LikesApi.POSTS_MAX));
        return Stream.of(
                        RouteSpec.get("/v1/posts/{post}/likes/stream", Media.EVENTS, onePost),
                        RouteSpec.get("/v1/likes/stream", Media.EVENTS, manyPosts),
                        RouteSpec.get("/v1/live", Media.NONE, new SocketRoute()))
                .map(spec -> LikesApi.onceJoined(hub.services().view(), spec))
                .toList();
    }

    private void stream(Request request, Responder responder, List<String> posts) {
        Set<String> with = request.query().words("with", LiveCount.EXTRAS);
        ProblemException.throwIfPresent(hub.subscriptions().check(request.chargedTo(), posts.size()));
        hub.services().reader().run(responder, reader -> {
            List<LiveCount> first = posts.stream()
                    .map(post -> LiveCount.read(hub.services(), reader, post, with))
                    .toList();
            responder.respond(Response.stream(EVENTS, new EventStream(hub, request, first)));
        });
    }

    /**
     * {@code GET /v1/live}: a WebSocket for live counts and taps. The route checks the origin itself, because browsers
     * do not apply CORS to sockets.
     */
    private final class SocketRoute implements Route {
        @Override
        public void admit(Request request) {
            WebSocket.requireHandshake(request);
            cors.requireAllowedOrigin(request);
        }

        @Override
        public void handle(Request request, Responder responder) {
            boolean anonymous = WebSocket.offered(request).contains(ANONYMOUS);
            LiveSocket socket = new LiveSocket(
                    hub, rates, request, anonymous, request.query().words("with", LiveCount.EXTRAS));
            responder.respond(WebSocket.accept(
                    request, protocol(request), socket, hub.settings().messageBytesMax()));
        }

        private static Optional<String> protocol(Request request) {
            List<String> offered = WebSocket.offered(request);
            if (offered.contains(PROTOCOL)) {
                return Optional.of(PROTOCOL);
            }
            if (!offered.isEmpty()) {
                throw ProblemException.field(
                        PROTOCOL_FIELD, PROTOCOL_FIELD + ": no supported protocol (expected: " + PROTOCOL + ")");
            }
            return Optional.empty();
        }
    }
}
