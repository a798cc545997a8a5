package dev.likewise.replication.store;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import java.util.Comparator;

/**
 * A row of a member's list, such as one post that a user likes. Exactly the present registers have a row. Rows sort by
 * member, then by relation, then newest first.
 *
 * @param member for a like, the user
 * @param time the register's {@code since}, so a repeated like keeps its place
 * @param subject for a like, the post
 */
public record MemberRow(String member, HybridTimestamp time, Subject subject) implements Comparable<MemberRow> {
    private static final Comparator<MemberRow> ORDER = Comparator.comparing(MemberRow::member, Ids.UTF8_ORDER)
            .thenComparingInt(row -> row.subject().relation())
            .thenComparing(MemberRow::time, Comparator.reverseOrder())
            .thenComparing(MemberRow::subject);

    /** The row of a register that is present since this time. */
    public static MemberRow of(RegisterKey key, HybridTimestamp time) {
        return new MemberRow(key.member(), time, key.subject());
    }

    /** The key of the row's register. */
    public RegisterKey key() {
        return new RegisterKey(subject, member);
    }

    /** Whether this row must exist while its key has this register. */
    public boolean follows(StoredRegister stored) {
        return stored.register().present() && stored.register().since().equals(time);
    }

    @Override
    public int compareTo(MemberRow other) {
        return ORDER.compare(this, other);
    }
}
