package dev.likewise.node.security;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The validity of a certificate that this node presents.
 *
 * @param file the certificate's file
 * @param from when the certificate becomes valid
 * @param until when the first certificate of the chain expires
 */
public record CertificateTerm(PemFile file, Instant from, Instant until) {
    /** The alert LikewiseCertificateEnds uses the same two limits. */
    private static final Duration WARNING_MAX = Duration.ofDays(21);

    private static final int WARNING_SHARE = 5;

    static CertificateTerm of(PemFile file, X509Certificate[] chain) {
        return new CertificateTerm(
                file,
                chain[0].getNotBefore().toInstant(),
                Stream.of(chain)
                        .map(certificate -> certificate.getNotAfter().toInstant())
                        .min(Comparator.naturalOrder())
                        .orElseThrow());
    }

    /**
     * A sentence for the operator, from three weeks before the certificate expires. A certificate that is valid for less than
     * fifteen weeks is renewed later, so its warning begins in the last fifth of its validity.
     */
    public Optional<String> warning(Instant now) {
        Duration left = Duration.between(now, until);
        Duration share = Duration.between(from, until).dividedBy(WARNING_SHARE);
        if (left.compareTo(WARNING_MAX) >= 0 || left.compareTo(share) >= 0) {
            return Optional.empty();
        }
        String when = left.isNegative()
                ? "ended at " + until + ", and others refuse it"
                : "ends in " + (left.toDays() == 1 ? "1 day" : left.toDays() + " days") + ", at " + until;
        return Optional.of(file.setting() + ": the certificate in " + file.path() + " " + when
                + ": put a new one in its place; the node reads it by itself");
    }
}
