package dev.likewise.node.feature.comments;

import static io.netty.handler.codec.http.HttpMethod.DELETE;
import static io.netty.handler.codec.http.HttpMethod.PATCH;
import static io.netty.handler.codec.http.HttpMethod.POST;
import static io.netty.handler.codec.http.HttpMethod.PUT;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.node.telemetry.MetricWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Comments and their moderation on a node. {@link GatewayComments} is the gateway's counterpart. */
public final class CommentsFeature implements Feature, PostExtra {
    /** The internal route that returns each post's members for {@code with=comments}, as the caller sees them. */
    public static final String PREVIEWS = InternalRoutes.path("previews");

    public static final String EXTRA = "comments";

    /** The maximum number of previews in one request. Each may need an initial scan and has up to 20 kB of text. */
    public static final int PREVIEWS_MAX = 50;

    public static final String COMMENTS = "/v1/posts/{post}/comments";
    private static final String COMMENT = COMMENTS + "/{id}";
    public static final String COMMENT_LIKE = COMMENT + "/like";

    private final SharedServices shared;
    private final Services services;
    private final EnumCounters<CommentEvent> events = new EnumCounters<>(CommentEvent.class);
    private final Rankings rankings;
    private final PageRoutes pages;
    private final WriteRoutes writes;
    private final ModerationRoutes moderation;
    private final ReviewRoutes reviews;
    private final BanRoutes bans;
    private final OwnCell cell;
    private final AuthorRoutes authors;

    public CommentsFeature(SharedServices shared, ReplicaId self, OwnCell cell, IdempotencyRecords idempotencyRecords) {
        this.cell = cell;
        this.shared = shared;
        this.services = shared.services();
        CommentAdmission admission = new CommentAdmission(shared, events);
        AuthorRules rules = new AuthorRules(shared.reader());
        rankings = new Rankings(shared.reader(), services.reads(), services.supervisor());
        pages = new PageRoutes(shared, rankings);
        writes = new WriteRoutes(
                shared,
                admission,
                events,
                rules,
                self,
                idempotencyRecords,
                services.settings().comments().editMillis());
        moderation = new ModerationRoutes(shared, admission, events, rules);
        reviews = new ReviewRoutes(shared);
        bans = new BanRoutes(shared);
        authors = new AuthorRoutes(shared, admission);
    }

    /**
     * Returns the public routes in the order of the documentation.
     *
     * @param bind maps a node's handler to the route to register, so that a gateway can substitute its own
     */
    public static List<RouteSpec> routeTable(Function<Function<CommentsFeature, Route>, Route> bind) {
        Stream<RouteSpec> ofUsers = Stream.of(
                RouteSpec.changeWithBody(POST, COMMENTS, bind.apply(feature -> feature.writes::add)),
                RouteSpec.get(COMMENTS, bind.apply(feature -> feature.pages::comments)),
                RouteSpec.get(COMMENT, bind.apply(feature -> feature.pages::comment)),
                RouteSpec.get(COMMENT + "/replies", bind.apply(feature -> feature.pages::replies)),
                RouteSpec.changeWithBody(PATCH, COMMENT, bind.apply(feature -> feature.writes::edit)),
                RouteSpec.change(DELETE, COMMENT, bind.apply(feature -> feature.moderation::delete))
                        .allow(Role.MODERATOR),
                RouteSpec.change(PUT, COMMENT_LIKE, bind.apply(feature -> feature.writes::like)),
                RouteSpec.change(DELETE, COMMENT_LIKE, bind.apply(feature -> feature.writes::like)),
                RouteSpec.change(PUT, COMMENT + "/pin", bind.apply(feature -> feature.authors::pin)),
                RouteSpec.change(DELETE, COMMENT + "/pin", bind.apply(feature -> feature.authors::pin)),
                RouteSpec.changeWithBody(POST, COMMENT + "/reports", bind.apply(feature -> feature.moderation::report)),
                RouteSpec.changeWithBody(PUT, COMMENT + "/status", bind.apply(feature -> feature.moderation::setStatus))
                        .allow(Role.MODERATOR),
                RouteSpec.changeWithBody(POST, COMMENT + "/appeal", bind.apply(feature -> feature.moderation::appeal)),
                RouteSpec.get("/v1/posts/{post}/comment-settings", bind.apply(feature -> feature.authors::getPolicy)),
                RouteSpec.changeWithBody(
                        PUT, "/v1/posts/{post}/comment-settings", bind.apply(feature -> feature.authors::putPolicy)),
                RouteSpec.get("/v1/me/hidden-words", bind.apply(feature -> feature.authors::words)),
                RouteSpec.changeWithBody(
                        PUT, "/v1/me/hidden-words", bind.apply(feature -> feature.authors::putHiddenWords)));
        Stream<RouteSpec> ofModerators = moderatorRoutes(
                "/v1/moderation",
                "/queue",
                handler -> bind.apply(feature -> feature.requiringScope(handler.apply(feature))));
        return Stream.concat(ofUsers, ofModerators.map(spec -> spec.allow(Role.MODERATOR)))
                .toList();
    }

