package dev.likewise.cli.consumer.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.Main;
import dev.likewise.cli.client.Trust;
import dev.likewise.cli.consumer.DumpConverter;
import dev.likewise.cli.consumer.Follower;
import dev.likewise.cli.consumer.MergedRegisters;
import dev.likewise.cli.consumer.archive.Archive.Commit;
import dev.likewise.cli.consumer.archive.Archiver.Schedule;
import dev.likewise.cli.consumer.archive.RunningArchiver.Fault;
import dev.likewise.cli.consumer.archive.RunningArchiver.Killed;
import dev.likewise.cli.local.Forum;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Text;
import dev.likewise.cli.shell.Time;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.testkit.Jvm;
import dev.likewise.testkit.Slow;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * {@code archive}, and {@code import} from an archive, with real nodes. {@code -Dkills=N} sets how often the first test
 * kills the archiver in each of its three parts, and {@code -Dseed=N} chooses its taps and the points of the kills.
 */
@Slow
class ColdStorageTest {
    private static final int KILLS = Integer.getInteger("kills", 5);
    private static final int POSTS = 6;
    private static final Schedule USUAL = new Schedule(Duration.ofMillis(20), Duration.ofDays(1), Duration.ofDays(7));

    private final Random random = new Random(Long.getLong("seed", 26));
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @TempDir
    Path dir;

    private String place;
    private List<String> options = List.of();
    private ArchiveStorage target;

    @BeforeEach
    void useDirectory() {
        place = dir.resolve("cold").toString();
        target = new Directory(Path.of(place));
    }

    private void use(String kind) throws IOException {
        if (kind.equals("S3")) {
            options = closing(new S3Server(dir.resolve("s3"))).withObjectLock().options();
            place = "s3://cold/some/prefix";
            target = closing(openPlace());
        }
    }

    private ArchiveStorage openPlace() {
        return CommandLine.populateCommand(new ArchiveOptions(), options.toArray(String[]::new))
                .open("archive", place, Trust.DEFAULT, Map.of());
    }

