package dev.likewise.node.cells.local;

import dev.likewise.common.HttpUrl;
import dev.likewise.crdt.CellMap;
import dev.likewise.node.api.CellStatus;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;

/** The admin routes that show and update this node's cell map. */
public record CellRoutes(OwnCell cell, ReadPool pool) implements Feature {
    private static final String URLS = "urls";

    private record CellUrls(List<String> urls) {}

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(
                RouteSpec.show("/v1/admin/cells", () -> CellStatus.of(cell))
                        .allow(Role.OPERATOR, Role.FEED, Role.PRIVACY),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/admin/cells/{cell}/urls", this::changeUrls)
                        .allow(Role.ADMIN));
    }

    /** {@code PUT /v1/admin/cells/{cell}/urls}: responds once the new map is durable. */
    void changeUrls(Request request, Responder responder) {
        String name = request.pathId("cell");
        List<String> urls = checkedUrls(
                request.audit(JsonBody.read(request.body(), CellUrls.class)).urls());
        pool.run(responder, () -> {
            CellMap map = cell.map();
            requireOwn(name, map);
            try {
                cell.mergeMap(map.withUrls(name, urls));
            } catch (IllegalArgumentException e) {
                throw ServiceException.field(URLS, URLS + ": " + e.getMessage());
            }
            responder.respond(Response.json(CellStatus.of(cell)));
        });
    }

    /** @throws ServiceException 400 unless the body lists URLs, all of which a gateway can use */
    static List<String> checkedUrls(List<String> urls) {
        JsonBody.checkedIds(URLS, urls, CellMap.URLS_MAX);
        if (urls.isEmpty()) {
            throw ServiceException.field(URLS, URLS + ": none (expected: the admin port of each node of the cell)");
        }
        try {
            urls.forEach(HttpUrl::parse);
        } catch (IllegalArgumentException e) {
            throw ServiceException.field(URLS, URLS + ": " + urls + " (expected: " + e.getMessage() + ")");
        }
        return urls;
    }

    /**
     * Allows only a cell's own nodes to change its entry. An entry also contains the cell's range, so one that is based
     * on a stale map could undo the abort of a split.
     */
    private void requireOwn(String name, CellMap map) {
        String reason;
        if (map.entry(name).isEmpty() || map.rangeOf(name).isEmpty()) {
            reason = "this node's map has no such cell that owns users";
        } else if (cell.whyOutdated().isPresent()) {
            reason = cell.whyOutdated().orElse("");
        } else if (!name.equals(map.nameOf(cell.name(), cell.range()))
                || !map.rangeOf(name).equals(cell.range())) {
            reason = "this node is in cell " + cell.name() + "; ask a node of the cell whose URLs change";
        } else if (cell.isSplitting()) {
            reason = "the cell is splitting; try again when the split has finished";
        } else {
            return;
        }
        throw ServiceException.field(ErrorCode.CONFLICT, "cell", "cell: " + reason);
    }
}
