package dev.likewise.node.http.comments;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Report;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.http.comments.Discussion.Row;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.likes.RegisterWriter.Write;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.likes.SessionToken;
import dev.likewise.node.http.server.HttpCounters.CommentEvent;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.replication.replica.Outcome.TapResult;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** What changes the status of a comment, or asks for that: deletions, verdicts, approvals and reports. */
final class ModerationRoutes {
    /** The scope of a moderator. */
    static final String SCOPE = "moderate";

    /** A node keeps at most this many reported versions of a comment until the next verdict. */
    static final int REPORTED_TEXTS_MAX = 10;

    /** A verdict removes up to this many copies. Each region can add its own during a network partition. */
    private static final int REPORTED_TEXTS_REMOVED = 10 * REPORTED_TEXTS_MAX;

    private final Services services;
    private final LikeReader reader;

    /**
     * The body of a request that sets a status.
     *
     * @param version the {@link Comment#version} that the caller has read; empty only for {@link #DELETION}
     * @param locked whether the post's author is barred from approving; true only for {@link Status#RESTRICTED}
     */
    private record Verdict(Status status, Optional<String> version, boolean locked) {
        /** What {@code DELETE} asks for, whatever the text is. */
        private static final Verdict DELETION = new Verdict(Status.DELETED, Optional.empty(), false);

        private static final String STATUS = "status";
        private static final String VERSION = "version";
        private static final String LOCKED = "locked";
        private static final Pattern VERSION_FORM = Pattern.compile("[0-9a-f]{32}");

        /** @throws ProblemException 400 if the body is not a verdict */
        static Verdict in(Request request) {
            JsonFields body = JsonFields.read(request.body());
            body.requireOnly(Set.of(STATUS, VERSION, LOCKED));
            body.require(STATUS);
            String[] labels = Arrays.stream(Status.values()).map(Status::label).toArray(String[]::new);
            Status status = Status.valueOf(body.oneOf(STATUS, "", labels).toUpperCase(Locale.ROOT));
            String version = body.text(VERSION);
            if (!VERSION_FORM.matcher(version).matches()) {
                throw ProblemException.field(
                        VERSION, "version: malformed (expected: the version of the comment as you read it)");
            }
            return new Verdict(status, Optional.of(version), body.flag(LOCKED, true) && status == Status.RESTRICTED);
        }

        Change change() {
            if (version.isEmpty()) {
                return Comment.delete();
            }
            return status == Status.RESTRICTED && !locked
                    ? Comment.referToAuthor(version.get())
                    : Comment.judge(status, version.get());
        }

        /** @throws ProblemException 409 if the comment is deleted or has another version, so that this cannot apply */
        void requireApplicableTo(Comment comment) {
            if (comment.status() == Status.DELETED) {
                if (status != Status.DELETED) {
                    throw new ProblemException(ProblemType.CONFLICT, "the comment is deleted, and that is final");
                }
            } else if (version.isPresent() && !version.get().equals(comment.version())) {
                throw ProblemException.field(
                        ProblemType.CONFLICT,
                        VERSION,
                        "version: the comment has a different text now; read it again before you decide");
            }
        }
    }

    ModerationRoutes(Services services) {
        this.services = services;
        this.reader = services.reader();
    }

    /** Whether a comment that gets this status from the checks goes into the queue. */
    static boolean needsVerdict(Status status) {
        return status == Status.PENDING || status == Status.FILTERED;
    }

