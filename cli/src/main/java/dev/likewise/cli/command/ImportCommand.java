package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.Answer;
import dev.likewise.cli.client.CellNodes;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.command.Transfer.Comparison;
import dev.likewise.cli.command.Transfer.Tally;
import dev.likewise.cli.consumer.MergedRegisters;
import dev.likewise.cli.consumer.archive.ArchiveOptions;
import dev.likewise.cli.consumer.archive.Rebuild;
import dev.likewise.cli.dump.Columns;
import dev.likewise.cli.dump.Dates;
import dev.likewise.cli.dump.Dump;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.api.NodeStatus;
import dev.likewise.node.http.admin.DumpLine.Outcome;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise import}. It keeps no state: the nodes know what they have, so a second run resumes (ADR 0027). */
@Command(
        name = "import",
        description = {
            "Adds likes with their dates, and base counts, from CSV, NDJSON, COPY, pg_dump or redis-cli, also"
                    + " gzipped. Also rebuilds a cluster from what 'likewise archive' has written. Newer taps stay. After a break, run it again.",
            "The first --admin takes the lines. With one --admin for each region, the command then waits for the"
                    + " regions (--timeout, default: 2m without progress) and compares every line in each. Exit code 1"
                    + " if a line is rejected or missing, or if the regions differ."
        },
        footer = {
            "",
            "Examples:",
            "  likewise import likes.csv --dry-run",
            "  likewise import likes.csv.gz --admin 127.0.0.1:7080 --admin 127.0.0.1:7081",
            "  likewise import likes.copy --header post,user,date --zone Europe/Berlin",
            "  likewise import sets.txt --strip-prefix likes: --as-of 2026-01-31T09:30:00Z",
            "  likewise import s3://cold/likes --s3-region eu-west-1"
        })
public final class ImportCommand extends ClientCommand {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** How far the clock of the source may be ahead. */
    private static final Duration SKEW = Duration.ofSeconds(1);

    /** How many bad lines are named without {@code -v}. */
    private static final int REJECTED_NAMED_MAX = 20;

    @Parameters(
            paramLabel = "FILE",
            description = "The dump; - for standard input. Or an archive: a directory, or s3://BUCKET/PREFIX.")
    String input;

    @Option(names = "--dry-run", description = "Write nothing; say what an import would do.")
    boolean dryRun;

    @Option(names = "--check", description = "Write nothing; only compare. A missing line gives exit code 1.")
    boolean check;

    @Option(names = "--strict", description = "Exit code 1 unless every line is there with its own date.")
    boolean strict;

    @Option(
            names = "--as-of",
            paramLabel = "DATE",
            description = "When the dump began. Lines without a date get it. Default: the file's time.")
    String asOf;

    @Option(names = "--force", description = "Import an old dump, although likes may come back that users took back.")
    boolean force;

    @Option(
            names = "--header",
            paramLabel = "NAME",
            split = ",",
            description = "The names of the columns, if the file has none.")
    List<String> header = new ArrayList<>();

    @Option(
            names = "--column",
            paramLabel = "NAME=ROLE",
            description = "What a column is: post, user, date, base_count, total, setting, reaction_kind, setting_key,"
                    + " setting_value or skip; repeatable.")
    Map<String, String> roles = new LinkedHashMap<>();

    @Option(
            names = "--post",
            paramLabel = "POST",
            description = "Each line of the file is one user who likes this post.")
    String post;

