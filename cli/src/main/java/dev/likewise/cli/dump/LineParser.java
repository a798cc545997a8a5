package dev.likewise.cli.dump;

import dev.likewise.cli.dump.IdDamage.LongIds;
import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.Relation;
import dev.likewise.node.feature.transfer.DumpLine;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Interprets the fields of rows during one pass over a dump. Its methods throw {@link IllegalArgumentException} with a
 * message for the user if a row must be rejected. Not thread-safe.
 */
final class LineParser {
    /** pandas writes an integer column as floats if it has missing values. Three zeros may be thousands, though. */
    private static final Pattern COUNT = Pattern.compile("([0-9]{1,9})(\\.(?:0{1,2}|0{4,}))?");

    /** An earlier date is usually a number that was read in the wrong unit, or a default value. */
    private static final long PLAUSIBLE_MICROS = Dates.micros(Instant.parse("1990-01-01T00:00:00Z"));

    private final Dump.Options options;
    private final Findings findings;
    private final Map<Role, LongIds> longIds = new EnumMap<>(Role.class);

    LineParser(Dump.Options options, Findings findings) {
        this.options = options;
        this.findings = findings;
    }

    static boolean isUnlikeWord(String value) {
        return value.equalsIgnoreCase("unlike") || value.equalsIgnoreCase("unliked");
    }

    static boolean hasDate(Row row) {
        return !Column.isMissing(row.get(Role.DATE));
    }

    /** Checks that the row is data, and that the fields in use were decoded. */
    void requireData(Row row) {
        for (int i = 0; i < row.fields().size(); i++) {
            Column column = row.columns().get(i);
            if (column.isUsed() && TextFile.isUndecodable(row.fields().get(i))) {
                throw new Rejection(
                        column.name() + ": has bytes that are not UTF-8",
                        "convert the file, for example with iconv -f WINDOWS-1252 -t UTF-8; " + Format.RECIPES);
            }
        }
        if (!options.trustsIds() && looksLikeHeader(row)) {
            throw new Rejection(
                    "row: " + Rejection.shown(String.join(",", row.fields())) + " looks like a header",
                    "import files with different headers separately" + IdDamage.OR_TRUST);
        }
    }

    private static boolean looksLikeHeader(Row row) {
        String date = row.get(Role.DATE);
        return (date.isEmpty() || !Character.isDigit(date.charAt(0)))
                && row.fields().stream().anyMatch(Role.POST::isNamed)
                && Role.suggestedBy(row.get(Role.POST)).isPresent()
                && Role.suggestedBy(row.get(Role.USER)).isPresent();
    }

    /** The total of a row, in the form of a base count from which the likers have not been subtracted yet. */
    Optional<DumpLine> total(Row row) {
        return isGiven(row, Role.TOTAL)
                ? Optional.of(new DumpLine(id(row, Role.POST), "", options.dumpedMicros(), count(row, Role.TOTAL), ""))
                : Optional.empty();
    }

    /** The line of a row; empty if the row has only a total. */
    Optional<DumpLine> line(Row row) {
        Relation relation = options.columns().relation();
        if (relation.isNamed()) {
            DumpLine line = DumpLine.of(relation, id(row, Role.USER), id(row, Role.TARGET), date(row));
            warnAbout(row, line);
            return Optional.of(line);
        }
        boolean isBase = isGiven(row, Role.BASE_COUNT);
        String recordType = isGiven(row, Role.RECORD_TYPE) ? row.get(Role.RECORD_TYPE) : "";
        boolean isLike = !isBase && recordType.isEmpty();
        String user = id(row, Role.USER);
        if (isGiven(row, Role.TOTAL) && isBase) {
            throw new IllegalArgumentException("a row has a total or a base count, not both");
        }
        if (isGiven(row, Role.TOTAL) && isLike && user.isEmpty()) {
            return Optional.empty();
        }
        if (row.has(Role.ACTION) && (isLike || isGiven(row, Role.ACTION)) && isUnlike(row)) {
            if (!isLike) {
                throw new IllegalArgumentException(
                        "action: only a like can be removed, not a base count or another record type");
            }
            return Optional.of(DumpLine.unlike(id(row, Role.POST), user, date(row)));
        }
        if (!recordType.isEmpty() && !DumpLine.isRecordType(recordType)) {
            throw unknownRecordType(row.nameOf(Role.RECORD_TYPE));
        }
        DumpLine line = new DumpLine(
                id(row, Role.POST),
                user,
                date(row),
                isBase ? count(row, Role.BASE_COUNT) : DumpLine.NO_BASE,
                recordType,
                isGiven(row, Role.REACTION_KIND) ? count(row, Role.REACTION_KIND) : 0,
                id(row, Role.RECORD_KEY),
                isGiven(row, Role.RECORD_VALUE) ? text(row, Role.RECORD_VALUE) : "");
        warnAbout(row, line);
        return Optional.of(line);
    }

