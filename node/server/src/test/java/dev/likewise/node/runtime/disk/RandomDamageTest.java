package dev.likewise.node.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.store.DataDirectory;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.Tampering;
import dev.likewise.node.security.VisitorKeyFile;
import dev.likewise.node.telemetry.Health.Danger;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Damages one random file of a real node in each round. Replay a round with {@code -Dseed=S -Ddamage.first=N
 * -Ddamage.rounds=1}. The seed fixes the taps, the file and the relative place, but timestamps differ between runs.
 */
@Slow
class RandomDamageTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final String DAMAGED = "LikewiseStoreDamaged";
    private static final String QUARANTINED = "LikewiseStoreQuarantined";
    private static final String TABLE = "table of ";
    /** Successive rounds take every kind of file with every {@link FileDamage}. The most valuable are repeated. */
    private static final List<String> KINDS = List.of(
            ".wal",
            TABLE + "registers",
            "MANIFEST",
            TABLE + "log",
            "SYNCED",
            TABLE + "meta",
            "marker",
            ".wal",
            TABLE + "counters",
            "CURRENT",
            TABLE + "elements",
            "METADATA",
            TABLE + "registers",
            ".wal",
            TABLE + "tombstones",
            "MANIFEST",
            TABLE + "idempotency_records",
            TABLE + "stage",
            "other");

    /** The nodes keep the addresses of their templates. An older store at a new address would be taken for a copy. */
    private static final Map<String, Integer> GOSSIP_PORTS =
            Map.of("us", FreePorts.reserve(), "eu", FreePorts.reserve());

    private enum Peer {
        INTACT,
        NONE,
        DAMAGED
    }

    /** The state of the node when its file is damaged, and what happens to it next. */
    private enum Moment {
        STOPPED,
        CRASHED,
        RUNNING,
        RUNNING_THEN_STOPPED,
        RUNNING_THEN_CRASHED
    }

    @TempDir
    static Path templates;

    private static LikeModel pair;
    private static LikeModel alone;

    @TempDir
    Path dir;

    private final StringBuilder story = new StringBuilder();
    private Random random;
    private TestCluster cluster;
    private LikeModel model;
    private Peer peer;
    private Path data;
    private ReplicaId replica;
    private Path file;
    private Optional<ByteBuffer> original;
    private Optional<ByteBuffer> evidence;

    @BeforeAll
    static void createTemplates() throws Exception {
        System.out.println("seed " + SEED);
        pair = template(templates.resolve("pair"), true);
        alone = template(templates.resolve("alone"), false);
    }

    /** Leaves the directories {@code us}, {@code crashed} and {@code eu}, which lacks the last taps. */
    private static LikeModel template(Path dir, boolean withPeer) throws Exception {
        Random random = new Random(SEED);
        LikeModel model = new LikeModel();
        try (TestCluster cluster = new TestCluster(dir)) {
            if (withPeer) {
                model.write(cluster.bootstrap("eu"), 10, random);
            }
            Node us = cluster.bootstrap(config(cluster, "us", withPeer));
            for (int table = 0; table < 2; table++) {
                model.write(us, 30, random);
                assertThat(model.tap(us, random)).isTrue();
                // A backup begins with a checkpoint.
                TestCluster.backUp(us, dir.resolve("backup" + table));
            }
            // A restart leaves only live records in the log.
            cluster.stop("us");
            Tampering.stageChunk(dir.resolve("us"));
            us = cluster.bootstrap(config(cluster, "us", withPeer));
            model.write(us, 8, random);
            if (withPeer) {
                cluster.awaitConverged();
                model.markReplicated();
                cluster.stop("eu");
            }
            model.write(us, 8, random);
            FileDamage.saveCrashImage(dir.resolve("us"), dir.resolve("crashed"));
        }
        return model;
    }

    private static NodeConfig config(TestCluster cluster, String region, boolean withPeer) {
        return cluster.config(region)
                .with("gossip", "127.0.0.1:" + GOSSIP_PORTS.get(region))
                .with("auth", withPeer ? "none" : "none,visitor")
                .with("memory-budget", "32MiB")
                .with("audit-interval", "4s")
                .with("drain-timeout", "200ms");
    }

    static IntStream rounds() {
        int first = Integer.getInteger("damage.first", 0);
        return IntStream.range(
                first, first + Integer.getInteger("damage.rounds", 4 * KINDS.size() * FileDamage.values().length));
    }

    @ParameterizedTest(name = "round {0}")
    @MethodSource("rounds")
    void damageIsHarmlessOrReportedAndRepaired(int round) {
        random = new Random(new SplittableRandom(SEED * 1_000_003 + round).nextLong());
        story.append("seed " + SEED + ", round " + round);
        try (TestCluster started = new TestCluster(dir)) {
            cluster = started;
            run(KINDS.get(round % KINDS.size()), List.of(FileDamage.values()).get(round % FileDamage.values().length));
        } catch (Exception | AssertionError e) {
            throw new AssertionError(story + ": " + e, e);
        } finally {
            System.out.println(story);
        }
    }

    private void run(String kind, FileDamage damage) throws Exception {
        peer = pick(List.of(Peer.INTACT, Peer.INTACT, Peer.INTACT, Peer.NONE, Peer.NONE, Peer.DAMAGED));
        // A clean shutdown leaves no log.
        Moment moment = pick(
                Stream.of(Moment.values()).skip(kind.equals(".wal") ? 1 : 0).toList());
        story.append(", peer " + peer + ", " + moment + ", " + damage + " in " + kind);
        Path template = templates.resolve(peer == Peer.NONE ? "alone" : "pair");
        model = (peer == Peer.NONE ? alone : pair).copy();
        data = FileDamage.copy(template.resolve(moment == Moment.CRASHED ? "crashed" : "us"), dir.resolve("us"));
        replica = DataDirectory.identity(data).replica();
        if (peer != Peer.NONE) {
            FileDamage.copy(template.resolve("eu"), dir.resolve("eu"));
        }
        Node us = damage(kind, damage, moment);

        boolean isLinked = cluster.get("eu") != null;
        if (!isLinked) {
            model.check(us);
        }
        // Reads need not touch a damaged table, so wait for the background verification.
        eventually().until(() -> isReported(us) || !kind.startsWith(TABLE) || !isStillDamaged());
        if (!isReported(us)) {
            expectNoLoss(us);
            return;
        }
        story.append(", reported");
        if (!isLinked) {
            eventually().until(() -> hasAlert(us, DAMAGED));
            assertThat(us.writes().rejection()).isPresent();
            model.check(us);
            assertThat(content(file)).as("evidence").isEqualTo(evidence);
        }
        switch (peer) {
            case INTACT -> startPeer();
            case NONE -> restore();
            case DAMAGED -> damagePeerToo();
        }
        expectRebuild(cluster.get("us"));
    }

    private Node damage(String kind, FileDamage damage, Moment moment) throws Exception {
        boolean running = moment != Moment.STOPPED && moment != Moment.CRASHED;
        if (running) {
            Node us = start("us");
            eventually().until(() -> us.view().notReady().isEmpty());
            model.write(us, 6, random);
            if (moment == Moment.RUNNING && peer == Peer.INTACT) {
                startPeer();
                cluster.awaitConverged();
                model.markReplicated();
            }
        }
        // A compaction may be writing or deleting a table.
        file = eventually().ignoreExceptions().until(() -> pickFile(data, kind), Files::exists);
        original = content(file);
        story.append(" (" + data.relativize(file) + " at " + damage.apply(file, random) + ")");
        evidence = content(file);
        if (running) {
            for (int taps = random.nextInt(4); taps > 0; taps--) {
                model.tap(cluster.get("us"), random);
            }
            if (moment == Moment.RUNNING) {
                return cluster.get("us");
            }
            if (moment == Moment.RUNNING_THEN_CRASHED) {
                FileDamage.saveCrashImage(data, dir.resolve("crashed"));
                cluster.stop("us");
                FileDamage.copy(dir.resolve("crashed"), data);
            } else {
                cluster.stop("us");
            }
            if (!kind.startsWith(TABLE)) {
                evidence = content(file);
            }
        }
        return start("us");
    }

    /** A running node restores a deleted table, and a compaction may not need the damaged bytes. */
    private boolean isStillDamaged() throws IOException {
        return Files.exists(file)
                ? !content(file).equals(original)
                : !RocksNodeStore.verify(data).isEmpty();
    }

    private boolean isReported(Node us) {
        return us.view().notReady().filter(reason -> reason.contains("damaged")).isPresent()
                || !us.view().self().equals(replica);
    }

    private void expectNoLoss(Node us) throws Exception {
        story.append(", harmless");
        if (peer != Peer.NONE) {
            startPeer();
        }
        expectExact(us);
        cluster.stop("us");
        assertThat(RocksNodeStore.verify(data)).isEmpty();
        assertThat(QuarantinedStore.all(data)).isEmpty();
        assertThat(new DataFiles(data).backedUp()).get().isNotEqualTo(Instant.EPOCH);
        if (peer == Peer.NONE) {
            assertThat(new String(
                            new VisitorKeyFile(data.resolve("visitor.key"))
                                    .read()
                                    .orElseThrow(),
                            StandardCharsets.UTF_8))
                    .isEqualToIgnoringWhitespace(Files.readString(templates.resolve("alone/us/visitor.key")));
        }
    }

    /** Neither node may give up its store, until an operator merges what is left of both. */
    private void damagePeerToo() throws Exception {
        Path table = pickFile(dir.resolve("eu"), TABLE + pick(List.of("registers", "elements", "log")));
        pick(List.of(FileDamage.values())).apply(table, random);
        Optional<ByteBuffer> damaged = content(table);
        Node eu = start("eu");
        eventually().until(() -> hasAlert(eu, DAMAGED));
        await().during(Duration.ofSeconds(1))
                .until(() ->
                        Files.notExists(data.resolve("quarantined")) && Files.notExists(dir.resolve("eu/quarantined")));
        assertThat(content(table)).as("the peer's evidence").isEqualTo(damaged);

        ReplicaId old = eu.view().self();
        Node us = restore();
        awaitRebuilt(us, replica, data);
        eventually()
                .ignoreExceptions()
                .untilAsserted(() -> eu.retirements()
                        .join(us.view().members().cluster(), false, false)
                        .toCompletableFuture()
                        .get());
        awaitRebuilt(eu, old, dir.resolve("eu"));
        model.forgetReplication();
    }

    private Node restore() {
        cluster.stop("us");
        story.append(", restore lost "
                + new Restore(data, data)
                        .run(Optional.empty(), loss -> true)
                        .orElseThrow()
                        .loss());
        return start("us");
    }

    private static void awaitRebuilt(Node node, ReplicaId old, Path data) {
        eventually().untilAsserted(() -> {
            assertThat(node.view().notReady()).isEmpty();
            assertThat(node.view().self()).isNotEqualTo(old);
            assertThat(new DataFiles(data).unrecovered()).isEmpty();
        });
    }

    private void expectRebuild(Node us) throws Exception {
        awaitRebuilt(us, replica, data);
        cluster.awaitConverged();
        long lost = model.settle(us);
        story.append(", lost " + lost);
        if (peer != Peer.DAMAGED && !file.toString().endsWith(".wal")) {
            assertThat(lost)
                    .as("lost taps, although the tables have each as a register and as a delta")
                    .isZero();
        }
        expectExact(us);
        eventually().until(() -> hasAlert(us, QUARANTINED) && !hasAlert(us, DAMAGED));
        eventually()
                .alias("the loss is reported")
                .until(() -> lost == 0
                        || us.view().health().issues().stream()
                                .anyMatch(issue -> issue.alert().equals(QUARANTINED)
                                        && issue.nodes()
                                                .contains(us.view().self().fullName())
                                        && issue.danger() == Danger.AT_RISK));
        Path quarantined = new DataFiles(data).quarantineDir(replica.incarnation());
        assertThat(content(quarantined.resolve(data.relativize(file))))
                .as("evidence")
                .isEqualTo(evidence);
    }

    /** Further taps expose credits that do not match the counts. */
    private void expectExact(Node us) throws Exception {
        eventually().untilAsserted(() -> assertThat(us.view().notReady()).isEmpty());
        model.write(us, 2, random);
        if (peer == Peer.NONE) {
            assertThat(model.check(us)).as("all reads succeed").isTrue();
        } else {
            // The counter entries of a retired replica are derived in the background.
            eventually()
                    .untilAsserted(() -> assertThat(model.check(us) && model.check(cluster.get("eu")))
                            .as("all reads succeed")
                            .isTrue());
        }
    }

    private Node start(String region) {
        return cluster.start(config(cluster, region, peer != Peer.NONE));
    }

    private void startPeer() {
        if (cluster.get("eu") == null) {
            start("eu");
        }
    }

    private static ConditionFactory eventually() {
        return await().pollInterval(Duration.ofMillis(20));
    }

    private static boolean hasAlert(Node node, String alert) {
        return node.view().health().issues().stream()
                .anyMatch(issue -> issue.alert().equals(alert)
                        && issue.nodes().contains(node.view().self().fullName()));
    }

    private static Optional<ByteBuffer> content(Path file) throws IOException {
        try {
            return Optional.of(ByteBuffer.wrap(Files.readAllBytes(file)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private <T> T pick(List<T> all) {
        return all.get((int) (random.nextDouble() * all.size()));
    }

    private Path pickFile(Path home, String kind) throws IOException, RocksDBException {
        List<Path> files = new ArrayList<>();
        for (String name : FileDamage.files(home)) {
            if (kindOf(home.resolve(name)).equals(kind) && Files.size(home.resolve(name)) > 0) {
                files.add(home.resolve(name));
            }
        }
        assertThat(files).as(kind).isNotEmpty();
        return pick(files);
    }

    private static String kindOf(Path file) throws RocksDBException {
        String name = file.getFileName().toString();
        if (!name.endsWith(".sst")) {
            return KINDS.stream()
                    .filter(name::contains)
                    .findFirst()
                    .orElse(file.getParent().endsWith("db") ? "other" : "marker");
        }
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            String kind = TABLE + new String(reader.getTableProperties().getColumnFamilyName(), StandardCharsets.UTF_8);
            assertThat(KINDS).contains(kind);
            return kind;
        }
    }
}
