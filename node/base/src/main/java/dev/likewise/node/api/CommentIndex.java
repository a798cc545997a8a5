package dev.likewise.node.api;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.replication.store.ElementRow;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds replies by id in the element index. An id is unique only within its post, and even there it has
 * several keys if different regions accepted it concurrently. The methods and their streams may block on disk reads.
 */
public record CommentIndex(Reads reads) {
    private static final int PAGE = 100;

    /** Returns the keys of a post's replies that have this id, newest first. */
    public Stream<RegisterKey> replyKeys(String post, String id) {
        return Stream.iterate(
                        page(id, Optional.empty()),
                        rows -> !rows.isEmpty(),
                        rows -> rows.size() < PAGE ? List.of() : page(id, Optional.of(rows.get(PAGE - 1))))
                .flatMap(List::stream)
                .map(ElementRow::key)
                .filter(key -> key.subject().ownerId().equals(post));
    }

    private List<ElementRow> page(String id, Optional<ElementRow> after) {
        return reads.rowsOf(id, Relation.REPLY, after, PAGE);
    }
}
