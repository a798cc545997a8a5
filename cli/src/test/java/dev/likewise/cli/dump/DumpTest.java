package dev.likewise.cli.dump;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.cli.shell.Failure;
import dev.likewise.node.feature.transfer.DumpLine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The formats. The files in {@code dumps} are what redis-cli 7, PostgreSQL 15 and pandas wrote. */
class DumpTest {
    private static final Path REAL = Path.of("src/test/resources/dev/likewise/cli/dumps");
    private static final String ANN = "42 ann 2017-07-14T02:40:00.250000Z";
    private static final String ZOE = "42 zoë 2020-01-13T12:26:40.123456Z";
    private static final String ODD = "42 a,\"b\"\\c";

    @TempDir
    Path dir;

    private DumpReading dump;

    @BeforeEach
    void create() {
        dump = new DumpReading(dir);
    }

    @Test
    void postgresCsvIsReadAndPgDumpIsRejectedWithARecipe() {
        dump.ignored = List.of("id", "note");

        assertThat(dump.read(REAL.resolve("postgres.csv"))).containsExactly(ANN, ZOE, ODD);
        assertThat(dump.rejected).isEmpty();
        assertThatThrownBy(() -> dump.read(REAL.resolve("postgres.sql"))).hasMessageEndingWith(Format.RECIPES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"post,user\n7,ann", "post,user\r\n7,\"ann\"", "post\tuser\n7\tann"})
    void aMissingFinalLineBreakOnlyCausesAWarning(String text) throws IOException {
        assertThat(dump.read(text)).containsExactly("7 ann");
        assertThat(dump.findings.warnings()).singleElement().asString().contains("no line break");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "post,user\r7,ann\r",
                "\n\"post\";\"user\"\n7;ann\n \n",
                " {\"post\":7,\"user\":\"ann\"}",
                "\"SMEMBERS 7\"\r\n\"ann\"\r\n\"SMEMBERS 8\"\r\n\r\n\"GET 8\"\r\nNULL\r\n"
            })
    void lineBreaksAndBlankLinesDoNotMatter(String text) throws IOException {
        assertThat(dump.read(text)).containsExactly("7 ann");
        assertThat(dump.rejected).isEmpty();
        assertThat(dump.findings.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"post,user\n", "post,user\n7,\"", "{", "\"SMEMBERS 7\"\n\""})
    void anOverlongRowIsRejected(String start) {
        assertThatThrownBy(() -> dump.read(start + "x,".repeat(TextFile.ROW_CHARS_MAX)))
                .isInstanceOf(Failure.class)
                .hasMessageMatching(".*(more than|too long).*");
    }

    @Test
    void escapesOfMysqlAreRejectedAndItsZeroDateIsMissing() throws IOException {
        assertThat(dump.read("post\tuser\tdate\n7\tann\t0000-00-00 00:00:00\n7\ta\\\\b\t\\N\n7\t\\N\t\\N\n"))
                .containsExactly("7 ann");
        assertThat(dump.rejected)
                .containsExactly("3 user: 'a\\\\b' still has quotes or escapes", "4 user: '\\N' is SQL's null value");
        assertThat(dump.findings.warnings()).singleElement().asString().startsWith("line 2: the date is missing");
    }

    @Test
    void mysqlWritesNullForTheUserOfATotal() throws IOException {
        assertThat(dump.read("post_id\tuser_id\ttotal\n7\tann\tNULL\n7\tNULL\t5\n7\tNULL\tNULL\n"))
                .containsExactly("7 ann", "7 +4");
        assertThat(dump.rejected).containsExactly("4 user: 'NULL' is SQL's null value");
    }

    @Test
    void tsvHasQuotesAndNoEscapes() throws IOException {
        assertThat(dump.read("post\tuser\n7\tCORP\\nick\n7\t\"a\"\"b\"\n")).containsExactly("7 CORP\\nick", "7 a\"b");
    }

    @Test
    void pandasTurnsIdsIntoFloatsWhenOneIsMissing() {
        dump.ignored = List.of("column1");

        assertThat(dump.read(REAL.resolve("pandas.csv"))).containsExactly("42 +10");
        assertThat(dump.rejected).containsExactly("2 user: '7.0' was formatted as a number");
    }

    @Test
    void excelWritesSemicolonsAndAppendsEmptyRows() throws IOException {
        assertThat(dump.read("\uFEFFpost;user\r\n1,5;ann\r\n;\r\n;\r\n")).containsExactly("1,5 ann");
        assertThat(dump.rejected).isEmpty();
    }

    @Test
    void anIdThatIsNotUtf8IsNotChangedSilently() throws IOException {
        Path file = dump.file("post,user\np,zoë\np,ann\n", ISO_8859_1);

        assertThat(dump.read(file)).containsExactly("p ann");
        assertThat(dump.rejected).containsExactly("2 user: has bytes that are not UTF-8");
        assertThat(dump.findings.remedies()).singleElement().asString().contains("iconv");

        assertThat(dump.read("\"SMEMBERS p\"\n\"zo\\xeb\"\n")).isEmpty();
        assertThat(dump.rejected).containsExactly("2 user: has bytes that are not UTF-8");

        assertThat(dump.read("post,user\np,zoÃ«\n")).isEmpty();
        assertThat(dump.rejected).containsExactly("2 user: 'zoÃ«' was decoded with the wrong character set");
    }

    @Test
    void baseCountIsTheTotalMinusTheLikers() {
        assertThat(dump.read(REAL.resolve("postgres-totals.csv"))).containsExactly(ANN, ZOE, ODD, "42 +7", "43 +7");
    }

    @Test
    void aJoinMayRepeatATotalButNotChangeIt() throws IOException {
        assertThat(dump.read("post,user,like_count\np,a,5\np,b,5\np,c,6\nq,a,1\nq,b,1\n"))
                .hasSize(6)
                .endsWith("p +3", "q +0");
        assertThat(dump.rejected).containsExactly("4 total: 6, but line 2 says 5");
        assertThat(dump.findings.warnings()).singleElement().asString().startsWith("line 5: the post has more likers");
    }

    @Test
    void redisGivesSetsAndCountersAndItsErrorsAreBadLines() {
        assertThat(dump.read(REAL.resolve("redis-sets.txt")))
                .containsExactly("42 ann", ODD, "42 zoë", "my \"post\" bob", "42 +7", "my \"post\" +0");
        assertThat(dump.rejected)
                .singleElement()
                .asString()
                .startsWith("6 not a reply with values: 'ERROR,\"WRONGTYPE");
    }

    @Test
    void theScoresOfASortedSetAreDates() {
        assertThat(dump.read(REAL.resolve("redis-sorted-sets.txt")))
                .containsExactly(ANN, "42 zoë 2020-09-13T12:26:40.123000Z");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "\"SMEMBERS q | 3",
                "\"SMEMBERS q\"/ | 4",
                "\"SMEMBERS q\"/\"bob\" | 4",
                "\"ZRANGE q\"/\"bob\"/ | 4"
            })
    void truncatedRedisOutputIsRejectedWithItsLineNumber(String end, String line) throws IOException {
        dump.read("\"SMEMBERS p\"\n\"ann\"\n" + end.replace('/', '\n'));

        assertThat(dump.rejected).singleElement().asString().startsWith(line);
    }

    @Test
    void aSetMayBeLongerThanAnyLine() throws IOException {
        String elements = "\"a-user-with-a-long-name\",".repeat(50_000);

        assertThat(dump.lines(dump.file("\"SMEMBERS p\"\n" + elements + "\"last\"\n", UTF_8)))
                .hasSize(50_001);
    }

    @Test
    void badLinesAreNamedAndDoNotStopTheRest() throws IOException {
        String text = """
                postId;User ID;liked_at\r
                p;a;2020-01-01\r
                p;;2020-01-01
                p;b

                p;NULL;2020-01-01
                p;d;yesterday
                p;e;2025-01-02
                p;\uDBFF\uDFFF;
                p;"f;g";
                p;j;;
                """;

        assertThat(dump.read("\uFEFF" + text)).containsExactly("p a 2019-12-31T23:00:00.000000Z", "p f;g");
        assertThat(dump.rejected)
                .map(reason -> reason.replaceFirst(" \\(.*", ""))
                .containsExactly(
                        "3 user: missing",
                        "4 2 fields",
                        "6 user: 'NULL' is SQL's null value",
                        "7 date: 'yesterday'",
                        "8 date: '2025-01-02' is in the future",
                        "9 user: U+10FFFF is reserved",
                        "11 4 fields");
    }

    @Test
    void foreignRecordTypeColumnCanBeFilteredOrIgnored() throws IOException {
        String polymorphic = "record_type,post_id,user_id\nPost,42,ann\nComment,42,bob\n";

        assertThat(dump.read(polymorphic)).isEmpty();
        assertThat(dump.findings.remedies())
                .singleElement()
                .asString()
                .contains("--where record_type=VALUE", "--ignore record_type");

        dump.where = List.of("record_type=Post");
        assertThat(dump.read(polymorphic)).containsExactly("42 ann");
        assertThat(dump.rejected).isEmpty();

        dump.where = List.of();
        dump.ignored = List.of("record_type");
        assertThat(dump.read(polymorphic)).containsExactly("42 ann", "42 bob");
    }

    @Test
    void filteringAnExportNeverTurnsOtherRecordsIntoLikes() throws IOException {
        Path export = dump.file("post,user,record_type\n42,ann,\n42,bob,relation:shares\n", UTF_8);

        dump.where = List.of("record_type=relation:shares", "record_type=misspelled");
        assertThat(dump.lines(export)).extracting(DumpLine::recordType).containsExactly("relation:shares");

        dump.where = List.of("record_type!=misspelled");
        assertThat(dump.lines(export)).extracting(DumpLine::recordType).containsExactly("", "relation:shares");
    }

    @Test
    void jsonMayHaveNumbersForIdsAndIgnoredMembers() throws IOException {
        dump.ignored = List.of("more");

        assertThat(dump.read("""
                        {"post_id":42,"more":{"user":[1]},"userId":"ann","createdAt":1500000000250}
                        {"post_id":42,"userId":
                        {"post_id":42,"userId":true}
                        {"post_id":42,"userId":{"$oid":"1"}}
                        {"post_id":42,"userId":"a","userId":"b"}
                        {"post_id":42,"userId":7.0}
                        {"post_id":42,"userId":null,"base_count":9}""")).containsExactly(ANN, "42 +9");
        assertThat(dump.rejected)
                .containsExactly(
                        "2 not JSON",
                        "3 userId: neither a string nor a number",
                        "4 userId: neither a string nor a number",
                        "5 the object has two members with the same name",
                        "6 user: '7.0' was formatted as a number");
    }

    @Test
    void gzipIsReadAndATruncatedOneFailsBeforeAnyLineIsGiven() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            Files.copy(REAL.resolve("postgres.csv"), gzip);
        }
        Path truncated = Files.write(dir.resolve("cut"), Arrays.copyOf(bytes.toByteArray(), bytes.size() - 12));
        dump.ignored = List.of("id", "note");

        assertThat(dump.read(Files.write(dir.resolve("whole"), bytes.toByteArray())))
                .containsExactly(ANN, ZOE, ODD);
        assertThatThrownBy(() -> dump.read(truncated))
                .isInstanceOf(Failure.class)
                .hasMessageStartingWith("cannot read");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            42,ann,2020-01-01\\n                                => If the file has no header
            [{"post":1,"user":2}]\\n                            => To convert it
            -- MySQL dump 10.13, for Linux\\n                   => To convert it
            ` post | user \\n------+------\\n    7 | ann\\n`    => To convert it
            +------+------+\\n| post | user |\\n                => To convert it
            post|user\\n7|ann\\n(1 row)\\n                      => To convert it
            sep=;\\npost;user\\n                                => To convert it
            ann\\nbob\\n                                        => To convert it
            PGDMP\\n                                            => To convert it
            post,user\\n7,"a"x\\n7,b\\n                         => line 2: a quote is not closed
            post,user\\n7,a\\n7,"b\\n7,c\\n                     => line 3: a quote is not closed
            "SMEMBERS p"\\n"ann","bo                            => line 2: a value is truncated
            post,user\\n                                        => has no likes
            ``                                                  => has no likes
            PK\3\4\0x                                           => a workbook
            """)
    void anUnusableFileIsRejectedAsAWhole(String text, String remedy) {
        assertThatThrownBy(() ->
                        dump.read(text.replace("\\n", "\n").replace("\\r", "\r").replace("\\t", "\t")))
                .isInstanceOf(Failure.class)
                .hasMessageContaining(remedy);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE"})
    void utf16IsRejectedWithARecipe(String charset) throws IOException {
        Path file = dump.file("post,user\n7,ann\n", Charset.forName(charset));

        assertThatThrownBy(() -> dump.read(file)).hasMessageContainingAll("UTF-16", Format.RECIPES);
    }
}
