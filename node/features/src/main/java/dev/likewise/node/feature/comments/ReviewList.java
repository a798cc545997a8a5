package dev.likewise.node.feature.comments;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.DerivedEntry;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.feature.comments.ModerationList.Position;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.replication.store.ElementRow;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A list of the comments under all posts, for moderators. The store {@linkplain DerivedEntry derives} its entries from
 * the comments and their reported texts, so nothing writes to a list. Thread-safe; blocks on disk reads.
 *
 * @param index the relation of the entries
 * @param element the element of the entries
 */
public record ReviewList(RegisterReader reader, Relation index, String element) {

    /** Receives the comments of a list. */
    @FunctionalInterface
    public interface Visitor {
        /** Returns false if it wants no more comments. */
        boolean visit(Position position, Discussion discussion, CommentRow row);
    }

    /** Returns the comments that are waiting for a moderator, oldest first. */
    public static ReviewList queue(RegisterReader reader) {
        return new ReviewList(reader, Relation.QUEUE, Relation.FLAG);
    }

    /** Returns all comments, beginning with the one that was most recently written or edited. */
    public static ReviewList recent(RegisterReader reader) {
        return new ReviewList(reader, Relation.RECENT, Relation.FLAG);
    }

    /** Returns a user's comments, newest first. */
    static ReviewList writtenBy(RegisterReader reader, String user) {
        return new ReviewList(reader, Relation.WROTE, user);
    }

    /** Returns the comments with a {@link Comment#textKey}, newest first. */
    public static ReviewList copies(RegisterReader reader, String textKey) {
        return new ReviewList(reader, Relation.COPY, textKey);
    }

    /**
     * Visits the next comments. It skips those that have not replicated here yet or, outside the queue, are deleted,
     * and scans at most {@link Discussion#SCANNED_ROWS_MAX} entries.
     *
     * @param after the result of the previous call, or empty to begin
     * @return the last comment that was scanned; empty at the end of the list
     */
    public Optional<Position> scan(Optional<Position> after, Visitor visitor) {
        Optional<ElementRow> start =
                after.map(last -> ElementRow.of(new RegisterKey(new Subject(index, last.id()), element), last.time()));
        List<ElementRow> entries = reader.rowsOf(element, index, start, Discussion.SCANNED_ROWS_MAX);
        // A comment has an entry for each of its texts, and those of the previous call's last comment are read again.
        Map<Position, Set<String>> posts = new LinkedHashMap<>();
        for (ElementRow entry : entries) {
            posts.computeIfAbsent(Position.of(entry), first -> new TreeSet<>())
                    .add(entry.key().subject().ownerId());
        }
        after.ifPresent(posts::remove);
        List<Position> positions = List.copyOf(posts.keySet());
        boolean wanted = true;
        int scanned = 0;
        while (wanted && scanned < positions.size()) {
            Position position = positions.get(scanned++);
            for (String post : posts.get(position)) {
                Discussion discussion = new Discussion(reader, post, null, Session.EMPTY);
                Optional<CommentRow> row = discussion.find(position.id()).filter(this::isListed);
                wanted &= row.isEmpty() || visitor.visit(position, discussion, row.get());
            }
        }
        boolean more = scanned < positions.size() || entries.size() == Discussion.SCANNED_ROWS_MAX;
        return more && scanned > 0 ? Optional.of(positions.get(scanned - 1)) : Optional.empty();
    }

    /**
     * A reported text remains after its reporters are erased, and the comment then leaves the queue. A deleted comment
     * stays queued even so, because only a verdict removes the copy of its text.
     */
    private boolean isListed(CommentRow row) {
        if (index != Relation.QUEUE) {
            // The text may have been edited since the entry was read.
            return row.status() != CommentStatus.DELETED
                    && (index != Relation.COPY || row.comment().textKey().equals(element));
        }
        Subject open = row.status() == CommentStatus.DELETED
                ? row.subjectIn(Relation.REPORTED_TEXT)
                : row.subjectIn(Relation.REPORT);
        return row.comment().awaitsVerdict()
                || !reader.elementsAfter(open, "", 1).isEmpty();
    }
}
