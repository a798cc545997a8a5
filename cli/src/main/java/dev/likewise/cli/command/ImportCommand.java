package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.client.Rejected;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.command.Transfer.Comparison;
import dev.likewise.cli.command.Transfer.Tally;
import dev.likewise.cli.consumer.DumpConverter;
import dev.likewise.cli.consumer.MergedRegisters;
import dev.likewise.cli.consumer.archive.ArchiveOptions;
import dev.likewise.cli.consumer.archive.Rebuild;
import dev.likewise.cli.dump.Columns;
import dev.likewise.cli.dump.Dates;
import dev.likewise.cli.dump.Dump;
import dev.likewise.cli.dump.KafkaDump;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Admin.NodeStatus;
import dev.likewise.client.AdminClient;
import dev.likewise.client.CellNodes;
import dev.likewise.client.ChangeFeed;
import dev.likewise.client.ChangeFeed.FeedPage;
import dev.likewise.client.NodeResponse;
import dev.likewise.crdt.Relation;
import dev.likewise.node.feature.transfer.DumpLine.ImportOutcome;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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

/**
 * {@code likewise import}. It keeps no state, because the nodes recognize the lines that they already have, so running
 * it again resumes an interrupted import (ADR 0027).
 */
@Command(
        name = "import",
        description = {
            "Adds likes with their dates, and base counts, from CSV, TSV, NDJSON or redis-cli output, optionally"
                    + " gzipped. Also rebuilds a cluster from what 'likewise archive' or 'likewise-kafka dump' has"
                    + " written. Newer taps are kept. To resume after an interruption, run it again.",
            "The whole file is checked first. Nothing is written if a column is not understood or a line is rejected.",
            "The lines are sent to the first --admin. With one --admin for each region, the command then waits for the"
                    + " regions (--timeout, default: 2m without progress) and compares every line in each. Exits with status 1"
                    + " if a line is rejected or missing, or if the regions differ."
        },
        footer = {
            "",
            "Examples:",
            "  likewise import likes.csv --dry-run",
            "  likewise import likes.csv.gz --admin 127.0.0.1:7080 --admin 127.0.0.1:7081",
            "  likewise import votes.csv --where votable_type=Post --where vote_flag=t --ignore id",
            "  likewise import follows.csv --relation follows",
            "  likewise import log.csv --column status=action",
            "  likewise import likes.tsv --zone Europe/Berlin --as-of 2026-01-31T09:30:00Z",
            "  likewise import s3://cold/likes --s3-region eu-west-1"
        })
public final class ImportCommand extends ClientCommand {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int MISDIRECTED = 421;

    /** How far the clock of the source may be ahead. */
    private static final Duration SKEW = Duration.ofSeconds(1);

    /** How many rejected lines are reported without {@code -v}. */
    private static final int REJECTED_NAMED_MAX = 20;

    @Parameters(
            paramLabel = "FILE",
            description = "The dump; - for standard input. Or an archive: a directory, or s3://BUCKET/PREFIX.")
    String input;

    @Option(
            names = "--dry-run",
            description = "Write nothing; show how the columns are read, sample rows, and what an import would do.")
    boolean dryRun;

    @Option(names = "--check", description = "Write nothing; only compare. A missing line gives exit status 1.")
    boolean check;

    @Option(names = "--strict", description = "Exit with status 1 unless every line is stored with its own date.")
    boolean strict;

    @Option(
            names = "--skip-rejected",
            description = "Import the valid lines although others are rejected. The exit status is still 1.")
    boolean skipRejected;

    @Option(names = "--force", description = "Import an old dump, even though it may restore likes that users removed.")
    boolean force;

    @Option(
            names = "--merge",
            description = "Import a dump of Kafka or the archive of another cluster although this cluster has likes, as"
                    + " after a restore or an interrupted rebuild.")
    boolean merge;

    @Option(names = "--until", paramLabel = "DATE", description = "Ignore what was archived after this time.")
    String until;

