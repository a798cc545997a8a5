package dev.likewise.cli;

import dev.likewise.cli.shell.Time;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that only pauses advance. They return immediately, so the speed of the machine has no effect on it. */
public final class SkippingTime implements Time {
    private final AtomicLong skipped = new AtomicLong();

    @Override
    public long nanos() {
        return skipped.get();
    }

    @Override
    public void pause(Duration duration) {
        skipped.addAndGet(duration.toNanos());
    }
}
