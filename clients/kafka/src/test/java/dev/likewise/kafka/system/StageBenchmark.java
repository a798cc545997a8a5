package dev.likewise.kafka.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.client.Likewise;
import dev.likewise.client.Tap;
import dev.likewise.kafka.Readers;
import dev.likewise.kafka.system.Deployment.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/**
 * Measures the throughput and the CPU time of the connector and of the Streams application, each in two processes. In
 * every round, the stages take turns to drain the same backlog. See {@code docs/internals/benchmarks.md}.
 */
public final class StageBenchmark {
    private static final int LIKES = 300_000;
    private static final int POSTS = 100_000;
    private static final int BATCH = 5_000;
    private static final int ROUNDS = 8;
    private static final String CONNECTOR = "/connectors/likewise";

    /** These settings let a process be suspended while it is another stage's turn. */
    private static final String[] SUSPENDABLE = {
        "session.timeout.ms=900000",
        "max.poll.interval.ms=900000",
        "transaction.timeout.ms=900000",
        "request.timeout.ms=110000",
        "default.api.timeout.ms=110000"
    };

    private final Deployment deployment;
    private final Program node;
    private final Random random = new Random(1);
    private long total;

    private StageBenchmark(Deployment deployment) throws IOException {
        this.deployment = deployment;
        node = deployment.node("main", "us").awaitReady();
    }

    /** The property {@code baseline} may name the launcher of a version that has {@code likewise sink kafka}. */
    public static void main(String[] arguments) throws Exception {
        Path dir = Files.createTempDirectory("likewise-bench");
        try (Deployment deployment = new Deployment(dir)) {
            deployment.javaOptions = "-Xms1g -Xmx1g";
            new StageBenchmark(deployment).run(dir, System.getProperty("baseline", ""));
        } finally {
            Utils.delete(dir.toFile());
        }
    }

    private void run(Path dir, String baseline) throws Exception {
        List<Program> instances = List.of(
                deployment.application("streams-1", "streams", SUSPENDABLE),
                deployment.application("streams-2", "streams", SUSPENDABLE));
        List<Program> workers = List.of(deployment.worker("worker-1", true), deployment.worker("worker-2", true));
        List<Program> sinks = baseline.isEmpty()
                ? List.of()
                : List.of(deployment
                        .program("sink", Path.of(baseline))
                        .with(
                                "sink",
                                "kafka",
                                "--topic=old",
                                "--url=" + node.url(),
                                "--bootstrap=" + deployment.broker.bootstrap(),
                                "--partitions=" + Deployment.PARTITIONS,
                                "--data=" + dir.resolve("sink"),
                                "--kafka-config=" + Files.write(dir.resolve("sink.properties"), List.of(SUSPENDABLE)))
                        .start());
        workers.forEach(worker -> deployment.rest(worker, "GET", "/health", null));
        deployment.rest(workers.get(0), "PUT", CONNECTOR + "/config", Deployment.connector(node.url()));
        try (Likewise likes = Likewise.builder().seed(node.url()).build();
                Progress sunk = new Progress("old.counts");
                Progress copied = new Progress("likes.changes");
                Progress counted = new Progress("likes.counts")) {
            deployment.awaitExports(4);
            load(likes, BATCH, false);
            counted.awaitTotal();
            signal(instances, "STOP");
            signal(sinks, "STOP");
            for (int round = 1; round <= ROUNDS; round++) {
                deployment.rest(workers.get(0), "PUT", CONNECTOR + "/pause", null);
                deployment.eventually(
                        () -> assertThat(deployment.rest(workers.get(0), "GET", CONNECTOR + "/status", null))
                                .doesNotContain("RUNNING"));
                boolean hasHotPost = round % 2 == 1;
                String label = round + (hasHotPost ? " hot" : " scattered");
                load(likes, LIKES, hasHotPost);
                if (!sinks.isEmpty()) {
                    measure(label + " baseline", sinks, sunk);
                    signal(sinks, "STOP");
                }
                deployment.rest(workers.get(0), "PUT", CONNECTOR + "/resume", null);
                measure(label + " connector", workers, copied);
                measure(label + " streams", instances, counted);
                signal(instances, "STOP");
            }
        }
    }

    /** Adds new likes, of which a hot post gets half. */
    private void load(Likewise likes, int count, boolean hasHotPost) {
        for (int sent = 0; sent < count; sent += BATCH) {
            List<Tap.ByUser> taps = new ArrayList<>();
            while (taps.size() < BATCH) {
                taps.add(Tap.like("post" + (hasHotPost && random.nextBoolean() ? 0 : random.nextInt(POSTS)))
                        .by("user" + total++));
            }
            assertThat(likes.batch(taps).rejected()).isEmpty();
        }
    }

    private static void signal(List<Program> programs, String signal) throws IOException {
        for (Program program : programs) {
            program.signal(signal);
        }
    }

    private void measure(String label, List<Program> stage, Progress progress) throws IOException {
        Map<String, ProcessHandle> processes = new LinkedHashMap<>();
        stage.forEach(program -> processes.put(program.name, program.process.toHandle()));
        processes.put("node", node.process.toHandle());
        processes.put("broker", deployment.broker.handle());
        Map<String, Long> before = new HashMap<>();
        processes.forEach((name, process) -> before.put(name, cpuNanos(process)));
        long start = System.nanoTime();
        signal(stage, "CONT");
        progress.awaitTotal();
        System.out.printf(
                "round %-22s %,7.0f likes/s; CPU microseconds per like:",
                label, LIKES * 1e9 / (System.nanoTime() - start));
        processes.forEach((name, process) ->
                System.out.printf("  %s %.1f", name, (cpuNanos(process) - before.get(name)) / 1e3 / LIKES));
        System.out.println();
    }

    private static long cpuNanos(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow().toNanos();
    }

    /** Follows how many likes have been committed to a topic of counts or of changes. */
    private final class Progress implements AutoCloseable {
        private final KafkaConsumer<String, String> consumer = deployment.broker.consumer();
        private final Map<String, Long> counts = new HashMap<>();
        private long likes;

        Progress(String topic) {
            consumer.assign(IntStream.range(0, Deployment.PARTITIONS)
                    .mapToObj(i -> new TopicPartition(topic, i))
                    .toList());
        }

        void awaitTotal() {
            Instant deadline = Instant.now().plus(Deployment.TIMEOUT);
            while (likes < total && Instant.now().isBefore(deadline)) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(50))) {
                    if (record.topic().endsWith(".counts")) {
                        long count = Readers.json(record.value()).get("count").asLong();
                        likes += count - Objects.requireNonNullElse(counts.put(record.key(), count), 0L);
                    } else if (record.key() != null) {
                        likes++;
                    }
                }
            }
            assertThat(likes).isEqualTo(total);
        }

        @Override
        public void close() {
            consumer.close();
        }
    }
}