    /** {@code DELETE /v1/posts/{post}/comments/{id}}: by its author, by the post's author, or by a moderator. */
    void delete(Request request, Responder responder) {
        String user = services.credentials().requireAccount(request);
        Discussion discussion = CommentsApi.discussion(services, request, user);
        String id = CommentsApi.id(request);
        boolean moderator = request.caller().scopes().contains(SCOPE);
        services.pool().run(responder, () -> {
            Predicate<Row> allowed = row -> row.status() == Status.DELETED
                    || moderator
                    || discussion.isViewers(row)
                    || discussion.isViewersPost();
            Row row = discussion.require(id, allowed.or(discussion::sees));
            if (!allowed.test(row)) {
                throw new ProblemException(
                        ProblemType.NOT_ALLOWED,
                        "only its author, the post's author or a moderator can delete a comment");
            }
            judge(request, responder, discussion, row, Verdict.DELETION, result -> {
                Session session = CommentsApi.sessionAfter(discussion, new Row(row.key(), Comment.DELETED), result);
                responder.respond(Answers.noContent().with(Answers.SESSION, SessionToken.encode(user, session)));
            });
        });
    }

    /** {@code PUT /v1/posts/{post}/comments/{id}/status}: by a moderator, or an approval by the post's author. */
    void setStatus(Request request, Responder responder) {
        Discussion discussion =
                CommentsApi.discussion(services, request, request.caller().user());
        String id = CommentsApi.id(request);
        Verdict verdict = Verdict.in(request);
        services.pool().run(responder, () -> {
            if (isApproval(request, discussion, id, verdict)) {
                approve(request, responder, discussion, id, verdict);
            } else {
                services.credentials().requireScope(request, SCOPE);
                setStatus(request, responder, discussion, id, verdict);
            }
        });
    }

    /**
     * Whether the caller acts as the post's author rather than as a moderator. Without tokens every caller has every
     * scope, but the author's request to publish a restricted comment is still only an approval.
     */
    private static boolean isApproval(Request request, Discussion discussion, String id, Verdict verdict) {
        if (verdict.status() != Status.VISIBLE
                || !discussion.isViewersPost()
                || request.caller().scopes().contains(SCOPE)) {
            return false;
        }
        return !request.caller().has(SCOPE)
                || discussion.require(id, any -> true).status() == Status.RESTRICTED;
    }

    private void approve(Request request, Responder responder, Discussion discussion, String id, Verdict verdict) {
        Row before = discussion.require(id, discussion::seesLiving);
        Write approval =
                Write.change(before.key(), Comment.approve(verdict.version().orElseThrow()));
        services.writer().write(request, responder, List.of(approval), result -> {
            Row row = after(before, result);
            verdict.requireApplicableTo(row.comment());
            if (row.comment().locked() || needsVerdict(row.status())) {
                throw new ProblemException(
                        ProblemType.NOT_ALLOWED,
                        "the comment is hidden by moderation; only a moderator can publish it");
            }
            if (row.status() != Status.VISIBLE) {
                CommentsApi.changed(before, result);
            }
            respond(responder, discussion, row);
        });
    }

    /** {@code PUT /v1/admin/comments/{id}/status}. */
    void setStatusAsAdmin(Request request, Responder responder) {
        String id = CommentsApi.id(request);
        Verdict verdict = Verdict.in(request);
        services.pool().run(responder, () -> {
            Discussion discussion = Discussion.containing(reader, id).orElseThrow(ModerationRoutes::noSuchComment);
            setStatus(request, responder, discussion, id, verdict);
        });
    }

    static ProblemException noSuchComment() {
        return new ProblemException(ProblemType.NOT_FOUND, "no such comment");
    }

    private void setStatus(Request request, Responder responder, Discussion discussion, String id, Verdict verdict) {
        Row row = discussion.require(id, any -> true);
        judge(
                request,
                responder,
                discussion,
                row,
                verdict,
                result -> respond(responder, discussion, after(row, result)));
    }

    private static Row after(Row before, TapResult result) {
        return Row.of(before.key(), result.register()).orElseThrow(Discussion::notFound);
    }

    private void respond(Responder responder, Discussion discussion, Row row) {
        services.respondFromDisk(
                responder, () -> CommentsApi.answer(HttpResponseStatus.OK, discussion, row, discussion.session()));
    }

