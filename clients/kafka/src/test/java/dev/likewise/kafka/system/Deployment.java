package dev.likewise.kafka.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.kafka.Json;
import dev.likewise.kafka.Readers;
import dev.likewise.kafka.Topic;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.streams.KeyValue;
import org.awaitility.core.ThrowingRunnable;

/** Runs the packaged programs and a broker as processes. {@code .ci/kafka} builds them. */
final class Deployment implements AutoCloseable {
    static final Path ROOT = Repository.ROOT;
    static final Path TARGET = ROOT.resolve("clients/kafka/target");
    static final Duration TIMEOUT = Duration.ofMinutes(4);
    static final int PARTITIONS = 4;

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final Broker broker;
    final Readers readers;

    /** The options of the JVMs that start from now on. */
    String javaOptions = "-XX:TieredStopAtLevel=1 -Xmx512m -Dlog=INFO";

    private final Path dir;
    private final List<Program> programs = new ArrayList<>();

    /** A process that can be restarted with the same ports, directory and log. */
    final class Program {
        final String name;
        final String http = "127.0.0.1:" + FreePorts.next();
        final String admin = "127.0.0.1:" + FreePorts.next();
        final String gossip = "127.0.0.1:" + FreePorts.next();
        Process process;

        private final List<String> command = new ArrayList<>();
        private boolean isExpectedToRun;

        Program(String name) {
            this.name = name;
            programs.add(this);
        }

        Program with(String... arguments) {
            command.addAll(List.of(arguments));
            return this;
        }

