package dev.likewise.cli.dump;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Relation;
import dev.likewise.node.feature.transfer.DumpLine;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Reads dumps with the options that a test sets, and keeps the result of the last read. */
final class DumpReading {
    static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    static final String DUMPED = "2025-01-01T00:00:00.000000Z";

    Map<String, String> roles = Map.of();
    List<String> where = List.of();
    List<String> ignored = List.of();
    boolean trustsIds;

    /** Each with its line number in front. */
    final List<String> rejected = new ArrayList<>();

    Findings findings;
    Dump.Contents contents;

    private final Path dir;

    DumpReading(Path dir) {
        this.dir = dir;
    }

    List<DumpLine> lines(Path file) {
        long dumped = Dates.parse(DUMPED, BERLIN);
        Dump.Options options =
                new Dump.Options(new Columns(roles, where, ignored, Relation.LIKE), trustsIds, BERLIN, dumped, dumped);
        rejected.clear();
        List<DumpLine> lines = new ArrayList<>();
        try (Dump dump = Dump.open(
                file,
                options,
                () -> dir.resolve(UUID.randomUUID().toString()),
                (why, line) -> rejected.add(line + " " + why))) {
            dump.forEach(entry -> lines.add(entry.line()));
            findings = dump.findings();
            contents = dump.contents();
        }
        assertThat(contents.lines()).isEqualTo(lines.size());
        assertThat(findings.rejected()).isEqualTo(rejected.size());
        return lines;
    }

    /** The lines as {@code post user date}, {@code post +count} or {@code post -user date}, without the dump's time. */
    List<String> read(Path file) {
        return lines(file).stream()
                .map(line -> line.post() + " "
                        + (line.isBase()
                                ? "+" + line.baseCount()
                                : (line.isUnlike() ? "-" : "") + line.user() + " " + Dates.text(line.dateMicros())))
                .map(text -> text.replace(" " + DUMPED, ""))
                .toList();
    }

    List<String> read(String text) throws IOException {
        return read(file(text, StandardCharsets.UTF_8));
    }

    Path file(String text, Charset charset) throws IOException {
        return Files.writeString(dir.resolve("dump"), text, charset);
    }
}
