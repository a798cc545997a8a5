package dev.likewise.node.feature.comments;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CommentReport;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.Subject;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.text.UnicodeText;
import java.util.ArrayList;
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
    private final RegisterReader reader;
    private final ModerationQueue queue;
    private final Cursor cursors;

    private record QueuePage(List<QueuedComment> comments, Optional<String> nextCursor) {}

    private record QueuedComment(
            @JsonUnwrapped CommentResponse comment, long reports, List<String> reasons, List<String> reportedTexts) {}

    QueueRoutes(SharedServices shared) {
        this.services = shared.services();
        this.reader = shared.reader();
        this.queue = new ModerationQueue(reader);
        this.cursors = new Cursor(services.view().cursorScope());
    }

    /** {@code GET /v1/moderation/queue}. */
    void page(Request request, Responder responder) {
        services.credentials().requireScope(request, ModerationRoutes.SCOPE);
        pageAsAdmin(request, responder);
    }

    /** {@code GET /v1/admin/comments/queue}. */
    void pageAsAdmin(Request request, Responder responder) {
        int limit = Cursor.limit(request, PAGE_SIZE_DEFAULT, PageRoutes.LIMIT_MAX);
        String after = cursors.of(request, "queue", Cursor::id).orElse("");
        services.respondFromDisk(responder, () -> {
            List<QueuedComment> page = new ArrayList<>();
            int[] bytes = {0};
            Optional<String> last = queue.scan(after, (discussion, row) -> {
                QueuedComment comment = withReports(discussion, row);
                page.add(comment);
                bytes[0] += Json.bytes(comment).length;
                return page.size() < limit && bytes[0] < PAGE_BYTES;
            });
            return Responses.ok(
                    Responses.PRIVATE, new QueuePage(page, last.map(id -> cursors.encode("queue", Ids.utf8(id)))));
        });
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
            CommentRow row = discussion.find(id).orElseThrow(ModerationRoutes::noSuchComment);
            return Responses.ok(Responses.PRIVATE, withReports(discussion, row));
        });
    }

    private QueuedComment withReports(Discussion discussion, CommentRow row) {
        List<String> reasons = reader.elementsAfter(Subject.reports(row.id()), "", REASONS_READ).stream()
                .flatMap(report -> CommentReport.in(report.register().body()).stream())
                .map(CommentReport::reason)
                .filter(reason -> !UnicodeText.isBlank(reason))
                .distinct()
                .toList();
        List<String> earlierTexts =
                reader.elementsAfter(Subject.reportedTexts(row.id()), "", CommentWrites.REPORTED_TEXTS_MAX).stream()
                        .flatMap(copy -> ReportedText.in(copy.register().body()).stream())
                        .map(ReportedText::text)
                        .filter(text -> row.status() != CommentStatus.DELETED
                                && !text.equals(row.comment().text()))
                        .toList();
        long reports = reader.counterEntries(Subject.reports(row.id())).count();
        return new QueuedComment(CommentResponse.of(discussion, row), reports, reasons, earlierTexts);
    }
}
