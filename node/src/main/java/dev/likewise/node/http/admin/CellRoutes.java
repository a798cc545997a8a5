package dev.likewise.node.http.admin;

import dev.likewise.crdt.CellMap;
import dev.likewise.node.api.CellStatus;
import dev.likewise.node.api.DatedTaps.NotWrittenException;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Set;

/** The map of the cells, as this node knows it. */
record CellRoutes(OwnCell cell, ReadPool pool) {
    private static final String URLS = "urls";
    private static final int RETRY_SECONDS = 1;

    /** {@code GET /v1/admin/cells}. */
    void show(Request request, Responder responder) {
        responder.respond(AdminApi.json(HttpResponseStatus.OK, CellStatus.of(cell)));
    }

    /** {@code PUT /v1/admin/cells/{cell}/urls}: answers when the new map is durable. */
    void changeUrls(Request request, Responder responder) {
        String name = request.pathId("cell");
        JsonFields fields = JsonFields.read(request.body());
        fields.requireOnly(Set.of(URLS));
        List<String> urls = fields.ids(URLS, CellMap.URLS_MAX);
        if (urls.isEmpty()) {
            throw ProblemException.field(URLS, URLS + ": none (expected: the admin port of each node)");
        }
        pool.run(responder, () -> {
            CellMap map = cell.map();
            requireOwn(name, map);
            try {
                cell.learn(map.with(name, map.rangeOf(name).from(), urls));
            } catch (IllegalArgumentException e) {
                throw ProblemException.field(URLS, URLS + ": " + e.getMessage());
            } catch (NotWrittenException e) {
                throw new ProblemException(ProblemType.NOT_WRITABLE, e.getMessage()).retryAfter(RETRY_SECONDS);
            }
            show(request, responder);
        });
    }

    /** An entry also has the cell's range. From an old map, a new entry could undo that a division was given up. */
    private void requireOwn(String name, CellMap map) {
        String why;
        if (map.entry(name).isEmpty() || map.rangeOf(name).isEmpty()) {
            why = "this node's map has no such cell with users";
        } else if (!name.equals(cell.name()) || !map.rangeOf(name).equals(cell.range())) {
            why = "this node is in cell " + cell.name() + "; ask a node of the cell whose URLs change";
        } else if (cell.isDividing()) {
            why = "the cell divides; ask again when that has ended";
        } else {
            return;
        }
        throw ProblemException.field(ProblemType.CONFLICT, "cell", "cell: " + why);
    }
}
