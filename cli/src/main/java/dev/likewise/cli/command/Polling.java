package dev.likewise.cli.command;

import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Time;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Asks repeatedly, with growing pauses, until the answer is good or the time is over. */
final class Polling {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    private final Time time;
    private final long start;
    private final Duration atMost;

    Polling(Time time, Duration atMost) {
        this.time = time;
        this.start = time.nanos();
        this.atMost = atMost;
    }

    /**
     * The first good answer, or the last one before the time was over. Asks at least once.
     *
     * <p>A node that answered the first time may be away later, and this waits for it. If the first question fails, the
     * URL is probably wrong, and this throws at once.
     */
    <T> T until(Predicate<T> good, Supplier<T> question) {
        Duration pause = FIRST_PAUSE;
        T answer = question.get();
        Failure outage = null;
        while ((outage != null || !good.test(answer)) && waited().compareTo(atMost) < 0) {
            Duration left = atMost.minus(waited());
            time.pause(pause.compareTo(left) < 0 ? pause : left);
            if (Thread.currentThread().isInterrupted()) {
                break;
            }
            pause = pause.multipliedBy(3).dividedBy(2);
            pause = pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE;
            try {
                answer = question.get();
                outage = null;
            } catch (Failure e) {
                if (!e.isTemporary()) {
                    throw e;
                }
                outage = e;
            }
        }
        if (outage != null) {
            throw outage;
        }
        return answer;
    }

    /** The answer of a node that may be busy or away. This repeats the question until the time is over. */
    <T> T patiently(Supplier<T> question, Consumer<Failure> firstFailure) {
        for (boolean first = true; ; first = false) {
            try {
                return question.get();
            } catch (Failure e) {
                if (!e.isTemporary()
                        || waited().compareTo(atMost) >= 0
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                if (first) {
                    firstFailure.accept(e);
                }
                time.pause(first ? FIRST_PAUSE : LONGEST_PAUSE);
            }
        }
    }

    Duration waited() {
        return Duration.ofNanos(time.nanos() - start);
    }

    /** The options of commands that can watch something change. */
    static final class WatchOptions {
        @Option(names = "--watch", description = "Show each change until Ctrl-C.")
        boolean watch;

        @Option(
                names = "--every",
                paramLabel = "TIME",
                defaultValue = "1s",
                description = "How often to look with --watch (default: 1s).")
        Duration every;

        @Option(names = "--for", paramLabel = "TIME", description = "Stop watching after this time.")
        Duration atMost;

        boolean isOn() {
            return watch;
        }

        /** With {@code --watch}, runs {@code look} after each pause until the time is over. */
        void again(Time time, Runnable look) {
            long start = time.nanos();
            while (watch && !isOver(time, start)) {
                time.pause(every);
                look.run();
            }
        }

        private boolean isOver(Time time, long start) {
            return Thread.currentThread().isInterrupted()
                    || (atMost != null && time.nanos() - start >= atMost.toNanos());
        }
    }
}
