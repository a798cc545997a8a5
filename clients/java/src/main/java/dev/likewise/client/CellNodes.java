package dev.likewise.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.client.Admin.Cells;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.UserRange;
import java.net.ConnectException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * One node of each cell, for operations that need all users. A cluster without cells is a single part.
 *
 * @hidden public only for the {@code likewise} command
 * @param parts ordered by range; together they cover each user exactly once
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden.
public record CellNodes(List<Part> parts) {
    /**
     * A cell, and one of its nodes.
     *
     * @param cell empty for a cluster without cells
     */
    public record Part(String cell, UserRange range, boolean splitting, AdminClient node) {
        /**
         * Returns a feed for {@linkplain ChangeFeed#export exporting} this cell. The admin port serves no changes.
         *
         * @param unsynced whether pages may include writes that are not durable, which a failed disk requires
         */
        public ChangeFeed changeFeed(ChangeFeed.Content content, boolean unsynced) {
            ChangeFeed feed = new ChangeFeed(node.port, content).with("unsynced", Boolean.toString(unsynced));
            return cell.isEmpty() ? feed : feed.with("cell", cell);
        }

        /**
         * Returns a page of what this cell stores about a user. Read all pages of all parts; a page can be empty.
         *
         * @param cursor empty for the first page
         */
        public NodeResponse<UserPage> exportUser(String user, Optional<String> cursor) {
            Map<String, Object> body = new LinkedHashMap<>(
                    Map.of("user", Request.checkId("user", user), "range_from", range.from(), "range_to", range.to()));
            cursor.ifPresent(text -> body.put("cursor", text));
            return node.port.call(
                    Request.read("POST", "/v1/admin/users:export").json(body),
                    json -> new UserPage(
                            Json.map(json.required("records"), JsonNode::toString),
                            json.required("unreadable_rows").longValue(),
                            Optional.ofNullable(json.path("as_of").textValue()).map(Instant::parse),
                            Json.list(json.required("behind"), String.class),
                            json.required("lacks_writes").booleanValue(),
                            Optional.ofNullable(json.path("next_cursor").textValue())));
        }
    }

    /**
     * A part of one user's data.
     *
     * @param records JSON objects, as {@code docs/openapi.yaml} describes them for {@code /v1/admin/users:export}
     * @param unreadableRows the number of damaged rows that may be about the user
     * @param asOf the node has the writes of all regions up to this time; empty if it knows no such time
     * @param behind the regions whose writes are late
     * @param lacksWrites whether some member's writes of the last ten seconds or more may be missing
     * @param nextCursor empty on the last page
     */
    public record UserPage(
            List<String> records,
            long unreadableRows,
            Optional<Instant> asOf,
            List<String> behind,
            boolean lacksWrites,
            Optional<String> nextCursor) {}

    private record Candidate(AdminClient node, NodeResponse<Cells> response) {}

    /**
     * Discovers the other cells from a node's cell map, preferring their nodes in the same region. To protect the
     * token, it skips URLs without TLS if the given node has TLS, and loopback addresses if that node is remote.
     *
     * @param connect returns a client for a URL in the map, which the caller must close
     * @throws UnavailableException if no node of some cell responds for that cell's user range
     */
    public static CellNodes discover(AdminClient given, Function<URI, AdminClient> connect) {
        return discover(given, given.cells(), connect);
    }

    static CellNodes discover(AdminClient given, NodeResponse<Cells> response, Function<URI, AdminClient> connect) {
        Candidate first = new Candidate(given, response);
        Cells own = response.value();
        if (!own.hasMap()) {
            return new CellNodes(List.of(new Part("", UserRange.ALL, false, given)));
        }

        if (!own.outdated().isEmpty()) {
            // The URLs in a restored map lead to the live cells, which an operation on the copy must not touch.
            if (!own.range().isAll()) {
                throw given.unavailable("this operation needs all cells, but " + own.outdated());
            }
            return new CellNodes(List.of(new Part(own.cell(), own.range(), own.splitting(), given)));
        }
        CellMap map = own.map();
        while (true) {
            List<Candidate> found = map.cells().stream()
                    .map(cell -> nodeOf(cell, first, connect))
                    .toList();
            // Another cell may have split, which so far only its own nodes know.
            CellMap newest =
                    found.stream().map(one -> one.response().value().map()).reduce(map, CellMap::merge);
            if (newest.equals(map)) {
                return of(map, found);
            }
            map = newest;
        }
    }

