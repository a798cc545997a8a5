package dev.likewise.node.testing;

import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.Audits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Audits whose results the test controls. */
public final class FakeAudits implements Audits {
    public final List<Audits.Request> requests = new ArrayList<>();
    public volatile Started started = new Started(true, "k3-1");
    public volatile AuditReport report;
    public volatile Summary summary = new Summary(0, Optional.empty(), false, Optional.empty());

    @Override
    public Started start(Audits.Request request) {
        requests.add(request);
        return started;
    }

    @Override
    public Optional<AuditReport> find(String id) {
        return Optional.ofNullable(report).filter(known -> known.id().equals(id));
    }

    @Override
    public Summary summary() {
        return summary;
    }

    /** Returns the summary of a store with drift. */
    public static Summary drift(long posts, String checkedAt) {
        return new Summary(posts, Optional.of(Instant.parse(checkedAt)), true, Optional.of("k3-7"));
    }
}
