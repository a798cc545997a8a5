package dev.likewise.node.http.events;

import dev.likewise.node.api.EventLog;
import dev.likewise.node.http.likes.Cursor;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.replication.feed.FeedEvent.Topic;
import java.io.ByteArrayOutputStream;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * {@code GET /v1/events}: a page of the feed, or a stream. The feed is for back ends, so a caller with the scope also
 * sees the events of hidden counts.
 */
public final class EventsRoute implements Route {
    public static final String PATH = "/v1/events";

    static final String SCOPE = "events:read";
    private static final String LAST_EVENT_ID = "Last-Event-ID";
    private static final List<String> ON_REQUEST = List.of("comments", "reactions", "shares");
    private static final String SIBLINGS = "Likewise-Siblings";
    static final HeaderBlock LINES = HeaderBlock.of(
            "Content-Type", "application/x-ndjson", "Cache-Control", "no-store", "Vary", "Accept, Authorization");
    private static final HeaderBlock EVENTS = HeaderBlock.of(
            "Content-Type", "text/event-stream",
            "Cache-Control", "no-store, no-transform",
            "Vary", "Accept, Authorization",
            // Without this header, nginx buffers the events.
            "X-Accel-Buffering", "no");

    private final EventHub hub;
    private final EventPage.Source source;
    private final Services services;

    private EventsRoute(EventHub hub, EventPage.Source source, Services services) {
        this.hub = hub;
        this.source = source;
        this.services = services;
    }

    /** The line of a node's routing table. */
    public static RouteSpec spec(EventHub hub, EventLog log, Services services) {
        EventCursors cursors = new EventCursors(log, services.view());
        return spec(
                hub,
                (topics, after, limit) -> new EventFeed(log, services, cursors, topics).first(after, limit),
                services);
    }

    /** The line of a routing table, for any events. */
    public static RouteSpec spec(EventHub hub, EventPage.Source source, Services services) {
        return RouteSpec.get(PATH, Media.NDJSON, new EventsRoute(hub, source, services));
    }

    /**
     * The 410 for events that are no longer kept.
     *
     * @param oldest the cursor with which the client can go on
     */
    public static ProblemException gone(String detail, String oldest) {
        return new ProblemException(ProblemType.EVENTS_GONE, detail)
                .saying("oldest", oldest)
                .with(FeedQuery.CURSOR, oldest);
    }

    @Override
    public List<Media> alternatives() {
        return List.of(Media.EVENTS);
    }

    @Override
    public void handle(Request request, Responder responder) {
        int limit = Cursor.limit(request, Cursor.LIMIT_MAX);
        String after = request.query().text(FeedQuery.AFTER);
        String last = request.onlyHeader(LAST_EVENT_ID, LAST_EVENT_ID);
        Set<Topic> topics = EnumSet.of(Topic.LIKES);
        request.query()
                .words("with", ON_REQUEST)
                .forEach(word -> topics.add(Topic.valueOf(word.toUpperCase(Locale.ROOT))));
        services.credentials().requireScope(request, SCOPE);
        if (wantsStream(request)) {
            hub.requireRoom();
            // A browser reconnects to the original URL, and sends its position in the header.
            String from = last == null || last.isEmpty() ? after : last;
            services.respondFromDisk(responder, () -> stream(request, source.first(topics, from, limit)));
        } else {
            services.respondFromDisk(responder, () -> lines(source.first(topics, after, limit)));
        }
    }

    private static boolean wantsStream(Request request) {
        boolean asked = request.names(Media.EVENTS) && !request.names(Media.NDJSON);
        return asked || !request.accepts(Media.NDJSON);
    }

    private static Response lines(EventPage page) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (EventPage.Line line : page.lines()) {
            body.writeBytes(line.json().raw('\n').toBytes());
        }
        Response response = FeedQuery.page(body.toByteArray(), page.cursor(), page.more());
        List<String> missed = page.missed();
        return missed.isEmpty() ? response : response.with(SIBLINGS, String.join(", ", missed));
    }

    private Response stream(Request request, EventPage first) {
        BooleanSupplier expired = () -> request.caller().isOver(services.clock().millis());
        return Response.stream(EVENTS, new EventFollower(hub, services.pool(), expired, first));
    }
}
