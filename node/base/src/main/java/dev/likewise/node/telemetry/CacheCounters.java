package dev.likewise.node.telemetry;

import java.util.concurrent.atomic.LongAdder;

/** Hits and misses of a cache. */
public final class CacheCounters {
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();

    public void count(boolean hit) {
        (hit ? hits : misses).increment();
    }

    public long hits() {
        return hits.sum();
    }

    public long misses() {
        return misses.sum();
    }
}
