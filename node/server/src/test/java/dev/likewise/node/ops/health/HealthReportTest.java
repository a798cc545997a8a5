package dev.likewise.node.ops.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.SharedSettings;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.Machine;
import dev.likewise.node.telemetry.Notice;
import dev.likewise.replication.expect.ExpectedText;
import dev.likewise.testkit.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Health reports and shared settings travel between the releases of a rolling upgrade. */
class HealthReportTest {
    private static final String FILE = "health-report.json";

    private final Map<String, String> defaults = SharedSettings.ofNode(
                    NodeConfig.of("test", "us", "us-1", Path.of("data"))
                            .with(Map.of("relation", "follows"))
                            .settings())
            .values();

    @Test
    void reportEncodesToTheGoldenText() {
        Step step = new Step("where", "start");
        Machine machine = new Machine("us/us-1", "url", step);
        HealthIssue issue = Notice.STARTING.issue("us/us-1", List.of(step));
        HealthReport report = new HealthReport(machine, List.of("eu/eu-1/k3"), List.of(issue), true, defaults);

        new ExpectedText(Path.of("src/test/resources", FILE)).check(report.json() + "\n");
    }

    @Test
    void reportsOfReleasesAreReadAndAgreeWithTheDefaults() throws IOException {
        for (Path release : Releases.all()) {
            HealthReport report =
                    HealthReport.read(Files.readString(release.resolve(FILE))).orElseThrow();

            assertThat(report.issues()).hasSize(1);
            assertThat(defaults).containsAllEntriesOf(report.settings());
        }
    }

    @Test
    void fieldsOfANewerVersionAreSkipped() throws IOException {
        String json = Files.readString(Releases.all().get(0).resolve(FILE));

        assertThat(HealthReport.read(json.replace("{\"machine\":{", "{\"new\":[1],\"machine\":{\"new\":{},")))
                .isPresent()
                .isEqualTo(HealthReport.read(json));
    }
}
