package dev.likewise.node.engine;

import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.node.api.HotPosts;
import dev.likewise.node.api.HotPosts.HotPost;
import dev.likewise.replication.replica.Outcome.Reply;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.Commit.RegisterWrite;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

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

    private record Slice(long second, Map<String, int[]> counts) {}

    private final LongSupplier ticks;
    private final Deque<Slice> slices = new ArrayDeque<>();
    private final LongSupplier wallMicros;
    private volatile long startedAt;

    /** The likes of the last two minutes, by the number of their slice since 1970. */
    private final NavigableMap<Long, Map<String, int[]>> likes = new TreeMap<>();

    /** The last answer of {@link #trends}, and the second of ticks in which it was made. */
    private record Answered(long second, Trends trends) {}

    private volatile Optional<Answered> answered = Optional.empty();

    /** @param ticks milliseconds that never go back */
    PostHeat(LongSupplier ticks, LongSupplier wallMicros) {
        this.ticks = ticks;
        this.wallMicros = wallMicros;
        this.startedAt = ticks.getAsLong();
    }

    /** Counts the taps among these replies, under one lock. */
    synchronized void add(Collection<Reply> replies) {
        if (replies.isEmpty()) {
            return;
        }
        Map<String, int[]> counts = slice().counts();
        for (Reply reply : replies) {
            if (isTap(reply)) {
                add(counts, reply.tap().key().subject().id());
            }
        }
    }

    private static boolean isTap(Reply reply) {
        return reply.tap().writes()
                && reply.result().kind() != TapResult.Kind.FENCED
                && reply.result().kind() != TapResult.Kind.CLOCK_REFUSED
                && reply.tap().key().subject().relation() == Relation.LIKE;
    }

    private static void add(Map<String, int[]> counts, String post) {
        int[] count = counts.get(post);
        if (count != null) {
            count[0]++;
        } else if (counts.size() < COUNTERS_MAX) {
            counts.put(post, new int[] {1});
        } else {
            counts.values().removeIf(other -> --other[0] == 0);
        }
    }

    private Slice slice() {
        long second = forgetOld();
        Slice last = slices.peekLast();
        if (last == null || last.second() != second) {
            last = new Slice(second, new HashMap<>());
            slices.addLast(last);
        }
        return last;
    }

    private long forgetOld() {
        long second = ticks.getAsLong() / SLICE_MILLIS;
        while (!slices.isEmpty() && slices.getFirst().second() <= second - WINDOW_SECONDS) {
            slices.removeFirst();
        }
        return second;
    }

    /** The hottest posts first; equal ones in the order of their ids. */
    @Override
    public List<HotPost> top(int n) {
        Map<String, Long> sums = new HashMap<>();
        synchronized (this) {
            forgetOld();
            slices.forEach(slice ->
                    slice.counts().forEach((post, count) -> sums.merge(post, (long) count[0], Long::sum)));
        }
        return sums.entrySet().stream()
                .map(sum -> new HotPost(sum.getKey(), (double) sum.getValue() / WINDOW_SECONDS))
                .sorted(Comparator.comparingDouble(HotPost::tapsPerSecond)
                        .reversed()
                        .thenComparing(HotPost::post))
                .limit(n)
                .toList();
    }

    /** Counts the likes that these writes make or take back, whichever replica took them. */
    synchronized void addLikes(List<RegisterWrite> writes) {
        if (writes.isEmpty()) {
            return;
        }
        long now = wallMicros.getAsLong() / LIKE_SLICE_MICROS;
        for (RegisterWrite write : writes) {
            long before = sliceOf(write.before().register(), now);
            long after = sliceOf(write.after().register(), now);
            if (before != after && isLikeOfPost(write.key())) {
                String post = write.key().subject().id();
                Map<String, int[]> counted = before == NO_SLICE ? null : likes.get(before);
                if (counted != null) {
                    counted.computeIfPresent(post, (same, count) -> --count[0] == 0 ? null : count);
                }
                if (after != NO_SLICE) {
                    add(likesOf(after, now), post);
                }
            }
        }
    }

    /** Begins to count likes again, as after a start. */
    synchronized void forgetLikes() {
        likes.clear();
        startedAt = ticks.getAsLong();
    }

    private static boolean isLikeOfPost(RegisterKey key) {
        return key.subject().isLikesOfPost() && !key.isBase();
    }

    private static long sliceOf(Register like, long now) {
        long slice = like.since().micros() / LIKE_SLICE_MICROS;
        return like.present() && isKept(slice, now) ? slice : NO_SLICE;
    }

    /** Two minutes, the running slice, and the next one for clocks that are a little ahead. */
    private static boolean isKept(long slice, long now) {
        return slice >= now - 2 * LIKE_SLICES_A_MINUTE && slice <= now + 1;
    }

    private Map<String, int[]> likesOf(long slice, long now) {
        Map<String, int[]> counts = likes.get(slice);
        if (counts == null) {
            likes.keySet().removeIf(old -> !isKept(old, now));
            counts = new HashMap<>();
            likes.put(slice, counts);
        }
        return counts;
    }

    /** Leaves out the running slice, so that both minutes are whole. One answer serves for a second. */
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
        Map<String, Long> before = minuteFrom(first);
        List<Trend> posts = new ArrayList<>();
        minuteFrom(now - LIKE_SLICES_A_MINUTE)
                .forEach((post, count) -> posts.add(new Trend(post, count, before.getOrDefault(post, 0L))));
        posts.sort(Comparator.comparingLong(Trend::likes).reversed().thenComparing(Trend::post));
        Trends trends = new Trends(
                posts.stream().limit(COUNTERS_MAX).toList(),
                Instant.ofEpochMilli(TimeUnit.MICROSECONDS.toMillis(now * LIKE_SLICE_MICROS)),
                TimeUnit.MILLISECONDS.toMicros(millis - startedAt) >= wall - first * LIKE_SLICE_MICROS);
        answered = Optional.of(new Answered(millis / SLICE_MILLIS, trends));
        return trends;
    }

    /** Holds the lock for one slice at a time, because the answers of taps wait for it. */
    private Map<String, Long> minuteFrom(long first) {
        Map<String, Long> sums = new HashMap<>();
        for (long slice = first; slice < first + LIKE_SLICES_A_MINUTE; slice++) {
            synchronized (this) {
                likes.getOrDefault(slice, Map.of())
                        .forEach((post, count) -> sums.merge(post, (long) count[0], Long::sum));
            }
        }
        return sums;
    }
}
