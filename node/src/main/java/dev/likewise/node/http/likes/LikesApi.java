package dev.likewise.node.http.likes;

import dev.likewise.crdt.Relation;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Cors;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The public port's routing table. */
public final class LikesApi {
    /** How many posts may be asked for at once. */
    public static final int POSTS_MAX = 200;

    private static final int RETRY_SECONDS = 1;

    private LikesApi() {}

    /** The comments that a feed shows. */
    @FunctionalInterface
    public interface Previews {
        /**
         * For each post, the members to append to its open object. Blocks.
         *
         * @param user {@code null} for an anonymous read
         * @param client whose share pays for the work, also in a cell
         */
        List<byte[]> of(List<String> posts, String user, Session session, Client client);
    }

    /**
     * All routes, in the order of the documentation.
     *
     * @param viewers counts the viewers of each post; blocks
     * @param nodes warms the nodes behind a gateway; blocks
     */
    public static List<RouteSpec> routes(
            Services services,
            RateLimits rates,
            Cors cors,
            int batchesMax,
            Previews previews,
            Function<List<String>, long[]> viewers,
            Function<WarmRoute.Order, WarmRoute.Warmed> nodes) {
        NodeView view = services.view();
        SettingsRoutes settings = new SettingsRoutes(services);
        MarkRoutes marks = new MarkRoutes(services);
        CountRoutes counts = new CountRoutes(services, marks, previews, viewers);
        ListRoutes lists = new ListRoutes(services);
        InspectRoutes inspect = new InspectRoutes(services);
        UnaryOperator<Route> atHome = read -> ofOwnUser(services, Forwarding.atHome(services.siblings(), read));
        return List.of(
                TapRoute.spec(HttpMethod.POST, "/v1/posts/{post}/likes", services),
                TapRoute.spec(HttpMethod.DELETE, "/v1/posts/{post}/likes", services),
                onceJoined(view, RouteSpec.get("/v1/posts/{post}/likes", atHome.apply(counts::count))),
                onceJoined(view, RouteSpec.get("/v1/posts/{post}/likers", atHome.apply(lists::likers))),
                onceJoined(view, RouteSpec.get("/v1/likes", atHome.apply(counts::page))),
                onceJoined(
                        view,
                        RouteSpec.changeWithBody(HttpMethod.POST, "/v1/likes:lookup", atHome.apply(counts::lookup))),
                RouteSpec.changeWithLines(HttpMethod.POST, "/v1/likes:batch", new BatchRoute(services, batchesMax)),
                onceJoined(view, RouteSpec.get("/v1/me/liked", atHome.apply(counts::liked))),
                onceJoined(view, RouteSpec.get("/v1/me/likes", atHome.apply(lists::myLikes))),
                TapRoute.spec(HttpMethod.PUT, "/v1/me/likes", services),
                TapRoute.spec(HttpMethod.DELETE, "/v1/me/likes", services),
                onceJoined(view, RouteSpec.get("/v1/me/likes/{post}", atHome.apply(counts::myLike))),
                TapRoute.spec(HttpMethod.PUT, "/v1/me/likes/{post}", services),
                TapRoute.spec(HttpMethod.DELETE, "/v1/me/likes/{post}", services),
                RouteSpec.get("/v1/reactions", marks::names),
                onceJoined(
                        view, RouteSpec.change(HttpMethod.PUT, "/v1/posts/{post}/reactions/{reaction}", marks::react)),
                onceJoined(
                        view,
                        RouteSpec.change(HttpMethod.DELETE, "/v1/posts/{post}/reactions/{reaction}", marks::react)),
                onceJoined(view, RouteSpec.get("/v1/me/shares", ofOwnUser(services, lists.myMarks(Relation.SHARE)))),
                onceJoined(view, RouteSpec.change(HttpMethod.PUT, "/v1/me/shares/{post}", marks::share)),
                onceJoined(view, RouteSpec.change(HttpMethod.DELETE, "/v1/me/shares/{post}", marks::share)),
                onceJoined(view, RouteSpec.get("/v1/me/saves", ofOwnUser(services, lists.myMarks(Relation.SAVE)))),
                onceJoined(view, RouteSpec.change(HttpMethod.PUT, "/v1/me/saves/{post}", marks::save)),
                onceJoined(view, RouteSpec.change(HttpMethod.DELETE, "/v1/me/saves/{post}", marks::save)),
                RouteSpec.get("/v1/posts/{post}/vector", inspect::vector),
                RouteSpec.get("/v1/posts/{post}/edges/{user}", inspect::register),
                onceJoined(view, RouteSpec.get("/v1/posts/{post}/settings", settings::ofPost)),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/posts/{post}/settings", settings::changePost),
                onceJoined(
                        view,
                        RouteSpec.changeWithBody(
                                HttpMethod.POST, WarmRoute.PATH, new WarmRoute(services, counts, nodes))),
                onceJoined(view, RouteSpec.get("/v1/me/settings", ofOwnUser(services, settings::ofViewer))),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/me/settings", settings::changeViewer),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/visitors", new VisitorRoute(services, rates, cors)),
                onceJoined(view, RouteSpec.changeWithBody(HttpMethod.POST, "/v1/me/adopt", new AdoptRoute(services))),
                RouteSpec.get("/v1/regions", inspect::regions),
                RouteSpec.get("/v1/ping", Media.NONE, LikesApi::ping));
    }

    /**
     * Makes a read answer 421 to a user of another cell, who would see none of their likes here. Whoever forwards a
     * request has chosen the cell already.
     */
    private static Route ofOwnUser(Services services, Route read) {
        return (request, responder) -> {
            String user = request.caller().user();
            if (user != null && !request.isForwarded()) {
                services.taps().requireOwn(user);
            }
            read.handle(request, responder);
        };
    }

    private static void ping(Request request, Responder responder) {
        responder.respond(Answers.noContent());
    }

    /**
     * Makes a route answer 503 while the node joins. A node that lacks its cluster's data, or is empty and has met no
     * peer, would show counts that begin at 0.
     */
    public static RouteSpec onceJoined(NodeView view, RouteSpec spec) {
        return new RouteSpec(
                spec.method(), spec.template(), spec.media(), spec.body(), new OnceJoined(view, spec.route()));
    }

    private record OnceJoined(NodeView view, Route route) implements Route {
        @Override
        public void admit(Request request) {
            if (view.isJoining()) {
                throw new ProblemException(
                                ProblemType.NOT_READABLE,
                                view.notReadable().orElse("joining: this node fetches what its cluster has")
                                        + "; ask another")
                        .retryAfter(RETRY_SECONDS);
            }
            route.admit(request);
        }

        @Override
        public void handle(Request request, Responder responder) {
            route.handle(request, responder);
        }

        @Override
        public Optional<String> bulkScope() {
            return route.bulkScope();
        }

        @Override
        public List<Media> alternatives() {
            return route.alternatives();
        }
    }
}
