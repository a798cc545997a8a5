package dev.likewise.kafka.streams;

import dev.likewise.kafka.CommonSettings;
import dev.likewise.notifications.NotificationRules;
import dev.likewise.notifications.OptOuts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.processor.WallclockTimestampExtractor;

/** The settings of the Streams application. Those that do not begin with {@code likewise.} go to Kafka Streams. */
public final class StreamsSettings extends CommonSettings {
    /** Without this limit, an idle compacted topic would keep an erased id forever. */
    static final String COMPACTION_LAG_MAX = Long.toString(Duration.ofDays(7).toMillis());

    private static final String NOTIFY = "likewise.notifications.enabled";
    private static final String HOLD = "likewise.notifications.hold.ms";
    private static final String UPDATE_AFTER = "likewise.notifications.update.after.ms";
    private static final String AGE_MAX = "likewise.notifications.age.max.ms";
    private static final String LIMIT = "likewise.notifications.limit";
    private static final String SUMS_ABOVE = "likewise.notifications.sums.above";
    private static final String FIRST_MILESTONE = "likewise.notifications.first.milestone";
    private static final String OFF_FILE = "likewise.notifications.off.file";
    private static final int HOUR = 3_600_000;

    /** @throws ConfigException if a setting is invalid or unknown */
    public StreamsSettings(Map<String, String> values) {
        super(definition(), values);
    }

    public static ConfigDef definition() {
        return common().define(
                        NOTIFY, ConfigDef.Type.BOOLEAN, false, Importance.MEDIUM, "Whether to write notifications.")
                .define(HOLD, ConfigDef.Type.INT, 10_000, Range.between(0, HOUR), Importance.LOW, "As notify --hold.")
                .define(
                        UPDATE_AFTER,
                        ConfigDef.Type.INT,
                        60_000,
                        Range.between(1, HOUR),
                        Importance.LOW,
                        "As --update-after.")
                .define(
                        AGE_MAX,
                        ConfigDef.Type.INT,
                        24 * HOUR,
                        Range.between(60_000, 168 * HOUR),
                        Importance.LOW,
                        "As --age-max.")
                .define(LIMIT, ConfigDef.Type.INT, 20, Range.between(2, 1_000), Importance.LOW, "As --limit.")
                .define(SUMS_ABOVE, ConfigDef.Type.INT, 1_000, Range.atLeast(1), Importance.LOW, "As --sums-above.")
                .define(
                        FIRST_MILESTONE,
                        ConfigDef.Type.INT,
                        1_000,
                        Range.atLeast(2),
                        Importance.LOW,
                        "As --first-milestone.")
                .define(OFF_FILE, ConfigDef.Type.STRING, null, Importance.LOW, "As --off-file.");
    }

    /** Returns the settings of Kafka Streams, with our defaults. */
    Map<String, Object> kafka() {
        Map<String, Object> kafka = new HashMap<>(Map.of(
                StreamsConfig.APPLICATION_ID_CONFIG,
                getString(PREFIX) + ".streams",
                StreamsConfig.PROCESSING_GUARANTEE_CONFIG,
                StreamsConfig.EXACTLY_ONCE_V2,
                // Each commit writes a marker to every partition that the transaction has touched.
                StreamsConfig.COMMIT_INTERVAL_MS_CONFIG,
                500,
                StreamsConfig.ENSURE_EXPLICIT_INTERNAL_RESOURCE_NAMING_CONFIG,
                true,
                // A record with an invalid timestamp must not stop the application.
                StreamsConfig.DEFAULT_TIMESTAMP_EXTRACTOR_CLASS_CONFIG,
                WallclockTimestampExtractor.class,
                ProducerConfig.COMPRESSION_TYPE_CONFIG,
                "lz4",
                ProducerConfig.BATCH_SIZE_CONFIG,
                64 << 10,
                StreamsConfig.topicPrefix(TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG),
                COMPACTION_LAG_MAX));
        // There are no global stores, but Kafka Streams warns unless this is set, also for its assignor.
        kafka.put("processing.exception.handler.global.enabled", true);
        kafka.put(StreamsConfig.mainConsumerPrefix("processing.exception.handler.global.enabled"), true);
        kafka.putAll(originals());
        kafka.keySet().removeIf(name -> name.startsWith(NAMESPACE));
        Object guarantee = kafka.get(StreamsConfig.PROCESSING_GUARANTEE_CONFIG);
        if (!guarantee.equals(StreamsConfig.EXACTLY_ONCE_V2)) {
            throw new ConfigException(
                    StreamsConfig.PROCESSING_GUARANTEE_CONFIG,
                    guarantee,
                    "remove it, because the counts depend on exactly_once_v2");
        }
        if (kafka.keySet().stream().anyMatch(name -> name.endsWith(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG))) {
            throw new ConfigException("Remove auto.offset.reset, because the application must not skip records");
        }
        return kafka;
    }

    boolean notifies() {
        return getBoolean(NOTIFY);
    }

    NotificationRules.Policy policy() {
        return new NotificationRules.Policy(
                Duration.ofMillis(getInt(HOLD)),
                Duration.ofMillis(getInt(UPDATE_AFTER)),
                Duration.ofMillis(getInt(AGE_MAX)),
                getInt(LIMIT),
                getInt(SUMS_ABOVE),
                getInt(FIRST_MILESTONE));
    }

    /** Opens the file of opt-outs. The result is thread-safe, and checks the file for changes on each call. */
    Supplier<OptOuts> optOuts() {
        String path = getString(OFF_FILE);
        if (path == null) {
            return () -> OptOuts.NOTHING;
        }
        try {
            return new OptOuts.File(Path.of(path), e -> OFF_FILE + ": cannot use " + path + " (" + e + ")")::current;
        } catch (IOException e) {
            throw new ConfigException(OFF_FILE, path, e.toString());
        }
    }
}
