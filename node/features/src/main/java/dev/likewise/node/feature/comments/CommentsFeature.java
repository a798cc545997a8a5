package dev.likewise.node.feature.comments;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.text.Fingerprint;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/** Comments and their moderation on a node. {@code GatewayComments} is the gateway's counterpart. */
public final class CommentsFeature implements Feature, PostExtra {
    /**
     * The internal route that returns each post's JSON members for {@code with=comments}, as the caller sees them. It
     * omits a post that needs an unreachable cell.
     */
    public static final String PREVIEWS = InternalRoutes.path("previews");

    /** The internal route that returns a cell's part of a {@link ModerationList}. */
    public static final String LIST_PART = InternalRoutes.path("moderation-list");

    public static final String EXTRA = "comments";

    /** The maximum number of previews in one request. Each may need an initial scan and has up to 20 kB of text. */
    public static final int PREVIEWS_MAX = 50;

    private final SharedServices shared;
    private final Services services;
    private final EnumCounters<CommentEvent> events = new EnumCounters<>(CommentEvent.class);
    private final Rankings rankings;
    private final CommentCounts counts;
    private final PageRoutes pages;
    private final WriteRoutes writes;
    private final ModerationRoutes moderation;
    private final ReviewRoutes reviews;
    private final BanRoutes bans;
    private final OwnCell cell;
    private final AuthorRoutes authors;
    private final Cursor cursors;

    public CommentsFeature(SharedServices shared, ReplicaId self, OwnCell cell, IdempotencyRecords idempotencyRecords) {
        this.cell = cell;
        this.shared = shared;
        this.services = shared.services();
        CommentAdmission admission = new CommentAdmission(shared, events);
        AuthorRules rules = new AuthorRules();
        rankings = new Rankings(shared.reader(), services.reads(), services.supervisor());
        counts = new CommentCounts(shared.reader(), self);
        if (services.isEnabled(FeatureName.COMMENTS)) {
            services.reads().derive(counts);
            Fingerprint.warmUp();
        }
        pages = new PageRoutes(shared, rankings, counts);
        writes = new WriteRoutes(
                shared,
                admission,
                events,
                rules,
                self,
                idempotencyRecords,
                services.settings().comments().editMillis());
        moderation = new ModerationRoutes(shared, admission, events, rules);
        reviews = new ReviewRoutes(shared, rules);
        bans = new BanRoutes(shared);
        cursors = new Cursor(services.view().cursorScope());
        authors = new AuthorRoutes(shared, admission);
    }

    private Route route(CommentRoute route) {
        BiConsumer<Request, Exchange> handler = handler(route);
        return (request, responder) -> {
            route.requireScope(request, services.credentials());
            handler.accept(request, new Exchange(shared, cell, request, responder));
        };
    }

    private BiConsumer<Request, Exchange> handler(CommentRoute route) {
        return switch (route) {
            case ADD -> writes::add;
            case LIST -> pages::comments;
            case READ -> pages::comment;
            case LIST_REPLIES -> pages::replies;
            case EDIT -> writes::edit;
            case REMOVE -> moderation::delete;
            case LIKE, UNLIKE -> writes::like;
            case PIN, UNPIN -> authors::pin;
            case REPORT -> moderation::report;
            case SET_STATUS, DECIDE -> moderation::setStatus;
            case APPEAL -> moderation::appeal;
            case READ_SETTINGS -> authors::getPolicy;
            case WRITE_SETTINGS -> authors::putPolicy;
            case READ_HIDDEN_WORDS -> authors::words;
            case WRITE_HIDDEN_WORDS -> authors::putHiddenWords;
            case LIST_QUEUE, LIST_RECENT, LIST_BANS -> (request, exchange) -> list(route, request, exchange);
            case REVIEW -> reviews::comment;
            case BAN -> bans::ban;
            case LIFT_BAN -> bans::lift;
        };
    }

    private void list(CommentRoute route, Request request, Exchange exchange) {
        ModerationList query = ModerationList.of(route, request, cursors);
        services.respondFromDisk(exchange, () -> query.respond(List.of(part(exchange, query)), List.of(), cursors));
    }

    private ModerationList.Part part(Exchange exchange, ModerationList query) {
        return query.route() == CommentRoute.LIST_BANS
                ? bans.part(exchange.reader(), query)
                : reviews.part(exchange.reader(), query);
    }

    @Override
    public List<RouteSpec> routes() {
        return CommentRoute.table(this::route).stream()
                .map(services::requiringClusterData)
                .toList();
    }

    @Override
    public List<RouteSpec> gatewayRoutes() {
        return List.of(
                gatewayRoute(
                        LIST_PART,
                        (request, exchange) -> part(exchange, Json.read(request.body(), ModerationList.class))),
                gatewayRoute(
                        PREVIEWS,
                        (request, exchange) -> InternalRoutes.forEachPost(
                                request,
                                post -> exchange.reader()
                                        .ifAvailable(() -> pages.preview(exchange.discussion(
                                                post, request.caller().user())))
                                        .map(members -> new String(members, StandardCharsets.UTF_8)))));
    }

    private RouteSpec gatewayRoute(String path, BiFunction<Request, Exchange, Record> body) {
        return RouteSpec.get(path, (request, responder) -> {
            Exchange exchange = new Exchange(shared, cell, request, responder);
            services.respondFromDisk(exchange, () -> Response.json(body.apply(request, exchange)));
        });
    }

    @Override
    public FeatureName feature() {
        return FeatureName.COMMENTS;
    }

    @Override
    public String name() {
        return EXTRA;
    }

    @Override
    public int postsMax() {
        return PREVIEWS_MAX;
    }

    @Override
    public Appender read(RegisterReader reader, List<String> posts, String user, Session session, Client client) {
        if (!cell.range().isAll()) {
            throw new ServiceException(ErrorCode.NOT_READABLE, "only a gateway has the comments of all cells");
        }
        List<byte[]> previews = posts.stream()
                .map(post -> pages.preview(new Discussion(reader, post, user, session)))
                .toList();
        return (json, index, hidden) -> json.raw(previews.get(index));
    }

    @Override
    public Optional<CountWatch> countWatch() {
        return Optional.of(rankings.and(counts).and(shared.bans()));
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.counter("likewise_comments_total", "Comment events on this node, by type.")
                .each("event", events);
    }

    @Override
    public void start(HttpServer publicPort) {
        rankings.start();
        shared.bans().start();
    }

    @Override
    public void close() {
        rankings.close();
    }
}
