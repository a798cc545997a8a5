package dev.likewise.cli.consumer.kafka;

import static dev.likewise.cli.consumer.kafka.Readers.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.client.CallerIdentity;
import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.Trust;
import dev.likewise.cli.consumer.FastTime;
import dev.likewise.cli.consumer.Follower;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Time;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.json.JsonObject;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.GroupState;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sinks in this process, between real nodes and a real broker. Each test has its own topics. */
@Slow
class SinkTest {
    private static final AtomicInteger TOPICS = new AtomicInteger();
    private static final LinkFault PARTITION = new LinkFault(LinkFault.Direction.BOTH, true, 0, 0, 0, 0, 0);

    /** With this clock, the one-second interval between counts never elapses. */
    private static final Time FROZEN = new Time() {
        @Override
        public long nanos() {
            return 0;
        }

        @Override
        public void pause(Duration duration) {
            Time.SYSTEM.pause(duration);
        }
    };

    private static Broker broker;
    private static Admin admin;

    @TempDir
    Path dir;

    private final String topic = "likes-" + TOPICS.incrementAndGet();
    private final Topics topics = new Topics(topic, 3, Optional.empty());
    private final Readers readers = new Readers(broker, topic);
    private final List<Running> sinks = new ArrayList<>();
    private TestCluster cluster;
    private Node us;

    /** The nodes, and the other settings, for the next sink. */
    private final List<Node> nodes = new ArrayList<>();

    private final Map<String, Object> settings = new HashMap<>();
    private Time time = Time.SYSTEM;
    private long spreadAbove = Long.MAX_VALUE;

    @BeforeAll
    static void startBroker(@TempDir Path directory) {
        broker = new Broker(directory);
        admin = broker.admin();
    }

    @AfterAll
    static void killBroker() {
        admin.close(Duration.ZERO);
        broker.close();
    }

    @BeforeEach
    void startNode() {
        cluster = new TestCluster(dir);
        us = cluster.start(cluster.config("us").with("bootstrap", "true").with("shutdown-sync-timeout", "10ms"));
        nodes.add(us);
        settings.put("bootstrap.servers", broker.bootstrap());
        settings.put("heartbeat.interval.ms", 200);
    }

    @AfterEach
    void end() {
        try {
            sinks.forEach(Running::stop);
        } finally {
            cluster.close();
        }
    }

    @Test
    void topicsHaveTheDocumentedFields() throws Exception {
        Path rows = Files.writeString(
                dir.resolve("likes.csv"), "post,user,total,record_type\nold,bob,,\nold,,41,\np1,cy,,author\n");
        CommandRun imported = CommandRun.withNodes(
                "import",
                rows.toString(),
                "--as-of",
                Instant.now().toString(),
                "--admin",
                "127.0.0.1:" + us.adminAddress().getPort());
        assertThat(imported.exitCode()).as(imported.toString()).isZero();
        Running sink = start("a");
        readers.awaitExport();
        TestCluster.tap(us, "p1", "ann", true).get();
        TestCluster.tap(us, "p1", "ann", true).get();
        readers.awaitAll(Map.of("old", 41L, "p1", 1L));
        TestCluster.tap(us, "p1", "ann", false).get();
        readers.awaitAll(Map.of("old", 41L));

        assertThat(readers.events())
                .extracting(event -> Stream.of("type", "post", "post_author", "user", "delta", "region", "cause")
                        .map(field -> "" + event.members().get(field))
                        .collect(Collectors.joining(" ")))
                .containsExactlyInAnyOrder(
                        "like_created old null bob 1 us export",
                        "base_count_changed old null null 40 us export",
                        "like_created p1 cy ann 1 us tap",
                        "like_removed p1 cy ann -1 us tap");
        JsonObject unlike = readers.newest(topics.state()).get("{\"post\":\"p1\",\"user\":\"ann\"}");
        assertThat(unlike.flag("liked")).isFalse();
        assertThat(readers.events())
                .filteredOn(event -> event.number("delta") < 0)
                .extracting(event -> event.text("version") + event.text("at"))
                .containsExactly(unlike.text("version") + unlike.text("at"));
        await().atMost(TIMEOUT).until(() -> sink.count("events") == 4);
    }

    @Test
    void aSecondSinkWaitsAndThenTakesOverWithAnEmptyDirectory() throws Exception {
        Running first = start("a");
        readers.awaitExport();
        TestCluster.likes(us, 0, 100);
        Running second = start("b");
        await().atMost(TIMEOUT).until(() -> members() == 2);
        TestCluster.tap(us, "p0", "u0", false).get();
        awaitCounts(us);
        assertThat(second.count("takeovers")).isZero();

        first.stop();
        // The second sink has to know who likes what: a repeated like is no event.
        TestCluster.likes(us, 0, 120);
        awaitCounts(us);

        assertThat(readers.events())
                .hasSize(122)
                .allMatch(event -> event.text("cause").equals("tap"));
        assertThat(first.count("takeovers")).isEqualTo(1);
        assertThat(second.count("restored")).isEqualTo(101);
    }