    @AfterEach
    void closeAll() throws Exception {
        if (!open.isEmpty()) {
            AutoCloseable last = open.pop();
            try {
                last.close();
            } finally {
                closeAll();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"directory", "S3"})
    void aClusterThatIsRebuiltFromTheArchiveAloneCountsTheSame(String kind) throws Exception {
        use(kind);
        Forum us = start(Forum.config("old", "us", dir.resolve("us")).with("chaos", "true"));
        Forum eu = start(Forum.config("old", "eu", dir.resolve("eu"), us).with("drain-timeout", "20ms"));
        us.ok("import", file("post,base_count\np0,1000\np1,7\n"));
        tapWhileKilling(us, us, eu);
        us.discuss();
        us.ok("import", file("post,base_count\np1,0\np2,30\n"));
        catchUp(us);

        us.node().faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
        // The archive gets the later tap first.
        us.call("both", "POST /v1/posts/p0/likes", "{\"reaction\":\"wow\"}");
        tapWhileKilling(eu, us, eu);
        eu.call("both", "POST /v1/posts/p0/likes");
        catchUp(eu);
        us.node().faults().orElseThrow().healLink("eu");
        us.ok("cluster", "wait", "--converged", "--admin", eu.admin(), "--timeout", "2m");
        catchUp(us);

        // The archive gets taps that are then lost with their disk.
        us.node().faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
        eu.call("lost", "POST /v1/posts/p0/likes");
        catchUp(eu);
        ReplicaId lost = eu.node().view().self();
        stop(eu);
        us.node().retirements().retire(lost).toCompletableFuture().get();
        tapWhileKilling(us, us);

        us.call("last", "POST /v1/posts/p0/likes");
        Process command = startCommand(us);
        try {
            awaitArchived(us);
        } finally {
            command.destroyForcibly().waitFor();
        }
        Map<String, Object> counts = counts(us);
        List<String> discussion = us.discussion();
        stop(us);

        Forum rebuilt = start(Forum.config("new", "ap", dir.resolve("ap")).with("shards", "3"));
        CommandRun run = rebuild(rebuilt, "--strict");

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        assertThat(counts(rebuilt)).isEqualTo(counts);
        assertThat(rebuilt.discussion()).isEqualTo(discussion);
        assertThat(rebuilt.ok("export").out())
                .contains("p0,last,", ",1000,", "Bob answers")
                .doesNotContain("lost");
        assertThat(dir.resolve("scratch")).isEmptyDirectory();
    }

    /** Each archiver dies before or after one of its first writes, while users tap in these regions. */
    private void tapWhileKilling(Forum followed, Forum... regions) {
        for (int kill = 0; kill < KILLS; kill++) {
            AtomicInteger left = new AtomicInteger(1 + random.nextInt(12));
            Fault killing = (name, done) -> {
                if (!name.equals("likewise-archive") && left.decrementAndGet() == 0) {
                    throw new Killed();
                }
            };
            try (RunningArchiver archiver = new RunningArchiver(target, USUAL, Clock.systemUTC(), killing, followed)) {
                withRetries().until(() -> {
                    Stream.of(regions).forEach(this::tap);
                    return archiver.hasEnded();
                });
            }
        }
    }

    private void tap(Forum region) {
        String user = "u" + random.nextInt(20);
        String like = "/v1/posts/p" + random.nextInt(POSTS) + "/likes";
        switch (random.nextInt(4)) {
            case 0 -> region.call(user, "DELETE " + like);
            case 1 -> region.call(user, "POST " + like, "{\"reaction\":\"wow\"}");
            default -> region.call(user, "POST " + like);
        }
    }

    /** The count and the reactions of each post. */
    private static Map<String, Object> counts(Forum forum) {
        Map<String, Object> counts = new TreeMap<>();
        for (int post = 0; post < POSTS; post++) {
            var entries = forum.node().reads().storedEntries(Subject.post("p" + post));
            counts.put("p" + post, List.of(entries.count(), entries.raw(2)));
        }
        return counts;
    }

    private Process startCommand(Forum node) throws IOException {
        List<String> line = Jvm.command(Main.class.getName());
        line.addAll(List.of("archive", "--to", place, "--url", node.url(), "--flush-every", "20ms"));
        line.addAll(options);
        ProcessBuilder builder = new ProcessBuilder(line)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putAll(S3Server.CREDENTIALS);
        return builder.start();
    }

    @ParameterizedTest
    @ValueSource(strings = {"directory", "S3"})
    void ofTwoArchiversOneStandsByAndTakesOverAndOldFilesAreDeleted(String kind) throws IOException {
        use(kind);
        Forum us = start(Forum.config("old", "us", dir.resolve("us")));
        tap(us);
        catchUp(us);
        List<String> first = target.list("exports");
        String foreign = "exports/orders/000000000000.csv";
        target.create(foreign, new byte[] {1});
        Schedule noRetention = new Schedule(USUAL.flushEvery(), USUAL.exportEvery(), Duration.ZERO);
        Clock expired = Clock.offset(Clock.systemUTC(), USUAL.keep().plusDays(1));
        List<RunningArchiver> both = Stream.generate(
                        () -> closing(new RunningArchiver(target, noRetention, expired, Fault.NONE, us)))
                .limit(2)
                .toList();

        AtomicInteger standby = new AtomicInteger();
        withRetries().until(() -> {
            tap(us);
            standby.set(both.get(0).metric("archive.standby") == 1 ? 0 : 1);
            return both.get(standby.get()).metric("archive.standby") == 1;
        });
        both.get(1 - standby.get()).close();
        us.call("last", "POST /v1/posts/p0/likes");

        awaitArchived(us);
        assertThat(first).isNotEmpty();
        withRetries().untilAsserted(() -> assertThat(target.list("exports")).doesNotContainAnyElementsOf(first));
        assertThat(target.read(foreign)).isPresent();

        place = place.substring(0, place.lastIndexOf('/'));
        assertThatThrownBy(new Archive(closing(openPlace()))::prepare)
                .hasMessageContaining("is not empty and is not an archive");
    }

    /** Its export would remove from the archive what only the other side of the partition has. */
    @Test
    void aNodeThatIsBehindTheArchiveMakesNoExport() throws IOException {
        Forum us = start(Forum.config("old", "us", dir.resolve("us")).with("chaos", "true"));
        Forum eu = start(Forum.config("old", "eu", dir.resolve("eu"), us).with("drain-timeout", "20ms"));
        eu.call("ann", "POST /v1/posts/p0/likes");
        withRetries().until(() -> TestCluster.count(us.node(), "p0") == 1);
        us.node().faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
        us.call("bob", "POST /v1/posts/p0/likes");
        catchUp(us);
        long export = newest().exportFirst();
        eu.call("cy", "POST /v1/posts/p0/likes");
        Clock tomorrow = Clock.offset(Clock.systemUTC(), Duration.ofDays(1));

        closing(new RunningArchiver(target, USUAL, tomorrow, Fault.NONE, eu));

        withRetries().until(() -> archived(Optional.empty()).size() == 3);
        assertThat(newest().exportFirst()).isEqualTo(export);
        us.node().faults().orElseThrow().healLink("eu");
        withRetries().until(() -> newest().exportFirst() > export);
        assertThat(archived(Optional.empty())).hasSize(3);
    }

    @Test
    void incompleteExportIsIgnored() throws IOException {
        Forum us = start(Forum.config("old", "us", dir.resolve("us")));
        us.ok("import", file("post,user\np0,ann\np1,ann\np2,ann\np3,ann\n"));
        Schedule eager = new Schedule(Duration.ZERO, USUAL.exportEvery(), Duration.ZERO);
        AtomicBoolean exports = new AtomicBoolean();
        Fault afterOneCommit = (name, done) -> {
            exports.compareAndSet(false, name.startsWith("exports"));
            if (done && name.startsWith("commits") && exports.getAndSet(false)) {
                throw new Killed();
            }
        };
        runUntilEnded(new RunningArchiver(target, eager, Clock.systemUTC(), afterOneCommit, us));
        assertThat(target.list("exports")).hasSize(1);
        assertThat(rebuild(us, "--dry-run").err()).contains("has no complete export");

        catchUp(us);
        Set<DumpLine> complete = archived(Optional.empty());
        Clock tomorrow = Clock.offset(Clock.systemUTC(), Duration.ofDays(1));
        runUntilEnded(new RunningArchiver(target, eager, tomorrow, afterOneCommit, us));

        assertThat(newest().files()).singleElement().matches(Archive.Part::isExport);
        assertThat(archived(Optional.empty())).isEqualTo(complete).hasSize(4);
    }

    @Test
    void aMissingOrDamagedFileStopsTheImportAndAnEarlierTimeStillWorks() throws IOException {
        Forum us = start(Forum.config("old", "us", dir.resolve("us")));
        us.call("ann", "POST /v1/posts/p0/likes");
        catchUp(us);
        us.call("bob", "POST /v1/posts/p0/likes");
        catchUp(us);
        Commit withBob = newest();
        us.call("cy", "POST /v1/posts/p0/likes");
        catchUp(us);
        Forum rebuilt = start(Forum.config("new", "eu", dir.resolve("eu")));
        Path bob = Path.of(place, withBob.files().get(0).name());
        Path cy = Path.of(place, newest().files().get(0).name());
        Path commit = Path.of(place, "commits", "%012d.json.gz".formatted(withBob.number()));
        byte[] commitBytes = Files.readAllBytes(commit);

        Files.delete(commit);
        assertThat(rejection(rebuilt)).contains(commit.getFileName() + " is missing");
        byte[] flipped = commitBytes.clone();
        flipped[flipped.length - 6] ^= 1;
        Files.write(commit, flipped);
        assertThat(rejection(rebuilt)).contains(commit.getFileName() + " is damaged");
        Files.write(commit, commitBytes);
        // A valid file, but not the one that the commit lists.
        Files.write(cy, Files.readAllBytes(bob));
        assertThat(rejection(rebuilt)).contains(cy.getFileName() + " is damaged");
        Files.delete(cy);
        String until = Text.time(withBob.at());
        assertThat(rejection(rebuilt)).contains(cy.getFileName() + " is missing", "--until " + until);
        assertThat(rebuilt.ok("export").lines()).hasSize(1);

        assertThat(rebuild(rebuilt, "--until", until).exitCode()).isEqualTo(ExitCode.OK);
        assertThat(rebuilt.ok("export").out()).contains("ann", "bob").doesNotContain("cy");

        assertThat(rebuild(rebuilt, "--until", until).err())
                .containsPattern("belongs to cluster \\w{16}, but this is cluster \\w{16}.*--merge");
        assertThat(rebuild(rebuilt, "--until", until, "--merge").exitCode()).isZero();
        assertThat(rebuild(us, "--admin", rebuilt.admin()).err()).contains("expected: one cluster");
        assertThat(rebuild(us, "--until", until).exitCode())
                .as("its own archive")
                .isZero();
    }

    @Test
    void aMalformedRowInTheArchiveIsRejectedLikeALineOfAFile() {
        Forum us = start(Forum.config("old", "us", dir.resolve("us")));
        us.call("ann", "POST /v1/posts/p0/likes");
        TestCluster.write(us.node(), new RegisterKey(Subject.comments("p0"), "bob"), true)
                .join();
        try (RunningArchiver archiver = new RunningArchiver(target, USUAL, Clock.systemUTC(), Fault.NONE, us)) {
            withRetries()
                    .ignoreExceptions()
                    .until(() -> !archived(Optional.empty()).isEmpty());
            assertThat(archiver.hasEnded()).isFalse();
        }
        Forum rebuilt = start(Forum.config("new", "eu", dir.resolve("eu")));

        assertThat(rebuild(rebuilt).err()).contains("1 malformed row", "nothing was imported", "--skip-rejected");
        assertThat(rebuild(rebuilt, "--skip-rejected").exitCode()).isEqualTo(ExitCode.NO);
        assertThat(rebuilt.ok("export").out()).contains("ann").doesNotContain("bob");
    }

    private String rejection(Forum forum) {
        CommandRun run = rebuild(forum);
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.NO);
        return run.err();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptyOrRestoredClusterCannotReplaceTheArchive(boolean isRestored) throws IOException {
        NodeConfig config = Forum.config("old", "us", dir.resolve("us"));
        Forum us = start(config);
        us.call("ann", "POST /v1/posts/p0/likes");
        us.ok("backup", "--name", "monday", "--to", dir.resolve("backups").toString(), "--yes");
        us.call("bob", "POST /v1/posts/p0/likes");
        RunningArchiver running = closing(new RunningArchiver(target, USUAL, Clock.systemUTC(), Fault.NONE, us));
        awaitArchived(us);
        String port = "127.0.0.1:" + us.node().httpAddress().getPort();
        stop(us);
        Commit before = newest();
        Path disk = dir.resolve("new disk");
        if (isRestored) {
            CommandRun restore = CommandRun.withNodes(
                    "restore", dir.resolve("backups/monday").toString(), "--data", disk.toString(), "--yes");
            assertThat(restore.exitCode()).as(restore.toString()).isZero();
        }

        Forum other = start(Forum.config("old", "us", disk).with("http", port));

        Clock later = Clock.offset(Clock.systemUTC(), Duration.ofDays(30));
        try (RunningArchiver spare = new RunningArchiver(target, USUAL, later, Fault.NONE, other)) {
            withRetries()
                    .until(() -> !newest().equals(before)
                            || (running.metric("consumer.wrong.cluster") == 1
                                    && spare.metric("consumer.failures") > 1));
        }
        assertThat(newest()).isEqualTo(before);

        assertThat(rebuild(other, "--merge").exitCode()).isZero();
        place = dir.resolve("new location").toString();
        target = new Directory(Path.of(place));
        catchUp(other);
        assertThat(archived(Optional.empty())).hasSize(2);

        stop(other);
        useDirectory();
        Forum returned = start(config.with("http", port));
        returned.call("cy", "POST /v1/posts/p0/likes");
        awaitArchived(returned);
        assertThat(archived(Optional.empty())).hasSize(3);
    }

    @Test
    void anArchiverDeletesNothingBeforeANodeHasConfirmedTheCluster() throws IOException {
        Forum us = start(Forum.config("old", "us", dir.resolve("us")));
        us.call("ann", "POST /v1/posts/p0/likes");
        catchUp(us);
        exportAfter(us, 2);
        List<String> before = target.list("exports");
        Schedule noRetention = new Schedule(USUAL.flushEvery(), USUAL.exportEvery(), Duration.ZERO);
        Clock later = Clock.offset(Clock.systemUTC(), Duration.ofDays(30));
        stop(us);

        try (RunningArchiver archiver = new RunningArchiver(target, noRetention, later, Fault.NONE, us)) {
            withRetries().until(() -> archiver.metric("consumer.failures") >= 2);
        }

        assertThat(target.list("exports"))
                .containsExactlyInAnyOrderElementsOf(before)
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neitherAShorterKeepNorAWrongClockDeletesUnexpiredFiles(boolean isClockWrong) throws IOException {
        Forum us = start(Forum.config("old", "us", dir.resolve("us")));
        us.call("ann", "POST /v1/posts/p0/likes");
        catchUp(us);
        List<String> before = target.list("exports");
        long first = newest().exportFirst();
        Schedule noRetention = new Schedule(USUAL.flushEvery(), USUAL.exportEvery(), Duration.ZERO);
        Clock own = Clock.offset(Clock.systemUTC(), Duration.ofDays(isClockWrong ? 400 : 2));
        Clock ofStorage = isClockWrong ? Clock.systemUTC() : own;

        try (RunningArchiver archiver = new RunningArchiver(target, noRetention, own, ofStorage, Fault.NONE, us)) {
            withRetries().until(() -> archiver.hasEnded() || newest().exportFirst() > first);
        }

        assertThat(target.list("exports")).containsAll(before).hasSize(2);
    }

    @Test
    void erasedUserIsRemovedAfterAnExportAndTheRetention() throws IOException {
        Forum us = start(Forum.config("old", "us", dir.resolve("us"))
                .with("tap-age-limit", "0ms")
                .with("purge-interval", "20ms")
                .with("max-clock-drift", "10ms"));
        us.call("ann", "POST /v1/posts/p0/likes");
        us.call("bob", "POST /v1/posts/p0/likes");
        catchUp(us);
        Instant before = newest().at();
        us.ok("erase", "--user", "bob", "--yes");
        withRetries()
                .until(() -> IntStream.range(0, 2)
                        .noneMatch(shard -> us.node().registersOf(shard, Optional.empty(), 100).stream()
                                .anyMatch(row -> row.key().element().equals("bob"))));
        catchUp(us);
        assertThat(archived(Optional.empty())).noneMatch(line -> line.user().equals("bob"));

        exportAfter(us, 1);
        exportAfter(us, 6);
        assertThat(archived(Optional.of(before))).anyMatch(line -> line.user().equals("bob"));

        exportAfter(us, 9);
        assertThat(allFiles()).contains("ann").doesNotContain("bob");
        assertThat(archived(Optional.of(before.plus(Duration.ofDays(2))))).hasSize(2);
    }

    private void exportAfter(Forum node, int days) throws IOException {
        long before = newest().exportFirst();
        Clock later = Clock.offset(Clock.systemUTC(), Duration.ofDays(days));
        try (RunningArchiver archiver = new RunningArchiver(target, USUAL, later, Fault.NONE, node)) {
            withRetries().until(() -> archiver.hasEnded() || newest().exportFirst() > before);
        }
    }

    private String allFiles() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String folder : List.of("exports", "changes")) {
            for (String name : target.list(folder)) {
                try (var in = new GZIPInputStream(Files.newInputStream(Path.of(place, name)))) {
                    text.append(new String(in.readAllBytes(), StandardCharsets.UTF_8));
                }
            }
        }
        return text.toString();
    }

