package dev.likewise.node.ops.admin;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.Backups.BackupException;
import dev.likewise.node.api.Backups.BackupName;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Retirements;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.server.HttpException;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Problems;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The routes for maintenance tasks. Retirement and backup respond when they have finished, whereas an audit continues
 * in the background.
 */
record MaintenanceRoutes(NodeView view, Retirements retirements, Backups backups, Audits audits) {
    private static final int RETIRE_RETRY_SECONDS = 1;
    private static final int BACKUP_RETRY_SECONDS = 30;

    private record RetireBody(String replica) {}

    private record JoinBody(String clusterId, boolean force, boolean dryRun) {}

    private record AcceptLossBody(boolean force, boolean dryRun) {}

    private record BackupBody(String name) {}

    /** {@code POST /v1/admin/retire}: responds with 202 if losing this node's disk would still undo the retirement. */
    void retire(Request request, Responder responder) {
        ReplicaId replica =
                member(JsonBody.read(request.body(), RetireBody.class).replica());
        if (replica.equals(view.self())) {
            throw retireElsewhere(
                    "a node cannot retire itself: send the request to another node, which can confirm the retirement");
        }
        // A retired node must be able to stop waiting for a lost member.
        if (view.members().isRetired(view.self()) && !view.standing().awaited().contains(replica)) {
            throw retireElsewhere(
                    "this node is retired itself, so no peer would learn of the retirement: send the request to another node");
        }
        retirements
                .retire(replica)
                .whenComplete((retired, failure) -> responder.respond(
                        failure == null
                                ? Response.uncached(
                                        retired.safe() ? HttpResponseStatus.OK : HttpResponseStatus.ACCEPTED, retired)
                                : rejection("not retired: ", failure)));
    }

    /** {@code POST /v1/admin/join}: responds before the node re-bootstraps. */
    void join(Request request, Responder responder) {
        JoinBody body = JsonBody.read(request.body(), JoinBody.class);
        accept(retirements.join(clusterId(body.clusterId()), body.force(), body.dryRun()), "donor", responder);
    }

    /** {@code POST /v1/admin/accept-loss}: responds before the node founds its new cluster. */
    void acceptLoss(Request request, Responder responder) {
        AcceptLossBody body = JsonBody.read(request.body(), AcceptLossBody.class);
        accept(retirements.acceptLoss(body.force(), body.dryRun()), "previous_cluster_id", responder);
    }

    private static void accept(CompletionStage<?> decision, String field, Responder responder) {
        decision.whenComplete((value, failure) -> responder.respond(
                failure == null
                        ? Response.uncached(HttpResponseStatus.ACCEPTED, Map.of(field, value.toString()))
                        : rejection("nothing has changed: ", failure)));
    }

    private static ClusterId clusterId(String text) {
        try {
            return ClusterId.parse(text);
        } catch (IllegalArgumentException e) {
            throw ServiceException.field("cluster_id", e.getMessage());
        }
    }

    private static Response rejection(String outcome, Throwable failure) {
        return Problems.response(
                failure instanceof ServiceException rejected
                        ? rejected
                        : new ServiceException(ErrorCode.NOT_WRITABLE, outcome + failure.getMessage())
                                .retryAfter(RETIRE_RETRY_SECONDS));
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

    /** {@code POST /v1/admin/backup}: copies the store into a new directory below {@code backup-dir}. */
    void backUp(Request request, Responder responder) {
        backups.backUp(backupName(
                        JsonBody.read(request.body(), BackupBody.class).name()))
                .whenComplete((made, failure) -> responder.respond(
                        failure == null
                                ? Response.uncached(HttpResponseStatus.OK, made)
                                : Problems.response(problem(failure))));
    }

    private static BackupName backupName(String name) {
        try {
            return new BackupName(name);
        } catch (IllegalArgumentException e) {
            throw ServiceException.field("name", "name: not " + e.getMessage());
        }
    }

    private static ServiceException problem(Throwable failure) {
        BackupException.Reason reason =
                failure instanceof BackupException known ? known.reason() : BackupException.Reason.FAILED;
        return switch (reason) {
            case RUNNING -> new ServiceException(ErrorCode.BACKUP_RUNNING, failure.getMessage());
            case REJECTED -> new ServiceException(ErrorCode.BACKUP_REJECTED, failure.getMessage());
            case FAILED ->
                new ServiceException(ErrorCode.BACKUP_FAILED, failure.getMessage()).retryAfter(BACKUP_RETRY_SECONDS);
        };
    }

    /** Returns the path of an audit's report. */
    static String auditPath(String id) {
        return "/v1/admin/audits/" + id;
    }

    /** {@code POST /v1/admin/audit}: starts an audit and responds with 202 immediately. */
    void startAudit(Request request, Responder responder) {
        Audits.Request body = JsonBody.read(request.body(), Audits.Request.class);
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

    void auditReport(Request request, Responder responder) {
        responder.respond(Response.uncached(HttpResponseStatus.OK, find(request.pathText("audit"))));
    }

    private AuditReport find(String id) {
        return audits.find(id)
                .orElseThrow(() -> new ServiceException(
                        ErrorCode.NOT_FOUND, "audit: unknown id, or the report is no longer kept"));
    }
}
