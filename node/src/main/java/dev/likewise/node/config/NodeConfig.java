package dev.likewise.node.config;

import com.google.re2j.PatternSyntaxException;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.config.Settings.ReplicationSettings;
import dev.likewise.node.text.UnicodeText;
import dev.likewise.replication.link.GossipSettings;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.ReplicaSettings;
import java.io.IOException;
import java.io.Reader;
import java.lang.reflect.RecordComponent;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** All settings of a node, read and checked; see {@code docs/configuration.md}. Immutable. */
public final class NodeConfig {
    /** All settings by name. */
    static final Map<String, SettingItem> ITEMS = items();

    private final Map<String, Given> given;
    private final SortedMap<String, String> effective = new TreeMap<>();
    private final Settings settings;

    NodeConfig(Map<String, Given> given) {
        this.given = given;
        Map<String, List<?>> values = new TreeMap<>();
        ITEMS.forEach((name, item) -> values.put(name, read(item, given.get(name))));
        if (values.get("auth").get(0).toString().contains("none")) {
            // No rate limits by default: development and load tests have one user and one address.
            Stream.of("rate-user", "rate-address", "rate-visitors", "rate-comments", "rate-comments-address")
                    .filter(name -> !given.containsKey(name))
                    .forEach(name -> values.put(name, List.of(0)));
        }
        if (values.get("rate-address").equals(List.of(0))) {
            Stream.of("address-share", "rate-new-posts", "rate-new-posts-total")
                    .filter(name -> !given.containsKey(name))
                    .forEach(name -> values.put(name, List.of(0)));
        }
        if (given.containsKey("tls-cert-file") && !given.containsKey("connections-max")) {
            values.put("connections-max", List.of(MemoryShares.here().connections(true)));
        }
        ITEMS.values().stream()
                .filter(item -> !item.setting().fixed())
                .forEach(item -> effective.put(item.name(), item.show(values.get(item.name()))));
        settings = create(Settings.class, parts().map(part -> part(part, values)));
        check();
    }

    private static Map<String, SettingItem> items() {
        Map<String, SettingItem> items = new LinkedHashMap<>();
        parts().flatMap(part -> SettingItem.of(part).stream()).forEach(item -> items.put(item.name(), item));
        return items;
    }

    /** The records that declare settings. */
    static Stream<Class<? extends Record>> parts() {
        return Stream.of(Settings.class.getRecordComponents())
                .map(part -> part.getType().asSubclass(Record.class));
    }

    /**
     * Reads settings from flags, environment, and the file that one of them names; the first that gives a setting wins.
     *
     * @param flags by name, without dashes; an empty list means {@code true}. {@code config} names the file
     * @param environment all variables of the process
     * @throws IllegalArgumentException if a name is unknown, a value wrong or a combination impossible; one sentence
     *     that names the setting, the value and what was expected
     */
    public static NodeConfig parse(Map<String, List<String>> flags, Map<String, String> environment) {
        SettingSources sources = new SettingSources(ITEMS, flags, environment);
        return new NodeConfig(sources.given);
    }

    /** The required settings, everything else by default; for {@link #with}. */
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
     * A copy with other values for one setting, also for a fixed one. Without values the setting has its default again.
     * The name {@code config} adds the settings of a file. Throws like {@link #parse}.
     */
    public NodeConfig with(String name, String... changed) {
        if (name.equals(SettingSources.CONFIG)) {
            SettingSources file = new SettingSources(ITEMS, Map.of(name, List.of(changed)), Map.of());
            file.given.putAll(given);
            return new NodeConfig(file.given);
        }
        if (!ITEMS.containsKey(name)) {
            throw new IllegalArgumentException("setting '" + name + "' is not known");
        }
        Map<String, Given> copy = new TreeMap<>(given);
        if (changed.length == 0) {
            copy.remove(name);
        } else {
            copy.put(name, new Given(List.of(changed), "--" + name));
        }
        return new NodeConfig(copy);
    }

    static List<?> read(SettingItem item, Given given) {
        if (given == null) {
            if (item.isRequired()) {
                throw new IllegalArgumentException(item.name() + ": is missing (expected: " + item.expected()
                        + ", as --" + item.name() + " or " + item.environmentName() + ")");
            }
            return item.defaults();
        }
        if (item.isRepeatable()) {
            return given.values().stream()
                    .flatMap(value -> Stream.of(value.split(",")))
                    .map(String::strip)
                    .filter(value -> !value.isEmpty())
                    .map(value -> read(item, value, given.origin()))
                    .toList();
        }
        if (given.values().size() > 1) {
            throw new IllegalArgumentException(
                    item.name() + ": given " + given.values().size() + " times (expected: once)");
        }
        return List.of(read(item, given.values().get(0), given.origin()));
    }

    private static Object read(SettingItem item, String text, String origin) {
        try {
            return item.parse(text.strip());
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    item.name() + ": '" + text + "' in " + origin + " (expected: " + item.expected() + ")", e);
        }
    }

