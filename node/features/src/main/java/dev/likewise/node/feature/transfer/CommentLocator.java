package dev.likewise.node.feature.transfer;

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
    private record CommentRef(String post, String id) {}

    private final Reads reads;
    private final Map<CommentRef, Optional<String>> threads = new HashMap<>();

    CommentLocator(Reads reads) {
        this.reads = reads;
    }

    /** Records a comment that the batch is going to write. */
    void add(RegisterKey key) {
        boolean isReply = key.subject().relation() == Relation.REPLY;
        threads.put(
                new CommentRef(key.subject().ownerId(), key.element()),
                Optional.of(isReply ? key.subject().localId() : key.element()));
    }

    /**
     * Returns the top-level comment of the thread that has a comment or reply, even a deleted one, or empty if the post
     * has none with that id.
     */
    Optional<String> threadOf(String post, String id) {
        return threads.computeIfAbsent(
                new CommentRef(post, id),
                absent -> isTopLevel(post, id)
                        ? Optional.of(id)
                        : new CommentIndex(reads)
                                .replyKeys(post, id)
                                .map(key -> key.subject().localId())
                                .filter(thread -> isTopLevel(post, thread))
                                .findFirst());
    }

    private boolean isTopLevel(String post, String id) {
        return reads.registers(List.of(new RegisterKey(Subject.comments(post), id)))
                .get(0)
                .register()
                .present();
    }
}
