package dev.likewise.node.feature.comments;

import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.DerivedEntry;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.replication.store.ElementRow;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * The comments that are waiting for a moderator, oldest first. The store derives the entries of {@link Relation#QUEUE}
 * from the comments and their reported texts, so nothing writes to the queue. Thread-safe; blocks on disk reads.
 */
public record ModerationQueue(RegisterReader reader) {
    /**
     * Visits the next comments. It skips those that are deleted or have not replicated here yet, and scans at most
     * {@link Discussion#SCANNED_ROWS_MAX} entries.
     *
     * @param after the result of the previous call, or "" to begin
     * @param visitor returns false if it wants no more comments
     * @return the id of the last comment that was scanned; empty at the end of the queue
     */
    public Optional<String> scan(String after, BiPredicate<Discussion, CommentRow> visitor) {
        Optional<ElementRow> start = Optional.of(after)
                .filter(id -> !id.isEmpty())
                .map(DerivedEntry::queued)
                .map(entry -> ElementRow.of(entry.pair(), entry.time()));
        List<ElementRow> entries = reader.rowsOf(Relation.FLAG, Relation.QUEUE, start, Discussion.SCANNED_ROWS_MAX);
        // A comment has one entry for each reason, and those of the previous call's last comment are read again.
        List<String> ids = entries.stream()
                .map(entry -> entry.subject().id())
                .filter(id -> !id.equals(after))
                .distinct()
                .toList();
        boolean wanted = true;
        int scanned = 0;
        while (wanted && scanned < ids.size()) {
            String id = ids.get(scanned++);
            Optional<Discussion> discussion = Discussion.containing(reader, id);
            Optional<CommentRow> row =
                    discussion.flatMap(found -> found.find(id)).filter(this::isWaiting);
            wanted = row.isEmpty() || visitor.test(discussion.get(), row.get());
        }
        boolean more = scanned < ids.size() || entries.size() == Discussion.SCANNED_ROWS_MAX;
        return more && scanned > 0 ? Optional.of(ids.get(scanned - 1)) : Optional.empty();
    }

    /** A reported text outlasts the reports of erased users, and a deletion in another region. */
    private boolean isWaiting(CommentRow row) {
        return row.comment().awaitsVerdict()
                || (row.status() != CommentStatus.DELETED
                        && !reader.elementsAfter(Subject.reports(row.id()), "", 1)
                                .isEmpty());
    }
}
