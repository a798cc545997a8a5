package dev.likewise.crdt;

/**
 * The time and the replica of a write. Of two writes, the larger stamp wins.
 *
 * <p>Local taps, remote registers, snapshots and repairs all use this one total order: first the time, then the text of
 * the replica id.
 *
 * @param time from the writer's hybrid clock; for a late tap, when the user tapped
 * @param replica the writer
 */
public record Stamp(HybridTimestamp time, ReplicaId replica) implements Comparable<Stamp> {
    /** Smaller than the stamp of every write. */
    public static final Stamp NEVER = new Stamp(HybridTimestamp.ZERO, ReplicaId.of("-", "-", "0"));

    /** Whether this stamp wins over another. */
    public boolean isAfter(Stamp other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Stamp other) {
        int byTime = time.compareTo(other.time);
        return byTime != 0 ? byTime : replica.compareTo(other.replica);
    }

    /** The register's version in the API: 16 hex digits, an at sign, the replica. The texts sort like the stamps. */
    @Override
    public String toString() {
        return time + "@" + replica;
    }

    /** Reads what {@link #toString} wrote. */
    public static Stamp parse(String version) {
        int at = version.indexOf('@');
        if (at < 0) {
            throw new IllegalArgumentException("version: '" + version + "' (expected: time@replica)");
        }
        return new Stamp(HybridTimestamp.parse(version.substring(0, at)), ReplicaId.parse(version.substring(at + 1)));
    }
}
