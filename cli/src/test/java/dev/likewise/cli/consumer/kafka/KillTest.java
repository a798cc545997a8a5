package dev.likewise.cli.consumer.kafka;

import static dev.likewise.cli.consumer.kafka.Readers.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.Main;
import dev.likewise.cli.Postgres;
import dev.likewise.cli.shell.Time;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs two sinks, a broker and the example consumer of docs/examples as processes. Users tap in two regions while the
 * test kills one process after another at random times. For a long run: {@code "-Dtest.args=-Dkills=100"}.
 */
@Slow
class KillTest {
    private static final int KILLS = Integer.getInteger("kills", 4);
    private static final long SEED = Long.getLong("seed", 1);
    private static final int POSTS = 12;
    private static final int USERS = 300;

    private enum Victim {
        SINK,
        SINK_WITH_ITS_DISK,
        BROKER,
        CONSUMER
    }

    @TempDir
    Path dir;

    private final Random random = new Random(SEED);
    private final List<SinkProcess> sinks = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();

    /** How often each user has tapped each post. Each tap toggles the like, so each must produce one event. */
    private final Map<String, Long> taps = new TreeMap<>();

    private volatile boolean tapping = true;
    private Broker broker;
    private Postgres postgres;
    private JavaProcess consumer;

    @Test
    void noEventIsLostOrDuplicated() throws Exception {
        System.out.println("KillTest: -Dseed=" + SEED);
        try (Postgres startedPostgres = new Postgres(dir);
                Broker startedBroker = new Broker(dir.resolve("broker"));
                TestCluster cluster = new TestCluster(dir)) {
            postgres = startedPostgres;
            broker = startedBroker;
            nodes.addAll(List.of(cluster.bootstrap("us"), cluster.bootstrap("eu")));
            try {
                play(cluster);
            } finally {
                tapping = false;
                sinks.forEach(sink -> sink.process.close());
                if (consumer != null) {
                    consumer.close();
                }
            }
        }
    }

    private void play(TestCluster cluster) throws Exception {
        Files.writeString(
                dir.resolve("kafka.properties"),
                "session.timeout.ms=3000\nheartbeat.interval.ms=300\nreconnect.backoff.max.ms=300\ninterceptor.classes="
                        + Hook.class.getName());
        sinks.add(new SinkProcess("a"));
        sinks.add(new SinkProcess("b"));
        prepareConsumer();
        Readers readers = new Readers(broker, "likes");
        readers.awaitExport();
        startConsumer();
        CompletableFuture<Void> users = CompletableFuture.runAsync(this::tap, task -> new Thread(task).start());
        await().atMost(TIMEOUT).until(() -> writes() > 0);

        List<Victim> deck = new ArrayList<>();
        for (int kill = 1; kill <= KILLS; kill++) {
            if (deck.isEmpty()) {
                // Each victim is killed once first, so that a short run covers all. The broker is rare, because it
                // starts slowly.
                deck.addAll(List.of(Victim.values()));
                Collections.shuffle(deck, random);
                deck.addAll(List.of(
                        Victim.SINK,
                        Victim.CONSUMER,
                        Victim.SINK,
                        Victim.SINK_WITH_ITS_DISK,
                        Victim.CONSUMER,
                        Victim.SINK));
                Collections.shuffle(deck.subList(Victim.values().length, deck.size()), random);
            }
            kill(deck.remove(0));
            if (kill % 10 == 0) {
                freezeSink();
                System.out.println("KillTest: " + kill + " kills");
            }
        }
        tapping = false;
        users.join();
        cluster.awaitConverged();

        Map<String, Long> counts = new TreeMap<>();
        for (int post = 0; post < POSTS; post++) {
            counts.put("p" + post, TestCluster.count(nodes.get(0), "p" + post));
        }
        counts.values().removeIf(count -> count == 0);
        readers.awaitAll(counts);
        await().atMost(TIMEOUT).untilAsserted(() -> {
            Map<String, Long> events = new TreeMap<>();
            readers.events()
                    .forEach(event -> events.merge(event.text("post") + " " + event.text("user"), 1L, Long::sum));
            assertThat(events).isEqualTo(taps);
        });
        await().atMost(TIMEOUT).untilAsserted(() -> {
            superviseConsumer();
            assertThat(postgres.numbers("SELECT post, total FROM like_totals WHERE total <> 0"))
                    .isEqualTo(counts);
        });
        assertThat(postgres.numbers("""
                        SELECT post, count(*) FROM (
                          SELECT post, at - lag(at) OVER (PARTITION BY post ORDER BY at) AS gap FROM writes
                        ) gaps WHERE gap < '1.9 s' GROUP BY post"""))
                .as("posts with two writes in two seconds")
                .isEmpty();
        sinks.forEach(sink -> sink.process.checkAlive());

        int committed = readers.events().size();
        System.out.printf(
                "KillTest: %d kills, %d events committed, %d aborted, writes to PostgreSQL: %s%n",
                KILLS, committed, broker.read("likes", "read_uncommitted").size() - committed, writes());
    }

