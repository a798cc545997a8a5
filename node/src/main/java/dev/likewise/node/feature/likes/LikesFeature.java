package dev.likewise.node.feature.likes;

import dev.likewise.crdt.Relation;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.telemetry.MetricWriter;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The routing table for likes, reactions, shares, saves and their settings. */
public final class LikesFeature implements Feature {
    /** The maximum number of posts in one request. */
    public static final int POSTS_MAX = 200;

    private final LikeServices likes;
    private final Services services;
    private final EngagementRoutes engagement;
    private final CountRoutes counts;
    private final BatchRoute batches;
    private final SettingsRoutes settings;
    private final WarmRoute warm;

    /**
     * @param comments provides {@code with=comments}
     * @param viewers provides {@code with=viewers}
     * @param warmNodes warms the nodes that hold the data; may block
     */
    public LikesFeature(
            LikeServices likes,
            PostExtra comments,
            PostExtra viewers,
            Function<WarmRoute.WarmRequest, WarmRoute.Warmed> warmNodes) {
        this.likes = likes;
        this.services = likes.services();
        engagement = new EngagementRoutes(likes);
        counts = new CountRoutes(
                likes, List.of(engagement.reactionsExtra(), comments, engagement.sharesExtra(), viewers));
        batches = new BatchRoute(likes, services.settings().serving().batchesMax());
        settings = new SettingsRoutes(likes);
        warm = new WarmRoute(services, counts, warmNodes);
    }

    /** Returns the routes in the order of the documentation. */
    @Override
    public List<RouteSpec> routes() {
        ListRoutes lists = new ListRoutes(likes);
        InspectRoutes inspect = new InspectRoutes(likes);
        Route save = engagement.myPost(Relation.SAVE, "saved");
        UnaryOperator<Route> onHomeNode =
                read -> services.forOwnUsers(likes.executor().withReadYourWrites(read));
        return List.of(
                TapRoute.spec(HttpMethod.POST, "/v1/posts/{post}/likes", likes),
                TapRoute.spec(HttpMethod.DELETE, "/v1/posts/{post}/likes", likes),
                services.afterInitialSync(RouteSpec.get("/v1/posts/{post}/likes", onHomeNode.apply(counts::count))),
                services.afterInitialSync(RouteSpec.get("/v1/posts/{post}/likers", onHomeNode.apply(lists::likers))),
                services.afterInitialSync(RouteSpec.get("/v1/likes", onHomeNode.apply(counts::page))),
                services.afterInitialSync(RouteSpec.query("/v1/likes:lookup", onHomeNode.apply(counts::lookup))),
                RouteSpec.changeWithLines(HttpMethod.POST, "/v1/likes:batch", batches),
                services.afterInitialSync(RouteSpec.get("/v1/me/liked", onHomeNode.apply(counts::liked))),
                services.afterInitialSync(RouteSpec.get("/v1/me/likes", onHomeNode.apply(lists::myLikes))),
                TapRoute.spec(HttpMethod.PUT, "/v1/me/likes", likes),
                TapRoute.spec(HttpMethod.DELETE, "/v1/me/likes", likes),
                services.afterInitialSync(RouteSpec.get("/v1/me/likes/{post}", onHomeNode.apply(counts::myLike))),
                TapRoute.spec(HttpMethod.PUT, "/v1/me/likes/{post}", likes),
                TapRoute.spec(HttpMethod.DELETE, "/v1/me/likes/{post}", likes),
                RouteSpec.get("/v1/reactions", engagement::reactionNames),
                services.afterInitialSync(
                        RouteSpec.change(HttpMethod.PUT, "/v1/posts/{post}/reactions/{reaction}", engagement::react)),
                services.afterInitialSync(RouteSpec.change(
                        HttpMethod.DELETE, "/v1/posts/{post}/reactions/{reaction}", engagement::react)),
                services.afterInitialSync(
                        RouteSpec.get("/v1/me/shares", services.forOwnUsers(lists.myPosts(Relation.SHARE)))),
                services.afterInitialSync(RouteSpec.change(HttpMethod.PUT, "/v1/me/shares/{post}", engagement::share)),
                services.afterInitialSync(
                        RouteSpec.change(HttpMethod.DELETE, "/v1/me/shares/{post}", engagement::share)),
                services.afterInitialSync(
                        RouteSpec.get("/v1/me/saves", services.forOwnUsers(lists.myPosts(Relation.SAVE)))),
                services.afterInitialSync(RouteSpec.change(HttpMethod.PUT, "/v1/me/saves/{post}", save)),
                services.afterInitialSync(RouteSpec.change(HttpMethod.DELETE, "/v1/me/saves/{post}", save)),
                RouteSpec.get("/v1/posts/{post}/vector", inspect::vector),
                RouteSpec.get("/v1/posts/{post}/likers/{user}", inspect::register),
                services.afterInitialSync(RouteSpec.get("/v1/posts/{post}/settings", settings::getPostSettings)),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/posts/{post}/settings", settings::putPostSettings),
                services.afterInitialSync(RouteSpec.changeWithBody(HttpMethod.POST, WarmRoute.PATH, warm)),
                services.afterInitialSync(
                        RouteSpec.get("/v1/me/settings", services.forOwnUsers(settings::getUserSettings))),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/me/settings", settings::putUserSettings),
                RouteSpec.get("/v1/regions", inspect::regions),
                RouteSpec.get("/v1/ping", Media.NONE, LikesFeature::ping));
    }

    private static void ping(Request request, Responder responder) {
        responder.respond(LikeResponses.noContent());
    }

    public LikeServices likes() {
        return likes;
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        likes.counters().writeMetrics(out);
        likes.admission().writeMetrics(out);
        likes.reader().writeMetrics(out);
    }

    @Override
    public void close() {
        likes.admission().filter().close();
    }
}
