package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.prometheus.Promtool;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the Compose deployment is consistent and uses only settings that a node recognizes. */
@Slow
class DeploymentTest {
    private static final Path DOCKER = Repository.ROOT.resolve("docker");
    private static final Set<String> SETTINGS =
            NodeConfig.of("c", "r", "n", Path.of("d")).effective().keySet();
    private static final Set<String> MADE_BY_SECRETS = Set.of(
            "jwt.secret",
            "metrics.token",
            "gateway.token",
            "admin.credentials",
            "kafka.properties",
            "authority.pem",
            "us.pem",
            "us.key",
            "eu.pem",
            "eu.key",
            "ap.pem",
            "ap.key");
    private static final List<String> NODES = List.of("us-1", "us-2", "eu-1", "eu-2", "ap-1", "ap-2");

    @TempDir
    Path dir;

    /** Returns all documents of a file, with anchors and merge keys resolved as far as Compose resolves them. */
    private static List<JsonNode> documents(String file) throws IOException {
        YAMLMapper yaml = new YAMLMapper();
        try (var documents = yaml.readerFor(JsonNode.class)
                .<JsonNode>readValues(
                        new YAMLFactory().createParser(DOCKER.resolve(file).toFile()))) {
            return documents.readAll();
        }
    }

    private static List<String> texts(JsonNode list) {
        List<String> texts = new ArrayList<>();
        list.forEach(one -> texts.add(one.asText()));
        return texts;
    }

    /** Checks the names of the settings in the arguments and the environment. */
    private static void requireKnown(JsonNode arguments, Iterable<String> environment) {
        for (String argument : texts(arguments)) {
            if (argument.startsWith("--")) {
                assertThat(SETTINGS).contains(argument.substring(2).split("=", 2)[0]);
            }
        }
        for (String variable : environment) {
            assertThat(variable).startsWith("LIKEWISE_");
            assertThat(SETTINGS)
                    .contains(variable.substring("LIKEWISE_".length())
                            .toLowerCase(Locale.ROOT)
                            .replace('_', '-'));
        }
    }

    @Test
    void composeMountsExistingFilesAndUsesKnownSettings() throws IOException {
        JsonNode compose = documents("compose.yaml").get(0);
        requireKnown(compose.at("/x-node/command"), compose.path("x-environment")::fieldNames);
        Set<String> networks = new HashSet<>();
        compose.path("networks").fieldNames().forEachRemaining(networks::add);
        Set<String> secrets = new HashSet<>();
        compose.path("secrets").fieldNames().forEachRemaining(secrets::add);
        for (JsonNode secret : compose.path("secrets")) {
            assertThat(secret.path("file").asText()).startsWith("secrets/");
            assertThat(MADE_BY_SECRETS).contains(secret.path("file").asText().substring("secrets/".length()));
        }
        for (JsonNode service : compose.path("services")) {
            for (String volume : texts(service.path("volumes"))) {
                String from = volume.split(":", 2)[0];
                if (from.startsWith("./")) {
                    assertThat(DOCKER.resolve(from)).exists();
                } else if (from.contains("/target/")) {
                    assertThat(DOCKER.resolve(from.replaceFirst("target/.*", "pom.xml")))
                            .exists();
                } else {
                    assertThat(compose.path("volumes").has(from)).as(volume).isTrue();
                }
            }
            for (JsonNode secret : service.path("secrets")) {
                assertThat(secrets)
                        .contains(
                                secret.isTextual()
                                        ? secret.asText()
                                        : secret.path("source").asText());
            }
            if (service.path("networks").isArray()) {
                assertThat(networks).containsAll(texts(service.path("networks")));
            } else {
                service.path("networks")
                        .fieldNames()
                        .forEachRemaining(network -> assertThat(networks).contains(network));
            }
        }
        assertThat(DOCKER.resolve(compose.at("/x-balancer/volumes/0").asText().split(":")[0]))
                .exists();
    }

