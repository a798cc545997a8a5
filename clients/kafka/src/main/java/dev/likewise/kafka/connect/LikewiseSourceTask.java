package dev.likewise.kafka.connect;

import dev.likewise.client.Likewise;
import dev.likewise.crdt.UserRange;
import dev.likewise.kafka.FeedPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads several partitions of the change feed concurrently, so that an unavailable cell delays no other. */
public final class LikewiseSourceTask extends SourceTask {
    private static final Logger LOG = LoggerFactory.getLogger(LikewiseSourceTask.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int IDLE_MILLIS = 20;

    /** A poll is one transaction, which must not time out however many partitions a task has. */
    private static final int RECORDS_PER_POLL = 20_000;

    /** Wakes an idle poll when a response has arrived. */
    private final BlockingQueue<Boolean> responses = new ArrayBlockingQueue<>(1);

    private List<FeedReader> readers = List.of();
    private Likewise client;
    private int turn;

    @Override
    public String version() {
        return LikewiseSourceConnector.VERSION;
    }

    @Override
    public void start(Map<String, String> values) {
        ConnectorSettings settings = new ConnectorSettings(values);
        client = settings.client(TIMEOUT);
        List<UserRange> ranges = Stream.of(
                        values.get(ConnectorSettings.TASK_RANGES).split(","))
                .map(UserRange::parse)
                .toList();
        readers = Stream.of(values.get(ConnectorSettings.TASK_PARTITIONS).split(","))
                .map(FeedPartition::parse)
                .map(partition -> new FeedReader(
                        client,
                        settings,
                        partition,
                        FeedOffset.load(context.offsetStorageReader(), settings, partition, ranges)))
                .toList();
        try {
            PluginMetrics metrics = context.pluginMetrics();
            Gauge<Double> lag = (config, now) ->
                    readers.stream().mapToDouble(FeedReader::lagSeconds).max().orElse(0);
            metrics.addMetric(
                    metrics.metricName("lag-seconds", "Time since the task was last caught up", new LinkedHashMap<>()),
                    lag);
        } catch (NoSuchMethodError | NoClassDefFoundError e) {
            LOG.info("The metric lag-seconds needs Kafka Connect 4.1 or newer");
        }
    }

    @Override
    public List<SourceRecord> poll() throws InterruptedException {
        List<SourceRecord> records = new ArrayList<>();
        for (int i = 0; i < readers.size() && records.size() < RECORDS_PER_POLL; i++) {
            turn = (turn + 1) % readers.size();
            records.addAll(readers.get(turn).poll(() -> responses.offer(true)));
        }
        if (records.isEmpty()) {
            responses.poll(IDLE_MILLIS, TimeUnit.MILLISECONDS);
            return null;
        }
        return records;
    }

    @Override
    public void stop() {
        readers.forEach(FeedReader::cancel);
        if (client != null) {
            client.close();
        }
    }
}
