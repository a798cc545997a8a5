package dev.likewise.simulations.sim;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.Stamp;
import java.util.Optional;

/**
 * The payload of a write beyond "present" or "absent": a reaction, or a change to a comment.
 *
 * @param kind the reaction, or the kind that encodes the comment's status
 * @param text the text that is added or edited, or the text to which a verdict or an approval refers
 * @param createdAt the creation time in the comment's id
 */
record Operation(Verb verb, int kind, String text, HybridTimestamp createdAt) {
    /** A like or an unlike. */
    static final Operation PLAIN = new Operation(Verb.TAP, 0, "", HybridTimestamp.ZERO);

    private static final String AUTHOR = "author";

    enum Verb {
        TAP,
        REACT,
        ADD,
        EDIT,
        MODERATE,
        /** The post's author publishes a restricted comment. */
        APPROVE,
        DELETE,
        /** Replaces a comment with a tombstone, as a node does when it erases a post. */
        REMOVE
    }

    static Operation reaction(int kind) {
        return new Operation(Verb.REACT, kind, "", HybridTimestamp.ZERO);
    }

    /** Returns whether a register holds a comment that has not been deleted. */
    static boolean isAlive(LwwRegister comment) {
        return comment.present() && comment.kind() != CommentStatus.DELETED.kind();
    }

    boolean isCommentWrite() {
        return verb != Verb.TAP && verb != Verb.REACT;
    }

    /** Returns whether the operation deletes the comment permanently. */
    boolean isFinal() {
        return verb == Verb.DELETE || verb == Verb.REMOVE;
    }

    /** Returns the production code that applies the operation. */
    Optional<RegisterMutator> change() {
        return Optional.ofNullable(
                switch (verb) {
                    case TAP -> null;
                    case REACT -> CountingRule.put(kind, Body.NONE);
                    case ADD -> new Comment(CommentStatus.ofKind(kind), AUTHOR, text).add(createdAt);
                    case EDIT -> new Comment(CommentStatus.ofKind(kind), AUTHOR, text).edit();
                    case MODERATE -> Comment.moderate(CommentStatus.ofKind(kind), Comment.versionOf(text));
                    case APPROVE -> Comment.approve(Comment.versionOf(text));
                    case DELETE -> Comment.delete();
                    case REMOVE -> this::remove;
                });
    }

    /** The tombstone must not be older than the id, because the horizon must cover the id after the purge. */
    private Optional<LwwRegister> remove(LwwRegister old, Stamp stamp) {
        boolean due = old.present() && stamp.time().compareTo(createdAt) >= 0;
        return due ? Optional.of(CountingRule.tap(old, false, stamp)) : Optional.empty();
    }

    /**
     * Returns whether a replica with this register and horizon must write the operation, provided that it is not late.
     */
    boolean mustBeWritten(LwwRegister old, HybridTimestamp horizon) {
        return switch (verb) {
            case TAP, REACT -> true;
            case ADD -> old.isNever() && createdAt.compareTo(horizon) > 0;
            case EDIT, DELETE -> isAlive(old);
            case MODERATE -> isAlive(old) && hasText(old);
            case APPROVE -> awaitsApproval(old) && hasText(old);
            case REMOVE -> old.present() && old.stamp().time().compareTo(createdAt) >= 0;
        };
    }

    /** Returns whether a written register reflects the operation. */
    boolean isReflectedIn(LwwRegister written, LwwRegister old) {
        return switch (verb) {
            case TAP -> written.kind() == (written.present() ? old.kind() : 0);
            case REACT -> written.kind() == kind;
            case MODERATE -> written.kind() == kind && hasText(written) && !awaitsApproval(written);
            case APPROVE -> written.kind() == CommentStatus.VISIBLE.kind() && hasText(written) && awaitsApproval(old);
            case ADD -> written.kind() == kind && hasText(written);
            case EDIT ->
                written.kind() == (old.kind() == CommentStatus.VISIBLE.kind() ? kind : old.kind()) && hasText(written);
            case DELETE, REMOVE -> !isAlive(written) && written.body().size() == 0;
        };
    }

    private static boolean awaitsApproval(LwwRegister comment) {
        return Comment.undeleted(comment)
                .filter(held -> held.status() == CommentStatus.RESTRICTED && !held.locked())
                .isPresent();
    }

    private boolean hasText(LwwRegister comment) {
        return Comment.in(comment).orElseThrow().text().equals(text);
    }

    @Override
    public String toString() {
        return EventTrace.words(verb) + " with kind " + kind
                + (isCommentWrite() ? ", created " + EventTrace.time(createdAt) : "");
    }
}