    @Option(names = "--strip-prefix", paramLabel = "TEXT", description = "Remove this from each post; repeatable.")
    List<String> prefixes = new ArrayList<>();

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            defaultValue = "UTC",
            description = "The time zone of dates without an offset (default: UTC).")
    String zone;

    @Option(names = "--until", paramLabel = "DATE", description = "Leave out what the archive has got after this time.")
    String until;

    @Option(
            names = "--scratch",
            paramLabel = "DIR",
            description = "Where a pipe or an archive is kept during the import. Default: Java's temporary directory.")
    Path scratch;

    @Mixin
    ArchiveOptions archive = new ArchiveOptions();

    @Mixin
    AdminOptions admins;

    private int rejectedSeen;

    public ImportCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        if (dryRun && check) {
            throw Failure.usage("give --dry-run or --check, not both");
        }
        boolean archived = ArchiveOptions.isArchive(input);
        if (until != null && !archived) {
            throw Failure.usage("--until is only for an archive: give a directory, or s3://BUCKET/PREFIX");
        }
        rejectUnless(input.startsWith("s3://"), "without an s3:// archive", ArchiveOptions.names());
        Path file = Path.of(input);
        // A named pipe has no useful time either.
        boolean copied = archived || input.equals("-") || (Files.exists(file) && !Files.isRegularFile(file));
        try {
            Dump.Options options = options(
                    copied ? Instant.now() : Files.getLastModifiedTime(file).toInstant(), copied);
            List<AdminClient> given = admins.clients();
            List<Answer<NodeStatus>> statuses = Unreachable.callAll(given, AdminClient::status);
            Answer.requireDistinct(statuses, Answer::label);
            List<String> names = Answer.labels(statuses);
            List<CellNodes> nodes = given.stream().map(admins::cellsAround).toList();
            nodes.get(0).parts().forEach(part -> output.target(part.node().describe()));
            if (!copied) {
                return move(open(file, options, output), options.dumpedMicros(), nodes, names, output);
            }
            try (Scratch directory = new Scratch(scratch, shell, output)) {
                Path copy = directory.resolve("lines");
                if (archived) {
                    options = options(rebuild(copy, output), true);
                } else {
                    keep(copy);
                }
                return move(open(copy, options, output), options.dumpedMicros(), nodes, names, output);
            }
        } catch (IOException e) {
            String what = copied ? "cannot copy the input to a temporary file" : "cannot read " + file;
            throw Failure.usage(what + " (" + Failure.fileReason(e) + ")", e);
        }
    }

    /** Copies a pipe, because the command reads its input several times. */
    private void keep(Path copy) throws IOException {
        try (InputStream in = input.equals("-") ? System.in : Files.newInputStream(Path.of(input))) {
            Files.copy(in, copy);
        }
    }

    /** Makes a dump of an archive, and returns its time. So a damaged archive fails before the import writes. */
    private Instant rebuild(Path dump, Output output) throws IOException {
        Optional<Instant> limit =
                Optional.ofNullable(until).map(date -> Instant.EPOCH.plus(micros("--until", date), ChronoUnit.MICROS));
        try (MergedRegisters registers = MergedRegisters.in(dump.resolveSibling("registers"));
                Writer out = new BufferedWriter(new OutputStreamWriter(
                        new GZIPOutputStream(Files.newOutputStream(dump)), StandardCharsets.UTF_8))) {
            Instant last = new Rebuild(registers)
                    .read(
                            archive.open(input, trust(), shell.environment()),
                            limit,
                            output::note,
                            output.progressWanted() ? output::progress : text -> {});
            registers.writeTo(line -> out.append(ExportCommand.json(line)).append('\n'));
            // The archiver's clock may be ahead.
            return Collections.min(List.of(last, Instant.now()));
        }
    }

    private ZoneId zoneId() {
        try {
            return ZoneId.of(zone).normalized();
        } catch (DateTimeException e) {
            throw Failure.usage("--zone: '" + zone + "' (expected: like UTC, Europe/Berlin or +02:00)", e);
        }
    }

    private long micros(String option, String date) {
        try {
            return Dates.parse(date, zoneId());
        } catch (IllegalArgumentException e) {
            throw Failure.usage(e.getMessage().replaceFirst("^date", option), e);
        }
    }

    /** @param made the time of the dump, unless {@code --as-of} gives one */
    private Dump.Options options(Instant made, boolean copied) {
        long latest = Dates.micros(Instant.now().plus(SKEW));
        long dumped = asOf == null ? Dates.micros(made) : micros("--as-of", asOf);
        if (dumped < 0 || dumped > latest) {
            throw Failure.usage(
                    "the time of the dump is in the future or before 1970: give the right one with --as-of");
        }
        Optional<String> onlyPost = Optional.ofNullable(post).map(id -> checkId("--post", id));
        // A query in a pipe may begin after this command, and see likes that are newer than its start.
        return new Dump.Options(
                new Columns(roles), header, onlyPost, prefixes, zoneId(), dumped, copied ? Long.MAX_VALUE : latest);
    }

    private Dump open(Path source, Dump.Options options, Output output) {
        Dump dump = new Dump(source, options, (why, line) -> {
            if (++rejectedSeen <= REJECTED_NAMED_MAX || output.isVerbose()) {
                output.warning("line " + line + ": " + why);
            } else if (rejectedSeen == REJECTED_NAMED_MAX + 1) {
                output.warning("more lines are bad: -v names all");
            }
        });
        Dump.Contents contents = dump.contents();
        if (contents.lines() == 0
                && contents.rejected() == 0
                && options.columns().used().isEmpty()) {
            throw Failure.usage("the input has no likes: did the dump fail?");
        }
        String columns = options.columns().used();
        String how = ArchiveOptions.isArchive(input)
                ? " from the archive"
                : " as " + contents.format() + (columns.isEmpty() ? "" : ": " + columns);
        output.note("read " + Text.count(contents.lines(), "line") + how);
        if (contents.undated() > 0) {
            output.note("the time of the dump, " + Dates.text(options.dumpedMicros()) + ", is the date of "
                    + Text.count(contents.undated(), "line") + (asOf == null ? " (change it with --as-of)" : ""));
        }
        if (contents.lowTotals() > 0) {
            output.warning("the file has more likers than the total says for "
                    + Text.count(contents.lowTotals(), "post") + ": the likers count");
        }
        return dump;
    }

    private int move(Dump dump, long dumpedMicros, List<CellNodes> nodes, List<String> names, Output output) {
        long start = shell.time().nanos();
        Transfer transfer = new Transfer(dump, shell.time(), timeoutOr(PATIENCE), output);
        OptionalLong guard = force ? OptionalLong.empty() : OptionalLong.of(dumpedMicros);
        Optional<Tally> written = Optional.empty();
        if (!dryRun && !check) {
            written = Optional.of(transfer.write(nodes.get(0), guard, () -> Failure.refused(tooOld(dumpedMicros))));
        }
        long sent = shell.time().nanos();
        // One node has just answered for each line, so a second question would tell nothing new.
        Comparison found = written.isPresent() && nodes.size() == 1
                ? new Comparison(List.of(written.get()), 0)
                : transfer.compare(nodes, dryRun ? guard : OptionalLong.empty(), !dryRun);
        Report report = new Report(
                dump.contents(),
                written.map(tally -> tally.count(Outcome.ADDED)).orElse(0L),
                names,
                found,
                Duration.ofNanos(sent - start),
                Duration.ofNanos(shell.time().nanos() - sent));
        if (report.most(Outcome.TOO_OLD) > 0) {
            output.warning(tooOld(dumpedMicros));
        }
        List<String> faults = faults(report);
        if (output.isJson()) {
            output.json(report.json(faults.isEmpty()));
        } else {
            output.table(report.table(dryRun, !ArchiveOptions.isArchive(input)));
            output.verdict(faults.isEmpty(), verdict(report, faults));
        }
        return faults.isEmpty() ? ExitCode.OK : ExitCode.NO;
    }

    private static String tooOld(long dumpedMicros) {
        return "the dump of " + Dates.text(dumpedMicros) + " is too old: the cluster has purged newer unlikes, so an"
                + " import may bring back likes that users took back. Take a new dump, or accept that with --force";
    }

    /** Why the exit code is 1. */
    private List<String> faults(Report report) {
        Map<String, Long> lines = new LinkedHashMap<>();
        lines.put("rejected", report.contents().rejected() + report.most(Outcome.FUTURE));
        lines.put("too old", report.most(Outcome.TOO_OLD));
        if (!dryRun) {
            lines.put("missing", report.most(Outcome.MISSING));
            lines.put("not the same in all regions", report.found().differing());
        }
        if (strict) {
            lines.put("with another date", report.most(Outcome.OTHER_DATE));
            lines.put("overruled", report.most(Outcome.OVERRULED));
            lines.put("forgotten", report.most(Outcome.FORGOTTEN));
        }
        return lines.entrySet().stream()
                .filter(fault -> fault.getValue() > 0)
                .map(fault -> Text.count(fault.getValue(), "line") + " " + fault.getKey())
                .toList();
    }

    private String verdict(Report report, List<String> faults) {
        String done = dryRun
                ? "would add " + Text.count(report.found().tallies().get(0).count(Outcome.MISSING), "line")
                : check
                        ? "compared " + Text.count(report.contents().lines(), "line")
                        : "added " + Text.count(report.added(), "line") + " in " + Text.seconds(report.writing());
        if (!faults.isEmpty()) {
            return done + "; " + String.join(", ", faults);
        }
        return dryRun
                ? done + "; nothing was written"
                : done + "; nothing is missing in " + String.join(", ", report.names());
    }

    /** @param names of the nodes, in the order of the tallies */
    private record Report(
            Dump.Contents contents,
            long added,
            List<String> names,
            Comparison found,
            Duration writing,
            Duration comparing) {
        /** The largest count of an outcome at one node. */
        long most(Outcome outcome) {
            return found.tallies().stream()
                    .mapToLong(tally -> tally.count(outcome))
                    .max()
                    .orElse(0);
        }

        /** @param hasLines whether the user has a file in which to look lines up */
        Table table(boolean dryRun, boolean hasLines) {
            List<String> headings = new ArrayList<>(List.of("LINES"));
            headings.addAll(names);
            headings.add("");
            Table table = new Table(headings);
            for (Outcome outcome : Outcome.values()) {
                if (most(outcome) > 0 || outcome == Outcome.THERE) {
                    List<Object> cells = new ArrayList<>(List.of(words(outcome, dryRun)));
                    found.tallies().forEach(tally -> cells.add(tally.count(outcome)));
                    boolean usual = outcome == Outcome.ADDED || outcome == Outcome.THERE;
                    cells.add(usual || !hasLines ? "" : examples(outcome));
                    table.row(cells);
                }
            }
            return table;
        }

        private static String words(Outcome outcome, boolean dryRun) {
            return switch (outcome) {
                case ADDED -> "added";
                case MISSING -> dryRun ? "would be added" : "missing";
                case THERE -> "there, as in the file";
                case OTHER_DATE -> "there, with another date";
                case OVERRULED -> "overruled by a newer tap";
                case FORGOTTEN -> "forgotten user or post";
                case TOO_OLD -> "too old to add";
                case FUTURE -> "rejected: in the future";
            };
        }

        private String examples(Outcome outcome) {
            return found.tallies().stream()
                    .flatMap(tally -> tally.firstLines(outcome).stream())
                    .distinct()
                    .sorted()
                    .limit(5)
                    .map(String::valueOf)
                    .collect(Collectors.joining(", ", "see line ", ""));
        }

        Map<String, Object> json(boolean right) {
            Map<String, Object> nodes = new LinkedHashMap<>();
            for (int i = 0; i < names.size(); i++) {
                Map<String, Long> counts = new LinkedHashMap<>();
                for (Outcome outcome : Outcome.values()) {
                    counts.put(outcome.label(), found.tallies().get(i).count(outcome));
                }
                nodes.put(names.get(i), counts);
            }
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("right", right);
            json.put("lines", contents.lines());
            json.put("rejected", contents.rejected());
            json.put("undated", contents.undated());
            json.put("added", added);
            json.put("differing", found.differing());
            json.put("nodes", nodes);
            json.put("write_ms", writing.toMillis());
            json.put("compare_ms", comparing.toMillis());
            return json;
        }
    }
}
