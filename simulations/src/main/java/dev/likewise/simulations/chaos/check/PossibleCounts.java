package dev.likewise.simulations.chaos.check;

import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * The bounds of a post's count over time.
 *
 * <p>The upper bound counts each like that has started, unless its response shows that it changed nothing. It counts
 * likes rather than users, because two regions temporarily both count the same user until they have exchanged deltas.
 * No counter entry exceeds the likes of its own region. A tap that may have failed over counts once for each node of
 * its region, or behind a gateway once for each region.
 *
 * <p>The lower bound counts the pairs that no client unlikes and whose like the node is known to have. It subtracts
 * each started unlike of another pair, because an unlike may arrive before the like that it reverses. A gateway
 * may read from any node of a cell, so it is known to have only the likes that its {@code as_of} covers.
 */
final class PossibleCounts {
    private final SortedTimes likes;
    private final SortedTimes unlikes;
    private final SortedTimes everywhere;
    private final Map<String, SortedTimes> acknowledged = new HashMap<>();

    PossibleCounts(IndexedHistory history, String post) {
        likes = new SortedTimes(changing(history, post, true));
        unlikes = new SortedTimes(changing(history, post, false));
        List<List<HistoryEvent.Tap>> neverUnliked = history.onlyLiked(post);
        everywhere = new SortedTimes(firstEnds(history, neverUnliked, tap -> true));
        for (String node : history.hasCells() ? List.<String>of() : history.nodes()) {
            acknowledged.put(
                    node, new SortedTimes(firstEnds(history, neverUnliked, tap -> isCountedAt(history, tap, node))));
        }
    }

    /**
     * A sibling's like counts only if it is the pair's only tap. Otherwise the counter entry of another region may hold
     * the like, and this node may lack that entry.
     */
    private static boolean isCountedAt(IndexedHistory history, HistoryEvent.Tap tap, String node) {
        return history.isExecutedBy(tap, node)
                || (history.regionOf(tap.node()).contains(node)
                        && history.isOnWholeRegion(tap)
                        && history.taps()
                                        .get(new IndexedHistory.Pair(tap.post(), tap.user()))
                                        .size()
                                == 1);
    }

    private static LongStream changing(IndexedHistory history, String post, boolean like) {
        return history.taps().entrySet().stream()
                .filter(entry -> entry.getKey().post().equals(post))
                .flatMap(entry -> entry.getValue().stream())
                .filter(tap -> tap.like() == like)
                .flatMapToLong(tap -> LongStream.generate(tap::begin).limit(entriesChanged(history, tap)));
    }

    /** Returns the maximum number of counter entries that a tap has changed. */
    private static int entriesChanged(IndexedHistory history, HistoryEvent.Tap tap) {
        if (history.mayBeExecutedTwice(tap)) {
            return (history.hasCells() ? history.nodes() : history.regionOf(tap.node())).size();
        }
        return tap.outcome() == OperationResult.UNKNOWN || tap.changed() || tap.session() ? 1 : 0;
    }

    private static LongStream firstEnds(
            IndexedHistory history, List<List<HistoryEvent.Tap>> pairs, Predicate<HistoryEvent.Tap> which) {
        return pairs.stream()
                .map(taps -> taps.stream()
                        .filter(which)
                        .filter(history::isGuaranteed)
                        .map(HistoryEvent.Tap::end)
                        .min(Long::compare)
                        .orElse(null))
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue);
    }

    /** Returns the upper bound for a response that arrives at {@code end}. */
    long upperBound(long end) {
        return likes.before(end);
    }

    /** Returns the lower bound for a request that {@code node} serves between {@code begin} and {@code end}. */
    long lowerBound(String node, long begin, long end) {
        SortedTimes own = acknowledged.get(node);
        return atLeast(own == null ? 0 : own.before(begin), end);
    }

    /** Returns the lower bound for a response that claims to include the taps of all regions up to {@code asOf}. */
    long lowerBoundAsOf(long asOf, long end) {
        return atLeast(everywhere.before(asOf), end);
    }

    private long atLeast(long guaranteed, long end) {
        return Math.max(0, guaranteed - unlikes.before(end));
    }

    /** Sorted times of a run. */
    private static final class SortedTimes {
        private final long[] sorted;

        SortedTimes(LongStream times) {
            sorted = times.sorted().toArray();
        }

        /** Returns the number of times before {@code moment}. */
        long before(long time) {
            int low = 0;
            int high = sorted.length;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (sorted[middle] < time) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }
    }
}
