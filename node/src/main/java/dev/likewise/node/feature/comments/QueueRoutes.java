package dev.likewise.node.feature.comments;

import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CommentReport;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.Subject;
import dev.likewise.node.feature.comments.Discussion.Row;
import dev.likewise.node.feature.likes.LikeReader;
import dev.likewise.node.feature.likes.LikeResponses;
import dev.likewise.node.feature.likes.LikeServices;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.text.UnicodeText;
import dev.likewise.replication.store.ShardReader.PresentElement;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;

/** The routes that moderators read: the queue, and single comments of any status, each with its reports. */
final class QueueRoutes {
    private static final int PAGE_SIZE_DEFAULT = 20;

    /** A page ends early once it has this size, because each comment may come with several reported texts. */
    private static final int PAGE_BYTES = 512 << 10;

    /** The number of a comment's reports from which distinct reasons are collected. */
    private static final int REASONS_READ = 10;

    private final Services services;
    private final LikeReader reader;
    private final Cursor cursors;

    QueueRoutes(LikeServices likes) {
        this.services = likes.services();
        this.reader = likes.reader();
        this.cursors = new Cursor(services.view().cursorScope());
    }

    /** {@code GET /v1/moderation/queue}. */
    void page(Request request, Responder responder) {
        services.credentials().requireScope(request, ModerationRoutes.SCOPE);
        pageAsAdmin(request, responder);
    }

    /** {@code GET /v1/admin/comments/queue}. Skips entries whose comment is deleted or has not replicated here yet. */
    void pageAsAdmin(Request request, Responder responder) {
        int limit = Cursor.limit(request, PAGE_SIZE_DEFAULT, PageRoutes.LIMIT_MAX);
        String after = cursors.of(request, "queue", Cursor::id).orElse("");
        services.respondFromDisk(responder, () -> {
            List<PresentElement> queued = reader.elementsAfter(Subject.QUEUE, after, Discussion.SCANNED_ROWS_MAX + 1);
            int rows = Math.min(queued.size(), Discussion.SCANNED_ROWS_MAX);
            JsonBytes json = new JsonBytes(1_024).plain("{\"comments\":[");
            int scanned = 0;
            for (int shown = 0; shown < limit && scanned < rows && json.size() < PAGE_BYTES; scanned++) {
                shown += writeQueued(json, shown == 0, queued.get(scanned).element()) ? 1 : 0;
            }
            Optional<byte[]> next = scanned < queued.size()
                    ? Optional.of(Ids.utf8(queued.get(scanned - 1).element()))
                    : Optional.empty();
            return Response.of(
                    HttpResponseStatus.OK,
                    LikeResponses.PRIVATE,
                    cursors.next(json.raw(']'), "queue", next).raw('}'));
        });
    }

    private boolean writeQueued(JsonBytes json, boolean first, String id) {
        Optional<Discussion> discussion = Discussion.containing(reader, id);
        Optional<Row> row =
                discussion.flatMap(found -> found.find(id)).filter(found -> found.status() != CommentStatus.DELETED);
        if (row.isEmpty()
                || (reports(id) == 0 && !ModerationRoutes.needsVerdict(row.get().status()))) {
            return false;
        }
        write(first ? json : json.raw(','), discussion.get(), row.get());
        return true;
    }

    /** {@code GET /v1/moderation/comments/{id}}. */
    void comment(Request request, Responder responder) {
        services.credentials().requireScope(request, ModerationRoutes.SCOPE);
        commentAsAdmin(request, responder);
    }

    /** {@code GET /v1/admin/comments/{id}}. */
    void commentAsAdmin(Request request, Responder responder) {
        String id = CommentRequests.id(request);
        services.respondFromDisk(responder, () -> {
            Discussion discussion = Discussion.containing(reader, id).orElseThrow(ModerationRoutes::noSuchComment);
            Row row = discussion.find(id).orElseThrow(ModerationRoutes::noSuchComment);
            return Response.of(
                    HttpResponseStatus.OK, LikeResponses.PRIVATE, write(new JsonBytes(1_024), discussion, row));
        });
    }

    private long reports(String id) {
        return reader.counterEntries(Subject.reports(id)).count();
    }

    private JsonBytes write(JsonBytes json, Discussion discussion, Row row) {
        List<String> reasons = reader.elementsAfter(Subject.reports(row.id()), "", REASONS_READ).stream()
                .flatMap(report -> CommentReport.in(report.register().body()).stream())
                .map(CommentReport::reason)
                .filter(reason -> !UnicodeText.isBlank(reason))
                .distinct()
                .toList();
        List<String> earlierTexts =
                reader.elementsAfter(Subject.reportedTexts(row.id()), "", ModerationRoutes.REPORTED_TEXTS_MAX).stream()
                        .flatMap(copy -> ReportedText.in(copy.register().body()).stream())
                        .map(ReportedText::text)
                        .filter(text -> row.status() != CommentStatus.DELETED
                                && !text.equals(row.comment().text()))
                        .toList();
        discussion.appendMembers(json.raw('{'), row).plain(",\"reports\":").number(reports(row.id()));
        LikeResponses.strings(json.plain(",\"reasons\":"), reasons);
        return LikeResponses.strings(json.plain(",\"reported_texts\":"), earlierTexts)
                .raw('}');
    }
}
