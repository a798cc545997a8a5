package dev.likewise.node.config;

import static dev.likewise.node.config.Agreement.LOCAL;

import dev.likewise.common.HostPort;
import dev.likewise.common.HttpUrl;
import dev.likewise.node.config.SettingSources.RawValue;
import dev.likewise.node.config.Settings.LogSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The parsed and validated configuration of a gateway; see {@code docs/reference/configuration.md}. Immutable. */
public final class GatewayConfig {

    /** The sections of a gateway's settings. A node has all but {@code cells}. */
    record Sections(CellSettings cells, IdentitySettings identity, ApiSettings api, LogSettings log) {}

    /**
     * How a gateway reaches its cells, and how clients reach the gateways.
     *
     * @param cellUrls each {@code CELL=URL}
     * @param regionUrls each {@code REGION=URL}
     */
    public record CellSettings(
            @Setting(
                    name = "cell-url",
                    agree = LOCAL,
                    pattern = "[a-z0-9-]{1,32}=" + HostPort.BASE_URL,
                    expected = "like a=http://a-eu:7080",
                    help = "The name of a cell and the admin URL of one of its nodes. List all nodes of all"
                            + " regions; further ones are discovered from the cell map.")
            List<String> cellUrls,

            @Setting(
                    name = "cell-token-file",
                    agree = LOCAL,
                    help = "A file with the gateway's token for the nodes' admin ports, which needs the role gateway."
                            + " Reloaded for each connection.")
            Optional<Path> cellTokenFile,

            @Setting(
                    name = "cell-ca-file",
                    agree = LOCAL,
                    help = "The PEM certificates of the CAs that sign the certificates of the nodes' admin"
                            + " ports. Without it, the gateway uses Java's default trust store.")
            Optional<Path> cellCaFile,

            @Setting(
                    name = "link-timeout",
                    agree = LOCAL,
                    value = "5s",
                    range = "20ms to 1h",
                    help = "How long a link to a node may receive nothing before it is closed.")
            long linkTimeoutMillis,

            @Setting(
                    name = "count-cache",
                    agree = LOCAL,
                    value = "1s",
                    range = "0ms to 1min",
                    help = "How long the gateway caches a cell's partial count; 0ms queries the cell for every"
                            + " read. Users always see their own taps immediately.")
            long countCacheMillis,

            @Setting(
                    name = "region-url",
                    agree = LOCAL,
                    pattern = "[a-z0-9-]{1,32}=" + HostPort.BASE_URL,
                    expected = "like us=https://us.example",
                    help = "A region and the base URL at which clients reach its gateways. Clients read these"
                            + " from /v1/regions.")
            List<String> regionUrls) {}

    /** All settings of a gateway, by name. */
    static final Map<String, SettingItem> ITEMS = items();

    /**
     * The defaults that differ from a node's. A gateway needs more read threads because they wait for the network, but
     * the heap limits their number because each may hold several copies of the largest page.
     */
    private static final Map<String, String> DEFAULTS = Map.of(
            "name",
            "gateway",
            "read-threads",
            Long.toString(Math.max(4, Math.min(64, MemoryShares.HEAP / (32 << 20)))));

    private final SettingValues values;
    private final Sections sections;

    private GatewayConfig(Map<String, RawValue> given) {
        Map<String, RawValue> withDefaults = new TreeMap<>(given);
        DEFAULTS.forEach((name, value) -> withDefaults.putIfAbsent(name, new RawValue(List.of(value), name)));
        values = new SettingValues(ITEMS, withDefaults);
        sections = values.create(Sections.class);
        sections.api().validate(values);
        values.require("cell-url", () -> urlsByCell().values().forEach(urls -> urls.forEach(HttpUrl::parse)));
        values.require(
                sections.api().auth().visitors().isEmpty() || values.has("visitor-key-file"),
                "auth",
                "with visitor-key-file, because all gateways need the same key; run"
                        + " 'openssl rand -base64 32 > visitor.key' once");
    }

    private static Map<String, SettingItem> items() {
        Map<String, SettingItem> items = SettingItem.byName(Sections.class);
        items.values().removeIf(item -> item.setting().nodeOnly());
        return items;
    }

    /** Like {@link NodeConfig#parse}. A setting that only nodes have is rejected as unknown. */
    public static GatewayConfig parse(Map<String, List<String>> flags, Map<String, String> environment) {
        // The container image sets these two variables for nodes.
        Map<String, String> variables = new TreeMap<>(environment);
        variables.keySet().removeAll(Set.of("LIKEWISE_DATA", "LIKEWISE_GOSSIP"));
        return new GatewayConfig(new SettingSources(ITEMS, flags, variables).given);
    }

    /** Returns a configuration with only a region, which {@link #with} can then change. */
    public static GatewayConfig of(String region) {
        return parse(Map.of("region", List.of(region)), Map.of());
    }

    /**
     * Returns a copy with new values for one setting. Passing no values restores the default. Throws like
     * {@link #parse}.
     */
    public GatewayConfig with(String name, String... changed) {
        return new GatewayConfig(values.givenWith(name, changed));
    }

    /** Returns a copy with new values for several settings, by name. Throws like {@link #parse}. */
    public GatewayConfig with(Map<String, String> changes) {
        return new GatewayConfig(values.givenWith(changes));
    }

    /** @throws IllegalArgumentException if no cell is configured, without which a gateway cannot start */
    public void requireCells() {
        if (cells().cellUrls().isEmpty()) {
            throw new IllegalArgumentException(
                    "cell-url: is missing (expected: like a=http://a-eu:7080, for each node of each cell)");
        }
    }

    public String region() {
        return sections.identity().region();
    }

    public String name() {
        return sections.identity().name();
    }

    public CellSettings cells() {
        return sections.cells();
    }

    public ApiSettings api() {
        return sections.api();
    }

    public LogSettings log() {
        return sections.log();
    }

    /** Like {@link NodeConfig#effective}. */
    public SortedMap<String, String> effective() {
        return values.effective();
    }

    /** Returns the values of {@code cell-url}, grouped by cell. */
    public SortedMap<String, List<String>> urlsByCell() {
        return byName(cells().cellUrls());
    }

    /** Returns the values of {@code region-url}, grouped by region. */
    public SortedMap<String, List<String>> urlsByRegion() {
        return byName(cells().regionUrls());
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
