package dev.likewise.kafka.system;

import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.JavaProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;

/** A real Kafka broker in a process of its own: one node, which is also the controller. It creates no topics itself. */
public final class Broker implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Path directory;
    private final int port = FreePorts.next();
    private JavaProcess process;

    /**
     * Starts a broker with empty disks, and waits until it serves.
     *
     * @param settings more lines for its {@code server.properties}
     */
    public Broker(Path directory, String... settings) {
        this.directory = directory;
        try {
            Files.createDirectories(directory);
            Files.writeString(
                    directory.resolve("server.properties"),
                    """
                    process.roles=broker,controller
                    node.id=1
                    listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
                    controller.listener.names=CONTROLLER
                    controller.quorum.voters=1@127.0.0.1:%2$d
                    log.dirs=%3$s
                    auto.create.topics.enable=false
                    offsets.topic.replication.factor=1
                    offsets.topic.num.partitions=1
                    transaction.state.log.replication.factor=1
                    transaction.state.log.min.isr=1
                    transaction.state.log.num.partitions=1
                    group.initial.rebalance.delay.ms=0
                    group.min.session.timeout.ms=1000
                    # A busy machine must not leave the partitions without a leader; see endSession.
                    broker.session.timeout.ms=120000
                    broker.heartbeat.interval.ms=250
                    log.initial.task.delay.ms=1000
                    log.retention.check.interval.ms=500
                    log.cleaner.backoff.ms=500
                    log.cleaner.dedupe.buffer.size=8388608
                    log.index.size.max.bytes=262144
                    """.formatted(port, FreePorts.next(), directory.resolve("data")) + String.join("\n", settings));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start();
    }

    /** Runs in the broker's process. It formats the disk there, which saves the start of one more JVM. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        String settings = directory.resolve("server.properties").toString();
        if (!Files.exists(directory.resolve("data"))) {
            String[] format = {"format", "--config", settings, "--cluster-id=" + Uuid.randomUuid()};
            kafka.tools.StorageTool.execute(format, System.out);
        } else {
            endSession(Utils.loadProps(settings));
        }
        kafka.Kafka.main(new String[] {settings});
    }

    /**
     * Runs only the controller, to tell it that the killed broker is gone. The broker would otherwise start as the leader
     * of its partitions, resume the transactions that it was completing, and lose the leadership when its old session
     * expires. Kafka 4.4 takes partitions without a leader for deleted, and never writes their markers (KAFKA-20734).
     * Aborting such a transaction afterward is no remedy, because it may have been committed.
     */
    private static void endSession(Properties settings) throws Exception {
        String listener = settings.getProperty("listeners").split(",", -1)[1];
        settings.putAll(Map.of("process.roles", "controller", "listeners", listener));
        KafkaRaftServer controller = new KafkaRaftServer(KafkaConfig.fromProps(settings), Time.SYSTEM);
        controller.startup();
        try (Admin admin = Admin.create(Map.of("bootstrap.controllers", listener.split("//", -1)[1]))) {
            admin.unregisterBroker(1).all().get();
        }
        controller.shutdown();
        controller.awaitShutdown();
    }

    /** The value for {@code bootstrap.servers}. It stays the same after a kill. */
    public String bootstrap() {
        return "127.0.0.1:" + port;
    }

    /** Starts the broker again after {@link #kill}, and waits until it serves. */
    public void start() {
        process = new JavaProcess(
                directory.resolve("broker.log"), Map.of(), Broker.class.getName(), directory.toString());
        try (Admin admin = admin()) {
            await().atMost(TIMEOUT)
                    .failFast(process::checkAlive)
                    .ignoreExceptions()
                    .until(() -> !admin.describeCluster().nodes().get().isEmpty());
        } catch (RuntimeException | AssertionError e) {
            kill();
            throw e;
        }
    }

    public ProcessHandle handle() {
        return process.handle();
    }

    /** As {@code kill -9}. */
    public void kill() {
        process.close();
    }

    /** The caller closes it. */
    public Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", bootstrap(), "reconnect.backoff.max.ms", "200"));
    }

    /** Returns a reader of committed records, which the caller closes. */
    public KafkaConsumer<String, String> consumer() {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", bootstrap());
        settings.put("isolation.level", "read_committed");
        settings.put("auto.offset.reset", "earliest");
        settings.put("fetch.max.wait.ms", "10");
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /** Returns the committed records of a topic, in order within each partition. */
    public List<ConsumerRecord<String, String>> read(String topic) {
        try (KafkaConsumer<String, String> consumer = consumer()) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofMillis(20)).forEach(records::add);
            }
            return records;
        }
    }

    @Override
    public void close() {
        kill();
    }
}
