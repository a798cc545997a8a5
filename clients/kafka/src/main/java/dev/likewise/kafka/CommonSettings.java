package dev.likewise.kafka;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigException;

/** The settings that must be the same for the connector and the Streams application. */
public abstract class CommonSettings extends AbstractConfig {
    /** The beginning of the names of all our settings. Other settings belong to Kafka. */
    public static final String NAMESPACE = "likewise.";

    public static final String PREFIX = "likewise.topic.prefix";
    public static final String PARTITIONS = "likewise.topic.partitions";

    /** @throws ConfigException if a setting is invalid or unknown */
    protected CommonSettings(ConfigDef definition, Map<String, String> values) {
        super(definition, values, false);
        requireKnown(values.keySet(), definition.names());
    }

    /** Throws a {@link ConfigException} if a name in our {@link #NAMESPACE} is not among the known ones. */
    public static void requireKnown(Set<String> names, Set<String> known) {
        for (String name : names) {
            if (name.startsWith(NAMESPACE) && !known.contains(name)) {
                throw new ConfigException(name + ": unknown setting (expected: one of " + known + ")");
            }
        }
    }

    /** Returns a new definition, to which a subclass adds its own settings. */
    protected static ConfigDef common() {
        return new ConfigDef()
                .define(
                        PREFIX,
                        ConfigDef.Type.STRING,
                        "likes",
                        (name, value) -> {
                            if (value == null || !value.toString().matches("[A-Za-z0-9._-]{1,100}")) {
                                throw new ConfigException(
                                        name, value, "expected 1 to 100 letters, digits, '.', '_' or '-'");
                            }
                        },
                        Importance.MEDIUM,
                        "The first part of the name of each topic.")
                .define(
                        PARTITIONS,
                        ConfigDef.Type.INT,
                        12,
                        ConfigDef.Range.between(1, 1024),
                        Importance.MEDIUM,
                        "The number of partitions of the topic PREFIX.changes. It cannot be changed later.");
    }

    public final String topic(Topic topic) {
        return topic.withPrefix(getString(PREFIX));
    }

    public final int partitions() {
        return getInt(PARTITIONS);
    }
}
