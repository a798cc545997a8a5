package dev.likewise.node.engine;

import dev.likewise.crdt.Relation;
import dev.likewise.node.api.HotPosts;
import dev.likewise.node.api.HotPosts.HotPost;
import dev.likewise.replication.replica.Outcome.Reply;
import dev.likewise.replication.replica.Outcome.TapResult;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Finds the posts with the most taps in the last ten seconds, in bounded memory. Safe for all threads.
 *
 * <p>Keeps one summary a second by J. Misra and D. Gries, "Finding repeated elements" (1982): at most
 * {@link #COUNTERS_MAX} counters; a post that finds no free counter takes 1 off each. Of n taps in the window, a post
 * shows at most n / (COUNTERS_MAX + 1) too few and never too many, so every post with a larger share is found.
 */
final class PostHeat implements HotPosts {
    static final int COUNTERS_MAX = 1_000;
    private static final long SLICE_MILLIS = 1_000;

    private record Slice(long second, Map<String, int[]> counts) {}

    private final LongSupplier ticks;
    private final Deque<Slice> slices = new ArrayDeque<>();

    /** @param ticks milliseconds that never go back */
    PostHeat(LongSupplier ticks) {
        this.ticks = ticks;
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
}
