package dev.likewise.node.gateway;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Which counts a reader may see while taps go on. All times are {@link System#nanoTime}. Not thread-safe.
 *
 * <p>A count must have each tap that was answered a <i>lag</i> before the read began. The lag covers the gateway's cache
 * and the way between regions. The count may have any later tap that was sent before the read ended. Each such like may
 * add 1, and each such unlike may take 1. So a post without recent taps has exactly one right count.
 */
final class Bounds {
    /** A tap with its answer. The next tap of the same user on the same post is sent after this answer. */
    record Tap(String user, String post, boolean like, long sent, long answered) {}

    /** A count that was read. */
    record Reading(String by, String post, long count, long began, long ended) {
        Reading plus(long more) {
            return new Reading(by, post, count + more, began, ended);
        }
    }

    /** @param change what the tap adds to the count: -1, 0 or 1 */
    private record Step(Tap tap, int change) {}

    private final Map<String, List<Step>> steps = new HashMap<>();
    private final long settled;

    /**
     * @param taps those of one user on one post in their order
     * @param settled a time at which all nodes had all earlier taps
     */
    Bounds(Iterable<Tap> taps, long settled) {
        this.settled = settled;
        Map<List<String>, Boolean> liked = new HashMap<>();
        for (Tap tap : taps) {
            boolean before = Boolean.TRUE.equals(liked.put(List.of(tap.user(), tap.post()), tap.like()));
            steps.computeIfAbsent(tap.post(), post -> new ArrayList<>())
                    .add(new Step(tap, Boolean.compare(tap.like(), before)));
        }
    }

    boolean allows(Reading reading, Duration lag) {
        long sure = reading.began() - lag.toNanos();
        long least = 0;
        long most = 0;
        for (Step step : steps.getOrDefault(reading.post(), List.of())) {
            Tap tap = step.tap();
            if (tap.answered() - sure < 0 || tap.answered() - settled < 0) {
                least += step.change();
                most += step.change();
            } else if (tap.sent() - reading.ended() < 0) {
                least -= tap.like() ? 0 : 1;
                most += tap.like() ? 1 : 0;
            }
        }
        return least <= reading.count() && reading.count() <= most;
    }

    /** The count of each post after all taps. */
    Map<String, Long> atTheEnd() {
        Map<String, Long> counts = new HashMap<>();
        steps.keySet().forEach(post -> counts.put(post, count(post, tap -> true)));
        return counts;
    }

    /** What some taps add to a post's count. */
    long count(String post, Predicate<Tap> which) {
        return steps.getOrDefault(post, List.of()).stream()
                .filter(step -> which.test(step.tap()))
                .mapToLong(Step::change)
                .sum();
    }
}
