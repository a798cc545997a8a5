package dev.likewise.node.http.admin;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads;
import dev.likewise.replication.store.MemberRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the comments that the lines of one import batch refer to, among the earlier lines of the batch and in the store.
 * For one thread; it blocks for the disk.
 */
final class CommentPlaces {
    /** An id has more than one place only if several regions accepted it during a network partition. */
    private static final int PLACES_MAX = 16;

    /**
     * Where a comment is stored.
     *
     * @param top the top-level comment of the thread, which may be the comment itself
     * @param author empty if the comment is deleted
     */
    record Place(String top, String author) {}

    private record Name(String post, String id) {}

    private final Reads reads;
    private final Map<Name, Optional<Place>> known = new HashMap<>();

    CommentPlaces(Reads reads) {
        this.reads = reads;
    }

    /** Records a comment that the batch is going to write. */
    void add(String post, RegisterKey key, Comment comment) {
        known.put(new Name(post, key.member()), Optional.of(place(key, comment)));
    }

    /** The place of a comment or a reply, including a deleted one; empty if this post has none with that id. */
    Optional<Place> find(String post, String id) {
        return known.computeIfAbsent(new Name(post, id), name -> top(post, id).or(() -> reply(post, id)));
    }

    private Optional<Place> top(String post, String id) {
        return stored(new RegisterKey(Subject.comments(post), id));
    }

    private Optional<Place> reply(String post, String id) {
        return reads.rowsOf(id, Relation.REPLY, Optional.empty(), PLACES_MAX).stream()
                .filter(row -> top(post, row.subject().id()).isPresent())
                .findFirst()
                .map(MemberRow::key)
                .flatMap(this::stored);
    }

    private Optional<Place> stored(RegisterKey key) {
        return Comment.in(reads.registers(List.of(key)).get(0).register()).map(comment -> place(key, comment));
    }

    private static Place place(RegisterKey key, Comment comment) {
        boolean isReply = key.subject().relation() == Relation.REPLY;
        return new Place(isReply ? key.subject().id() : key.member(), comment.author());
    }
}