    @Test
    void composeHasTwoNodesBehindTheBalancerOfEachRegion() throws IOException {
        JsonNode compose = documents("compose.yaml").get(0);
        assertThat(NODES.stream()
                        .map(node ->
                                compose.at("/services/" + node + "/volumes/0").asText()))
                .allMatch(volume -> volume.endsWith(":/data"))
                .doesNotHaveDuplicates();
        assertThat(compose.findValues("ports").stream()
                        .flatMap(ports -> texts(ports).stream())
                        .map(port -> port.split(":")[1]))
                .doesNotHaveDuplicates();
        for (String node : NODES) {
            String region = node.split("-")[0];
            JsonNode service = compose.at("/services/" + node);
            JsonNode balancer = compose.at("/services/" + region);
            JsonNode environment = service.path("environment");
            assertThat(environment.path("LIKEWISE_REGION").asText()).isEqualTo(region);
            assertThat(environment.path("LIKEWISE_NAME").asText()).isEqualTo(node);
            assertThat(environment.path("LIKEWISE_ADVERTISE_GOSSIP").asText()).isEqualTo(node + ":9080");
            assertThat(texts(service.path("networks"))).containsExactly(region, "wan");
            assertThat(compose.at("/x-environment/LIKEWISE_PEER").asText().split(","))
                    .contains(node + ":9080");
            assertThat(service.findValuesAsText("source")).containsExactly(region + "-certificate", region + "-key");
            assertThat(balancer.at("/environment/REGION").asText()).isEqualTo(region);
            assertThat(environment.required("LIKEWISE_TRUSTED_PROXIES"))
                    .isEqualTo(balancer.at("/networks/" + region + "/ipv4_address"));
            assertThat(environment.path("LIKEWISE_ADVERTISE_HTTP").asText())
                    .isEqualTo("http://" + balancer.at("/ports/0").asText().replaceFirst(":8080$", ""));
            List<String> own = new ArrayList<>();
            environment.fieldNames().forEachRemaining(own::add);
            own.remove("<<");
            requireKnown(service.path("command"), own);
        }
    }

    @Test
    void gatewayStartsWithTheEnvironmentOfTheImage() throws IOException {
        Map<String, String> environment = Pattern.compile("(LIKEWISE_\\w+)=(\\S+)")
                .matcher(Files.readString(DOCKER.resolve("Dockerfile")))
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2)));

        GatewayConfig config = GatewayConfig.parse(Map.of("region", List.of("us"), "insecure", List.of()), environment);

        assertThat(config.effective()).containsEntry("http", "0.0.0.0:8080");
    }

    @Test
    void prometheusScrapesEveryNodeAndIsNotPartitionedWithIt() throws Exception {
        JsonNode compose = documents("compose.yaml").get(0);
        JsonNode config = documents("prometheus/prometheus.yml").get(0);
        List<String> networks = texts(compose.at("/services/prometheus/networks"));

        assertThat(networks).contains("us", "eu", "ap").doesNotContain("wan");
        assertThat(texts(config.at("/scrape_configs/0/static_configs/0/targets")))
                .isEqualTo(NODES.stream().map(node -> node + ":7080").toList());
        assertThat(config.at("/scrape_configs/0/authorization/credentials_file").asText())
                .isEqualTo("/run/secrets/metrics");
        assertThat(texts(compose.at("/services/prometheus/secrets"))).containsExactly("metrics");
        assertThat(texts(config.path("rule_files"))).containsExactly("rules/*.yml");
        assertThat(DOCKER.resolve("prometheus/rules/likewise.yml")).exists();
        assertThat(texts(compose.at("/services/prometheus/volumes"))).contains("./prometheus:/etc/prometheus:ro");
        assertThat(new Promtool()
                        .errors(
                                dir,
                                "",
                                "check",
                                "config",
                                "--syntax-only",
                                DOCKER.resolve("prometheus/prometheus.yml")
                                        .toAbsolutePath()
                                        .toString()))
                .isEmpty();
    }
}
