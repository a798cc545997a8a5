package dev.likewise.node.feature.comments;

import static io.netty.handler.codec.http.HttpMethod.DELETE;
import static io.netty.handler.codec.http.HttpMethod.PUT;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.config.FeatureName;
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
import java.util.stream.Stream;

/** Comments and their moderation on a node. {@code GatewayComments} is the gateway's counterpart. */
public final class CommentsFeature implements Feature, PostExtra {
    /** The internal route that returns each post's members for {@code with=comments}, as the caller sees them. */
    public static final String PREVIEWS = InternalRoutes.path("previews");

    public static final String EXTRA = "comments";

    /** The maximum number of previews in one request. Each may need an initial scan and has up to 20 kB of text. */
    public static final int PREVIEWS_MAX = 50;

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

    private Route handler(CommentRoute route) {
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
            case SET_STATUS -> moderation::setStatus;
            case APPEAL -> moderation::appeal;
            case READ_SETTINGS -> authors::getPolicy;
            case WRITE_SETTINGS -> authors::putPolicy;
            case READ_HIDDEN_WORDS -> authors::words;
            case WRITE_HIDDEN_WORDS -> authors::putHiddenWords;
            case LIST_QUEUE -> forModerators(reviews::queue);
            case LIST_RECENT -> forModerators(reviews::recent);
            case REVIEW -> forModerators(reviews::comment);
            case LIST_BANS -> forModerators(bans::page);
            case BAN -> forModerators(bans::ban);
            case LIFT_BAN -> forModerators(bans::lift);
        };
    }

    private Route forModerators(Route route) {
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
        return CommentRoute.table(this::handler).stream()
                .map(services::afterInitialSync)
                .toList();
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        return Stream.of(
                        RouteSpec.get("/v1/admin/comments/queue", reviews::queue),
                        RouteSpec.get("/v1/admin/comments", reviews::recent),
                        RouteSpec.get("/v1/admin/comments/{id}", reviews::comment),
                        RouteSpec.get("/v1/admin/bans", bans::page),
                        RouteSpec.changeWithBody(PUT, "/v1/admin/bans/{account}", bans::ban),
                        RouteSpec.change(DELETE, "/v1/admin/bans/{account}", bans::lift),
                        RouteSpec.changeWithBody(PUT, "/v1/admin/comments/{id}/status", moderation::setStatusAsAdmin))
                .map(spec -> spec.with(inFirstCell(spec.route())))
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
