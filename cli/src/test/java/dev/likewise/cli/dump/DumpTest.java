package dev.likewise.cli.dump;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.cli.shell.Failure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files in {@code dumps} are what redis-cli 7 and PostgreSQL 15 wrote for the commands in the documentation. */
class DumpTest {
    private static final Path REAL = Path.of("src/test/resources/dev/likewise/cli/dumps");
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final String DUMPED = "2025-01-01T00:00:00.000000Z";
    private static final String ANN = "42 ann 2017-07-14T02:40:00.250000Z";
    private static final String ZOE = "42 zoë 2020-01-13T12:26:40.123456Z";
    private static final String ODD = "42 a,\"b\"\\c " + DUMPED;

    @TempDir
    Path dir;

    private final List<String> bad = new ArrayList<>();
    private Map<String, String> roles = Map.of();
    private List<String> header = List.of();
    private Optional<String> post = Optional.empty();

    private Dump open(Path file) {
        long dumped = Dates.parse(DUMPED, BERLIN);
        List<String> prefixes = List.of("likes:", "count:", "dated:");
        return new Dump(
                file,
                new Dump.Options(new Columns(roles), header, post, prefixes, BERLIN, dumped, dumped),
                (why, line) -> bad.add(line + " " + why));
    }

    private List<String> read(Path file) {
        List<String> lines = new ArrayList<>();
        Dump dump = open(file);
        dump.forEach((line, number) -> lines.add(line.post() + " "
                + (line.isBase() ? "+" + line.baseCount() : line.user() + " " + Dates.text(line.dateMicros()))));
        assertThat(dump.contents().lines()).isEqualTo(lines.size());
        assertThat(dump.contents().rejected()).isEqualTo(bad.size());
        return lines;
    }

