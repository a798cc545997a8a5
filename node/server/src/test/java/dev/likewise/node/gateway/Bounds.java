package dev.likewise.node.gateway;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Computes the range of counts that a reader may see during concurrent taps. All times are {@link System#nanoTime}. Not
 * thread-safe.
 *
 * <p>A count must include every tap that was acknowledged at least one <i>lag</i> before the read began, where the lag
 * covers the gateway's cache and replication between regions. It may include any later tap that was sent before the
 * read ended: each such like may add 1, and each such unlike may subtract 1. A post without recent taps therefore has
 * exactly one correct count.
 */
final class Bounds {
    /** An acknowledged tap. The same user's next tap on the same post is sent only after this response. */
    record Tap(String user, String post, boolean like, long sent, long responded) {}

    /** A count that was read. */
    record Sample(String by, String post, long count, long began, long ended) {
        Sample plus(long more) {
            return new Sample(by, post, count + more, began, ended);
        }
    }

    /**
     * @param change the tap's effect on the count: -1, 0 or 1
     */
    private record Step(Tap tap, int change) {}

    private final Map<String, List<Step>> steps = new HashMap<>();
    private final long settled;

    /**
     * @param taps the taps of one user on one post, in order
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

    boolean allows(Sample sample, Duration lag) {
        long sure = sample.began() - lag.toNanos();
        long least = 0;
        long most = 0;
        for (Step step : steps.getOrDefault(sample.post(), List.of())) {
            Tap tap = step.tap();
            if (tap.responded() - sure < 0 || tap.responded() - settled < 0) {
                least += step.change();
                most += step.change();
            } else if (tap.sent() - sample.ended() < 0) {
                least -= tap.like() ? 0 : 1;
                most += tap.like() ? 1 : 0;
            }
        }
        return least <= sample.count() && sample.count() <= most;
    }

    /** The count of each post after all taps. */
    Map<String, Long> atTheEnd() {
        Map<String, Long> counts = new HashMap<>();
        steps.keySet().forEach(post -> counts.put(post, count(post, tap -> true)));
        return counts;
    }

    /** The effect of some taps on a post's count. */
    long count(String post, Predicate<Tap> which) {
        return steps.getOrDefault(post, List.of()).stream()
                .filter(step -> which.test(step.tap()))
                .mapToLong(Step::change)
                .sum();
    }
}
