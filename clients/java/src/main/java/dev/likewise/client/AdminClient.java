package dev.likewise.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.client.Admin.Audit;
import dev.likewise.client.Admin.Backup;
import dev.likewise.client.Admin.Cells;
import dev.likewise.client.Admin.Digests;
import dev.likewise.client.Admin.ErasureAudit;
import dev.likewise.client.Admin.ErasureTraces;
import dev.likewise.client.Admin.GatewayStatus;
import dev.likewise.client.Admin.Health;
import dev.likewise.client.Admin.LinkFault;
import dev.likewise.client.Admin.Member;
import dev.likewise.client.Admin.NodeStatus;
import dev.likewise.client.Admin.Peer;
import dev.likewise.client.Admin.Retirement;
import dev.likewise.client.Admin.SavedWrites;
import dev.likewise.client.Admin.ServerStatus;
import dev.likewise.client.Admin.Split;
import dev.likewise.client.Admin.Stats;
import dev.likewise.client.Admin.UserExport;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * A client for the admin port of one node, which the {@code likewise} command uses too:
 *
 * <pre>{@code
 * try (AdminClient admin = AdminClient.builder("https://us-1.internal:7080").token(tokens::current).build()) {
 *     System.out.println(admin.health().value().headline());
 * }
 * }</pre>
 *
 * <p>Unlike {@link Likewise}, it neither fails over nor retries, because responses describe this particular node, and
 * because backups, audits and splits are not idempotent. All methods block.
 */
public final class AdminClient implements AutoCloseable {
    private static final String PREFIX = "/v1/admin/";
    private static final int PROOFS_MAX = 10_000;

    final NodePort port;

    AdminClient(NodePort port) {
        this.port = port;
    }

    /**
     * Returns a builder for the base URL of an admin port.
     *
     * @throws IllegalArgumentException if it is not an HTTP or HTTPS URL
     */
    public static NodeBuilder<AdminClient> builder(String url) {
        return new NodeBuilder<>(url, AdminClient::new);
    }

    /** Returns the base URL. */
    public URI url() {
        return port.url();
    }

    /** Returns a client for long calls, such as a backup, that shares this one's connections. */
    public AdminClient withTimeout(Duration timeout) {
        return new AdminClient(port.withTimeout(Likewise.Builder.checkTimeout("timeout", timeout)));
    }

    /** Returns the state of a node or a gateway. All other calls need a node. */
    public NodeResponse<ServerStatus> serverStatus() {
        return port.call(
                get("status"),
                json -> json.has("gateway") ? Json.read(json, GatewayStatus.class) : Json.read(json, NodeStatus.class));
    }

    /** Returns the node's identity and readiness. */
    public NodeResponse<NodeStatus> status() {
        NodeResponse<ServerStatus> response = serverStatus();
        if (response.value() instanceof GatewayStatus) {
            throw unavailable(url() + " is a gateway, but this operation needs a node; 'likewise status --admin "
                    + url() + "' lists them");
        }
        return response.map(NodeStatus.class::cast);
    }

    /** Returns a few of the node's metrics. */
    public NodeResponse<Stats> stats() {
        return port.call(get("stats"), Stats.class);
    }

    /** Returns a setting of the node, or empty if it is unset or unknown. */
    public NodeResponse<Optional<String>> setting(String name) {
        return port.call(
                get("config"),
                json -> Optional.ofNullable(json.required("settings").path(name).textValue())
                        .filter(text -> !text.isEmpty()));
    }

    /** Returns the digests of all shards, for which the node reads its whole store. */
    public NodeResponse<Digests> digests() {
        return port.call(get("state"), Digests.class);
    }

    /** Returns the health of the node's cluster, or of its cell if there are several. */
    public NodeResponse<Health> health() {
        return port.call(get("health"), Health.class);
    }

    /** Returns the current and former cluster members. */
    public NodeResponse<List<Member>> members() {
        return port.call(get("members"), json -> Json.list(json.required("members"), Member.class));
    }

    /** Returns the node's links to other nodes. */
    public NodeResponse<List<Peer>> peers() {
        return port.call(get("peers"), json -> Json.list(json.required("peers"), Peer.class));
    }

    /** Returns the node's cell and its copy of the cell map. */
    public NodeResponse<Cells> cells() {
        return port.call(get("cells"), Cells.class);
    }

