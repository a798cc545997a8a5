package dev.likewise.cli.command;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.TokenOption;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.client.Nearest;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.consumer.DumpConverter;
import dev.likewise.cli.consumer.FeedLine;
import dev.likewise.cli.consumer.MergedRegisters;
import dev.likewise.cli.dump.CsvExport;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Admin.NodeStatus;
import dev.likewise.client.CellNodes;
import dev.likewise.client.ChangeFeed;
import dev.likewise.client.ChangeFeed.FeedPage;
import dev.likewise.client.NodeResponse;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.node.feature.transfer.DumpLine;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.zip.GZIPOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise export}. */
@Command(
        name = "export",
        description =
                "Writes all likes with their dates and reactions, the base counts, comments, named relations and settings,"
                        + " as a file that import reads. Writes continue during the export.",
        footer = {
            "",
            "Reads the admin port, and finds the other cells from there. With --url it reads a node or a"
                    + " gateway instead, and a token needs the scope events:everything. --of reads --url unless"
                    + " --admin is given.",
            "",
            "Examples:",
            "  likewise export likes.csv",
            "  likewise export ann.json --user ann",
            "  likewise export for-excel.csv --escape-formulas",
            "  likewise export likes.ndjson.gz --admin 127.0.0.1:7081",
            "  likewise export --json --url http://127.0.0.1:8080",
            "  likewise export counts.ndjson --of counts --url http://127.0.0.1:8080"
        })
