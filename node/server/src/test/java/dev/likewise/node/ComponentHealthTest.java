package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.telemetry.Health;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.Machine;
import dev.likewise.node.telemetry.MetricSamples;
import dev.likewise.node.telemetry.MetricSamples.MetricSample;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gives made-up metrics to the components of a real node, so that a component that the node omits fails too. */
@Slow
class ComponentHealthTest {
    private static NodeInstance node;

    private final MetricSamples samples = new MetricSamples();

    @BeforeAll
    static void start(@TempDir Path dir) {
        NodeConfig config = NodeConfig.of("test", "us", "us-1", dir);
        for (String port : List.of("http", "admin", "gossip")) {
            config = config.with(port, "127.0.0.1:0");
        }
        node = NodeInstance.start(TestCluster.foundIfFirst(config), Optional.empty());
        Awaitility.await().until(() -> node.view.notReady().isEmpty());
        node.health.close();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private List<HealthIssue> issues() {
        Machine machine = new Machine("us/us-1", "url", new Step("where", "start"));
        HealthCheck check = new HealthCheck(machine, node.config.data(), samples, Instant.EPOCH);
        node.monitored.checkHealth(check);
        return check.issues();
    }

    /** Parses {@code name label=value number; …}, replacing {@code ?} with the given number. */
    private static List<MetricSample> metrics(String lines, String number) {
        return Stream.of(lines.replace("?", number).split("; "))
                .map(line -> line.split("[ =]"))
                .map(words -> new MetricSample(
                        "likewise" + words[0],
                        IntStream.range(0, words.length / 2 - 1)
                                .boxed()
                                .collect(Collectors.toMap(i -> words[2 * i + 1], i -> words[2 * i + 2])),
                        Double.parseDouble(words[words.length - 1])))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            _disk_free_min_bytes 2048; _disk_free_bytes ? | 2048 | 1536 | the disk of us/us-1 has 1.5 KiB left
            _backup_age_limit_seconds 172800; _backup_age_seconds ? | 172800 | 260000 | us/us-1 has not been backed up for 3 days
            _backup_age_limit_seconds 60; _backup_age_seconds ? | 60 | Infinity | not been backed up for an unknown time
            _count_drift_posts ? | 0 | 2 | (posts: 2)
            _count_repairs_total ? | 0 | 1 | has repaired counts
            _digest_mismatches_total ? | 0 | 1 | have different likes
            _audit_interval_seconds 40; _audit_pass_seconds 60; _audit_age_seconds ? | 200 | 300 | not completed a full audit for 5 min
            _anti_entropy_interval_seconds 100; _anti_entropy_pass_seconds 200; _anti_entropy_age_seconds ? | 900 | 960 | with a peer for 16 min
            _anti_entropy_interval_seconds 1; _anti_entropy_pass_seconds 0; _anti_entropy_age_seconds ? | 600 | 660 | with a peer for 11 min
            _split_idle_seconds ? | 600 | 660 | has made no progress for 11 min
            _clock_offset_seconds peer=eu/eu-1 ? | 0.25 | -0.3 | and eu/eu-1 differ by 0.3 s
            _clock_offset_seconds peer=eu/eu-1 0.4; _link_round_trip_seconds peer=eu/eu-1 ? | 0.8 | 0.1 | differ by 0.4 s
            _view_staleness_seconds region=eu ? | 10 | 11 | up to date with eu for 11 s
            _log_limit_bytes 10; _log_bytes 10; _replication_lag_seconds ? | 300 | 301 | near their size limit
            _shed_total reason=rate 999; _shed_total reason=writes ? | 60 | 180 | shedding 3 requests per second: writes
            _budget_rejections_total resource=connections cause=limit ? | 0 | 1 | exhausted its budget for connections
            _budget_rejections_total resource=body_bytes cause=share ? | 0 | 1 | exceeds its share of body_bytes
            _tokens_rejected_total reason=expired 99; _tokens_rejected_total reason=key ? | 4 | 5 | an unknown key
            _forwards_total outcome=responded 75; _forwards_total outcome=full ? | 19 | 25 | forwards requests to a slow sibling
            :taps outcome=good 0; :taps outcome=failed ? | 19 | 20 | an error to 100% of its taps
            :reads outcome=good ?; :reads outcome=failed 20 | 99980 | 9980 | an error to 0.2% of its reads
            :taps outcome=good 0; :taps outcome=slow ? | 19 | 20 | slowly to 100% of its taps
            :reads outcome=good ?; :reads outcome=slow 20 | 99980 | 9980 | slowly to 0.2% of its reads
            _shard_writes_total shard=0 ?; _shard_writes_total shard=1 300; _shard_writes_total shard=2 9000 | 0 | 1 | shard 2
            _shard_writes_total shard=0 300; _shard_writes_total shard=1 300; _shard_writes_total shard=2 ? | 900 | 901 | shard 2
            """)
    void metricRaisesAnIssueOnlyBeyondItsThreshold(String lines, String within, String beyond, String words) {
        samples.add(0, List.of());
        samples.add(1, metrics(lines, within));
        assertThat(issues()).isEmpty();

        samples.add(2, metrics(lines, beyond));
        assertThat(issues()).singleElement().satisfies(issue -> {
            assertThat(issue.summary()).contains(words);
        });
    }

    @Test
    void errorsAreCriticalAndLatencyIsASeparateWarning() {
        samples.add(0, List.of());
        samples.add(1, metrics(":taps outcome=good 20; :taps outcome=slow 50; :taps outcome=failed ?", "30"));

        assertThat(issues())
                .extracting(HealthIssue::level, HealthIssue::summary)
                .containsExactly(
                        tuple(Health.Level.CRITICAL, "us/us-1 responds with an error to 30% of its taps"),
                        tuple(Health.Level.WARNING, "us/us-1 responds slowly to 50% of its taps"));
    }

    @Test
    void ratesCoverOnlyTheLastMinute() {
        List<MetricSample> rejected = metrics("_tokens_rejected_total reason=key ?", "500");
        samples.add(0, List.of());
        samples.add(2_000, rejected);
        samples.add(61_000, rejected);

        assertThat(issues()).isEmpty();
    }

    @Test
    void repairIsReportedForFifteenMinutes() {
        List<MetricSample> repaired = metrics("_count_repairs_total ?", "1");
        for (int minute = 0; minute <= 15; minute++) {
            samples.add(minute * 60_000L, repaired);
            assertThat(issues()).hasSize(minute < 15 ? 1 : 0);
        }
    }
}