    /** The same is true after a kill between Kafka's commit and the view's. */
    @Test
    void staleViewReadsOnlyWhatItIsMissing() throws Exception {
        TestCluster.likes(us, 0, 100);
        runUntilRight("a");
        TestCluster.likes(us, 100, 130);
        runUntilRight("b");
        TestCluster.likes(us, 120, 140);

        assertThat(runUntilRight("a").count("restored")).isEqualTo(30);
        assertThat(readers.events()).hasSize(140);
    }

    @Test
    void nextSinkPublishesThePendingCounts() throws Exception {
        time = FROZEN;
        TestCluster.likes(us, 0, 10);
        Running first = start("a");
        await().atMost(TIMEOUT).until(() -> first.count("events") == 10);
        TestCluster.await(IntStream.range(0, 1_100)
                .mapToObj(post -> TestCluster.tap(us, "q" + post, "ann", true))
                .toList());
        await().atMost(TIMEOUT).until(() -> first.count("events") == 1_110);
        first.stop();
        assertThat(readers.counts()).isEmpty();

        time = Time.SYSTEM;
        start("b");

        readers.awaitAll(readers.sums());
        assertThat(readers.counts()).hasSize(1_105);
    }

    @Test
    void aZombieIsFencedAndDoesNotTakeTheWorkBack() throws Exception {
        CompletableFuture<Void> wake = new CompletableFuture<>();
        AtomicBoolean hangs = new AtomicBoolean();
        Map<String, Object> plain = Map.copyOf(settings);
        hook(() -> {
            if (hangs.get()) {
                wake.join();
            }
        });
        // Otherwise the broker would abort the zombie's transaction after a minute, even without fencing.
        settings.put("transaction.timeout.ms", 900_000);
        Running zombie = start("a");
        readers.awaitExport();
        try {
            hangs.set(true);
            TestCluster.likes(us, 0, 50);
            await().atMost(TIMEOUT)
                    .until(() -> !broker.read(topic, "read_uncommitted").isEmpty());
            settings.keySet().retainAll(plain.keySet());
            // As when the session of a sink ends.
            dropMembers();
            start("b");
            awaitCounts(us);
        } finally {
            wake.complete(null);
        }
        await().atMost(TIMEOUT).until(() -> zombie.count("failures") > 0 && members() == 2);
        TestCluster.likes(us, 50, 60);
        awaitCounts(us);

        assertThat(readers.events()).hasSize(60);
        assertThat(zombie.count("events")).isZero();
        assertThat(zombie.count("takeovers")).isEqualTo(1);
    }

    @Test
    void evictedSinkConfirmsLeadershipWithTheGroup() throws Exception {
        topics.create(admin);
        settings.putAll(Map.of("heartbeat.interval.ms", 200_000, "session.timeout.ms", 250_000));
        try (Election election = new Election(settings, topics)) {
            await().atMost(TIMEOUT).pollInSameThread().until(() -> election.isLeader(Duration.ofMillis(100)));
            dropMembers();

            assertThat(election.seemsLeader(Duration.ZERO)).isTrue();
            assertThat(election.isLeader(Duration.ZERO)).isFalse();
        }
    }

    @Test
    void commitWithoutAResponseTriggersRecovery() throws Exception {
        AtomicBoolean kills = new AtomicBoolean();
        hook(() -> {
            if (kills.getAndSet(false)) {
                broker.kill();
            }
        });
        settings.put("max.block.ms", 2_000);
        Running sink = start("a");
        readers.awaitExport();
        double failures = sink.count("failures");
        kills.set(true);
        TestCluster.likes(us, 0, 50);
        await().atMost(TIMEOUT).until(() -> !kills.get() && sink.count("failures") > failures);
        assertThat(sink.meters.get("likewise.sink.active").gauge().value()).isZero();
        broker.start();

        awaitCounts(us);
        assertThat(readers.events()).hasSize(50);
    }

