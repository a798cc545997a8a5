package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Http;
import dev.likewise.testkit.LenientSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Two regions on real processes with 100 likes of the post {@code p}, and the commands of their operator. */
abstract class TwoRegions {
    private static final Path GUIDE = Path.of("../docs/how-to/operate/backup-restore.md");
    private static final int TRAFFIC_MAX = 1_000_000;

    final Http http = new Http();
    final LikeClient client = new LikeClient();
    private final List<NodeProcess> started = new ArrayList<>();
    private final ExecutorService users = Executors.newSingleThreadExecutor();

    @TempDir
    Path home;

    NodeProcess us;
    NodeProcess eu;
    List<NodeProcess> both;
    String production;

    @BeforeEach
    void start() throws Exception {
        us = node("us", "us", "us-1");
        eu = node("eu", "eu", "eu-1");
        both = List.of(us, eu);
        both.forEach(node -> node.start(both));
        both.forEach(NodeProcess::awaitReady);
        production = status(us, "cluster_id");
        tap("POST", us, 0, 100);
        awaitHealthy(100, us, eu);
    }

    @AfterEach
    void stop() throws InterruptedException {
        users.shutdownNow();
        for (NodeProcess node : started) {
            if (node.isAlive()) {
                node.kill();
            }
        }
    }

    /** Likes the post {@code busy} in both regions, until the result is called. That returns the number of likes. */
    Callable<Long> startTraffic() {
        AtomicBoolean enough = new AtomicBoolean();
        Future<Long> traffic = users.submit(() -> {
            int user = 0;
            for (; user < TRAFFIC_MAX && !enough.get(); user++) {
                assertThat(client.like(both.get(user % 2).url(), "busy", "v" + user))
                        .isTrue();
            }
            return (long) user;
        });
        return () -> {
            enough.set(true);
            return traffic.get();
        };
    }

    void restoreAsAdvised(NodeProcess node) throws Exception {
        String restore = advice(node, " restore " + node.data());
        node.stop();
        shell(restore + " --yes");
        node.start(both);
    }

    NodeProcess node(String machine, String region, String name) throws IOException {
        Path dir = Files.createDirectories(home.resolve(machine));
        NodeProcess node = new NodeProcess(dir, dir.resolve("data"), region, name, "127.0.0.1");
        started.add(node);
        Path keys = home.resolve("keys").resolve(region).resolve(name);
        if (!Files.exists(keys)) {
            shell("likewise certificates --cluster process-test --dir " + home.resolve("keys") + " " + region + "/"
                    + name + "=127.0.0.1");
        }
        node.with(
                "--gossip-tls-ca-file=" + keys.resolve("ca.pem"),
                "--gossip-tls-cert-file=" + keys.resolve("node.pem"),
                "--gossip-tls-key-file=" + keys.resolve("node.key"));
        // A previous incarnation is retired after the link timeout.
        return node.with(
                LenientSettings.forNode("--tap-age-limit=0ms", "--shards=1", "--chaos=true", "--link-timeout=15s"));
    }

    void backUp(NodeProcess node, String name) throws IOException {
        shell("likewise backup --name " + name + " --to " + home + " --yes --admin " + node.adminUrl());
    }

    void retire(NodeProcess at, NodeProcess node) throws IOException {
        shell("likewise cluster retire " + status(node, "replica") + " --yes --admin " + at.adminUrl());
    }

    /** Runs the restore command in a section of the guide. */
    void followGuide(String heading, NodeProcess node) throws IOException {
        String line = Files.readAllLines(GUIDE).stream()
                .dropWhile(text -> !text.equals("## " + heading))
                .filter(text -> text.contains("likewise restore "))
                .findFirst()
                .orElseThrow();
        shell(line.substring(line.indexOf("likewise restore "))
                .replace("$BACKUP", home.resolve("monday").toString())
                .replace("/mnt/snapshot", home.resolve("snapshot").toString())
                .replaceFirst("--data \\S+", "--data " + node.data()));
    }

    String advice(NodeProcess node, String words) {
        JsonNode health = await().ignoreExceptions()
                .until(
                        () -> admin(node, "health"),
                        found -> command(found, words).isPresent());
        return command(health, words).orElseThrow();
    }

    static Optional<String> command(JsonNode health, String words) {
        return health.findValuesAsText("command").stream()
                .filter(command -> command.contains(words))
                .findFirst();
    }

    /** Runs a command from the node's health, and confirms it. */
    void followAdvice(NodeProcess node, String words) throws IOException {
        shell(advice(node, words) + " --yes");
    }

    static void shell(String line) throws IOException {
        Command.run(
                "sh",
                "-c",
                "path=$1 native=$2; likewise() { \"$0\" -XX:TieredStopAtLevel=1 -cp \"$path\" \"-Djava.library.path=$native\" dev.likewise.cli.Main \"$@\"; }; "
                        + line,
                System.getProperty("java.home") + "/bin/java",
                System.getProperty("java.class.path"),
                System.getProperty("java.library.path"));
    }

    JsonNode admin(NodeProcess node, String route) {
        return await().until(() -> http.get(node.adminUrl() + "/v1/admin/" + route), Optional::isPresent)
                .orElseThrow();
    }

    String status(NodeProcess node, String field) {
        return admin(node, "status").required(field).asText();
    }

    void tap(String method, NodeProcess node, int from, int to) throws InterruptedException {
        for (int user = from; user < to; user++) {
            assertThat(client.write(method, node.url() + "/v1/posts/p/likes", "u" + user)
                            .isAcknowledgment())
                    .isTrue();
        }
    }

    void awaitHealth(NodeProcess node, String... texts) {
        await().ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(admin(node, "health").toString()).contains(texts));
    }

    void awaitCount(long count, NodeProcess... nodes) {
        for (NodeProcess node : nodes) {
            await().untilAsserted(
                            () -> assertThat(client.count(node.url(), "p")).contains(count));
        }
    }

    /** Ignores the issues that a busy machine and rejected requests cause. */
    void awaitHealthy(long count, NodeProcess... nodes) {
        awaitCount(count, nodes);
        for (NodeProcess node : nodes) {
            await().untilAsserted(() -> assertThat(admin(node, "health").required("issues"))
                    .allMatch(issue -> issue.path("alert").asText().matches("Likewise(LatencyHigh|ErrorBudgetFast)")));
        }
    }

    /** A shard sweeps its tombstones once a minute. */
    void awaitPurge(NodeProcess... nodes) {
        for (NodeProcess node : nodes) {
            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> admin(node, "status").at("/tombstones/purged").asLong() > 0);
        }
    }
}
