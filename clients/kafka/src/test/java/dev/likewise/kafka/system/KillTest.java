package dev.likewise.kafka.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.client.Likewise;
import dev.likewise.crdt.UserRange;
import dev.likewise.kafka.Readers;
import dev.likewise.kafka.Topic;
import dev.likewise.kafka.system.Deployment.Program;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs two cells, a gateway, a broker, two Connect workers and two Streams instances. While users tap, it kills one
 * process after another and splits a cell. {@code -Dkills=100} makes a long run, and {@code -Datleastonce=true} uses
 * workers without transactions.
 */
@Slow
@Tag("exclusive")
class KillTest {
    private static final int KILLS = Integer.getInteger("kills", 8);
    private static final boolean IS_EXACTLY_ONCE = !Boolean.getBoolean("atleastonce");
    private static final long SEED = Long.getLong("seed", 1);
    private static final int POSTS = 12;

    private enum Victim {
        WORKER,
        INSTANCE,
        BROKER,
        NODE
    }

    private final Random random = new Random(SEED);
    private final List<Program> nodes = new ArrayList<>();

    /** How often each user has toggled each like. */
    private final Map<String, Integer> taps = new HashMap<>();

    private volatile boolean isTapping = true;
    private Deployment deployment;
    private List<Program> workers;
    private List<Program> instances;
    private int failedTasks;

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void deltasAddUpToEveryCount(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws Exception {
        System.out.println("KillTest: -Dseed=" + SEED);
        try (Deployment started = new Deployment(dir)) {
            deployment = started;
            nodes.addAll(List.of(deployment.node("a", "us"), deployment.node("b", "us")));
            instances = List.of(
                    deployment.application("streams-1", "streams"), deployment.application("streams-2", "streams"));
            workers = List.of(
                    deployment.worker("worker-1", IS_EXACTLY_ONCE), deployment.worker("worker-2", IS_EXACTLY_ONCE));
            Program gateway =
                    deployment.gateway(nodes.get(0).awaitReady(), nodes.get(1).awaitReady());
            deployment.rest(
                    workers.get(0),
                    "PUT",
                    "/connectors/likewise/config",
                    Deployment.connector(gateway.url())
                            .put("exactly.once.support", IS_EXACTLY_ONCE ? "required" : "requested"));
            deployment.awaitExports(8);
            try (Likewise likes = Likewise.builder()
                    .seed(gateway.url())
                    .discovery(false)
                    .timeout(Deployment.TIMEOUT)
                    .build()) {
                IntStream.range(0, POSTS).forEach(post -> likes.setAuthor("p" + post, "writer", false));
                CompletableFuture<Void> users =
                        CompletableFuture.runAsync(() -> tap(likes), task -> new Thread(task).start());
                try {
                    injectFaults();
                } finally {
                    isTapping = false;
                    users.join();
                }
                check(likes);
            }
        }
    }

    private void tap(Likewise likes) {
        Random users = new Random(SEED);
        for (int i = 0; isTapping; i++) {
            // The active users keep changing, so that a later tap cannot hide the loss of an earlier one.
            String user = "u" + (i / 20 + users.nextInt(20));
            String post = "p" + (users.nextBoolean() ? 0 : users.nextInt(POSTS));
            if (taps.merge(post + " " + user, 1, Integer::sum) % 2 == 1) {
                likes.as(user).like(post);
            } else {
                likes.as(user).unlike(post);
            }
            LockSupport.parkNanos(Duration.ofMillis(15).toNanos());
        }
    }

    private void injectFaults() throws Exception {
        awaitProgress();
        List<Victim> deck = new ArrayList<>();
        for (int kill = 1; kill <= KILLS; kill++) {
            if (deck.isEmpty()) {
                deck.addAll(List.of(Victim.values()));
                Collections.shuffle(deck, random);
            }
            // Every export repairs the topics, so the split comes early and concerns only one of the cells.
            if (kill == KILLS / 4) {
                startSplit();
            }
            Victim victim = deck.remove(0);
            System.out.println(Instant.now() + " kill " + kill + ": " + victim);
            // This randomizes the moment of the kill, and waits for nothing.
            LockSupport.parkNanos(Duration.ofMillis(random.nextInt(2_000)).toNanos());
            kill(victim);
            // Some kills come while the others are still recovering.
            if (random.nextInt(3) > 0) {
                awaitProgress();
            }
        }
        if (IS_EXACTLY_ONCE) {
            freeze(workers.get(0));
        }
        freeze(instances.get(0));
    }

    private void kill(Victim victim) throws IOException {
        if (victim == Victim.BROKER) {
            deployment.broker.kill();
            deployment.broker.start();
            return;
        }
        List<Program> candidates = victim == Victim.NODE ? nodes : victim == Victim.WORKER ? workers : instances;
        Program program = candidates.get(random.nextInt(candidates.size()));
        program.kill();
        program.start();
    }

    /** Stops a process until the other one has taken over its work, and then lets it continue. */
    private void freeze(Program zombie) throws IOException {
        awaitProgress();
        zombie.signal("STOP");
        awaitProgress();
        zombie.signal("CONT");
        awaitProgress();
    }

    private void startSplit() throws Exception {
        Program old = nodes.get(1).awaitReady();
        Program added = deployment.node("c", "us", "--peer=" + old.gossip).awaitReady();
        nodes.add(added);
        deployment.eventually(() -> {
            var response = Deployment.call(
                    "POST",
                    old.admin + "/v1/admin/cells:split",
                    Map.of("into", "c", "urls", List.of("http://" + added.admin)));
            assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        });
    }

    /** Waits until each partition has committed an event, and each post has had one, for taps from now on. */
    private void awaitProgress() {
        Instant start = Instant.now();
        Set<Integer> partitions = new HashSet<>();
        Set<String> posts = new HashSet<>();
        try (KafkaConsumer<String, String> events = deployment.broker.consumer()) {
            List<TopicPartition> all = IntStream.range(0, Deployment.PARTITIONS)
                    .mapToObj(i -> new TopicPartition("likes.events", i))
                    .toList();
            events.assign(all);
            events.seekToEnd(all);
            deployment.eventually(() -> {
                events.poll(Duration.ofMillis(200)).forEach(record -> {
                    JsonNode event = Readers.json(record.value());
                    if (Instant.parse(event.get("at").asText()).isAfter(start)) {
                        partitions.add(record.partition());
                        posts.add(event.get("post").asText());
                    }
                });
                restartFailedTasks();
                assertThat(partitions).hasSize(Deployment.PARTITIONS);
                assertThat(posts).hasSize(POSTS);
            });
        }
    }

    /** Connect fails a task whose transaction has timed out, and leaves the restart to its operator. */
    private void restartFailedTasks() throws Exception {
        String connector = workers.get(1).http + "/connectors/likewise";
        for (JsonNode task : Readers.json(
                        Deployment.call("GET", connector + "/status", null).body())
                .path("tasks")) {
            if (task.get("state").asText().equals("FAILED")) {
                System.out.println("Restarting " + task);
                failedTasks++;
                Deployment.call("POST", connector + "/restart?includeTasks=true&onlyFailed=true", null);
            }
        }
    }

    private void check(Likewise likes) {
        Set<String> expected =
                taps.keySet().stream().filter(like -> taps.get(like) % 2 == 1).collect(Collectors.toSet());
        Readers readers = deployment.readers;
        deployment.eventually(() -> {
            restartFailedTasks();
            assertThat(Readers.json(Deployment.call("GET", workers.get(1).http + "/connectors/likewise/offsets", null)
                                    .body())
                            .get("offsets"))
                    .as("the slices of the two halves of the split cell")
                    .filteredOn(offset -> offset.get("partition").toString().matches(".*(-bfffffff|c0000000-).*"))
                    .hasSize(8)
                    .allMatch(offset -> offset.at("/offset/phase").asText().equals("FOLLOWING"));
            readers.assertLikes(expected);
            assertThat(readers.counts(Topic.AUTHORS, "author")).isEqualTo(Map.of("writer", (long) expected.size()));
            Map<String, Long> counts = readers.counts(Topic.COUNTS, "post");
            likes.self()
                    .lookup(counts.keySet())
                    .forEach((post, atNodes) -> assertThat(atNodes.count()).hasValue(counts.get(post)));
        });
        assertThat(readers.values(Topic.DEAD_LETTERS)).isEmpty();
        List<JsonNode> events = readers.values(Topic.EVENTS);
        Map<String, Long> eventsByLike =
                events.stream().collect(Collectors.groupingBy(Readers::like, Collectors.counting()));
        taps.forEach((like, toggles) -> {
            long seen = eventsByLike.getOrDefault(like, 0L);
            // An export of the cell that was split may cover a like together with its unlike.
            boolean wasSplit = UserRange.positionOf(like.split(" ")[1]) >= UserRange.ALL.middle();
            assertThat(seen).as("events of %s", like).isBetween(wasSplit ? 0L : toggles, (long) toggles);
        });
        System.out.printf(
                "KillTest: %d kills, %d taps, %d events, %d restarts of failed tasks%n",
                KILLS, taps.values().stream().mapToInt(i -> i).sum(), events.size(), failedTasks);
    }
}
