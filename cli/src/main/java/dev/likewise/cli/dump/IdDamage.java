package dev.likewise.cli.dump;

import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Ids;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The kinds of ids that are valid, but almost always the result of a damaged file. */
public enum IdDamage {
    NULL("is SQL's null value", "remove the rows without an id from the dump", "NULL|null|\\\\N"),
    ERROR(
            "stands for a missing value or an error",
            "remove the rows without an id from the dump",
            "<NA>|N/A|\\((null|nil|[0-9]+ rows?)\\)|\\[object Object]|#(N/A|REF!|VALUE!|NAME\\?|NUM!|DIV/0!|##+)"),
    DECIMAL(
            "was formatted as a number",
            "write ids as integers or text, for example with astype('Int64') in pandas",
            "-?[0-9]+[.,]0+|[0-9]{1,3}(,[0-9]{3})+"),
    ROUNDED(
            "was rounded to a floating-point number",
            "the lost digits cannot be restored, so dump the data again and keep the ids as text",
            "-?[0-9]([.,][0-9]+)?[eE]\\+[0-9]+|-?[0-9]\\.[0-9]+E[0-9]+"),
    SPACES(
            "begins or ends with a space or an invisible character",
            "remove the padding around the ids",
            "[\\p{Z}\\uFEFF\\u200B].*|.*[\\p{Z}\\uFEFF\\u200B]"),
    QUOTES(
            "still has quotes or escapes",
            "to write standard CSV, " + Format.RECIPES,
            "(b|=|[0-9]+\\) )?(\".*\"|'.*')|(ObjectId|UUID)\\(.*\\)|.*\\\\\\\\.*"),
    ENCODING(
            "was decoded with the wrong character set",
            "dump the data again as UTF-8",
            ".*(\\uFFFD|[\\u00C2\\u00C3\\u00D0][\\u00A0-\\u00BF]|\\u00C3\\u0178|\\u00E2\\u20AC|\\u00F0\\u0178).*");

    static final String OR_TRUST = "; if the ids are correct, add --trust-ids";

    /** Programs write these for a missing value, but people also choose them as names, so they only cause a warning. */
    static final Set<String> PLACEHOLDERS = Set.of("NaN", "nan", "NaT", "None", "NA", "undefined");

    /** A fast path that lets most ids skip the other patterns. */
    private static final Pattern PLAIN = Pattern.compile("(?!NULL|null)[\\w:-]*");

    private final String problem;
    private final String fix;
    private final Pattern ids;

    IdDamage(String problem, String fix, String ids) {
        this.problem = problem;
        this.fix = fix;
        this.ids = Pattern.compile(ids);
    }

    /** Returns the first kind that applies to an id. An overlong id has none, because it is invalid anyway. */
    public static Optional<IdDamage> of(String id) {
        return id.length() > Ids.MAX_BYTES || PLAIN.matcher(id).matches()
                ? Optional.empty()
                : Arrays.stream(values())
                        .filter(kind -> kind.ids.matcher(id).matches())
                        .findFirst();
    }

    /** Describes what is wrong with an id, such as {@code user: 'NULL' is SQL's null value}. */
    public String reason(String field, String id) {
        return field + ": " + Rejection.shown(id) + " " + problem;
    }

    String remedy() {
        return fix + OR_TRUST;
    }

    /**
     * Detects a column of long numeric ids that a spreadsheet has rounded to its 15 significant digits. A single id may end
     * in zeros by chance, so only the whole column can tell. For one thread.
     */
    static final class LongIds {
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

        /** @throws Failure if the ids were rounded */
        void requireExact(Role role) {
            if (!anyExact && zeros >= ZEROS_NEEDED) {
                throw Failure.usage("every long " + role.label() + " id, beginning with line " + firstLine
                        + ", has only zeros after " + SIGNIFICANT_DIGITS + " digits, so it was rounded: "
                        + ROUNDED.remedy());
            }
        }
    }
}
