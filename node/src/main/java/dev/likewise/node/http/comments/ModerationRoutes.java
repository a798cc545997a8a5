package dev.likewise.node.http.comments;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.http.comments.Discussion.Row;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.Cursor;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.likes.RegisterWriter.Write;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.likes.SessionToken;
import dev.likewise.node.http.server.HttpCounters.CommentEvent;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.ShardReader.PresentMember;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What changes the status of a comment, or asks for that: deletions, verdicts, reports, and the moderators' queue. */
final class ModerationRoutes {
    /** The scope of a moderator. */
    static final String SCOPE = "moderate";

    private static final int QUEUE_PAGE = 20;

    /** The queue shows the different reasons among this many reports of a comment. */
    private static final int REASONS_READ = 10;

    private final Services services;
    private final LikeReader reader;
    private final Cursor cursors;

    ModerationRoutes(Services services) {
        this.services = services;
        this.reader = services.reader();
        this.cursors = new Cursor(services.view().cluster());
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
            judge(request, responder, discussion, row, Status.DELETED, result -> {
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
        Status status = status(request);
        services.pool().run(responder, () -> {
            if (request.caller().has(SCOPE) || status != Status.VISIBLE || !discussion.isViewersPost()) {
                services.credentials().requireScope(request, SCOPE);
                setStatus(request, responder, discussion, id, status);
                return;
            }
            Row row = discussion.require(id, discussion::seesLiving);
            if (needsVerdict(row.status())) {
                services.credentials().requireScope(request, SCOPE);
            }
            services.writer()
                    .write(
                            request,
                            responder,
                            List.of(Write.change(row.key(), Comment.approve())),
                            result -> respond(responder, discussion, row, result));
        });
    }

    /** {@code PUT /v1/admin/comments/{id}/status}. */
    void setStatusAsAdmin(Request request, Responder responder) {
        String id = CommentsApi.id(request);
        Status status = status(request);
        services.pool().run(responder, () -> {
            Discussion discussion =
                    discussionOf(id).orElseThrow(() -> new ProblemException(ProblemType.NOT_FOUND, "no such comment"));
            setStatus(request, responder, discussion, id, status);
        });
    }

    private Optional<Discussion> discussionOf(String id) {
        return Discussion.postOf(reader, id).map(post -> new Discussion(reader, post, null, Session.EMPTY));
    }

    private static Status status(Request request) {
        JsonFields body = JsonFields.read(request.body());
        body.requireOnly(Set.of("status"));
        body.require("status");
        String[] labels = Arrays.stream(Status.values()).map(Status::label).toArray(String[]::new);
        return Status.valueOf(body.oneOf("status", "", labels).toUpperCase(Locale.ROOT));
    }

    private void setStatus(Request request, Responder responder, Discussion discussion, String id, Status status) {
        Row row = discussion.require(id, any -> true);
        judge(request, responder, discussion, row, status, result -> respond(responder, discussion, row, result));
    }

    private void respond(Responder responder, Discussion discussion, Row before, TapResult result) {
        Row row = Row.of(before.key(), result.register()).orElseThrow(Discussion::notFound);
        services.respondFromDisk(
                responder, () -> CommentsApi.answer(HttpResponseStatus.OK, discussion, row, discussion.session()));
    }

    /** Writes a status, and then the rows that point to the comment. Blocks for the disk. */
    private void judge(
            Request request,
            Responder responder,
            Discussion discussion,
            Row row,
            Status status,
            Consumer<TapResult> then) {
        List<Write> cleaning = pointers(discussion, row, status);
        services.writer().write(request, responder, List.of(Write.change(row.key(), Comment.judge(status))), result -> {
            if (status != Status.DELETED && result.register().kind() == Status.DELETED.kind()) {
                throw new ProblemException(ProblemType.CONFLICT, "the comment is deleted, and that is final");
            }
            if (result.register().kind() != status.kind()) {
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
     * The changes of the rows that point to a comment. Only a pending comment is in the queue after a verdict, and only
     * a visible one stays pinned.
     */
    private List<Write> pointers(Discussion discussion, Row row, Status status) {
        Write queued = Write.set(RegisterKey.queued(row.id()), status == Status.PENDING);
        Write unpinned = Write.set(RegisterKey.pin(discussion.post(), row.id()), false);
        return (status == Status.VISIBLE ? Stream.of(queued) : Stream.of(queued, unpinned))
                .filter(write -> reader.register(write.key()).present() != write.present())
                .toList();
    }

    /** {@code POST /v1/posts/{post}/comments/{id}/reports}. */
    void report(Request request, Responder responder) {
        String user = services.credentials().requireAccount(request);
        Discussion discussion = CommentsApi.discussion(services, request, user);
        String id = CommentsApi.id(request);
        Body reason = Body.of(Body.UNRANKED, Ids.utf8(reason(request)));
        services.pool().run(responder, () -> {
            discussion.require(id, discussion::seesLiving);
            RegisterKey key = new RegisterKey(Subject.reports(id), user);
            // A second report of the same user must not bring a judged comment back into the queue.
            boolean first = !reader.register(key).present();
            List<Write> writes = first
                    ? List.of(Write.set(RegisterKey.queued(id), true), Write.put(key, reason))
                    : List.of(Write.put(key, reason));
            services.writer().write(request, responder, writes, result -> {
                if (first) {
                    services.counters().comments().count(CommentEvent.REPORTED);
                }
                responder.respond(Answers.noContent());
            });
        });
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

    /** {@code GET /v1/moderation/queue}. */
    void queue(Request request, Responder responder) {
        services.credentials().requireScope(request, SCOPE);
        queueAsAdmin(request, responder);
    }

    /** {@code GET /v1/admin/comments/queue}. It skips the rows whose comment is deleted, or has not arrived. */
    void queueAsAdmin(Request request, Responder responder) {
        int limit = Cursor.limit(request, QUEUE_PAGE, PageRoutes.LIMIT_MAX);
        String after = cursors.of(request, "queue", Cursor::id).orElse("");
        services.respondFromDisk(responder, () -> {
            List<PresentMember> queued = reader.members(Subject.QUEUE, after, Discussion.ROWS_A_PAGE_MAX + 1);
            JsonBytes json = new JsonBytes(1_024).plain("{\"comments\":[");
            int looked = 0;
            for (int shown = 0;
                    shown < limit && looked < Math.min(queued.size(), Discussion.ROWS_A_PAGE_MAX);
                    looked++) {
                shown += writeQueued(json, shown == 0, queued.get(looked).member()) ? 1 : 0;
            }
            Optional<byte[]> next = looked < queued.size()
                    ? Optional.of(Ids.utf8(queued.get(looked - 1).member()))
                    : Optional.empty();
            return Response.of(
                    HttpResponseStatus.OK,
                    Answers.PRIVATE,
                    cursors.next(json.raw(']'), "queue", next).raw('}'));
        });
    }

    private boolean writeQueued(JsonBytes json, boolean first, String id) {
        Optional<Discussion> discussion = discussionOf(id);
        Optional<Row> row =
                discussion.flatMap(found -> found.find(id)).filter(found -> found.status() != Status.DELETED);
        Subject reports = Subject.reports(id);
        long count = reader.columns(reports).count();
        if (row.isEmpty() || (count == 0 && !needsVerdict(row.get().status()))) {
            return false;
        }
        List<String> reasons = reader.members(reports, "", REASONS_READ).stream()
                .map(report -> new String(report.register().body().bytes(), StandardCharsets.UTF_8))
                .filter(reason -> !reason.isBlank())
                .distinct()
                .toList();
        discussion
                .get()
                .members(json.plain(first ? "{" : ",{"), row.get())
                .plain(",\"reports\":")
                .number(count);
        Answers.strings(json.plain(",\"reasons\":"), reasons).raw('}');
        return true;
    }
}