    @Test
    void archiverRetriesFailingStorageAndReportsItInMetrics() throws IOException {
        Forum us = start(Forum.config("old", "us", dir.resolve("us")));
        us.call("ann", "POST /v1/posts/p0/likes");
        catchUp(us);
        AtomicBoolean down = new AtomicBoolean(true);
        Set<String> tried = ConcurrentHashMap.newKeySet();
        // After the outage, the first response for each file is lost.
        Fault failing = (name, done) -> {
            if (name.equals("delete") || (name.contains("/") && (down.get() || (done && tried.add(name))))) {
                throw new IOException("no response");
            }
        };
        Schedule noRetention = new Schedule(USUAL.flushEvery(), USUAL.exportEvery(), Duration.ZERO);
        Clock later = Clock.offset(Clock.systemUTC(), Duration.ofDays(8));
        RunningArchiver archiver = closing(new RunningArchiver(target, noRetention, later, failing, us));
        withRetries().until(() -> archiver.metric("archive.flush.overdue.seconds") > 0);
        assertThat(archiver.metric("archive.export.overdue.seconds")).isGreaterThanOrEqualTo(86_400);
        assertThat(archiver.metric("archive.failures")).isPositive();

        down.set(false);
        withRetries().until(() -> archiver.metric("archive.retention.failed") == 1);
        us.call("bob", "POST /v1/posts/p0/likes");

        awaitArchived(us);
        assertThat(archiver.metric("archive.export.overdue.seconds")).isZero();
        assertThat(archiver.metric("consumer.exports")).isEqualTo(1);
        assertThat(archiver.metric("archive.files")).isPositive();
    }

