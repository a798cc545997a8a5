package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.Comment.HoldReason;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Imports misleading files into a real node. In each file, {@code POST} stands for a post of the test's own. */
@Slow
class ImportSafetyTest {
    private static final String COMMENTS = "post,user,date,record_type,record_key,record_value\n";

    @TempDir
    static Path dir;

    private static Forum forum;
    private static int tests;

    private String post;

    @BeforeAll
    static void start() {
        forum = new Forum(Forum.config("safety", "us", dir.resolve("us")));
    }

    @AfterAll
    static void stop() {
        forum.close();
    }

    @BeforeEach
    void choosePost() {
        tests++;
        post = "p" + tests;
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", textBlock = """
            votable_type,votable_id,voter_id,vote_flag / Post,POST,1,t / Post,POST,2,f / Comment,POST,3,t \
            => --where votable_type=Post --where vote_flag=t => 1
            likeable_type,likeable_id,user_id / App\\Post,POST,1 / App\\Comment,POST,2 => --where likeable_type=App\\Post => 1
            record_type,record_id,user_id / post,POST,1 / comment,POST,2 => --where record_type=post --column record_id=post => 1
            post_id,user_id,score / POST,1,1 / POST,2,-1 / POST,3,-1                    => --where score=1        => 1
            post_id,user_id,status / POST,1,like / POST,2,like / POST,2,unlike          => --column status=action => 1
            post_id,user_id,deleted_at / POST,1,NULL / POST,2,2020-01-01                => --where deleted_at=    => 1
            post_id,user_id,deleted_at / POST,1,0000-00-00 00:00:00 / POST,2,2020-01-01 => --where deleted_at=    => 1
            post_id,user_id,gone / POST,1,False / POST,2,True / POST,3,                 => --where gone!=True     => 1 3
            ,post_id,user_id / 0,POST,1 / 1,POST,2                                      => --ignore column1       => 1 2
            post_id,comment_id,user_id / POST,,1 / POST,9,2                             => --where comment_id=    => 1
            post_id,user_id,user_id / POST,1,2                        => --column user_id.2=user --ignore user_id => 2
            post_id,user_id,stamp / POST,1,2020-01-01                                   => --column stamp=date    => 1
            post_id,user_id,count / POST,1,2 / POST,2,2                                 => --column count=total   => 1 2
            thing,user_id / POST,1                                                      => --column thing=post    => 1
            post,user,event / POST,1,like / POST,2,view                                 => --where event!=view    => 1
            post,user / POST,7.0                                                        => --trust-ids            => 7.0
            """)
    void aMisleadingFileIsRejectedUntilOptionsExplainIt(String rows, String options, String likers) throws IOException {
        Path file = Files.writeString(
                dir.resolve(post), rows.replace(" / ", "\n").replace("POST", post) + "\n", StandardCharsets.ISO_8859_1);

        CommandRun rejected = forum.run("import", file.toString());

        assertThat(rejected.exitCode()).as(rejected.toString()).isIn(ExitCode.USAGE, ExitCode.NO);
        assertThat(rejected.err()).contains(options.split(" ", 2)[0]);
        assertThat(likers()).isEmpty();

        List<String> arguments = new ArrayList<>(List.of(file.toString()));
        arguments.addAll(List.of(options.split(" ")));
        forum.ok("import", arguments.toArray(String[]::new));
        assertThat(String.join(" ", likers())).isEqualTo(likers);
    }

    @Test
    void strictImportFailsIfStrayQuotesEncloseRows() throws IOException {
        String file = file("post,user,note\nPOST,1,\"great\nPOST,2,ok\nPOST,3,size 12\"\n");

        CommandRun run = forum.run("import", file, "--ignore", "note", "--strict");

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.NO);
        assertThat(run.out()).contains("2 lines inside a quoted field");
        assertThat(run.err()).contains("line 2:", "if its quote is stray, remove it");
        forum.ok("import", file, "--ignore", "note");
    }

    @Test
    void strictImportAcceptsAFieldWithSeveralLinesOfText() throws IOException {
        String file = file("post,user,note\nPOST,1,\"Great.\nThanks, Ann\"\nPOST,2,ok\n");

        forum.ok("import", file, "--ignore", "note", "--strict");

        assertThat(likers()).containsExactly("1", "2");
    }

    @Test
    void anotherTotalWithTheSameDateIsAConflict() throws IOException {
        String dumped = Instant.now().toString();
        Path file = Files.writeString(dir.resolve(post), "post,total\n" + post + ",100\n");
        forum.ok("import", file.toString(), "--as-of", dumped);
        forum.ok("import", file.toString(), "--as-of", dumped);
        Files.writeString(file, "post,total\n" + post + ",150\n");

        CommandRun run = forum.run("import", file.toString(), "--as-of", dumped);

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.NO);
        assertThat(run.out()).contains("1 line in conflict", "--as-of");
        forum.ok("import", file.toString(), "--as-of", Instant.now().toString());
    }

    @ParameterizedTest
    @CsvSource({"state,0,1", "rating,1,5", "votable_type,Article,Comment", "vote_flag,f,f", "dislike,t,f", "is_spam,1,1"
    })
    void anUnknownColumnIsShownWithItsValues(String column, String first, String second) throws IOException {
        CommandRun run =
                forum.run("import", file("post,user," + column + "\nPOST,1," + first + "\nPOST,2," + second + "\n"));

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("1 unknown column: " + column, "--where", "--column", "--ignore");
        assertThat(run.out()).containsPattern(column + " +\\? +" + first);
    }

    @Test
    void nullUsersStopTheImportAndAreNamedByLine() throws IOException {
        String file = file("post,user\nPOST,NULL\nPOST,ann\nPOST,\\N\n");

        CommandRun run = forum.run("import", file);

        assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(run.err()).contains("line 2: user: 'NULL'", "line 4: user: '\\N'", "--skip-rejected");
        assertThat(likers()).isEmpty();

        assertThat(forum.run("import", file, "--skip-rejected").exitCode()).isEqualTo(ExitCode.NO);
        assertThat(likers()).containsExactly("ann");
    }

    @Test
    void theDryRunShowsTheColumnsAndSampleRows() throws IOException {
        String file = file("id,type,item_id,member,created_at\n1,Post,a,ann,2020-01-01 10:00\n2,Comment,b,bob,\n");

        CommandRun run =
                forum.ok("import", file, "--dry-run", "--ignore", "id", "--where", "type=Post", "--zone", "+02:00");

        assertThat(run.out()).startsWith("""
                COLUMN      READ AS  VALUES
                id          ignored  1, 2
                type        = Post   Post, Comment
                item_id     post     a, b
                member      user     ann, bob
                created_at  date     2020-01-01 10:00, (empty)

                LINE  POST  USER  DATE                         READ AS
                   2  a     ann   2020-01-01T08:00:00.000000Z  like
                """);
        assertThat(run.err()).contains("--where excluded 1 row");
    }

    @Test
    void anUnlikeRemovesAnOlderLikeButNotANewerOne() throws IOException {
        // The node soon purges these unlikes, and then rejects older dumps. Those of the other tests are from 2020.
        forum.ok("import", file("post,user,date\nPOST,ann,2017-01-01\nPOST,bob,2019-01-01\n"));
        String log = file("post,user,action,date\nPOST,ann,unlike,2018-01-01\nPOST,bob,unlike,2018-01-01\n");

        forum.ok("import", log);

        assertThat(likers()).containsExactly("bob");
        assertThat(forum.ok("import", log, "--check").out())
                .containsPattern("already present +1")
                .containsPattern("superseded by a newer tap +1");
    }

    @Test
    void repliesToRepliesAppearUnderTheTopLevelCommentInAnyOrderAndAcrossBatches() throws IOException {
        // More likes than fit into a batch separate the top-level comment from its replies.
        String likes = IntStream.range(0, 8_200)
                .mapToObj(user -> "other,u" + user + ",2020-01-01,,,\n")
                .collect(Collectors.joining());
        String file = file(COMMENTS + "POST,dan,2020-01-01,comment_like," + id(3) + ",\n" + comment(3, "cy", 2)
                + comment(2, "bob", 1) + comment(1, "ann", 0) + likes);

        forum.ok("import", file, "--dry-run");
        forum.ok("import", file, "--strict");
        forum.ok("import", file(COMMENTS + comment(4, "dan", 3)), "--strict");

        String page = forum.call("ann", "GET /v1/posts/" + post + "/comments/" + id(1) + "/replies");
        assertThat(JsonObject.read(Ids.utf8(page)).list("comments"))
                .map(reply -> reply.text("author") + "@"
                        + reply.optionalText("mention").orElse(""))
                .containsExactly("bob@", "cy@bob", "dan@cy");
        forum.ok("import", file, "--check", "--strict");
    }

    @Test
    void aReplyToAReplyKeepsItsHoldReasonAndIsFoundAsACopy() throws IOException {
        String held = comment(3, "cy", 2)
                .replace("\"\"text\"\"", "\"\"status\"\":\"\"pending\"\",\"\"held_for\"\":\"\"filter\"\",\"\"text\"\"");

        forum.ok("import", file(COMMENTS + comment(1, "ann", 0) + comment(2, "bob", 1) + held));

        assertThat(review(3).optionalText("held_for")).contains("filter");
        assertThat(review(3).optionalText("text_key")).contains(review(1).text("text_key"));
    }

    @Test
    void aCommentIsUnchangedIfAnotherVersionHasComputedItsTextKey() throws Exception {
        Comment stored = new Comment(CommentStatus.VISIBLE, "ann", "hi", "", 0, false, HoldReason.NONE, "other");
        RegisterKey key = new RegisterKey(Subject.comments(post), id(1));
        HybridTimestamp date = Comment.timeIn(id(1));
        BackdatedWrites.write(
                forum.node().writes(),
                List.of(new BackdatedWrite(key, 1, date, stored.status().kind(), stored.body(1))));
        String export = dir.resolve("text-key.csv").toString();
        forum.ok("export", export, "--escape-formulas");

        assertThat(forum.ok("import", export, "--check").out()).doesNotContain("superseded");
    }

    @Test
    void aReplyToAReplyKeepsTheModeratorsLock() throws IOException {
        String locked = comment(3, "cy", 2)
                .replace("\"\"text\"\"", "\"\"status\"\":\"\"restricted\"\",\"\"locked\"\":true,\"\"text\"\"");

        forum.ok("import", file(COMMENTS + comment(1, "ann", 0) + comment(2, "bob", 1) + locked));

        assertThat(forum.lines())
                .filteredOn(line -> line.post().equals(post) && line.user().equals("cy") && line.isComment())
                .singleElement()
                .satisfies(line -> assertThat(line.recordValue()).contains("\"locked\":true"));
    }

    @Test
    void orphansAreRejectedBeforeAnythingIsWritten() throws IOException {
        forum.ok("import", file(COMMENTS + comment(8, "ann", 0).replace("POST", "elsewhere")));
        String file = file(COMMENTS + comment(1, "ann", 0) + comment(2, "bob", 9) + comment(3, "cy", 2)
                + comment(4, "dan", 8) + "POST,,2020-01-01,pin," + id(9) + ",\n" + comment(5, "eve", 6)
                + comment(6, "eve", 5));

        CommandRun run = forum.run("import", file);

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.NO);
        assertThat(run.err())
                .contains("line 3: the comment " + id(9), "line 5: the comment " + id(8), "line 6: the comment")
                .contains("line 7: parent: the replies form a cycle", "line 8: parent");
        assertThat(forum.lines()).noneMatch(line -> line.post().equals(post));

        CommandRun forced = forum.run("import", file, "--skip-rejected");
        assertThat(forced.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(forced.out())
                .containsPattern("added +1\n")
                .containsPattern("no such comment +4 +see line 3, 4, 5, 6");
    }

    @Test
    void anExportLeavesOutAPinThatAnImportWouldRejectAsAnOrphan() throws Exception {
        RegisterKey pin = new RegisterKey(Subject.pins(post), id(1));
        BackdatedWrites.write(forum.node().writes(), List.of(new BackdatedWrite(pin, 1, HybridTimestamp.ofMicros(1))));

        assertThat(forum.node().reads().elementsAfter(pin.subject(), "", 1)).hasSize(1);
        assertThat(forum.lines()).noneMatch(line -> line.post().equals(post));
    }

    @Test
    void exportsOfFormulasAndSuspiciousIdsImportUnchanged() throws IOException {
        forum.ok("import", file("post,user\n\"=HYPERLINK(\"\"x\"\")\",NULL\n"), "--trust-ids");
        String escaped = dir.resolve("escaped.csv").toString();
        String ndjson = dir.resolve("all.ndjson").toString();

        // Another test may have left an erasure open, which --strict would reject.
        await().until(() -> !forum.ok("export").out().contains(",erase_"));
        assertThat(forum.ok("export").err()).contains("--escape-formulas");
        assertThat(forum.ok("export", escaped, "--escape-formulas").err()).isEmpty();
        forum.ok("export", ndjson);

        assertThat(Files.readString(Path.of(escaped))).contains("\"'=HYPERLINK(");
        forum.ok("import", escaped, "--check", "--strict");
        forum.ok("import", ndjson, "--check", "--strict");
        assertThat(forum.run("export", "--json", "--escape-formulas").exitCode())
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void aDumpOfKafkaRestoresNoLikeThatItsOwnErasuresCover() throws IOException {
        String like = "\"post\":\"" + post + "\",\"liked\":true,\"user\":\"%s\"";
        String erasure = "\"relation_id\":5,\"present\":true,\"subject\":\"%s\",\"element\":\"%s\"";
        String file = kafkaDump(
                feedLine(like.formatted("innocent"), 1),
                feedLine(like.formatted("erased"), 1),
                feedLine(like.formatted("erasing"), 1),
                feedLine(like.formatted("returned"), 3),
                feedLine(erasure.formatted("proofs", Ids.pseudonym("user", "erased")), 2),
                feedLine(erasure.formatted("proofs", Ids.pseudonym("user", "returned")), 2),
                feedLine(erasure.formatted("user", "erasing"), 2));

        assertThat(forum.ok("import", file, "--merge").out()).containsPattern("erased user or post +2");
        assertThat(likers()).containsExactly("innocent", "returned");
        assertThat(forum.run("import", file).err()).contains("already has likes", "--merge");
    }

    @Test
    void aDamagedDumpOfKafkaImportsNothing() throws IOException {
        String like = feedLine("\"post\":\"" + post + "\",\"liked\":true,\"user\":\"ann\"", 1);
        assertThat(forum.run("import", kafkaDump(like, "{}"), "--merge").err()).contains("line 3 is damaged");

        Path file = Path.of(kafkaDump(like));
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length - 4));
        assertThat(forum.run("import", file.toString(), "--merge").err()).contains("truncated");
        assertThat(likers()).isEmpty();
    }

    private static String feedLine(String fields, int day) {
        long micros = Instant.parse("2020-01-0" + day + "T00:00:00Z").toEpochMilli() * 1_000;
        return "{%s,\"date_us\":%d,\"version\":\"%s@us/us-1/1\",\"region\":\"us\",\"shard\":0}"
                .formatted(fields, micros, HybridTimestamp.ofMicros(micros));
    }

    private String kafkaDump(String... lines) throws IOException {
        Path file = dir.resolve(post + ".gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(Ids.utf8(RegisterChange.KAFKA_DUMP_HEADER + "\n" + String.join("\n", lines) + "\n"));
        }
        return file.toString();
    }

    private List<String> likers() {
        return forum.node().reads().elementsAfter(Subject.post(post), "", 10).stream()
                .map(liker -> liker.element())
                .toList();
    }

    private JsonObject review(int number) {
        return JsonObject.read(
                Ids.utf8(forum.call("mod", "GET /v1/moderation/comments/" + id(number) + "?post=" + post)));
    }

    private static String id(int number) {
        return "015b5a3c-7e21-7a40-8c55-%010d%02d".formatted(tests, number);
    }

    /** @param parent 0 for a top-level comment */
    private static String comment(int number, String user, int parent) {
        String value = "{'text':'hi'" + (parent == 0 ? "" : ",'parent':'" + id(parent) + "'") + "}";
        return "POST," + user + ",2020-01-01,comment," + id(number) + ",\"" + value.replace("'", "\"\"") + "\"\n";
    }

    private String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(dir, "dump", ""), text.replace("POST", post))
                .toString();
    }
}