    @Test
    void likesLostWithADiskAreRetractedAlsoInAnOldView() throws Exception {
        createCompacted(topics.state());
        Node eu = cluster.bootstrap("eu");
        nodes.add(eu);
        TestCluster.likes(us, 0, 10);
        cluster.awaitConverged();
        eu.faults().orElseThrow().putLinkFault("us", PARTITION);
        TestCluster.likes(us, 10, 30);
        TestCluster.tap(us, "p0", "u0", false).get();
        runUntilRight("old");
        Running sink = start("a");
        await().atMost(TIMEOUT).until(() -> sink.count("takeovers") > 0);

        ReplicaId lost = us.view().self();
        cluster.stop("us");
        eu.retirements().retire(lost).toCompletableFuture().get();

        assertThat(TestCluster.total(eu)).isEqualTo(10);
        awaitCounts(eu);
        assertThat(readers.events())
                .filteredOn(event -> event.text("cause").equals("missing"))
                .hasSize(20)
                .allMatch(event -> event.number("delta") == -1);

        // Kafka removes the tombstones of the lost likes, which the old view still has.
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(() -> {
            // Kafka does not compact the segment that it writes to, and a repeated like goes to a new one.
            TestCluster.tap(eu, "p1", "u1", true).get();
            return broker.read(topics.state()).stream()
                    .noneMatch(record -> record.value() == null || record.key().matches(".*\"u[12][0-9]\".*"));
        });
        sink.stop();
        TestCluster.likes(eu, 10, 15);
        start("old");
        awaitCounts(eu);
    }

