package dev.likewise.crdt;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * One replica's entry in the member table.
 *
 * @param addressVersion at least 0; the replica increments it when its addresses change
 * @param gossip the addresses for peers, each {@code host:port}
 * @param http the base URLs for clients
 * @param retired whether the replica is retired, which is permanent
 * @param cell the node's {@code cell} setting; versioned together with the addresses
 * @param synced whether the replica has completed its initial sync, which is permanent
 * @param runs the processes that have run as this replica
 */
public record ClusterMember(
        long addressVersion,
        List<String> gossip,
        List<String> http,
        boolean retired,
        String cell,
        boolean synced,
        RunHistory runs) {
    /** The default cell name. */
    public static final String MAIN_CELL = "main";

    /** A member of which only the id is known. */
    public static final ClusterMember UNKNOWN = new ClusterMember(0, List.of(), List.of(), false);

    private static final int RETIRED = 1;
    private static final int SYNCED = 2;
    private static final int HAS_RUN = 4;

    private static final Comparator<List<String>> LEXICOGRAPHIC =
            (a, b) -> Arrays.compare(a.toArray(String[]::new), b.toArray(String[]::new));
    private static final Comparator<ClusterMember> BY_ADDRESS_VERSION = Comparator.comparingLong(
                    ClusterMember::addressVersion)
            .thenComparing(ClusterMember::gossip, LEXICOGRAPHIC)
            .thenComparing(ClusterMember::http, LEXICOGRAPHIC)
            .thenComparing(ClusterMember::cell);

    /** Creates a member of the {@link #MAIN_CELL}. */
    public ClusterMember(long addressVersion, List<String> gossip, List<String> http, boolean retired) {
        this(addressVersion, gossip, http, retired, MAIN_CELL);
    }

    /** Creates a member that is not known to have run. */
    public ClusterMember(long addressVersion, List<String> gossip, List<String> http, boolean retired, String cell) {
        this(addressVersion, gossip, http, retired, cell, false, RunHistory.NONE);
    }

    public ClusterMember {
        if (addressVersion < 0) {
            throw new IllegalArgumentException("address version: " + addressVersion + " (expected: >= 0)");
        }
        if (!CellMap.isName(cell)) {
            throw new IllegalArgumentException("a member whose cell has no valid name");
        }
        gossip = List.copyOf(gossip);
        http = List.copyOf(http);
    }

    /** Returns a retired copy of this member. */
    public ClusterMember asRetired() {
        return new ClusterMember(addressVersion, gossip, http, true, cell, synced, runs);
    }

    ClusterMember asSynced() {
        return new ClusterMember(addressVersion, gossip, http, retired, cell, true, runs);
    }

    ClusterMember with(RunHistory other) {
        return new ClusterMember(addressVersion, gossip, http, retired, cell, synced, other);
    }

    /** Merges two entries. The newer addresses and the later run win, and both flags are permanent. */
    public static ClusterMember merge(ClusterMember a, ClusterMember b) {
        ClusterMember newer = BY_ADDRESS_VERSION.compare(a, b) >= 0 ? a : b;
        return new ClusterMember(
                newer.addressVersion,
                newer.gossip,
                newer.http,
                a.retired || b.retired,
                newer.cell,
                a.synced || b.synced,
                RunHistory.merge(a.runs, b.runs));
    }

    void writeTo(Canonical.Output out) {
        out.varint(addressVersion);
        out.strings(gossip);
        out.strings(http);
        boolean hasRun = !runs.equals(RunHistory.NONE);
        out.varint((retired ? RETIRED : 0) | (synced ? SYNCED : 0) | (hasRun ? HAS_RUN : 0));
        out.text(cell);
        if (hasRun) {
            runs.writeTo(out);
        }
    }

    static ClusterMember readFrom(Canonical.Input in) {
        long version = in.varint();
        List<String> gossip = in.strings();
        List<String> http = in.strings();
        long flags = in.varint();
        in.require((flags & ~(RETIRED | SYNCED | HAS_RUN)) == 0, "an unknown flag");
        String cell = in.text();
        RunHistory runs = (flags & HAS_RUN) == 0 ? RunHistory.NONE : RunHistory.readFrom(in);
        in.require((flags & HAS_RUN) == 0 || !runs.equals(RunHistory.NONE), "an empty list of runs");
        return new ClusterMember(version, gossip, http, (flags & RETIRED) != 0, cell, (flags & SYNCED) != 0, runs);
    }
}
