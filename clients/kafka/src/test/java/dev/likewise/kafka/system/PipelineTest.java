package dev.likewise.kafka.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.tools.attach.VirtualMachine;
import dev.likewise.client.Likewise;
import dev.likewise.kafka.Readers;
import dev.likewise.kafka.Topic;
import dev.likewise.kafka.system.Deployment.Program;
import dev.likewise.testkit.Postgres;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Follows {@code docs/how-to/integrate/kafka.md} with the packaged programs. */
@Slow
@Tag("exclusive")
class PipelineTest {
    private static final String CONNECTOR = "/connectors/likewise";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private static Likewise.Builder client(Program node) {
        return Likewise.builder().seed(node.url()).discovery(false).timeout(Deployment.TIMEOUT);
    }

    @Test
    void devStreamsEverythingAndFollowsALostDiskAndAnErasure() throws Exception {
        try (Deployment deployment = new Deployment(dir)) {
            Readers readers = deployment.readers;
            Program us = deployment.node("main", "us", "--relation=follows").awaitReady();
            Program eu = deployment
                    .node("main", "eu", "--peer=" + us.gossip, "--relation=follows")
                    .awaitReady();
            try (Likewise likes = client(us).build()) {
                likes.setAuthor("p", "writer", false);
                likes.as("ann").like("p");
                deployment.javaOptions = deployment.javaOptions.replace(" -Dlog=INFO", "");
                Program dev = deployment.application(
                        "dev",
                        "dev",
                        "likewise.urls=" + us.url() + "," + eu.url(),
                        "likewise.notifications.enabled=true",
                        "likewise.notifications.hold.ms=0");
                deployment.eventually(() ->
                        assertThat(readers.counts(Topic.AUTHORS, "author")).containsEntry("writer", 1L));
                dev.kill();
                int before = dev.log().length();
                dev.start();
                deployment.eventually(
                        () -> assertThat(dev.log().substring(before)).contains("Streaming the likes", "is RUNNING"));
                assertQuiet(dev);

                try (var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", deployment.broker.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
                    for (int partition = 0; partition < Deployment.PARTITIONS; partition++) {
                        producer.send(new ProducerRecord<>("likes.changes", partition, "key", "not JSON"))
                                .get();
                    }
                }
                likes.as("zoë").like("p");
                likes.as("zoë").relation("follows").add("writer");
                likes.as("zoë").comments("p").add("Lovely");
                deployment.eventually(() -> {
                    assertThat(readers.fields(Topic.NOTIFICATIONS, "text"))
                            .containsExactlyInAnyOrder(
                                    "zoë liked your post", "zoë followed you", "zoë commented on your post");
                    assertThat(readers.fields(Topic.RELATION_EVENTS, "user", "relation", "target"))
                            .containsExactly("zoë follows writer");
                    assertThat(readers.fields(Topic.COMMENT_EVENTS, "post", "author", "text"))
                            .containsExactly("p zoë Lovely");
                    assertThat(readers.fields(Topic.DEAD_LETTERS, "value"))
                            .hasSize(Deployment.PARTITIONS)
                            .containsOnly("not JSON");
                });
                deployment.cli("erase", "--user=zoë", "--yes", "--admin=" + us.admin);
                deployment.eventually(() -> {
                    readers.assertLikes(Set.of("p ann"));
                    assertThat(readers.table(Topic.RELATION_STATE)).isEmpty();
                    assertThat(readers.table(Topic.COMMENT_STATE)).isEmpty();
                });

                eu.kill();
                likes.as("lost").like("p");
                likes.as("ann").unlike("p");
                deployment.eventually(() -> readers.assertLikes(Set.of("p lost")));
            }
            us.kill();
            eu.start().awaitReady();
            String replica = readers.fields(Topic.EVENTS, "version").get(0).split("@")[1];
            deployment.cli("cluster", "retire", replica, "--yes", "--admin=" + eu.admin);

            deployment.eventually(() -> readers.assertLikes(Set.of("p ann")));
            assertThat(readers.fields(Topic.EVENTS, "user", "cause")).contains("lost missing");
        }
    }

