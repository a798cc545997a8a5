package dev.likewise.kafka.streams;

import dev.likewise.kafka.CommonSettings;
import dev.likewise.kafka.Topic;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.connect.util.RetryUtil;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyDescription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the topics, and rejects a Kafka cluster on which the application would hang or lose data. */
final class Provisioning {
    private static final Logger LOG = LoggerFactory.getLogger(Provisioning.class);
    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(30);
    private static final int METADATA_BACKOFF_MILLIS = 300;

    /** The broker settings that must not exceed the number of brokers, with the internal topic of each. */
    private static final SortedMap<String, String> REPLICATION = new TreeMap<>(Map.of(
            "offsets.topic.replication.factor", "__consumer_offsets",
            "transaction.state.log.min.isr", "__transaction_state",
            "transaction.state.log.replication.factor", "__transaction_state"));

    /** As Kafka Streams sets them. It deletes the records of a repartition topic once it has processed them. */
    private static final Map<String, String> REPARTITION_CONFIGS = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.CLEANUP_POLICY_DELETE,
            TopicConfig.RETENTION_MS_CONFIG,
            "-1",
            TopicConfig.SEGMENT_BYTES_CONFIG,
            Integer.toString(50 << 20),
            TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG,
            "CreateTime");

    private final Admin admin;
    private final StreamsSettings settings;
    private final StreamsConfig kafka;

    private Provisioning(Admin admin, StreamsSettings settings, StreamsConfig kafka) {
        this.admin = admin;
        this.settings = settings;
        this.kafka = kafka;
    }

    /**
     * Blocks. Several instances may call this at the same time.
     *
     * @throws KafkaException with a message for the operator
     */
    static void run(StreamsSettings settings, StreamsConfig kafka, Topology topology) throws InterruptedException {
        try (Admin admin = Admin.create(kafka.getAdminConfigs("likewise-provisioning"))) {
            Provisioning provisioning = new Provisioning(admin, settings, kafka);
            Set<String> existing = await(
                    admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
            provisioning.checkBrokers(existing);
            provisioning.createTopics(existing, topology);
            provisioning.checkTopics();
            provisioning.initializeOffsets();
        } catch (TimeoutException e) {
            throw unreachable(kafka, e);
        } catch (AuthorizationException e) {
            throw new KafkaException("Kafka denies access; grant the ACLs that docs/reference/kafka.md lists", e);
        }
    }

    static KafkaException unreachable(StreamsConfig kafka, TimeoutException cause) {
        return new KafkaException(
                "Kafka does not respond at " + kafka.getList(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG)
                        + ": check bootstrap.servers, security.protocol and the brokers' advertised.listeners",
                cause);
    }

    /** The clients would only time out. Once the internal topics exist, a broker that is down is no obstacle. */
    private void checkBrokers(Set<String> existing) throws InterruptedException {
        if (existing.containsAll(REPLICATION.values())) {
            return;
        }
        Collection<Node> brokers = await(admin.describeCluster().nodes());
        Config broker;
        try {
            broker = describe(
                    ConfigResource.Type.BROKER, brokers.iterator().next().idString());
        } catch (AuthorizationException e) {
            LOG.info("Not checking the brokers' settings, which needs DescribeConfigs on the cluster");
            return;
        }
        List<String> tooHigh = REPLICATION.keySet().stream()
                .filter(name -> !existing.contains(REPLICATION.get(name)) && broker.get(name) != null)
                .filter(name -> Integer.parseInt(broker.get(name).value()) > brokers.size())
                .map(name -> name + "=" + brokers.size())
                .toList();
        if (!tooHigh.isEmpty()) {
            throw new ConfigException("Kafka cannot run transactions with " + brokers.size()
                    + " broker(s) and their settings: start more brokers, or give them " + String.join(", ", tooHigh));
        }
    }

    private void createTopics(Set<String> existing, Topology topology) throws InterruptedException {
        Optional<Short> replicas = Optional.of(
                        kafka.getInt(StreamsConfig.REPLICATION_FACTOR_CONFIG).shortValue())
                .filter(factor -> factor > 0);
        Stream<NewTopic> own = Stream.of(Topic.values())
                .map(topic -> new NewTopic(
                                settings.topic(topic),
                                Optional.of(topic == Topic.DEAD_LETTERS ? 1 : settings.partitions()),
                                replicas)
                        .configs(Map.of(
                                TopicConfig.CLEANUP_POLICY_CONFIG,
                                cleanupPolicy(topic),
                                TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG,
                                StreamsSettings.COMPACTION_LAG_MAX)));
        // Kafka Streams creates these only after subscribing to them, and its consumer warns in the meantime.
        Map<String, String> configs = new HashMap<>(REPARTITION_CONFIGS);
        kafka.originalsWithPrefix(StreamsConfig.TOPIC_PREFIX)
                .forEach((name, value) -> configs.put(name, value.toString()));
        Stream<NewTopic> repartitions = topology.describe().subtopologies().stream()
                .flatMap(part -> part.nodes().stream())
                .map(node -> node instanceof TopologyDescription.Sink sink ? sink.topic() : null)
                .filter(Objects::nonNull)
                .map(name -> kafka.getString(StreamsConfig.APPLICATION_ID_CONFIG) + "-" + name)
                .map(name -> new NewTopic(name, Optional.of(settings.partitions()), replicas).configs(configs));
        List<NewTopic> missing = Stream.concat(own, repartitions)
                .filter(topic -> !existing.contains(topic.name()))
                .toList();
        for (Future<Void> created : admin.createTopics(missing).values().values()) {
            try {
                await(created);
            } catch (TopicExistsException e) {
                LOG.debug("Another instance has created a topic", e);
            }
        }
    }

    private static String cleanupPolicy(Topic topic) {
        return topic.isCompacted() ? TopicConfig.CLEANUP_POLICY_COMPACT : TopicConfig.CLEANUP_POLICY_DELETE;
    }

    private void checkTopics() throws InterruptedException {
        for (Topic topic : Topic.values()) {
            String name = settings.topic(topic);
            String policy = describe(ConfigResource.Type.TOPIC, name)
                    .get(TopicConfig.CLEANUP_POLICY_CONFIG)
                    .value();
            // A reader of the hourly counts may want only the recent ones.
            if (!policy.equals(cleanupPolicy(topic)) && topic != Topic.HOURLY) {
                throw new ConfigException("The topic " + name + " would lose records with cleanup.policy=" + policy
                        + ": set it to " + cleanupPolicy(topic));
            }
        }
        String changes = settings.topic(Topic.CHANGES);
        int partitions = partitionsOf(changes);
        if (partitions != settings.partitions()) {
            throw new ConfigException(
                    "The topic " + changes + " has " + partitions + " partition(s), but " + CommonSettings.PARTITIONS
                            + " is " + settings.partitions() + ": make them equal, here and in the connector");
        }
    }

    /** The topology never resets its offsets, so the first start must set them. */
    private void initializeOffsets() throws InterruptedException {
        String group = kafka.getString(StreamsConfig.APPLICATION_ID_CONFIG);
        // This is read first, because another instance may be starting too.
        boolean hasRun = hasEvents();
        if (hasOffsets(group)) {
            return;
        }
        if (hasRun) {
            throw new ConfigException("The group " + group + " has no offsets, although " + settings.topic(Topic.EVENTS)
                    + " has events, which would be counted again: restore the previous application.id, or use a new "
                    + CommonSettings.PREFIX);
        }
        Map<TopicPartition, OffsetAndMetadata> start = new HashMap<>();
        for (int partition = 0; partition < settings.partitions(); partition++) {
            start.put(new TopicPartition(settings.topic(Topic.CHANGES), partition), new OffsetAndMetadata(0));
        }
        try {
            onceKnown(() -> admin.alterConsumerGroupOffsets(group, start).all());
        } catch (KafkaException e) {
            // Kafka rejects the change once another instance has joined the group.
            if (!hasOffsets(group)) {
                throw e;
            }
        }
    }

    private boolean hasEvents() throws InterruptedException {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        String events = settings.topic(Topic.EVENTS);
        IntStream.range(0, partitionsOf(events))
                .forEach(number -> ends.put(new TopicPartition(events, number), OffsetSpec.latest()));
        return onceKnown(() -> admin.listOffsets(ends).all()).values().stream().anyMatch(end -> end.offset() > 0);
    }

    private int partitionsOf(String topic) throws InterruptedException {
        return onceKnown(() -> admin.describeTopics(List.of(topic)).allTopicNames())
                .get(topic)
                .partitions()
                .size();
    }

    private boolean hasOffsets(String group) throws InterruptedException {
        return await(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()).keySet().stream()
                .anyMatch(partition -> partition.topic().equals(settings.topic(Topic.CHANGES)));
    }

    private Config describe(ConfigResource.Type type, String name) throws InterruptedException {
        ConfigResource resource = new ConfigResource(type, name);
        return onceKnown(() -> admin.describeConfigs(List.of(resource)).all()).get(resource);
    }

    /** Repeats a request while the broker has not learned of a new topic yet. */
    private static <T> T onceKnown(Supplier<Future<T>> request) throws InterruptedException {
        try {
            return RetryUtil.retryUntilTimeout(
                    () -> await(request.get()),
                    () -> "read the metadata of the topics",
                    METADATA_TIMEOUT,
                    METADATA_BACKOFF_MILLIS);
        } catch (RuntimeException | InterruptedException e) {
            throw e;
        } catch (Exception e) {
            throw new KafkaException(e);
        }
    }

    static <T> T await(Future<T> response) throws InterruptedException {
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
        }
    }
}