    @Option(
            names = "--scratch",
            paramLabel = "DIR",
            description = "Where temporary files are kept during the import. Default: Java's temporary directory.")
    Path scratch;

    @Mixin
    DumpOptions dumpOptions = new DumpOptions();

    @Mixin
    ArchiveOptions archive = new ArchiveOptions();

    @Mixin
    AdminOptions admins;

    private long rejectedSeen;
    private long malformedInArchive;

    /** Whether the input is an archive or a dump of Kafka, which hold registers instead of rows with columns. */
    private boolean isRebuild;

    @Override
    protected int run(Output output) {
        if (dryRun && check) {
            throw Failure.usage("--dry-run and --check are mutually exclusive");
        }
        boolean archived = ArchiveOptions.isArchive(input);
        if (until != null && !archived) {
            throw Failure.usage("--until is only for an archive: specify a directory, or s3://BUCKET/PREFIX");
        }
        rejectUnless(!archived, "with an archive", "--relation");
        rejectUnless(input.startsWith("s3://"), "without an s3:// archive", ArchiveOptions.names());
        Path file = Path.of(input);
        // Like standard input, a named pipe has no useful modification time.
        boolean copied = archived || input.equals("-") || (Files.exists(file) && !Files.isRegularFile(file));
        try (Scratch directory = new Scratch(scratch, shell, output)) {
            Instant made =
                    copied ? Instant.now() : Files.getLastModifiedTime(file).toInstant();
            // Invalid options fail before a long copy, and before any node is called.
            dumpOptions.resolve(made, latestMicros(), candidates().get(0));
            List<AdminClient> given = admins.clients();
            List<NodeResponse<NodeStatus>> statuses = Unreachable.callAll(given, AdminClient::status);
            List<CellNodes> nodes = given.stream().map(admins::discoverCells).toList();
            requireOneCluster(nodes);
            NodeNames.requireDistinct(statuses, NodeResponse::label);
            List<String> names = NodeNames.labels(statuses);
            nodes.get(0).parts().forEach(part -> output.target(NodeNames.describe(part.node())));
            Relation relation = declaredRelation(nodes.get(0));
            Path source = copied ? directory.resolve("lines") : file;
            if (copied && !archived) {
                copyInput(source);
            }
            isRebuild = archived || KafkaDump.isOne(source);
            rejectUnless(isRebuild, "without an archive or a dump of Kafka", "--merge");
            if (isRebuild) {
                rejectUnless(false, "with a dump of Kafka", "--relation");
                Path dump = directory.resolve("rebuilt");
                made = rebuild(source, dump, nodes.get(0), output);
                source = dump;
            }
            // The nodes validate the dates of a rebuild, because the clocks of its cluster may have been ahead.
            Dump.Options options = dumpOptions.resolve(made, isRebuild ? Long.MAX_VALUE : latestMicros(), relation);
            try (Dump dump = open(source, options, directory, output)) {
                describe(dump, options.dumpedMicros(), output);
                return transfer(dump, options.dumpedMicros(), nodes, names, output);
            }
        } catch (IOException e) {
            String what = copied ? "cannot copy the input to a temporary file" : "cannot read " + file;
            throw Failure.usage(what + " (" + Failure.fileReason(e) + ")", e);
        }
    }

    /** Returns what the rows may be. Only the nodes know whether the targets of a relation are users or posts. */
    private List<Relation> candidates() {
        String name = dumpOptions.relation;
        if (name != null
                && (name.equals("likes") || !Relation.NAME.matcher(name).matches())) {
            throw Failure.usage("--relation: '" + name + "' (expected: a name such as follows; omit it for likes)");
        }
        return name == null
                ? List.of(Relation.LIKE)
                : List.of(Relation.named(name, Relation.IdType.USER), Relation.named(name, Relation.IdType.POST));
    }

    private Relation declaredRelation(CellNodes node) {
        String name = dumpOptions.relation;
        return candidates().stream()
                .filter(relation -> !relation.isNamed() || Transfer.isDeclared(node, relation))
                .findFirst()
                .orElseThrow(() -> Failure.rejected("the relation " + name + " is not declared: correct its name, or"
                        + " start the nodes with --relation " + name + ":target=user or --relation " + name
                        + ":target=post"));
    }