    /** On a busy machine, Kafka may still warn of a retry, which is why a few warnings are allowed. */
    private static void assertQuiet(Program dev) throws IOException {
        assertThat(dev.log()).doesNotContain("\tat ", " ERROR ", "corrupted", "-repartition", "StreamsConfig");
        assertThat(dev.log().lines())
                .filteredOn(line -> line.contains(" WARN "))
                .hasSizeLessThanOrEqualTo(3);
    }

    @Test
    void devReportsAWrongTokenAndAMissingBrokerInAFewLines() throws Exception {
        try (Deployment deployment = new Deployment(dir)) {
            Path secret = Files.writeString(dir.resolve("secret"), "0123456789abcdef".repeat(4));
            Program node = deployment.node("main", "us", "--auth=jwt", "--jwt-secret-file=" + secret);
            deployment.javaOptions = deployment.javaOptions.replace(" -Dlog=INFO", "");

            Program denied = deployment.application(
                    "denied", "dev", "likewise.urls=" + node.awaitReady().url(), "likewise.token=wrong");
            assertThat(denied.expectExit(2)).contains("likewise-kafka: Check likewise.token");
            assertQuiet(denied);

            deployment.broker.kill();
            Program alone =
                    deployment.application("alone", "dev", "default.api.timeout.ms=5000", "request.timeout.ms=5000");
            assertThat(alone.expectExit(1))
                    .containsOnlyOnce("could not be established")
                    .contains("likewise-kafka: Kafka does not respond");
            assertQuiet(alone);
        }
    }

    @Test
    void workerValidatesTheConnectorAndCountsReachPostgresqlEvenAfterAGap() throws Exception {
        try (Postgres postgres = new Postgres(dir);
                Deployment deployment = new Deployment(dir)) {
            Path secret = Files.writeString(dir.resolve("secret"), "0123456789abcdef".repeat(4));
            Program node = deployment.node("main", "us", "--auth=jwt", "--jwt-secret-file=" + secret);
            Program streams = deployment.application("streams", "streams");
            Program worker = deployment.worker("worker", true, Deployment.TARGET.resolve("jdbc-sink"));
            String token = deployment
                    .cli(
                            "token",
                            "--user=kafka",
                            "--scope=events:everything",
                            "--scope=users:act",
                            "--scope=posts:write",
                            "--secret-file=" + secret)
                    .strip();
            ObjectNode valid = Deployment.connector(node.awaitReady().url()).put("likewise.token", token);
            deployment.rest(worker, "PUT", CONNECTOR + "/config", valid);
            for (String[] mistake : new String[][] {
                {"likewise.urls", "likes.example", "expected a URL"},
                {"likewise.urls", "http://127.0.0.1:1", "Check likewise.urls"},
                {"likewise.token", "wrong", "Check likewise.token"},
                {"likewise.slices", "0", "at least 1"},
                {"likewise.slice", "2", "likewise.slice: unknown setting"},
                {"likewise.include", "views", "relations, comments"},
                {"value.converter", "org.apache.kafka.connect.json.JsonConverter", "Set value.converter"}
            }) {
                var response = Deployment.call(
                        "PUT",
                        worker.http + CONNECTOR + "/config",
                        valid.deepCopy().put(mistake[0], mistake[1]));
                assertThat(response.body())
                        .contains("Connector configuration is invalid", mistake[2])
                        .doesNotContain(token);
            }

            postgres.execute("CREATE TABLE like_counts (post text PRIMARY KEY, count bigint NOT NULL,"
                    + " hidden boolean NOT NULL, author text)");
            deployment.rest(
                    worker,
                    "PUT",
                    "/connectors/counts/config",
                    Deployment.example("postgresql-sink")
                            .put("connection.url", postgres.url())
                            .put("connection.username", "postgres"));
            try (Likewise likes = client(node).token(() -> token).build();
                    Admin admin = deployment.broker.admin()) {
                likes.as("ann").like("p");
                likes.as("ann").like("q");
                likes.setAuthor("p", "writer", true);
                deployment.eventually(() -> {
                    assertThat(shownCounts(postgres, "writer")).isEqualTo(Map.of("p", 1L, "q", 1L));
                    assertThat(shownCounts(postgres, "ann")).isEqualTo(Map.of("q", 1L));
                });
                likes.setAuthor("p", "heir", true);
                deployment.eventually(
                        () -> assertThat(shownCounts(postgres, "writer")).isEqualTo(Map.of("q", 1L)));

                streams.signal("TERM");
                streams.expectExit(143);
                likes.as("ann").unlike("q");
                likes.as("bob").like("p");
                deployment.eventually(() -> assertThat(
                                deployment.readers.values(Topic.CHANGES).toString())
                        .contains("bob", "\"weight\":0"));
                deployment.rest(worker, "PUT", CONNECTOR + "/stop", null);
                Map<TopicPartition, OffsetAndMetadata> earliest = deleteAllChanges(admin);
                assertThat(streams.start().expectExit(1)).contains("deleted before they were processed");

                deployment.eventually(() -> admin.alterConsumerGroupOffsets("likes.streams", earliest)
                        .all()
                        .get());
                deployment.rest(worker, "DELETE", CONNECTOR + "/offsets", null);
                deployment.rest(worker, "PUT", CONNECTOR + "/resume", null);
                streams.start();
            }
            deployment.eventually(
                    () -> assertThat(postgres.numbers("TABLE like_counts")).isEqualTo(Map.of("p", 2L)));
            deployment.eventually(() -> deployment.readers.assertLikes(Set.of("p ann", "p bob")));
            assertThat(deployment
                            .application("other", "streams", "application.id=other")
                            .expectExit(2))
                    .contains("has no offsets");

            deployment.eventually(
                    () -> assertThat(lagSeconds(worker)).isNotEmpty().allMatch(lag -> lag < 10));
            node.kill();
            deployment.eventually(
                    () -> assertThat(lagSeconds(worker)).isNotEmpty().allMatch(lag -> lag > 30));
        }
    }