public final class ExportCommand extends ClientCommand {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int BUFFER_BYTES = 1 << 16;

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            defaultValue = "-",
            description =
                    "CSV, or NDJSON if the name has .ndjson or .jsonl; gzipped if it ends in .gz. Default: standard"
                            + " output, as CSV, or as NDJSON with --json.")
    Path file;

    @Option(names = "--force", description = "Replace FILE if it exists.")
    boolean force;

    @Option(
            names = "--escape-formulas",
            description =
                    "Make the CSV safe to open in a spreadsheet, by putting an apostrophe before fields that begin"
                            + " with =, +, - or @. An import removes it again.")
    boolean escapeFormulas;

    @Option(
            names = "--of",
            paramLabel = "WHAT",
            description = "Export for a consumer of the changes: likes, counts or everything. Writes"
                    + " NDJSON, and prints the cursor from which 'likewise changes --of' continues.")
    String of;

    @Option(
            names = "--user",
            paramLabel = "ID",
            description = "Export everything about one user from all cells, as a JSON document for that user to read.")
    String user;

    @Option(
            names = "--scratch",
            paramLabel = "DIR",
            description = "Where comments are kept until the last page is read. Default: Java's temporary directory.")
    Path scratch;

    @Mixin
    AdminOptions admins;

    @Mixin
    UrlOption urls;

    @Mixin
    TokenOption identity;

    /** The nodes have all writes up to this time. */
    private Optional<Instant> asOf = Optional.of(Instant.MAX);

    private long lines;
    private long likes;
    private long baseCounts;
    private long comments;
    private long otherRecords;

    /** An upper bound, because two pages can encounter the same unreadable row. */
    private long skipped;

    private boolean isBehind;

    @Override
    protected int run(Output output) {
        if (file.toString().matches("[a-z]+")) {
            // Otherwise 'likewise export list' would leave all data in a file that erasures do not reach.
            throw Failure.usage(
                    "export has no command '" + file + "': to write a file of this name, specify ./" + file);
        }
        if (isToFile() && Files.exists(file) && !(force && Files.isRegularFile(file))) {
            throw fileExists();
        }
        if (user != null) {
            rejectUnless(false, "with --user", "--of", "--scratch", "--escape-formulas", "--url", "--token-file");
            if (file.toString().matches("(?i).*\\.(csv|ndjson|jsonl)(\\.gz)?")) {
                throw Failure.usage("FILE: " + file + " (expected: a name with .json, which --user writes)");
            }
            return forUser(checkId("--user", user), Instant.now(), output);
        }
        if (of != null && scratch != null) {
            throw Failure.usage("--scratch has no effect with --of, which writes each line as it arrives");
        }
        if (escapeFormulas && (of != null || isNdjson(output))) {
            throw Failure.usage("--escape-formulas has no effect with NDJSON: omit it, or export CSV");
        }
        Instant begun = Instant.now();
        Source source = usesAdminPort(of == null) ? adminPorts(output) : publicPort();
        return of == null ? forImport(source, begun, output) : forConsumer(source, begun, output);
    }

    /**
     * The source of {@code GET /v1/export}.
     *
     * @param name the nodes that were read, which are known after the export
     * @param parts exports that together cover each user exactly once
     * @param requireComplete throws if users have moved between the parts since the export began
     */
    private record Source(Supplier<String> name, List<Part> parts, Runnable requireComplete) {}

    @FunctionalInterface
    private interface Part {
        FeedPage page(Optional<String> after);
    }

    private ChangeFeed.Content content() {
        return of == null ? ChangeFeed.Content.EVERYTHING : ChangesCommand.content(of);
    }

    private static FeedPage page(ChangeFeed feed, Optional<String> after) {
        return after.map(feed::continueExport).orElseGet(() -> feed.export(Optional.empty()));
    }

    /** A gateway, or a node with all users. Neither continues an export after a cell was split. */
    private Source publicPort() {
        Nearest nearest = urls.nearest(identity);
        Set<String> used = new LinkedHashSet<>();
        return new Source(
                () -> String.join(" and ", used),
                List.of(after -> nearest.call(node -> {
                    FeedPage page = page(node.changeFeed(content()), after);
                    used.add(node.url().toString());
                    return page;
                })),
                () -> {});
    }

    /** One node of each cell. */
    private Source adminPorts(Output output) {
        CellNodes cells =
                admins.discoverCells(admins.onlyClient("one node has all likes, or knows the cells that have them"));
        if (of != null && cells.parts().size() > 1) {
            throw Failure.usage("--of needs one cursor for all cells, which only a gateway has: specify its --url");
        }
        List<String> names = new ArrayList<>();
        List<Part> parts = new ArrayList<>();
        for (CellNodes.Part part : cells.parts()) {
            names.add(nameAndWarnIfBehind(part, output));
            // No change feed continues from a dump, so it need not wait for the disk, which may be full.
            parts.add(after -> page(part.changeFeed(content(), of == null), after));
        }
        return new Source(() -> String.join(", ", names), parts, cells::requireSameRanges);
    }

    private String nameAndWarnIfBehind(CellNodes.Part part, Output output) {
        NodeResponse<NodeStatus> status = part.node().status();
        String name = nameOf(status, part);
        if (status.value().lacksWrites()) {
            warnOfMissingWrites(name, status.value().behind(), output);
        }
        return name;
    }

    private static String nameOf(NodeResponse<?> response, CellNodes.Part part) {
        return response.label() + (part.cell().isEmpty() ? "" : " in cell " + part.cell());
    }

    private void warnOfMissingWrites(String name, List<String> regions, Output output) {
        isBehind = true;
        output.warning(name + " is missing recent taps from "
                + (regions.isEmpty() ? "another node" : String.join(", ", regions))
                + ", so the export will not include them");
    }

    /** Writes one record per line. An export that fails halfway is not valid JSON, even on standard output. */
    private int forUser(String id, Instant begun, Output output) {
        CellNodes cells = admins.discoverCells(admins.onlyClient("one node knows all cells"));
        Set<String> names = new LinkedHashSet<>();
        ExportedUser done = write(begun, out -> {
            out.append("{\"user\":" + TextNode.valueOf(id) + ",\"records\":[");
            for (CellNodes.Part part : cells.parts()) {
                Optional<String> cursor = Optional.empty();
                do {
                    Optional<String> after = cursor;
                    NodeResponse<CellNodes.UserPage> response =
                            withRetries(() -> part.exportUser(id, after), false, output);
                    CellNodes.UserPage page = response.value();
                    names.add(nameOf(response, part));
                    asOf = asOf.flatMap(others -> page.asOf().map(own -> Collections.min(List.of(others, own))));
                    if (page.lacksWrites() && !isBehind) {
                        warnOfMissingWrites(nameOf(response, part), page.behind(), output);
                    }
                    for (String record : page.records()) {
                        out.append(lines++ == 0 ? "\n" : ",\n").append(record);
                    }
                    skipped += page.unreadableRows();
                    cursor = page.nextCursor();
                } while (cursor.isPresent());
            }
            boolean complete = skipped == 0 && !isBehind;
            String time = asOf.map(known -> "\"" + Text.time(known) + "\"").orElse("null");
            out.append("\n],\"as_of\":" + time + ",\"complete\":" + complete + "}\n");
            return new ExportedUser(file.toString(), lines, complete);
        });
        report(done, "exported " + Text.count(lines, "record") + " from " + String.join(", ", names), output);
        if (lines == 0) {
            output.warning("nothing is stored about this user: check for a typo, because ids are case-sensitive");
        }
        if (isBehind) {
            throw new Failure(
                    ExitCode.NO, "the export may be incomplete: repeat it when no node is unreachable or behind");
        }
        return ExitCode.OK;
    }

    @FunctionalInterface
    private interface PageWriter {
        void write(FeedPage page) throws IOException;
    }

    /** Reads all pages, and returns the cursor of the last one. */
    private String read(Source source, PageWriter writer, Output output) throws IOException {
        // Progress would mix with lines on the same terminal.
        boolean progress = output.progressWanted() && (isToFile() || !shell.outIsTerminal());
        String cursor = "";
        for (Part part : source.parts()) {
            FeedPage page = null;
            do {
                Optional<String> after = Optional.ofNullable(page).map(FeedPage::cursor);
                page = withRetries(() -> part.page(after), after.isEmpty(), output);
                writer.write(page);
                lines += page.lines().size();
                skipped += page.unreadableRows();
                if (progress) {
                    output.progress(page.more() ? Text.count(lines, "line") + " read" : "");
                }
            } while (page.more() && !shell.out().checkError());
            cursor = page.cursor();
        }
        source.requireComplete().run();
        return cursor;
    }

    private int forConsumer(Source source, Instant begun, Output output) {
        String cursor = write(begun, out -> read(source, page -> copy(page, out), output));
        ExportedForConsumer done = new ExportedForConsumer(file.toString(), lines, cursor);
        String summary = "exported " + Text.count(done.lines(), "line") + "; continue with '" + Shell.program()
                + " changes --of " + of + " --follow --after " + done.cursor()
                + "', with the same address as --url and token as --token-file";
        return report(done, summary, output);
    }

    private static void copy(FeedPage page, Writer out) throws IOException {
        for (String line : page.lines()) {
            out.append(line).append('\n');
        }
    }

    private int forImport(Source source, Instant begun, Output output) {
        Exported done = write(begun, out -> {
            writeDump(source, out, output);
            return new Exported(file.toString(), likes, baseCounts, comments, otherRecords, begun);
        });
        String summary = "exported " + Text.count(likes, "like") + ", " + Text.count(baseCounts, "base count") + ", "
                + Text.count(comments, "comment") + " and " + Text.count(otherRecords, "other record") + " from "
                + source.name().get();
        return report(done, summary, output);
    }

    /** Writes the lines about comments last, because only then is it known whether each has its comment. */
    private void writeDump(Source source, Writer out, Output output) throws IOException {
        boolean ndjson = isNdjson(output);
        CsvExport csv = new CsvExport(escapeFormulas);
        try (Scratch directory = new Scratch(scratch, shell, output);
                MergedRegisters deferred = MergedRegisters.in(directory.resolve("comments"))) {
            Writer buffer = new BufferedWriter(out, BUFFER_BYTES);
            DumpConverter dump = new DumpConverter(line -> {
                count(line);
                buffer.append(ndjson ? line.toFileJson() : csv.row(line)).append('\n');
            });
            buffer.write(ndjson ? "" : csv.header() + "\n");
            read(source, page -> convert(page, deferred, dump), output);
            deferred.writeTo(dump);
            skipped += dump.skipped();
            buffer.flush();
        }
        if (csv.unescapedFormulas() > 0) {
            output.warning("warning: a spreadsheet could run " + Text.count(csv.unescapedFormulas(), "field")
                    + " of this export as a formula: to open it in one, export it with --escape-formulas");
        }
    }

    private boolean isNdjson(Output output) {
        String name = String.valueOf(file.getFileName());
        return isToFile() ? name.contains(".ndjson") || name.contains(".jsonl") : output.isJson();
    }

    private static void convert(FeedPage page, MergedRegisters deferred, DumpConverter dump) throws IOException {
        for (FeedLine line : FeedLine.of(page)) {
            RegisterChange change = line.change();
            if (change.key().subject().relation().isAboutComments()) {
                deferred.merge(line);
            } else {
                dump.convert(change);
            }
        }
    }

    private void count(DumpLine line) {
        likes += line.isLike() ? 1 : 0;
        baseCounts += line.isBase() ? 1 : 0;
        comments += line.isComment() ? 1 : 0;
        otherRecords += line.recordType().isEmpty() || line.isComment() ? 0 : 1;
    }

    private boolean isToFile() {
        return !file.toString().equals("-");
    }

    private int report(Record json, String summary, Output output) {
        if (isToFile()) {
            output.result(json, summary);
        } else if (shell.out().checkError()) {
            throw new Failure(
                    ExitCode.NO,
                    "the export is incomplete, because standard output did not accept all of it: specify a FILE");
        } else {
            output.note(summary);
        }
        if (skipped > 0) {
            throw new Failure(
                    ExitCode.NO,
                    "the export is incomplete, because up to " + Text.count(skipped, "unreadable row")
                            + " had to be skipped: export from another node, or run 'likewise cluster audit'");
        }
        return ExitCode.OK;
    }

    /**
     * Retries while a node is busy or restarting. Fails at once if no node responds to the first request, because the
     * address is then probably wrong.
     */
    private <T> T withRetries(Supplier<T> page, boolean isFirst, Output output) {
        return new Polling(shell.time(), timeoutOr(TIMEOUT)).retry(page, why -> {
            if (isFirst && why instanceof Unreachable) {
                throw why;
            }
            output.note(why.getMessage() + "; trying again");
        });
    }

    private record ExportedUser(String file, long records, boolean complete) {}

    private record ExportedForConsumer(String file, long lines, String cursor) {}

    private record Exported(String file, long likes, long baseCounts, long comments, long otherRecords, Instant asOf) {}

    @FunctionalInterface
    private interface Content<T> {
        /** Returns what was written. */
        T writeTo(Writer out) throws IOException;
    }

    private <T> T write(Instant begun, Content<T> content) {
        try {
            return isToFile() ? writeFile(begun, content) : content.writeTo(shell.out());
        } catch (IOException e) {
            throw Failure.usage("cannot write " + file + " (" + Failure.fileReason(e) + ")", e);
        }
    }

    /** Renames the file only when it is complete, so that a partial export cannot be mistaken for a whole one. */
    private <T> T writeFile(Instant begun, Content<T> content) throws IOException {
        String name = file.getFileName().toString();
        Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), name + ".", ".partial");
        partial.toFile().deleteOnExit();
        try {
            T written;
            try (OutputStream bytes = Files.newOutputStream(partial);
                    Writer out = new OutputStreamWriter(
                            name.endsWith(".gz") ? new GZIPOutputStream(bytes, BUFFER_BYTES) : bytes,
                            StandardCharsets.UTF_8)) {
                written = content.writeTo(out);
            }
            try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            // An import uses the modification time as the time of the dump.
            Files.setLastModifiedTime(partial, FileTime.from(begun));
            if (force) {
                Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.move(partial, file);
            }
            return written;
        } catch (FileAlreadyExistsException e) {
            throw fileExists();
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private Failure fileExists() {
        return Failure.usage(file + " exists: specify another name, or replace a file with --force");
    }
}
