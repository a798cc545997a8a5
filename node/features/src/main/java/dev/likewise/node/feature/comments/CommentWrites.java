package dev.likewise.node.feature.comments;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CommentReport;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.Subject;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.RegisterWriter.RegisterUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Plans the writes of a discussion's viewer, whose permission the caller has checked. It does not write, so the
 * simulator runs it too. The updates in a list must be applied in order. Not thread-safe; blocks on disk reads.
 */
public record CommentWrites(Discussion discussion) {
    /**
     * A review shows this many reported texts, and its verdict closes only those. Their number has no limit, or reports
     * of harmless versions could displace the one that matters.
     */
    static final int REPORTED_TEXTS_REVIEWED = 10;

    /** Returns the key of a new comment. A reply to a reply joins the thread of its parent. */
    public RegisterKey keyOf(String id, Optional<CommentRow> parent) {
        return new RegisterKey(
                parent.map(row -> Subject.replies(discussion.post(), row.threadId()))
                        .orElseGet(() -> Subject.comments(discussion.post())),
                id);
    }

    /** Returns the {@link Comment#replyTo} of a new comment. */
    public static String replyTo(Optional<CommentRow> parent) {
        return parent.filter(CommentRow::isReply).map(CommentRow::id).orElse("");
    }

    /** Adds a comment unless its key already has a register. */
    public RegisterUpdate add(String id, Optional<CommentRow> parent, Comment comment) {
        return RegisterUpdate.change(keyOf(id, parent), comment.add(Comment.timeIn(id)));
    }

    /** Edits a comment if it still appears visible, since a moderator may hide it after the caller's check. */
    public RegisterUpdate edit(CommentRow row, Comment edited) {
        RegisterMutator edit = edited.edit();
        return RegisterUpdate.change(
                row.key(),
                (old, stamp) -> old.kind() == CommentStatus.VISIBLE.kind() || old.kind() == CommentStatus.BLOCKED.kind()
                        ? edit.apply(old, stamp)
                        : Optional.empty());
    }

    /** Returns the versions of the reported texts that a review of a comment shows. */
    public List<String> reportedVersions(CommentRow row) {
        return discussion
                .reader()
                .elementsAfter(row.subjectIn(Relation.REPORTED_TEXT), "", REPORTED_TEXTS_REVIEWED)
                .stream()
                .map(copy -> copy.element())
                .toList();
    }

    /** Returns the version of a review. It also identifies the reported texts that differ from the comment's own. */
    static String reviewVersion(CommentRow row, List<String> reported) {
        String own = row.status() == CommentStatus.DELETED && !reported.isEmpty()
                ? reported.get(0)
                : row.comment().version();
        return reported.stream().allMatch(own::equals)
                ? own
                : Comment.versionOf(own + " " + String.join(" ", reported));
    }

    /**
     * Returns the updates that follow a successful verdict or deletion. Only a visible comment stays pinned.
     *
     * @param reviewed the versions that a moderator has read, whose reports are closed unless the comment is left pending
     */
    public List<RegisterUpdate> afterVerdict(CommentRow row, CommentStatus status, List<String> reviewed) {
        RegisterReader reader = discussion.reader();
        List<RegisterUpdate> writes = new ArrayList<>();
        RegisterKey pin = RegisterKey.pin(discussion.post(), row.id());
        if (status != CommentStatus.VISIBLE && reader.register(pin).present()) {
            writes.add(RegisterUpdate.set(pin, false));
        }
        if (status != CommentStatus.PENDING) {
            reviewed.stream()
                    .map(version -> new RegisterKey(row.subjectIn(Relation.REPORTED_TEXT), version))
                    .filter(copy -> reader.register(copy).present())
                    .forEach(copy -> writes.add(RegisterUpdate.set(copy, false)));
        }
        return writes;
    }

    /** Whether the viewer has reported a comment since its last edit. */
    boolean hasReported(CommentRow row) {
        return CommentReport.in(discussion.reader().register(reportKey(row)).body())
                .filter(earlier -> earlier.editedMillis() == row.comment().editedMillis())
                .isPresent();
    }

    /**
     * Reports a comment, and queues it by copying its text. A repeated report must not requeue a moderated comment,
     * unless the comment was edited in between. A report by the comment's author is an appeal.
     */
    public List<RegisterUpdate> report(CommentRow row, String reason) {
        Comment comment = row.comment();
        List<RegisterUpdate> writes = new ArrayList<>();
        if (!hasReported(row)) {
            ReportedText copy = new ReportedText(comment.author(), comment.text());
            // An existing copy is written again, because another region may have removed it with an earlier verdict.
            writes.add(RegisterUpdate.put(copy.key(discussion.post(), row.id()), copy.body()));
        }
        writes.add(RegisterUpdate.put(reportKey(row), new CommentReport(reason, comment.editedMillis()).body()));
        return writes;
    }

    private RegisterKey reportKey(CommentRow row) {
        return new RegisterKey(row.subjectIn(Relation.REPORT), discussion.viewer());
    }

    /** Pins a comment, after removing the pins of comments that are hidden, deleted or by a blocked user. */
    public List<RegisterUpdate> pin(String id) {
        List<RegisterUpdate> writes = new ArrayList<>();
        discussion
                .commentsWithPins()
                .filter(row -> !discussion.occupiesPin(row))
                .forEach(row -> writes.add(RegisterUpdate.set(RegisterKey.pin(discussion.post(), row.id()), false)));
        writes.add(RegisterUpdate.set(RegisterKey.pin(discussion.post(), id), true));
        return writes;
    }
}