    private long writes() throws SQLException {
        return postgres.numbers("SELECT 'all', count(*) FROM writes").get("all");
    }

    private void tap() {
        Random users = new Random(SEED);
        while (tapping) {
            int user = users.nextInt(USERS);
            // Half of the taps go to one hot post.
            String post = "p" + (users.nextBoolean() ? 0 : users.nextInt(POSTS));
            boolean like = taps.merge(post + " u" + user, 1L, Long::sum) % 2 == 1;
            TestCluster.tap(nodes.get(user % 2), post, "u" + user, like).join();
            Time.SYSTEM.pause(Duration.ofMillis(10));
        }
    }

    private void kill(Victim victim) throws IOException {
        // Some kills come at once, while the others still recover from the last one.
        SinkProcess sink = random.nextInt(4) == 0 ? sinks.get(random.nextInt(2)) : awaitWorkingSink();
        Time.SYSTEM.pause(Duration.ofMillis(random.nextInt(2_500)));
        superviseConsumer();
        switch (victim) {
            case SINK, SINK_WITH_ITS_DISK -> {
                sink.process.checkAlive();
                sink.process.close();
                sink.disk += victim == Victim.SINK ? 0 : 1;
                sink.start();
            }
            case BROKER -> {
                broker.kill();
                broker.start();
            }
            case CONSUMER -> {
                consumer.close();
                startConsumer();
            }
        }
    }

    /** The active sink is frozen until the other has taken over, and then resumes. */
    private void freezeSink() throws IOException {
        SinkProcess zombie = awaitWorkingSink();
        SinkProcess other = sinks.get(1 - sinks.indexOf(zombie));
        zombie.process.signal("STOP");
        await().atMost(TIMEOUT).until(other::works);
        zombie.process.signal("CONT");
    }

    private SinkProcess awaitWorkingSink() {
        return await().atMost(TIMEOUT)
                .failFast(() -> sinks.forEach(sink -> sink.process.checkAlive()))
                .until(() -> sinks.stream().filter(SinkProcess::works).toList(), working -> working.size() == 1)
                .get(0);
    }

    private void prepareConsumer() throws Exception {
        Path source = Path.of(System.getProperty("likewise.root", ".."), "docs/examples/Totals.java");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", dir.toString(), source.toString()))
                .isZero();
        postgres.execute("""
                CREATE TABLE like_totals (post text PRIMARY KEY, total bigint NOT NULL);
                CREATE TABLE writes (post text, at timestamptz);
                CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
                  AS 'BEGIN INSERT INTO writes VALUES (NEW.post, clock_timestamp()); RETURN NULL; END';
                CREATE TRIGGER note AFTER INSERT OR UPDATE ON like_totals FOR EACH ROW EXECUTE FUNCTION note()""");
    }

    private void startConsumer() {
        consumer = new JavaProcess(
                dir.resolve("consumer.log"),
                Map.of(),
                Example.class.getName(),
                dir.toString(),
                broker.bootstrap(),
                postgres.url());
    }

    /** The example exits if the broker is down for long. */
    private void superviseConsumer() {
        if (!consumer.isAlive()) {
            startConsumer();
        }
    }

    private final class SinkProcess {
        private final String name;
        private final String metrics = "127.0.0.1:" + FreePorts.next();
        private int disk;
        private JavaProcess process;

        SinkProcess(String name) {
            this.name = name;
            start();
        }

        void start() {
            process = new JavaProcess(
                    dir.resolve(name + ".log"),
                    Map.of(),
                    Main.class.getName(),
                    "sink",
                    "kafka",
                    "--url=127.0.0.1:"
                            + nodes.get(random.nextInt(2)).httpAddress().getPort(),
                    "--bootstrap=" + broker.bootstrap(),
                    "--kafka-config=" + dir.resolve("kafka.properties"),
                    "--partitions=3",
                    "--spread-above=50",
                    "--metrics=" + metrics,
                    "--data=" + dir.resolve(name + disk));
        }

        /** Whether this sink is active and has committed. Earlier kills would prevent all progress. */
        boolean works() {
            try (InputStream in =
                    URI.create("http://" + metrics + "/metrics").toURL().openStream()) {
                List<String> lines = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .toList();
                return Stream.of("active", "transaction_seconds_count")
                        .allMatch(name -> lines.stream()
                                .anyMatch(line -> line.matches("likewise_sink_" + name + "\\S* [1-9].*")));
            } catch (IOException notListening) {
                return false;
            }
        }
    }

    /** Starts the example, which is compiled into a directory. */
    public static final class Example {
        private Example() {}

        public static void main(String[] arguments) throws Exception {
            try (URLClassLoader classes =
                    new URLClassLoader(new URL[] {Path.of(arguments[0]).toUri().toURL()})) {
                Object rest = new String[] {arguments[1], "likes", arguments[2]};
                classes.loadClass("Totals").getMethod("main", String[].class).invoke(null, rest);
            }
        }
    }
}
