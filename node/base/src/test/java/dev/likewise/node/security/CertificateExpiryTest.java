package dev.likewise.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.security.TlsFiles.PemFile;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.Machine;
import dev.likewise.node.telemetry.MetricSamples;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class CertificateExpiryTest {
    private static final Instant BEGUN = Instant.parse("2026-01-01T00:00:00Z");

    private static CertificateValidity ofDays(int days) {
        return new CertificateValidity(
                new PemFile("tls-cert-file", Path.of("us.pem")), BEGUN, BEGUN.plus(Duration.ofDays(days)));
    }

    private static boolean warns(CertificateValidity term, int daysLeft) {
        return term.isExpiring(term.until().minus(Duration.ofDays(daysLeft)));
    }

    @Test
    void oneYearCertificateWarnsThreeWeeksBeforeExpiry() {
        assertThat(warns(ofDays(365), 21)).isFalse();
        assertThat(warns(ofDays(365), 20)).isTrue();
    }

    @Test
    void shortLivedCertificateWarnsOnlyWhenRenewalIsOverdue() {
        assertThat(warns(ofDays(90), 18)).isFalse();
        assertThat(warns(ofDays(90), 17)).isTrue();
        assertThat(warns(ofDays(10), 2)).isFalse();
        assertThat(warns(ofDays(10), 1)).isTrue();
    }

    @Test
    void expiredCertificateIsReportedAsExpired() {
        CertificateValidity term = ofDays(365);
        Machine machine = new Machine("us/us-1", "url", new Step("where", "start"));
        HealthCheck check = new HealthCheck(
                machine, Path.of("data"), new MetricSamples(), term.until().plusSeconds(5));

        term.checkHealth(check);

        assertThat(check.issues())
                .singleElement()
                .satisfies(issue -> assertThat(issue.summary()).endsWith("in tls-cert-file has expired"));
    }

    @Test
    void warningNamesTheFileTheExpiryAndTheRemedy() {
        CertificateValidity term = ofDays(365);

        assertThat(term.expiryWarning(term.until().minus(Duration.ofDays(12))))
                .isEqualTo("tls-cert-file: the certificate in us.pem expires in 12 days, at 2027-01-01T00:00:00Z:"
                        + " replace it; the node reloads it automatically");
        assertThat(term.expiryWarning(term.until().plusSeconds(1)))
                .contains("expired at 2027-01-01T00:00:00Z, and is rejected by others");
    }
}
