package dev.likewise.cli.client;

import dev.likewise.cli.client.NodeClient.FeedPage;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.Backups.Backup;
import dev.likewise.node.api.CellStatus;
import dev.likewise.node.api.GatewayStatus;
import dev.likewise.node.api.NodeStats;
import dev.likewise.node.api.NodeStatus;
import dev.likewise.node.api.NodeStatus.MemberStatus;
import dev.likewise.node.api.NodeView.Digests;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.Retirements.Retired;
import dev.likewise.node.api.Splits.SavedWrites;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.erasure.Erasures;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.node.feature.transfer.DumpLine.ImportOutcome;
import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.json.JsonText;
import dev.likewise.node.telemetry.Health;
import dev.likewise.replication.cells.SplitProgress;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A client for the admin port of one node. Thread-safe. Every call blocks, and throws {@link Unreachable} or
 * {@link Refused} on failure.
 */
public final class AdminClient implements AutoCloseable {
    private static final int NOT_FOUND = 404;
    private static final int MISDIRECTED = 421;
    private static final Duration IMPORT_TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, ImportOutcome> OUTCOMES =
            Arrays.stream(ImportOutcome.values()).collect(Collectors.toMap(ImportOutcome::label, outcome -> outcome));

    private final Caller caller;
    private final CallerIdentity who;

    /** @param who only its token is used */
    public AdminClient(URI url, CallerIdentity who, Duration timeout, Consumer<String> trace) {
        this(url, false, who, Trust.DEFAULT, timeout, trace);
    }

    /**
     * @param assumed whether the URL is the default, in which case errors explain how to start a node
     */
    public AdminClient(
            URI url, boolean assumed, CallerIdentity who, Trust trust, Duration timeout, Consumer<String> trace) {
        this.caller = new Caller(url, "--admin", assumed, trust, timeout, trace);
        this.who = new CallerIdentity(Optional.empty(), who.token(), Optional.empty());
    }

    public URI url() {
        return caller.url();
    }

    private HttpCall get(String... path) {
        return who.call("GET", path);
    }

    private HttpCall post(String path, Map<String, ?> body) {
        return who.call("POST", "v1", "admin", path).withJson(JsonText.of(body));
    }

    /** Returns the id of the node's replica. */
    public String self() {
        return caller.send(get("v1", "admin", "status"), json -> ofNode(json).text("replica"))
                .value();
    }

    /**
     * Returns the node's identity, such as {@code cluster prod, node us/us-1 at http://us-1:7080}, including its cell
     * if it has one.
     */
    public String describe() {
        NodeResponse<String> status = caller.send(
                get("v1", "admin", "status"),
                json -> ofNode(json).text("cluster")
                        + json.optionalText("cell")
                                .map(cell -> ", cell " + cell)
                                .orElse(""));
        return "cluster " + status.value() + ", node " + status.label() + " at " + url();
    }

    /**
     * @throws IsGateway if the URL belongs to a gateway
     */
    public NodeResponse<NodeStatus> status() {
        return caller.send(get("v1", "admin", "status"), json -> ofNode(json).as(NodeStatus.class));
    }

    private JsonObject ofNode(JsonObject status) {
        if (status.has("gateway")) {
            throw new IsGateway(url(), status.as(GatewayStatus.class));
        }
        return status;
    }

    /** Thrown when a request that is meant for a node reaches a gateway. */
    public static final class IsGateway extends Failure {
        private static final long serialVersionUID = 1L;

        private final transient GatewayStatus status;

        private IsGateway(URI url, GatewayStatus status) {
            super(
                    ExitCode.REFUSED,
                    url + " is a gateway, but this command needs a node; 'likewise status --admin " + url
                            + "' lists them");
            this.status = status;
        }

        public GatewayStatus status() {
            return status;
        }
    }

    /** Returns the health of the whole cluster. */
    public NodeResponse<Health> health() {
        return caller.send(get("v1", "admin", "health"), Health.class);
    }

    /** Returns the state of the node's links. */
    public NodeResponse<List<PeerStatus>> peers() {
        return caller.send(get("v1", "admin", "peers"), json -> json.list("peers", PeerStatus.class));
    }

    /** Returns all current and former cluster members that the node knows. */
    public List<MemberStatus> members() {
        return caller.send(get("v1", "admin", "members"), json -> json.list("members", MemberStatus.class))
                .value();
    }

    /** Returns the node's cell and the cell map, or empty if its cluster has no map. */
    public Optional<NodeResponse<CellStatus>> cells() {
        return Optional.of(caller.send(get("v1", "admin", "cells"), CellStatus.class))
                .filter(response -> response.value().version() > 0);
    }

