package dev.likewise.kafka.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What {@link KillTest} needs from its broker. There, few kills hit a transaction that is being completed. */
@Slow
@Tag("exclusive")
class BrokerTest {
    private static final int PRODUCERS = 16;

    private final AtomicInteger commits = new AtomicInteger();

    @Test
    void killLeavesNoHangingTransaction(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws Exception {
        try (Broker broker = new Broker(dir, "transaction.abort.timed.out.transaction.cleanup.interval.ms=500");
                Admin admin = broker.admin()) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
            List<KafkaProducer<String, String>> producers = IntStream.range(0, PRODUCERS)
                    .mapToObj(i -> new KafkaProducer<>(
                            Map.<String, Object>of(
                                    "bootstrap.servers",
                                    broker.bootstrap(),
                                    "transactional.id",
                                    "p" + i,
                                    "transaction.timeout.ms",
                                    10_000),
                            new StringSerializer(),
                            new StringSerializer()))
                    .toList();
            try {
                producers.forEach(producer -> new Thread(() -> commitUntilClosed(producer)).start());
                await().until(() -> commits.get() > 20 * PRODUCERS);
                broker.kill();
            } finally {
                producers.forEach(producer -> producer.close(Duration.ZERO));
            }

            broker.start();

            TopicPartition partition = new TopicPartition("t", 0);
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(admin.describeProducers(List.of(partition))
                                    .partitionResult(partition)
                                    .get()
                                    .activeProducers())
                            .isNotEmpty()
                            .allMatch(producer ->
                                    producer.currentTransactionStartOffset().isEmpty()));
            assertThat(broker.read("t")).hasSizeGreaterThanOrEqualTo(commits.get());
        }
    }

    private void commitUntilClosed(KafkaProducer<String, String> producer) {
        try {
            producer.initTransactions();
            while (true) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("t", "value"));
                producer.commitTransaction();
                commits.incrementAndGet();
            }
        } catch (KafkaException | IllegalStateException e) {
            System.out.println("A producer has ended: " + e);
        }
    }
}
