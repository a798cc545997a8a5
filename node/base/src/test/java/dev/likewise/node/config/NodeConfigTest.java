package dev.likewise.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.ShardPlacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeConfigTest {
    private static final Map<String, List<String>> REQUIRED =
            Map.of("cluster", List.of("c"), "region", List.of("eu"), "name", List.of("eu-1"), "data", List.of("d"));

    @TempDir
    Path dir;

    @Test
    void unsetSettingsHaveTheirDefaults() {
        NodeConfig config = NodeConfig.parse(REQUIRED, Map.of());

        assertThat(config.placement()).isEqualTo(new ShardPlacement(16, 1));
        assertThat(config.api().ports().http().getPort()).isEqualTo(8080);
        assertThat(config.api().ports().http().getAddress().isLoopbackAddress()).isTrue();
        assertThat(config.settings().replication().maxClockDriftMillis()).isEqualTo(500);
        assertThat(config.settings().engine().writers()).isPositive();
        assertThat(config.peers()).isEmpty();
    }

    @Test
    void flagsOverrideEnvironmentWhichOverridesFile() throws IOException {
        Path file = dir.resolve("node.properties");
        Files.writeString(file, "shards=4\nspread=2\nlink-timeout=3s\npeer=a:1,b:2\n");
        Map<String, List<String>> flags = new TreeMap<>(REQUIRED);
        flags.put("config", List.of(file.toString()));
        flags.put("shards", List.of("8"));
        NodeConfig config = NodeConfig.parse(
                flags, Map.of("LIKEWISE_SHARDS", "32", "LIKEWISE_SPREAD", "3", "LIKEWISE_PEER", "c:3, d:4"));

        assertThat(config.placement()).isEqualTo(new ShardPlacement(8, 3));
        assertThat(config.settings().replication().linkTimeoutMillis()).isEqualTo(3_000);
        assertThat(config.peers()).containsExactly("c:3", "d:4");
    }

    @ParameterizedTest
    @CsvSource({
        "'❤,❤\ufe0f', each name once",
        "'olé,ole\u0301', each name once",
        "'👍,\u200b', visible characters",
        "'', 1 to 16 names",
        "'a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q', 1 to 16 names",
        "'a,a=b', each name once",
        "a=b=c, NAME or OLD=NEW"
    })
    void invalidReactionsAreRejected(String names, String expected) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.parse(REQUIRED, Map.of("LIKEWISE_REACTIONS", names)))
                .withMessageContaining(expected);
    }

    @Test
    void keysDirProtectsEveryPortEvenIfFilesAreMissing() throws IOException {
        Map<String, String> settings = Map.of("LIKEWISE_KEYS_DIR", dir.toString(), "LIKEWISE_GOSSIP", "192.0.2.1:9080");

        assertThat(NodeConfig.parse(REQUIRED, settings).effective())
                .containsEntry("admin", "192.0.2.1:7080")
                .containsEntry("admin-credentials-file", dir + "/admin.credentials")
                .containsEntry("admin-tls-cert-file", dir + "/node.pem")
                .containsEntry("gossip-tls-ca-file", dir + "/ca.pem")
                .containsEntry("tls-key-file", dir + "/node.key")
                .containsEntry("connections-max", "" + MemoryShares.connections(true));

        Files.createSymbolicLink(dir.resolve("public.pem"), dir.resolve("missing"));
        assertThat(NodeConfig.parse(REQUIRED, settings)
                        .with(Map.of("admin", "127.0.0.1:1", "gossip-tls-ca-file", "other.pem"))
                        .effective())
                .containsEntry("tls-cert-file", dir + "/public.pem")
                .containsEntry("tls-key-file", dir + "/public.key")
                .containsEntry("admin", "127.0.0.1:1")
                .containsEntry("gossip-tls-ca-file", "other.pem");
    }

    @Test
    void theEnvironmentCanNameTheFile() throws IOException {
        Path file = dir.resolve("node.properties");
        Files.writeString(file, "shards=4\n");

        assertThat(NodeConfig.parse(REQUIRED, Map.of("LIKEWISE_CONFIG", file.toString()))
                        .placement()
                        .shards())
                .isEqualTo(4);
    }

    @Test
    void bootstrapIsRejectedInFavorOfInit() {
        Map<String, List<String>> flags = new TreeMap<>(REQUIRED);
        flags.put("bootstrap", List.of());

        assertThatThrownBy(() -> NodeConfig.parse(flags, Map.of())).hasMessageContaining("likewise node --init");
    }

    @Test
    void aFlagAloneMeansTrueAndPeersMayBeRepeated() {
        Map<String, List<String>> flags = new TreeMap<>(REQUIRED);
        flags.put("chaos", List.of());
        flags.put("peer", List.of("a:1,b:2", "[::1]:3"));
        NodeConfig config = NodeConfig.parse(flags, Map.of());

        assertThat(config.effective().get("chaos")).isEqualTo("true");
        assertThat(config.peers()).containsExactly("a:1", "b:2", "[::1]:3");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    shards | 0 | shards: '0' in --shards (expected: 1 to 1024)
                    shards | many | shards: 'many' in --shards (expected: 1 to 1024)
                    spread | 17 | spread: 17 (expected: at most shards, 16)
                    region | EU | region: 'EU' in --region (expected: 1 to 32 of the characters a-z, 0-9 and '-')
                    http | 8080 | http: '8080' in --http (expected: host:port, with a resolvable host and a port from 0 to 65535)
                    http | nowhere.invalid:1 | http: 'nowhere.invalid:1' in --http (expected: host:port, with a resolvable host and a port from 0 to 65535)
                    peer | a:0 | peer: 'a:0' in --peer (expected: host:port, with a port from 1 to 65535)
                    acks-timeout | 1000 | acks-timeout: '1000' in --acks-timeout (expected: a duration from 10ms to 1min)
                    link-timeout | 1s | link-timeout: 1s (expected: more than the heartbeat interval, 1s)
                    memory-budget | 1 GiB | memory-budget: '1 GiB' in --memory-budget (expected: a size from 32KiB to 1024GiB)
                    memory-budget | 9999999999GiB | memory-budget: '9999999999GiB' in --memory-budget (expected: a size from 32KiB to 1024GiB)
                    writers | 0 | writers: '0' in --writers (expected: 1 to 256)
                    memory-budget | 32767 | memory-budget: '32767' in --memory-budget (expected: a size from 32KiB to 1024GiB)
                    memory-budget | -1 | memory-budget: '-1' in --memory-budget (expected: a size from 32KiB to 1024GiB)
                    chaos | yes | chaos: 'yes' in --chaos (expected: true or false)
                    auth | basic | auth: 'basic' in --auth (expected: none or jwt or visitor or jwt,visitor or none,visitor)
                    auth | jwt | auth: jwt (expected: with jwt-issuer and jwt-audience, or with jwt-secret-file)
                    jwt-issuer | a b | jwt-issuer: 'a b' in --jwt-issuer (expected: 1 to 255 characters without spaces)
                    jwt-issuer | https://a | jwt-issuer: https://a (expected: with jwt-audience, the aud claim of your tokens)
                    jwt-audience | a | auth: jwt (expected: with jwt-issuer and jwt-audience, or with jwt-secret-file)
                    jwt-audience | a,b c | jwt-audience: 'b c' in --jwt-audience (expected: names of 1 to 255 characters without spaces)
                    jwt-jwks-url | https://u:p@a/k | jwt-jwks-url: 'https://u:p@a/k' in --jwt-jwks-url (expected: an https URL without a password, or disabled)
                    jwt-scope-claim | a"b | jwt-scope-claim: 'a"b' in --jwt-scope-claim (expected: names like permissions or realm_access.roles)
                    rate-user | -1 | rate-user: '-1' in --rate-user (expected: 0 to 1000000)
                    trusted-proxies | proxy.example | trusted-proxies: 'proxy.example' in --trusted-proxies (expected: an address, or a block like 10.0.0.0/8)
                    trusted-proxies | 10.0.0.1/8 | trusted-proxies: '10.0.0.1/8' in --trusted-proxies (expected: an address, or a block like 10.0.0.0/8)
                    trusted-proxies | 0.0.0.0 | trusted-proxies: '0.0.0.0' in --trusted-proxies (expected: an address, or a block like 10.0.0.0/8)
                    advertise-http | http://a:65536 | advertise-http: 'http://a:65536' in --advertise-http (expected: like https://eu.example)
                    advertise-http | http://::1 | advertise-http: 'http://::1' in --advertise-http (expected: like https://eu.example)
                    filter-url | http://a:0/f | filter-url: 'http://a:0/f' in --filter-url (expected: like https://filter.example/check)
                    likers-visibility | nobody | likers-visibility: 'nobody' in --likers-visibility (expected: everyone or users or scope)
                    http | 0.0.0.0:8080 | http: 0.0.0.0:8080 (expected: a loopback address; others need auth jwt or auth visitor, or --insecure)
                    gossip | 0.0.0.0:9080 | gossip: 0.0.0.0:9080 (expected: a loopback address; others need keys-dir or gossip-tls-cert-file, or --insecure)
                    admin | 0.0.0.0:7080 | admin: 0.0.0.0:7080 (expected: a loopback address; others need admin-credentials-file, or --insecure)
                    admin | 127.0.0.1:8080 | admin: 127.0.0.1:8080 (expected: another port than http)
                    gossip-tls-cert-file | /c.pem | gossip-tls-cert-file: /c.pem (expected: with gossip-tls-key-file)
                    gossip-tls-ca-file | /a.pem | gossip-tls-ca-file: /a.pem (expected: with gossip-tls-cert-file)
                    shard | 4 | setting 'shard' in --shard is not known (expected: perhaps shards)
                    relations | follows | setting 'relations' in --relations is not known (expected: perhaps relation)
                    color | red | setting 'color' in --color is not known (expected: one of docs/reference/configuration.md)
                    config | missing.properties | config: 'missing.properties' cannot be read, as there is no such file (expected: a file of name=value lines)
                    """)
    void errorNamesTheInvalidValueAndWhatWasExpected(String name, String value, String message) {
        Map<String, List<String>> flags = new TreeMap<>(REQUIRED);
        flags.put(name, List.of(value));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.parse(flags, Map.of()))
                .withMessage(message);
    }

    @Test
    void repeatedOrMissingSettingIsRejected() {
        Map<String, List<String>> twice = new TreeMap<>(REQUIRED);
        twice.put("shards", List.of("4", "8"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.parse(twice, Map.of()))
                .withMessage("shards: given 2 times in --shards (expected: once)");
        Map<String, List<String>> without = new TreeMap<>(REQUIRED);
        without.remove("region");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.parse(without, Map.of()))
                .withMessage("region: is missing (expected: 1 to 32 of the characters a-z, 0-9 and '-', as --region or"
                        + " LIKEWISE_REGION)");
    }

    @Test
    void unknownVariableIsRejectedUnlessOtherToolsOwnIt() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.parse(REQUIRED, Map.of("LIKEWISE_SHARD", "4")))
                .withMessage("environment variable LIKEWISE_SHARD: names no setting (expected: one of"
                        + " docs/reference/configuration.md)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.parse(REQUIRED, Map.of("LIKEWISE_SHARDS", "x")))
                .withMessage("shards: 'x' in LIKEWISE_SHARDS (expected: 1 to 1024)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.parse(REQUIRED, Map.of("LIKEWISE_HTTP_PORT", "8080")));
        Map<String, String> harmless = Map.of(
                "LIKEWISE_URL", "http://a:1",
                "LIKEWISE_JAVA_OPTS", "-Xmx1g",
                "LIKEWISE_SERVICE_HOST", "10.0.0.1",
                "LIKEWISE_PORT_8080_TCP", "tcp://10.0.0.1:8080",
                "LIKEWISE_GOSSIP_PORT", "tcp://10.0.0.1:9080",
                "LIKEWISE_GOSSIP_SERVICE_PORT_GOSSIP", "9080",
                "LIKEWISE_GOSSIP_PORT_9080_TCP_ADDR", "10.0.0.1",
                "PATH", "/bin");
        assertThat(NodeConfig.parse(REQUIRED, harmless).effective())
                .isEqualTo(NodeConfig.parse(REQUIRED, Map.of()).effective());
    }

    @Test
    void onlyTestsCanChangeAFixedSetting() throws IOException {
        Path file = Files.writeString(dir.resolve("node.properties"), "step-inputs=7\n");
        Map<String, List<String>> flags = new TreeMap<>(REQUIRED);
        flags.put("step-inputs", List.of("7"));
        NodeConfig config = NodeConfig.parse(REQUIRED, Map.of());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.parse(flags, Map.of()))
                .withMessageStartingWith("setting 'step-inputs' in --step-inputs is not known");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.parse(REQUIRED, Map.of("LIKEWISE_STEP_INPUTS", "7")))
                .withMessageContaining("LIKEWISE_STEP_INPUTS: names no setting");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config.with("config", file.toString()))
                .withMessageStartingWith("setting 'step-inputs' in " + file + " is not known");
        assertThat(config.effective()).doesNotContainKey("step-inputs");
        assertThat(config.with("step-inputs", "7").settings().engine().stepInputs())
                .isEqualTo(7);
    }

    @Test
    void adminAddressMayBeAUrl() {
        NodeConfig config = NodeConfig.parse(REQUIRED, Map.of("LIKEWISE_ADMIN", "http://127.0.0.1:7081"));

        assertThat(config.api().ports().admin().getPort()).isEqualTo(7081);
    }

    @Test
    void insecureAllowsNonLoopbackAddresses() {
        NodeConfig config =
                NodeConfig.of("c", "eu", "eu-1", dir).with("insecure", "true").with("http", "0.0.0.0:8080");

        assertThat(config.api().ports().http().getAddress().isAnyLocalAddress()).isTrue();
    }

    @Test
    void keySetRequiresAnAudience() {
        Map<String, List<String>> flags = new TreeMap<>(REQUIRED);
        flags.put("auth", List.of("jwt"));
        flags.put("jwt-jwks-file", List.of("k"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.parse(flags, Map.of()))
                .withMessageStartingWith("jwt-jwks-file: k (expected: with jwt-audience");
        flags.put("jwt-audience", List.of("likes"));
        assertThat(NodeConfig.parse(flags, Map.of())
                        .api()
                        .auth()
                        .jwtSettings()
                        .claims()
                        .audiences())
                .containsExactly("likes");
    }

    @Test
    void issuerAndAudienceEnableJwtAndDiscovery() {
        NodeConfig config = NodeConfig.of("c", "eu", "eu-1", dir)
                .with(Map.of("jwt-issuer", "https://id.example", "jwt-audience", "likes"));

        assertThat(config.effective()).containsEntry("auth", "jwt").containsEntry("rate-user", "20");
        assertThat(config.api().auth().jwtSettings().cacheFile()).contains(dir.resolve("provider-keys"));
        assertThat(Stream.of(
                                config,
                                config.with("jwt-secret-file", "s"),
                                config.with("jwt-jwks-url", "https://id.example/keys"),
                                config.with("jwt-jwks-file", "k"),
                                config.with(Map.of("jwt-secret-file", "s", "jwt-jwks-url", "disabled")))
                        .map(one ->
                                one.api().auth().jwtSettings().providerSetting().orElse("")))
                .containsExactly("jwt-issuer", "jwt-issuer", "jwt-jwks-url", "", "");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config.with("jwt-issuer", "id.example"))
                .withMessageStartingWith("jwt-issuer: id.example (expected: a URL that begins with https://");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        config.with("jwt-jwks-url", "https://id.example/keys").with("jwt-issuer"))
                .withMessageStartingWith("jwt-jwks-url: https://id.example/keys (expected: with jwt-issuer");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config.with("auth", "none"))
                .withMessage("auth: none (expected: jwt, because jwt-audience is set)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config.with(Map.of("private-reads", "true", "jwt-allow-anonymous", "true")))
                .withMessageStartingWith("jwt-allow-anonymous: true (expected: false, because private-reads");
    }

    @Test
    void providerKeysNeedTlsExceptInsideAPrivateNetwork() {
        NodeConfig config = NodeConfig.of("c", "eu", "eu-1", dir)
                .with(Map.of("jwt-issuer", "http://localhost:8180/realms/shop", "jwt-audience", "likes"));

        for (String setting : List.of("jwt-issuer", "jwt-jwks-url")) {
            for (String host :
                    List.of("keycloak:8080", "id.auth.svc", "id.auth.svc.cluster.local", "10.1.2.3", "[fd00::1]")) {
                assertThat(config.with(setting, "http://" + host).effective()).containsEntry(setting, "http://" + host);
            }
            for (String url : List.of(
                    "http://id.example",
                    "http://127.0.0.1.example",
                    "http://localhost.example",
                    "http://id.svc.example",
                    "http://172.32.0.1",
                    "http://134744072",
                    "http://[2001:db8::1]")) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> config.with(setting, url))
                        .withMessageStartingWith(setting + ": " + url + " (expected: an https URL, because");
                assertThat(config.with(Map.of(setting, url, "insecure", "true")).effective())
                        .containsEntry(setting, url);
            }
        }
    }

    @Test
    void trustedProxiesNeedAuthenticationOrInsecure() {
        NodeConfig none = NodeConfig.of("c", "eu", "eu-1", dir);

        List<BiConsumer<String, String>> unauthenticated =
                List.of(none::with, none.with("auth", "none,visitor")::with, GatewayConfig.of("eu")::with);
        for (BiConsumer<String, String> open : unauthenticated) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> open.accept("trusted-proxies", "127.0.0.1"))
                    .withMessageStartingWith(
                            "trusted-proxies: 127.0.0.1 (expected: with auth jwt, auth visitor or --insecure");
        }
        for (NodeConfig allowed : List.of(none.with("insecure", "true"), none.with("auth", "visitor"))) {
            assertThat(allowed.with("trusted-proxies", "127.0.0.1").effective())
                    .containsEntry("trusted-proxies", "127.0.0.1");
        }
    }

    @Test
    void authenticationAllowsNonLoopbackAddresses() {
        Map<String, List<String>> flags = new TreeMap<>(REQUIRED);
        flags.put("auth", List.of("jwt"));
        flags.put("jwt-secret-file", List.of("s"));
        flags.put("http", List.of("0.0.0.0:8080"));
        flags.put("admin", List.of("0.0.0.0:7080"));
        flags.put("admin-credentials-file", List.of("t"));
        NodeConfig config = NodeConfig.parse(flags, Map.of());

        assertThat(config.api().ports().http().getAddress().isAnyLocalAddress()).isTrue();
        assertThat(config.effective())
                .containsEntry("jwt-secret-file", "s")
                .containsEntry("admin-credentials-file", "t");
        flags.put("gossip", List.of("0.0.0.0:9080"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.parse(flags, Map.of()))
                .withMessageStartingWith("gossip: ");
    }

    @Test
    void privateReadsRejectModesThatGiveAnyoneAnIdentity() throws IOException {
        Path file = Files.writeString(dir.resolve("jwt.properties"), "auth=jwt\njwt-secret-file=secret");
        NodeConfig none = NodeConfig.of("c", "eu", "eu-1", dir);
        NodeConfig jwt = none.with("config", file.toString());

        assertThat(jwt.with("private-reads", "true").api().auth().privateReads())
                .isTrue();
        for (NodeConfig open : List.of(none, none.with("auth", "visitor"), jwt.with("auth", "jwt,visitor"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> open.with("private-reads", "true"))
                    .withMessageContaining("expected: jwt alone, because private-reads is set");
        }
    }

    @Test
    void visitorKeyFileIsRequiredOnlyWithPeers() {
        NodeConfig blog =
                NodeConfig.of("c", "eu", "eu-1", dir).with("auth", "visitor").with("http", "0.0.0.0:8080");

        assertThat(blog.api().rates().visitorsPerHour()).isPositive();
        assertThat(blog.api().rates().userPerSecond()).isPositive();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> blog.with("peer", "127.0.0.1:9081"))
                .withMessageContaining("visitor-key-file")
                .withMessageContaining("openssl rand");
        assertThat(blog.with("visitor-key-file", "k")
                        .with("peer", "127.0.0.1:9081")
                        .peers())
                .hasSize(1);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> blog.with("auth", "none,visitor"))
                .withMessageStartingWith("http: ");
    }

    @Test
    void authNoneDisablesRateLimitsByDefault() {
        Map<String, List<String>> flags = new TreeMap<>(REQUIRED);
        NodeConfig none = NodeConfig.parse(flags, Map.of());
        assertThat(none.api().rates().userPerSecond()).isZero();
        assertThat(none.api().rates().addressPerSecond()).isZero();
        NodeConfig asked = NodeConfig.parse(flags, Map.of("LIKEWISE_RATE_USER", "7"));
        assertThat(asked.api().rates().userPerSecond()).isEqualTo(7);
        assertThat(asked.api().rates().addressPerSecond()).isZero();

        flags.put("auth", List.of("jwt"));
        flags.put("jwt-secret-file", List.of("k"));
        NodeConfig jwt = NodeConfig.parse(flags, Map.of());
        assertThat(jwt.api().rates().userPerSecond()).isEqualTo(20);
        assertThat(jwt.api().rates().addressPerSecond()).isEqualTo(200);
    }

    @Test
    void strictAcksBypassAHungRelayBeforeTheirTimeout() {
        NodeConfig config = NodeConfig.of("c", "eu", "eu-1", dir).with("acks-timeout", "1s");

        assertThat(config.replica().relayGraceMillis()).isEqualTo(2_000);
        assertThat(config.with("acks", "two-regions").replica().relayGraceMillis())
                .isEqualTo(500);
    }

    @Test
    void effectiveSettingsRoundTrip() {
        NodeConfig config = NodeConfig.of("c", "eu", "eu-1", dir)
                .with("peer", "a:1", "b:2")
                .with("acks-timeout", "250ms")
                .with("memory-budget", "1MiB");
        Map<String, List<String>> again = new TreeMap<>();
        config.effective().forEach((name, value) -> {
            if (!value.isEmpty()) {
                again.put(name, List.of(value));
            }
        });

        assertThat(config.effective())
                .containsEntry("peer", "a:1,b:2")
                .containsEntry("acks-timeout", "250ms")
                .containsEntry("memory-budget", "1MiB")
                .containsEntry("advertise-http", "");
        assertThat(NodeConfig.parse(again, Map.of()).effective()).isEqualTo(config.effective());
        assertThat(config.with("peer").peers()).isEmpty();
    }

    /** Otherwise the node could close a connection just as a request arrives, and the proxy would respond with 502. */
    @Test
    void aNodeKeepsIdleConnectionsForLongerThanProxiesDo() {
        long longestBalancerTimeout = Duration.ofMinutes(10).toMillis();
        NodeConfig config = NodeConfig.of("c", "us", "us-1", Path.of("d"));
        assertThat(config.api().timeouts().idleMillis()).isGreaterThan(longestBalancerTimeout);
        assertThat(config.with("http-idle-timeout", "20min").api().timeouts().idleMillis())
                .isEqualTo(1_200_000);
    }

    @Test
    void newPostLimitsAreEnabledWithTheAddressLimit() {
        NodeConfig open = NodeConfig.of("c", "us", "us-1", Path.of("data"));

        assertThat(open.api().rates().newPosts().isOn()).isFalse();
        assertThat(open.with("auth", "visitor")
                        .with("rate-address", "0")
                        .api()
                        .rates()
                        .newPosts()
                        .isOn())
                .isFalse();
        assertThat(List.of(open.with("auth", "visitor"), open.with("rate-address", "5")))
                .map(config -> config.api().rates().newPosts())
                .containsOnly(new NewPostSettings(Optional.empty(), 60));
    }

    @Test
    void invalidNewPostPatternIsRejected() {
        assertThatThrownBy(
                        () -> NodeConfig.of("c", "us", "us-1", Path.of("data")).with("new-post-pattern", "(a"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("new-post-pattern: (a (expected: a regular expression in RE2 syntax; missing closing ))");
    }

    @ParameterizedTest
    @CsvSource({
        "read-threads, 0, 1 to 256",
        "body-bytes-max, 1, a size from 256 to 64MiB",
        "http-idle-timeout, 1ms, a duration from 10ms to 1h"
    })
    void apiSettingsAreCheckedAgainstTheirDeclaredRanges(String name, String value, String expected) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.parse(REQUIRED, Map.of()).with(name, value))
                .withMessage(name + ": '" + value + "' in --" + name + " (expected: " + expected + ")");
    }

    @Test
    void burstsAndWiderLimitsFollowFromTheRates() {
        ApiSettings api =
                NodeConfig.of("c", "eu", "eu-1", dir).with("auth", "visitor").api();

        assertThat(api.rates().userBurst()).isEqualTo(40);
        assertThat(api.rates().addressBurst()).isEqualTo(400);
        assertThat(api.rates().visitorsBurst()).isEqualTo(300);
        assertThat(api.rates().newPosts().addressBurst()).isEqualTo(1_000);
        assertThat(api.rates().newPosts().totalPerMinute()).isEqualTo(6_000);
        assertThat(api.comments().addressPerMinute()).isEqualTo(120);
    }
}
