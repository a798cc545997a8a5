package dev.likewise.simulations.replay;

import dev.likewise.cli.client.Rejected;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Time;
import dev.likewise.client.NodeClient;
import dev.likewise.client.NodeResponse;
import dev.likewise.client.Tap;
import dev.likewise.client.TapResult;
import dev.likewise.simulations.replay.Trace.Pair;
import dev.likewise.simulations.replay.Trace.RecordedTap;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/**
 * Replays a trace on concurrent lanes. Each user belongs to one lane, which keeps that user's taps in order.
 *
 * <p>A failed tap is retried on the next node, with a backoff after each round. This is safe because taps are
 * idempotent.
 */
final class Player {
    private static final Duration BACKOFF_FIRST = Duration.ofMillis(50);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(2);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(60);
    private static final long AVOID_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Trace trace;
    private final PlayOptions options;
    private final List<NodeClient> nodes;

    /** By node: until when to avoid it because it was unreachable, in {@link Time#nanos}. */
    private final AtomicLongArray avoidUntil;

    private final Time time;
    private final AtomicLong begun = new AtomicLong();
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder retries = new LongAdder();
    private final LongAdder failovers = new LongAdder();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private long start;

    Player(Trace trace, List<NodeClient> nodes, PlayOptions options, Time time) {
        this.trace = trace;
        this.options = options;
        this.nodes = nodes;
        this.avoidUntil = new AtomicLongArray(nodes.size());
        this.time = time;
    }

