package dev.likewise.cli.dump;

import java.util.HashSet;
import java.util.Set;

/**
 * Detects a column of long numeric ids that a spreadsheet has rounded to its 15 significant digits. A single id may end
 * in zeros by chance, so only the whole column can tell. For one thread.
 */
final class LongIds {
    private static final int SIGNIFICANT_DIGITS = 15;

    /** Random ids have this many zeros in the right places once in a million files. */
    private static final int ZEROS_NEEDED = 6;

    private final Set<String> round = new HashSet<>();
    private int zeros;
    private long firstLine;
    private boolean anyExact;

    /** Whether an id is a number with more digits than a spreadsheet keeps, and all of those are zeros. */
    static boolean isRound(String id) {
        return isLong(id) && id.chars().skip(SIGNIFICANT_DIGITS).allMatch(digit -> digit == '0');
    }

    private static boolean isLong(String id) {
        return id.length() > SIGNIFICANT_DIGITS && id.chars().allMatch(c -> c >= '0' && c <= '9');
    }

    void observe(long line, String id) {
        if (anyExact || !isLong(id)) {
            return;
        }
        anyExact = !isRound(id);
        if (zeros < ZEROS_NEEDED && round.add(id)) {
            firstLine = zeros == 0 ? line : firstLine;
            zeros += id.length() - SIGNIFICANT_DIGITS;
        }
    }

    /** @throws dev.likewise.cli.shell.Failure if the ids were rounded */
    void requireExact(Role role) {
        if (!anyExact && zeros >= ZEROS_NEEDED) {
            throw Suspicion.ROUNDED.failure("every long " + role.label() + " id, beginning with line " + firstLine
                    + ", has only zeros after " + SIGNIFICANT_DIGITS + " digits, so it");
        }
    }
}