    /** Other systems also have columns named {@code record_type}, so the remedy explains how to import those. */
    private static Rejection unknownRecordType(String column) {
        return new Rejection(
                "record_type: unknown (expected: " + DumpLine.recordTypes() + ")",
                "if " + column + " was not written by Likewise, select the likes of posts with --where " + column
                        + "=VALUE; if it does not matter, add --ignore " + column);
    }

    private void warnAbout(Row row, DumpLine line) {
        if (row.has(Role.DATE) && !hasDate(row)) {
            findings.warn(row.line(), "the date is missing, so the time of the dump is used");
        } else if (line.dateMicros() < PLAUSIBLE_MICROS) {
            findings.warn(row.line(), "the date is before 1990, which suggests a wrong unit or a default value");
        }
        if (line.startsErasure()) {
            findings.warn(row.line(), "importing this starts the permanent erasure of a user or a post");
        }
    }

    private static boolean isGiven(Row row, Role role) {
        return !Column.isMissing(row.get(role));
    }

    private boolean isUnlike(Row row) {
        String action = row.get(Role.ACTION);
        if (action.equalsIgnoreCase("like") || action.equalsIgnoreCase("liked") || Column.isTrue(action)) {
            return false;
        }
        if (isUnlikeWord(action) || Column.isFalse(action)) {
            return true;
        }
        throw new Rejection(
                "action: " + Rejection.shown(action) + " (expected: like, unlike, true or false)",
                "exclude actions that neither add nor remove a like with --where '" + row.nameOf(Role.ACTION)
                        + "!=VALUE', and replace the others with like or unlike in the file");
    }

    private static String text(Row row, Role role) {
        return Column.isTrue(row.get(Role.FORMULAS_ESCAPED)) ? CsvExport.unescaped(row.get(role)) : row.get(role);
    }

    private String id(Row row, Role role) {
        String id = text(row, role);
        if (id.isEmpty() || options.trustsIds() || row.isVerbatim(role)) {
            return id;
        }
        Optional<IdDamage> damage = IdDamage.of(id);
        if (damage.isEmpty()) {
            if (IdDamage.PLACEHOLDERS.contains(id)) {
                findings.warn(row.line(), role.label() + ": '" + id + "' is read as an id, but may be a missing value");
            }
            longIds.computeIfAbsent(role, first -> new LongIds()).observe(row.line(), id);
            return id;
        }
        // In a row that is not a like, MySQL writes NULL for the ids that do not apply.
        boolean optional = isGiven(row, Role.TOTAL) || isGiven(row, Role.BASE_COUNT) || isGiven(row, Role.RECORD_TYPE);
        if (damage.get() == IdDamage.NULL && optional) {
            return "";
        }
        throw new Rejection(damage.get().reason(role.label(), id), damage.get().remedy());
    }

    private long date(Row row) {
        if (!hasDate(row)) {
            if (row.has(Role.DATE) && row.has(Role.ACTION)) {
                throw new IllegalArgumentException("date: missing, so the order of this action is unknown");
            }
            return options.dumpedMicros();
        }
        String date = row.get(Role.DATE);
        long micros = Dates.parse(date, options.zone());
        if (micros > options.latestMicros()) {
            throw new Rejection(
                    "date: " + Rejection.shown(date) + " is in the future",
                    "check the source's clock, and specify --zone if its dates are in local time");
        }
        return micros;
    }

    private static int count(Row row, Role role) {
        int max = role == Role.REACTION_KIND ? LwwRegister.REACTIONS_MAX - 1 : LwwRegister.WEIGHT_MAX;
        Matcher count = COUNT.matcher(row.get(role));
        if (!count.matches() || Integer.parseInt(count.group(1)) > max) {
            throw new IllegalArgumentException(
                    role.label() + ": " + Rejection.shown(row.get(role)) + " (expected: 0 to " + max + ")");
        }
        return Integer.parseInt(count.group(1));
    }

    /** After the last row, throws a {@link Failure} if a column's ids were rounded. */
    void finish() {
        longIds.forEach((role, ids) -> ids.requireExact(role));
    }
}
