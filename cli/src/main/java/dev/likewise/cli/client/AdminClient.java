package dev.likewise.cli.client;

import dev.likewise.cli.client.NodeClient.FeedPage;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.Backups.Backup;
import dev.likewise.node.api.CellStatus;
import dev.likewise.node.api.Divisions;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.Erasures;
import dev.likewise.node.api.GatewayStatus;
import dev.likewise.node.api.Health;
import dev.likewise.node.api.NodeStatus;
import dev.likewise.node.api.NodeStatus.MemberStatus;
import dev.likewise.node.api.NodeView.Digests;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.Retirements.Retired;
import dev.likewise.node.http.admin.DumpLine;
import dev.likewise.node.http.admin.DumpLine.Outcome;
import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.json.JsonText;
import java.net.URI;
import java.nio.charset.StandardCharsets;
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
 * The admin port of one node. Safe for all threads. Every call blocks, and throws {@link Unreachable} or
 * {@link Refused}.
 */
public final class AdminClient implements AutoCloseable {
    private static final int NOT_FOUND = 404;
    private static final Duration IMPORT_TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, Outcome> OUTCOMES =
            Arrays.stream(Outcome.values()).collect(Collectors.toMap(Outcome::label, outcome -> outcome));

    private final Caller caller;
    private final Who who;

    /** @param who only its token is used */
    public AdminClient(URI url, Who who, Duration timeout, Consumer<String> trace) {
        this(url, false, who, Trust.USUAL, timeout, trace);
    }

