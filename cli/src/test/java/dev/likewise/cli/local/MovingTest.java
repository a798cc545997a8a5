package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.Main;
import dev.likewise.cli.dump.Dates;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Time;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.testkit.Jvm;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code import} and {@code export} with real nodes. {@code -Dlikes=N} sets the size of the first test. */
@Slow
class MovingTest {
    private static final int LIKES = Integer.getInteger("likes", 25_000);
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final String HEADER = "post,user,date,base_count,record_type\n";
    private static final String EXPORT_HEADER =
            "post,user,date,base_count,record_type,reaction_kind,record_key,record_value\n";
    private static final String OLD = "2016-03-01T10:00:00.000001Z";

    @TempDir
    Path dir;

    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
    }

    @Test
    void repeatedImportKeepsDatesInThreeRegionsAndInTheExport() throws Exception {
        Node us = start(config("us"));
        Node eu = start(config("eu").with("peer", gossip(us)));
        Node ap = start(config("ap").with("peer", gossip(us), gossip(eu)));
        Path file = generated(LIKES);
        Path exported = dir.resolve("exported.csv");
        String[] line = {
            "import", file.toString(), "--strict", "--admin", admin(us), "--admin", admin(eu), "--admin", admin(ap)
        };

        JsonObject first = timed(line);
        List<?> logs = logs(us);
        JsonObject second = timed(line);
        timed("export", exported.toString(), "--admin", admin(ap));

        assertThat(first.number("added")).isEqualTo(LIKES);
        for (String region : List.of("us", "eu", "ap")) {
            assertThat(first.object("nodes").object(region).number("unchanged")).isEqualTo(LIKES);
        }
        assertThat(second.number("added")).isZero();
        assertThat(logs(us)).as("the second import writes no delta").isEqualTo(logs);
        assertThat(fingerprint(exported)).isEqualTo(fingerprint(file));
    }

    @Test
    void anExportMovesLikesReactionsBaseCountsAndSettingsToAnEmptyCluster() throws IOException {
        Node from = start(config("us"));
        Node to = start(config("eu"));
        String text = EXPORT_HEADER + """
                "a,""b\"\""," zoë ",DATE,,,
                p,ann,DATE,,,
                p,dan,DATE,,,15
                p,,DATE,500000000,,
                p,bob,DATE,,author,
                p,ann,DATE,,relation:shares,
                q,ann,DATE,,relation:saves,
                q,,DATE,,hide_count,
                ,cy,DATE,,hide_counts,
                """.replace("DATE", OLD).replace("\n", ",,\n");
        Path packed = dir.resolve("all.ndjson.gz");

        ok(run(from, "import", file(text)));
        ok(run(from, "export", packed.toString()));
        ok(run(to, "import", packed.toString(), "--strict"));

        assertThat(ok(run(to, "export")).lines())
                .containsExactlyInAnyOrderElementsOf(text.lines().toList());
        assertThat(ok(run(to, "count", "q")).out()).contains("hidden");
        assertThat(run(from, "export", packed.toString()).err()).contains("exists");
    }

    @Test
    void followsMoveByNameToAClusterThatDeclaresThem() {
        Node from = start(config("us").with("relation", "follows"));
        Node to = start(config("eu").with("relation", "bookmarks", "follows"));
        String file = dir.resolve("follows.csv").toString();
        Forum.call(from, "bob", "PUT /v1/me/relations/follows/ann", "");
        Forum.call(from, "cy", "PUT /v1/me/relations/follows/ann", "");
        Forum.call(from, "cy", "DELETE /v1/me/relations/follows/ann", "");

        ok(run(from, "export", file));
        ok(run(to, "import", file, "--strict"));

        assertThat(Forum.call(to, "cy", "GET /v1/relations/follows/ann", "")).contains("\"count\":1,");
        assertThat(Forum.call(to, "cy", "GET /v1/users/bob/relations/follows/count", ""))
                .contains("\"count\":1,");
        assertThat(Forum.call(to, "cy", "GET /v1/relations/follows/ann/users", ""))
                .containsOnlyOnce("\"at\":")
                .contains("\"user\":\"bob\"");
        assertThat(Forum.call(to, "bob", "GET /v1/me/relations/follows", ""))
                .containsOnlyOnce("\"at\":")
                .contains("\"target\":\"ann\"");
        assertThat(run(start(config("ap")), "import", file).err()).contains("--relation follows:target=user");
    }

    @Test
    void anExportForAConsumerIsFollowedByItsChangesAndOnlyItsCountsCanBeImported() throws IOException {
        Node from = start(config("us"));
        Node to = start(config("eu"));
        String text = EXPORT_HEADER + "p,ann,DATE,,,3,,\np,,DATE,40,,,,\n".replace("DATE", OLD);
        ok(run(from, "import", file(text)));
        ok(run(from, "like", "p", "--user", "bob"));
        ok(run(from, "unlike", "p", "--user", "bob"));
        Path likes = dir.resolve("likes.ndjson.gz");
        Path counts = dir.resolve("counts.ndjson");

        JsonObject exported = ok(run(from, "export", likes.toString(), "--of", "likes", "--json"))
                .json();
        ok(run(from, "export", counts.toString(), "--of", "counts"));
        ok(run(from, "like", "p", "--user", "cy"));
        List<String> changes = ok(run(from, "changes", "--of", "likes", "--after", exported.text("cursor")))
                .lines();

        assertThat(exported.number("lines")).isEqualTo(3);
        assertThat(counts).hasContent("{\"post\":\"p\",\"count\":41}");
        assertThat(changes).hasSize(2);
        assertThat(changes.get(0)).contains("\"user\":\"cy\",\"liked\":true");
        assertThat(changes.get(1)).startsWith("{\"cursor\":");
        assertThat(run(to, "import", likes.toString()).err()).contains("unknown columns");
        assertThat(run(to, "import", file(changes.get(0))).err()).contains("unknown columns");

        ok(run(to, "import", file(Files.readString(counts).replace("\"p\"", "\"q\"")), "--column", "count=total"));
        assertThat(count(to, "q")).isEqualTo(41);
    }

    @Test
    void aBaseCountIsCountedShownAndAuditedButNotListed() throws IOException {
        Node us = start(config("us"));
        ok(run(us, "import", file("post,user,total\np,ann,41\n")));

        assertThat(count(us, "p")).isEqualTo(41);
        assertThat(ok(run(us, "likers", "p", "--user", "ann", "--json")).out()).containsOnlyOnce("\"user\"");
        assertThat(ok(run(us, "vector", "p")).out()).contains("41 likes, with a base count of 40");
        assertThat(ok(run(us, "explain", "p", "bob")).err()).contains("p has a base count of 40");
        assertThat(ok(run(us, "cluster", "audit")).out()).contains("40 likes in base counts");
        ok(run(us, "like", "p", "--user", "bob"));

        ok(run(us, "import", file("post,base_count\np,7\n")));
        assertThat(count(us, "p")).isEqualTo(9);
        ok(run(us, "import", file("post,base_count\np,0\n")));
        assertThat(count(us, "p")).isEqualTo(2);
    }

    @Test
    void newerTapsAreKeptAndReported() throws Exception {
        Node us = start(config("us"));
        ok(run(us, "like", "p", "--user", "again"));
        ok(run(us, "unlike", "p", "--user", "left"));
        RegisterKey idempotencyRecord = Erasure.proofKey(new Erasure(Erasure.Kind.USER, "gone").proof());
        BackdatedWrites.write(
                us.writes(),
                List.of(new BackdatedWrite(
                        idempotencyRecord, 1, HybridTimestamp.ofMicros(Dates.micros(Instant.now())))));
        String file = file("user,post,date\nagain,p,D\nleft,p,D\ngone,p,D\nnew,p,D\n".replace("D", OLD));

        CommandRun dry = ok(run(us, "import", file, "--dry-run"));
        assertThat(dry.lines())
                .map(line -> line.replaceAll(" +", " "))
                .endsWith(
                        "LINES us",
                        "would be added 1 see line 5",
                        "already present 0",
                        "present with a different date 1 see line 2",
                        "superseded by a newer tap 1 see line 3",
                        "erased user or post 1 see line 4",
                        "would add 1 line; nothing was written");
        assertThat(run(us, "import", file, "--check").exitCode()).isEqualTo(ExitCode.NO);
        assertThat(count(us, "p")).isEqualTo(1);

        assertThat(ok(run(us, "import", file)).out()).contains("added 1 line in ");
        assertThat(count(us, "p")).isEqualTo(2);
        ok(run(us, "import", file, "--check"));
        assertThat(run(us, "import", file, "--strict").exitCode()).isEqualTo(ExitCode.NO);
    }

    @Test
    void skippingTheRejectedLinesOfAPipeImportsTheRestWithExitStatusOne() {
        Node us = start(config("us"));
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(
                "post,user,date\np,,\np,later,2100-01-01\np,ann,\n".getBytes(StandardCharsets.UTF_8)));
        try {
            CommandRun run = run(us, "import", "-", "--skip-rejected");

            assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
            assertThat(run.err()).contains("line 2: user: missing", "line 3: date: '2100-01-01' is in the future");
            assertThat(run.out()).endsWith("2 lines rejected\n");
            assertThat(count(us, "p")).isEqualTo(1);
        } finally {
            System.setIn(before);
        }
    }

    @Test
    void aDumpFromBeforeAPurgedUnlikeAddsNothingUnlessForced() throws IOException {
        Node us = start(config("us").with("tap-age-limit", "0ms").with("purge-interval", "100ms"));
        String both = file("post,user,date\np,ann,D\np,bob,D\n".replace("D", OLD));
        String onlyAnn = file("post,user,date\np,ann," + OLD + "\n");
        ok(run(us, "import", both));
        ok(run(us, "unlike", "p", "--user", "bob"));
        await().atMost(WAIT)
                .until(() -> us.view().shards().stream()
                        .anyMatch(shard -> shard.tombstones().purged() > 0));

        CommandRun rejected = run(us, "import", both);

        assertThat(rejected.exitCode()).as(rejected.toString()).isEqualTo(ExitCode.REJECTED);
        assertThat(rejected.err()).contains("is too old", "--force");
        assertThat(run(us, "import", both, "--dry-run").exitCode()).isEqualTo(ExitCode.NO);
        assertThat(count(us, "p")).isEqualTo(1);
        ok(run(us, "import", onlyAnn));
        ok(run(us, "import", file("post,user,date\np,cy," + OLD + "\n"), "--strict"));
        ok(run(us, "import", both, "--force", "--strict"));
        assertThat(ok(run(us, "export")).lines()).contains("p,bob," + OLD + ",,,,,", "p,cy," + OLD + ",,,,,");
    }

    @Test
    void partitionedRegionFailsTheComparison() throws IOException {
        Node us = start(config("us").with("chaos", "true"));
        Node eu = start(config("eu").with("peer", gossip(us)));
        String file = file("post,user\np,ann\n");
        ok(run(us, "fault", "eu", "--partition"));

        CommandRun partitioned = run(us, "import", file, "--admin", admin(eu), "--timeout", "10s");
        ok(run(us, "fault", "eu", "--heal"));

        assertThat(partitioned.exitCode()).as(partitioned.toString()).isEqualTo(ExitCode.NO);
        assertThat(partitioned.out()).containsPattern("missing +0 +1 +see line 2");
        assertThat(ok(run(us, "import", file, "--admin", admin(eu))).out()).contains("nothing is missing from us, eu");
    }

    @Test
    void anImportOutlivesARestartOfItsNode() throws Exception {
        NodeConfig config = config("us").with("chaos", "true");
        Node us = start(config);
        Path file = generated(17_000);
        List<?> empty = logs(us);
        // A slow disk keeps the import running until the node stops.
        us.faults().orElseThrow().putDiskFault(new DiskFault(300, false));
        CompletableFuture<CommandRun> importing =
                CompletableFuture.supplyAsync(() -> run(us, "import", file.toString(), "--strict"));
        await().atMost(WAIT).until(() -> !logs(us).equals(empty));

        String address = NodeCommand.text(us.adminAddress());
        nodes.remove(us);
        us.close();
        Node again = start(config.with("admin", address));

        assertThat(ok(importing.join()).err()).contains("trying again");
        Path exported = dir.resolve("exported.csv");
        ok(run(again, "export", exported.toString()));
        assertThat(fingerprint(exported)).isEqualTo(fingerprint(file));
    }

    @Test
    void theNewerBaseCountWinsAlsoIfItChangesNothing() throws IOException {
        Node us = start(config("us"));

        ok(run(us, "import", file("post,base_count,date\np,7,2020-01-01\np,0,2021-01-01\nq,7,2020-01-01\n")));
        ok(run(us, "import", file("post,base_count,date\nq,7,2022-01-01\n")));
        ok(run(us, "import", file("post,base_count,date\nq,5,2021-01-01\n")));

        assertThat(List.of(count(us, "p"), count(us, "q"))).containsExactly(0L, 7L);
    }

    @Test
    void anOldAuthorLosesToNewerSettingsAndAVisitorIsNoAuthor() throws IOException {
        Node us = start(config("us"));
        ok(run(us, "import", file(HEADER + "p,,2024-01-01,,hide_count\nq,new,2024-01-01,,author\n")));

        CommandRun run = run(
                us,
                "import",
                "--skip-rejected",
                file(HEADER + "p,old,2020-01-01,,author\nq,old,2020-01-01,,author\nr,~visitor:x,2020-01-01,,author\n"));

        assertThat(run.out()).containsPattern("superseded by a newer tap +2");
        assertThat(run.err()).contains("line 4: user: a visitor cannot be an author");
        assertThat(ok(run(us, "export")).out()).doesNotContain("old", "visitor");
    }

    private NodeConfig config(String region) {
        NodeConfig config = NodeConfig.of("moving", region, region + "-1", dir.resolve(region))
                .with(LenientSettings.NODE)
                .with("http", "127.0.0.1:0")
                .with("admin", "127.0.0.1:0")
                .with("gossip", "127.0.0.1:0")
                .with("drain-notice", "0ms")
                .with("drain-timeout", "2s");
        // With two shards, a shard has more than one page of an export.
        return Integer.getInteger("likes") == null ? config.with("shards", "2") : config;
    }

    private Node start(NodeConfig config) {
        Node node = Node.start(TestCluster.foundIfFirst(config));
        nodes.add(node);
        NodeCommand.awaitReady(node.view()::notReady, Time.SYSTEM);
        return node;
    }

    private static String admin(Node node) {
        return NodeCommand.url(node.adminAddress(), false);
    }

    private static String gossip(Node node) {
        return NodeCommand.text(node.gossipAddress());
    }

    private static long count(Node node, String post) {
        return node.reads().counterEntries(Subject.post(post)).count();
    }

    /** The ends of a node's own logs. */
    private static List<Long> logs(Node node) {
        return node.view().shards().stream()
                .map(shard -> shard.applied().seq(node.view().self()))
                .toList();
    }

    private String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(dir, "dump", ""), text).toString();
    }

    /** Runs a command whose first node is this one. */
    private static CommandRun run(Node node, String command, String... more) {
        return Forum.run(node, command, more);
    }

    private static CommandRun ok(CommandRun run) {
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        return run;
    }

    /** Runs a command in a process with the launcher's limits, and prints its time and its report. */
    private static JsonObject timed(String... arguments) throws IOException, InterruptedException {
        List<String> line = Jvm.command(Main.class.getName(), "-Xmx512m");
        line.add("--json");
        line.addAll(List.of(arguments));
        long start = System.nanoTime();
        Process process = new ProcessBuilder(line)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String report = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        System.out.printf("%s of %,d likes: %.1f s %s", arguments[0], LIKES, (System.nanoTime() - start) / 1e9, report);
        assertThat(process.waitFor()).as(report).isEqualTo(ExitCode.OK);
        return JsonObject.read(report.getBytes(StandardCharsets.UTF_8));
    }

    /** Likes of the last ten years, in no order. Few posts have many likes, and each user has ten. */
    private Path generated(int likes) throws IOException {
        Path file = dir.resolve("likes.csv");
        SplittableRandom random = new SplittableRandom(27);
        long now = Dates.micros(Instant.now());
        long tenYears = Duration.ofDays(3_653).toSeconds() * 1_000_000;
        int users = likes / 10;
        try (Writer out = Files.newBufferedWriter(file)) {
            out.write(EXPORT_HEADER);
            for (int i = 0; i < likes; i++) {
                // The last digit differs between the likes of one user, so no line comes twice.
                long post = Math.round(Math.pow(random.nextDouble(), 3) * likes / 100) * 100 + i / users;
                out.write(
                        "p" + post + ",u" + i % users + "," + Dates.text(now - random.nextLong(tenYears)) + ",,,,,\n");
            }
        }
        return file;
    }

    /** The number of lines and the sum of their hashes: the same for the same lines in any order. */
    private static List<Long> fingerprint(Path file) throws IOException {
        try (Stream<String> lines = Files.lines(file)) {
            LongSummaryStatistics hashes = lines.mapToLong(SubjectHash::of).summaryStatistics();
            return List.of(hashes.getCount(), hashes.getSum());
        }
    }
}