    /** Returns the node's {@code cell} setting, whether or not it has a cell map. */
    public String cellSetting() {
        return caller.send(get("v1", "admin", "cells"), CellStatus.class)
                .value()
                .cell();
    }

    /** Makes the node's cluster replace its lost cell. */
    public SavedWrites recoverCell(boolean allowEmpty, boolean revealHidden, Duration within) {
        return caller.send(
                        post("cells:recover", Map.of("allow_empty", allowEmpty, "reveal_hidden", revealHidden)),
                        within,
                        json -> json.as(SavedWrites.class))
                .value();
    }

    /** Returns the progress of the split of the node's cell. */
    public SplitProgress splitProgress() {
        return caller.send(get("v1", "admin", "split"), SplitProgress.class).value();
    }

    /** Starts a split that moves half of the users of the node's cell to a new cell. */
    public SplitProgress startSplit(String into, List<String> urls) {
        return caller.send(post("cells:split", Map.of("into", into, "urls", urls)), SplitProgress.class)
                .value();
    }

    /** Requests that all members abort the split. */
    public SplitProgress abortSplit() {
        return caller.send(post("cells:abort", Map.of()), SplitProgress.class).value();
    }

    /** Replaces the URLs of the node's own cell in the map. */
    public NodeResponse<CellStatus> changeUrls(String cell, List<String> urls) {
        HttpCall call = who.call("PUT", "v1", "admin", "cells", cell, "urls");
        return caller.send(call.withJson(JsonText.of(Map.of("urls", urls))), CellStatus.class);
    }

