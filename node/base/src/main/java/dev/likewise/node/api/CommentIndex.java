package dev.likewise.node.api;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.replication.store.ElementRow;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds comments and replies by id in the element index. An id is unique only within its post, and even there it has
 * several keys if different regions accepted it concurrently. The methods and their streams may block on disk reads.
 */
public record CommentIndex(Reads reads) {
    private static final int LOCATIONS_MAX = 16;

    /** Returns the keys of a post's replies that have this id, newest first. */
    public Stream<RegisterKey> replyKeys(String post, String id) {
        return keys(id, Relation.REPLY).filter(key -> key.subject().ownerId().equals(post));
    }

    /** Returns the posts that have a top-level comment with this id, and then those that have such a reply. */
    public Stream<String> postsOf(String id) {
        return Stream.of(Relation.COMMENT, Relation.REPLY)
                .flatMap(relation -> keys(id, relation))
                .map(key -> key.subject().ownerId());
    }

    private Stream<RegisterKey> keys(String id, Relation relation) {
        return reads.rowsOf(id, relation, Optional.empty(), LOCATIONS_MAX).stream()
                .map(ElementRow::key);
    }
}
