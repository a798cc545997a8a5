package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.AdminClient.ExportPage;
import dev.likewise.cli.client.Answer;
import dev.likewise.cli.client.CellNodes;
import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.NodeClient.EventsPage;
import dev.likewise.cli.dump.Dates;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.api.NodeStatus;
import dev.likewise.node.http.admin.DumpLine;
import dev.likewise.node.json.JsonText;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.GZIPOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise export}. */
@Command(
        name = "export",
        description =
                "Writes all likes with their dates and reactions, the base counts, comments, shares, saves and settings,"
                        + " as a file that import reads. Taps continue meanwhile.",
        footer = {
            "",
            "Examples:",
            "  likewise export likes.csv",
            "  likewise export likes.ndjson.gz --admin 127.0.0.1:7081",
            "  likewise export --json",
            "  likewise export counts.ndjson --of counts --url http://127.0.0.1:8080"
        })
public final class ExportCommand extends ClientCommand {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int BUFFER_BYTES = 1 << 16;

    @Parameters(
            paramLabel = "FILE",
            defaultValue = "-",
            description =
                    "CSV, or NDJSON if the name has .ndjson or .jsonl; gzipped if it ends in .gz. Default: standard"
                            + " output, as CSV, or as NDJSON with --json.")
    Path file;

    @Option(names = "--force", description = "Replace FILE if it exists.")
    boolean force;

    @Option(
            names = "--of",
            paramLabel = "WHAT",
            description = "Export for a consumer of the changes: likes, counts or everything. Reads from --url, writes"
                    + " NDJSON, and prints the cursor from which 'likewise changes --of' goes on.")
    String of;

    private long likes;
    private long baseCounts;
    private long comments;
    private long settings;

    public ExportCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        if (isToFile() && Files.exists(file) && !(force && Files.isRegularFile(file))) {
            throw Failure.usage(file + " exists: give another name, or replace a file with --force");
        }
        Instant begun = Instant.now();
        if (of != null) {
            return forConsumer(begun, output);
        }
        CellNodes cells = cellsAround(adminClient("one node has all likes, or knows the cells that have them"));
        List<String> sources = new ArrayList<>();
        for (CellNodes.Part part : cells.parts()) {
            Answer<NodeStatus> status = part.node().status();
            String source = status.label() + (part.cell().isEmpty() ? "" : " in cell " + part.cell());
            if (!status.value().behind().isEmpty()) {
                output.warning(source + " lacks recent taps of "
                        + String.join(", ", status.value().behind()) + ", and so will the export");
            }
            sources.add(source);
        }
        String name = file.getFileName().toString();
        boolean ndjson = isToFile() ? name.contains(".ndjson") || name.contains(".jsonl") : output.isJson();
        Exported done = write(begun, out -> {
            out.write(ndjson ? "" : "post,user,date,base_count,setting,reaction_kind,setting_key,setting_value\n");
            for (CellNodes.Part part : cells.parts()) {
                writeDump(part.node(), out, ndjson, output);
            }
            cells.requireSameRanges();
            return new Exported(file.toString(), likes, baseCounts, comments, settings, begun);
        });
        String summary = "exported " + Text.count(likes, "like") + ", " + Text.count(baseCounts, "base count") + ", "
                + Text.count(comments, "comment") + " and " + Text.count(settings, "setting") + " from "
                + String.join(", ", sources);
        return report(done, summary, output);
    }

    private int forConsumer(Instant begun, Output output) {
        NodeClient node = nodes().get(0);
        ExportedForConsumer done = write(begun, out -> writeLines(node, out, output));
        String summary = "exported " + Text.count(done.lines(), "line") + "; go on with '" + Shell.program()
                + " changes --of " + of + " --follow --after " + done.cursor() + "'";
        return report(done, summary, output);
    }

    private ExportedForConsumer writeLines(NodeClient node, Writer out, Output output) throws IOException {
        long lines = 0;
        EventsPage page = null;
        do {
            Optional<String> after = Optional.ofNullable(page).map(EventsPage::next);
            page = patiently(() -> node.lines(who(), "export", of, after), output);
            for (String line : page.lines()) {
                out.append(line).append('\n');
            }
            lines += page.lines().size();
        } while (page.more() && !shell.out().checkError());
        return new ExportedForConsumer(file.toString(), lines, page.next());
    }

    private boolean isToFile() {
        return !file.toString().equals("-");
    }

    private int report(Record json, String summary, Output output) {
        if (isToFile()) {
            output.result(json, summary);
        } else {
            output.note(summary);
        }
        return ExitCode.OK;
    }

    private <T> T patiently(Supplier<T> page, Output output) {
        return new Polling(shell.time(), timeoutOr(PATIENCE))
                .patiently(page, why -> output.note(why.getMessage() + "; trying again"));
    }

    private record ExportedForConsumer(String file, long lines, String cursor) {}

    private record Exported(String file, long likes, long baseCounts, long comments, long settings, Instant asOf) {}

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

    /** The file gets its name only when it is complete, so nobody takes half an export for a whole one. */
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
            // An import takes the file's time for the time of the dump.
            Files.setLastModifiedTime(partial, FileTime.from(begun));
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            return written;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private void writeDump(AdminClient node, Writer out, boolean ndjson, Output output) throws IOException {
        // Progress would mix with lines on the same terminal.
        boolean progress = output.progressWanted() && (isToFile() || !shell.outIsTerminal());
        Optional<String> cursor = Optional.empty();
        do {
            Optional<String> from = cursor;
            ExportPage page = patiently(() -> node.export(from), output);
            StringBuilder text = new StringBuilder();
            for (DumpLine line : page.lines()) {
                likes += line.isLike() ? 1 : 0;
                baseCounts += line.isBase() ? 1 : 0;
                comments += line.isComment() ? 1 : 0;
                settings += line.setting().isEmpty() || line.isComment() ? 0 : 1;
                text.append(ndjson ? json(line) : csv(line)).append('\n');
            }
            out.append(text).flush();
            cursor = page.next();
            if (progress) {
                output.progress(cursor.isPresent() ? Text.count(likes, "like") : "");
            }
        } while (cursor.isPresent() && !shell.out().checkError());
    }

    private static String csv(DumpLine line) {
        return quoted(line.post())
                + ','
                + quoted(line.user())
                + ','
                + Dates.text(line.dateMicros())
                + ','
                + (line.isBase() ? Long.toString(line.baseCount()) : "")
                + ','
                + line.setting()
                + ','
                + (line.reactionKind() == 0 ? "" : Integer.toString(line.reactionKind()))
                + ','
                + quoted(line.settingKey())
                + ','
                + quoted(line.settingValue());
    }

    private static String quoted(String id) {
        return id.indexOf(',') < 0 && id.indexOf('"') < 0 ? id : '"' + id.replace("\"", "\"\"") + '"';
    }

    /** A line of NDJSON, without its end. */
    static String json(DumpLine line) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("post", line.post());
        json.put("user", line.user());
        json.put("date", Dates.text(line.dateMicros()));
        json.put("base_count", line.isBase() ? line.baseCount() : "");
        json.put("setting", line.setting());
        json.put("reaction_kind", line.reactionKind() == 0 ? "" : line.reactionKind());
        json.put("setting_key", line.settingKey());
        json.put("setting_value", line.settingValue());
        json.values().removeIf(""::equals);
        return JsonText.of(json);
    }
}
