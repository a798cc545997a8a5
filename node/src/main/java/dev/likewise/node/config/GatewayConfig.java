package dev.likewise.node.config;

import dev.likewise.node.config.NodeConfig.Given;
import dev.likewise.node.config.NodeConfig.SettingSources;
import dev.likewise.node.config.Settings.Setting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All settings of a gateway, read and checked; see {@code docs/configuration.md}. A gateway has its own few settings,
 * and those settings of a node that are about clients. Immutable.
 */
public final class GatewayConfig {
    /**
     * The settings that only a gateway has.
     *
     * @param cellUrls each {@code CELL=URL}
     * @param regionUrls each {@code REGION=URL}
     */
    public record GatewaySettings(
            @Setting(
                    name = "cell-url",
                    pattern = "[a-z0-9-]{1,32}=" + HostPort.BASE_URL,
                    expected = "like a=http://a-eu:7080",
                    help = "A cell's name, and the admin port of one of its nodes. Give all nodes of all regions."
                            + " The cells' map adds further ones.")
            List<String> cellUrls,

            @Setting(
                    name = "cell-token-file",
                    expected = "a file",
                    help = "A file with the token for the nodes' admin ports. If it has two lines, the first is sent."
                            + " Read again for each connection.")
            Optional<Path> cellTokenFile,

            @Setting(
                    name = "cell-ca-file",
                    expected = "a file",
                    help = "The certificates in PEM of the authorities that sign the certificates of the nodes' admin"
                            + " ports. Without it, the gateway trusts the authorities of Java.")
            Optional<Path> cellCaFile,

            @Setting(
                    name = "count-cache",
                    value = "1s",
                    range = "0ms to 1min",
                    help = "How long the gateway keeps a cell's part of a count; 0ms to ask for each read. Users see"
                            + " their own taps at once in any case.")
            long countCacheMillis,

            @Setting(
                    name = "region-url",
                    pattern = "[a-z0-9-]{1,32}=" + HostPort.BASE_URL,
                    expected = "like us=https://us.example",
                    help = "A region, and the base URL at which clients reach its gateways. Clients read these from"
                            + " /v1/regions.")
            List<String> regionUrls) {}

    /** The records of a node's settings that a gateway has too, but for {@link #NOT_SHARED}. */
    private static final List<Class<? extends Record>> SHARED_PARTS = List.of(
            Settings.AccessSettings.class,
            Settings.JwtSettings.class,
            Settings.VisitorSettings.class,
            NewPostSettings.class,
            Settings.TlsSettings.class,
            Settings.ServingSettings.class,
            Settings.LiveSettings.class,
            Settings.LogSettings.class);

    private static final Set<String> NOT_SHARED =
            Set.of("chaos", "gossip-tls-cert-file", "gossip-tls-key-file", "gossip-tls-ca-file", "stop-ship-timeout");

    private static final List<String> SHARED_NAMES = List.of(
            "region",
            "name",
            "http",
            "admin",
            "redis",
            "advertise-http",
            "link-timeout",
            "reactions",
            "trending-visibility",
            "filter-url",
            "filter-token-file",
            "filter-timeout",
            "filter-late",
            "filter-taps");

    /**
     * Where a gateway's default is not a node's. Its read threads wait for the network, so it needs more of them, but each
     * may hold several copies of the largest page.
     */
    private static final Map<String, String> DEFAULTS = Map.of(
            "name",
            "gateway",
            "read-threads",
            Long.toString(Math.max(4, Math.min(64, MemoryShares.here().heap() / (32 << 20)))));

    /** Settings that a node needs and a gateway never reads. */
    private static final Map<String, String> UNUSED =
            Map.of("cluster", "gateway", "data", ".", "gossip", "127.0.0.1:0", "heartbeat", "10ms");

    /** All settings by name. */
    static final Map<String, SettingItem> ITEMS = items();

    private final Map<String, Given> given;
    private final GatewaySettings own;
    private final NodeConfig shared;
    private final SortedMap<String, String> effective = new TreeMap<>();