    private Path file(String text) throws IOException {
        return Files.writeString(dir.resolve("dump"), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres.csv", "postgres.sql", "postgres.copy"})
    void allFormsOfPostgresGiveTheSameLikes(String name) {
        header = name.endsWith(".copy") ? List.of("post", "user", "date") : List.of();

        assertThat(read(REAL.resolve(name))).containsExactly(ANN, ZOE, ODD);
        assertThat(bad).isEmpty();
    }

    @Test
    void aTotalBecomesTheBaseCountThatTheLikersLeave() {
        assertThat(read(REAL.resolve("postgres-totals.csv"))).containsExactly(ANN, ZOE, ODD, "42 +7", "43 +7");
    }

    @Test
    void aJoinMayRepeatATotalButNotChangeIt() throws IOException {
        Path file = file("post,user,like_count\np,a,5\np,b,5\np,c,6\nq,a,1\nq,b,1\n");

        assertThat(read(file)).hasSize(6).endsWith("p +3", "q +0");
        assertThat(bad).containsExactly("4 total: 6, but line 2 says 5");
        assertThat(open(file).contents().lowTotals()).isEqualTo(1);
    }

    @Test
    void redisGivesSetsAndCountersAndItsErrorsAreBadLines() {
        assertThat(read(REAL.resolve("redis-sets.txt")))
                .containsExactly(
                        "42 ann " + DUMPED,
                        ODD,
                        "42 zoë " + DUMPED,
                        "my \"post\" bob " + DUMPED,
                        "42 +7",
                        "my \"post\" +0");
        assertThat(bad).singleElement().asString().startsWith("6 not a reply with values: ERROR,\"WRONGTYPE");
    }

    @Test
    void theScoresOfASortedSetAreDates() {
        assertThat(read(REAL.resolve("redis-sorted-sets.txt")))
                .containsExactly(ANN, "42 zoë 2020-09-13T12:26:40.123000Z");
    }

    @Test
    void theMembersOfOneSetNeedOnlyTheirPost() {
        post = Optional.of("42");

        assertThat(read(REAL.resolve("redis-members.txt")))
                .containsExactly("42 ann " + DUMPED, ODD, "42 zoë " + DUMPED);
    }

    @Test
    void aSetMayBeLongerThanAnyLine() throws IOException {
        String members = "\"a-user-with-a-long-name\",".repeat(50_000);

        assertThat(open(file("\"SMEMBERS p\"\n" + members + "\"last\"\n"))
                        .contents()
                        .lines())
                .isEqualTo(50_001);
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
                p;"h;
                p;i;
                """;

        assertThat(read(file("\uFEFF" + text))).containsExactly("p a 2019-12-31T23:00:00.000000Z", "p f;g " + DUMPED);
        assertThat(bad)
                .map(why -> why.replaceFirst(" \\(.*", ""))
                .containsExactly(
                        "3 user: missing",
                        "4 2 fields",
                        "6 a quote is not closed properly",
                        "7 date: 'yesterday'",
                        "8 date: 2025-01-02 is in the future",
                        "9 user: U+10FFFF is reserved",
                        "11 a quote is not closed properly; skipped up to line 13");
    }

    @Test
    void anIdThatIsNotUtf8IsNotChangedSilently() throws IOException {
        Path file = Files.writeString(dir.resolve("latin"), "post,user\np,zoë\np,ann\n", StandardCharsets.ISO_8859_1);

        assertThat(read(file)).containsExactly("p ann " + DUMPED);
        assertThat(bad).containsExactly("2 user: is not valid Unicode at index 2");
    }

    @Test
    void jsonMayHaveNumbersForIdsAndOtherMembers() throws IOException {
        Path file = file("""
                {"post_id":42,"more":{"user":[1]},"userId":"ann","createdAt":1500000000250}
                {"post_id":42,"userId":
                {"post_id":42,"userId":true}
                {"post_id":42,"userId":null,"base_count":9}
                """);

        assertThat(read(file)).containsExactly(ANN, "42 +9");
        assertThat(bad).containsExactly("2 not JSON", "3 user: neither a text nor a number");
    }

    @Test
    void gzipIsReadAndACutOneFailsBeforeAnyLineIsGiven() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            Files.copy(REAL.resolve("postgres.csv"), gzip);
        }
        Path cut = Files.write(dir.resolve("cut"), Arrays.copyOf(bytes.toByteArray(), bytes.size() - 12));

        assertThat(read(Files.write(dir.resolve("whole"), bytes.toByteArray()))).containsExactly(ANN, ZOE, ODD);
        assertThatThrownBy(() -> open(cut)).isInstanceOf(Failure.class).hasMessageStartingWith("cannot read");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ts_ms,user,post,action|likewise replay
            post,user,deleted_at|dump only the living likes
            post_id,comment_id,user|--column comment_id=post
            42,ann,2020-01-01|--header post,user,date
            [{"post":1}]|jq -c
            -- INSERT|without --inserts
            COPY likes (post, user) FROM stdin;|ends in the middle
            """)
    void aFileThatIsNoSetOfLikesIsRefusedWithAdvice(String firstLine, String advice) throws IOException {
        Path file = file(firstLine + "\n");

        assertThatThrownBy(() -> open(file)).isInstanceOf(Failure.class).hasMessageContaining(advice);
    }

    @Test
    void theUserSettlesWhatAColumnMeans() throws IOException {
        roles = Map.of("comment_id", "post", "fan", "user", "action", "skip");

        assertThat(read(file("post_id,comment_id,fan,action\n1,2,ann,like\n"))).containsExactly("2 ann " + DUMPED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2017-07-14T02:40:00Z",
                "2017-07-14T02:40Z",
                "2017-07-14 04:40:00",
                "2017-07-14 02:40:00 UTC",
                "2017-07-14 08:10:00+05:30",
                "2017-07-13 21:40:00 -0500",
                "2017-07-14T02:40:00.000000999Z",
                "1500000000",
                "1500000000000",
                "1500000000000000",
                "1500000000000000000",
                "1.5e+12"
            })
    void allFormsOfADateMeanTheSameMicrosecond(String date) {
        assertThat(Dates.parse(date, BERLIN)).isEqualTo(1_500_000_000_000_000L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "20170714",
                "1",
                "-1500000000",
                "0000-00-00 00:00:00",
                "2017-02-30",
                "07/14/2017",
                "1e999999",
                "2017-07-14T02"
            })
    void whatIsNoDateIsNotGuessed(String date) {
        assertThatThrownBy(() -> Dates.parse(date, BERLIN)).hasMessageContaining("expected: like 2024");
    }
}
