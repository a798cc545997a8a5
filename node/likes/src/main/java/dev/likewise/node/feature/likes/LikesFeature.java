package dev.likewise.node.feature.likes;

import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.LikerSample;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.TapRoute;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The routing table for likes, reactions and their settings. */
public final class LikesFeature implements Feature {
    private static final RouteSpec PING =
            RouteSpec.get("/v1/ping", Media.NONE, LikesFeature::ping).allowAnyone();

    private final SharedServices shared;
    private final Services services;
    private final ReactionsExtra reactions;
    private final CountRoutes counts;
    private final BatchRoute batches;
    private final SettingsRoutes settings;
    private final WarmRoute warm;
    private final ListRoutes lists;

    /**
     * @param extras what other features add to a count on request
     * @param warmNodes warms the nodes that hold the data; may block
     */
    public LikesFeature(
            SharedServices shared,
            List<PostExtra> extras,
            LikerSample sample,
            Function<WarmRoute.WarmRequest, WarmRoute.Warmed> warmNodes) {
        this.shared = shared;
        this.services = shared.services();
        reactions = new ReactionsExtra(shared);
        counts = new CountRoutes(
                shared,
                Stream.concat(Stream.of(reactions, sample), extras.stream()).toList());
        batches = new BatchRoute(shared);
        settings = new SettingsRoutes(shared);
        lists = new ListRoutes(shared, sample);
        warm = new WarmRoute(services, counts, warmNodes);
    }

    /** Returns the routes in the order of the documentation. */
    @Override
    public List<RouteSpec> routes() {
        InspectRoutes inspect = new InspectRoutes(shared);

        return List.of(
                TapRoute.spec(HttpMethod.POST, "/v1/posts/{post}/likes", shared),
                TapRoute.spec(HttpMethod.DELETE, "/v1/posts/{post}/likes", shared),
                services.requiringClusterData(
                        RouteSpec.get("/v1/posts/{post}/likes", shared.onHomeNode(counts::count))),
                services.requiringClusterData(
                        RouteSpec.get("/v1/posts/{post}/likers", shared.onHomeNode(lists::likers))),
                services.requiringClusterData(RouteSpec.get("/v1/likes", shared.onHomeNode(counts::page))),
                services.requiringClusterData(RouteSpec.query("/v1/likes:lookup", shared.onHomeNode(counts::lookup))),
                RouteSpec.changeWithLines(HttpMethod.POST, "/v1/likes:batch", batches),
                services.requiringClusterData(RouteSpec.get("/v1/me/liked", shared.onHomeNode(counts::liked))),
                services.requiringClusterData(RouteSpec.get("/v1/me/likes", shared.onHomeNode(lists::myLikes))),
                TapRoute.spec(HttpMethod.POST, "/v1/me/likes", shared),
                TapRoute.spec(HttpMethod.DELETE, "/v1/me/likes", shared),
                RouteSpec.get("/v1/reactions", reactions::reactionNames).allowAnyone(),
                RouteSpec.get("/v1/posts/{post}/vector", inspect::vector),
                RouteSpec.get("/v1/posts/{post}/likers/{user}", inspect::register),
                services.requiringClusterData(RouteSpec.get("/v1/posts/{post}/settings", settings::getPostSettings)),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/posts/{post}/settings", settings::putPostSettings),
                services.requiringClusterData(RouteSpec.changeWithBody(HttpMethod.POST, WarmRoute.PATH, warm)),
                services.requiringClusterData(
                        RouteSpec.get("/v1/me/settings", services.forOwnUsers(settings::getUserSettings))),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/me/settings", settings::putUserSettings),
                RouteSpec.get("/v1/regions", inspect::regions).allowAnyone(),
                PING);
    }

    /** Consumers of the feed choose among admin ports as other clients do among public ones. */
    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(PING);
    }

    private static void ping(Request request, Responder responder) {
        responder.respond(Responses.noContent());
    }
}
