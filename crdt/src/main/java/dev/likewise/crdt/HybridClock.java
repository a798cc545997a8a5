package dev.likewise.crdt;

/**
 * A hybrid logical clock. It never goes back. It follows the wall clock and, up to a limit, the timestamps of peers.
 *
 * <p>Not thread-safe: only the shard's thread uses it. Wall time is an argument, so the simulator can control it.
 *
 * <p>Source: Kulkarni et al., OPODIS 2014, figure 5. The limit is like CockroachDB's maximum offset. But this node does
 * not stop when a peer exceeds the limit; it ignores that peer's clock.
 */
public final class HybridClock {
    private final long maxDriftMicros;
    private HybridTimestamp highWater;

    /**
     * @param maxDriftMicros how far ahead of the wall clock this clock follows peers, at least 0
     * @param highWater the largest timestamp that this clock may have issued before, from the store
     */
    public HybridClock(long maxDriftMicros, HybridTimestamp highWater) {
        if (maxDriftMicros < 0) {
            throw new IllegalArgumentException("max drift: " + maxDriftMicros + " µs (expected: >= 0)");
        }
        this.maxDriftMicros = maxDriftMicros;
        this.highWater = highWater;
    }

    /**
     * Issues a timestamp above all that this clock has issued or followed.
     *
     * @param wallMicros the wall clock, in microseconds since the Unix epoch; a negative value counts as 0
     * @throws ArithmeticException if no larger timestamp exists
     * @throws IllegalArgumentException if the wall clock is beyond {@link HybridTimestamp#MAX_MICROS}
     */
    public HybridTimestamp now(long wallMicros) {
        highWater = HybridTimestamp.max(HybridTimestamp.ofMicros(Math.max(0, wallMicros)), highWater.next());
        return highWater;
    }

    /**
     * Follows a timestamp of another replica, unless it is above {@link #limit}.
     *
     * @return false if it is above the limit; this clock is then unchanged, and the other clock may be wrong
     */
    public boolean observe(HybridTimestamp heard, long wallMicros) {
        if (heard.compareTo(limit(wallMicros)) > 0) {
            return false;
        }
        highWater = HybridTimestamp.max(highWater, heard);
        return true;
    }

    /** Raises the clock without regard to the limit. A new node starts at the clock of its first snapshot. */
    public void startAt(HybridTimestamp sponsor) {
        highWater = HybridTimestamp.max(highWater, sponsor);
    }

    /** The largest timestamp that this clock accepts from a session or a peer. */
    public HybridTimestamp limit(long wallMicros) {
        long wall = Math.max(0, wallMicros);
        return maxDriftMicros < HybridTimestamp.MAX_MICROS - wall
                ? HybridTimestamp.ofMicros(wall + maxDriftMicros)
                : HybridTimestamp.ofMicros(HybridTimestamp.MAX_MICROS);
    }

    /** The largest timestamp issued or followed. It must be durable before any data with it leaves the node. */
    public HybridTimestamp highWater() {
        return highWater;
    }
}
