package dev.likewise.node.ops.admin;

import dev.likewise.node.api.GatewayStatus;
import dev.likewise.node.gateway.CellResponses;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.function.Supplier;

/**
 * The admin routes of a gateway. A gateway stores no data, so every route except its status refers the operator to a
 * node.
 */
public record GatewayAdminFeature(Supplier<GatewayStatus> status) implements Feature {
    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(
                RouteSpec.show("/v1/admin/status", status).allow(Role.OPERATOR, Role.FEED, Role.BACKUP),
                RouteSpec.get("/v1/trending", CellResponses.nodeOnly()).allow(Role.OPERATOR),
                RouteSpec.get("/v1/admin/{what}", CellResponses.nodeOnly()).allow(Role.OPERATOR, Role.FEED),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/{what}", CellResponses.nodeOnly())
                        .allow(Role.ADMIN),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/admin/{what}/{which}", CellResponses.nodeOnly())
                        .allow(Role.ADMIN));
    }
}