    /** Returns the routes that only moderators use, which both ports have under different paths. */
    private static Stream<RouteSpec> moderatorRoutes(
            String prefix, String queue, Function<Function<CommentsFeature, Route>, Route> bind) {
        return Stream.of(
                RouteSpec.get(prefix + queue, bind.apply(feature -> feature.reviews::queue)),
                RouteSpec.get(prefix + "/comments", bind.apply(feature -> feature.reviews::recent)),
                RouteSpec.get(prefix + "/comments/{id}", bind.apply(feature -> feature.reviews::comment)),
                RouteSpec.get(prefix + "/bans", bind.apply(feature -> feature.bans::page)),
                RouteSpec.changeWithBody(PUT, prefix + "/bans/{account}", bind.apply(feature -> feature.bans::ban)),
                RouteSpec.change(DELETE, prefix + "/bans/{account}", bind.apply(feature -> feature.bans::lift)));
    }

    private Route requiringScope(Route route) {
        return (request, responder) -> {
            services.credentials().requireScope(request, ModerationRoutes.SCOPE);
            inFirstCell(route).handle(request, responder);
        };
    }

    /** A node of another cell has no comments, and its empty lists would tell a moderator that all is well. */
    private Route inFirstCell(Route route) {
        return (request, responder) -> {
            if (!cell.range().contains(0)) {
                throw cell.misdirected("cell " + cell.name() + " has no comments (expected: a node of the first cell)");
            }
            route.handle(request, responder);
        };
    }

    @Override
    public List<RouteSpec> routes() {
        return routeTable(handler -> handler.apply(this)).stream()
                .map(services::afterInitialSync)
                .toList();
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        RouteSpec verdict = RouteSpec.changeWithBody(
                PUT, "/v1/admin/comments/{id}/status", inFirstCell(moderation::setStatusAsAdmin));
        return Stream.concat(
                        moderatorRoutes("/v1/admin", "/comments/queue", handler -> inFirstCell(handler.apply(this))),
                        Stream.of(verdict))
                .map(spec -> services.afterInitialSync(spec).allow(Role.MODERATOR))
                .toList();
    }

    @Override
    public List<RouteSpec> gatewayRoutes() {
        return List.of(InternalRoutes.route(
                PREVIEWS,
                services,
                request -> InternalRoutes.forEachPost(request, post -> {
                    Discussion discussion = CommentRequests.discussion(
                            shared, request, post, request.caller().user());
                    return Optional.of(new String(pages.preview(discussion), StandardCharsets.UTF_8));
                })));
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
        List<byte[]> previews = posts.stream()
                .map(post -> pages.preview(new Discussion(reader, post, user, session)))
                .toList();
        return (json, index, hidden) -> json.raw(previews.get(index));
    }

    @Override
    public Optional<CountWatch> countWatch() {
        return Optional.of(rankings);
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.counter("likewise_comments_total", "Comment events on this node, by type.")
                .each("event", events);
    }

    @Override
    public void start(HttpServer publicPort) {
        rankings.start();
    }

    @Override
    public void close() {
        rankings.close();
    }
}