    /** Compares the same cell of each, because the cells of one installation may have different ids. */
    private static void requireOneCluster(List<CellNodes> regions) {
        List<String> clusters = regions.stream()
                .map(cells -> cells.parts().get(0).node().status().value())
                .map(status -> status.cluster() + " (" + status.clusterId().orElse("") + ")")
                .distinct()
                .toList();
        if (clusters.size() > 1) {
            throw Failure.usage("--admin names nodes of the clusters " + String.join(" and ", clusters)
                    + " (expected: one cluster)");
        }
    }

    /** Copies a pipe, because the command reads its input several times. */
    private void copyInput(Path copy) throws IOException {
        try (InputStream in = input.equals("-") ? System.in : Files.newInputStream(Path.of(input))) {
            Files.copy(in, copy);
        }
    }

    /** Converts registers to a dump and returns its time, so that damaged input fails before anything is written. */
    private Instant rebuild(Path source, Path dump, CellNodes target, Output output) throws IOException {
        try (MergedRegisters registers = MergedRegisters.in(dump.resolveSibling("registers"));
                Writer out = new BufferedWriter(new OutputStreamWriter(
                        new GZIPOutputStream(Files.newOutputStream(dump)), StandardCharsets.UTF_8))) {
            Instant last = ArchiveOptions.isArchive(input)
                    ? readArchive(registers, target, output)
                    : readKafkaDump(source, registers, target);
            DumpConverter lines =
                    new DumpConverter(line -> out.append(line.toFileJson()).append('\n'));
            registers.writeTo(lines);
            malformedInArchive = lines.skipped();
            if (malformedInArchive > 0) {
                output.warning((ArchiveOptions.isArchive(input) ? "the archive has " : "the dump has ")
                        + Text.count(malformedInArchive, "malformed row"));
            }
            // The source's clock may be ahead.
            return Collections.min(List.of(last, Instant.now()));
        }
    }

    private Instant readArchive(MergedRegisters registers, CellNodes target, Output output) {
        Optional<Instant> limit = Optional.ofNullable(until)
                .map(date -> Instant.EPOCH.plus(dumpOptions.micros("--until", date), ChronoUnit.MICROS));
        return new Rebuild(registers, cursor -> requireOwnOrEmpty(target.parts().get(0), cursor))
                .read(
                        archive.open("archive", input, trust(), shell.environment()),
                        limit,
                        output::note,
                        output::progress);
    }

    /** A dump does not name its cluster, and a rehearsal must not reach production by mistake. */
    private Instant readKafkaDump(Path file, MergedRegisters registers, CellNodes target) throws IOException {
        if (!merge && !check && hasLikes(target.parts().get(0).changeFeed(ChangeFeed.Content.LIKES, false))) {
            throw Failure.rejected("this cluster already has likes: correct --admin, or use --merge to add the dump's"
                    + " likes and erasures permanently, as after an interrupted rebuild");
        }
        return KafkaDump.read(file, registers::merge);
    }

    private void requireOwnOrEmpty(CellNodes.Part target, String cursor) {
        ChangeFeed feed = target.changeFeed(ChangeFeed.Content.LIKES, false);
        Optional<String> foreign = merge || check ? Optional.empty() : whyForeign(feed, cursor);
        if (foreign.isPresent() && hasLikes(feed)) {
            throw Failure.rejected("this cluster has likes, and the archive is of another one (" + foreign.get()
                    + "): correct the archive or --admin, or use --merge to add its likes and erasures permanently");
        }
    }

    /** Returns a clause that names both clusters, if another one has issued the cursor. */
    private static Optional<String> whyForeign(ChangeFeed feed, String cursor) {
        try {
            feed.export(Optional.of(cursor));
            return Optional.empty();
        } catch (Rejected e) {
            // The node compares the clusters before it rejects a cursor for any other reason.
            return Rejected.isWrongCluster(e) ? Optional.of(e.getMessage().split(";", 2)[0]) : Optional.empty();
        }
    }

