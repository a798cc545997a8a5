package dev.likewise.node.feature.transfer;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.CommentIndex;
import dev.likewise.node.api.Reads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Locates the comments that the lines of one import batch refer to, either among the earlier lines of the batch or in
 * the store. Not thread-safe; blocks on disk reads.
 */
final class CommentLocator {
    /**
     * Where a comment is stored.
     *
     * @param top the top-level comment of the thread, which may be the comment itself
     * @param author empty if the comment is deleted
     */
    record Location(String top, String author) {}

    private record CommentRef(String post, String id) {}

    private final Reads reads;
    private final Map<CommentRef, Optional<Location>> cache = new HashMap<>();

    CommentLocator(Reads reads) {
        this.reads = reads;
    }

    /** Records a comment that the batch is going to write. */
    void add(String post, RegisterKey key, Comment comment) {
        cache.put(new CommentRef(post, key.element()), Optional.of(locationOf(key, comment)));
    }

    /** Returns the location of a comment or reply, even a deleted one, or empty if the post has none with that id. */
    Optional<Location> find(String post, String id) {
        return cache.computeIfAbsent(
                new CommentRef(post, id), name -> top(post, id).or(() -> reply(post, id)));
    }

    private Optional<Location> top(String post, String id) {
        return stored(new RegisterKey(Subject.comments(post), id));
    }

    private Optional<Location> reply(String post, String id) {
        return new CommentIndex(reads::rowsOf)
                .replyKeys(id)
                .filter(key -> top(post, key.subject().id()).isPresent())
                .findFirst()
                .flatMap(this::stored);
    }

    private Optional<Location> stored(RegisterKey key) {
        return Comment.in(reads.registers(List.of(key)).get(0).register()).map(comment -> locationOf(key, comment));
    }

    private static Location locationOf(RegisterKey key, Comment comment) {
        boolean isReply = key.subject().relation() == Relation.REPLY;
        return new Location(isReply ? key.subject().id() : key.element(), comment.author());
    }
}