        Program start() throws IOException {
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            dir.resolve(name + ".log").toFile()));
            // A killed process leaves its native libraries in the temporary directory.
            Path temporary = Files.createDirectories(dir.resolve("tmp"));
            builder.environment()
                    .putAll(Map.of(
                            "LIKEWISE_NO_BUILD",
                            "1",
                            "LIKEWISE_JAVA_OPTS",
                            javaOptions + " -Djava.io.tmpdir=" + temporary));
            process = builder.start();
            isExpectedToRun = true;
            return this;
        }

        /** As {@code kill -9}. */
        void kill() {
            isExpectedToRun = false;
            process.destroyForcibly().onExit().join();
        }

        void signal(String signal) throws IOException {
            new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid())
                    .start()
                    .onExit()
                    .join();
        }

        /** Waits for the process to exit with a status, and returns its output. */
        String expectExit(int status) throws Exception {
            isExpectedToRun = false;
            process.onExit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(process.exitValue()).as(tail()).isEqualTo(status);
            return log();
        }

        Program awaitReady() {
            eventually(() -> assertThat(call("GET", admin + "/readyz", null).statusCode())
                    .isEqualTo(200));
            return this;
        }

        String url() {
            return "http://" + http;
        }

        String log() throws IOException {
            return new String(Files.readAllBytes(dir.resolve(name + ".log")), UTF_8);
        }

        private String tail() throws IOException {
            String log = log();
            return name + ": " + log.substring(Math.max(0, log.length() - 3_000));
        }
    }

    Deployment(Path dir, String... brokerSettings) {
        assertThat(TARGET.resolve("likewise-kafka"))
                .as("the packages; run .ci/kafka")
                .exists();
        System.out.println("The logs are in " + dir);
        this.dir = dir;
        broker = new Broker(dir.resolve("broker"), brokerSettings);
        readers = new Readers(topic -> broker.read(topic.withPrefix("likes")).stream()
                .map(record -> KeyValue.pair(record.key(), record.value()))
                .toList());
    }

    Program program(String name, Path executable) {
        return new Program(name).with(executable.toString());
    }

    /** Runs a command of the CLI, and returns its output. */
    String cli(String... arguments) throws Exception {
        return program("cli-" + programs.size(), ROOT.resolve("likewise"))
                .with(arguments)
                .start()
                .expectExit(0);
    }

    /** Starts an empty node, which founds a cluster unless it has a peer. */
    Program node(String cell, String region, String... settings) throws IOException {
        Program node = program(cell + "-" + region, ROOT.resolve("likewise"));
        node.with(
                        "node",
                        "--cluster=test",
                        "--cell=" + cell,
                        "--region=" + region,
                        "--name=" + node.name,
                        "--data=" + dir.resolve(node.name),
                        "--http=" + node.http,
                        "--admin=" + node.admin,
                        "--gossip=" + node.gossip)
                .with(LenientSettings.forNode(settings));
        if (Stream.of(settings).noneMatch(setting -> setting.startsWith("--peer"))) {
            node.command.add("--init");
            assertThat(node.start().process.onExit().join().exitValue()).isZero();
            node.command.remove("--init");
        }
        return node.start();
    }

    Program gateway(Program... nodes) throws IOException {
        return gateway(List.of(), nodes);
    }

    Program gateway(List<String> settings, Program... nodes) throws IOException {
        Program gateway = program("gateway", ROOT.resolve("likewise"));
        gateway.with(LenientSettings.forGateway(
                "gateway", "--region=us", "--http=" + gateway.http, "--admin=" + gateway.admin));
        settings.forEach(gateway::with);
        Stream.of(nodes)
                .forEach(node -> gateway.with("--cell-url=" + node.name.split("-")[0] + "=http://" + node.admin));
        return gateway.start().awaitReady();
    }

    /** @param mode {@code streams} or {@code dev} */
    Program application(String name, String mode, String... settings) throws IOException {
        return program(name, TARGET.resolve("likewise-kafka/likewise-kafka"))
                .with(
                        mode,
                        "bootstrap.servers=" + broker.bootstrap(),
                        "state.dir=" + dir.resolve(name),
                        "likewise.topic.partitions=" + PARTITIONS,
                        "session.timeout.ms=6000",
                        "heartbeat.interval.ms=1000")
                .with(settings)
                .start();
    }

    /** Starts a worker in distributed mode, which sees our classes only in the plugin. */
    Program worker(String name, boolean isExactlyOnce, Path... otherPlugins) throws IOException {
        Program worker = new Program(name);
        Path plugins = Files.createDirectories(dir.resolve(name + "-plugins"));
        for (Path plugin : Stream.concat(Stream.of(TARGET.resolve("likewise-kafka-connect")), Stream.of(otherPlugins))
                .toList()) {
            Files.createSymbolicLink(plugins.resolve(plugin.getFileName()), plugin);
        }
        Path settings = Files.writeString(dir.resolve(name + ".properties"), """
                bootstrap.servers=%s
                listeners=%s
                plugin.path=%s
                exactly.once.source.support=%s
                plugin.discovery=service_load
                group.id=connect
                key.converter=org.apache.kafka.connect.json.JsonConverter
                value.converter=org.apache.kafka.connect.json.JsonConverter
                config.storage.topic=connect-config
                config.storage.replication.factor=1
                offset.storage.topic=connect-offsets
                offset.storage.replication.factor=1
                offset.storage.partitions=1
                status.storage.topic=connect-status
                status.storage.replication.factor=1
                status.storage.partitions=1
                offset.flush.interval.ms=5000
                session.timeout.ms=6000
                heartbeat.interval.ms=1000
                scheduled.rebalance.max.delay.ms=0
                """.formatted(
                        broker.bootstrap(), worker.url(), plugins, isExactlyOnce ? "enabled" : "disabled"));
        // The filter is one of our classes.
        Path logging = Files.writeString(
                dir.resolve(name + "-logback.xml"),
                Files.readString(TARGET.resolve("likewise-kafka/config/logback.xml"))
                        .replaceAll("<filter .*", ""));
        try (Stream<Path> jars = Files.list(TARGET.resolve("likewise-kafka/lib"))) {
            String classPath = jars.filter(
                            jar -> !jar.getFileName().toString().matches("(likewise|kafka-streams|rocksdb).*"))
                    .map(Path::toString)
                    .collect(Collectors.joining(":"));
            return worker.with(Path.of(System.getProperty("java.home"), "bin", "java")
                            .toString())
                    .with(javaOptions.split(" "))
                    .with(
                            "-Djava.io.tmpdir=" + dir,
                            "-Djava.rmi.server.hostname=127.0.0.1",
                            "-Dlogback.configurationFile=" + logging,
                            "-cp",
                            classPath,
                            "org.apache.kafka.connect.cli.ConnectDistributed",
                            settings.toString())
                    .start();
        }
    }

    /** Returns one of the connector configurations that the plugin includes. */
    static ObjectNode example(String name) throws IOException {
        return (ObjectNode)
                Readers.json(Files.readString(TARGET.resolve("likewise-kafka-connect/config/" + name + ".json")));
    }

    static ObjectNode connector(String urls) throws IOException {
        return example("connector").put("likewise.urls", urls).put("likewise.topic.partitions", "" + PARTITIONS);
    }

    /** Repeats a request to a worker until it succeeds, and returns the body of the response. */
    String rest(Program worker, String method, String path, Object body) {
        AtomicReference<String> result = new AtomicReference<>();
        eventually(() -> {
            HttpResponse<String> response = call(method, worker.http + path, body);
            assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
            result.set(response.body());
        });
        return result.get();
    }

    static HttpResponse<String> call(String method, String target, Object body)
            throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + target))
                        .timeout(Waits.TIMEOUT)
                        .header("Content-Type", "application/json")
                        .method(
                                method,
                                body == null
                                        ? HttpRequest.BodyPublishers.noBody()
                                        : HttpRequest.BodyPublishers.ofByteArray(Json.write(body)))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Waits until the connector has completed a number of exports, of one slice each. */
    void awaitExports(int exports) {
        eventually(() -> assertThat(readers.fields(Topic.CHANGES, "type"))
                .filteredOn("EXPORT_END"::equals)
                .hasSizeGreaterThanOrEqualTo(exports * PARTITIONS));
    }

    /** Waits for an assertion to hold, but fails at once if a process has exited by itself. */
    void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .failFast(this::checkAlive)
                .untilAsserted(assertion);
    }

    private void checkAlive() throws IOException {
        for (Program program : programs) {
            if (program.isExpectedToRun && !program.process.isAlive()) {
                throw new AssertionError("exited: " + program.tail());
            }
        }
    }

    @Override
    public void close() {
        programs.stream().filter(program -> program.process != null).forEach(Program::kill);
        broker.close();
    }
}