    /**
     * Writes a verdict, and then the rows that point to the comment. The shard's writer compares the version, so no
     * edit can come between the comparison and the write. Blocks for the disk.
     */
    private void judge(
            Request request,
            Responder responder,
            Discussion discussion,
            Row row,
            Verdict verdict,
            Consumer<TapResult> then) {
        Status status = verdict.status();
        List<Write> cleaning = pointers(discussion, row, status);
        services.writer().write(request, responder, List.of(Write.change(row.key(), verdict.change())), result -> {
            Comment held = after(row, result).comment();
            verdict.requireApplicableTo(held);
            if (held.status() != status || held.locked() != verdict.locked()) {
                CommentsApi.changed(row, result);
            }
            if (result.kind() != TapResult.Kind.SUPERSEDED) {
                services.counters()
                        .comments()
                        .count(status == Status.DELETED ? CommentEvent.DELETED : CommentEvent.JUDGED);
            }
            if (cleaning.isEmpty()) {
                then.accept(result);
            } else {
                services.writer().writeNow(request, responder, cleaning, cleaned -> then.accept(result));
            }
        });
    }

    /**
     * The changes of the rows that point to a comment. After a verdict, only a pending comment stays in the queue and
     * keeps its reported texts, and only a visible one stays pinned.
     */
    private List<Write> pointers(Discussion discussion, Row row, Status status) {
        List<Write> writes = new ArrayList<>();
        writes.add(Write.set(RegisterKey.queued(row.id()), status == Status.PENDING));
        if (status != Status.VISIBLE) {
            writes.add(Write.set(RegisterKey.pin(discussion.post(), row.id()), false));
        }
        writes.removeIf(write -> reader.register(write.key()).present() == write.present());
        if (status != Status.PENDING) {
            Subject copies = Subject.reportedTexts(row.id());
            reader.members(copies, "", REPORTED_TEXTS_REMOVED)
                    .forEach(copy -> writes.add(Write.set(new RegisterKey(copies, copy.member()), false)));
        }
        return writes;
    }

    /** {@code POST /v1/posts/{post}/comments/{id}/reports}. */
    void report(Request request, Responder responder) {
        String user = services.credentials().requireAccount(request);
        Discussion discussion = CommentsApi.discussion(services, request, user);
        String id = CommentsApi.id(request);
        String reason = reason(request);
        services.pool().run(responder, () -> {
            Comment comment = discussion.require(id, discussion::seesLiving).comment();
            RegisterKey key = new RegisterKey(Subject.reports(id), user);
            // Repeating a report must not bring a judged comment back into the queue, unless it was edited since.
            boolean first = Report.in(reader.register(key).body())
                    .filter(earlier -> earlier.editedMillis() == comment.editedMillis())
                    .isEmpty();
            List<Write> writes = first ? queueWithCopy(id, comment) : new ArrayList<>();
            writes.add(Write.put(key, new Report(reason, comment.editedMillis()).body()));
            services.writer().write(request, responder, writes, result -> {
                if (first) {
                    services.counters().comments().count(CommentEvent.REPORTED);
                }
                responder.respond(Answers.noContent());
            });
        });
    }

    private List<Write> queueWithCopy(String id, Comment comment) {
        List<Write> writes = new ArrayList<>(List.of(Write.set(RegisterKey.queued(id), true)));
        ReportedText copy = new ReportedText(comment.author(), comment.text());
        RegisterKey key = copy.key(id);
        if (!reader.register(key).present() && reader.columns(key.subject()).count() < REPORTED_TEXTS_MAX) {
            writes.add(Write.put(key, copy.body()));
        }
        return writes;
    }

    private static String reason(Request request) {
        if (request.body().length == 0) {
            return "";
        }
        JsonFields body = JsonFields.read(request.body());
        body.requireOnly(Set.of("reason"));
        return body.has("reason")
                ? CommentsApi.plainText("reason", body.text("reason"), CommentsApi.REASON_BYTES_MAX)
                : "";
    }
}
