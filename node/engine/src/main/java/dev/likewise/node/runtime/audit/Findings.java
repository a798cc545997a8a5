package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.Subject;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.AuditReport.AuditFinding;
import dev.likewise.node.api.AuditReport.AuditFinding.FindingKind;
import dev.likewise.node.api.AuditReport.AuditProgress;
import dev.likewise.node.api.AuditReport.AuditState;
import dev.likewise.node.api.AuditReport.AuditedShard;
import dev.likewise.node.api.AuditReport.Totals;
import dev.likewise.node.api.Audits;
import dev.likewise.node.runtime.audit.KnownDrift.ShardSubject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The findings and the progress of one audit. Bounded. One thread writes; any thread may read. */
final class Findings {
    /** The maximum number of posts tracked. Further posts may be counted twice. */
    private static final int POSTS_MAX = 100_000;

    private final String id;
    private final Audits.Request request;
    private final boolean background;
    private final Instant startedAt;
    private final int shardsAll;
    private final KnownDrift known;
    private final Map<Integer, AuditedShard> shards = new TreeMap<>();
    private final List<AuditFinding> drift = new ArrayList<>();
    private final List<AuditFinding> inFlight = new ArrayList<>();
    private final Map<FindingKind, Long> byKind = new EnumMap<>(FindingKind.class);
    private final Set<Subject> posts = new HashSet<>();
    private final Set<ShardSubject> unrepaired = new HashSet<>();
    private final Set<ShardSubject> revisited = new HashSet<>();
    private final Set<Integer> unreadSlots = new HashSet<>();

    private long postsBeyond;
    private long repaired;
    private long inFlightAll;
    private long elementRows;
    private long rows;
    private int shardsDone;
    private String phase = "registers";
    private AuditState state = AuditState.RUNNING;
    private String detail = "";
    private Optional<Instant> finishedAt = Optional.empty();

    Findings(
            String id, Audits.Request request, boolean background, Instant startedAt, int shardsAll, KnownDrift known) {
        this.id = id;
        this.request = request;
        this.background = background;
        this.startedAt = startedAt;
        this.shardsAll = shardsAll;
        this.known = known;
    }

    String id() {
        return id;
    }

    Audits.Request request() {
        return request;
    }

    boolean isBackground() {
        return background;
    }

    Instant startedAt() {
        return startedAt;
    }

    synchronized void phase(String name) {
        phase = name;
    }

    synchronized void rows(long read) {
        rows += read;
    }

    synchronized void elementRows(int more) {
        elementRows += more;
    }

    synchronized void shardDone() {
        shardsDone++;
    }

    /** An audit of posts reads a shard several times. The counts are summed, and the first vector is kept. */
    synchronized void shardRead(AuditedShard shard) {
        shards.merge(
                shard.shard(),
                shard,
                (first, more) -> new AuditedShard(
                        first.shard(),
                        first.vector(),
                        first.subjects() + more.subjects(),
                        first.registers() + more.registers(),
                        first.baseLikes() + more.baseLikes()));
    }

    /** Records that these subjects were checked, which supersedes the findings of earlier audits. */
    synchronized void visited(int shard, Predicate<Subject> subjects) {
        known.subjects().stream()
                .filter(drifted -> drifted.shard() == shard && subjects.test(drifted.subject()))
                .forEach(revisited::add);
    }

    /** Adds a confirmed finding, repaired or not. It names the subject only by its label. */
    synchronized void drift(Subject subject, AuditFinding finding) {
        if (finding.repaired()) {
            repaired++;
        } else if (unrepaired.size() < KnownDrift.SUBJECTS_MAX) {
            unrepaired.add(new ShardSubject(finding.shard(), subject));
        }
        list(finding);
    }

    synchronized void unreadable(AuditFinding finding) {
        unreadSlots.add(finding.shard() == AuditFinding.NO_SHARD ? known.rowsSlot() : finding.shard());
        list(finding);
    }

    private void list(AuditFinding finding) {
        byKind.merge(finding.kind(), 1L, Long::sum);
        finding.post().ifPresent(this::countPost);
        if (drift.size() < AuditReport.LISTED_MAX) {
            drift.add(finding);
        }
    }

    synchronized void updateKnownDrift() {
        known.update(revisited, unrepaired);
    }

    /** Whether a slot was readable to its end. */
    synchronized boolean isRead(int slot) {
        return !unreadSlots.contains(slot);
    }

    private void countPost(Subject post) {
        if (posts.size() < POSTS_MAX) {
            posts.add(post);
        } else if (!posts.contains(post)) {
            postsBeyond++;
        }
    }

    /** Adds a difference that deltas in flight may explain. */
    synchronized void inFlight(AuditFinding finding) {
        inFlightAll++;
        if (inFlight.size() < AuditReport.LISTED_MAX) {
            inFlight.add(finding);
        }
    }

    synchronized void end(AuditState how, String reason, Instant at) {
        state = how;
        detail = reason;
        finishedAt = Optional.of(at);
        if (how == AuditState.DONE) {
            phase = "done";
        }
    }

    synchronized AuditReport report() {
        return new AuditReport(
                id,
                state,
                detail,
                background,
                request.acceptLoss(),
                request.posts(),
                startedAt,
                finishedAt,
                new AuditProgress(phase, shardsDone, shardsAll, rows),
                Totals.of(posts.size() + postsBeyond, byKind, repaired, inFlightAll, elementRows),
                List.copyOf(shards.values()),
                drift,
                inFlight);
    }
}