    /** @param assumed whether the URL is the default; errors then say how to start a node */
    public AdminClient(URI url, boolean assumed, Who who, Trust trust, Duration timeout, Consumer<String> trace) {
        this.caller = new Caller(url, "--admin", assumed, trust, timeout, trace);
        this.who = new Who(Optional.empty(), who.token(), Optional.empty());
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

    /** The id of the node's replica. */
    public String self() {
        return caller.send(get("v1", "admin", "status"), json -> ofNode(json).text("replica"))
                .value();
    }

    /** Asks the node who it is: {@code cluster prod, node us/us-1 at http://us-1:7080}, with its cell if it has one. */
    public String describe() {
        Answer<String> status = caller.send(
                get("v1", "admin", "status"),
                json -> ofNode(json).text("cluster")
                        + json.optionalText("cell")
                                .map(cell -> ", cell " + cell)
                                .orElse(""));
        return "cluster " + status.value() + ", node " + status.label() + " at " + url();
    }

    /** @throws IsGateway if a gateway answers */
    public Answer<NodeStatus> status() {
        return caller.send(get("v1", "admin", "status"), json -> ofNode(json).as(NodeStatus.class));
    }

    private JsonObject ofNode(JsonObject status) {
        if (status.has("gateway")) {
            throw new IsGateway(url(), status.as(GatewayStatus.class));
        }
        return status;
    }

    /** A gateway has answered a question for a node. */
    public static final class IsGateway extends Failure {
        private static final long serialVersionUID = 1L;

        private final transient GatewayStatus status;

        private IsGateway(URI url, GatewayStatus status) {
            super(
                    ExitCode.REFUSED,
                    url + " is a gateway: ask a node, 'likewise status --admin " + url + "' lists them");
            this.status = status;
        }

        public GatewayStatus status() {
            return status;
        }
    }

    /** The health of the whole cluster. */
    public Answer<Health> health() {
        return caller.send(get("v1", "admin", "health"), Health.class);
    }

    /** The comments that wait for a moderator. */
    public Answer<CommentPage> queue(CommentPage.Place place) {
        return caller.send(place.in(get("v1", "admin", "comments", "queue")), CommentPage::of);
    }

    /** A comment of any status, with its reports. */
    public Answer<CommentPage.Shown> review(String id) {
        return caller.send(get("v1", "admin", "comments", id), CommentPage.Shown.class);
    }

    /** Sets the status of a comment. The node refuses if the comment no longer has this version. */
    public Answer<CommentPage.Shown> judge(String id, String version, String status) {
        HttpCall call = who.call("PUT", "v1", "admin", "comments", id, "status");
        return caller.send(
                call.withJson(JsonText.of(Map.of("status", status, "version", version))), CommentPage.Shown.class);
    }

    /** The node's links. */
    public Answer<List<PeerStatus>> peers() {
        return caller.send(get("v1", "admin", "peers"), json -> json.list("peers", PeerStatus.class));
    }

    /** All present and former members, as far as the node knows. */
    public List<MemberStatus> members() {
        return caller.send(get("v1", "admin", "members"), json -> json.list("members", MemberStatus.class))
                .value();
    }

    /** The node's place among the cells; empty if its cluster has no map. */
    public Optional<Answer<CellStatus>> cells() {
        return Optional.of(caller.send(get("v1", "admin", "cells"), CellStatus.class))
                .filter(answer -> answer.value().version() > 0);
    }

    /** How far the division of the node's cell has come. */
    public Divisions.Progress division() {
        return caller.send(get("v1", "admin", "division"), Divisions.Progress.class)
                .value();
    }

    /** Begins to give half of the users of the node's cell to a new cell. */
    public Divisions.Progress divide(String into, List<String> urls) {
        return caller.send(post("cells:divide", Map.of("into", into, "urls", urls)), Divisions.Progress.class)
                .value();
    }

    /** Asks all members to give the division up. */
    public Divisions.Progress giveUp() {
        return caller.send(post("cells:give-up", Map.of()), Divisions.Progress.class)
                .value();
    }

    /** Replaces the URLs of the node's own cell in the map. */
    public Answer<CellStatus> changeUrls(String cell, List<String> urls) {
        HttpCall call = who.call("PUT", "v1", "admin", "cells", cell, "urls");
        return caller.send(call.withJson(JsonText.of(Map.of("urls", urls))), CellStatus.class);
    }

    /** The node's metrics; empty if it has none. */
    public Optional<Metrics> metrics() {
        try {
            return Optional.of(caller.sendForText(
                    get("metrics"), answer -> Metrics.of(new String(answer.body(), StandardCharsets.UTF_8))));
        } catch (Refused e) {
            if (e.status() == NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** The posts with the most taps on this node, as {@code GET /v1/trending} says on the admin port. */
    public Answer<List<JsonObject>> trending(int limit) {
        return caller.send(
                get("v1", "trending").withQuery("limit", Integer.toString(limit)), json -> json.list("posts"));
    }

    /** A setting of the node as text; empty if it has no value or the node does not know it. */
    public Optional<String> setting(String name) {
        return caller.send(get("v1", "admin", "config"), json -> json.object("settings"))
                .value()
                .optionalText(name)
                .filter(text -> !text.isEmpty());
    }

    /** Digests of all shards. The node reads its whole store for this. */
    public Answer<Digests> digests() {
        return caller.send(get("v1", "admin", "state"), json -> {
            Digests digests = json.as(Digests.class);
            // Missing texts are read as empty, and empty digests would compare as equal.
            if (digests.replica().isEmpty()
                    || digests.shards().stream()
                            .anyMatch(shard ->
                                    shard.edges().isEmpty() || shard.columns().isEmpty())) {
                throw new JsonException("the replica or a digest is missing");
            }
            return digests;
        });
    }

    /** Begins an audit of some posts, or of everything if there are none. */
    public Answer<AuditReport> startAudit(List<String> posts, boolean repair) {
        Map<String, Object> wanted = new LinkedHashMap<>();
        if (!posts.isEmpty()) {
            wanted.put("posts", posts);
        }
        wanted.put("repair", repair);
        return caller.send(post("audit", wanted), AuditReport.class);
    }

    /** The report of an audit, which may still run. */
    public Answer<AuditReport> audit(String id) {
        return caller.send(get("v1", "admin", "audits", id), AuditReport.class);
    }

    /** Removes a replica from the cluster permanently. */
    public Answer<Retired> retire(String replica) {
        return caller.send(post("retire", Map.of("replica", replica)), Retired.class);
    }

    /**
     * Copies the node's store into its backup directory, and waits.
     *
     * @param within the timeout; the node continues after it
     */
    public Answer<Backup> backUp(String name, Duration within) {
        return caller.send(post("backup", Map.of("name", name)), within, json -> json.as(Backup.class));
    }

    /**
     * Imports lines, or only compares them.
     *
     * @param ndjson from {@link DumpLine#encode}
     * @param dumpedMicros the time of the dump; empty to add lines whatever their age
     * @return the outcome of each line
     */
    public List<Outcome> importLines(byte[] ndjson, boolean dryRun, OptionalLong dumpedMicros) {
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

    private static Outcome outcome(String label) {
        Outcome outcome = OUTCOMES.get(label);
        if (outcome == null) {
            throw new JsonException("an unknown outcome of a line");
        }
        return outcome;
    }

    /**
     * One page of {@code GET /v1/export}, as the node wrote it.
     *
     * @param of {@code likes}, {@code counts} or {@code everything}
     * @param unsynced whether the page may have writes that are not durable; a node with a failed disk requires it
     * @param cell the node's cell; empty if its cluster is no cell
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

    /**
     * Orders the cluster to forget users and posts, or only asks how far it is.
     *
     * @param erasures at most {@link Erasures#ORDERS_MAX}, users first
     */
    public Answer<Erasures.Orders> erase(List<Erasure> erasures, boolean dryRun) {
        Map<String, Object> wanted = new LinkedHashMap<>();
        for (Erasure.Kind kind : Erasure.Kind.values()) {
            wanted.put(
                    kind.label() + "s",
                    erasures.stream()
                            .filter(one -> one.kind() == kind)
                            .map(Erasure::id)
                            .toList());
        }
        wanted.put("dry_run", dryRun);
        return caller.send(post("erasures", wanted), Erasures.Orders.class);
    }

    /** Has the node search its store for the names behind at most {@link Erasures#RECEIPTS_MAX} receipts, and waits. */
    public Answer<Erasures.ErasureAudit> auditErasures(List<String> receipts, boolean repair, Duration within) {
        return caller.send(
                post("erasures:audit", Map.of("receipts", receipts, "repair", repair)),
                within,
                json -> json.as(Erasures.ErasureAudit.class));
    }

    /** Puts a fault on the link to a peer. */
    public void putLink(String peer, Map<String, ?> fault) {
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
