package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.api.Backups.BackupName;
import dev.likewise.node.prometheus.Scrape;
import dev.likewise.node.security.CapturedLog;
import dev.likewise.node.security.TestAuthority;
import dev.likewise.node.work.Supervisor;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What ends or fails without harm at first is told: in metrics, in the status, and in the log once a day. */
@Slow
class WarningsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String FIRST = "the first warning";
    private static final String SECOND = "the second warning";

    @TempDir
    Path dir;

    @Test
    void aCertificateOfLinksThatEndsTomorrowIsToldToday() {
        TestAuthority authority = new TestAuthority("authority");
        TestAuthority.Issued own = authority.issueEnding("spiffe://test/us");
        try (CapturedLog log = new CapturedLog();
                TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.start(
                    ExposedMetrics.certified(cluster.config("us").with("found", "true"), authority, own, dir));

            Scrape scrape = Scrape.of(us.adminAddress());
            assertThat(scrape.sum("likewise_certificate_remaining_seconds", "setting", "gossip-tls-cert-file"))
                    .isBetween(80_000.0, 86_400.0);
            assertThat(scrape.sum("likewise_certificate_lifetime_seconds", "setting", "gossip-tls-cert-file"))
                    .isEqualTo(864_000);
            assertThat(us.view().warnings())
                    .singleElement()
                    .asString()
                    .startsWith("gossip-tls-cert-file: the certificate in " + dir.resolve("us.pem")
                            + " ends in 0 days, at ");
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(us.view().health().headline())
                            .isEqualTo("the certificate of us/us-1 in gossip-tls-cert-file expires in 23 h"));
            await().atMost(LIMIT).until(() -> log.holds("us.pem ends in 0 days"));
        }
    }

    private String write(String name, String text) {
        return TestAuthority.write(dir.resolve(name), text).toString();
    }

    @Test
    void keysThatCannotBeReadAgainAreToldAsLongAsThatIsSo() {
        String secret = write("secret", "a secret of thirty-two bytes or more");
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.start(cluster.config("us")
                    .with("found", "true")
                    .with("config", write("us.properties", "auth=jwt\njwt-secret-file=" + secret)));
            assertThat(us.view().warnings()).isEmpty();
            assertThat(Scrape.of(us.adminAddress()).sum("likewise_unusable_files"))
                    .isZero();

            write("secret", "short");
            await().atMost(LIMIT).until(() -> !us.view().warnings().isEmpty());
            assertThat(us.view().warnings().get(0))
                    .startsWith("jwt-secret-file: ")
                    .contains("holds 5 bytes");
            assertThat(Scrape.of(us.adminAddress()).sum("likewise_unusable_files"))
                    .isEqualTo(1);

            write("secret", "another secret of thirty-two bytes or more");
            await().atMost(LIMIT).until(() -> us.view().warnings().isEmpty());
        }
    }

    @Test
    void howOldTheNewestBackupIsOutlivesTheNode() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.found("us");
            assertThat(Scrape.of(us.adminAddress()).names()).doesNotContain("likewise_backup_age_seconds");
            Instant at = us.backups()
                    .backUp(new BackupName("monday"))
                    .toCompletableFuture()
                    .get(LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .at();
            requireAge(us, at);
            cluster.stop("us");

            requireAge(cluster.start(cluster.config("us")), at);
        }
    }

    private static void requireAge(Node node, Instant at) {
        double most = Duration.between(at, Instant.now()).toMillis() / 1_000.0 + LIMIT.toSeconds();
        assertThat(Scrape.of(node.adminAddress()).names()).contains("likewise_backup_age_seconds");
        assertThat(Scrape.of(node.adminAddress()).sum("likewise_backup_age_seconds"))
                .isBetween(0.0, most);
    }

    @Test
    void whatWasSaidIsSaidAgainADayLaterAndNotBefore() {
        MovedClock clock = new MovedClock();
        try (CapturedLog log = new CapturedLog();
                Warnings warnings = new Warnings(Optional::empty, null, List::of, clock, new Supervisor())) {
            warnings.log(List.of(FIRST));
            clock.now = clock.now.plus(Duration.ofHours(23));
            warnings.log(List.of(FIRST, SECOND));
            assertThat(log.lines()).filteredOn(line -> line.contains(FIRST)).hasSize(1);
            assertThat(log.holds("WARN dev.likewise.node.Warnings " + SECOND)).isTrue();

            clock.now = clock.now.plus(Duration.ofHours(1));
            warnings.log(List.of(FIRST, SECOND));
            assertThat(log.lines()).filteredOn(line -> line.contains(FIRST)).hasSize(2);
            assertThat(log.lines()).filteredOn(line -> line.contains(SECOND)).hasSize(1);
        }
    }

    private static final class MovedClock extends Clock {
        private Instant now = Instant.parse("2026-01-01T00:00:00Z");

        @Override
        public Instant instant() {
            return now;
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            throw new UnsupportedOperationException();
        }
    }
}
