package dev.likewise.node.api;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.ElementRow;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds comments and replies by id in the element index. Clients choose the ids, so an id has several locations if
 * different regions accepted it concurrently. The methods and their streams may block on disk reads.
 */
public record CommentIndex(Rows rows) {
    private static final int LOCATIONS_MAX = 16;

    /** Reads the element index, like {@link Reads#rowsOf}. */
    @FunctionalInterface
    public interface Rows {
        List<ElementRow> of(String element, Relation relation, Optional<ElementRow> after, int max);
    }

    /** Returns whether any post has a comment or reply with this id. */
    public boolean contains(String id) {
        return keys(id, Relation.COMMENT).findAny().isPresent()
                || replyKeys(id).findAny().isPresent();
    }

    /** Returns the subject that contains a comment or reply with this id, preferring a top-level comment. */
    public Optional<Subject> locationOf(String id) {
        return keys(id, Relation.COMMENT)
                .findFirst()
                .or(() -> replyKeys(id).findFirst())
                .map(RegisterKey::subject);
    }

    /** Returns the keys of the replies that have this id, newest first. */
    public Stream<RegisterKey> replyKeys(String id) {
        return keys(id, Relation.REPLY);
    }

    /** Returns the posts that have a top-level comment with this id, and then those that have such a reply. */
    public Stream<String> postsOf(String id) {
        return Stream.of(Relation.COMMENT, Relation.REPLY)
                .flatMap(relation -> keys(id, relation))
                .flatMap(key -> key.subject().relation() == Relation.COMMENT
                        ? Stream.of(key)
                        : keys(key.subject().id(), Relation.COMMENT))
                .map(key -> key.subject().id());
    }

    private Stream<RegisterKey> keys(String id, Relation relation) {
        return rows.of(id, relation, Optional.empty(), LOCATIONS_MAX).stream().map(ElementRow::key);
    }
}
