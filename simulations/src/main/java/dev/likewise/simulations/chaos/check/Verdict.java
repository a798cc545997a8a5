package dev.likewise.simulations.chaos.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The result of one check.
 *
 * @param law the promise, as a sentence
 * @param looked the number of judged observations; a check without any proves nothing
 * @param left what was not judged, and why; else empty
 * @param broken the first hundred violations, a sentence each
 * @param breaches the number of all violations
 */
public record Verdict(String law, long looked, String left, List<String> broken, long breaches) {
    private static final int SHOWN_MAX = 100;

    public Verdict {
        broken = List.copyOf(broken);
    }

    public boolean isGood() {
        return breaches == 0;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%-6s %s (%,d looked at%s)",
                isGood() ? looked == 0 ? "-" : "ok" : "BROKEN",
                law,
                looked,
                left.isEmpty() ? "" : "; " + left);
    }

    /** Collects a verdict. Not thread-safe. */
    static final class Builder {
        private final String law;
        private final List<String> broken = new ArrayList<>();
        private String left = "";
        private long looked;
        private long breaches;

        Builder(String law) {
            this.law = law;
        }

        /** Judges one observation. */
        void require(boolean holds, String format, Object... arguments) {
            looked++;
            if (!holds) {
                breaches++;
                if (broken.size() < SHOWN_MAX) {
                    broken.add(String.format(Locale.ROOT, format, arguments));
                }
            }
        }

        void leaveOut(String why) {
            left = why;
        }

        Verdict build() {
            return new Verdict(law, looked, left, broken, breaches);
        }
    }
}