    private static Candidate nodeOf(CellMap.Cell cell, Candidate given, Function<URI, AdminClient> connect) {
        if (given.response().value().range().equals(cell.range())) {
            return given;
        }
        List<Candidate> elsewhere = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        for (String url : cell.urls()) {
            if (Endpoint.parse(url)
                    .filter(parsed ->
                            Router.isAcceptable(parsed, List.of(given.node().url())))
                    .isEmpty()) {
                silent.add(url + ": not called, because unlike " + given.node().url()
                        + " it has no TLS or is a loopback address");
                continue;
            }
            try {
                AdminClient node = connect.apply(URI.create(url));
                NodeResponse<Cells> response = probe(node);
                if (!isOfCell(response.value(), cell, given.response().value().map())) {
                    silent.add(url + ": not in that cell");
                } else if (response.region().equals(given.response().region())) {
                    return new Candidate(node, response);
                } else {
                    elsewhere.add(new Candidate(node, response));
                }
            } catch (UnavailableException | IllegalArgumentException e) {
                silent.add(url + ": " + (e.getCause() instanceof ConnectException ? "cannot connect" : e.getMessage()));
            }
        }
        return elsewhere.stream()
                .findFirst()
                .orElseThrow(() -> given.node()
                        .unavailable("this operation needs all cells, but no node of cell " + cell.name()
                                + " responds (" + String.join("; ", silent)
                                + "): start one, or if they have moved, run 'likewise cells urls'"));
    }

    /** Like {@link AdminClient#cells}, but does not map the exception after which another node is worth trying. */
    private static NodeResponse<Cells> probe(AdminClient node) {
        try {
            return Transport.await(node.port.sendForResponse(
                    AdminClient.get("cells"),
                    response -> NodeResponse.of(node.url(), response, json -> Json.read(json, Cells.class))));
        } catch (RejectedException e) {
            throw node.port.exceptions().apply(e);
        }
    }

    private static boolean isOfCell(Cells node, CellMap.Cell cell, CellMap known) {
        CellMap map = node.map();
        return node.hasMap()
                && node.outdated().isEmpty()
                && map.installation().equals(known.installation())
                && (node.cell().equals(cell.name()) || node.range().equals(cell.range()));
    }

    private static CellNodes of(CellMap map, List<Candidate> found) {
        List<Part> parts = new ArrayList<>();
        for (CellMap.Cell cell : map.cells()) {
            Candidate asked = found.get(parts.size());
            Cells status = asked.response().value();
            ClusterId cluster = status.map().clusterOf(status.map().nameOf(status.cell(), status.range()));
            if (cluster.conflictsWith(map.clusterOf(cell.name()))) {
                throw asked.node()
                        .unavailable(asked.node().url() + " is in cluster " + cluster + ", but cell " + cell.name()
                                + " was recovered as cluster " + map.clusterOf(cell.name())
                                + ": see 'likewise status' on a gateway");
            }
            if (!status.range().equals(cell.range())) {
                throw asked.node()
                        .unavailable(asked.node().url() + " has " + status.range() + ", but the map assigns cell "
                                + cell.name() + " " + cell.range() + ": run this again when the node has caught up");
            }
            parts.add(new Part(cell.name(), cell.range(), status.splitting(), asked.node()));
        }
        return new CellNodes(parts);
    }

    /**
     * Checks that no cell has split.
     *
     * @throws UnavailableException if a node's user range has changed since discovery, so that users were missed
     */
    public void requireSameRanges() {
        for (Part part : parts) {
            Cells now = part.node().cells().value();
            if (!part.range().equals(now.hasMap() ? now.range() : UserRange.ALL)) {
                throw part.node().unavailable("a cell was split in the meantime, so users are missing: run this again");
            }
        }
    }
}