    /** Runs the guide's query, and returns the counts that are not {@code NULL}. */
    private static Map<String, Long> shownCounts(Postgres postgres, String viewer) throws Exception {
        String guide = Files.readString(Deployment.ROOT.resolve("docs/how-to/integrate/kafka.md"));
        String query = guide.substring(guide.indexOf("SELECT post"), guide.indexOf(';', guide.indexOf("SELECT post")))
                .replace("$1", "'{p,q}'")
                .replace("$2", "'" + viewer + "'");
        return postgres.numbers("SELECT * FROM (" + query + ") page WHERE count IS NOT NULL");
    }

    @Test
    void connectorSwitchesToAnotherClusterOnlyAfterItsOffsetsAreDeleted() throws Exception {
        try (Deployment deployment = new Deployment(dir)) {
            Program own = deployment.node("main", "us");
            Program staging = deployment.gateway(deployment.node("a", "us"), deployment.node("b", "us"));
            deployment.application("streams", "streams");
            Program worker = deployment.worker("worker", true);
            deployment.cli(
                    "like", "p", "--user=ann", "--url=" + own.awaitReady().url());
            deployment.cli("like", "p", "--user=tester", "--url=" + staging.url());
            deployment.rest(worker, "PUT", CONNECTOR + "/config", Deployment.connector(own.url()));
            deployment.awaitExports(4);

            own.kill();
            deployment.rest(worker, "PUT", CONNECTOR + "/stop", null);
            deployment.eventually(() -> assertThat(deployment
                            .rest(worker, "GET", CONNECTOR + "/offsets", null)
                            .split("FOLLOWING", -1))
                    .hasSize(5));
            deployment.rest(
                    worker, "PUT", CONNECTOR + "/config", Deployment.connector(own.url() + "," + staging.url()));
            deployment.rest(worker, "PUT", CONNECTOR + "/resume", null);
            deployment.eventually(() -> assertThat(worker.log()).contains("belongs to cluster", "delete its offsets"));
            deployment.cli(
                    "like",
                    "p",
                    "--user=bob",
                    "--url=" + own.start().awaitReady().url());
            deployment.eventually(() -> deployment.readers.assertLikes(Set.of("p ann", "p bob")));
            assertThat(deployment.readers.fields(Topic.CHANGES, "type"))
                    .filteredOn("EXPORTED"::equals)
                    .hasSize(1);

            own.kill();
            deployment.rest(worker, "PUT", CONNECTOR + "/stop", null);
            deployment.rest(worker, "DELETE", CONNECTOR + "/offsets", null);
            deployment.rest(worker, "PUT", CONNECTOR + "/resume", null);
            deployment.eventually(() -> deployment.readers.assertLikes(Set.of("p tester")));
        }
    }