    private GatewayConfig(Map<String, Given> given) {
        this.given = given;
        Map<String, Given> ofNode = new TreeMap<>(given);
        Map<String, List<?>> values = new TreeMap<>();
        for (SettingItem item : SettingItem.of(GatewaySettings.class)) {
            values.put(item.name(), NodeConfig.read(item, ofNode.remove(item.name())));
            effective.put(item.name(), item.show(values.get(item.name())));
        }
        Stream.of(DEFAULTS, UNUSED)
                .forEach(some ->
                        some.forEach((name, value) -> ofNode.putIfAbsent(name, new Given(List.of(value), name))));
        own = NodeConfig.part(GatewaySettings.class, values);
        shared = new NodeConfig(ofNode);
        effective.putAll(shared.effective());
        effective.keySet().retainAll(ITEMS.keySet());
        if (shared.settings().access().hasVisitors() && !given.containsKey("visitor-key-file")) {
            throw new IllegalArgumentException("auth: " + effective.get("auth")
                    + " (expected: with visitor-key-file, as all gateways need the same key; run"
                    + " 'openssl rand -base64 32 > visitor.key' once)");
        }
    }

    private static Map<String, SettingItem> items() {
        Map<String, SettingItem> items = new LinkedHashMap<>();
        Stream.of(
                        SettingItem.of(GatewaySettings.class).stream(),
                        SHARED_NAMES.stream().map(NodeConfig.ITEMS::get),
                        SHARED_PARTS.stream().flatMap(part -> SettingItem.of(part).stream()))
                .flatMap(some -> some)
                .filter(item -> !NOT_SHARED.contains(item.name()))
                .forEach(item -> items.put(item.name(), item));
        return items;
    }

    /** As {@link NodeConfig#parse}, for a gateway. */
    public static GatewayConfig parse(Map<String, List<String>> flags, Map<String, String> environment) {
        // The image sets these two for a node.
        Map<String, String> variables = new TreeMap<>(environment);
        variables.keySet().removeAll(Set.of("LIKEWISE_DATA", "LIKEWISE_GOSSIP"));
        SettingSources sources = new SettingSources(ITEMS, flags, variables);
        return new GatewayConfig(sources.given);
    }

    /** A region, and everything else by default; for {@link #with}. */
    public static GatewayConfig of(String region) {
        return parse(Map.of("region", List.of(region)), Map.of());
    }

    /** A copy with other values for one setting; without values the setting has its default. Throws like {@link #parse}. */
    public GatewayConfig with(String name, String... changed) {
        if (!ITEMS.containsKey(name)) {
            throw new IllegalArgumentException("setting '" + name + "' is not known to a gateway");
        }
        Map<String, Given> copy = new TreeMap<>(given);
        if (changed.length == 0) {
            copy.remove(name);
        } else {
            copy.put(name, new Given(List.of(changed), "--" + name));
        }
        return new GatewayConfig(copy);
    }

    public GatewaySettings own() {
        return own;
    }

    /** The settings that a gateway shares with a node. Those about data and peers mean nothing. */
    public NodeConfig shared() {
        return shared;
    }

    /** Every setting by name, as text; empty where there is no value. */
    public SortedMap<String, String> effective() {
        return Collections.unmodifiableSortedMap(effective);
    }

    /** The setting {@code cell-url}, by cell. */
    public SortedMap<String, List<String>> urlsByCell() {
        return byName(own.cellUrls());
    }

    /** The setting {@code region-url}, by region. */
    public SortedMap<String, List<String>> urlsByRegion() {
        return byName(own.regionUrls());
    }

    private static SortedMap<String, List<String>> byName(List<String> pairs) {
        SortedMap<String, List<String>> urls = new TreeMap<>();
        for (String pair : pairs.stream().distinct().sorted().toList()) {
            int equals = pair.indexOf('=');
            urls.computeIfAbsent(pair.substring(0, equals), first -> new ArrayList<>())
                    .add(pair.substring(equals + 1));
        }
        return urls;
    }
}
