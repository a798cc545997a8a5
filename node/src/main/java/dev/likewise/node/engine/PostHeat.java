package dev.likewise.node.engine;

import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.node.api.HotPosts;
import dev.likewise.replication.replica.Outcome.Reply;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.Commit.RegisterWrite;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Finds the posts with the most taps on this node in the last ten seconds, and the posts with the most likes in the
 * cluster in the last minute, in bounded memory. Safe for all threads.
 *
 * <p>Keeps one summary for each slice of time, by J. Misra and D. Gries, "Finding repeated elements" (1982): at most
 * {@link #COUNTERS_MAX} counters; a post that finds no free counter takes 1 off each. Of n taps in the window, a post
 * shows at most n / (COUNTERS_MAX + 1) too few and never too many, so every post with a larger share is found.
 *
 * <p>A like counts in the slice of its own date, and not in that of its arrival. So old likes from an import, a
 * snapshot or a backlog are no trend, and all nodes put a like into the same slice.
 */
final class PostHeat implements HotPosts {
    static final int COUNTERS_MAX = 1_000;
    private static final long SLICE_MILLIS = 1_000;
    private static final long LIKE_SLICE_MICROS = 5_000_000;
    private static final int LIKE_SLICES_A_MINUTE = 12;
    private static final long NO_SLICE = -1;

    private final LongSupplier ticks;
    private final LongSupplier wallMicros;
    private volatile long startedAt;

    /** The taps of the last ten seconds, by the second of {@link #ticks}. */
    private final Slices taps = new Slices(WINDOW_SECONDS - 1, 0);

    /**
     * The likes by the number of their slice since 1970: two minutes, the running slice, and the next one for clocks that
     * are a little ahead.
     */
    private final Slices likes = new Slices(2 * LIKE_SLICES_A_MINUTE, 1);

    /** The last answer of {@link #trends}, and the second of ticks in which it was made. */
    private record Answered(long second, Trends trends) {}

    private volatile Optional<Answered> answered = Optional.empty();

    /** @param ticks milliseconds that never go back */
    PostHeat(LongSupplier ticks, LongSupplier wallMicros) {
        this.ticks = ticks;
        this.wallMicros = wallMicros;
        this.startedAt = ticks.getAsLong();
    }

    /**
     * Counts one durable step, under one lock.
     *
     * @param replies to the taps that this node received
     * @param writes of any replica; they may make likes or take them back
     */
    void add(Collection<Reply> replies, List<RegisterWrite> writes) {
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

    private void addTaps(Collection<Reply> replies) {
        long second = ticks.getAsLong() / SLICE_MILLIS;
        Summary summary = taps.open(second, second);
        for (Reply reply : replies) {
            if (isTap(reply)) {
                summary.add(reply.tap().key().subject().id());
            }
        }
    }

    private static boolean isTap(Reply reply) {
        return reply.tap().writes()
                && reply.result().kind() != TapResult.Kind.FENCED
                && reply.result().kind() != TapResult.Kind.CLOCK_REFUSED
                && reply.tap().key().subject().relation() == Relation.LIKE;
    }

    private void addLikes(List<RegisterWrite> writes) {
        long now = wallMicros.getAsLong() / LIKE_SLICE_MICROS;
        for (RegisterWrite write : writes) {
            long before = sliceOf(write.before().register(), now);
            long after = sliceOf(write.after().register(), now);
            if (before != after && isLikeOfPost(write.key())) {
                String post = write.key().subject().id();
                if (before != NO_SLICE) {
                    likes.open(before, now).remove(post);
                }
                if (after != NO_SLICE) {
                    likes.open(after, now).add(post);
                }
            }
        }
    }

    /** Begins to count likes again, as after a start. */
    synchronized void forgetLikes() {
        likes.summaries.clear();
        startedAt = ticks.getAsLong();
    }

    private static boolean isLikeOfPost(RegisterKey key) {
        return key.subject().isLikesOfPost() && !key.isBase();
    }

    private long sliceOf(Register like, long now) {
        long slice = like.since().micros() / LIKE_SLICE_MICROS;
        return like.present() && likes.keeps(slice, now) ? slice : NO_SLICE;
    }

    /** Leaves out the running slice of likes, so that both minutes are whole. One answer serves for a second. */
    @Override
    public Trends trends() {
        long millis = ticks.getAsLong();
        Optional<Answered> last = answered.filter(one -> one.second() == millis / SLICE_MILLIS);
        if (last.isPresent()) {
            return last.get().trends();
        }
        long wall = wallMicros.getAsLong();
        long now = wall / LIKE_SLICE_MICROS;
        long first = now - 2 * LIKE_SLICES_A_MINUTE;
        Map<String, Long> before = sum(likes, first, LIKE_SLICES_A_MINUTE);
        Map<String, Long> liked = sum(likes, now - LIKE_SLICES_A_MINUTE, LIKE_SLICES_A_MINUTE);
        Map<String, Long> tapped = sum(taps, millis / SLICE_MILLIS - WINDOW_SECONDS + 1, WINDOW_SECONDS);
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
        answered = Optional.of(new Answered(millis / SLICE_MILLIS, trends));
        return trends;
    }

    private static Stream<String> largest(Map<String, Long> sums, int limit) {
        return sums.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed().thenComparing(Map.Entry::getKey))
                .limit(limit)
                .map(Map.Entry::getKey);
    }

    /** Holds the lock for one slice at a time, because the answers of taps wait for it. */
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

    /** The summaries of a window of time, which extends some slices behind and ahead of the running one. */
    private static final class Slices {
        private final Map<Long, Summary> summaries = new HashMap<>();
        private final int behind;
        private final int ahead;

        Slices(int behind, int ahead) {
            this.behind = behind;
            this.ahead = ahead;
        }

        boolean keeps(long slice, long now) {
            return slice >= now - behind && slice <= now + ahead;
        }

        /** The summary of a slice. A new one evicts those that have left the window. */
        Summary open(long slice, long now) {
            Summary summary = summaries.get(slice);
            if (summary == null) {
                summaries.keySet().removeIf(old -> !keeps(old, now));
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
}
