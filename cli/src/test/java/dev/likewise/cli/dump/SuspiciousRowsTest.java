package dev.likewise.cli.dump;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.cli.shell.Failure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that are well-formed, but would give wrong likes if they were taken at face value. */
class SuspiciousRowsTest {
    @TempDir
    Path dir;

    private DumpReading dump;

    @BeforeEach
    void create() {
        dump = new DumpReading(dir);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            NULL          | NULL
            \\N           | NULL
            <NA>          | ERROR
            `#N/A`        | ERROR
            7.0           | DECIMAL
            1,234         | DECIMAL
            1.23457E+11   | ROUNDED
            1,23457E+11   | ROUNDED
            1e+16         | ROUNDED
            ` ann`        | SPACES
            ann\u00A0     | SPACES
            b'ann'        | QUOTES
            ="007"        | QUOTES
            CORP\\\\ann   | QUOTES
            zo\uFFFD      | ENCODING
            """)
    void aDamagedIdIsRejectedUnlessIdsAreTrusted(String id, IdDamage kind) throws IOException {
        String quoted = '"' + id.replace("\"", "\"\"") + '"';
        String text = "post,user\np," + quoted + "\n" + quoted + ",ann\n";

        assertThat(dump.read(text)).isEmpty();
        assertThat(dump.rejected).containsExactly("2 " + kind.reason("user", id), "3 " + kind.reason("post", id));
        assertThat(dump.findings.remedies()).singleElement().asString().endsWith("--trust-ids");

        dump.trustsIds = true;
        assertThat(dump.read(text)).containsExactly("p " + id, id + " ann");
    }

    @ParameterizedTest
    @ValueSource(strings = {"12e45", "Nan", "1.5", "007", "o'neil", "ann@example.com", "NÃO", "São Paulo", "🐀", "-5"})
    void anOrdinaryIdIsAccepted(String id) throws IOException {
        assertThat(dump.read("post,user\np," + id + "\n")).containsExactly("p " + id);
    }

    @Test
    void longIdsThatAllEndInZerosWereRounded() throws IOException {
        String rounded = "post,user\np,ann\np,1234567890123450000\np,1234567890123460000\n";

        assertThatThrownBy(() -> dump.read(rounded)).hasMessageContainingAll("user id", "line 3", "--trust-ids");
        assertThat(dump.read(rounded + "p,1234567890123456789\n")).hasSize(4);
    }

    @Test
    void aRepeatedHeaderIsSkippedAndADifferentOneIsRejected() throws IOException {
        assertThat(dump.read("post,user\n7,ann\n\uFEFFpost,user\n7,bob\nuser_id,post_id\n"))
                .containsExactly("7 ann", "7 bob");
        assertThat(dump.findings.warnings()).containsExactly("line 3: the header is repeated and was skipped");
        assertThat(dump.rejected).containsExactly("5 row: 'user_id,post_id' looks like a header");
    }

    @Test
    void missingAndImplausibleDatesAreWarnedAbout() throws IOException {
        dump.read("post,user,date\n" + "p,a,NaT\n".repeat(7) + "p,b,1970-01-20 18:00:00\n");

        assertThat(dump.findings.warnings())
                .map(warning -> warning.replaceFirst(", (so|which) .*", ""))
                .containsExactly(
                        "lines 2, 3, 4, 5, 6 and 2 more: the date is missing", "line 9: the date is before 1990");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "post,user,note\n7,ann,x\n",
                "post,user,count\n7,ann,5\n",
                "post,user,user\n7,ann,bob\n",
                "post_id,comment_id,user\n7,8,ann\n",
                "comment_id,user\n8,ann\n",
                "status,user\nlike,ann\n",
                ",post,user\n0,7,ann\n",
                "{\"post\":7,\"user\":\"ann\"}\n{\"post\":7,\"user\":\"bob\",\"deleted\":true}\n"
            })
    void noColumnIsSkippedOrGuessedSilently(String text) {
        assertThatThrownBy(() -> dump.read(text)).isInstanceOf(Columns.MismatchException.class);
    }

    @Test
    void optionsDecideAboutEachColumn() throws IOException {
        dump.roles = Map.of("comment_id", "post", "fan", "user");
        dump.ignored = List.of("post_id", "fan.2");
        dump.where = List.of("kind=a", "kind=b", "gone=", "bot!=t");

        assertThat(dump.read("""
                        post_id,comment_id,fan,fan,kind,gone,bot
                        1,2,ann,x,a,,f
                        1,2,bob,x,b,NULL,
                        1,2,cy,x,c,,f
                        1,2,dan,x,a,2020-01-01,f
                        1,2,NULL,x,a,,t
                        """)).containsExactly("2 ann", "2 bob");
        assertThat(dump.contents.filtered()).isEqualTo(3);
        assertThat(dump.rejected).isEmpty();
    }

    @Test
    void aMisspelledOptionDoesNotGoUnnoticed() throws IOException {
        String text = "post,user,type\n7,ann,Post\n7,bob,Comment\n";

        dump.where = List.of("typ!=Comment");
        assertThatThrownBy(() -> dump.read(text)).hasMessageContaining("--where: the file has no column 'typ'");

        dump.where = List.of("type=Article");
        assertThatThrownBy(() -> dump.read(text)).hasMessageContaining("no row matches --where");

        dump.where = List.of("type!=comment");
        assertThat(dump.read(text)).containsExactly("7 ann");
        assertThat(dump.rejected).containsExactly("3 'Comment' almost matches --where type!=comment");
    }

    @Test
    void theLatestActionOfEachUserWinsInAnyOrderOfTheRows() throws IOException {
        assertThat(dump.read("""
                        post,user,action,date,total
                        p,ann,unlike,2020-01-02T00:00Z,
                        p,ann,like,2020-01-01T00:00Z,
                        p,bob,UNLIKE,2020-01-01T00:00Z,
                        p,bob,like,2020-01-01T00:00Z,
                        p,cy,view,2020-01-01T00:00Z,
                        p,dan,unlike,,
                        p,,,,10
                        """))
                .containsExactly("p -ann 2020-01-02T00:00:00.000000Z", "p bob 2020-01-01T00:00:00.000000Z", "p +9");
        assertThat(dump.contents.superseded()).isEqualTo(2);
        assertThat(dump.findings.warnings()).singleElement().asString().startsWith("line 5: no date orders");
        assertThat(dump.rejected)
                .map(reason -> reason.replaceFirst("( \\(|,).*", ""))
                .containsExactly("6 action: 'view'", "7 date: missing");
    }

    @Test
    void aFilterCannotHideUnlikes() throws IOException {
        dump.where = List.of("status=like");

        dump.read("post,user,status\n7,ann,like\n7,ann,unlike\n");

        assertThat(dump.rejected).singleElement().asString().startsWith("3 --where would exclude this unlike");
    }

    @Test
    void anActionColumnCannotBeInvertedOrPartlyAbsent() {
        assertThatThrownBy(() -> dump.read("{\"post\":7,\"user\":1}\n{\"post\":7,\"user\":1,\"liked\":false}\n"))
                .isInstanceOf(Failure.class)
                .hasMessageStartingWith("line 1 has no action");

        dump.roles = Map.of("is_deleted", "action");
        assertThatThrownBy(() -> dump.read("post,user,is_deleted\n7,ann,t\n")).hasMessageContaining("deleted row");
    }

    @Test
    void duplicatesDoNotChangeACount() throws IOException {
        assertThat(dump.read("post,user,total,base_count\np,ann,5,\np,ann,5,\nq,,,3\nq,,,4\n"))
                .containsExactly("p ann", "p ann", "q +3", "p +4");
        assertThat(dump.rejected).containsExactly("5 base_count: 4, but line 4 says 3");
    }

    @Test
    void conditionThatCannotExcludeAnythingIsReported() throws IOException {
        dump.where = List.of("deleted!=true");
        dump.read("post,user,deleted\np,ann,f\np,bob,t\n");
        assertThat(dump.rejected).containsExactly("3 't' almost matches --where deleted!=true");

        dump.where = List.of("state!=removd");
        dump.read("post,user,state\np,ann,ok\np,bob,gone\n");
        assertThat(dump.findings.warnings()).containsExactly("--where state!=removd matches no row: check its value");
    }

    @Test
    void totalWithAThousandsSeparatorIsNotTakenForADecimal() throws IOException {
        assertThat(dump.read("post;total\na;12.000\nb;12.0\nc;12.0000\n")).containsExactly("b +12", "c +12");
        assertThat(dump.rejected).singleElement().asString().startsWith("2 total: '12.000'");
    }

    @Test
    void rowsBetweenTwoStrayQuotesAreWarnedAbout() throws IOException {
        dump.ignored = List.of("note");

        dump.read("post,user,note\np,1,\"two\nlines\"\np,2,\"great\np,3,ok\np,4,size 12\"\n");

        assertThat(dump.findings.warnings()).singleElement().asString().startsWith("line 4: a quoted field contains");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nan", "None", "NA", "undefined"})
    void aNameThatResemblesAMissingValueIsImportedWithAWarning(String user) throws IOException {
        dump.where = List.of("user!=");

        assertThat(dump.read("post,user\np," + user + "\np,NULL\n")).containsExactly("p " + user);
        assertThat(dump.findings.warnings())
                .containsExactly("line 2: user: '" + user + "' is read as an id, but may be a missing value");
    }

    @Test
    void eachValueThatMatchesNoRowCausesAWarning() throws IOException {
        dump.where = List.of("rating=4", "rating=4.5", "rating=5", "rating=6", "rating=");

        assertThat(dump.read("post,user,rating\np,a,4.0\np,b,4.5\np,c,5.0\n")).containsExactly("p b");
        assertThat(dump.findings.warnings())
                .containsExactly(
                        "--where rating=4 matches no row: the file has the spelling '4.0'",
                        "--where rating=5 matches no row: the file has the spelling '5.0'",
                        "--where rating=6 matches no row: check its value",
                        "--where rating= matches no row: check its value");
    }

    @ParameterizedTest
    @CsvSource({"4,4.0", "Post,post", "t,true"})
    void aValueThatMatchesOnlyOneSpellingCausesAWarning(String value, String other) throws IOException {
        dump.where = List.of("x=" + value);

        assertThat(dump.read("post,user,x\np,a," + value + "\np,b," + other + "\n"))
                .containsExactly("p a");
        assertThat(dump.findings.warnings()).singleElement().asString().contains("misses some rows", other);
    }

    @Test
    void filtersDoNotDecideBetweenTwoCandidatesForARole() throws IOException {
        String text = "account_id,post_id,user_id\n5,p,ann\n";
        dump.where = List.of("account_id=5", "user_id!=");
        assertThatThrownBy(() -> dump.read(text)).hasMessageContaining("the user could be any of account_id, user_id");

        dump.roles = Map.of("user_id", "user");
        assertThat(dump.read(text)).containsExactly("p ann");
    }

    @Test
    void concatenatedGzipFilesAreReadCompletelyOrNotAtAll() throws IOException {
        String first = gzip("post,user\np,ann\n");
        String second = gzip("post,user\np,bob\n");

        assertThat(dump.read(dump.file(first + second + gzip(""), ISO_8859_1))).containsExactly("p ann", "p bob");
        for (String rest : List.of("\0\0" + second, second.substring(0, 5), second.substring(0, 15))) {
            assertThatThrownBy(() -> dump.read(dump.file(first + rest, ISO_8859_1)))
                    .hasMessageContainingAll("gzip data", "again");
        }
    }

    private static String gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(ISO_8859_1));
        }
        return bytes.toString(ISO_8859_1);
    }
}
