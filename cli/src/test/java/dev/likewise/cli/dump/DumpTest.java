package dev.likewise.cli.dump;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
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
import java.util.Optional;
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

    @ParameterizedTest
    @ValueSource(strings = {"postgres.csv", "postgres.sql", "postgres.copy"})
    void allFormsOfPostgresGiveTheSameLikes(String name) {
        dump.header = name.endsWith(".copy") ? List.of("post", "user", "date") : List.of();
        dump.ignored = name.endsWith(".copy") ? List.of() : List.of("id", "note");

        assertThat(dump.read(REAL.resolve(name))).containsExactly(ANN, ZOE, ODD);
        assertThat(dump.rejected).isEmpty();
    }

    @Test
    void theFooterOfPsqlIsCheckedAndSkipped() throws IOException {
        assertThat(dump.read("post_id|user_id\n7|ann\n7|bob\n(2 rows)\n")).containsExactly("7 ann", "7 bob");
        assertThat(dump.rejected).isEmpty();
        assertThatThrownBy(() -> dump.read("post_id|user_id\n7|ann\n(2 rows)\n"))
                .hasMessageContaining("line 3 says (2 rows), but the file has 1 row");
    }

    @Test
    void mysqlEscapesTabsAndLineBreaksAndWritesZeroDates() throws IOException {
        dump.header = List.of("post", "note", "user", "date");
        dump.ignored = List.of("note");

        assertThat(dump.read("7\ta\\\tb\\\nc\tCORP\\\\ann\t0000-00-00 00:00:00\n7\t\\N\tb\\0b\t\\N\n7\t\t\\N\t\\N\n"))
                .containsExactly("7 CORP\\ann");
        assertThat(dump.rejected).containsExactly("3 user: contains a control character at index 1", "4 user: missing");
        assertThat(dump.findings.warnings()).singleElement().asString().startsWith("line 1: the date is missing");
    }

    @Test
    void mysqlWritesNullForTheUserOfATotal() throws IOException {
        assertThat(dump.read("post_id\tuser_id\ttotal\n7\tann\tNULL\n7\tNULL\t5\n7\tNULL\tNULL\n"))
                .containsExactly("7 ann", "7 +4");
        assertThat(dump.rejected).containsExactly("4 user: 'NULL' is SQL's null value");
    }

    @Test
    void aBackslashThatIsNoEscapeIsNotDropped() throws IOException {
        String text = "post\tuser\n7\tCORP\\joe\n";

        assertThat(dump.read(text)).isEmpty();
        assertThat(dump.findings.remedies()).singleElement().asString().endsWith("--delimiter tab");

        dump.delimiter = Optional.of('\t');
        assertThat(dump.read(text)).containsExactly("7 CORP\\joe");
    }

    @Test
    void pandasTurnsIdsIntoFloatsWhenOneIsMissing() {
        dump.ignored = List.of("column1");

        assertThat(dump.read(REAL.resolve("pandas.csv"))).containsExactly("42 +10");
        assertThat(dump.rejected).containsExactly("2 user: '7.0' was formatted as a number");
    }

    @Test
    void excelDeclaresItsDelimiterAndAppendsEmptyRows() throws IOException {
        assertThat(dump.read("\uFEFFsep=;\r\npost;user\r\n1,5;ann\r\n;\r\n;\r\n"))
                .containsExactly("1,5 ann");
        assertThat(dump.rejected).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void excelsUnicodeTextHasTabsAndQuotes(String charset) throws IOException {
        Path file = dump.file("\uFEFFpost\tuser\r\n7\t\"zoë,\\n\"\r\n", Charset.forName(charset));

        assertThat(dump.read(file)).containsExactly("7 zoë,\\n");
    }

    @Test
    void anIdThatIsNotUtf8IsNotChangedSilently() throws IOException {
        Path file = dump.file("post,user\np,zoë\np,ann\n", ISO_8859_1);

        assertThat(dump.read(file)).containsExactly("p ann");
        assertThat(dump.rejected).containsExactly("2 user: has bytes that are not valid in the file's encoding");

        dump.encoding = Charset.forName("windows-1252");
        assertThat(dump.read(file)).containsExactly("p zoë", "p ann");
        assertThat(dump.read("post,user\np,zoë\n")).isEmpty();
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
        dump.prefixes = List.of("likes:", "count:");

        assertThat(dump.read(REAL.resolve("redis-sets.txt")))
                .containsExactly("42 ann", ODD, "42 zoë", "my \"post\" bob", "42 +7", "my \"post\" +0");
        assertThat(dump.rejected)
                .singleElement()
                .asString()
                .startsWith("6 not a reply with values: 'ERROR,\"WRONGTYPE");
    }

    @Test
    void missingPrefixOptionIsReported() {
        dump.read(REAL.resolve("redis-sets.txt"));
        assertThat(dump.findings.warnings()).singleElement().asString().contains("--strip-prefix");

        dump.prefixes = List.of("likes:");
        assertThat(dump.read(REAL.resolve("redis-sets.txt"))).noneMatch(line -> line.startsWith("count:"));
        assertThat(dump.rejected).contains("8 post: 'count:42' has none of the prefixes");
    }

    @Test
    void theScoresOfASortedSetAreDates() {
        dump.prefixes = List.of("dated:");

        assertThat(dump.read(REAL.resolve("redis-sorted-sets.txt")))
                .containsExactly(ANN, "42 zoë 2020-09-13T12:26:40.123000Z");
    }

    @Test
    void theMembersOfOneSetNeedOnlyTheirPost() throws IOException {
        dump.post = Optional.of("42");

        assertThat(dump.read(REAL.resolve("redis-members.txt"))).containsExactly("42 ann", ODD, "42 zoë");
        assertThat(dump.read("user_id\nann\n(1 row)\n1) \"bob\"\nNOAUTH Authentication required.\n"))
                .containsExactly("42 ann");
        assertThat(dump.rejected).hasSize(4);
    }

    @Test
    void aTruncatedEchoIsRejectedWithItsOwnLineNumber() throws IOException {
        Path file = dump.file("\"SMEMBERS p\"\n\"ann\"\n\"SMEMBERS q", UTF_8);

        assertThatThrownBy(() -> dump.lines(file)).hasMessageContaining("line 3");
        assertThat(dump.rejected).singleElement().asString().startsWith("3");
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

                p;"c"x;2020-01-01
                p;d;yesterday
                p;e;2025-01-02
                p;\uDBFF\uDFFF;
                p;"f;g";
                p;j;;
                p;"h;
                p;i;
                """;

        assertThat(dump.read("\uFEFF" + text)).containsExactly("p a 2019-12-31T23:00:00.000000Z", "p f;g");
        assertThat(dump.rejected)
                .map(reason -> reason.replaceFirst(" \\(.*", ""))
                .containsExactly(
                        "3 user: missing",
                        "4 2 fields",
                        "6 a quote is not closed properly",
                        "7 date: 'yesterday'",
                        "8 date: '2025-01-02' is in the future",
                        "9 user: U+10FFFF is reserved",
                        "11 4 fields",
                        "12 a quote is not closed properly; skipped up to line 14");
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
        Path export = dump.file("post,user,record_type\n42,ann,\n42,bob,share\n", UTF_8);

        dump.where = List.of("record_type=share", "record_type=misspelled");
        assertThat(dump.lines(export)).extracting(DumpLine::recordType).containsExactly("share");

        dump.where = List.of("record_type!=misspelled");
        assertThat(dump.lines(export)).extracting(DumpLine::recordType).containsExactly("", "share");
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
            42,ann,2020-01-01\\n                                => --header NAME,NAME,NAME
            [{"post":1}]\\n                                     => jq -c
            -- INSERT\\n                                        => without --inserts
            -- MySQL dump 10.13\\n                              => mysql --batch
            COPY likes (post, user) FROM stdin;\\n              => ends in the middle
            post\\tuser\\n1\\ta\\n\\.\\n2\\tb\\n                => continues after the end marker
            ` post | user \\n------+------\\n    7 | ann\\n`    => psql --csv
            +------+------+\\n| post | user |\\n                => mysql --batch
            post,user\\r7,ann\\r                                => tr '
            post,user\\n7,ann\\n7,bo                            => line 3 has no line break at its end
            post,user\\n                                        => has no likes
            ``                                                  => has no likes
            PK\3\4x                                             => Excel workbook
            PGDMP\\n                                            => pg_restore
            """)
    void anUnusableFileIsRefusedAsAWhole(String text, String remedy) {
        assertThatThrownBy(() ->
                        dump.read(text.replace("\\n", "\n").replace("\\r", "\r").replace("\\t", "\t")))
                .isInstanceOf(Failure.class)
                .hasMessageContaining(remedy);
    }

    @Test
    void utf16WithoutAByteOrderMarkNeedsItsEncoding() throws IOException {
        Path file = dump.file("post,user\n7,ann\n", UTF_16LE);

        assertThatThrownBy(() -> dump.read(file)).hasMessageContaining("--encoding UTF-16LE");
        dump.encoding = UTF_16LE;
        assertThat(dump.read(file)).containsExactly("7 ann");
    }
}
