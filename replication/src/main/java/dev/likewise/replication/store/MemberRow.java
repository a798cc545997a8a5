package dev.likewise.replication.store;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import java.util.Comparator;

/**
 * A derived row: one thing that a member likes. There is one for each present register and none else. Sorted by member,
 * relation, then newest first.
 *
 * @param member who
 * @param time since when, by the register: a like that is repeated stays where it is
 * @param subject what
 */
public record MemberRow(String member, HybridTimestamp time, Subject subject) implements Comparable<MemberRow> {
    private static final Comparator<MemberRow> ORDER = Comparator.comparing(MemberRow::member, Ids.UTF8_ORDER)
            .thenComparingInt(row -> row.subject().relation())
            .thenComparing(MemberRow::time, Comparator.reverseOrder())
            .thenComparing(MemberRow::subject);

    /** The row of a key whose register is as it is since this time. */
    public static MemberRow of(RegisterKey key, HybridTimestamp time) {
        return new MemberRow(key.member(), time, key.subject());
    }

    /** The key of the register that the row stands for. */
    public RegisterKey key() {
        return new RegisterKey(subject, member);
    }

    /** Whether this row is to be there while its key has this register. */
    public boolean follows(StoredRegister stored) {
        return stored.register().present() && stored.register().since().equals(time);
    }

    @Override
    public int compareTo(MemberRow other) {
        return ORDER.compare(this, other);
    }
}
