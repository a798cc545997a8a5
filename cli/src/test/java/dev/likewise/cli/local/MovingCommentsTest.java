package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code export} and {@code import} with comments, and with all that belongs to them. */
@Slow
class MovingCommentsTest {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final String HEADER = "post,user,date,record_type,record_key,record_value\n";
    private static final String ID = "015b5a3c-7e21-7a40-8c55-0d1f6b2e9a11";

    @TempDir
    static Path shared;

    private static Forum source;
    private static String exported;

    @TempDir
    Path dir;

    private Forum target;

    @BeforeAll
    static void discuss() {
        source = new Forum(Forum.config("old", "us", shared.resolve("us")));
        source.discuss();
        exported = shared.resolve("all.csv").toString();
        source.ok("export", exported);
    }

    @AfterAll
    static void stopSource() {
        source.close();
    }

    @AfterEach
    void stopTarget() {
        target.close();
    }

    private void start(UnaryOperator<NodeConfig> settings) {
        target = new Forum(
                settings.apply(Forum.config("new", "eu", dir.resolve("eu")).with("max-clock-drift", "10ms")));
    }

    @Test
    void theUsersOfTheNewClusterSeeTheSameAndASecondImportAddsNothing() {
        start(same -> same);
        String ndjson = dir.resolve("all.ndjson").toString();
        source.ok("export", ndjson);

        target.ok("import", exported, "--strict");

        assertThat(target.discussion()).isEqualTo(source.discussion());
        assertThat(String.join("\n", target.discussion()))
                .contains("Ann says \\\"no\\\"", "Dan objects", "böse", "troll", "\"wow\":1", "\"pinned\":true")
                .contains("\"locked\":true", "\"reported_texts\":[\"Bob answers\"]");
        assertThat(target.ok("export").lines()).containsAll(source.ok("export").lines());
        assertThat(target.ok("import", ndjson, "--strict", "--json").json().number("added"))
                .isZero();
    }

    @Test
    void anErasureFindsImportedComments() {
        start(same -> same);
        target.ok("import", exported, "--strict");

        erase("--user", "bob");
        assertThat(target.ok("export").out()).contains("Cy answers the answer").doesNotContain("bob", "Bob");

        erase("--post", "talk");
        assertThat(target.ok("export").out()).doesNotContain("talk");
    }

    @Test
    void erasedUserIsImportedOnlyAsAMarkerWithTheErasureProof() {
        start(same -> same);
        erase("--user", "bob");

        CommandRun run = target.ok("import", exported);

        assertThat(run.out()).contains("erased user or post");
        assertThat(target.ok("export").out())
                .contains("Cy answers the answer", new Erasure(Erasure.Kind.USER, "bob").proof())
                .doesNotContain("bob", "Bob");
        assertThat(target.ok("export").lines())
                .filteredOn(line -> line.contains(":\"\"deleted"))
                .hasSize(2);

        String again = dir.resolve("again.csv").toString();
        target.ok("export", again);
        try (Forum third = new Forum(Forum.config("third", "ap", dir.resolve("ap")))) {
            third.ok("import", again, "--strict");
            third.ok("import", exported);
            assertThat(third.ok("export").out()).doesNotContain("bob", "Bob");
        }
    }

    @Test
    void nothingOfAnErasedPostIsImported() {
        start(same -> same);
        erase("--post", "talk");

        target.ok("import", exported);

        assertThat(target.ok("export").lines())
                .map(line -> line.split(",")[4])
                .containsExactlyInAnyOrder("record_type", "erased", "hidden_words", "block", "restrict");
        assertThat(IntStream.range(0, 2)
                        .mapToLong(shard -> target.node().registersOf(shard, Optional.empty(), 100).stream()
                                .filter(row -> row.stored().register().present())
                                .count())
                        .sum())
                .isEqualTo(4);
    }

