package dev.likewise.node.config;

import dev.likewise.common.HostPort;
import dev.likewise.common.Units;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.config.SettingSources.RawValue;
import dev.likewise.node.config.Settings.NodeSettings;
import dev.likewise.node.config.Settings.ReplicationSettings;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.replication.link.GossipSettings;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.wire.Build;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** The parsed and validated configuration of a node; see {@code docs/reference/configuration.md}. Immutable. */
public final class NodeConfig {
    /** All settings of a node, by name. */
    static final Map<String, SettingItem> ITEMS = SettingItem.byName(Settings.class);

    private final SettingValues values;
    private final Settings settings;

    private NodeConfig(Map<String, RawValue> given) {
        values = new SettingValues(ITEMS, given);
        settings = values.create(Settings.class);
        validate();
    }

    /**
     * Reads the settings from flags, the environment, and the file that either of them names, in that order of
     * precedence.
     *
     * @param flags by name, without dashes; an empty list means {@code true}. {@code config} names the file
     * @param environment all environment variables of the process
     * @throws IllegalArgumentException if a name is unknown, or a value or combination is invalid. The message names
     *     the setting, the value and what was expected
     */
    public static NodeConfig parse(Map<String, List<String>> flags, Map<String, String> environment) {
        return new NodeConfig(new SettingSources(ITEMS, flags, environment).given);
    }

    /** Returns a configuration with only the required settings, which {@link #with} can then change. */
    public static NodeConfig of(String cluster, String region, String name, Path data) {
        return parse(
                Map.of(
                        "cluster", List.of(cluster),
                        "region", List.of(region),
                        "name", List.of(name),
                        "data", List.of(data.toString())),
                Map.of());
    }

    /**
     * Returns a copy with new values for one setting, which may be a fixed one. Passing no values restores the default.
     * The name {@code config} adds the settings of a file. Throws like {@link #parse}.
     */
    public NodeConfig with(String name, String... changed) {
        if (name.equals(SettingSources.CONFIG)) {
            SettingSources file = new SettingSources(ITEMS, Map.of(name, List.of(changed)), Map.of());
            file.given.putAll(values.given());
            return new NodeConfig(file.given);
        }
        return new NodeConfig(values.givenWith(name, changed));
    }

    /** Returns a copy with new values for several settings, by name. Throws like {@link #parse}. */
    public NodeConfig with(Map<String, String> changes) {
        return new NodeConfig(values.givenWith(changes));
    }

    /** Validates the constraints between settings. */
    private void validate() {
        NodeSettings node = settings.node();
        values.require(node.spread() <= node.shards(), "spread", "at most shards, " + node.shards());
        ReplicationSettings links = settings.replication();
        values.require(
                links.linkTimeoutMillis() > links.heartbeatMillis(),
                "link-timeout",
                "more than the heartbeat interval, " + Units.DURATION.format(links.heartbeatMillis()));
        values.requireTogether("gossip-tls-cert-file", "gossip-tls-key-file");
        values.requireTogether("gossip-tls-cert-file", "gossip-tls-ca-file");
        values.require(
                api().auth().visitors().isEmpty() || values.has("visitor-key-file") || !values.has("peer"),
                "auth",
                "with visitor-key-file, because all nodes of a cluster need the same key; copy "
                        + AuthSettings.VisitorSettings.OWN_KEY
                        + " from the first node's data directory, or run 'openssl rand -base64 32 > visitor.key' once");
        api().validate(values);
        values.requireDifferentPorts("gossip", "http");
        values.requireDifferentPorts("gossip", "admin");
        values.requireDifferentPorts("redis", "gossip");
        api().requireProtected(
                        values,
                        "gossip",
                        node.gossip(),
                        values.has("gossip-tls-cert-file"),
                        "keys-dir or gossip-tls-cert-file");
    }

    /** Returns every setting's formatted value, which is empty if it has none. Secrets appear only as file names. */
    public SortedMap<String, String> effective() {
        return values.effective();
    }

    public ApiSettings api() {
        return settings.api();
    }

    /**
     * Returns the explicitly given settings, from any source, as {@code --name=value} flags for {@code likewise node}.
     */
    public List<String> flags() {
        Map<String, RawValue> given = values.given();
        return ITEMS.values().stream()
                .filter(item ->
                        given.containsKey(item.name()) && !item.setting().fixed())
                .flatMap(
                        item -> given.get(item.name()).values().stream().map(value -> "--" + item.name() + "=" + value))
                .toList();
    }

    public Settings settings() {
        return settings;
    }

    public String cluster() {
        return settings.node().cluster();
    }

    public String region() {
        return settings.node().identity().region();
    }

    /**
     * Returns the URL that this node advertises to clients, or nothing if it has TLS and its certificate does not tell
     * the region's host. Blocks.
     *
     * @param http the address of the public port
     * @throws IOException if the certificate is unreadable
     */
    public Optional<String> publicUrl(InetSocketAddress http) throws IOException {
        Optional<String> configured = api().ports().advertiseHttp();
        Optional<TlsFiles> tls = api().tls().http();
        if (configured.isPresent() || tls.isEmpty()) {
            return configured.or(() -> Optional.of("http://" + HostPort.advertised(http)));
        }
        return tls.get()
                .hostOf(region(), http.getAddress())
                .map(host -> ("https://" + new HostPort(host, http.getPort())).replaceFirst(":443$", ""));
    }

    public String name() {
        return settings.node().identity().name();
    }

    /** Returns the data directory. */
    public Path data() {
        return settings.node().data();
    }

    /** Returns the gossip addresses of other nodes, as {@code host:port}. */
    public List<String> peers() {
        return settings.node().peers().stream().map(HostPort::toString).toList();
    }

    public ShardPlacement placement() {
        return new ShardPlacement(settings.node().shards(), settings.node().spread());
    }

    /** Returns the settings of each shard's replica. */
    public ReplicaSettings replica() {
        return settings.replication().replica(settings.node().shards());
    }

    /** Returns the settings of the links to other nodes. Redialing backs off up to the heartbeat interval. */
    public GossipSettings gossip(Build build) {
        ReplicationSettings links = settings.replication();
        return new GossipSettings(
                build,
                cluster(),
                placement(),
                SharedSettings.ofHandshake(settings).values(),
                peers(),
                links.heartbeatMillis(),
                links.linkTimeoutMillis(),
                links.heartbeatMillis() / 10,
                links.heartbeatMillis());
    }

    /** Returns the settings for forwarding to siblings and waiting for their acknowledgments. */
    public Region.Settings siblings() {
        ReplicationSettings links = settings.replication();
        return new Region.Settings(
                links.acks(), links.acksTimeoutOrDefault(), links.forwardTimeoutMillis(), links.heartbeatMillis());
    }
}
