package dev.likewise.node.ops.metrics;

import dev.likewise.node.ExposedMetrics;
import dev.likewise.node.TestCells;
import dev.likewise.node.prometheus.Scrape;
import dev.likewise.testkit.GeneratedDocs;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates the tables of {@code docs/reference/metrics.md} from what a node and a gateway export. */
class MetricsReferenceTest {
    private static final String PAGE = "reference/metrics.md";

    @TempDir
    Path dir;

    @Test
    void nodeMetricsAreCurrent() throws Exception {
        GeneratedDocs.assertSection(PAGE, "a node's metrics", table(ExposedMetrics.in(dir), "likewise_"));
    }

    @Test
    void gatewayMetricsAreCurrent() throws Exception {
        try (TestCells cells = new TestCells(dir)) {
            cells.cell("a", "us");
            Scrape scrape = Scrape.of(cells.gateway("us").adminAddress());

            GeneratedDocs.assertSection(PAGE, "a gateway's metrics", table(scrape, "likewise_gateway_"));
        }
    }

    private static String table(Scrape scrape, String prefix) {
        return scrape.types().keySet().stream()
                .filter(name -> name.startsWith(prefix) && !isMaximumOfHistogram(scrape, name))
                .sorted()
                .map(name -> row(scrape, name))
                .collect(Collectors.joining("\n", "| Metric and labels | Type | Description |\n|---|---|---|\n", ""));
    }

    /** These gauges repeat the help text of their histogram, so the page explains them once. */
    private static boolean isMaximumOfHistogram(Scrape scrape, String name) {
        return name.endsWith("_max") && "histogram".equals(scrape.types().get(name.replaceFirst("_max$", "")));
    }

    private static String row(Scrape scrape, String name) {
        String labels = String.join(",", scrape.labels(name));
        return "| `%s`%s | %s | %s |"
                .formatted(
                        name,
                        labels.isEmpty() ? "" : "<br>`{" + labels + "}`",
                        scrape.types().get(name),
                        scrape.helps().get(name).trim());
    }
}
