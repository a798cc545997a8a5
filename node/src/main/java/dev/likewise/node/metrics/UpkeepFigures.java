package dev.likewise.node.metrics;

import dev.likewise.node.security.TlsKeyPair.CertificateTerm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** What somebody has to renew or to make again, before it is missed. */
final class UpkeepFigures implements MetricSource {
    private static final double MILLIS = Duration.ofSeconds(1).toMillis();

    private final Sources sources;

    UpkeepFigures(Sources sources) {
        this.sources = sources;
    }

    @Override
    public void write(MetricWriter sheet) {
        Instant now = sources.clock().instant();
        certificates(sheet, now);
        sheet.gauge(
                        "likewise_unusable_files",
                        "Sets of files with keys or certificates that were changed and cannot be used; what was read before holds until the next start.")
                .is(sources.unusableFiles().getAsInt());
        sources.backedUp()
                .get()
                .ifPresent(at -> sheet.gauge(
                                "likewise_backup_age_seconds",
                                "How old the taps are that are missing in the newest backup that this node made; not there before the first.")
                        .is(seconds(at, now)));
    }

    private void certificates(MetricWriter sheet, Instant now) {
        List<CertificateTerm> terms = sources.certificates().get();
        if (terms.isEmpty()) {
            return;
        }
        MetricWriter.Gauge remaining = sheet.gauge(
                "likewise_certificate_remaining_seconds",
                "How long a certificate still holds that this node shows to others; below 0 once it has ended.");
        MetricWriter.Gauge lifetime = sheet.gauge(
                "likewise_certificate_lifetime_seconds",
                "How long such a certificate holds from its first to its last moment.");
        for (CertificateTerm term : terms) {
            String setting = term.file().setting();
            remaining.is(seconds(now, term.until()), "setting", setting);
            lifetime.is(seconds(term.from(), term.until()), "setting", setting);
        }
    }

    private static double seconds(Instant from, Instant to) {
        return Duration.between(from, to).toMillis() / MILLIS;
    }
}
