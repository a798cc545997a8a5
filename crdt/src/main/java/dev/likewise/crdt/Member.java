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
 */
public record Member(long addressVersion, List<String> gossip, List<String> http, boolean retired) {
    /** A member of which only the id is known. */
    public static final Member UNKNOWN = new Member(0, List.of(), List.of(), false);

    private static final Comparator<List<String>> BY_TEXT =
            (a, b) -> Arrays.compare(a.toArray(String[]::new), b.toArray(String[]::new));
    private static final Comparator<Member> BY_ADDRESS_AGE = Comparator.comparingLong(Member::addressVersion)
            .thenComparing(Member::gossip, BY_TEXT)
            .thenComparing(Member::http, BY_TEXT);

    public Member {
        if (addressVersion < 0) {
            throw new IllegalArgumentException("address version: " + addressVersion + " (expected: >= 0)");
        }
        gossip = List.copyOf(gossip);
        http = List.copyOf(http);
    }

    /** This member, retired. */
    public Member asRetired() {
        return new Member(addressVersion, gossip, http, true);
    }

    /** Takes the newer addresses. The result is retired if either entry is. */
    public static Member merge(Member a, Member b) {
        Member younger = BY_ADDRESS_AGE.compare(a, b) >= 0 ? a : b;
        return a.retired || b.retired ? younger.asRetired() : younger;
    }

    void writeTo(Canonical.Output out) {
        out.unsigned(addressVersion);
        writeTexts(out, gossip);
        writeTexts(out, http);
        out.unsigned(retired ? 1 : 0);
    }

    private static void writeTexts(Canonical.Output out, List<String> texts) {
        out.count(texts.size());
        texts.forEach(out::text);
    }

    static Member readFrom(Canonical.Input in) {
        long version = in.unsigned();
        List<String> gossip = in.texts();
        List<String> http = in.texts();
        long flag = in.unsigned();
        in.require(flag <= 1, "a flag that is neither 0 nor 1");
        return new Member(version, gossip, http, flag == 1);
    }
}