    @Test
    void lateReaderGetsExactCountsFromTheCompactedTopics() throws Exception {
        create(topic, Map.of("retention.ms", "100", "segment.ms", "100"));
        createCompacted(topics.state());
        createCompacted(topics.counts());
        Running sink = start("a");
        readers.awaitExport();
        TestCluster.likes(us, 0, 100);
        await().atMost(TIMEOUT).until(() -> readers.counts().equals(counts(us)));
        for (int user = 0; user < 30; user++) {
            TestCluster.tap(us, "p" + user % 5, "u" + user, false).get();
        }
        AtomicInteger late = new AtomicInteger(100);
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(() -> {
            // New records close the segments, so that Kafka compacts them.
            TestCluster.likes(us, late.get(), late.addAndGet(5));
            return broker.read(topics.state()).get(0).offset() > 0
                    && broker.read(topics.counts()).get(0).offset() > 0;
        });
        await().atMost(TIMEOUT)
                .until(() -> sink.count("events") == late.get() + 30
                        && broker.read(topic).isEmpty());

        assertThat(readers.likers()).isEqualTo(counts(us));
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(readers.counts()).isEqualTo(counts(us)));
    }

    @Test
    void aHotPostSpreadsItsNewUsersAndEachUserStaysOnOnePartition() throws Exception {
        spreadAbove = 10;
        TestCluster.likes(us, 0, 200);
        TestCluster.tap(us, "quiet", "ann", true).get();
        TestCluster.tap(us, "quiet", "bob", true).get();
        Running first = start("a");
        await().atMost(TIMEOUT).until(() -> first.count("events") == 202);
        readers.awaitExport();
        first.stop();

        // Another sink, another threshold and more partitions move no user, and no key of the state.
        spreadAbove = 5;
        admin.createPartitions(Map.of(topics.state(), NewPartitions.increaseTo(5)))
                .all()
                .get();
        start("b");
        TestCluster.await(IntStream.range(0, 150)
                .mapToObj(user -> TestCluster.tap(us, "p" + user % 5, "u" + user, false))
                .toList());
        awaitCounts(us, "quiet");

        Map<String, Set<Integer>> partitions = broker.read(topic).stream()
                .collect(Collectors.groupingBy(
                        ConsumerRecord::key, Collectors.mapping(ConsumerRecord::partition, Collectors.toSet())));
        assertThat(partitions.get("p0")).hasSize(3);
        assertThat(partitions.get("quiet")).hasSize(1);
        assertThat(broker.read(topics.state())).allMatch(record -> record.partition() < 3);
    }

    @Test
    void viewOfOtherTopicsIsDiscarded() throws Exception {
        TestCluster.likes(us, 0, 5);
        Topics others = new Topics(topic + "-other", 3, Optional.empty());
        Running other = new Running("a", others);
        await().atMost(TIMEOUT).until(() -> other.count("events") == 5);
        other.stop();
        TestCluster.likes(us, 5, 100);
        runUntilRight("b");

        TestCluster.likes(us, 0, 101);
        assertThat(runUntilRight("a").count("restored")).isEqualTo(100);
    }

    /** With an empty state, the sink would send each like again, and all sums would double. */
    @Test
    void deletedStateTopicIsFatalButDeletedCursorTopicIsNot() throws Exception {
        TestCluster.likes(us, 0, 20);
        runUntilRight("a");
        delete(topics.cursor().topic());
        TestCluster.likes(us, 20, 25);
        runUntilRight("a");
        assertThat(readers.events()).hasSize(25);

        delete(topics.state());
        Running sink = start("a");
        sinks.remove(sink);
        assertThatThrownBy(sink.ended::get).hasMessageContaining("is not the topic that " + topic + ".cursor");
    }

    @Test
    void aTopicThatWouldLoseRecordsIsRefused() throws Exception {
        create(topics.state(), Map.of("cleanup.policy", "compact,delete"));

        CommandRun run = command("--bootstrap", broker.bootstrap(), "--topic", topic);

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains(topic + ".state has cleanup.policy=compact,delete (expected: compact)");
    }

    @Test
    void invalidOptionsAreReportedInOneLine() throws Exception {
        Path file = Files.writeString(dir.resolve("kafka.properties"), "security.protocol=pigeon");
        Map<List<String>, String> sentences = Map.of(
                List.of(), "--bootstrap is missing",
                List.of("--topic", "a b"), "--topic: 'a b' (expected: ",
                List.of("--partitions", "0"), "--partitions: 0 (expected: 1 to 1000)",
                List.of("--kafka-config", "nowhere"), "cannot read nowhere (no such file)",
                List.of("--bootstrap", "127.0.0.1"), "check --bootstrap and --kafka-config",
                List.of("--bootstrap", broker.bootstrap(), "--kafka-config", file.toString()), "security.protocol");
        sentences.forEach((options, sentence) -> {
            CommandRun run = command(options.toArray(String[]::new));
            assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.USAGE);
            assertThat(run.err()).contains(sentence).hasLineCount(1);
        });
    }

    private CommandRun command(String... options) {
        return CommandRun.withNodes(Stream.concat(
                        Stream.of("sink", "kafka", "--data", dir.resolve("sink").toString()), Stream.of(options))
                .toArray(String[]::new));
    }

    private void hook(Runnable action) {
        settings.put("interceptor.classes", Hook.class.getName());
        settings.put(Hook.ACTION, action);
    }

    private int members() throws Exception {
        var group = admin.describeConsumerGroups(List.of(topics.owner()))
                .all()
                .get()
                .get(topics.owner());
        return group.groupState() == GroupState.STABLE ? group.members().size() : -1;
    }

    private void dropMembers() throws Exception {
        admin.removeMembersFromConsumerGroup(topics.owner(), new RemoveMembersFromConsumerGroupOptions())
                .all()
                .get();
    }

    private static void create(String name, Map<String, String> topicSettings) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(topicSettings)))
                .all()
                .get();
    }

    /** A topic that Kafka compacts at once. */
    private static void createCompacted(String name) throws Exception {
        create(
                name,
                Map.of(
                        "cleanup.policy", "compact",
                        "segment.ms", "100",
                        "min.cleanable.dirty.ratio", "0",
                        "delete.retention.ms", "500"));
    }

    private static void delete(String name) throws Exception {
        admin.deleteTopics(List.of(name)).all().get();
        await().atMost(TIMEOUT).until(() -> !admin.listTopics().names().get().contains(name));
    }

    /** The node's counts of the posts of {@link TestCluster#likes}, and of some more. */
    private static Map<String, Long> counts(Node node, String... more) {
        Map<String, Long> counts = new TreeMap<>();
        Stream.concat(Stream.of("p0", "p1", "p2", "p3", "p4"), Stream.of(more))
                .forEach(post -> counts.put(post, TestCluster.count(node, post)));
        return counts;
    }

    private void awaitCounts(Node node, String... more) {
        readers.awaitAll(counts(node, more));
    }

    private Running runUntilRight(String directory) {
        Running sink = start(directory);
        awaitCounts(us);
        sink.stop();
        return sink;
    }

    private Running start(String directory) {
        return new Running(directory, topics);
    }

    private final class Running {
        final MeterRegistry meters = new SimpleMeterRegistry();
        final CompletableFuture<Void> ended;
        private final Follower follower;

        Running(String directory, Topics to) {
            List<NodeClient> clients = nodes.stream()
                    .map(node ->
                            URI.create("http://127.0.0.1:" + node.httpAddress().getPort()))
                    .map(url -> new NodeClient(url, false, Trust.DEFAULT, Waits.TIMEOUT, detail -> {}))
                    .toList();
            follower = new Follower(clients, () -> CallerIdentity.ANONYMOUS, new FastTime(), meters);
            Sink sink = new Sink(settings, to, dir.resolve("sink-" + directory), spreadAbove, time, meters);
            ended = CompletableFuture.runAsync(
                    () -> {
                        try (sink) {
                            sink.run(follower);
                        } finally {
                            clients.forEach(NodeClient::close);
                        }
                    },
                    task -> new Thread(task, "sink-" + directory).start());
            sinks.add(this);
        }

        double count(String name) {
            return meters.get("likewise.sink." + name).counters().stream()
                    .mapToDouble(Counter::count)
                    .sum();
        }

        void stop() {
            follower.stop();
            ended.join();
        }
    }
}
