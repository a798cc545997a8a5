package dev.likewise.node.feature.relations;

import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.Relations;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.TapRoute;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Set;

/** The routing table for named relations, which take the path of a like, with the same guarantees. */
public final class RelationsFeature implements Feature {
    static final String TARGET = "target";

    private final SharedServices shared;
    private final RelationCounts counts;

    private record Declaration(String name, String target, boolean publicCount, boolean publicList) {}

    private record Declarations(List<Declaration> relations) {}

    public RelationsFeature(SharedServices shared) {
        this.shared = shared;
        this.counts = new RelationCounts(shared);
    }

    /** Returns the provider of {@code with=relations}. */
    public PostExtra extra() {
        return counts;
    }

    /** Returns the routes in the order of the documentation. */
    @Override
    public List<RouteSpec> routes() {
        RelationLists lists = new RelationLists(shared);
        BlockRoutes blocks = new BlockRoutes(shared);
        return List.of(
                RouteSpec.get("/v1/relations", this::declarations).allowAnyone(),
                write(HttpMethod.PUT),
                write(HttpMethod.DELETE),
                read("/v1/relations/{relation}", counts::ofTargets),
                read("/v1/relations/{relation}/{target}", counts::ofTarget),
                read("/v1/relations/{relation}/{target}/users", lists::users),
                read("/v1/me/relations/{relation}", lists::targets),
                read("/v1/users/{actor}/relations/{relation}", lists::targets),
                read("/v1/users/{actor}/relations/{relation}/count", lists::countTargets),
                shared.services()
                        .requiringClusterData(RouteSpec.change(
                                HttpMethod.DELETE, "/v1/me/followers/{other}", blocks::removeFollower)));
    }

    /** A route whose path names a relation. */
    private interface RelationRoute {
        void handle(Relation relation, Request request, Responder responder);
    }

    private Route resolving(RelationRoute route) {
        return (request, responder) ->
                route.handle(shared.relations().require(request.pathText(Relations.FIELD)), request, responder);
    }

    private RouteSpec read(String template, RelationRoute route) {
        return shared.services().requiringClusterData(RouteSpec.get(template, shared.onHomeNode(resolving(route))));
    }

    private RouteSpec write(HttpMethod method) {
        boolean adds = method.equals(HttpMethod.PUT);
        TapRoute taps = new TapRoute(shared, adds);
        RouteSpec spec = RouteSpec.change(
                method, "/v1/me/relations/{relation}/{target}", resolving((relation, request, responder) -> {
                    request.query().requireOnly(Set.of("user"), "PUT adds the target, and DELETE removes it");
                    taps.prepare(request, responder, new Subject(relation, request.pathId(TARGET)))
                            .run();
                }));
        return shared.services().requiringClusterData(spec);
    }

    private void declarations(Request request, Responder responder) {
        List<Declaration> all = shared.relations().declarations().stream()
                .map(each -> new Declaration(each.name(), each.target(), each.publicCount(), each.publicList()))
                .toList();
        responder.respond(Responses.ok(Responses.RARELY_CHANGING, new Declarations(all)));
    }
}