    @Test
    void aServerThatReplacesFilesIsRejected() {
        ArchiveStorage careless = new ArchiveStorage() {
            @Override
            public boolean create(String name, Supplier<InputStream> content, long bytes, String sha256)
                    throws IOException {
                target.create(name, content, bytes, sha256);
                return true;
            }

            @Override
            public Optional<InputStream> open(String name) throws IOException {
                return target.open(name);
            }

            @Override
            public Optional<byte[]> read(String name) throws IOException {
                return target.read(name);
            }

            @Override
            public Map<String, Long> sizes(String folder) throws IOException {
                return target.sizes(folder);
            }

            @Override
            public Instant now() throws IOException {
                return target.now();
            }

            @Override
            public List<String> topLevel() throws IOException {
                return target.topLevel();
            }

            @Override
            public void delete(List<String> names) throws IOException {
                target.delete(names);
            }

            @Override
            public void close() {}
        };

        assertThatThrownBy(new Archive(careless)::prepare).hasMessageContaining("conditional writes");
    }

    @Test
    void invalidLocationFailsImmediately() throws IOException {
        Forum us = start(Forum.config("old", "us", dir.resolve("us")));

        assertThat(us.run("archive", "--to", file("")).err()).contains("cannot use the archive");
        assertThat(us.run("archive", "--to", "gs://cold").err()).contains("expected: a directory, or s3://");
        assertThat(us.run("import", dir.toString()).err()).contains("has no file likewise-archive");
        assertThat(us.run("import", file(""), "--until", "2026-01-01").err()).contains("only for an archive");
    }

