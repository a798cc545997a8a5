package dev.likewise.node.feature.comments;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.Comment.HoldReason;
import dev.likewise.crdt.CommentReport;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReportedText;
import dev.likewise.node.feature.comments.Discussion.AppealState;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.feature.comments.ModerationList.Position;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.Bans;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.text.UnicodeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The routes that moderators read: the queue, recent comments and single comments, each with its reports. */
final class ReviewRoutes {
    /** The number of a comment's reports from which distinct reasons are collected. */
    private static final int REASONS_READ = 10;

    private final Services services;
    private final Bans bans;
    private final AuthorRules rules;

    /**
     * @param answers the comment or reply that a reply responds to
     * @param heldFor why a node has kept the comment from being shown
     * @param reports does not count an appeal, and nor do the reasons
     * @param appealReason present while an appeal is pending, even if its reason is empty
     * @param authorBanned empty if the cell of the author is unavailable
     */
    @JsonInclude(NON_ABSENT)
    private record ReviewedComment(
            @JsonUnwrapped CommentResponse comment,
            Optional<String> postAuthor,
            Optional<Answered> answers,
            Optional<String> heldFor,
            Optional<String> textKey,
            long reports,
            List<String> reasons,
            List<String> reportedTexts,
            Optional<String> appealReason,
            Optional<Boolean> authorBanned) {}

    /** A deleted comment has no author and no text. */
    @JsonInclude(NON_EMPTY)
    private record Answered(String id, String author, String text, CommentStatus status) {
        Answered(CommentRow row) {
            this(row.id(), row.comment().author(), row.comment().text(), row.status());
        }
    }

    ReviewRoutes(SharedServices shared, AuthorRules rules) {
        this.rules = rules;
        this.bans = shared.bans();
        this.services = shared.services();
    }

    /** Returns this cell's part of the queue or of the recent comments. Blocks. */
    ModerationList.Part part(RegisterReader reader, ModerationList query) {
        ReviewList list = query.route() == CommentRoute.LIST_QUEUE
                ? ReviewList.queue(reader)
                : query.author()
                        .map(user -> ReviewList.writtenBy(reader, user))
                        .or(() -> query.textKey().map(key -> ReviewList.copies(reader, key)))
                        .orElseGet(() -> ReviewList.recent(reader));
        List<ModerationList.Entry> page = new ArrayList<>();
        int[] chars = {0};
        Optional<Position> last = list.scan(query.after(), (position, discussion, row) -> {
            String json = Json.text(withReports(discussion, row));
            page.add(new ModerationList.Entry(position, json));
            chars[0] += json.length();
            return query.hasRoom(page.size(), chars[0]);
        });
        return new ModerationList.Part(page, last);
    }

    /** {@code GET /v1/moderation/comments/{id}}. */
    void comment(Request request, Exchange exchange) {
        String id = CommentRequests.id(request);
        Discussion discussion = exchange.discussion(null);
        services.respondFromDisk(
                exchange,
                () -> Responses.ok(Responses.PRIVATE, withReports(discussion, discussion.require(id, any -> true))));
    }

    /** A deleted comment is shown with the author and the text that were reported, until its reports are closed. */
    private ReviewedComment withReports(Discussion discussion, CommentRow stored) {
        RegisterReader reader = discussion.reader();
        List<ReportedText> copies = reader
                .elementsAfter(stored.subjectIn(Relation.REPORTED_TEXT), "", CommentWrites.REPORTED_TEXTS_REVIEWED)
                .stream()
                .flatMap(copy -> ReportedText.in(copy.register().body()).stream())
                .toList();
        CommentRow row = stored.status() == CommentStatus.DELETED && !copies.isEmpty()
                ? new CommentRow(
                        stored.key(),
                        CommentText.comment(
                                CommentStatus.DELETED,
                                copies.get(0).author(),
                                copies.get(0).text(),
                                ""))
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
                discussion.author(),
                discussion.answered(row).map(Answered::new),
                heldFor(discussion, row.comment()),
                Optional.of(row.comment().textKey()).filter(key -> !key.isEmpty()),
                Math.max(
                        0,
                        reader.counterEntries(row.subjectIn(Relation.REPORT)).count() - (appeal.isPresent() ? 1 : 0)),
                reasons,
                earlierTexts,
                appeal.filter(any -> discussion.appealState(row).equals(Optional.of(AppealState.PENDING)))
                        .map(CommentReport::reason),
                author.isEmpty()
                        ? Optional.of(false)
                        : reader.ifAvailable(() -> bans.read(reader, author).isPresent()));
    }

    private Optional<String> heldFor(Discussion discussion, Comment comment) {
        if (comment.heldFor() != HoldReason.NONE) {
            return Optional.of(comment.heldFor().name().toLowerCase(Locale.ROOT));
        }
        boolean hasHiddenWord = comment.status() == CommentStatus.FILTERED
                && !comment.locked()
                && discussion
                        .reader()
                        .ifAvailable(() -> rules.hasHiddenWord(discussion, comment.text()))
                        .orElse(false);
        return hasHiddenWord ? Optional.of("hidden_word") : Optional.empty();
    }
}
