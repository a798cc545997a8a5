package dev.likewise.cli.command;

import dev.likewise.cli.dump.Columns;
import dev.likewise.cli.dump.Dates;
import dev.likewise.cli.dump.Dump;
import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Relation;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options of {@code likewise import} that say how to read the file. */
final class DumpOptions {
    @Option(
            names = "--as-of",
            paramLabel = "DATE",
            description = "When the dump began; also the date of undated lines. Default: the file's time.")
    String asOf;

    @Option(
            names = "--relation",
            paramLabel = "NAME",
            description = "Import the rows into this relation, such as follows or saves, instead of as likes.")
    String relation;

    @Option(
            names = "--column",
            paramLabel = "NAME=ROLE",
            description = "What a column is: post, user, date, action, base_count, total, record_type, reaction_kind,"
                    + " record_key or record_value, or with --relation user, target or date; repeatable.")
    Map<String, String> roles = new LinkedHashMap<>();

    @Option(
            names = "--where",
            paramLabel = "NAME=VALUE",
            description = "Import only the rows with this value, or with NAME!=VALUE those without it. An empty VALUE"
                    + " matches NULL. Repeat it for further columns or further values.")
    List<String> conditions = new ArrayList<>();

    @Option(
            names = "--ignore",
            paramLabel = "NAME",
            split = ",",
            description = "Columns to skip. Any other column that is not understood stops the import.")
    List<String> ignored = new ArrayList<>();

    @Option(names = "--trust-ids", description = "Accept ids that look damaged, such as NULL, 7.0 or 1.2E+11.")
    boolean trustsIds;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            defaultValue = "UTC",
            description = "The time zone of dates without an offset (default: UTC).")
    String zone;

    /**
     * Returns new options for one dump.
     *
     * @param made the time of the dump, unless {@code --as-of} gives one
     * @param latestMicros a later date is in the future
     * @param rows what each row is
     * @throws Failure if an option is invalid
     */
    Dump.Options resolve(Instant made, long latestMicros, Relation rows) {
        long dumped = asOf == null ? Dates.micros(made) : micros("--as-of", asOf);
        if (dumped < 0 || dumped > latestMicros) {
            throw Failure.usage(
                    "the time of the dump is in the future or before 1970: specify the correct time with --as-of");
        }
        return new Dump.Options(
                new Columns(roles, conditions, ignored, rows), trustsIds, zoneId(), dumped, latestMicros);
    }

    /** Parses the date in an option, in the time zone of {@code --zone}, as microseconds since 1970. */
    long micros(String option, String date) {
        try {
            return Dates.parse(date, zoneId());
        } catch (IllegalArgumentException e) {
            throw Failure.usage(
                    option + ": '" + date + "' (expected: like 2024-01-31T09:30:00Z, or seconds since 1970)", e);
        }
    }

    private ZoneId zoneId() {
        try {
            return ZoneId.of(zone).normalized();
        } catch (DateTimeException e) {
            throw Failure.usage("--zone: '" + zone + "' (expected: like UTC, Europe/Berlin or +02:00)", e);
        }
    }
}
