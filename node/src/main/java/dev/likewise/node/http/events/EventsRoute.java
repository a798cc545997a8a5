package dev.likewise.node.http.events;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.EventLog;
import dev.likewise.node.http.events.EventCursors.EventCursor;
import dev.likewise.node.http.events.EventFeed.EventLine;
import dev.likewise.node.http.events.EventFeed.EventPage;
import dev.likewise.node.http.likes.Cursor;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.replication.feed.FeedEvent.Topic;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * {@code GET /v1/events}: a page of the feed, or a stream. The feed is for back ends, so a caller with the scope also
 * sees the events of hidden counts.
 */
public final class EventsRoute implements Route {
    static final String SCOPE = "events:read";
    private static final String LAST_EVENT_ID = "Last-Event-ID";
    private static final List<String> ON_REQUEST = List.of("comments", "reactions", "shares");
    static final String MORE = "Likewise-More";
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
    private final EventLog log;
    private final EventCursors cursors;
    private final Services services;

    private EventsRoute(EventHub hub, EventLog log, Services services) {
        this.hub = hub;
        this.cursors = new EventCursors(log, services.view());
        this.log = log;
        this.services = services;
    }

    /** The line of the routing table. */
    public static RouteSpec spec(EventHub hub, EventLog log, Services services) {
        return RouteSpec.get("/v1/events", Media.NDJSON, new EventsRoute(hub, log, services));
    }

    @Override
    public List<Media> alternatives() {
        return List.of(Media.EVENTS);
    }

    @Override
    public void handle(Request request, Responder responder) {
        int limit = Cursor.limit(request, Cursor.LIMIT_MAX);
        String after = request.query().text(EventCursors.AFTER);
        String last = request.onlyHeader(LAST_EVENT_ID, LAST_EVENT_ID);
        Set<Topic> topics = EnumSet.of(Topic.LIKES);
        request.query()
                .words("with", ON_REQUEST)
                .forEach(word -> topics.add(Topic.valueOf(word.toUpperCase(Locale.ROOT))));
        EventFeed feed = new EventFeed(log, services, cursors, topics);
        services.credentials().requireScope(request, SCOPE);
        if (wantsStream(request)) {
            hub.requireRoom();
            // A browser reconnects to the original URL, and sends its position in the header.
            String from = last == null || last.isEmpty() ? after : last;
            services.respondFromDisk(responder, () -> stream(request, feed, first(feed, from, limit)));
        } else {
            services.respondFromDisk(responder, () -> lines(first(feed, after, limit)));
        }
    }

    private static boolean wantsStream(Request request) {
        boolean asked = request.names(Media.EVENTS) && !request.names(Media.NDJSON);
        return asked || !request.accepts(Media.NDJSON);
    }

    private EventPage first(EventFeed feed, String after, int limit) {
        EventCursor cursor = cursors.read(after);
        try {
            return feed.page(cursor, limit);
        } catch (ProblemException e) {
            if (after == null || after.isEmpty()) {
                // The oldest event was trimmed a moment ago.
                return feed.page(cursors.oldest(), limit);
            }
            throw e;
        }
    }

    private Response lines(EventPage page) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (EventLine line : page.lines()) {
            body.writeBytes(line.json().raw('\n').toBytes());
        }
        Response response = Response.of(HttpResponseStatus.OK, LINES, body.toByteArray())
                .with(EventCursors.HEADER, cursors.text(page.next()))
                .with(MORE, Boolean.toString(page.more()));
        String siblings = siblings();
        return siblings.isEmpty() ? response : response.with(SIBLINGS, siblings);
    }

    /** A consumer that reads only this node misses the events of these nodes. */
    private String siblings() {
        ReplicaId self = services.view().self();
        return services.view().members().active().stream()
                .filter(member -> member.region().equals(self.region()))
                .map(ReplicaId::node)
                .filter(node -> !node.equals(self.node()))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private Response stream(Request request, EventFeed feed, EventPage first) {
        BooleanSupplier expired = () -> request.caller().isOver(services.clock().millis());
        return Response.stream(EVENTS, new EventFollower(hub, feed, cursors, services.pool(), expired, first));
    }
}
