package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.CountingRule.RegisterMutator;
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
import java.util.List;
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
        List<Erasure> named = Erasure.namedBy(key);
        named.addAll(Erasure.reportedTextAuthor(key, write.register().body()));
        if (named.stream().anyMatch(name -> name.covers(reads, time)) || isUnderErasedPost(key, time)) {
            return Optional.empty();
        }
        Optional<Comment> comment = isComment ? Comment.undeleted(write.register()) : Optional.empty();
        // An erased user's comment is recovered as deleted, because other users' replies are attached to it.
        Stamp next = new Stamp(write.stamp().time().next(), write.stamp().replica());
        return comment.flatMap(current -> withoutUsers(current, time))
                .flatMap(change -> change.apply(write.register(), next))
                .map(register -> new LostWrites.LostWrite(key, register, write.finding()))
                .or(() -> Optional.of(write));
    }

    private Optional<RegisterMutator> withoutUsers(Comment comment, HybridTimestamp time) {
        if (new Erasure(ErasureKind.USER, comment.author()).covers(reads, time)) {
            return Optional.of(Comment.delete(comment.author()));
        }
        return Optional.of(comment.mention())
                .filter(user -> !user.isEmpty() && new Erasure(ErasureKind.USER, user).covers(reads, time))
                .map(Comment::unmention);
    }

    /** Reads the quarantined store, because the current one has no data for an erased post. */
    private boolean isUnderErasedPost(RegisterKey key, HybridTimestamp time) {
        List<String> posts = key.comment().stream()
                .flatMap(new CommentIndex(quarantined::elementRows)::postsOf)
                .toList();
        long erased = posts.stream()
                .filter(post -> new Erasure(ErasureKind.POST, post).covers(reads, time))
                .count();
        // A comment with the same id under another post remains, and its author's erasure needs the index to find it.
        Relation relation = key.subject().relation();
        boolean remainsWithOtherPost = relation == Relation.COMMENT || relation == Relation.WROTE;
        return erased > 0 && (erased == posts.size() || !remainsWithOtherPost);
    }
}
