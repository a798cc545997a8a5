package dev.likewise.kafka.connect;

import dev.likewise.client.Likewise;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.kafka.CommonSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigException;

/** The settings of the connector and its tasks. */
final class ConnectorSettings extends CommonSettings {
    static final String URLS = "likewise.urls";
    static final String TOKEN = "likewise.token";
    static final String SLICES = "likewise.slices";
    static final String INCLUDE = "likewise.include";
    private static final String RELATIONS = "relations";
    private static final String COMMENTS = "comments";

    // The connector adds these for its tasks, as lists with commas.
    static final String TASK_PARTITIONS = "task.feed.partitions";
    static final String TASK_RANGES = "task.feed.ranges";

    ConnectorSettings(Map<String, String> values) {
        super(definition(), values);
    }

    static ConfigDef definition() {
        return common().define(
                        URLS,
                        ConfigDef.Type.LIST,
                        ConfigDef.NO_DEFAULT_VALUE,
                        ConnectorSettings::checkUrls,
                        Importance.HIGH,
                        "The URLs of nodes, or of gateways if there are cells. The nearest working region is used.")
                .define(
                        TOKEN,
                        ConfigDef.Type.PASSWORD,
                        null,
                        Importance.HIGH,
                        "A token with the scope events:everything.")
                .define(
                        SLICES,
                        ConfigDef.Type.INT,
                        4,
                        ConfigDef.Range.between(1, ShardPlacement.MAX_SHARDS),
                        Importance.LOW,
                        "How many tasks can share a cell. Delete the offsets when you change it.")
                .define(
                        INCLUDE,
                        ConfigDef.Type.LIST,
                        List.of(RELATIONS, COMMENTS),
                        ConfigDef.ValidList.in(RELATIONS, COMMENTS),
                        Importance.MEDIUM,
                        "What to copy besides likes, settings and erasures. A change causes a new export.");
    }

    private static void checkUrls(String name, Object value) {
        if (!(value instanceof List<?> urls) || urls.isEmpty()) {
            throw new ConfigException(name, value, "expected at least one URL such as https://us.likes.example");
        }
        for (Object url : urls) {
            try {
                Likewise.builder().seed(url.toString());
            } catch (IllegalArgumentException e) {
                throw new ConfigException(name, url, "expected a URL such as https://us.likes.example");
            }
        }
    }

    /** Creates a client, which the caller must close. */
    Likewise client(Duration timeout) {
        // The advertised addresses are those for end users, which may not be meant for a worker or its token.
        Likewise.Builder builder = Likewise.builder().discovery(false).timeout(timeout);
        getList(URLS).forEach(builder::seed);
        Optional.ofNullable(getPassword(TOKEN)).ifPresent(token -> builder.token(token::value));
        return builder.build();
    }

    SortedSet<String> included() {
        return new TreeSet<>(getList(INCLUDE));
    }

    /** Returns whether the connector copies a relation. It copies all that a rebuild of the cluster needs. */
    boolean includes(Relation relation) {
        if (relation.isNamed()) {
            return getList(INCLUDE).contains(RELATIONS);
        }
        // A relation that only a newer node knows may also be about comments.
        if (relation.isAboutComments() || relation.recordType().isEmpty()) {
            return getList(INCLUDE).contains(COMMENTS);
        }
        // A sketch is only an estimate, yet each batch of views rewrites all its kilobytes.
        return relation != Relation.VIEWERS;
    }
}
