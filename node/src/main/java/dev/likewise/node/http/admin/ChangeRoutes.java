package dev.likewise.node.http.admin;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.Backups.BackupException;
import dev.likewise.node.api.Backups.BackupName;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Retirements;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Set;

/** Work that an operator starts. Retiring a replica and backing up answer when they are done; audits run on. */
record ChangeRoutes(NodeView view, Retirements retirements, Backups backups, Audits audits) {
    private static final String REPLICA = "replica";
    private static final String NAME = "name";
    private static final int RETIRE_RETRY_SECONDS = 1;
    private static final int BACKUP_RETRY_SECONDS = 30;

    private static final String POSTS = "posts";
    private static final String REPAIR = "repair";

    /** {@code POST /v1/admin/retire}: 202 while the loss of this node's disk would undo it. */
    void retire(Request request, Responder responder) {
        ReplicaId replica = member(text(request, REPLICA));
        if (replica.equals(view.self())) {
            throw elsewhere("a node does not retire itself: ask another one, as only it can say that it knows");
        }
        if (view.members().isRetired(view.self())) {
            throw elsewhere("this node is retired itself, so no peer would hear of it: ask another one");
        }
        retirements
                .retire(replica)
                .whenComplete((retired, failure) -> responder.respond(
                        failure == null
                                ? AdminApi.json(
                                        retired.safe() ? HttpResponseStatus.OK : HttpResponseStatus.ACCEPTED, retired)
                                : new ProblemException(ProblemType.NOT_WRITABLE, "not retired: " + failure.getMessage())
                                        .retryAfter(RETIRE_RETRY_SECONDS)
                                        .response()));
    }

    private static String text(Request request, String name) {
        JsonFields fields = JsonFields.read(request.body());
        fields.requireOnly(Set.of(name));
        return fields.text(name);
    }

    /** Takes whole ids only: the name of a region or a node may mean the replica that replaced the one meant. */
    private ReplicaId member(String id) {
        return view.members().asMap().keySet().stream()
                .filter(member -> member.toString().equals(id))
                .findFirst()
                .orElseThrow(() -> new ProblemException(
                        ProblemType.NOT_FOUND,
                        "replica: no member has that id; give a whole one, as in /v1/admin/members"));
    }

    private static ProblemException elsewhere(String why) {
        return new ProblemException(ProblemType.RETIRE_ELSEWHERE, why);
    }

    /** {@code POST /v1/admin/backup}: copies the store into a new directory below {@code backup-dir}. */
    void backUp(Request request, Responder responder) {
        backups.backUp(backupName(text(request, NAME)))
                .whenComplete((made, failure) -> responder.respond(
                        failure == null
                                ? AdminApi.json(HttpResponseStatus.OK, made)
                                : problem(failure).response()));
    }

    private static BackupName backupName(String text) {
        try {
            return new BackupName(text);
        } catch (IllegalArgumentException e) {
            throw ProblemException.field(NAME, NAME + ": not " + e.getMessage());
        }
    }

    private static ProblemException problem(Throwable failure) {
        BackupException.Reason reason =
                failure instanceof BackupException known ? known.reason() : BackupException.Reason.FAILED;
        return switch (reason) {
            case RUNNING -> new ProblemException(ProblemType.BACKUP_RUNNING, failure.getMessage());
            case REFUSED -> new ProblemException(ProblemType.BACKUP_REFUSED, failure.getMessage());
            case FAILED ->
                new ProblemException(ProblemType.BACKUP_FAILED, failure.getMessage()).retryAfter(BACKUP_RETRY_SECONDS);
        };
    }

    /** The path of an audit's report. */
    static String auditPath(String id) {
        return "/v1/admin/audits/" + id;
    }

    /** {@code POST /v1/admin/audit}: starts an audit and answers 202 at once. */
    void startAudit(Request request, Responder responder) {
        JsonFields fields = JsonFields.read(request.body());
        fields.requireOnly(Set.of(POSTS, REPAIR));
        Audits.Started started =
                audits.start(new Audits.Request(fields.ids(POSTS, Audits.POSTS_MAX), fields.flag(REPAIR, false)));
        String location = auditPath(started.id());
        if (!started.fresh()) {
            throw new ProblemException(ProblemType.AUDIT_RUNNING, "another audit is under way: see " + location)
                    .with("Location", location);
        }
        responder.respond(
                AdminApi.json(HttpResponseStatus.ACCEPTED, find(started.id())).with("Location", location));
    }

    void auditReport(Request request, Responder responder) {
        responder.respond(AdminApi.json(HttpResponseStatus.OK, find(request.pathText("audit"))));
    }

    private AuditReport find(String id) {
        return audits.find(id)
                .orElseThrow(() -> new ProblemException(
                        ProblemType.NOT_FOUND, "audit: unknown id, or the report is no longer kept"));
    }
}
