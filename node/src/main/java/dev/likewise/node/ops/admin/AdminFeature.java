package dev.likewise.node.ops.admin;

import dev.likewise.node.api.Audits;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.Faults;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Retirements;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The admin routes for operating a node: status, membership, audits, backups and fault injection.
 *
 * @param faults present only in development and chaos modes
 */
public record AdminFeature(
        Services services,
        NodeView view,
        OwnCell cell,
        Audits audits,
        Retirements retirements,
        Backups backups,

        Optional<Faults> faults)
        implements Feature {
    @Override
    public List<RouteSpec> adminRoutes() {
        StatusRoutes node = new StatusRoutes(services, view, cell, audits);
        MaintenanceRoutes changes = new MaintenanceRoutes(view, retirements, backups, audits);
        List<RouteSpec> routes = new ArrayList<>(List.of(
                RouteSpec.get("/v1/admin/health", node::health),
                RouteSpec.get("/v1/admin/status", node::status),
                RouteSpec.get("/v1/admin/stats", node::stats),
                RouteSpec.get("/v1/admin/peers", node::peers),
                RouteSpec.get("/v1/admin/members", node::members),
                RouteSpec.get("/v1/admin/state", node::digests),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/retire", changes::retire),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/join", changes::join),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/accept-loss", changes::acceptLoss),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/backup", changes::backUp),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/audit", changes::startAudit),
                RouteSpec.get("/v1/admin/audits/{audit}", changes::auditReport)));
        routes.addAll(FaultRoutes.routes(view, faults));
        return routes;
    }
}
