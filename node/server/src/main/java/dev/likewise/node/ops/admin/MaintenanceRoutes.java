package dev.likewise.node.ops.admin;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Retirements;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.WriteErrors;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.HttpException;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The routes for maintenance tasks. A retirement responds when it has finished, whereas an audit continues
 * in the background.
 */
public record MaintenanceRoutes(NodeView view, Retirements retirements, Backups backups, Audits audits)
        implements Feature {
    private static final HeaderBlock FILE_HEADERS =
            HeaderBlock.of("Content-Type", Media.BYTES.type(), "Cache-Control", "no-store");
    private static final int FAILURE_LENGTH_MAX = 1_000;

    private record RetireBody(String replica) {}

    private record JoinBody(String clusterId, boolean force, boolean dryRun) {}

    private record FinishBody(String clusterId, Instant at, Optional<String> failure) {}

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/retire", this::retire)
                        .allow(Role.ADMIN),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/join", this::join)
                        .allow(Role.ADMIN),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/backup", this::beginBackup)
                        .allow(Role.BACKUP),
                RouteSpec.get("/v1/admin/backups/{backup}/content", Media.BYTES, this::readBackup)
                        .allow(Role.BACKUP),
                RouteSpec.changeWithBody(HttpMethod.PUT, "/v1/admin/backups/{backup}/outcome", this::finishBackup)
                        .allow(Role.BACKUP),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/audit", this::startAudit)
                        .allow(Role.ADMIN),
                RouteSpec.get("/v1/admin/audits/{audit}", this::auditReport).allow(Role.OPERATOR));
    }

    /** {@code POST /v1/admin/retire}: responds with 202 if losing this node's disk would still undo the retirement. */
    private void retire(Request request, Responder responder) {
        ReplicaId replica = member(
                request.audit(JsonBody.read(request.body(), RetireBody.class)).replica());
        if (replica.equals(view.self())) {
            throw retireElsewhere(
                    "a node cannot retire itself: send the request to another node, which can confirm the retirement");
        }
        // A retired node must be able to stop waiting for a lost member.
        if (view.members().isRetired(view.self())
                && !view.membershipStatus().awaited().contains(replica)) {
            throw retireElsewhere(
                    "this node is retired itself, so no peer would learn of the retirement: send the request to another node");
        }
        responder.respondLater(
                retirements
                        .retire(replica)
                        .thenApply(retired -> Response.uncached(
                                retired.safe() ? HttpResponseStatus.OK : HttpResponseStatus.ACCEPTED, retired)),
                failure -> WriteErrors.notWritable("not retired: " + failure.getMessage()));
    }

    /** {@code POST /v1/admin/join}: responds before the node re-bootstraps. */
    private void join(Request request, Responder responder) {
        JoinBody body = request.audit(JsonBody.read(request.body(), JoinBody.class));
        responder.respondLater(
                retirements
                        .join(clusterId(body.clusterId()), body.force(), body.dryRun())
                        .thenApply(donor ->
                                Response.uncached(HttpResponseStatus.ACCEPTED, Map.of("donor", donor.toString()))),
                failure -> WriteErrors.notWritable("nothing has changed: " + failure.getMessage()));
    }

    private static ClusterId clusterId(String text) {
        try {
            return ClusterId.parse(text);
        } catch (IllegalArgumentException e) {
            throw ServiceException.field("cluster_id", e.getMessage());
        }
    }

    /**
     * Accepts only complete replica ids, because a region or node name could match the replacement of the intended
     * replica.
     */
    private ReplicaId member(String id) {
        return view.members().asMap().keySet().stream()
                .filter(member -> member.toString().equals(id))
                .findFirst()
                .orElseThrow(() -> new ServiceException(
                        ErrorCode.NOT_FOUND,
                        "replica: no member has that id; use a complete id from /v1/admin/members"));
    }

    private static ServiceException retireElsewhere(String reason) {
        return new ServiceException(ErrorCode.RETIRE_ELSEWHERE, reason);
    }

    private void beginBackup(Request request, Responder responder) {
        JsonBody.read(request.body(), JsonBody.NoFields.class);
        respondToBackup(responder, backups.begin().thenApply(Response::json));
    }

    private void readBackup(Request request, Responder responder) {
        String file = request.query().id("file");
        String offset = Objects.requireNonNullElse(request.query().text("offset"), "0");
        if (!offset.matches("[0-9]{1,15}")) {
            throw ServiceException.field("offset", "offset: not a number of bytes (expected: 0 to 999999999999999)");
        }
        respondToBackup(
                responder,
                backups.read(request.pathText("backup"), file, Long.parseLong(offset))
                        .thenApply(part -> Response.of(HttpResponseStatus.OK, FILE_HEADERS, part)));
    }

    private void finishBackup(Request request, Responder responder) {
        FinishBody body = request.audit(JsonBody.read(request.body(), FinishBody.class));
        // The reason goes into the log and into health reports.
        Optional<String> failure = body.failure()
                .map(text -> text.substring(0, Math.min(text.length(), FAILURE_LENGTH_MAX))
                        .replaceAll("[\\p{C}\\p{Z}]", " "));
        respondToBackup(
                responder,
                backups.finish(request.pathText("backup"), clusterId(body.clusterId()), body.at(), failure)
                        .thenApply(done -> Response.empty(HttpResponseStatus.NO_CONTENT, HeaderBlock.EMPTY)));
    }

    private static void respondToBackup(Responder responder, CompletionStage<Response> response) {
        responder.respondLater(
                response, failure -> new ServiceException(ErrorCode.BACKUP_FAILED, failure.getMessage()));
    }

    /** Returns the path of an audit's report. */
    static String auditPath(String id) {
        return "/v1/admin/audits/" + id;
    }

    /** {@code POST /v1/admin/audit}: starts an audit and responds with 202 immediately. */
    private void startAudit(Request request, Responder responder) {
        Audits.Request body = request.audit(JsonBody.read(request.body(), Audits.Request.class));
        JsonBody.checkedIds("posts", body.posts(), Audits.POSTS_MAX);
        Audits.Started started = audits.start(body);
        String location = auditPath(started.id());
        if (!started.fresh()) {
            throw new HttpException(ErrorCode.AUDIT_RUNNING, "another audit is running: see " + location)
                    .withHeader("Location", location);
        }
        responder.respond(Response.uncached(HttpResponseStatus.ACCEPTED, find(started.id()))
                .with("Location", location));
    }

    private void auditReport(Request request, Responder responder) {
        responder.respond(Response.json(find(request.pathText("audit"))));
    }

    private AuditReport find(String id) {
        return audits.find(id)
                .orElseThrow(() -> new ServiceException(
                        ErrorCode.NOT_FOUND, "audit: unknown id, or the report is no longer kept"));
    }
}
