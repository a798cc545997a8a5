package dev.likewise.node.http.comments;

import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Report;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.Subject;
import dev.likewise.node.http.comments.Discussion.Row;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.Cursor;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.text.UnicodeText;
import dev.likewise.replication.store.ShardReader.PresentMember;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;

/** What moderators read before a verdict: the queue, and single comments of any status, each with its reports. */
final class QueueRoutes {
    private static final int PAGE = 20;

    /** A page ends early once it has this size, because each comment may come with several reported texts. */
    private static final int PAGE_BYTES = 512 << 10;

    /** The queue shows the different reasons among this many reports of a comment. */
    private static final int REASONS_READ = 10;

    private final Services services;
    private final LikeReader reader;
    private final Cursor cursors;

    QueueRoutes(Services services) {
        this.services = services;
        this.reader = services.reader();
        this.cursors = new Cursor(services.view().cluster());
    }

    /** {@code GET /v1/moderation/queue}. */
    void page(Request request, Responder responder) {
        services.credentials().requireScope(request, ModerationRoutes.SCOPE);
        pageAsAdmin(request, responder);
    }

    /** {@code GET /v1/admin/comments/queue}. It skips the rows whose comment is deleted, or has not arrived. */
    void pageAsAdmin(Request request, Responder responder) {
        int limit = Cursor.limit(request, PAGE, PageRoutes.LIMIT_MAX);
        String after = cursors.of(request, "queue", Cursor::id).orElse("");
        services.respondFromDisk(responder, () -> {
            List<PresentMember> queued = reader.members(Subject.QUEUE, after, Discussion.ROWS_A_PAGE_MAX + 1);
            int rows = Math.min(queued.size(), Discussion.ROWS_A_PAGE_MAX);
            JsonBytes json = new JsonBytes(1_024).plain("{\"comments\":[");
            int looked = 0;
            for (int shown = 0; shown < limit && looked < rows && json.size() < PAGE_BYTES; looked++) {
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
        Optional<Discussion> discussion = Discussion.containing(reader, id);
        Optional<Row> row =
                discussion.flatMap(found -> found.find(id)).filter(found -> found.status() != Status.DELETED);
        if (row.isEmpty()
                || (reports(id) == 0 && !ModerationRoutes.needsVerdict(row.get().status()))) {
            return false;
        }
        write(first ? json : json.raw(','), discussion.get(), row.get());
        return true;
    }

    /** {@code GET /v1/moderation/comments/{id}}. */
    void one(Request request, Responder responder) {
        services.credentials().requireScope(request, ModerationRoutes.SCOPE);
        oneAsAdmin(request, responder);
    }

    /** {@code GET /v1/admin/comments/{id}}. */
    void oneAsAdmin(Request request, Responder responder) {
        String id = CommentsApi.id(request);
        services.respondFromDisk(responder, () -> {
            Discussion discussion = Discussion.containing(reader, id).orElseThrow(ModerationRoutes::noSuchComment);
            Row row = discussion.find(id).orElseThrow(ModerationRoutes::noSuchComment);
            return Response.of(HttpResponseStatus.OK, Answers.PRIVATE, write(new JsonBytes(1_024), discussion, row));
        });
    }

    private long reports(String id) {
        return reader.columns(Subject.reports(id)).count();
    }

    private JsonBytes write(JsonBytes json, Discussion discussion, Row row) {
        List<String> reasons = reader.members(Subject.reports(row.id()), "", REASONS_READ).stream()
                .flatMap(report -> Report.in(report.register().body()).stream())
                .map(Report::reason)
                .filter(reason -> !UnicodeText.isBlank(reason))
                .distinct()
                .toList();
        List<String> earlierTexts =
                reader.members(Subject.reportedTexts(row.id()), "", ModerationRoutes.REPORTED_TEXTS_MAX).stream()
                        .flatMap(copy -> ReportedText.in(copy.register().body()).stream())
                        .map(ReportedText::text)
                        .filter(text -> row.status() != Status.DELETED
                                && !text.equals(row.comment().text()))
                        .toList();
        discussion.members(json.raw('{'), row).plain(",\"reports\":").number(reports(row.id()));
        Answers.strings(json.plain(",\"reasons\":"), reasons);
        return Answers.strings(json.plain(",\"reported_texts\":"), earlierTexts).raw('}');
    }
}
