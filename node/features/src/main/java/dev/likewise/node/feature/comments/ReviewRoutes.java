package dev.likewise.node.feature.comments;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CommentReport;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReportedText;
import dev.likewise.node.feature.comments.Discussion.AppealState;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.feature.comments.ReviewList.Position;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.text.UnicodeText;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The routes that moderators read: the queue, recent comments and single comments, each with its reports. */
final class ReviewRoutes {
    private static final int PAGE_SIZE_DEFAULT = 20;

    /** A page ends early once it has this size, because each comment may come with several reported texts. */
    private static final int PAGE_BYTES = 512 << 10;

    /** The number of a comment's reports from which distinct reasons are collected. */
    private static final int REASONS_READ = 10;

    private final Services services;
    private final RegisterReader reader;
    private final Cursor cursors;

    private record ReviewPage(List<ReviewedComment> comments, Optional<String> nextCursor) {}

    /**
     * @param reports does not count an appeal, and nor do the reasons
     * @param appealReason present while an appeal is pending, even if its reason is empty
     */
    @JsonInclude(NON_ABSENT)
    private record ReviewedComment(
            @JsonUnwrapped CommentResponse comment,
            long reports,
            List<String> reasons,
            List<String> reportedTexts,
            Optional<String> appealReason,
            @JsonInclude(NON_DEFAULT) boolean authorBanned) {}

    ReviewRoutes(SharedServices shared) {
        this.services = shared.services();
        this.reader = shared.reader();
        this.cursors = new Cursor(services.view().cursorScope());
    }

    /** {@code GET /v1/moderation/queue}. */
    void queue(Request request, Responder responder) {
        page(request, responder, ReviewList.queue(reader));
    }

    /** {@code GET /v1/moderation/comments}. */
    void recent(Request request, Responder responder) {
        page(
                request,
                responder,
                request.query().text("author") != null
                        ? ReviewList.writtenBy(reader, request.query().id("author"))
                        : ReviewList.recent(reader));
    }

    private void page(Request request, Responder responder, ReviewList list) {
        int limit = Cursor.limit(request, PAGE_SIZE_DEFAULT, PageRoutes.LIMIT_MAX);
        String name = list.index().label() + " " + list.element();
        Optional<Position> after = position(cursors, request, name);
        services.respondFromDisk(responder, () -> {
            List<ReviewedComment> page = new ArrayList<>();
            int[] bytes = {0};
            Optional<Position> last = list.scan(after, (discussion, row) -> {
                ReviewedComment comment = withReports(discussion, row);
                page.add(comment);
                bytes[0] += Json.bytes(comment).length;
                return page.size() < limit && bytes[0] < PAGE_BYTES;
            });
            return Responses.ok(
                    Responses.PRIVATE, new ReviewPage(page, last.map(position -> cursor(cursors, name, position))));
        });
    }

    /** Decodes the request's cursor; the inverse of {@link #cursor}. */
    static Optional<Position> position(Cursor cursors, Request request, String list) {
        return cursors.of(request, list, in -> new Position(new HybridTimestamp(in.getLong()), Cursor.id(in)));
    }

    static String cursor(Cursor cursors, String list, Position position) {
        byte[] id = Ids.utf8(position.id());
        return cursors.encode(
                list,
                ByteBuffer.allocate(Long.BYTES + id.length)
                        .putLong(position.time().packed())
                        .put(id)
                        .array());
    }

    /** {@code GET /v1/moderation/comments/{id}}. */
    void comment(Request request, Responder responder) {
        String id = CommentRequests.id(request);
        services.respondFromDisk(responder, () -> {
            Discussion discussion = Discussion.containing(reader, id).orElseThrow(ModerationRoutes::noSuchComment);
            CommentRow row = discussion.find(id).orElseThrow(ModerationRoutes::noSuchComment);
            return Responses.ok(Responses.PRIVATE, withReports(discussion, row));
        });
    }

    /** A deleted comment is shown with the author and the text that were reported, until its reports are closed. */
    private ReviewedComment withReports(Discussion discussion, CommentRow stored) {
        List<ReportedText> copies = reader
                .elementsAfter(stored.subjectIn(Relation.REPORTED_TEXT), "", CommentWrites.REPORTED_TEXTS_REVIEWED)
                .stream()
                .flatMap(copy -> ReportedText.in(copy.register().body()).stream())
                .toList();
        CommentRow row = stored.status() == CommentStatus.DELETED && !copies.isEmpty()
                ? new CommentRow(
                        stored.key(),
                        new Comment(
                                CommentStatus.DELETED,
                                copies.get(0).author(),
                                copies.get(0).text()))
                : stored;
        String author = row.comment().author();
        List<String> reasons = reader.elementsAfter(row.subjectIn(Relation.REPORT), "", REASONS_READ).stream()
                .filter(report -> !report.element().equals(author))
                .flatMap(report -> CommentReport.in(report.register().body()).stream())
                .map(CommentReport::reason)
                .filter(reason -> !UnicodeText.isBlank(reason))
                .distinct()
                .toList();
        List<String> earlierTexts = copies.stream()
                .map(ReportedText::text)
                .filter(text -> !text.equals(row.comment().text()))
                .toList();
        Optional<CommentReport> appeal = discussion.appealOf(row);
        return new ReviewedComment(
                CommentResponse.of(
                        discussion,
                        row,
                        CommentWrites.reviewVersion(
                                stored,
                                copies.stream()
                                        .map(copy -> Comment.versionOf(copy.text()))
                                        .toList())),
                Math.max(
                        0,
                        reader.counterEntries(row.subjectIn(Relation.REPORT)).count() - (appeal.isPresent() ? 1 : 0)),
                reasons,
                earlierTexts,
                appeal.filter(any -> discussion.appealState(row).equals(Optional.of(AppealState.PENDING)))
                        .map(CommentReport::reason),
                !author.isEmpty()
                        && Ban.inEffect(
                                        reader.register(Ban.key(author)),
                                        services.clock().instant())
                                .isPresent());
    }
}
