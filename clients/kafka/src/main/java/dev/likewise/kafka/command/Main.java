package dev.likewise.kafka.command;

import dev.likewise.client.SystemTrustStore;
import dev.likewise.kafka.CommonSettings;
import dev.likewise.kafka.connect.LikewiseSourceConnector;
import dev.likewise.kafka.streams.RegisterDump;
import dev.likewise.kafka.streams.StreamsApplication;
import dev.likewise.kafka.streams.StreamsSettings;
import java.io.IOException;
import java.io.Reader;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorInfo;
import org.apache.kafka.connect.util.FutureCallback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the Streams application, optionally with a Connect worker in the same process, or dumps its state. */
public final class Main {
    private static final Logger LOG = LoggerFactory.getLogger(Main.class);
    private static final String USAGE = """
            Usage: likewise-kafka streams|dev [FILE | NAME=VALUE]...
                   likewise-kafka dump OUTPUT.gz [FILE | NAME=VALUE]...

              streams   Run one instance of the Kafka Streams application.
              dev       Also run a Kafka Connect worker with the connector, for evaluation.
                        Defaults: bootstrap.servers=127.0.0.1:9092 likewise.urls=http://127.0.0.1:8080
              dump      Write the cluster's data from the topics to a file that 'likewise import'
                        reads. Use the settings of the application, and keep it running.

            Settings come from properties files and arguments, and later ones win. They are
            listed in docs/reference/kafka.md. LIKEWISE_JAVA_OPTS adds options to the JVM.

            Example:
              likewise-kafka streams bootstrap.servers=kafka:9092 state.dir=/var/lib/likewise-kafka
            """;

    private Main() {}

    /** Exits with status 2 for invalid settings, and with 1 after any other error. */
    public static void main(String[] arguments) {
        List<String> words = List.of(arguments);
        if (words.contains("--help") || words.contains("-h")) {
            System.out.print(USAGE);
            return;
        }
        if (words.isEmpty() || !Set.of("streams", "dev", "dump").contains(words.get(0))) {
            System.err.print(USAGE);
            System.exit(2);
        }
        SystemTrustStore.install();
        Throwable failure;
        try {
            if (words.get(0).equals("dump")) {
                dump(words.subList(1, words.size()));
                return;
            }
            Map<String, String> settings = settings(words.subList(1, words.size()));
            failure = (words.get(0).equals("dev") ? startBoth(settings) : startStreams(settings, false)).awaitFailure();
        } catch (ExecutionException e) {
            failure = e.getCause();
        } catch (RuntimeException | InterruptedException e) {
            failure = e;
        }
        System.err.println("likewise-kafka: "
                + Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .map(cause -> Objects.requireNonNullElse(cause.getMessage(), cause.toString()))
                        .distinct()
                        .collect(Collectors.joining(": ")));
        System.exit(failure instanceof ConfigException ? 2 : 1);
    }

    private static Map<String, String> settings(List<String> arguments) {
        Properties settings = new Properties();
        for (String argument : arguments) {
            String[] pair = argument.split("=", 2);
            if (argument.startsWith("-")) {
                throw new ConfigException(pair[0] + ": unknown option (expected: a file or NAME=VALUE; see --help)");
            } else if (pair.length == 2) {
                settings.put(pair[0], pair[1]);
            } else {
                try (Reader file = Files.newBufferedReader(Path.of(argument))) {
                    settings.load(file);
                } catch (IOException e) {
                    throw new ConfigException(
                            "Cannot read " + argument + " (expected: a properties file or NAME=VALUE): " + e);
                }
            }
        }
        return new HashMap<>(Utils.propsToStringMap(settings));
    }

    private static void dump(List<String> arguments) throws InterruptedException {
        if (arguments.isEmpty() || !arguments.get(0).endsWith(".gz")) {
            throw new ConfigException("dump: name the output first (expected: a new file such as likes.ndjson.gz)");
        }
        StreamsSettings settings = new StreamsSettings(settings(arguments.subList(1, arguments.size())));
        System.out.println(RegisterDump.write(settings, Path.of(arguments.get(0))));
    }

    private static StreamsApplication startStreams(Map<String, String> settings, boolean restores)
            throws InterruptedException {
        Instant startedAt =
                Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime());
        StreamsApplication application = new StreamsApplication(new StreamsSettings(settings), restores, startedAt);
        Runtime.getRuntime().addShutdownHook(new Thread(application::close));
        return application;
    }

    private static StreamsApplication startBoth(Map<String, String> settings)
            throws InterruptedException, ExecutionException {
        settings.putIfAbsent("bootstrap.servers", "127.0.0.1:9092");
        settings.putIfAbsent("state.dir", System.getProperty("user.home") + "/.cache/likewise-kafka");
        // After a crash, the group waits this long for the previous process.
        settings.putIfAbsent("session.timeout.ms", "10000");
        Map<String, String> connector = new HashMap<>(Map.of(
                "name",
                "likewise",
                "connector.class",
                LikewiseSourceConnector.class.getName(),
                "key.converter",
                LikewiseSourceConnector.CONVERTER,
                "value.converter",
                LikewiseSourceConnector.CONVERTER,
                "likewise.urls",
                "http://127.0.0.1:8080"));
        ConfigDef ofConnector = new LikewiseSourceConnector().config();
        Set<String> ofStreams = StreamsSettings.definition().names();
        CommonSettings.requireKnown(settings.keySet(), Utils.union(TreeSet::new, ofConnector.names(), ofStreams));
        for (String name : ofConnector.names()) {
            if (settings.containsKey(name)) {
                connector.put(name, ofStreams.contains(name) ? settings.get(name) : settings.remove(name));
            }
        }
        ofConnector.parse(connector);
        // This comes first, because it checks the broker and creates the connector's topic. The previous run's state
        // may be from a crash, or from a broker that has since been replaced.
        StreamsApplication application = startStreams(settings, true);
        for (ConfigValue value :
                new LikewiseSourceConnector().validate(connector).configValues()) {
            if (!value.errorMessages().isEmpty()) {
                throw new ConfigException(value.errorMessages().get(0));
            }
        }
        String prefix = new StreamsSettings(settings).getString(CommonSettings.PREFIX);
        FutureCallback<Herder.Created<ConnectorInfo>> created = new FutureCallback<>();
        new ConnectDistributed()
                .startConnect(worker(prefix + ".connect", settings))
                .herder()
                .putConnectorConfig(connector.get("name"), connector, true, created);
        created.get();
        LOG.info("Streaming the likes of {} to the topics {}.*", connector.get("likewise.urls"), prefix);
        return application;
    }

    private static Map<String, String> worker(String group, Map<String, String> settings) {
        Map<String, String> worker = new HashMap<>(Map.of(
                "group.id", group,
                "listeners", "http://127.0.0.1:0",
                "plugin.discovery", "service_load",
                "key.converter", LikewiseSourceConnector.CONVERTER,
                "value.converter", LikewiseSourceConnector.CONVERTER,
                "exactly.once.source.support", "enabled",
                "scheduled.rebalance.max.delay.ms", "0",
                "offset.storage.partitions", "1",
                "status.storage.partitions", "1"));
        for (String store : List.of("config", "offset", "status")) {
            worker.put(store + ".storage.topic", group + "-" + store);
            worker.put(store + ".storage.replication.factor", "-1");
        }
        worker.putAll(settings);
        return worker;
    }
}