    /** An alert on a misspelled metric would never fire. */
    @Test
    void docsAndAlertsUseTheArchiversMetricNames() throws IOException {
        PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        Follower follower = new Follower(List.of(), Time.SYSTEM, meters);
        var unused = new Archiver(new Archive(target), USUAL, follower, Clock.systemUTC(), Time.SYSTEM, meters);

        Set<String> shown = metricsIn(meters.scrape());

        assertThat(metricsIn(Files.readString(Path.of("../docs/how-to/operate/archive.md"))))
                .isEqualTo(shown);
        assertThat(metricsIn(Files.readString(Path.of("../docker/prometheus/rules/archive.yml"))))
                .hasSize(3)
                .isSubsetOf(shown);
    }

    private static Set<String> metricsIn(String text) {
        return Pattern.compile("likewise_archive_\\w+")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    private void catchUp(Forum node) {
        try (RunningArchiver archiver = new RunningArchiver(target, USUAL, Clock.systemUTC(), Fault.NONE, node)) {
            awaitArchived(node);
            assertThat(archiver.hasEnded()).isFalse();
        }
    }

    /** Waits until the archive yields the same lines as the node's own export. */
    private void awaitArchived(Forum node) {
        withRetries()
                .ignoreExceptionsMatching(e -> e.getMessage().matches(".*has no (complete export|file).*"))
                .untilAsserted(
                        () -> assertThat(archived(Optional.empty())).containsExactlyInAnyOrderElementsOf(node.lines()));
    }

    private Set<DumpLine> archived(Optional<Instant> until) throws IOException {
        Set<DumpLine> lines = new HashSet<>();
        try (MergedRegisters registers =
                MergedRegisters.in(Files.createTempDirectory(dir, "fold").resolve("db"))) {
            new Rebuild(registers, cursor -> {}).read(openPlace(), until, note -> {}, progress -> {});
            registers.writeTo(new DumpConverter(lines::add));
        }
        return lines;
    }

    private Commit newest() throws IOException {
        return new Archive(target).newest();
    }

    private CommandRun rebuild(Forum forum, String... more) {
        List<String> line = new ArrayList<>(
                List.of(place, "--scratch", dir.resolve("scratch").toString()));
        line.addAll(options);
        line.addAll(List.of(more));
        return forum.run("import", line.toArray(String[]::new));
    }

    private static void runUntilEnded(RunningArchiver archiver) {
        try (archiver) {
            withRetries().until(archiver::hasEnded);
        }
    }

    private static ConditionFactory withRetries() {
        return await().atMost(Duration.ofSeconds(Long.getLong("archive.timeout.seconds", 120)))
                .pollInterval(Duration.ofMillis(10))
                .pollInSameThread();
    }

    private Forum start(NodeConfig config) {
        return closing(new Forum(config));
    }

    private void stop(Forum forum) {
        open.remove(forum);
        forum.close();
    }

    private <T extends AutoCloseable> T closing(T thing) {
        open.push(thing);
        return thing;
    }

    private String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(dir, "dump", ""), text).toString();
    }
}
