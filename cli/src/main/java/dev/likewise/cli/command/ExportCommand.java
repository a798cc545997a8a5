package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.AdminClient.ExportPage;
import dev.likewise.cli.client.Answer;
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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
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
            "  likewise export --json"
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

    private long likes;
    private long baseCounts;
    private long comments;
    private long settings;

    public ExportCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        boolean toFile = !file.toString().equals("-");
        if (toFile && Files.exists(file) && !(force && Files.isRegularFile(file))) {
            throw Failure.usage(file + " exists: give another name, or replace a file with --force");
        }
        AdminClient node = adminClient("each node has all likes");
        Instant begun = Instant.now();
        Answer<NodeStatus> status = node.status();
        if (!status.value().behind().isEmpty()) {
            output.warning(status.label() + " lacks recent taps of "
                    + String.join(", ", status.value().behind()) + ", and so will the export");
        }
        try {
            if (toFile) {
                writeFile(node, begun, output);
            } else {
                write(node, shell.out(), output.isJson(), output);
            }
        } catch (IOException e) {
            throw Failure.usage("cannot write " + file + " (" + Failure.fileReason(e) + ")", e);
        }
        String summary = "exported " + Text.count(likes, "like") + ", " + Text.count(baseCounts, "base count") + ", "
                + Text.count(comments, "comment") + " and " + Text.count(settings, "setting") + " from "
                + status.label();
        if (toFile) {
            output.result(new Exported(file.toString(), likes, baseCounts, comments, settings, begun), summary);
        } else {
            output.note(summary);
        }
        return ExitCode.OK;
    }

    private record Exported(String file, long likes, long baseCounts, long comments, long settings, Instant asOf) {}

    /** The file gets its name only when it is complete, so nobody takes half an export for a whole one. */
    private void writeFile(AdminClient node, Instant begun, Output output) throws IOException {
        String name = file.getFileName().toString();
        Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), name + ".", ".partial");
        partial.toFile().deleteOnExit();
        try {
            try (OutputStream bytes = Files.newOutputStream(partial);
                    Writer out = new OutputStreamWriter(
                            name.endsWith(".gz") ? new GZIPOutputStream(bytes, BUFFER_BYTES) : bytes,
                            StandardCharsets.UTF_8)) {
                write(node, out, name.contains(".ndjson") || name.contains(".jsonl"), output);
            }
            try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            // An import takes the file's time for the time of the dump.
            Files.setLastModifiedTime(partial, FileTime.from(begun));
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private void write(AdminClient node, Writer out, boolean ndjson, Output output) throws IOException {
        // Progress would mix with lines on the same terminal.
        boolean progress = output.progressWanted() && !(file.toString().equals("-") && shell.outIsTerminal());
        out.write(ndjson ? "" : "post,user,date,base_count,setting,reaction_kind,setting_key,setting_value\n");
        Optional<String> cursor = Optional.empty();
        do {
            Optional<String> from = cursor;
            ExportPage page = new Polling(shell.time(), timeoutOr(PATIENCE))
                    .patiently(() -> node.export(from), why -> output.note(why.getMessage() + "; trying again"));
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