    @Test
    void openErasureRequestIsCompletedByTheNewCluster() throws IOException {
        start(same -> same);

        target.ok("import", file(Files.readString(Path.of(exported)) + ",bob,2020-01-01,,erase_user,,,\n"));

        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(target.ok("export").out()).doesNotContain("bob", "Bob"));
    }

    @Test
    void ranksDecideBetweenAFileAndTheClusterAlsoAfterAPurge() throws IOException {
        start(config -> config.with("tap-age-limit", "0ms").with("purge-interval", "100ms"));
        target.call("ann", "POST /v1/posts/p/likes");
        target.call("ann", "DELETE /v1/posts/p/likes");
        await().atMost(WAIT)
                .until(() -> target.node().view().shards().stream()
                        .anyMatch(shard -> shard.tombstones().purged() > 0));

        assertThat(afterImportOf("ann,2021-01-01", "'text':'first'")).contains("first");
        assertThat(afterImportOf("ann,2020-01-01", "'text':'edited','rank':2")).contains("edited");
        assertThat(afterImportOf("ann,2022-01-01", "'text':'first'")).contains("edited");
        assertThat(afterImportOf(",2019-01-01", "'status':'deleted'")).doesNotContain("edited");
        assertThat(afterImportOf("ann,2023-01-01", "'text':'back','rank':9")).doesNotContain("back");
    }

    private String afterImportOf(String userAndDate, String elements) throws IOException {
        target.ok(
                "import",
                "--force",
                file(HEADER + "p," + userAndDate + ",comment," + ID + "," + value(elements) + "\n"));
        return target.call("ann", "GET /v1/posts/p/comments?sort=old");
    }

    @Test
    void sketchesOfViewersDoNotReplaceEachOtherAndAnAdoptionMoves() throws IOException {
        start(same -> same);
        List<String> lines = List.of(
                "p,,DATE,,viewers,,," + value("'sketch':'AQID'"),
                "p,,DATE,,viewers,,," + value("'sketch':'BAUG'"),
                ",~visitor:x,DATE,,adopted,,abc,");
        String text = String.join("\n", lines).replace("DATE", "2020-01-01T00:00:00.000000Z");
        String header = target.ok("export").out();

        target.ok("import", file(header + text + "\n"), "--strict");

        assertThat(target.ok("export").lines())
                .containsExactlyInAnyOrderElementsOf((header + text).lines().toList());
    }

    @Test
    void longTextsFitTheLimitsOfRequestsAndPages() throws IOException {
        start(same -> same);
        String value = value("'text':'" + "😀".repeat(2_500) + "'");
        String lines = IntStream.range(1_000, 1_600)
                .mapToObj(i -> "p,ann,2020-01-01,comment," + ID.substring(0, 32) + i + "," + value + "\n")
                .collect(Collectors.joining());

        target.ok("import", file(HEADER + lines), "--strict");

        assertThat(target.ok("export", dir.resolve("long.csv").toString(), "--json")
                        .json()
                        .number("comments"))
                .isEqualTo(600);
    }

    @Test
    void eachHostileLineIsNamedAndNoneIsWritten() throws IOException {
        start(same -> same);
        String comment = "p,ann,,comment," + ID + ",";
        List<List<String>> cases = List.of(
                List.of(comment, "record_value: missing"),
                List.of(comment + "[]", "record_value"),
                List.of(comment + value("'text':' '"), "text: empty"),
                List.of(comment + value("'text':'a\\u0000'"), "control character"),
                List.of(comment + value("'text':'" + "x".repeat(10_001) + "'"), "10001 bytes"),
                List.of(comment + value("'text':'a','rank':" + Long.MAX_VALUE), "rank: out of range"),
                List.of(comment + value("'text':'a','rank':0"), "rank: out of range"),
                List.of(comment + value("'text':'a','edited_ms':-1"), "edited_ms"),
                List.of(comment + value("'text':'a','status':'gold'"), "status"),
                List.of(comment + value("'text':'a','reply_to':'" + ID + "'"), "only a reply"),
                List.of(comment + value("'text':'a','reply_to':'bob'"), "reply_to: not the id"),
                List.of(comment + value("'text':'a','parent':'" + ID + "'"), "the comment itself"),
                List.of(comment + value("'text':'a','parent':'x'"), "parent: not the id"),
                List.of(comment + value("'status':'deleted'"), "a deleted comment has none"),
                List.of("p,,,comment," + ID + "," + value("'text':'a'"), "user: missing"),
                List.of("p,~visitor:x,,comment," + ID + "," + value("'text':'a'"), "a visitor"),
                List.of("p,,,pin,17,", "not the id of a comment"),
                List.of("p,,,pin," + ID.replace('a', 'A') + ",", "capital letters"),
                List.of(",ann,,comment_like," + ID + ",", "post: missing"),
                List.of("p,,,comment_settings,," + value("'comments':'maybe'"), "comments"),
                List.of(",ann,,hidden_words,," + value("'words':['!']"), "only spaces or punctuation"),
                List.of("p,ann,,report," + ID + "," + value("'reason':'" + "x".repeat(201) + "'"), "201 bytes"),
                List.of("p,,,viewers,," + value("'sketch':'!'"), "base64"),
                List.of(",,,erased,ann,", "not an erasure proof"),
                List.of("p,ann,,,x,", "record_type: missing"));
        String ofTheYear2100 = "p,ann,,comment,03bb2cc3-d800" + ID.substring(13) + "," + value("'text':'a'");

        CommandRun run = target.run(
                "import",
                "-v",
                "--skip-rejected",
                file(HEADER
                        + cases.stream().map(one -> one.get(0) + "\n").collect(Collectors.joining())
                        + ofTheYear2100 + "\n"));

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.NO);
        for (int i = 0; i < cases.size(); i++) {
            assertThat(run.err())
                    .containsPattern("line " + (i + 2) + ": .*" + cases.get(i).get(1));
        }
        assertThat(run.out()).contains("in the future");
        assertThat(target.ok("export").lines()).hasSize(1);
    }

    /** A JSON object with these members as a field of CSV. */
    private static String value(String members) {
        return "\"{" + members.replace("'", "\"\"") + "}\"";
    }

    private void erase(String option, String name) {
        target.ok("erase", option, name, "--yes");
        await().atMost(WAIT).until(() -> !target.ok("export").out().contains(",erase_"));
    }

    private String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(dir, "dump", ""), text).toString();
    }
}
