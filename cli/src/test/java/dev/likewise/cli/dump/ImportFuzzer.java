package dev.likewise.cli.dump;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Relation;
import dev.likewise.node.feature.transfer.DumpLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The input is a byte of options, followed by a file to import. Only validation may reject the file. An import then
 * delivers the rows that validation has counted, a node can decode them, and an export of them imports unchanged.
 */
public final class ImportFuzzer {
    private static final long DUMPED_MICROS = 1_750_000_000_000_000L;
    private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");

    /** Opening the store for rows that depend on each other takes a hundred times longer than the rest. */
    private static final char WITH_STORE = 's';

    private static final char TRUST_IDS = 't';
    private static final char DEFAULTS = '-';

    /** Ends an input that needs the store, but lacks the option for it. */
    private static final class NeedsStore extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private ImportFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        if (input.length == 0) {
            return;
        }
        Path directory = Files.createTempDirectory("likewise-fuzz-");
        try {
            Path file = Files.write(directory.resolve("dump"), Arrays.copyOfRange(input, 1, input.length));
            check(file, (char) input[0]);
        } catch (NeedsStore e) {
            // The same file with the option WITH_STORE covers the rest.
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static void check(Path file, char option) throws IOException {
        Dump dump;
        try {
            dump = open(file, option, option == WITH_STORE);
        } catch (Failure rejected) {
            assertThat(rejected.getMessage()).isNotBlank();
            return;
        }
        List<DumpLine> lines = linesOf(dump);
        assertThat(DumpLine.decode(DumpLine.encode(lines))).isEqualTo(lines);

        // An export has no unlikes, and one line for each register.
        Optional<DumpLine> exported =
                lines.stream().filter(line -> !line.isUnlike()).findFirst();
        if (exported.isPresent()) {
            CsvExport csv = new CsvExport(true);
            Path export = Files.writeString(
                    file.resolveSibling("export"), csv.header() + "\n" + csv.row(exported.get()) + "\n");
            assertThat(linesOf(open(export, DEFAULTS, option == WITH_STORE))).containsExactly(exported.get());
        }
    }

    private static List<DumpLine> linesOf(Dump dump) {
        try (dump) {
            List<DumpLine> lines = new ArrayList<>();
            dump.forEach(entry -> lines.add(entry.line()));
            assertThat((long) lines.size()).isEqualTo(dump.contents().lines());
            return lines;
        }
    }

    private static Dump open(Path file, char option, boolean withStore) {
        Dump.Options options = new Dump.Options(
                new Columns(Map.of(), List.of(), List.of(), Relation.LIKE),
                option == TRUST_IDS,
                ZONE,
                DUMPED_MICROS,
                DUMPED_MICROS);
        return Dump.open(
                file,
                options,
                () -> {
                    if (!withStore) {
                        throw new NeedsStore();
                    }
                    return file.resolveSibling(file.getFileName() + ".store");
                },
                (reason, line) -> {
                    assertThat(reason).isNotBlank();
                    assertThat(line).isPositive();
                });
    }
}