    private static boolean hasLikes(ChangeFeed feed) {
        try {
            FeedPage page = feed.export(Optional.empty());
            while (page.lines().isEmpty() && page.more()) {
                page = feed.continueExport(page.cursor());
            }
            return !page.lines().isEmpty();
        } catch (Rejected e) {
            if (e.status() == MISDIRECTED) {
                // An empty node in the place of a cell rejects exports.
                return false;
            }
            throw e;
        }
    }

    private static long latestMicros() {
        return Dates.micros(Instant.now().plus(SKEW));
    }

    private Dump open(Path source, Dump.Options options, Scratch directory, Output output) {
        try {
            return Dump.open(
                    source, options, () -> directory.resolve("rows"), (reason, line) -> reject(line, reason, output));
        } catch (Columns.MismatchException e) {
            if (!output.isJson()) {
                output.table(options.columns().table());
                output.line("");
            }
            throw e;
        }
    }

    private void reject(long line, String reason, Output output) {
        if (++rejectedSeen <= REJECTED_NAMED_MAX || output.isVerbose()) {
            output.warning("line " + line + ": " + reason);
        } else if (rejectedSeen == REJECTED_NAMED_MAX + 1) {
            output.warning("more lines were rejected: -v lists all of them");
        }
    }

    /** Reports how the file was interpreted. A dry run shows the columns in a table instead. */
    private void describe(Dump dump, long dumpedMicros, Output output) {
        Dump.Contents contents = dump.contents();
        dump.findings().remedies().forEach(remedy -> output.warning("hint: " + remedy));
        dump.findings().warnings().forEach(warning -> output.warning("warning: " + warning));
        boolean archived = ArchiveOptions.isArchive(input);
        output.note("read " + Text.count(contents.lines(), "line")
                + (archived
                        ? " from the archive"
                        : isRebuild ? " from the dump of Kafka" : " as " + contents.format()));
        if (!isRebuild && !dryRun) {
            output.note(Text.printable(dump.columns().uses().entrySet().stream()
                    .map(use -> use.getKey() + (use.getKey().equals(use.getValue()) ? "" : " (" + use.getValue() + ")"))
                    .collect(Collectors.joining(", ", "columns: ", ""))));
        }
        if (!dumpOptions.conditions.isEmpty()) {
            output.note("--where excluded " + Text.count(contents.filtered(), "row"));
        }
        if (contents.superseded() > 0) {
            output.note("later actions replaced " + Text.count(contents.superseded(), "earlier action"));
        }
        if (contents.undated() > 0) {
            output.note("using the time of the dump, " + Dates.text(dumpedMicros) + ", as the date of "
                    + Text.count(contents.undated(), "row")
                    + (dumpOptions.asOf == null ? " (change it with --as-of)" : ""));
        }
    }

    /** Rejected lines often mean that the others were misread as well, and an import cannot be undone. */
    private void requireValid(Dump dump) {
        long rejected = rejectedSeen + malformedInArchive;
        if (rejected > 0 && !skipRejected) {
            throw new Failure(
                    ExitCode.NO,
                    Text.count(rejected, "line") + " rejected, so nothing was imported: correct the file or the"
                            + " options"
                            + (dump.contents().lines() > 0
                                    ? ", or import only the valid lines with --skip-rejected"
                                    : ""));
        }
    }

