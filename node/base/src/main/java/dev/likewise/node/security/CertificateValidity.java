package dev.likewise.node.security;

import dev.likewise.node.security.TlsFiles.PemFile;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Threshold;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The validity of a certificate that this node presents.
 *
 * @param file the certificate's file
 * @param from when the certificate becomes valid
 * @param until when the first certificate of the chain expires
 */
public record CertificateValidity(PemFile file, Instant from, Instant until) implements Monitored {
    static CertificateValidity of(PemFile file, X509Certificate[] chain) {
        return new CertificateValidity(
                file,
                chain[0].getNotBefore().toInstant(),
                Stream.of(chain)
                        .map(certificate -> certificate.getNotAfter().toInstant())
                        .min(Comparator.naturalOrder())
                        .orElseThrow());
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.gauge(
                        "likewise_certificate_remaining_seconds",
                        "Time until a certificate of this node expires; negative after that.")
                .is(-out.secondsSince(until), "setting", file.setting());
        out.gauge("likewise_certificate_lifetime_seconds", "Total validity period of a certificate of this node.")
                .is(MetricWriter.seconds(Duration.between(from, until)), "setting", file.setting());
    }

    @Override
    public void checkHealth(HealthCheck check) {
        Instant now = check.now();
        if (isExpiring(now)) {
            String path = Formats.path(file.path());
            Step verify = check.machine()
                    .shell("check the new file:", Formats.asOwnUser("openssl x509 -noout -enddate -in " + path));
            long left = Duration.between(now, until).toSeconds();
            String detail = path + (now.isAfter(until) ? " expired at " : " expires at ") + until + ".";
            check.raise(
                    Alert.CERTIFICATE_EXPIRING,
                    detail,
                    List.of(verify),
                    check.node(),
                    file.setting(),
                    now.isAfter(until) ? "has expired" : "expires in " + Formats.duration((double) left));
            check.warn(expiryWarning(now));
        }
    }

    /** Returns a warning with its remedy, if the certificate has expired or is about to. */
    public Optional<String> warning(Instant now) {
        return isExpiring(now) ? Optional.of(expiryWarning(now)) : Optional.empty();
    }

    /** Returns why others reject the certificate at this time, with the remedy; empty if its dates are valid. */
    public Optional<String> whyInvalid(Instant now) {
        if (now.isBefore(from)) {
            return Optional.of(file.setting() + ": the certificate in " + file.path() + " is not valid before " + from
                    + ": wait, or correct this machine's clock");
        }
        return now.isAfter(until) ? Optional.of(expiryWarning(now)) : Optional.empty();
    }

    boolean isExpiring(Instant now) {
        long remaining = Duration.between(now, until).toSeconds();
        long lifetime = Duration.between(from, until).toSeconds();
        return remaining < Threshold.CERTIFICATE_REMAINING_SECONDS.value()
                && (double) remaining / lifetime < Threshold.CERTIFICATE_REMAINING_SHARE.value();
    }

    /** The text changes at most once a day, so that the log does not repeat it. */
    String expiryWarning(Instant now) {
        Duration left = Duration.between(now, until);
        String days = left.toDays() == 0 ? "less than a day" : left.toDays() == 1 ? "1 day" : left.toDays() + " days";
        String when = left.isNegative()
                ? "expired at " + until + ", and is rejected by others"
                : "expires in " + days + ", at " + until;
        return file.setting() + ": the certificate in " + file.path() + " " + when
                + ": replace it; the node reloads it automatically";
    }
}
