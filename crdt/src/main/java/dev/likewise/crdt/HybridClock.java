package dev.likewise.crdt;

/**
 * A hybrid logical clock (HLC). Its timestamps follow both the wall clock and, up to a maximum drift, the timestamps
 * received from peers. They increase monotonically until the clock is {@linkplain #reset reset}.
 *
 * <p>Not thread-safe: only the shard's thread uses it. Wall time is passed as an argument, so that the simulator can
 * control it.
 *
 * <p>Source: Kulkarni et al., "Logical Physical Clocks", OPODIS 2014, figure 5. The drift limit resembles CockroachDB's
 * maximum clock offset, except that a node ignores the clock of a peer that exceeds it instead of shutting down.
 */
public final class HybridClock {
    /** Timestamps stay monotonic if the wall clock is set back by up to this much, as for a leap second. */
    private static final long SETBACK_MAX_MICROS = 1_000_000;

    private final long maxDriftMicros;
    private HybridTimestamp latest;

    /**
     * @param maxDriftMicros how far ahead of the wall clock this clock may follow peers, at least 0
     * @param latest the persisted upper bound of all timestamps that this clock has issued before
     */
    public HybridClock(long maxDriftMicros, HybridTimestamp latest) {
        if (maxDriftMicros < 0) {
            throw new IllegalArgumentException("max drift: " + maxDriftMicros + " µs (expected: >= 0)");
        }
        this.maxDriftMicros = maxDriftMicros;
        this.latest = latest;
    }

    /**
     * Issues a timestamp greater than {@link #latest}.
     *
     * @param wallMicros the wall clock, in microseconds since the Unix epoch; a negative value counts as 0
     * @throws ArithmeticException if no greater timestamp exists
     * @throws IllegalArgumentException if the wall clock is beyond {@link HybridTimestamp#MAX_MICROS}
     */
    public HybridTimestamp now(long wallMicros) {
        latest = HybridTimestamp.max(HybridTimestamp.ofMicros(Math.max(0, wallMicros)), latest.next());
        return latest;
    }

    /**
     * Advances the clock to a timestamp received from another replica, unless it exceeds {@link #limit}.
     *
     * @return false if it exceeds the limit, which leaves this clock unchanged and suggests that the other one is wrong
     */
    public boolean observe(HybridTimestamp remote, long wallMicros) {
        if (remote.compareTo(limit(wallMicros)) > 0) {
            return false;
        }
        latest = HybridTimestamp.max(latest, remote);
        return true;
    }

    /** Whether this clock is further ahead than drift explains, which means that the wall clock has been set back. */
    public boolean isFarAhead(long wallMicros) {
        return isFarAhead(latest, wallMicros);
    }

    private boolean isFarAhead(HybridTimestamp time, long wallMicros) {
        return time.micros() - limit(wallMicros).micros() > SETBACK_MAX_MICROS;
    }

    /**
     * Sets this clock back to the wall clock. The paper, section 4, likewise resets a clock that has left its bounds.
     *
     * @param wallMicros from 0 to {@link HybridTimestamp#MAX_MICROS}
     * @param announced a timestamp that others rely on; the clock falls below it only if it is far ahead too
     */
    public void reset(long wallMicros, HybridTimestamp announced) {
        HybridTimestamp wall = HybridTimestamp.ofMicros(wallMicros);
        latest = isFarAhead(announced, wallMicros) ? wall : HybridTimestamp.max(wall, announced);
    }

    /** Returns the greatest timestamp that this clock accepts from a session or a peer. */
    public HybridTimestamp limit(long wallMicros) {
        long wall = Math.max(0, wallMicros);
        return maxDriftMicros < HybridTimestamp.MAX_MICROS - wall
                ? HybridTimestamp.ofMicros(wall + maxDriftMicros)
                : HybridTimestamp.ofMicros(HybridTimestamp.MAX_MICROS);
    }

    /** Returns the greatest timestamp issued or observed since the last reset. */
    public HybridTimestamp latest() {
        return latest;
    }
}
