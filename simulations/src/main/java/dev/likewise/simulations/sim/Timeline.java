package dev.likewise.simulations.sim;

import dev.likewise.replication.replica.Now;
import java.util.PriorityQueue;

/**
 * Virtual time: planned actions, in order. Two actions of the same moment run in the order in which they were planned.
 */
final class Timeline {
    private record Entry(long at, long order, Runnable action) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
        }
    }

    private final PriorityQueue<Entry> planned = new PriorityQueue<>();
    private long now;
    private long order;

    /** Microseconds since the schedule began. */
    long now() {
        return now;
    }

    /** Milliseconds since the schedule began. */
    long millis() {
        return now / 1_000;
    }

    void after(long micros, Runnable action) {
        planned.add(new Entry(now + Math.max(0, micros), order++, action));
    }

    void afterMillis(long millis, Runnable action) {
        after(1_000 * millis, action);
    }

    /** Runs all actions up to a moment, which is the present afterwards. */
    void runUntil(long micros) {
        while (!planned.isEmpty() && planned.peek().at() <= micros) {
            Entry next = planned.poll();
            now = next.at();
            next.action().run();
        }
        now = Math.max(now, micros);
    }

    /** The number of actions planned so far. */
    long count() {
        return order;
    }

    /** The clocks of one node: a wall clock that may be wrong and may jump, and ticks that only go forward. */
    static final class Clock {
        /** What a wall clock without skew shows when a schedule begins: a moment in 2025. */
        static final long START_MICROS = 1_750_000_000_000_000L;

        private final Timeline time;
        private final long ticksOffset;
        private long skewMicros;

        Clock(Timeline time, long skewMicros, long ticksOffset) {
            this.time = time;
            this.skewMicros = skewMicros;
            this.ticksOffset = ticksOffset;
        }

        Now now() {
            return new Now(wallMicros(), time.millis() + ticksOffset);
        }

        long wallMicros() {
            return START_MICROS + time.now() + skewMicros;
        }

        long skewMicros() {
            return skewMicros;
        }

        void setSkew(long micros) {
            skewMicros = micros;
        }
    }
}
