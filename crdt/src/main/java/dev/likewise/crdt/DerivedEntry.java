package dev.likewise.crdt;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An entry of a secondary index, which each node derives from one register and stores in the same commit (ADR 0049).
 * Entries are not replicated, so no order of delivery and no loss of a disk can separate one from its register.
 *
 * @param pair the subject and the element, in a relation that is {@link Relation.ErasureRule#DERIVED}
 * @param time orders the entries of an element: the newest come first, and ties are ordered by subject
 */
public record DerivedEntry(RegisterKey pair, HybridTimestamp time) {
    /**
     * Returns the entries that a register implies. There are none for most relations, or if the register is absent or
     * malformed. The result is part of the format on disk.
     */
    public static List<DerivedEntry> of(RegisterKey key, LwwRegister register) {
        Optional<String> author = authorOf(key, register.kind(), register.body());
        if (author.isEmpty() || !register.present()) {
            return List.of();
        }
        String comment = commentOf(key);
        DerivedEntry wrote = new DerivedEntry(
                new RegisterKey(new Subject(Relation.WROTE, comment), author.get()), Comment.timeIn(comment));
        if (!key.subject().relation().holdsComments()) {
            return List.of(wrote, queued(comment));
        }
        Comment content = Comment.of(register.kind(), register.body());
        DerivedEntry recent = new DerivedEntry(
                new RegisterKey(new Subject(Relation.RECENT, comment), Relation.FLAG),
                content.writtenAt(comment, register));
        List<DerivedEntry> entries = new ArrayList<>(List.of(wrote, recent));
        if (content.awaitsVerdict()) {
            entries.add(queued(comment));
        }
        if (!content.textKey().isEmpty()) {
            entries.add(new DerivedEntry(
                    new RegisterKey(new Subject(Relation.COPY, comment), content.textKey()), Comment.timeIn(comment)));
        }
        return entries;
    }

    /** Returns a comment's entry in the moderation queue. All have the same time, so the oldest id comes first. */
    public static DerivedEntry queued(String comment) {
        return new DerivedEntry(
                new RegisterKey(new Subject(Relation.QUEUE, comment), Relation.FLAG), HybridTimestamp.ZERO);
    }

    /** Returns the id of the comment for the key of a comment, a reply or a reported text. */
    public static String commentOf(RegisterKey key) {
        return key.subject().relation().holdsComments()
                ? key.element()
                : key.subject().localId();
    }

    /** Returns the author of the comment or reported text in a register, or empty if it holds no such text. */
    public static Optional<String> authorOf(RegisterKey key, int kind, Body body) {
        Relation relation = key.subject().relation();
        if (!relation.holdsComments() && relation != Relation.REPORTED_TEXT) {
            return Optional.empty();
        }
        try {
            Optional<String> author = relation.holdsComments()
                    ? Optional.of(Comment.of(kind, body).author())
                    : ReportedText.in(body).map(ReportedText::author);
            // A deleted comment has an empty author. Only a valid id can be part of a key.
            return author.filter(id -> !id.isEmpty()).map(id -> Ids.check("author", id));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
