package dev.likewise.cli.dump;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.feature.transfer.DumpLine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CsvExportTest {
    private static final long DATE = 1_500_000_000_000_000L;

    /** A cell that is a formula, for a spreadsheet that splits at commas or at semicolons. */
    private static final String FORMULA = "(?m)(^|[,;])[\" ]*[=+@＝-]";

    private static final List<DumpLine> LINES = Stream.of(
                    "=HYPERLINK(\"x\")",
                    "+1",
                    "-1",
                    "@ann",
                    " =1",
                    "＝1",
                    "a;=1",
                    "a;\"=1",
                    "'=1",
                    "''",
                    "a;'b",
                    "NULL",
                    "nan",
                    "\\N",
                    "7.0",
                    "user",
                    "100000000000000000000000")
            .flatMap(id -> Stream.of(
                    new DumpLine(id, id, DATE, DumpLine.NO_BASE, ""),
                    new DumpLine("", id, DATE, DumpLine.NO_BASE, "block", 0, id, ""),
                    new DumpLine("", id, DATE, DumpLine.NO_BASE, "hidden_words", 0, "", "{\"words\":[\"a;=b;'c\"]}")))
            .toList();

    @TempDir
    Path dir;

    private static String export(CsvExport csv) {
        return LINES.stream().map(csv::row).collect(Collectors.joining("\n", csv.header() + "\n", "\n"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anImportReadsEveryIdBackWithoutOptions(boolean escapes) throws IOException {
        DumpReading dump = new DumpReading(dir);

        assertThat(dump.lines(dump.file(export(new CsvExport(escapes)), UTF_8))).isEqualTo(LINES);
        assertThat(dump.findings.warnings()).isEmpty();
    }

    @Test
    void escapingLeavesNoFormula() {
        CsvExport plain = new CsvExport(false);
        CsvExport escaping = new CsvExport(true);

        assertThat(export(plain)).containsPattern(FORMULA);
        assertThat(plain.unescapedFormulas()).isPositive();
        assertThat(export(escaping)).doesNotContainPattern(FORMULA);
        assertThat(escaping.unescapedFormulas()).isZero();
    }

    @Test
    void anExportThatASpreadsheetHasSavedIsNoLongerTrusted() throws IOException {
        DumpReading dump = new DumpReading(dir);

        assertThat(dump.read(new CsvExport(false).header() + "\np,1.23457E+11,2020-01-01T00:00:00.000000Z,,,,,\n"))
                .isEmpty();
    }
}
