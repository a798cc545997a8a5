package dev.likewise.node.engine;

import dev.likewise.replication.replica.Now;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The machine's clocks. Tests and chaos can shift the wall clock. Safe for all threads. */
public final class SystemClock {
    private final LongSupplier nanos;
    private volatile long offsetMillis;

    public SystemClock() {
        this(System::nanoTime);
    }

    /** @param nanos as {@link System#nanoTime} */
    SystemClock(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** The current time of both clocks. */
    public Now now() {
        return new Now(wallMicros(), ticks());
    }

    /** The wall clock with its offset, in microseconds since the Unix epoch. */
    public long wallMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()) + TimeUnit.MILLISECONDS.toMicros(offsetMillis);
    }

    /** Monotonic milliseconds, independent of the offset. */
    public long ticks() {
        return TimeUnit.NANOSECONDS.toMillis(nanos());
    }

    /** Monotonic nanoseconds, like {@link System#nanoTime}. */
    long nanos() {
        return nanos.getAsLong();
    }

    /** Shifts the wall clock against the machine's. */
    public void setOffsetMillis(long offset) {
        offsetMillis = offset;
    }

    public long offsetMillis() {
        return offsetMillis;
    }
}
