package dev.likewise.kafka.connect;

import dev.likewise.client.ChangeFeed;
import dev.likewise.client.Likewise;
import dev.likewise.client.LikewiseException;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.crdt.UserRange;
import dev.likewise.kafka.FeedPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a cluster's change feed to {@link Topic#CHANGES}. It divides each cell into slices, deals these out to its
 * tasks, and does so again when a cell has split. Its only state is the cursors that Kafka Connect stores.
 */
public final class LikewiseSourceConnector extends SourceConnector {
    /** The records are JSON already, so this must be the key converter and the value converter. */
    public static final String CONVERTER = "org.apache.kafka.connect.converters.ByteArrayConverter";

    static final String VERSION = Objects.requireNonNullElse(
            LikewiseSourceConnector.class.getPackage().getImplementationVersion(), "unknown");

    private static final Logger LOG = LoggerFactory.getLogger(LikewiseSourceConnector.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int REFRESH_SECONDS = 10;

    /** Where the cells' ranges end. Splits are permanent, so a gateway with an older map cannot remove any. */
    private final SortedSet<Long> boundaries = new TreeSet<>();

    private ConnectorSettings settings;
    private Likewise client;
    private ScheduledExecutorService monitor;

    @Override
    public String version() {
        return VERSION;
    }

    @Override
    public ConfigDef config() {
        return ConnectorSettings.definition();
    }

    @Override
    public Class<? extends Task> taskClass() {
        return LikewiseSourceTask.class;
    }

    @Override
    public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> values) {
        return ExactlyOnceSupport.SUPPORTED;
    }

    /** Also checks that the cluster responds and accepts the token, which blocks for up to ten seconds. */
    @Override
    public Config validate(Map<String, String> values) {
        Map<String, ConfigValue> results = config().validateAll(values);
        BiConsumer<String, String> reject = (name, message) ->
                results.computeIfAbsent(name, ConfigValue::new).addErrorMessage(message);
        for (String converter : List.of("key.converter", "value.converter")) {
            if (!String.valueOf(values.get(converter)).contains("ByteArray")) {
                reject.accept(
                        converter, "Set " + converter + " to " + CONVERTER + ", because the records are JSON already");
            }
        }
        if (results.values().stream().allMatch(result -> result.errorMessages().isEmpty())) {
            try (Likewise probe = new ConnectorSettings(values).client(TIMEOUT)) {
                probe.changeFeed(ChangeFeed.Content.EVERYTHING).ranges();
            } catch (ConfigException e) {
                reject.accept(ConnectorSettings.URLS, e.getMessage());
            } catch (LikewiseException e) {
                String name = FeedReader.isDenied(e) ? ConnectorSettings.TOKEN : ConnectorSettings.URLS;
                reject.accept(name, "Check " + name + ": " + e.getMessage());
            }
        }
        return new Config(new ArrayList<>(results.values()));
    }

    @Override
    public void start(Map<String, String> values) {
        settings = new ConnectorSettings(values);
        client = settings.client(TIMEOUT);
        findNewCells();
        monitor = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "likewise-cell-monitor"));
        monitor.scheduleWithFixedDelay(
                () -> {
                    if (findNewCells()) {
                        context().requestTaskReconfiguration();
                    }
                },
                REFRESH_SECONDS,
                REFRESH_SECONDS,
                TimeUnit.SECONDS);
    }

    private boolean findNewCells() {
        try {
            List<UserRange> ranges = client.changeFeed(ChangeFeed.Content.EVERYTHING).ranges().stream()
                    .flatMap(range ->
                            FeedOffset.divide(context().offsetStorageReader(), settings, UserRange.parse(range)))
                    .toList();
            ranges.forEach(users -> requireSameCluster(users, ranges));
            synchronized (this) {
                return boundaries.addAll(ranges.stream().map(UserRange::to).toList());
            }
        } catch (RuntimeException e) {
            LOG.warn("Cannot list the cells; retrying: {}", FeedReader.explain(e));
            return false;
        }
    }

    /** Tries the cursor that a new cell inherits, because the cells of another cluster must not become permanent. */
    private void requireSameCluster(UserRange users, List<UserRange> ranges) {
        ShardSlice slice = new ShardSlice(0, settings.getInt(ConnectorSettings.SLICES));
        FeedOffset offset =
                FeedOffset.load(context().offsetStorageReader(), settings, new FeedPartition(users, slice), ranges);
        if (offset.phase() == FeedOffset.Phase.NEEDS_EXPORT && !offset.cursor().isEmpty()) {
            try {
                client.changeFeed(ChangeFeed.Content.EVERYTHING)
                        .users(users.toString())
                        .slice(slice.index(), slice.count())
                        .changes(offset.cursor());
            } catch (LikewiseException e) {
                if (!ChangeFeed.hasExpired(e)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public synchronized List<Map<String, String>> taskConfigs(int tasksMax) {
        if (boundaries.isEmpty()) {
            // An empty list would stop the tasks that are running.
            throw new RetriableException("The cluster has not listed its cells yet; check " + ConnectorSettings.URLS);
        }
        int slices = settings.getInt(ConnectorSettings.SLICES);
        List<String> ranges = new ArrayList<>();
        List<String> partitions = new ArrayList<>();
        long from = 0;
        for (long to : boundaries) {
            UserRange users = new UserRange(from, to);
            ranges.add(users.toString());
            for (int index = 0; index < slices; index++) {
                partitions.add(new FeedPartition(users, new ShardSlice(index, slices)).toString());
            }
            from = to;
        }
        // Each task gets a share of every cell, because the halves of a split cell are smaller than the others.
        int tasks = Math.min(tasksMax, partitions.size());
        List<Map<String, String>> configs = new ArrayList<>();
        for (int task = 0; task < tasks; task++) {
            Map<String, String> config = new HashMap<>(settings.originalsStrings());
            config.put(ConnectorSettings.TASK_RANGES, String.join(",", ranges));
            config.put(
                    ConnectorSettings.TASK_PARTITIONS,
                    IntStream.iterate(task, i -> i < partitions.size(), i -> i + tasks)
                            .mapToObj(partitions::get)
                            .collect(Collectors.joining(",")));
            configs.add(config);
        }
        return configs;
    }

    /** Offsets can be deleted, which causes a new export. Editing one could skip changes. */
    @Override
    public boolean alterOffsets(Map<String, String> values, Map<Map<String, ?>, Map<String, ?>> offsets) {
        if (offsets.values().stream().anyMatch(Objects::nonNull)) {
            throw new ConnectException("Offsets cannot be edited; delete them to start a new export");
        }
        return true;
    }

    @Override
    public void stop() {
        if (monitor != null) {
            monitor.shutdownNow();
            client.close();
        }
    }
}