    /** One record with the defaults of its settings. */
    static <T extends Record> T defaults(Class<T> part) {
        Map<String, List<?>> defaults = new TreeMap<>();
        SettingItem.of(part).forEach(item -> defaults.put(item.name(), item.defaults()));
        return part(part, defaults);
    }

    static <T extends Record> T part(Class<T> part, Map<String, List<?>> values) {
        return create(part, SettingItem.of(part).stream().map(item -> item.component(values.get(item.name()))));
    }

    private static <T extends Record> T create(Class<T> type, Stream<Object> components) {
        Class<?>[] types = Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        try {
            return type.getDeclaredConstructor(types).newInstance(components.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot make " + type, e);
        }
    }

    /** The rules between settings. */
    private void check() {
        require(
                settings.node().spread() <= settings.node().shards(),
                "spread",
                "at most shards, " + settings.node().shards());
        ReplicationSettings links = settings.replication();
        require(links.linkTimeoutMillis() > links.heartbeatMillis(), "link-timeout", "more than heartbeat");
        together("tls-cert-file", "tls-key-file");
        together("admin-tls-cert-file", "admin-tls-key-file");
        together("gossip-tls-cert-file", "gossip-tls-key-file");
        together("gossip-tls-cert-file", "gossip-tls-ca-file");
        Path data = data().toAbsolutePath().normalize();
        require(
                settings.node()
                        .backupDir()
                        .filter(dir -> dir.toAbsolutePath().normalize().startsWith(data))
                        .isEmpty(),
                "backup-dir",
                "a directory outside data, with which it would be lost");
        differ("admin", "http");
        differ("gossip", "http");
        differ("gossip", "admin");
        boolean keys = has("jwt-secret-file") || has("jwt-jwks-file");
        require(keys || !settings.access().isJwt(), "auth", "with jwt-secret-file or jwt-jwks-file");
        require(!keys || settings.access().isJwt(), "auth", "jwt, as there is a file with keys of tokens");
        require(
                has("jwt-audience") || !has("jwt-jwks-file"),
                "jwt-jwks-file",
                "with jwt-audience, because an identity provider signs the tokens of other applications with the same keys");
        Stream.of("jwt-issuer", "jwt-audience")
                .forEach(name -> require(!has(name) || settings.access().isJwt(), name, "with auth jwt"));
        checkVisitors();
        checkNewPostPattern();
        List<String> reactions = settings.comments().reactionNames();
        require(
                reactions.stream().map(UnicodeText::canonical).distinct().count() == reactions.size(),
                "reactions",
                "each name once");
        require(
                reactions.stream().allMatch(name -> UnicodeText.isPlain(name) && !UnicodeText.isBlank(name)),
                "reactions",
                "names of visible characters");
        require(has("filter-url") || !has("filter-token-file"), "filter-token-file", "with filter-url");
        require(has("filter-url") || settings.comments().filterTaps().equals("off"), "filter-taps", "with filter-url");
        require(
                !has("trusted-proxies")
                        || !settings.access().believesNames()
                        || settings.access().insecure(),
                "trusted-proxies",
                "with auth jwt, auth visitor or --insecure, because under auth none every client of the proxy can act as"
                        + " any user");
        loopback(settings.node().http(), "http", !settings.access().believesNames(), "auth jwt or auth visitor");
        loopback(settings.node().gossip(), "gossip", has("gossip-tls-cert-file"), "gossip-tls-cert-file");
        loopback(settings.node().admin(), "admin", has("admin-token-file"), "admin-token-file");
        settings.node().redis().ifPresent(redis -> {
            Stream.of("http", "admin", "gossip").forEach(other -> differ("redis", other));
            loopback(redis, "redis", settings.access().isJwt() && has("tls-cert-file"), "auth jwt and tls-cert-file");
        });
    }

    private void checkNewPostPattern() {
        try {
            settings.newPosts().compiledPattern();
        } catch (PatternSyntaxException e) {
            require(false, "new-post-pattern", "a regular expression in RE2 syntax; " + e.getDescription());
        }
    }

    private void checkVisitors() {
        boolean visitors = settings.access().hasVisitors();
        require(visitors || !has("visitor-key-file"), "auth", "visitor or jwt,visitor, as there is a visitor-key-file");
        require(
                !visitors || has("visitor-key-file") || !has("peer"),
                "auth",
                "with visitor-key-file, as all nodes of a cluster need the same key; copy "
                        + Settings.VisitorSettings.OWN_KEY
                        + " from the first node's data directory, or run 'openssl rand -base64 32 > visitor.key' once");
        require(
                !has("redis") || !settings.access().auth().equals("visitor"),
                "auth",
                "jwt,visitor, as clients of the redis port need a token with a scope");
    }

    private boolean has(String name) {
        return !effective.get(name).isEmpty();
    }

    private void require(boolean holds, String name, String expected) {
        if (!holds) {
            throw new IllegalArgumentException(name + ": " + effective.get(name) + " (expected: " + expected + ")");
        }
    }

    private void together(String one, String other) {
        require(!has(one) || has(other), one, "with " + other);
        require(!has(other) || has(one), other, "with " + one);
    }

    /**
     * Two servers cannot listen on one port. The error of the second server would not say that the first one is there.
     */
    private void differ(String name, String before) {
        String address = effective.get(name);
        require(address.endsWith(":0") || !address.equals(effective.get(before)), name, "another port than " + before);
    }

    /** Safe by default: a port that other machines can reach must identify its clients. */
    private void loopback(InetSocketAddress address, String name, boolean isProtected, String needed) {
        require(
                isProtected
                        || settings.access().insecure()
                        || address.getAddress().isLoopbackAddress(),
                name,
                "a loopback address; others need " + needed + ", or --insecure");
    }

    /** Every setting by name, as text; empty where there is no value. Secrets appear only as names of files. */
    public SortedMap<String, String> effective() {
        return Collections.unmodifiableSortedMap(effective);
    }

    /** The settings that were given, in any way, as the flags of {@code likewise node}: {@code --name=value}. */
    public List<String> flags() {
        return ITEMS.values().stream()
                .filter(item ->
                        given.containsKey(item.name()) && !item.setting().fixed())
                .flatMap(
                        item -> given.get(item.name()).values().stream().map(value -> "--" + item.name() + "=" + value))
                .toList();
    }

    /** The settings by the part of the node that uses them. */
    public Settings settings() {
        return settings;
    }

    public String cluster() {
        return settings.node().cluster();
    }

    public String region() {
        return settings.node().region();
    }

    public String name() {
        return settings.node().name();
    }

    /** The data directory. */
    public Path data() {
        return settings.node().data();
    }

    /** Whether an empty data directory founds a cluster. */
    public boolean found() {
        return settings.node().found();
    }

    /** Gossip addresses of other nodes, {@code host:port}. */
    public List<String> peers() {
        return settings.node().peers().stream().map(HostPort::toString).toList();
    }

    public ShardPlacement placement() {
        return new ShardPlacement(settings.node().shards(), settings.node().spread());
    }

    /** The limits of each shard's replica. */
    public ReplicaSettings replica() {
        return settings.replication().replica(settings.node().shards());
    }

    /** The limits of the links to other nodes. */
    public GossipSettings gossip() {
        ReplicationSettings links = settings.replication();
        return new GossipSettings(
                cluster(),
                placement(),
                peers(),
                links.heartbeatMillis(),
                links.linkTimeoutMillis(),
                links.redialMinMillis(),
                links.redialMaxMillis());
    }

    /** The settings for the other nodes of this region. */
    public Region.Settings siblings() {
        ReplicationSettings links = settings.replication();
        return new Region.Settings(
                Durability.valueOf(links.acks().toUpperCase(Locale.ROOT)),
                links.acksTimeoutMillis(),
                links.forwardTimeoutMillis(),
                links.heartbeatMillis());
    }

    /**
     * Collects settings from the command line, the environment and a file. The first of these that gives a setting
     * wins, also for settings that can be given several times.
     */
    static final class SettingSources {
        private static final String CONFIG = "config";
        private static final String PREFIX = "LIKEWISE_";

        /** Variables of the launcher and of client commands. */
        private static final Pattern NOT_SETTINGS =
                Pattern.compile(PREFIX + "(JAVA_OPTS|NO_BUILD|URL|TOKEN|USER|CONFIG)");

        /**
         * Variables that Kubernetes and Docker make for services whose names begin with {@code likewise}: see
         * <a href="https://kubernetes.io/docs/concepts/services-networking/service/#environment-variables">environment
         * variables</a>.
         */
        private static final Pattern OF_SERVICES =
                Pattern.compile(PREFIX + "([A-Z0-9_]+_)?(SERVICE_(HOST|PORT.*)|PORT(_[0-9]+_(TCP|UDP|SCTP).*)?)");

        private final Map<String, SettingItem> items;
        final Map<String, Given> given = new TreeMap<>();

        /**
         * Reads all sources.
         *
         * @param items the settings that the command has
         * @param flags by name without dashes; no value means true
         * @param environment all variables of the process
         * @throws IllegalArgumentException if a name is unknown, or the file cannot be read; one sentence
         */
        SettingSources(
                Map<String, SettingItem> items, Map<String, List<String>> flags, Map<String, String> environment) {
            this.items = items;
            flags.forEach((name, values) -> {
                if (!name.equals(CONFIG)) {
                    add(name, values.isEmpty() ? List.of("true") : List.copyOf(values), "--" + name);
                }
            });
            new TreeMap<>(environment).forEach(this::addVariable);
            List<String> file = flags.getOrDefault(CONFIG, List.of());
            Optional.ofNullable(file.isEmpty() ? environment.get(PREFIX + "CONFIG") : file.get(file.size() - 1))
                    .ifPresent(name -> addFile(Path.of(name)));
        }

        private void addVariable(String variable, String value) {
            if (!variable.startsWith(PREFIX) || NOT_SETTINGS.matcher(variable).matches()) {
                return;
            }
            String name =
                    variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
            if (variable.equals(variable.toUpperCase(Locale.ROOT)) && isKnown(name)) {
                add(name, List.of(value), variable);
            } else if (!isOfService(variable, value)) {
                throw new IllegalArgumentException("environment variable " + variable
                        + ": names no setting (expected: one of docs/configuration.md)");
            }
        }

        /** {@code LIKEWISE_HTTP_PORT=8080} is an operator's mistake: a service's variable would hold a URL. */
        private static boolean isOfService(String variable, String value) {
            return OF_SERVICES.matcher(variable).matches()
                    && (!variable.endsWith("_PORT") || variable.endsWith("_SERVICE_PORT") || value.contains("://"));
        }

        private void addFile(Path file) {
            Properties properties = new Properties();
            try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
                properties.load(reader);
            } catch (IOException | IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "config: '" + file + "' cannot be read, " + reason(e) + " (expected: a properties file)", e);
            }
            for (String name : properties.stringPropertyNames()) {
                add(name, List.of(properties.getProperty(name)), file.toString());
            }
        }

        /** The exceptions' own messages are often the file's name alone. */
        private static String reason(Exception e) {
            if (e instanceof NoSuchFileException) {
                return "as there is no such file";
            }
            return e instanceof AccessDeniedException ? "as permission is denied" : e.getMessage();
        }

        private boolean isKnown(String name) {
            return items.containsKey(name) && !items.get(name).setting().fixed();
        }

        private void add(String name, List<String> values, String origin) {
            if (!isKnown(name)) {
                throw new IllegalArgumentException(
                        "setting '" + name + "' in " + origin + " is not known (expected: " + nearest(name) + ")");
            }
            given.putIfAbsent(name, new Given(values, origin));
        }

        private String nearest(String name) {
            return items.values().stream()
                    .filter(item -> isKnown(item.name()) && EditDistance.of(item.name(), name) <= 2)
                    .findFirst()
                    .map(item -> "perhaps " + item.name())
                    .orElse("one of docs/configuration.md");
        }
    }

    /**
     * The text given for one setting.
     *
     * @param values at least one
     * @param origin the flag, variable or file, for messages
     */
    record Given(List<String> values, String origin) {}
}