    private int transfer(Dump dump, long dumpedMicros, List<CellNodes> nodes, List<String> names, Output output) {
        long start = shell.time().nanos();
        Transfer transfer = new Transfer(dump, shell.time(), timeoutOr(TIMEOUT), output);
        transfer.requireAcceptedRelations(nodes.get(0));
        transfer.findOrphans(
                nodes.get(0),
                orphan -> reject(
                        orphan.number(),
                        "the comment " + orphan.line().requiredComment().orElseThrow()
                                + " is not under this post, neither in the file nor in the cluster",
                        output));
        OptionalLong guard = force ? OptionalLong.empty() : OptionalLong.of(dumpedMicros);
        Optional<Tally> written = Optional.empty();
        if (!dryRun && !check) {
            requireValid(dump);
            written = Optional.of(transfer.write(nodes.get(0), guard, () -> Failure.rejected(tooOld(dumpedMicros))));
        }
        long sent = shell.time().nanos();
        // The only node has just reported an outcome for each line, so a comparison would add nothing.
        Comparison found = written.isPresent() && nodes.size() == 1
                ? new Comparison(List.of(written.get()), 0)
                : transfer.compare(nodes, dryRun ? guard : OptionalLong.empty(), !dryRun);
        ImportReport report = new ImportReport(
                dump,
                written.map(tally -> tally.count(ImportOutcome.ADDED)).orElse(0L),
                names,
                found,
                Duration.ofNanos(sent - start),
                Duration.ofNanos(shell.time().nanos() - sent));
        if (report.maxCount(ImportOutcome.TOO_OLD) > 0) {
            output.warning(tooOld(dumpedMicros));
        }
        List<String> problems = problems(report);
        if (output.isJson()) {
            output.json(report.json(problems.isEmpty()));
        } else {
            if (dryRun && !isRebuild) {
                output.table(dump.columns().table());
                output.line("");
                if (!dump.contents().samples().isEmpty()) {
                    output.table(report.samples());
                    output.line("");
                }
            }
            output.table(report.table(dryRun, !isRebuild));
            output.verdict(problems.isEmpty(), verdict(report, problems));
        }
        return problems.isEmpty() ? ExitCode.OK : ExitCode.NO;
    }

    private static String tooOld(long dumpedMicros) {
        return "the dump of " + Dates.text(dumpedMicros) + " is too old: the cluster has purged newer unlikes, so an"
                + " import may restore likes that users removed. Take a new dump, or accept that with --force";
    }

    /** Returns the reasons for exit status 1. */
    private List<String> problems(ImportReport report) {
        Map<String, Long> lines = new LinkedHashMap<>();
        lines.put(
                "rejected",
                malformedInArchive
                        + report.dump().findings().rejected()
                        + report.maxCount(ImportOutcome.FUTURE)
                        + report.maxCount(ImportOutcome.ORPHAN));
        lines.put("too old", report.maxCount(ImportOutcome.TOO_OLD));
        lines.put(
                "in conflict with an earlier import (correct a count with a later date or --as-of)",
                report.maxCount(ImportOutcome.CONFLICT));
        if (!dryRun) {
            lines.put("missing", report.maxCount(ImportOutcome.MISSING));
            lines.put("inconsistent between regions", report.found().differing());
        }
        if (strict) {
            lines.put("inside a quoted field", report.dump().findings().enclosed());
            lines.put("with a different date", report.maxCount(ImportOutcome.OTHER_DATE));
            lines.put("superseded", report.maxCount(ImportOutcome.SUPERSEDED));
            lines.put("erased", report.maxCount(ImportOutcome.ERASED));
        }
        return lines.entrySet().stream()
                .filter(fault -> fault.getValue() > 0)
                .map(fault -> Text.count(fault.getValue(), "line") + " " + fault.getKey())
                .toList();
    }

    private String verdict(ImportReport report, List<String> problems) {
        String done = dryRun
                ? "would add " + Text.count(report.found().tallies().get(0).count(ImportOutcome.MISSING), "line")
                : check
                        ? "compared " + Text.count(report.dump().contents().lines(), "line")
                        : "added " + Text.count(report.added(), "line") + " in " + Text.seconds(report.writing());
        int warnings = report.dump().findings().warnings().size();
        done += warnings == 0 ? "" : ", with " + Text.count(warnings, "warning");
        if (!problems.isEmpty()) {
            return done + "; " + String.join(", ", problems);
        }
        return dryRun
                ? done + "; nothing was written"
                : done + "; nothing is missing from " + String.join(", ", report.names());
    }
}