    /**
     * Permanently erases users and posts in all cells, and waits until every node has the removals on its disk, which
     * usually takes 5 to 15 seconds. Other cells are called at their URLs in the cell map, with the same token, for
     * which the role {@code privacy} suffices. Revoke the users' tokens first, and repeat a call that has failed.
     *
     * @return the erasure proofs in the given order, users first
     * @throws UnavailableException if a cell is unreachable, in which case nothing was erased
     * @throws OutcomeUnknownException if the erasure has begun, but is unconfirmed after {@link NodeBuilder#timeout},
     *     for example because a region is down or a cell has split
     */
    public List<String> erase(List<String> users, List<String> posts) {
        return inAllCells(cells -> new Erasure(cells, users, posts).complete(port.timeout()));
    }

    /**
     * Returns what all cells store about a user, for that user to read. It finds the cells as {@link #erase} does.
     *
     * @throws UnavailableException if a cell is unreachable
     */
    public UserExport exportUser(String user) {
        return inAllCells(cells -> {
            List<String> records = new ArrayList<>();
            boolean complete = true;
            for (CellNodes.Part part : cells.parts()) {
                Optional<String> cursor = Optional.empty();
                do {
                    CellNodes.UserPage page = part.exportUser(user, cursor).value();
                    records.addAll(page.records());
                    complete &= page.unreadableRows() == 0 && !page.lacksWrites();
                    cursor = page.nextCursor();
                } while (cursor.isPresent());
            }
            return new UserExport(records, complete);
        });
    }

    private <T> T inAllCells(Function<CellNodes, T> operation) {
        NodeResponse<Cells> own = cells();
        if (!own.value().outdated().isEmpty()) {
            // A restored copy is not the live data.
            throw unavailable(url() + ": " + own.value().outdated());
        }
        List<AdminClient> opened = new ArrayList<>();
        Function<URI, AdminClient> connect = url -> {
            AdminClient node = new AdminClient(port.open(url));
            opened.add(node);
            return node;
        };
        try {
            return operation.apply(CellNodes.discover(connect.apply(url()), own, connect));
        } catch (LikewiseException e) {
            throw port.exceptions().apply(e);
        } finally {
            opened.forEach(AdminClient::close);
        }
    }

    /**
     * Searches this node's whole store for what remains of the ids behind erasure proofs.
     *
     * @param proofs at least one
     * @param scrub whether to rewrite the store's files now, if an id remains only there
     */
    public NodeResponse<ErasureAudit> auditErasures(List<String> proofs, boolean scrub) {
        List<ErasureTraces> all = new ArrayList<>();
        NodeResponse<ErasureAudit> last = null;
        for (List<String> chunk : Request.chunks(proofs, PROOFS_MAX)) {
            // One scrub covers all proofs.
            Map<String, Object> body = Map.of("proofs", chunk, "scrub", scrub && last == null);
            last = port.call(Request.read("POST", PREFIX + "erasures:audit").json(body), ErasureAudit.class);
            all.addAll(last.value().erasures());
        }
        if (last == null) {
            throw new IllegalArgumentException("proofs: none (expected: at least one)");
        }
        return last.map(audit -> new ErasureAudit(all, audit.quarantined(), audit.scrubBy()));
    }

    /**
     * Imports up to 10,000 lines for this node's cell, and returns the outcome of each, such as {@code added}.
     *
     * @param ndjson as {@code docs/openapi.yaml} describes it for {@code /v1/admin/import}
     * @param dumpedMicros the time of the dump since the Unix epoch; empty to add lines whatever their age
     */
    public NodeResponse<List<String>> importLines(byte[] ndjson, boolean dryRun, OptionalLong dumpedMicros) {
        Request request = Request.write("POST", PREFIX + "import")
                .query("dry_run", Boolean.toString(dryRun))
                .body("application/x-ndjson", ndjson);
        dumpedMicros.ifPresent(micros -> request.query("dumped_us", Long.toString(micros)));
        return port.call(request, json -> Json.map(json.required("outcomes"), JsonNode::asText));
    }

    /**
     * Moves the node to the other side of a conflict, and returns the replica from which it copies the data.
     *
     * @param force whether to proceed although that can bring back removed likes
     */
    public NodeResponse<String> join(String clusterId, boolean force, boolean dryRun) {
        return port.call(
                post("join", Map.of("cluster_id", clusterId, "force", force, "dry_run", dryRun)),
                json -> json.required("donor").asText());
    }

    /** Permanently removes another member, given as its {@link Member#replica}, from the cluster. */
    public NodeResponse<Retirement> retire(String replica) {
        return port.call(post("retire", Map.of("replica", replica)), Retirement.class);
    }

