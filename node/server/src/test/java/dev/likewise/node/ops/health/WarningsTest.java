package dev.likewise.node.ops.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.ExposedMetrics;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.prometheus.Scrape;
import dev.likewise.node.security.CapturedLog;
import dev.likewise.node.security.TestAuthority;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that problems which do no immediate harm appear in the metrics, the status and the log. */
@Slow
class WarningsTest {

    @TempDir
    Path dir;

    @Test
    void gossipCertificateThatExpiresTomorrowIsReported() {
        TestAuthority authority = new TestAuthority("authority");
        TestAuthority.Issued own = authority.issueEnding("spiffe://test/us");
        try (CapturedLog log = new CapturedLog();
                TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap(ExposedMetrics.withGossipTls(cluster.config("us"), authority, own, dir));

            Scrape scrape = Scrape.of(us.adminAddress());
            assertThat(scrape.sum("likewise_certificate_remaining_seconds", "setting", "gossip-tls-cert-file"))
                    .isBetween(80_000.0, 86_400.0);
            assertThat(scrape.sum("likewise_certificate_lifetime_seconds", "setting", "gossip-tls-cert-file"))
                    .isEqualTo(864_000);
            assertThat(us.view().warnings())
                    .singleElement()
                    .asString()
                    .startsWith("gossip-tls-cert-file: the certificate in " + dir.resolve("us.pem")
                            + " expires in less than a day, at ");
            await().untilAsserted(() -> assertThat(us.view().health().headline())
                    .isEqualTo("The certificate of us/us-1 in gossip-tls-cert-file expires in 23 h"));
            await().until(() -> log.holds("us.pem expires in less than a day"));
        }
    }

    private String write(String name, String text) {
        return TestAuthority.write(dir.resolve(name), text).toString();
    }

    @Test
    void unusableKeyFileIsReportedUntilItIsFixed() {
        String secret = write("secret", "a secret of thirty-two bytes or more");
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap(
                    cluster.config("us").with("config", write("us.properties", "auth=jwt\njwt-secret-file=" + secret)));
            assertThat(us.view().warnings()).isEmpty();
            assertThat(Scrape.of(us.adminAddress()).sum("likewise_unusable_files"))
                    .isZero();

            write("secret", "short");
            await().until(() -> !us.view().warnings().isEmpty());
            assertThat(us.view().warnings().get(0))
                    .startsWith("jwt-secret-file: ")
                    .contains("holds 5 bytes");
            assertThat(Scrape.of(us.adminAddress()).sum("likewise_unusable_files"))
                    .isEqualTo(1);

            write("secret", "another secret of thirty-two bytes or more");
            await().until(() -> us.view().warnings().isEmpty());
        }
    }

    @Test
    void backupAgeSurvivesARestart() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            assertThat(Scrape.of(us.adminAddress()).names()).doesNotContain("likewise_backup_age_seconds");
            Instant at = TestCluster.backUp(us, dir.resolve("monday")).at();
            requireAge(us, at);
            cluster.stop("us");

            requireAge(cluster.start(cluster.config("us")), at);
        }
    }

    private static void requireAge(Node node, Instant at) {
        double most = Duration.between(at, Instant.now()).toMillis() / 1_000.0 + Waits.TIMEOUT.toSeconds();
        assertThat(Scrape.of(node.adminAddress()).names()).contains("likewise_backup_age_seconds");
        assertThat(Scrape.of(node.adminAddress()).sum("likewise_backup_age_seconds"))
                .isBetween(0.0, most);
    }
}
