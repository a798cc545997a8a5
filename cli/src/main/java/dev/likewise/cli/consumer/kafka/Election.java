package dev.likewise.cli.consumer.kafka;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Chooses the sink that works: the member of a consumer group that has the cursor's partition. The choice stays while
 * that member lives. The data do not depend on the choice, because the transactional id fences all other sinks.
 */
final class Election implements AutoCloseable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

    private final TopicPartition prize;
    private final KafkaConsumer<byte[], byte[]> member;

    Election(Map<String, Object> given, Topics topics) {
        Map<String, Object> settings = new HashMap<>(given);
        settings.putIfAbsent(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 10_000);
        settings.putIfAbsent(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, 1_000);
        settings.put(ConsumerConfig.GROUP_ID_CONFIG, topics.owner());
        // All brokers that speak Kafka's protocol have this one.
        settings.put(ConsumerConfig.GROUP_PROTOCOL_CONFIG, "classic");
        settings.put(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG, CooperativeStickyAssignor.class.getName());
        settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "latest");
        settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        prize = topics.cursor();
        member = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        member.subscribe(List.of(prize.topic()), new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                member.pause(partitions);
            }

            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
        });
    }

    /**
     * Whether this sink is chosen, as far as it has heard. Call it often: the group drops a sink that has not called it
     * for {@code max.poll.interval.ms}.
     */
    boolean seemsWon(Duration wait) {
        member.poll(wait);
        return member.assignment().contains(prize);
    }

    /**
     * Asks the group whether this sink is chosen. A sink that wakes from a pause still believes it, and would fence its
     * successor. The group takes an offset only from a current member; nobody reads the offset.
     */
    boolean isWon(Duration wait) {
        try {
            if (!seemsWon(wait)) {
                return false;
            }
            member.commitSync(Map.of(prize, new OffsetAndMetadata(0)), CALL_TIMEOUT);
            return true;
        } catch (CommitFailedException | RebalanceInProgressException e) {
            return false;
        }
    }

    /** Leaves the group, so that another sink takes over at once. */
    @Override
    public void close() {
        member.close(CloseOptions.timeout(LEAVE_TIMEOUT));
    }
}
