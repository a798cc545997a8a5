package dev.likewise.kafka.streams;

import dev.likewise.kafka.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One instance of the application. Instances with the same settings share the partitions. Thread-safe. */
public final class StreamsApplication implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StreamsApplication.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final KafkaStreams streams;
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    /**
     * Creates the missing topics, which blocks, and starts processing in the background.
     *
     * @param restores whether to discard the local state, and restore it from Kafka
     * @param startedAt if this run enables notifications, they cover the activities from this time on
     * @throws KafkaException if the settings or the Kafka cluster are unusable
     */
    public StreamsApplication(StreamsSettings settings, boolean restores, Instant startedAt)
            throws InterruptedException {
        StreamsConfig kafka = new StreamsConfig(settings.kafka());
        Topology topology = LikesTopology.build(settings, startedAt);
        Provisioning.run(settings, kafka, topology);
        streams = new KafkaStreams(topology, kafka);
        streams.setUncaughtExceptionHandler(error -> {
            failure.complete(explain(error, settings));
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.setStateListener((state, previous) -> {
            LOG.info("Kafka Streams is {}", state);
            if (state == KafkaStreams.State.ERROR) {
                failure.complete(new KafkaException("Kafka Streams has stopped; the log above has the reason"));
            }
        });
        if (restores) {
            streams.cleanUp();
        }
        streams.start();
    }

    private static Throwable explain(Throwable error, StreamsSettings settings) {
        boolean hasGap = Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .anyMatch(InvalidOffsetException.class::isInstance);
        return hasGap
                ? new KafkaException(
                        "Records of " + settings.topic(Topic.CHANGES)
                                + " were deleted before they were processed. Reset"
                                + " this application's offsets for that topic to the earliest, and delete the connector's offsets so that it exports again")
                : error;
    }

    /** Blocks until an error stops this instance, and returns it. Kafka Streams itself retries temporary errors. */
    public Throwable awaitFailure() {
        return failure.join();
    }

    /** Commits and leaves the group, so that the other instances take over at once. Blocks for up to 30 seconds. */
    @Override
    public void close() {
        streams.close(CloseOptions.timeout(CLOSE_TIMEOUT)
                .withGroupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
    }
}
