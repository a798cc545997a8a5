package dev.likewise.simulations.sim;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.Stamp;
import java.util.Optional;

/**
 * What a tap says beside "present" or "absent": a reaction, or a change of a comment.
 *
 * @param kind the reaction, or the kind of the comment's status
 * @param text the text of an addition or an edit, or the text that a verdict or an approval was made for
 * @param made the time in the comment's id
 */
record Deed(Verb verb, int kind, String text, HybridTimestamp made) {
    /** A like or an unlike. */
    static final Deed PLAIN = new Deed(Verb.TAP, 0, "", HybridTimestamp.ZERO);

    private static final String AUTHOR = "author";

    enum Verb {
        TAP,
        REACT,
        ADD,
        EDIT,
        JUDGE,
        /** The post's author publishes a restricted comment. */
        APPROVE,
        DELETE,
        /** Makes a tombstone of a comment, as a node does for a forgotten post. */
        REMOVE
    }

    static Deed reaction(int kind) {
        return new Deed(Verb.REACT, kind, "", HybridTimestamp.ZERO);
    }

    /** Whether a register is a comment that somebody may still read. */
    static boolean isAlive(Register comment) {
        return comment.present() && comment.kind() != Status.DELETED.kind();
    }

    boolean isOfComment() {
        return verb != Verb.TAP && verb != Verb.REACT;
    }

    /** Whether the comment must be gone for ever once the deed is written. */
    boolean isFinal() {
        return verb == Verb.DELETE || verb == Verb.REMOVE;
    }

    /** The production code that does the deed. */
    Optional<Change> change() {
        return Optional.ofNullable(
                switch (verb) {
                    case TAP -> null;
                    case REACT -> CountingRule.put(kind, Body.NONE);
                    case ADD -> new Comment(Status.ofKind(kind), AUTHOR, text).add(made);
                    case EDIT -> Comment.edit(AUTHOR, text, Status.ofKind(kind));
                    case JUDGE -> Comment.judge(Status.ofKind(kind), Comment.versionOf(text));
                    case APPROVE -> Comment.approve(Comment.versionOf(text));
                    case DELETE -> Comment.delete(AUTHOR);
                    case REMOVE -> this::remove;
                });
    }

    /** The tombstone must not be older than the id, or the horizon would not cover the id after the purge. */
    private Optional<Register> remove(Register old, Stamp stamp) {
        boolean due = old.present() && stamp.time().compareTo(made) >= 0;
        return due ? Optional.of(CountingRule.tap(old, false, stamp)) : Optional.empty();
    }

    /** Whether a replica with this register and this horizon must write the deed, if the deed is not late. */
    boolean isDue(Register old, HybridTimestamp horizon) {
        return switch (verb) {
            case TAP, REACT -> true;
            case ADD -> old.isNever() && made.compareTo(horizon) > 0;
            case EDIT, DELETE -> isAlive(old);
            case JUDGE -> isAlive(old) && hasText(old);
            case APPROVE -> awaitsApproval(old) && hasText(old);
            case REMOVE -> old.present() && old.stamp().time().compareTo(made) >= 0;
        };
    }

    /** Whether a written register says what the deed has asked for. */
    boolean isDoneIn(Register written, Register old) {
        return switch (verb) {
            case TAP -> written.kind() == (written.present() ? old.kind() : 0);
            case REACT -> written.kind() == kind;
            case JUDGE -> written.kind() == kind && hasText(written) && !awaitsApproval(written);
            case APPROVE -> written.kind() == Status.VISIBLE.kind() && hasText(written) && awaitsApproval(old);
            case ADD -> written.kind() == kind && hasText(written);
            case EDIT ->
                written.kind() == (old.kind() == Status.VISIBLE.kind() ? kind : old.kind()) && hasText(written);
            case DELETE, REMOVE -> !isAlive(written) && written.body().size() == 0;
        };
    }

    private static boolean awaitsApproval(Register comment) {
        return Comment.living(comment)
                .filter(held -> held.status() == Status.RESTRICTED && !held.locked())
                .isPresent();
    }

    private boolean hasText(Register comment) {
        return Comment.in(comment).orElseThrow().text().equals(text);
    }

    @Override
    public String toString() {
        return verb + " with kind " + kind + (isOfComment() ? ", made " + Story.time(made) : "");
    }
}
