package dev.likewise.simulations.chaos.check;

import dev.likewise.simulations.chaos.check.Entry.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * The bounds of a post's count over time.
 *
 * <p>The upper bound counts each like that has begun, unless its answer says that it changed nothing. It counts likes
 * and not users: two regions that have not heard of each other both count the same user for a while. No column holds
 * more than the likes of its own region. A tap that may have failed over counts once for each node of its region.
 *
 * <p>The lower bound counts the pairs that no client unlikes and whose like the node is known to have. It subtracts
 * each unlike of another pair that has begun, because an unlike may arrive before the like that it takes back.
 */
final class PossibleCounts {
    private final Moments likes;
    private final Moments unlikes;
    private final Moments everywhere;
    private final Map<String, Moments> acknowledged = new HashMap<>();

    PossibleCounts(Observed history, String post) {
        likes = new Moments(changing(history, post, true));
        unlikes = new Moments(changing(history, post, false));
        List<List<Entry.Tap>> lasting = history.onlyLiked(post);
        everywhere = new Moments(firstEnds(history, lasting, tap -> true));
        for (String node : history.nodes()) {
            acknowledged.put(node, new Moments(firstEnds(history, lasting, tap -> isCountedAt(history, tap, node))));
        }
    }

    /**
     * A sibling's like counts only if it is the pair's only tap. Otherwise the column of another region may hold the
     * like, and this node may lack that column.
     */
    private static boolean isCountedAt(Observed history, Entry.Tap tap, String node) {
        return history.isTakenBy(tap, node)
                || (history.regionOf(tap.node()).contains(node)
                        && history.isOnWholeRegion(tap)
                        && history.taps()
                                        .get(new Observed.Pair(tap.post(), tap.user()))
                                        .size()
                                == 1);
    }

    private static LongStream changing(Observed history, String post, boolean like) {
        return history.taps().entrySet().stream()
                .filter(entry -> entry.getKey().post().equals(post))
                .flatMap(entry -> entry.getValue().stream())
                .filter(tap -> tap.like() == like)
                .flatMapToLong(tap -> LongStream.generate(tap::begin).limit(columnsMoved(history, tap)));
    }

    /** How many columns a tap has moved at most. */
    private static int columnsMoved(Observed history, Entry.Tap tap) {
        if (history.mayBeTakenTwice(tap)) {
            return history.regionOf(tap.node()).size();
        }
        return tap.outcome() == Outcome.UNKNOWN || tap.changed() || tap.session() ? 1 : 0;
    }

    private static LongStream firstEnds(Observed history, List<List<Entry.Tap>> pairs, Predicate<Entry.Tap> which) {
        return pairs.stream()
                .map(taps -> taps.stream()
                        .filter(which)
                        .filter(history::isPromised)
                        .map(Entry.Tap::end)
                        .min(Long::compare)
                        .orElse(null))
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue);
    }

    /** The upper bound for an answer that arrives at {@code end}. */
    long most(long end) {
        return likes.before(end);
    }

    /** The lower bound for a request that {@code node} serves, and that lasts from {@code begin} to {@code end}. */
    long least(String node, long begin, long end) {
        Moments own = acknowledged.get(node);
        return atLeast(own == null ? 0 : own.before(begin), end);
    }

    /** The lower bound for an answer that claims to include the taps of all regions up to {@code asOf}. */
    long leastAsOf(long asOf, long end) {
        return atLeast(everywhere.before(asOf), end);
    }

    private long atLeast(long promised, long end) {
        return Math.max(0, promised - unlikes.before(end));
    }

    /** Sorted times of a run. */
    private static final class Moments {
        private final long[] sorted;

        Moments(LongStream moments) {
            sorted = moments.sorted().toArray();
        }

        /** The number of times before {@code moment}. */
        long before(long moment) {
            int low = 0;
            int high = sorted.length;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (sorted[middle] < moment) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }
    }
}
