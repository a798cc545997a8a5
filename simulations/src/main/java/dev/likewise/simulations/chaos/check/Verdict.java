package dev.likewise.simulations.chaos.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The result of one check.
 *
 * @param invariant the guarantee, as a sentence
 * @param observations the number of checked observations; a check without any proves nothing
 * @param skipped what was not checked and why, or an empty string
 * @param violations descriptions of the first hundred violations
 * @param violationCount the total number of violations
 */
public record Verdict(
        String invariant, long observations, String skipped, List<String> violations, long violationCount) {
    private static final int SHOWN_MAX = 100;

    public Verdict {
        violations = List.copyOf(violations);
    }

    public boolean passed() {
        return violationCount == 0;
    }

    /** Whether the run produced anything for this check to examine. */
    public boolean tested() {
        return observations > 0;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%-6s %s (%,d checked%s)",
                passed() ? tested() ? "ok" : "-" : "FAILED",
                invariant,
                observations,
                skipped.isEmpty() ? "" : "; " + skipped);
    }

    /** Builds a verdict. Not thread-safe. */
    static final class Builder {
        private final String invariant;
        private final List<String> violations = new ArrayList<>();
        private String skipped = "";
        private long observations;
        private long violationCount;

        Builder(String invariant) {
            this.invariant = invariant;
        }

        /** Checks one observation. */
        void require(boolean holds, String format, Object... arguments) {
            observations++;
            if (!holds) {
                violationCount++;
                if (violations.size() < SHOWN_MAX) {
                    violations.add(String.format(Locale.ROOT, format, arguments));
                }
            }
        }

        void skip(String reason) {
            skipped = reason;
        }

        Verdict build() {
            return new Verdict(invariant, observations, skipped, violations, violationCount);
        }
    }
}