    /** Returns the node's statistics, or empty if it does not serve them. */
    public Optional<NodeStats> stats() {
        try {
            return Optional.of(
                    caller.send(get("v1", "admin", "stats"), NodeStats.class).value());
        } catch (Refused e) {
            if (e.status() == NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns a setting of the node, or empty if it is unset or unknown. */
    public Optional<String> setting(String name) {
        return caller.send(get("v1", "admin", "config"), json -> json.object("settings"))
                .value()
                .optionalText(name)
                .filter(text -> !text.isEmpty());
    }

    /** Returns the digests of all shards, for which the node reads its whole store. */
    public NodeResponse<Digests> digests() {
        return caller.send(get("v1", "admin", "state"), json -> {
            Digests digests = json.as(Digests.class);
            // Missing strings are read as empty, and empty digests would compare as equal.
            if (digests.replica().isEmpty()
                    || digests.shards().stream()
                            .anyMatch(shard -> shard.registersDigest().isEmpty()
                                    || shard.counterEntriesDigest().isEmpty())) {
                throw new JsonException("the replica or a digest is missing");
            }
            return digests;
        });
    }

    /** Starts an audit of the given posts, or of the whole store if the list is empty. */
    public NodeResponse<AuditReport> startAudit(List<String> posts, boolean acceptLoss) {
        Map<String, Object> wanted = new LinkedHashMap<>();
        if (!posts.isEmpty()) {
            wanted.put("posts", posts);
        }
        wanted.put("accept_loss", acceptLoss);
        return caller.send(post("audit", wanted), AuditReport.class);
    }

    /** Returns the report of an audit, which may still be running. */
    public NodeResponse<AuditReport> audit(String id) {
        return caller.send(get("v1", "admin", "audits", id), AuditReport.class);
    }

    /** Removes a replica from the cluster permanently. */
    public NodeResponse<Retired> retire(String replica) {
        return caller.send(post("retire", Map.of("replica", replica)), Retired.class);
    }

    /** Moves the node to the other side of a conflict, and returns the replica from which it copies the data. */
    public String join(String clusterId, boolean force, boolean dryRun) {
        return caller.send(
                        post("join", Map.of("cluster_id", clusterId, "force", force, "dry_run", dryRun)),
                        json -> json.text("donor"))
                .value();
    }

    /** Lets a damaged node found a new cluster, and returns the id of the one that it leaves. */
    public String acceptLoss(boolean force, boolean dryRun) {
        return caller.send(
                        post("accept-loss", Map.of("force", force, "dry_run", dryRun)),
                        json -> json.text("previous_cluster_id"))
                .value();
    }

    /**
     * Copies the node's store into its backup directory and waits for completion.
     *
     * @param within the timeout, after which the node continues the backup
     */
    public NodeResponse<Backup> backUp(String name, Duration within) {
        return caller.send(post("backup", Map.of("name", name)), within, json -> json.as(Backup.class));
    }

    /**
     * Imports lines, or only compares them.
     *
     * @param ndjson from {@link DumpLine#encode}
     * @param dumpedMicros the time of the dump; empty to add lines whatever their age
     * @return the outcome of each line
     */
    public List<ImportOutcome> importLines(byte[] ndjson, boolean dryRun, OptionalLong dumpedMicros) {
        HttpCall call = who.call("POST", "v1", "admin", "import").withQuery("dry_run", Boolean.toString(dryRun));
        dumpedMicros.ifPresent(micros -> call.withQuery("dumped_us", Long.toString(micros)));
        return caller.send(
                        call.withLines(ndjson),
                        IMPORT_TIMEOUT,
                        json -> json.texts("outcomes").stream()
                                .map(AdminClient::outcome)
                                .toList())
                .value();
    }

    private static ImportOutcome outcome(String label) {
        ImportOutcome outcome = OUTCOMES.get(label);
        if (outcome == null) {
            throw new JsonException("unknown import outcome");
        }
        return outcome;
    }

    /**
     * Returns one unparsed page of {@code GET /v1/export}.
     *
     * @param of {@code likes}, {@code counts} or {@code everything}
     * @param unsynced whether the page may include writes that are not durable, which a node with a failed disk
     *     requires
     * @param cell the node's cell; empty if its cluster is not a cell
     * @param after the cursor of the previous page; empty for the first page
     */
    public FeedPage export(String of, boolean unsynced, String cell, Optional<String> after) {
        HttpCall call = get("v1", "export").withQuery("of", of).withQuery("unsynced", Boolean.toString(unsynced));
        if (!cell.isEmpty()) {
            call.withQuery("cell", cell);
        }
        after.ifPresent(cursor -> call.withQuery("after", cursor));
        return caller.sendForText(call, FeedPage::of);
    }

    /** Returns a clause that names both clusters, if a cursor of the change feed was issued by another one. */
    public Optional<String> whyForeign(String cursor) {
        HttpCall call = who.call("POST", "v1", "export").withQuery("limit", "1");
        try {
            caller.sendForText(call.withJson(JsonText.of(Map.of("not_before", cursor))), FeedPage::of);
            return Optional.empty();
        } catch (Refused e) {
            // The node compares the clusters before it refuses a cursor for any other reason.
            return Refused.isWrongCluster(e) ? Optional.of(e.getMessage().split(";", 2)[0]) : Optional.empty();
        }
    }

    /** Returns whether the node has any like. */
    public boolean hasLikes(String cell) {
        try {
            FeedPage page = export("likes", false, cell, Optional.empty());
            while (page.lines().isEmpty() && page.more()) {
                page = export("likes", false, cell, Optional.of(page.next()));
            }
            return !page.lines().isEmpty();
        } catch (Refused e) {
            if (e.status() == MISDIRECTED) {
                // An empty node in the place of a cell refuses to export.
                return false;
            }
            throw e;
        }
    }

    /**
     * Submits erasure requests for users and posts, or with {@code dryRun} only returns their progress.
     *
     * @param erasures at most {@link Erasures#REQUESTS_MAX}, users first
     * @param range the users that the node's cell must own, or it rejects the request
     */
    public NodeResponse<Erasures.ErasureRequests> erase(List<Erasure> erasures, UserRange range, boolean dryRun) {
        Map<String, Object> wanted = new LinkedHashMap<>();
        for (Erasure.ErasureKind kind : Erasure.ErasureKind.values()) {
            wanted.put(
                    kind.label() + "s",
                    erasures.stream()
                            .filter(one -> one.kind() == kind)
                            .map(Erasure::id)
                            .toList());
        }
        wanted.put("range_from", range.from());
        wanted.put("range_to", range.to());
        wanted.put("dry_run", dryRun);
        return caller.send(post("erasures", wanted), Erasures.ErasureRequests.class);
    }

    /**
     * Makes the node search its store for the ids behind at most {@link Erasures#PROOFS_MAX} erasure proofs, and waits
     * for the result.
     */
    public NodeResponse<Erasures.ErasureAudit> auditErasures(List<String> proofs, boolean scrub, Duration within) {
        return caller.send(
                post("erasures:audit", Map.of("proofs", proofs, "scrub", scrub)),
                within,
                json -> json.as(Erasures.ErasureAudit.class));
    }

    /** Injects a fault into the link to a peer. */
    public void putLinkFault(String peer, Map<String, ?> fault) {
        caller.send(who.call("PUT", "v1", "admin", "links", peer).withJson(JsonText.of(fault)));
    }

    /** Removes all faults from the link to a peer. */
    public void healLink(String peer) {
        caller.send(who.call("DELETE", "v1", "admin", "links", peer));
    }

    @Override
    public void close() {
        caller.close();
    }
}
