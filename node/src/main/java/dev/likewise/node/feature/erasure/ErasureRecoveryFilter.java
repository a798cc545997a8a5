package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.api.CommentIndex;
import dev.likewise.node.api.Reads;
import dev.likewise.node.feature.erasure.Erasure.ErasureKind;
import dev.likewise.node.runtime.disk.WriteRecovery;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.store.NodeStore;
import java.util.Optional;
import java.util.function.Function;

/**
 * Filters erased users and posts out of the writes that are recovered from a quarantined store.
 *
 * @param reads the current store
 * @param quarantined the quarantined store
 */
public record ErasureRecoveryFilter(Reads reads, NodeStore quarantined) implements WriteRecovery.Screen {
    @Override
    public Function<LostWrites.LostWrite, Optional<LostWrites.LostWrite>> forNextBatch() {
        return Erasure.anyRequested(reads) ? this::withoutErased : Optional::of;
    }

    /** Returns the write without erased users, or empty if none of it may be recovered. */
    private Optional<LostWrites.LostWrite> withoutErased(LostWrites.LostWrite write) {
        RegisterKey key = write.key();
        boolean isComment = key.subject().relation().holdsComments();
        // Use a comment's creation time, so that a later moderation decision does not make it look new.
        HybridTimestamp time =
                isComment ? write.register().since() : write.stamp().time();
        if (Erasure.namedBy(key).stream().anyMatch(name -> name.covers(reads, time)) || isUnderErasedPost(key, time)) {
            return Optional.empty();
        }
        if (!Erasure.coversText(
                reads, key, write.register().kind(), write.register().body(), time)) {
            return Optional.of(write);
        }
        // An erased user's comment is recovered as deleted, because other users' replies are attached to it.
        Stamp next = new Stamp(write.stamp().time().next(), write.stamp().replica());
        return isComment
                ? Comment.delete()
                        .apply(write.register(), next)
                        .map(deleted -> new LostWrites.LostWrite(key, deleted, write.finding()))
                : Optional.empty();
    }

    /** Reads the quarantined store, because the current one has no data for an erased post. */
    private boolean isUnderErasedPost(RegisterKey key, HybridTimestamp time) {
        // A top-level comment names its own post, and another post may have a comment with the same id.
        return key.subject().relation() != Relation.COMMENT
                && key.comment().stream()
                        .flatMap(new CommentIndex(quarantined::elementRows)::postsOf)
                        .anyMatch(post -> new Erasure(ErasureKind.POST, post).covers(reads, time));
    }
}
