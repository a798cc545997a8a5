package dev.likewise.node.feature.trending;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.StepOutcome.WriteReply;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Tracks, in bounded memory, the posts with the most taps on this node in the last ten seconds and those with the most
 * likes in the cluster in the last minute. Thread-safe.
 *
 * <p>Each time slice has a Misra-Gries summary (J. Misra and D. Gries, "Finding repeated elements", 1982) of at most
 * {@link #COUNTERS_MAX} counters; when none is free, a new post decrements all of them. With n taps in the window, a
 * post is undercounted by at most n / (COUNTERS_MAX + 1) and never overcounted, so every post with a larger share is
 * found.
 *
 * <p>A like is counted in the slice of its own date, not of its arrival. Old likes from an import, snapshot or backlog
 * therefore do not form a trend, and all nodes put a like into the same slice.
 */
public final class TrendCounter implements HotPosts {
    static final int COUNTERS_MAX = 1_000;
    private static final long SLICE_MILLIS = 1_000;
    private static final long LIKE_SLICE_MICROS = 5_000_000;
    private static final int LIKE_SLICES_PER_MINUTE = 12;
    private static final long NO_SLICE = -1;

    private final LongSupplier ticks;
    private final LongSupplier wallMicros;
    private volatile long startedAt;

    /** Confined to the group commit. */
    private UserRange lastRange = UserRange.ALL;

    /** The taps of the last ten seconds, in one-second slices of {@link #ticks}. */
    private final Slices taps = new Slices(WINDOW_SECONDS - 1, 0);

    /**
     * The likes, by slice number since the epoch: two minutes, the current slice, and the next one for clocks that are
     * slightly ahead.
     */
    private final Slices likes = new Slices(2 * LIKE_SLICES_PER_MINUTE, 1);

    /** The last result of {@link #trends}, and the second of {@link #ticks} in which it was computed. */
    private record CachedTrends(long second, Trends trends) {}

    private volatile Optional<CachedTrends> cached = Optional.empty();

    /**
     * @param ticks a monotonic clock in milliseconds
     */
    public TrendCounter(LongSupplier ticks, LongSupplier wallMicros) {
        this.ticks = ticks;
        this.wallMicros = wallMicros;
        this.startedAt = ticks.getAsLong();
    }

    /**
     * Counts one durable step, acquiring the lock once.
     *
     * @param replies the replies to the taps that this node received
     * @param writes the writes of any replica, which may add or remove likes
     */
    void add(Collection<WriteReply> replies, List<RegisterWrite> writes) {
        if (replies.isEmpty() && writes.isEmpty()) {
            return;
        }
        synchronized (this) {
            if (!replies.isEmpty()) {
                addTaps(replies);
            }
            if (!writes.isEmpty()) {
                addLikes(writes);
            }
        }
    }

    private void addTaps(Collection<WriteReply> replies) {
        long second = ticks.getAsLong() / SLICE_MILLIS;
        Summary summary = taps.summaryOf(second, second);
        for (WriteReply reply : replies) {
            if (isTap(reply)) {
                summary.add(reply.write().key().subject().id());
            }
        }
    }

    private static boolean isTap(WriteReply reply) {
        return reply.write().writes()
                && !reply.result().kind().isRejection()
                && reply.write().key().subject().relation() == Relation.LIKE;
    }

    private void addLikes(List<RegisterWrite> writes) {
        long now = wallMicros.getAsLong() / LIKE_SLICE_MICROS;
        for (RegisterWrite write : writes) {
            long before = sliceOf(write.before().register(), now);
            long after = sliceOf(write.after().register(), now);
            if (before != after && isLikeOfPost(write.key())) {
                String post = write.key().subject().id();
                if (before != NO_SLICE) {
                    likes.summaryOf(before, now).remove(post);
                }
                if (after != NO_SLICE) {
                    likes.summaryOf(after, now).add(post);
                }
            }
        }
    }

    /** Resets the like counts, as after a restart. */
    synchronized void resetLikes() {
        likes.summaries.clear();
        startedAt = ticks.getAsLong();
    }

    private static boolean isLikeOfPost(RegisterKey key) {
        return key.subject().isLikesOfPost() && !key.isBase();
    }

    private long sliceOf(LwwRegister like, long now) {
        long slice = like.since().micros() / LIKE_SLICE_MICROS;
        return like.present() && likes.contains(slice, now) ? slice : NO_SLICE;
    }

    /** Excludes the current slice of likes, so that both minutes are complete. The result is cached for a second. */
    @Override
    public Trends trends() {
        long millis = ticks.getAsLong();
        Optional<CachedTrends> last = cached.filter(one -> one.second() == millis / SLICE_MILLIS);
        if (last.isPresent()) {
            return last.get().trends();
        }
        long wall = wallMicros.getAsLong();
        long now = wall / LIKE_SLICE_MICROS;
        long first = now - 2 * LIKE_SLICES_PER_MINUTE;
        Map<String, Long> before = sum(likes, first, LIKE_SLICES_PER_MINUTE);
        Map<String, Long> liked = sum(likes, now - LIKE_SLICES_PER_MINUTE, LIKE_SLICES_PER_MINUTE);
        Map<String, Long> tapped = recentTaps(millis);
        Trends trends = new Trends(
                Stream.concat(largest(liked, COUNTERS_MAX), largest(tapped, POSTS_MAX))
                        .distinct()
                        .map(post -> new Trend(
                                post,
                                liked.getOrDefault(post, 0L),
                                before.getOrDefault(post, 0L),
                                (double) tapped.getOrDefault(post, 0L) / WINDOW_SECONDS))
                        .toList(),
                Instant.ofEpochMilli(TimeUnit.MICROSECONDS.toMillis(now * LIKE_SLICE_MICROS)),
                TimeUnit.MILLISECONDS.toMicros(millis - startedAt) >= wall - first * LIKE_SLICE_MICROS);
        cached = Optional.of(new CachedTrends(millis / SLICE_MILLIS, trends));
        return trends;
    }

    /** Avoids ranking the likes, because health checks call this every few seconds. */
    @Override
    public List<Double> highestTapRates(int limit) {
        return recentTaps(ticks.getAsLong()).values().stream()
                .sorted(Comparator.reverseOrder())
                .limit(limit)
                .map(count -> (double) count / WINDOW_SECONDS)
                .toList();
    }

    private Map<String, Long> recentTaps(long millis) {
        return sum(taps, millis / SLICE_MILLIS - WINDOW_SECONDS + 1, WINDOW_SECONDS);
    }

    private static Stream<String> largest(Map<String, Long> sums, int limit) {
        return sums.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed().thenComparing(Map.Entry::getKey))
                .limit(limit)
                .map(Map.Entry::getKey);
    }

    /** Holds the lock for only one slice at a time, because responses to taps wait for it. */
    private Map<String, Long> sum(Slices slices, long first, int length) {
        Map<String, Long> sums = new HashMap<>();
        for (long slice = first; slice < first + length; slice++) {
            synchronized (this) {
                Summary summary = slices.summaries.get(slice);
                if (summary != null) {
                    summary.counts.forEach((post, count) -> sums.merge(post, (long) count[0], Long::sum));
                }
            }
        }
        return sums;
    }

    /** The summaries of a sliding window, which extends some slices behind and ahead of the current one. */
    private static final class Slices {
        private final Map<Long, Summary> summaries = new HashMap<>();
        private final int behind;
        private final int ahead;

        Slices(int behind, int ahead) {
            this.behind = behind;
            this.ahead = ahead;
        }

        boolean contains(long slice, long now) {
            return slice >= now - behind && slice <= now + ahead;
        }

        /** Returns the summary of a slice. Creating one evicts those that have left the window. */
        Summary summaryOf(long slice, long now) {
            Summary summary = summaries.get(slice);
            if (summary == null) {
                summaries.keySet().removeIf(old -> !contains(old, now));
                summary = new Summary();
                summaries.put(slice, summary);
            }
            return summary;
        }
    }

    /** The Misra-Gries summary of one slice. */
    private static final class Summary {
        private final Map<String, int[]> counts = new HashMap<>();

        void add(String post) {
            int[] count = counts.get(post);
            if (count != null) {
                count[0]++;
            } else if (counts.size() < COUNTERS_MAX) {
                counts.put(post, new int[] {1});
            } else {
                counts.values().removeIf(other -> --other[0] == 0);
            }
        }

        void remove(String post) {
            counts.computeIfPresent(post, (same, count) -> --count[0] == 0 ? null : count);
        }
    }

    /**
     * Counts a durable step. Only the group commit may call this.
     *
     * @param range the users of this node's cell; gateways sum the cells, so each like must be counted in only one
     */
    public void stepDurable(StepOutcome outcome, UserRange range) {
        if (!range.equals(lastRange)) {
            // Both halves of a split have counted all earlier likes, so their sum would double the trend.
            lastRange = range;
            resetLikes();
        }
        List<RegisterWrite> writes = outcome.commit().map(Commit::registers).orElse(List.of());
        add(
                outcome.replies(),
                range.isAll()
                        ? writes
                        : writes.stream()
                                .filter(write -> range.contains(write.key()))
                                .toList());
    }
}
