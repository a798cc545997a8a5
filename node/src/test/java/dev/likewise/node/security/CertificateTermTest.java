package dev.likewise.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.security.TlsFiles.PemFile;
import dev.likewise.node.security.TlsKeyPair.CertificateTerm;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class CertificateTermTest {
    private static final Instant BEGUN = Instant.parse("2026-01-01T00:00:00Z");

    private static CertificateTerm ofDays(int days) {
        return new CertificateTerm(
                new PemFile("tls-cert-file", Path.of("us.pem")), BEGUN, BEGUN.plus(Duration.ofDays(days)));
    }

    private static boolean warns(CertificateTerm term, int daysLeft) {
        return term.warning(term.until().minus(Duration.ofDays(daysLeft))).isPresent();
    }

    @Test
    void aCertificateOfAYearIsToldOfThreeWeeksBeforeItEnds() {
        assertThat(warns(ofDays(365), 21)).isFalse();
        assertThat(warns(ofDays(365), 20)).isTrue();
    }

    @Test
    void oneThatIsRenewedOftenIsNotToldOfAsLongAsItsRenewalIsNotLate() {
        assertThat(warns(ofDays(90), 18)).isFalse();
        assertThat(warns(ofDays(90), 17)).isTrue();
        assertThat(warns(ofDays(10), 2)).isFalse();
        assertThat(warns(ofDays(10), 1)).isTrue();
    }

    @Test
    void theSentenceSaysWhichWhenAndWhatToDo() {
        CertificateTerm term = ofDays(365);

        assertThat(term.warning(term.until().minus(Duration.ofDays(12))))
                .hasValue("tls-cert-file: the certificate in us.pem ends in 12 days, at 2027-01-01T00:00:00Z:"
                        + " put a new one in its place; the node reads it by itself");
        assertThat(term.warning(term.until().plusSeconds(1)).orElseThrow())
                .contains("ended at 2027-01-01T00:00:00Z, and others refuse it");
    }
}
