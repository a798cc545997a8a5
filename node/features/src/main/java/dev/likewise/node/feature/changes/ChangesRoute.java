package dev.likewise.node.feature.changes;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** {@code GET /v1/changes} on a node or a gateway: either one page, or all pages as server-sent events. */
public final class ChangesRoute implements Route {
    private static final String LAST_EVENT_ID = "Last-Event-ID";

    /** The maximum {@code limit} for a stream, because a stalled client pins one page in memory. */
    private static final int STREAM_LIMIT_MAX = 500;

    private static final HeaderBlock EVENTS = HeaderBlock.of(
            "Content-Type", "text/event-stream",
            "Cache-Control", "no-store, no-transform",
            "Vary", "Accept, Authorization",
            // Without this header, nginx buffers the events.
            "X-Accel-Buffering", "no");

    private final Source source;
    private final LongSupplier progress;
    private final ChangeStreams streams;
    private final Services services;

    /** Provides the pages. */
    @FunctionalInterface
    public interface Source {
        /**
         * Reads one page; blocks. The caller's scope has already been checked.
         *
         * @param query for a stream, contains the stream's current cursor instead of the request's
         * @throws ServiceException 400 for an invalid cursor, 409 for one of another cluster, 410 if the feed cannot
         *     continue from it
         */
        ChangesPage read(FeedQuery query);
    }

    private ChangesRoute(Source source, LongSupplier progress, ChangeStreams streams, Services services) {
        this.source = source;
        this.progress = progress;
        this.streams = streams;
        this.services = services;
    }

    /**
     * Returns the routing table entry.
     *
     * @param progress a number that changes whenever the source may have new changes; must not block
     */
    public static RouteSpec spec(Source source, LongSupplier progress, ChangeStreams streams, Services services) {
        return RouteSpec.get(FeedQuery.CHANGES, Media.NDJSON, new ChangesRoute(source, progress, streams, services));
    }

    @Override
    public List<Media> alternatives() {
        return List.of(Media.EVENTS);
    }

    @Override
    public void handle(Request request, Responder responder) {
        FeedQuery query = FeedQuery.of(request);
        String lastEventId = request.onlyHeader(LAST_EVENT_ID, LAST_EVENT_ID);
        services.credentials().requireScope(request, query.of().scope());
        request.chargeTo(Client.TRUSTED);
        if (!request.isSafe() || !request.prefers(Media.EVENTS, Media.NDJSON)) {
            services.respondFromDisk(responder, () -> source.read(query).response());
            return;
        }
        ServiceException.throwIfPresent(
                services.budgets().of(Resource.CHANGE_STREAMS).check(request.chargedTo(), 1));
        int limit = Math.min(query.limit(), STREAM_LIMIT_MAX);
        Function<String, ChangesPage> pages = after -> source.read(query.next(after, limit));
        // The first page is read before the response begins, so that an invalid cursor gets its status code.
        services.respondFromDisk(responder, () -> {
            ChangesPage first = firstPage(pages, query, lastEventId);
            return Response.stream(EVENTS, new ChangeStream(streams, services, request, pages, progress, first));
        });
    }

    /** A client reconnects to the original URL, so its {@code Last-Event-ID} overrides {@code after}. */
    private static ChangesPage firstPage(Function<String, ChangesPage> pages, FeedQuery query, String lastEventId) {
        if (lastEventId == null || lastEventId.isEmpty()) {
            return pages.apply(query.after().orElse(FeedQuery.START));
        }
        try {
            return pages.apply(lastEventId);
        } catch (ServiceException e) {
            throw e.isInvalidField(FeedQuery.AFTER) ? FeedQuery.invalidChangesCursor(LAST_EVENT_ID) : e;
        }
    }
}