    /** Reads the metric of each task over JMX. */
    @SuppressWarnings("BanJNDI") // The peer is a process that this test has started.
    private static List<Double> lagSeconds(Program worker) throws Exception {
        VirtualMachine jvm = VirtualMachine.attach(Long.toString(worker.process.pid()));
        try (JMXConnector connector = JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()))) {
            MBeanServerConnection beans = connector.getMBeanServerConnection();
            List<Double> lags = new ArrayList<>();
            for (ObjectName task :
                    beans.queryNames(new ObjectName("kafka.connect:type=plugins,connector=likewise,*"), null)) {
                lags.add((Double) beans.getAttribute(task, "lag-seconds"));
            }
            return lags;
        } finally {
            jvm.detach();
        }
    }

    /** Does what the retention would, and returns the earliest offsets. */
    private static Map<TopicPartition, OffsetAndMetadata> deleteAllChanges(Admin admin) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> earliest = new HashMap<>();
        for (int number = 0; number < Deployment.PARTITIONS; number++) {
            TopicPartition partition = new TopicPartition("likes.changes", number);
            earliest.put(
                    partition,
                    new OffsetAndMetadata(admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(-1)))
                            .lowWatermarks()
                            .get(partition)
                            .get()
                            .lowWatermark()));
        }
        return earliest;
    }

    @Test
    void singleBrokerWithDefaultSettingsIsExplained() throws Exception {
        try (Deployment deployment = new Deployment(
                dir,
                "transaction.state.log.replication.factor=3",
                "transaction.state.log.min.isr=2",
                "offsets.topic.replication.factor=3")) {
            assertThat(deployment.application("dev", "dev").expectExit(2))
                    .contains("transaction.state.log.replication.factor=1");
        }
    }

    @Test
    void unsafeSettingsAndTopicsAreRejected() throws Exception {
        try (Deployment deployment = new Deployment(dir);
                Admin admin = deployment.broker.admin()) {
            admin.createTopics(List.of(new NewTopic("a.state", 1, (short) 1), new NewTopic("b.changes", 1, (short) 1)))
                    .all()
                    .get();
            for (String[] mistake : new String[][] {
                {"likewise.topic.prefix=a", "a.state would lose records"},
                {"likewise.topic.prefix=b", "b.changes has 1 partition"},
                {"likewise.topic=c", "likewise.topic: unknown setting"},
                {"processing.guarantee=at_least_once", "depend on exactly_once_v2"},
                {"consumer.auto.offset.reset=latest", "Remove auto.offset.reset"},
                {"missing.properties", "Cannot read missing.properties"}
            }) {
                assertThat(deployment
                                .application("streams", "streams", mistake[0])
                                .expectExit(2))
                        .contains(mistake[1]);
            }
            assertThat(deployment.application("typo", "dev", "likewise.url=x").expectExit(2))
                    .contains("likewise.urls");
            assertThat(deployment
                            .application("value", "dev", "likewise.include=likes")
                            .expectExit(2))
                    .hasLineCount(1);
        }
    }
}
