package dev.likewise.node.feature.live;

import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.http.server.WebSocket;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Relations;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.MetricWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The routes that push counts: streams of server-sent events, and the WebSocket. */
public final class LiveFeature implements Feature {
    private static final HeaderBlock EVENTS = HeaderBlock.of(
            "Content-Type", "text/event-stream",
            // Without no-transform, a compressing proxy buffers the first events.
            "Cache-Control", "no-store, no-transform",
            // Without this header, nginx buffers the events.
            "X-Accel-Buffering", "no");

    private static final String PROTOCOL = "likewise.v1";
    private static final String PROTOCOL_FIELD = "Sec-WebSocket-Protocol";

    /**
     * An additional subprotocol by which a client declares that it will send no token. Such a client sees the same data
     * as an event stream.
     */
    private static final String ANONYMOUS = "likewise.anonymous";

    private final LiveHub hub;
    private final Services services;

    public LiveFeature(SharedServices shared) {
        this.services = shared.services();
        this.hub = new LiveHub(shared, services.settings().live());
        ClientMessage.warmUp();
    }

    public LiveCounters counters() {
        return hub.counters();
    }

    @Override
    public Optional<CountWatch> countWatch() {
        return Optional.of(hub);
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        hub.counters().writeMetrics(out);
    }

    @Override
    public void close() {
        hub.close();
    }

    /** Returns the routes in the order of the documentation. */
    @Override
    public List<RouteSpec> routes() {
        Route onePost = (request, responder) -> stream(request, responder, List.of(request.pathId("post")));
        Route manyPosts = (request, responder) ->
                stream(request, responder, request.query().ids("posts", RegisterReader.POSTS_MAX));
        return Stream.of(
                        RouteSpec.get("/v1/posts/{post}/likes/stream", Media.EVENTS, onePost),
                        RouteSpec.get("/v1/likes/stream", Media.EVENTS, manyPosts),
                        RouteSpec.get("/v1/relations/{relation}/{target}/stream", Media.EVENTS, this::streamTarget),
                        // A browser can send its token only after the handshake.
                        RouteSpec.get("/v1/live", Media.NONE, new SocketRoute()).allowAnyone())
                .map(spec -> services.requiringClusterData(spec))
                .toList();
    }

    private void streamTarget(Request request, Responder responder) {
        Relation relation = hub.shared().visibility().requireLive(request.pathText(Relations.FIELD));
        stream(request, responder, List.of(new Subject(relation, request.pathId("target"))), Set.of());
    }

    private void stream(Request request, Responder responder, List<String> posts) {
        stream(request, responder, posts.stream().map(Subject::post).toList(), extras(request));
    }

    private Set<String> extras(Request request) {
        return hub.requireEnabled(request.query().words("with", LiveCount.EXTRAS));
    }

    private void stream(Request request, Responder responder, List<Subject> subjects, Set<String> with) {
        ServiceException.throwIfPresent(hub.subscriptions().check(request.chargedTo(), subjects.size()));
        hub.shared().reader().run(responder, reader -> {
            List<LiveCount> first = LiveCount.readAll(hub.shared(), reader, subjects, with);
            responder.respond(Response.stream(EVENTS, new EventStream(hub, request, subjects, with, first)));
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
            services.cors().requireAllowedOrigin(request);
        }

        @Override
        public void handle(Request request, Responder responder) {
            boolean anonymous = WebSocket.offered(request).contains(ANONYMOUS);
            LiveSocket socket = new LiveSocket(hub, request, anonymous, extras(request));
            responder.respond(WebSocket.accept(request, protocol(request), socket, SocketMessages.BYTES_MAX));
        }

        private static Optional<String> protocol(Request request) {
            List<String> offered = WebSocket.offered(request);
            if (offered.contains(PROTOCOL)) {
                return Optional.of(PROTOCOL);
            }
            if (!offered.isEmpty()) {
                throw ServiceException.field(
                        PROTOCOL_FIELD, PROTOCOL_FIELD + ": no supported protocol (expected: " + PROTOCOL + ")");
            }
            return Optional.empty();
        }
    }
}