    /**
     * Makes the node prepare a backup, for which it reads its whole store. Copy the files with {@link #readBackup}, and
     * then call {@link #finishBackup}.
     */
    public NodeResponse<Backup> beginBackup() {
        return port.call(post("backup", Map.of()), Backup.class);
    }

    /** Returns the next part of a backup's file, which is empty at its end. */
    public byte[] readBackup(Backup backup, String file, long offset) {
        Request request =
                get("backups/{id}/content", backup.id()).query("file", file).query("offset", Long.toString(offset));
        return port.join(port.sendForResponse(request, HttpResponse::body));
    }

    /**
     * Reports the outcome of a backup to any node of its cluster, whose alerts depend on it.
     *
     * @param failure why the backup has not reached its destination; empty if it has
     */
    public void finishBackup(Backup backup, Optional<String> failure) {
        Map<String, String> body = new LinkedHashMap<>(
                Map.of("cluster_id", backup.clusterId(), "at", backup.at().toString()));
        failure.ifPresent(reason -> body.put("failure", reason));
        port.call(Request.write("PUT", PREFIX + "backups/{id}/outcome", backup.id())
                .json(body));
    }

    /**
     * Starts to check the counters of up to 1,000 posts, or of all if the list is empty. Poll {@link #audit}.
     *
     * @param acceptLoss whether to remove lost likes from the counts and lists that still show them
     */
    public NodeResponse<Audit> startAudit(List<String> posts, boolean acceptLoss) {
        Map<String, Object> body = new LinkedHashMap<>();
        if (!posts.isEmpty()) {
            body.put("posts", posts);
        }
        body.put("accept_loss", acceptLoss);
        return port.call(post("audit", body), Audit.class);
    }

    /** Returns the state of one of the node's last 64 audits. */
    public NodeResponse<Audit> audit(String id) {
        return port.call(get("audits/{id}", id), Audit.class);
    }

    /**
     * Starts to move half of this cell's users to a new cell, whose nodes must have joined. Poll {@link #split}.
     *
     * @param urls the admin ports of the new nodes, as gateways reach them
     */
    public NodeResponse<Split> startSplit(String into, List<String> urls) {
        return port.call(post("cells:split", Map.of("into", into, "urls", urls)), Split.class);
    }

    /** Returns the progress of this cell's split. */
    public NodeResponse<Split> split() {
        return port.call(get("split"), Split.class);
    }

    /** Asks all members to abort the split, which succeeds unless one of them has cut over. */
    public NodeResponse<Split> abortSplit() {
        return port.call(post("cells:abort", Map.of()), Split.class);
    }

    /** Replaces the admin URLs of the node's own cell in the map. */
    public NodeResponse<Cells> changeUrls(String cell, List<String> urls) {
        return port.call(
                Request.write("PUT", PREFIX + "cells/{cell}/urls", cell).json(Map.of("urls", urls)), Cells.class);
    }

    /**
     * Makes the node's cluster replace its lost cell. Poll {@link #split}.
     *
     * @param allowEmpty whether to proceed without any data of the cell. That makes the hidden counts of its
     *     posts public, and lifts the blocks and bans of its users.
     */
    public NodeResponse<SavedWrites> recoverCell(boolean allowEmpty) {
        return port.call(post("cells:recover", Map.of("allow_empty", allowEmpty)), SavedWrites.class);
    }

    /** Injects a fault into the links to a region, a node or a replica. Requires the setting {@code chaos}. */
    public void setLinkFault(String peer, LinkFault fault) {
        port.call(Request.write("PUT", PREFIX + "links/{peer}", peer).json(fault));
    }

    /** Removes the fault that {@link #setLinkFault} has injected. */
    public void healLink(String peer) {
        port.call(Request.write("DELETE", PREFIX + "links/{peer}", peer));
    }

    /** Releases the connections. Wait for pending calls first, and make none afterward. */
    @Override
    public void close() {
        port.http().close();
    }

    static Request get(String path, String... ids) {
        return Request.read("GET", PREFIX + path, ids);
    }

    static Request post(String path, Map<String, ?> body) {
        return Request.write("POST", PREFIX + path).json(body);
    }

    /** Returns the exception for nodes that have responded, but whose state does not permit an operation. */
    RuntimeException unavailable(String message) {
        return port.exceptions().apply(new UnavailableException(message, null, null));
    }
}
