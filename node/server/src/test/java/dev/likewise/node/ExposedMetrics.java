package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.prometheus.Scrape;
import dev.likewise.node.security.TestAuthority;
import java.nio.file.Path;

/** Provides a scrape of a two-node cluster that has done enough work to export every metric. */
public final class ExposedMetrics {
    /** Shared by all tests, because generating certificates takes seconds. */
    private static Scrape exposed;

    private ExposedMetrics() {}

    /** Enables gossip TLS. The settings are passed in a file because each would be rejected on its own. */
    public static NodeConfig withGossipTls(NodeConfig config, TestAuthority authority, Path dir) {
        return withGossipTls(config, authority, authority.issue("spiffe://test/" + config.region()), dir);
    }

    public static NodeConfig withGossipTls(
            NodeConfig config, TestAuthority authority, TestAuthority.Issued own, Path dir) {
        String settings = "gossip-tls-cert-file=%s\ngossip-tls-key-file=%s\ngossip-tls-ca-file=%s\n"
                .formatted(
                        TestAuthority.write(dir.resolve(config.region() + ".pem"), own.certificate()),
                        TestAuthority.write(dir.resolve(config.region() + ".key"), own.key()),
                        TestAuthority.write(dir.resolve("authority.pem"), authority.certificate()));
        return config.with(
                "config",
                TestAuthority.write(dir.resolve(config.region() + ".properties"), settings)
                        .toString());
    }

    /** Returns a scrape of one node. Only its names and labels are meaningful, not its values. */
    public static synchronized Scrape in(Path dir) throws Exception {
        if (exposed == null) {
            exposed = scrape(dir);
        }
        return exposed;
    }

    private static Scrape scrape(Path dir) throws Exception {
        TestAuthority authority = new TestAuthority("authority");
        try (MeasuredCluster cluster = new MeasuredCluster(
                dir, config -> withGossipTls(config, authority, dir).with("backup-age-limit", "36h"))) {
            cluster.tap(cluster.us, "POST", "p", "u");
            // A timer appears only after its first observation, which this scrape provides.
            MeasuredCluster.scrape(cluster.us);
            MeasuredCluster.awaitIn(
                    cluster.us,
                    scrape -> assertThat(scrape.names())
                            .contains("likewise_link_round_trip_seconds", "likewise_sync_duration_seconds_count"));
            return MeasuredCluster.scrape(cluster.us);
        }
    }
}
