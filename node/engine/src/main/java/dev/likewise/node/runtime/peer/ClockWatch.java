package dev.likewise.node.runtime.peer;

import dev.likewise.node.api.NodeView.PeerStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Compares this node's wall clock with those of its connected peers. Only a majority can establish that the local clock
 * is wrong; with a single peer there is no majority, so both nodes warn and continue.
 *
 * <p>The nodes of a region usually share a time source and drift together, so each region has one vote. Otherwise two
 * regions of two nodes would outvote each other, and no node would accept writes. Siblings vote individually only when
 * the clocks in this node's own region disagree.
 *
 * <p>Source: Marzullo's majority of agreeing clocks, as in NTP, RFC 5905, section 11.2.1; reduced to "more peers agree
 * with each other than with this node".
 */
final class ClockWatch {
    private static final double SKEW_THRESHOLD = 0.8;
    /** The fraction of the limit below which a clock is trusted again. Lower than {@link #SKEW_THRESHOLD} to prevent flapping. */
    private static final double RECOVERY_THRESHOLD = 0.6;

    private static final double AGREEMENT_TOLERANCE = 0.2;
    private static final double MICROS_PER_MILLI = 1e3;

    /** The result of a comparison. */
    enum Verdict {
        /** No peer disagrees. */
        RIGHT,
        /** Some clock is wrong, but not necessarily this one. */
        SUSPECT,
        /** More peers agree with each other than with this node, so its stamps would wrongly win or lose conflicts. */
        WRONG
    }

    /** The verdict and a message for the operator, which is empty for {@link Verdict#RIGHT}. */
    record Assessment(Verdict verdict, String message) {}

    private record Clock(String peer, String region, long offsetMicros, long errorMicros) {}

    private final String region;
    private final long limitMicros;

    /**
     * @param region this node's region
     * @param limitMicros the setting {@code max-clock-drift}
     */
    ClockWatch(String region, long limitMicros) {
        this.region = region;
        this.limitMicros = limitMicros;
    }

    /**
     * Evaluates the clock using the links that are up and have a measured round-trip time.
     *
     * @param before the previous verdict
     */
    Assessment evaluate(Collection<PeerStatus> peers, Verdict before) {
        double limit = (before == Verdict.RIGHT ? SKEW_THRESHOLD : RECOVERY_THRESHOLD) * limitMicros;
        List<Clock> clocks = peers.stream()
                .filter(peer -> peer.state().equals("up") && peer.roundTripMicros() >= 0)
                .map(peer ->
                        new Clock(peer.replica(), peer.region(), peer.clockOffsetMicros(), peer.roundTripMicros() / 2))
                .sorted(Comparator.comparingLong(Clock::offsetMicros))
                .toList();
        List<Clock> off = clocks.stream()
                .filter(clock -> Math.abs(clock.offsetMicros()) - clock.errorMicros() > limit)
                .toList();
        if (off.isEmpty()) {
            return new Assessment(Verdict.RIGHT, "");
        }
        List<Clock> agreed = largestAgreement(off);
        List<Clock> near = clocks.stream().filter(clock -> !off.contains(clock)).toList();
        boolean split = agreed.stream().anyMatch(this::isSibling);
        long against = votes(agreed, split);
        if (against >= 2 && against > votes(near, split)) {
            return new Assessment(
                    Verdict.WRONG,
                    "this node's clock is off by " + millis(-median(agreed)) + " from " + names(agreed)
                            + ", which agree with each other: correct this node's clock");
        }
        return new Assessment(
                Verdict.SUSPECT,
                "the clock of " + names(off) + " is off by " + millis(median(off))
                        + " from this node's: correct whichever clock is wrong");
    }

    private long votes(List<Clock> clocks, boolean eachSibling) {
        return clocks.stream()
                .map(clock -> eachSibling && isSibling(clock) ? clock.peer() : clock.region())
                .distinct()
                .count();
    }

    private boolean isSibling(Clock clock) {
        return clock.region().equals(region);
    }

    /** Among the groups of clocks that all agree with each other, the group with the most votes. */
    private List<Clock> largestAgreement(List<Clock> sorted) {
        List<Clock> largest = List.of();
        for (int first = 0; first < sorted.size(); first++) {
            List<Clock> group = new ArrayList<>();
            for (Clock clock : sorted.subList(first, sorted.size())) {
                if (group.stream().allMatch(other -> agree(other, clock))) {
                    group.add(clock);
                }
            }
            largest = votes(group, true) > votes(largest, true) ? group : largest;
        }
        return largest;
    }

    private boolean agree(Clock a, Clock b) {
        long apart = Math.abs(a.offsetMicros() - b.offsetMicros());
        return apart <= AGREEMENT_TOLERANCE * limitMicros + a.errorMicros() + b.errorMicros();
    }

    private static long median(List<Clock> sorted) {
        return sorted.get(sorted.size() / 2).offsetMicros();
    }

    private static String names(List<Clock> clocks) {
        return String.join(" and ", clocks.stream().map(Clock::peer).toList());
    }

    private static String millis(long micros) {
        return String.format(Locale.ROOT, "%+.0f ms", micros / MICROS_PER_MILLI);
    }
}
