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
 * more than the likes of its own region.
 *
 * <p>The lower bound counts the pairs that no client unlikes and whose like the region has acknowledged. It subtracts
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
        lasting.stream()
                .flatMap(List::stream)
                .map(Entry.Tap::region)
                .distinct()
                .forEach(region -> acknowledged.put(
                        region,
                        new Moments(
                                firstEnds(history, lasting, tap -> tap.region().equals(region)))));
    }

    private static LongStream changing(Observed history, String post, boolean like) {
        return history.taps().entrySet().stream()
                .filter(entry -> entry.getKey().post().equals(post))
                .flatMap(entry -> entry.getValue().stream())
                .filter(tap -> tap.like() == like)
                .filter(tap -> tap.outcome() == Outcome.UNKNOWN || tap.changed() || tap.session())
                .mapToLong(Entry.Tap::begin);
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

    /** The lower bound for a request to {@code region} that lasts from {@code begin} to {@code end}. */
    long least(String region, long begin, long end) {
        Moments own = acknowledged.get(region);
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
