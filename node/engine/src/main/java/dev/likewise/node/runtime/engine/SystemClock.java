package dev.likewise.node.runtime.engine;

import dev.likewise.replication.replica.Now;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The machine's wall clock and monotonic clock. Tests and fault injection can offset the wall clock. Thread-safe. */
public final class SystemClock {
    private final LongSupplier nanos;
    private volatile long offsetMillis;

    public SystemClock() {
        this(System::nanoTime);
    }

    /**
     * @param nanos a replacement for {@link System#nanoTime}
     */
    SystemClock(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Returns the current time of both clocks. */
    public Now now() {
        return new Now(wallMicros(), ticks());
    }

    /** Returns the wall-clock time including the offset, in microseconds since the Unix epoch. */
    public long wallMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()) + TimeUnit.MILLISECONDS.toMicros(offsetMillis);
    }

    /** Returns the monotonic time in milliseconds, which the offset does not affect. */
    public long ticks() {
        return TimeUnit.NANOSECONDS.toMillis(nanos());
    }

    /** Returns the monotonic time in nanoseconds, like {@link System#nanoTime}. */
    long nanos() {
        return nanos.getAsLong();
    }

    /** Sets the offset of the wall clock from the machine's clock. */
    public void setOffsetMillis(long offset) {
        offsetMillis = offset;
    }

    public long offsetMillis() {
        return offsetMillis;
    }
}
