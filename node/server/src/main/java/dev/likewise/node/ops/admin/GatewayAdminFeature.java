package dev.likewise.node.ops.admin;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.GatewayStatus;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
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
                RouteSpec.get("/v1/trending", this::referToNode).allow(Role.OPERATOR),
                RouteSpec.get("/v1/admin/cells", this::referToNode).allow(Role.OPERATOR, Role.FEED, Role.PRIVACY),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/erasures", this::referToNode)
                        .allow(Role.PRIVACY),
                RouteSpec.query("/v1/admin/users:export", this::referToNode).allow(Role.PRIVACY),
                RouteSpec.get("/v1/admin/{what}", this::referToNode).allow(Role.OPERATOR, Role.FEED),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/{what}", this::referToNode)
                        .allow(Role.ADMIN),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/admin/{what}/{which}", this::referToNode)
                        .allow(Role.ADMIN));
    }

    /** Names a node, because not every role may read the status that lists them. */
    private void referToNode(Request request, Responder responder) {
        String example = status.get().cells().stream()
                .flatMap(cell -> cell.links().stream())
                .filter(GatewayStatus.Link::up)
                .findFirst()
                .map(link -> ", such as " + link.url())
                .orElse("");
        throw new ServiceException(ErrorCode.NOT_FOUND, "this is a gateway: ask the admin port of a node" + example);
    }
}
