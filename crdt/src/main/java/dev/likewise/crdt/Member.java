package dev.likewise.crdt;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * One replica's entry in the member table.
 *
 * @param addressVersion at least 0; the replica raises it when it changes its addresses
 * @param gossip the addresses for peers, each {@code host:port}
 * @param http the base URLs for clients
 * @param retired whether the replica is retired; retirement is final
 * @param cell the node's setting {@code cell}; it changes with the addresses
 * @param left whether the replica's cell has left this cluster in a division. The replica is retired here, but it lives
 *     on in its own cluster, and must not be told to start over (ADR 0038).
 */
public record Member(
        long addressVersion, List<String> gossip, List<String> http, boolean retired, String cell, boolean left) {
    /** The cell of a node that names none. */
    public static final String MAIN_CELL = "main";

    /** A member of which only the id is known. */
    public static final Member UNKNOWN = new Member(0, List.of(), List.of(), false);

    private static final Comparator<List<String>> BY_TEXT =
            (a, b) -> Arrays.compare(a.toArray(String[]::new), b.toArray(String[]::new));
    private static final Comparator<Member> BY_ADDRESS_AGE = Comparator.comparingLong(Member::addressVersion)
            .thenComparing(Member::gossip, BY_TEXT)
            .thenComparing(Member::http, BY_TEXT)
            .thenComparing(Member::cell);

    // The flags of the canonical form.
    private static final int RETIRED = 1;
    private static final int LEFT = 2;

    /** A member of the {@link #MAIN_CELL}. */
    public Member(long addressVersion, List<String> gossip, List<String> http, boolean retired) {
        this(addressVersion, gossip, http, retired, MAIN_CELL, false);
    }

    public Member {
        if (addressVersion < 0) {
            throw new IllegalArgumentException("address version: " + addressVersion + " (expected: >= 0)");
        }
        if (!CellMap.isName(cell) || (left && !retired)) {
            throw new IllegalArgumentException("a member whose cell has no valid name, or has left while it is active");
        }
        gossip = List.copyOf(gossip);
        http = List.copyOf(http);
    }

    /** This member, retired. */
    public Member asRetired() {
        return new Member(addressVersion, gossip, http, true, cell, left);
    }

    Member asLeft() {
        return new Member(addressVersion, gossip, http, true, cell, true);
    }

    /** Takes the newer addresses. The result is retired, or has left, if either entry says so. */
    public static Member merge(Member a, Member b) {
        Member younger = BY_ADDRESS_AGE.compare(a, b) >= 0 ? a : b;
        if (a.left || b.left) {
            return younger.asLeft();
        }
        return a.retired || b.retired ? younger.asRetired() : younger;
    }

    void writeTo(Canonical.Output out) {
        out.unsigned(addressVersion);
        writeTexts(out, gossip);
        writeTexts(out, http);
        out.unsigned((retired ? RETIRED : 0) | (left ? LEFT : 0));
        out.text(cell);
    }

    private static void writeTexts(Canonical.Output out, List<String> texts) {
        out.count(texts.size());
        texts.forEach(out::text);
    }

    static Member readFrom(Canonical.Input in) {
        long version = in.unsigned();
        List<String> gossip = in.texts();
        List<String> http = in.texts();
        long flags = in.unsigned();
        in.require((flags & ~(RETIRED | LEFT)) == 0, "an unknown flag");
        String cell = in.text();
        return new Member(version, gossip, http, (flags & RETIRED) != 0, cell, (flags & LEFT) != 0);
    }
}
