package dev.likewise.cli.consumer.kafka;

import dev.likewise.cli.consumer.Follower;
import dev.likewise.cli.consumer.Ledger;
import dev.likewise.cli.consumer.Ledger.Cause;
import dev.likewise.cli.consumer.Ledger.Move;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Time;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of a sink: it waits for the {@link Election}, fences the sink before it, makes a {@link Takeover}, and gives
 * the ledger's moves to a {@link Publisher}. After any error of Kafka it begins again. So there is only one way to
 * recover, and each start uses it.
 */
final class Sink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Sink.class);
    private static final Duration ELECTION_POLL = Duration.ofMillis(100);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final int CALL_TIMEOUT_MILLIS = 30_000;

    private final Map<String, Object> settings;
    private final Topics topics;
    private final long spreadAbove;
    private final Time time;
    private final Election election;
    private final Ledger ledger;

    private final Map<Cause, Counter> events = new EnumMap<>(Cause.class);
    private final Timer transactions;
    private final Counter takeovers;
    private final Counter restored;
    private final Counter failures;

    /** {@code null} while this sink does not work. The metrics read it on their own thread. */
    private volatile Publisher publisher;

    private boolean hasWorked;

    /** @throws Failure if Kafka's client refuses the settings, or if the directory cannot be used */
    Sink(Map<String, Object> given, Topics topics, Path directory, long spreadAbove, Time time, MeterRegistry meters) {
        this.topics = topics;
        this.spreadAbove = spreadAbove;
        this.time = time;
        settings = new HashMap<>(given);
        settings.putIfAbsent(CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG, CALL_TIMEOUT_MILLIS);

        Tags topic = Tags.of("topic", topics.events());
        Gauge.builder("likewise.sink.active", () -> publisher == null ? 0 : 1)
                .description("1 while this sink writes to Kafka")
                .tags(topic)
                .register(meters);
        for (Cause cause : Cause.values()) {
            Tags tags = topic.and("cause", Records.name(cause));
            events.put(cause, counter("events", "Events that Kafka has committed", tags, meters));
        }
        transactions = Timer.builder("likewise.sink.transaction")
                .description("Transactions that Kafka has committed")
                .tags(topic)
                .register(meters);
        takeovers = counter("takeovers", "Times that this sink has begun to write", topic, meters);
        restored = counter("restored", "Records that this sink has read from the state's topic", topic, meters);
        failures = counter("failures", "Errors of Kafka after which this sink has begun again", topic, meters);

        ledger = Ledger.open(directory, this::moved);
        try {
            election = new Election(settings, topics);
        } catch (KafkaException e) {
            ledger.close();
            throw Failure.usage(
                    "Kafka's client cannot start (" + KafkaErrors.explain(e, settings)
                            + "): check --bootstrap and --kafka-config",
                    e);
        }
    }

    private static Counter counter(String name, String description, Tags tags, MeterRegistry meters) {
        return Counter.builder("likewise.sink." + name)
                .description(description)
                .tags(tags)
                .register(meters);
    }

    /**
     * Returns when the follower is stopped.
     *
     * @throws Failure if only a person can help: a topic is wrong, the disk fails, or the first login is refused
     */
    void run(Follower follower) {
        while (!follower.isStopped()) {
            try {
                work(follower);
            } catch (NotChosen e) {
                LOG.info("This sink does not write to {} any more", topics.events());
            } catch (KafkaException | IllegalStateException e) {
                // The producer throws the second kind in some of its states after an error.
                failed(e);
            }
        }
    }

    private void work(Follower follower) {
        Admin admin = Admin.create(settings);
        Producer<byte[], byte[]> producer = null;
        try {
            topics.create(admin);
            LOG.info("Waiting until no other sink writes to {}", topics.events());
            while (!election.isWon(ELECTION_POLL)) {
                if (follower.isStopped()) {
                    return;
                }
            }
            Topics.Found found = topics.check(admin);
            producer = newProducer();
            // Fences the sink before this one, and ends its last transaction.
            producer.initTransactions();
            Takeover.Start start;
            try (Takeover takeover = new Takeover(settings, admin, topics, () -> checkChosen(follower), restored)) {
                start = takeover.restore(ledger, found);
            }
            admin.close(Duration.ZERO);
            Records records = new Records(topics, found.eventPartitions(), start.checkpoint(), spreadAbove);
            publisher = new Publisher(producer, records, start, time);
            takeovers.increment();
            LOG.info("This sink writes to {} now", topics.events());
            follower.run(ledger);
        } finally {
            publisher = null;
            admin.close(Duration.ZERO);
            if (producer != null) {
                producer.close(Duration.ZERO);
            }
        }
    }

    private Producer<byte[], byte[]> newProducer() {
        Map<String, Object> own = new HashMap<>(settings);
        own.putIfAbsent(ProducerConfig.MAX_BLOCK_MS_CONFIG, CALL_TIMEOUT_MILLIS);
        // The only codec that also works where the temporary directory allows no programs, and is fast.
        own.putIfAbsent(ProducerConfig.COMPRESSION_TYPE_CONFIG, "lz4");
        own.putIfAbsent(ProducerConfig.BATCH_SIZE_CONFIG, 64 << 10);
        // A commit does not wait for this. It only fills the batches of one transaction.
        own.putIfAbsent(ProducerConfig.LINGER_MS_CONFIG, 100);
        own.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, topics.owner());
        own.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
        own.put(ProducerConfig.ACKS_CONFIG, "all");
        return new KafkaProducer<>(own, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private void checkChosen(Follower follower) {
        if (follower.isStopped() || !election.seemsWon(Duration.ZERO)) {
            throw new NotChosen();
        }
    }

    private void moved(List<Move> moves, Ledger.Batch batch) {
        if (!election.seemsWon(Duration.ZERO)) {
            throw new NotChosen();
        }
        long startNanos = time.nanos();
        if (publisher.publish(moves, batch)) {
            hasWorked = true;
            transactions.record(time.nanos() - startNanos, TimeUnit.NANOSECONDS);
            moves.stream()
                    .filter(move -> move.delta() != 0)
                    .forEach(move -> events.get(move.cause()).increment());
        }
    }

    /** At the start, a refusal is a mistake in the settings. Later somebody has changed the broker, and may undo it. */
    private void failed(RuntimeException e) {
        boolean refused = KafkaErrors.causes(e)
                .anyMatch(cause -> cause instanceof AuthenticationException || cause instanceof AuthorizationException);
        if (refused && !hasWorked) {
            throw Failure.refused("Kafka refuses this sink (" + KafkaErrors.explain(e, settings)
                    + "): check --kafka-config, and the rights that docs/kafka.md lists");
        }
        if (e instanceof ConfigException) {
            throw Failure.usage("--kafka-config: " + e.getMessage(), e);
        }
        failures.increment();
        LOG.warn("Kafka fails; beginning again: {}", KafkaErrors.explain(e, settings));
        time.pause(RETRY_PAUSE);
    }

    @Override
    public void close() {
        try (ledger) {
            election.close();
        }
    }

    /** Another sink was chosen, or this one is stopped. */
    private static final class NotChosen extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }
}
