package dev.likewise.node.feature.comments;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A comment as the API shows it to one viewer. A deleted comment has no author, text, version or likes, except
 * in the review of its reports.
 *
 * @param parent the top-level comment of a reply
 * @param mention see {@link Discussion#mention}
 * @param appeal only for the comment's author
 * @param likes empty if the viewer hides counts
 * @param liked empty for an anonymous viewer
 */
@JsonInclude(NON_ABSENT)
public record CommentResponse(
        String id,
        String post,
        Optional<String> parent,
        Optional<String> author,
        Optional<String> text,
        Optional<String> version,
        Optional<String> mention,
        Instant at,
        Optional<Instant> editedAt,
        CommentStatus status,
        @JsonInclude(NON_DEFAULT) boolean locked,
        Optional<Discussion.AppealState> appeal,
        Optional<Long> likes,
        Optional<Boolean> liked,
        long replies,
        @JsonInclude(NON_DEFAULT) boolean pinned) {
    /** Blocks on disk I/O. */
    static CommentResponse of(Discussion discussion, CommentRow row) {
        return of(discussion, row, row.comment().version());
    }

    /** @param version that of a {@linkplain CommentWrites#reviewVersion review} */
    static CommentResponse of(Discussion discussion, CommentRow row, String version) {
        Comment comment = row.comment();
        Optional<Comment> content = comment.author().isEmpty() ? Optional.empty() : Optional.of(comment);
        Subject likes = row.subjectIn(Relation.COMMENT_LIKE);
        Optional<SessionOverlay> like = content.map(shown -> discussion.ownLike(likes));
        return new CommentResponse(
                row.id(),
                discussion.post(),
                row.isReply() ? Optional.of(row.threadId()) : Optional.empty(),
                content.map(Comment::author),
                content.map(Comment::text),
                content.map(shown -> version),
                discussion.mention(row),
                Instant.ofEpochMilli(CommentIds.millis(row.id())),
                Optional.of(comment.editedMillis())
                        .filter(millis -> millis != 0)
                        .map(Instant::ofEpochMilli),
                discussion.isWrittenByViewer(row) ? row.status().apparent() : row.status(),
                comment.locked(),
                discussion.isWrittenByViewer(row) ? discussion.offeredAppeal(row) : Optional.empty(),
                like.flatMap(own -> discussion.likeCount(likes, own)),
                discussion.viewer() == null ? Optional.empty() : like.map(SessionOverlay::liked),
                row.isReply() ? 0 : discussion.count(row.subjectIn(Relation.REPLY)),
                row.status() == CommentStatus.VISIBLE && discussion.pins().contains(row.id()));
    }

    public static List<CommentResponse> of(Discussion discussion, Collection<CommentRow> rows) {
        return rows.stream().map(row -> of(discussion, row)).toList();
    }
}
