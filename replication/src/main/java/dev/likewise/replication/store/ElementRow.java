package dev.likewise.replication.store;

import dev.likewise.crdt.DerivedEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import java.util.Comparator;
import java.util.List;

/**
 * A row of the element index, which lists the sets that contain an element, such as the posts that a user likes. A
 * present register has a row for its own key, and one for each of its {@linkplain DerivedEntry derived entries}. Rows
 * sort by element, then by relation, then newest first, and then by subject.
 *
 * @param element the element; for a like, the user
 * @param time the register's {@code since}, so that a repeated like keeps its position, or a derived entry's time
 * @param subject for a like, the post
 * @param key the register to which the row belongs
 */
public record ElementRow(String element, HybridTimestamp time, Subject subject, RegisterKey key)
        implements Comparable<ElementRow> {
    private static final Comparator<ElementRow> ORDER = Comparator.comparing(ElementRow::element, Ids.UTF8_ORDER)
            .thenComparing(row -> row.subject().relation())
            .thenComparing(ElementRow::time, Comparator.reverseOrder())
            .thenComparing(ElementRow::subject)
            .thenComparing(ElementRow::isDerived)
            .thenComparing(ElementRow::key);

    /** Creates the row for a register's own key. */
    public ElementRow(String element, HybridTimestamp time, Subject subject) {
        this(element, time, subject, new RegisterKey(subject, element));
    }

    /** Returns the row for the key of a register that has been present since this time. */
    public static ElementRow of(RegisterKey key, HybridTimestamp time) {
        return new ElementRow(key.element(), time, key.subject(), key);
    }

    /** Returns the row for an entry that is derived from the register with this key. */
    public static ElementRow of(RegisterKey key, DerivedEntry entry) {
        return new ElementRow(entry.pair().element(), entry.time(), entry.pair().subject(), key);
    }

    /** Returns the rows for a register's derived entries. For a relation that has none, it allocates nothing. */
    public static List<ElementRow> derivedFrom(RegisterKey key, LwwRegister register) {
        List<DerivedEntry> entries = DerivedEntry.of(key, register);
        return entries.isEmpty()
                ? List.of()
                : entries.stream().map(entry -> of(key, entry)).toList();
    }

    /** Whether this is the row of a derived entry. */
    public boolean isDerived() {
        return !subject.equals(key.subject());
    }

    /** Whether this row must exist while its key has this register. */
    public boolean matches(StoredRegister stored) {
        LwwRegister register = stored.register();
        return isDerived()
                ? derivedFrom(key, register).contains(this)
                : register.present() && register.since().equals(time);
    }

    @Override
    public int compareTo(ElementRow other) {
        return ORDER.compare(this, other);
    }
}
