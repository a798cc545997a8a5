package dev.likewise.kafka.streams;

import static dev.likewise.kafka.streams.Provisioning.await;

import dev.likewise.kafka.CommonSettings;
import dev.likewise.kafka.Topic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.streams.StreamsConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the changelog of {@link MergeStage}, once that has processed all of {@link Topic#CHANGES}. */
final class ChangelogReader {
    private static final Logger LOG = LoggerFactory.getLogger(ChangelogReader.class);
    private static final Duration POLL = Duration.ofMillis(200);

    /** Longer than the timeout of Connect's transactions, so that one of a killed worker is aborted meanwhile. */
    private static final int TIMEOUT_MILLIS = 120_000;

    private final Admin admin;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final long timeoutNanos;

    private ChangelogReader(Admin admin, KafkaConsumer<byte[], byte[]> consumer, Duration timeout) {
        this.admin = admin;
        this.consumer = consumer;
        timeoutNanos = timeout.toNanos();
    }

    /** See {@link RegisterDump.Changelog}. Throws a {@link KafkaException} instead of omitting a record. */
    static int read(StreamsSettings settings, Consumer<ConsumerRecord<byte[], byte[]>> records)
            throws InterruptedException {
        StreamsConfig kafka = new StreamsConfig(settings.kafka());
        String group = kafka.getString(StreamsConfig.APPLICATION_ID_CONFIG);
        // With exactly_once_v2, these settings include read_committed.
        Map<String, Object> reading = kafka.getRestoreConsumerConfigs("likewise-dump");
        Object timeout = reading.getOrDefault(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, TIMEOUT_MILLIS);
        try (Admin admin = Admin.create(kafka.getAdminConfigs("likewise-dump"));
                var consumer = new KafkaConsumer<>(reading, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            return new ChangelogReader(
                            admin,
                            consumer,
                            Duration.ofMillis(Long.parseLong(timeout.toString().strip())))
                    .read(settings, group, records);
        } catch (TimeoutException e) {
            throw Provisioning.unreachable(kafka, e);
        }
    }

    private int read(StreamsSettings settings, String group, Consumer<ConsumerRecord<byte[], byte[]>> records)
            throws InterruptedException {
        String changelog = group + "-" + MergeStage.REGISTERS + "-changelog";
        Map<TopicPartition, Long> ends = ends(changelog);
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, changelog);
        String policy = await(admin.describeConfigs(List.of(topic)).all())
                .get(topic)
                .get(TopicConfig.CLEANUP_POLICY_CONFIG)
                .value();
        if (!policy.equals(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            throw new ConfigException("The topic " + changelog + " may have lost records with cleanup.policy=" + policy
                    + ": restore a backup or an archive, or set it to compact to accept that");
        }
        awaitProcessed(settings.topic(Topic.CHANGES), group);
        String deadLetters = settings.topic(Topic.DEAD_LETTERS);
        Map<TopicPartition, Long> rejected = ends(deadLetters);
        if (!consumer.beginningOffsets(rejected.keySet()).equals(rejected)) {
            LOG.warn("The file will lack the records in {}", deadLetters);
        }
        consumer.assign(ends.keySet());
        consumer.seekToBeginning(ends.keySet());
        readUntil(ends(changelog), records);
        // During a long read, compaction may have removed records in favor of ones beyond that end.
        readUntil(ends(changelog), records);
        return ends.size();
    }

    /** Waits for the records that exist now. Offsets alone cannot tell, because transaction markers have them too. */
    private void awaitProcessed(String changes, String group) throws InterruptedException {
        Map<TopicPartition, Long> ends = ends(changes);
        Map<TopicPartition, Long> processed = processed(group);
        Map<TopicPartition, Long> awaited = new HashMap<>();
        consumer.assign(ends.keySet());
        ends.keySet().forEach(partition -> consumer.seek(partition, processed.getOrDefault(partition, 0L)));
        try {
            readUntil(ends, record -> awaited.put(new TopicPartition(changes, record.partition()), record.offset()));
        } catch (InvalidOffsetException e) {
            throw new KafkaException("Records of " + changes + " were deleted before they were processed: restore a"
                    + " backup or an archive, or reset the offsets of " + group
                    + " to the earliest to accept the loss");
        }
        if (!awaited.isEmpty()) {
            LOG.info("Waiting for the Streams application to process the rest of {}", changes);
        }
        // From here on, a poll only waits.
        consumer.pause(ends.keySet());
        long progressNanos = System.nanoTime();
        for (Map<TopicPartition, Long> before = processed; !awaited.isEmpty(); consumer.poll(POLL)) {
            Map<TopicPartition, Long> now = processed(group);
            awaited.entrySet().removeIf(last -> now.getOrDefault(last.getKey(), 0L) > last.getValue());
            progressNanos = now.equals(before) ? progressNanos : System.nanoTime();
            before = now;
            if (System.nanoTime() - progressNanos > timeoutNanos) {
                throw new KafkaException("The Streams application has not processed all of " + changes
                        + ": start an instance, and repeat this command");
            }
        }
    }

    private Map<TopicPartition, Long> processed(String group) throws InterruptedException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        await(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                .forEach((partition, next) -> offsets.put(partition, next.offset()));
        return offsets;
    }

    /** Returns the high watermarks. The last stable offsets could hide committed records behind an open transaction. */
    private Map<TopicPartition, Long> ends(String topic) throws InterruptedException {
        if (!await(admin.listTopics().names()).contains(topic)) {
            throw new ConfigException("The topic " + topic + " does not exist: check bootstrap.servers, "
                    + CommonSettings.PREFIX + " and application.id, or restore a backup or an archive");
        }
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        consumer.partitionsFor(topic)
                .forEach(info -> latest.put(new TopicPartition(topic, info.partition()), OffsetSpec.latest()));
        Map<TopicPartition, Long> ends = new HashMap<>();
        await(admin.listOffsets(latest).all()).forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }

    private void readUntil(Map<TopicPartition, Long> ends, Consumer<ConsumerRecord<byte[], byte[]>> records) {
        long progressNanos = System.nanoTime();
        long before = Long.MAX_VALUE;
        for (long left = left(ends); left > 0; left = left(ends)) {
            progressNanos = left == before ? progressNanos : System.nanoTime();
            before = left;
            if (System.nanoTime() - progressNanos > timeoutNanos) {
                throw new KafkaException(
                        "Cannot read " + ends.keySet().iterator().next().topic() + " to its end: check"
                                + " the brokers, and look for a transaction with 'kafka-transactions.sh find-hanging'");
            }
            consumer.poll(POLL).forEach(records);
        }
    }

    private long left(Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream()
                .mapToLong(end -> Math.max(0, end.getValue() - consumer.position(end.getKey())))
                .sum();
    }
}
