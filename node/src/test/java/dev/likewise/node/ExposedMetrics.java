package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.api.Backups.BackupName;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.prometheus.Scrape;
import dev.likewise.node.security.TestAuthority;
import java.nio.file.Path;

/** What two nodes show that have done a little of everything. */
final class ExposedMetrics {
    /** Made once for all tests: certificates take seconds. */
    private static Scrape exposed;

    private ExposedMetrics() {}

    /** With links that need certificates. Settings that hang together come in a file, as each alone would be refused. */
    static NodeConfig certified(NodeConfig config, TestAuthority authority, Path dir) {
        return certified(config, authority, authority.issue("spiffe://test/" + config.region()), dir);
    }

    static NodeConfig certified(NodeConfig config, TestAuthority authority, TestAuthority.Issued own, Path dir) {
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

    /** A scrape of one of them, for names and labels; the values are of no use. */
    static synchronized Scrape in(Path dir) throws Exception {
        if (exposed == null) {
            exposed = scrape(dir);
        }
        return exposed;
    }

    private static Scrape scrape(Path dir) throws Exception {
        TestAuthority authority = new TestAuthority("authority");
        try (MeasuredCluster cluster = new MeasuredCluster(dir, config -> certified(config, authority, dir))) {
            cluster.tap(cluster.us, "POST", "p", "u");
            cluster.us
                    .backups()
                    .backUp(new BackupName("any"))
                    .toCompletableFuture()
                    .join();
            // Timers are there from the first thing that they measure on: an answer to a scrape is one.
            MeasuredCluster.scrape(cluster.us);
            MeasuredCluster.awaitIn(
                    cluster.us,
                    scrape -> assertThat(scrape.names())
                            .contains("likewise_link_round_trip_seconds", "likewise_sync_duration_seconds_count"));
            return MeasuredCluster.scrape(cluster.us);
        }
    }
}