    /**
     * Replays all taps and returns when the last is acknowledged.
     *
     * @param watcher runs about five times per second on the caller's thread
     * @throws Failure if a node rejects a tap permanently, or no node accepts it in time
     */
    ReplayTotals play(Runnable watcher) {
        start = time.nanos();
        for (int node = 0; node < nodes.size(); node++) {
            avoidUntil.set(node, start);
        }
        ExecutorService lanes = Executors.newCachedThreadPool();
        trace.taps().stream()
                .collect(Collectors.groupingBy(tap -> Math.floorMod(tap.user().hashCode(), options.concurrency())))
                .values()
                .forEach(lane -> lanes.execute(() -> playLane(lane)));
        lanes.shutdown();
        try {
            while (!lanes.awaitTermination(200, TimeUnit.MILLISECONDS)) {
                watcher.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure(ExitCode.BUG, "interrupted", e);
        }
        rethrow(failure.get());
        return totals();
    }

    /** The totals so far. */
    ReplayTotals totals() {
        return new ReplayTotals(
                acknowledged.sum(), retries.sum(), failovers.sum(), Duration.ofNanos(time.nanos() - start));
    }

    private void playLane(List<RecordedTap> lane) {
        Sessions sessions = new Sessions();
        try {
            for (int i = 0; i < lane.size() && failure.get() == null; i++) {
                pace();
                send(lane.get(i), sessions);
            }
        } catch (RuntimeException | Error e) {
            failure.compareAndSet(null, e);
        }
    }

    private void pace() {
        if (options.tapsPerSecond() > 0) {
            long due = start + (long) (begun.getAndIncrement() * 1e9 / options.tapsPerSecond());
            long left = due - time.nanos();
            if (left > 0) {
                time.pause(Duration.ofNanos(left));
            }
        }
    }

    private void send(RecordedTap tap, Sessions sessions) {
        int preferred =
                options.spread().choose(options.seed(), tap.line(), tap.user().hashCode(), nodes.size());
        long end = time.nanos() + RETRY_TIMEOUT.toNanos();
        for (int attempt = 0; failure.get() == null; attempt++) {
            int node = atOrAfter(preferred + attempt);
            try {
                NodeResponse<TapResult> response = nodes.get(node)
                        .as(tap.user(), sessions.of(tap))
                        .tap(tap.like() ? Tap.like(tap.post()) : Tap.unlike(tap.post()));
                sessions.responded(tap, response.session());
                acknowledged.increment();
                if (node != preferred) {
                    failovers.increment();
                }
                return;
            } catch (Unreachable e) {
                avoidUntil.set(node, time.nanos() + AVOID_NANOS);
                beforeNext(tap, attempt, Duration.ZERO, end, e);
            } catch (Rejected e) {
                if (!e.isTemporary()) {
                    throw atLine(tap, e);
                }
                beforeNext(tap, attempt, e.retryAfter(), end, e);
            }
        }
    }

    /** Returns the next node in cyclic order that is not being avoided, or the given node if all are. */
    private int atOrAfter(int node) {
        long now = time.nanos();
        for (int i = 0; i < nodes.size(); i++) {
            int candidate = (node + i) % nodes.size();
            if (avoidUntil.get(candidate) - now <= 0) {
                return candidate;
            }
        }
        return node % nodes.size();
    }

    private void beforeNext(RecordedTap tap, int attempt, Duration retryAfter, long end, Failure last) {
        if (time.nanos() - end >= 0) {
            throw atLine(tap, last);
        }
        retries.increment();
        if ((attempt + 1) % nodes.size() == 0) {
            int round = (attempt + 1) / nodes.size();
            Duration backoff = BACKOFF_FIRST.multipliedBy(1L << Math.min(round - 1, 10));
            time.pause(shorter(backoff.compareTo(retryAfter) > 0 ? backoff : retryAfter, BACKOFF_MAX));
        }
    }

    private static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    private Failure atLine(RecordedTap tap, Failure e) {
        return new Failure(e.exitCode(), "line " + tap.line() + " was not accepted: " + e.getMessage(), e);
    }

    private static void rethrow(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        if (failure instanceof RuntimeException exception) {
            throw exception;
        }
    }

    /**
     * How a trace is replayed.
     *
     * @param spread selects the first node to try for a tap
     * @param seed the seed for {@link Spread#RANDOM} and {@link Spread#USER}
     * @param concurrency the maximum number of taps in flight, at least 1
     * @param tapsPerSecond 0 for as fast as the nodes respond
     */
    record PlayOptions(Spread spread, long seed, int concurrency, double tapsPerSecond) {}

    /**
     * The totals of a replay.
     *
     * @param taps acknowledged taps
     * @param retries failed attempts
     * @param failovers taps accepted by a node other than the first choice
     */
    record ReplayTotals(long taps, long retries, long failovers, Duration time) {
        /** Taps per second. */
        double rate() {
            return taps / Math.max(time.toNanos() / 1e9, 1e-9);
        }
    }

    /** Chooses the first node to try for a tap. */
    enum Spread {
        /** A random node, so one user's taps reach all regions. */
        RANDOM,
        /** One fixed node for each user. */
        USER,
        /** Always the first node. */
        FIRST;

        private static final long GOLDEN = 0x9E3779B97F4A7C15L;

        /** Depends only on the arguments, so a seed reproduces a run regardless of thread scheduling. */
        int choose(long seed, int tap, int user, int nodes) {
            long key = this == USER ? user : tap;
            long random = new SplittableRandom(seed + (key - 1) * GOLDEN).nextLong();
            return this == FIRST ? 0 : (int) Long.remainderUnsigned(random, nodes);
        }
    }

    /**
     * The session tokens of the users of one lane.
     *
     * <p>A token remembers only a user's last 16 taps, so a repeated tap on a post carries the token from the earlier
     * tap on that post. The later tap then gets the later version, regardless of clock skew between nodes.
     */
    static final class Sessions {
        private final Map<String, String> ofUser = new HashMap<>();
        private final Map<Pair, String> ofPair = new HashMap<>();

        Optional<String> of(RecordedTap tap) {
            return Optional.ofNullable(ofPair.getOrDefault(tap.pair(), ofUser.get(tap.user())));
        }

        void responded(RecordedTap tap, Optional<String> session) {
            session.ifPresent(token -> {
                ofUser.put(tap.user(), token);
                ofPair.put(tap.pair(), token);
            });
        }
    }
}
