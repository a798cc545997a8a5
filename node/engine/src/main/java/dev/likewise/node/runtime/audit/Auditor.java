package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.Subject;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.AuditReport.AuditFinding;
import dev.likewise.node.api.AuditReport.AuditState;
import dev.likewise.node.api.AuditReport.Totals;
import dev.likewise.node.api.Audits;
import dev.likewise.node.config.Settings.AuditSettings;
import dev.likewise.node.runtime.audit.AuditRun.Position;
import dev.likewise.node.runtime.audit.AuditRun.Scope;
import dev.likewise.node.runtime.audit.KnownDrift.ShardSubject;
import dev.likewise.node.runtime.audit.Pacer.CanceledException;
import dev.likewise.node.runtime.audit.Pacer.Cancellation;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Threshold;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.TimeShare;
import dev.likewise.node.work.UnreadableRows;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's audits on its own thread, one at a time. A requested audit cancels the background audit, which
 * otherwise checks the store slot by slot. It also checks a counter as soon as a read finds it undecodable, and follows
 * up on the drift that it has left to anti-entropy. Thread-safe.
 */
public final class Auditor implements Audits, Monitored, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Auditor.class);

    /** The number of reports kept. Clean background audits are evicted first, and otherwise the oldest. */
    private static final int REPORTS_MAX = 64;

    private static final long FOLLOW_UP_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** An operator waits for a requested audit. */
    private static final TimeShare REQUESTED = new TimeShare(25);

    private static final int RADIX = 36;

    private final LongAdder rows = new LongAdder();
    private final AuditedNode node;
    private final Clock clock;
    private final LongSupplier nanos;
    private final KnownDrift drift;
    private final BackgroundRound round;
    private final String idPrefix;
    private final Worker worker;
    private final UnreadableRows unreadableRows;
    private final Duration interval;
    private final Instant createdAt;

    // Guarded by this.
    private final Map<String, Job> jobs = new LinkedHashMap<>();
    private final Set<ShardSubject> suspected = new HashSet<>();
    private long followUpAt;
    private Job waiting;
    private Job running;
    private long begun;
    private boolean stopping;

    /** The findings that the last full audit left undecided. A repeat indicates no progress. Audit thread only. */
    private Set<AuditFinding> undecided = Set.of();

    /** One audit and its cancellation. */
    private record Job(Findings findings, Scope scope, Cancellation cancellation) {}

    /**
     * Creates the auditor; {@link #start()} starts its thread.
     *
     * @param clock provides the timestamps in reports
     * @param nanos a monotonic clock, for rate limiting
     * @param random staggers the background audits of different nodes
     */
    public Auditor(
            AuditSettings settings,
            AuditedNode node,
            DataFiles files,
            Clock clock,
            LongSupplier nanos,
            RandomGenerator random,
            Supervisor supervisor) {

        this.node = node;
        this.clock = clock;
        this.nanos = nanos;
        this.drift = new KnownDrift(node.placement().shards());
        this.round = new BackgroundRound(settings.intervalMillis(), drift, files, random, nanos.getAsLong());
        this.idPrefix = Long.toString(clock.millis(), RADIX) + "-";
        this.worker = supervisor.worker("audit");
        this.followUpAt = nanos.getAsLong();
        this.unreadableRows = supervisor.unreadableRows();
        this.interval = Duration.ofMillis(settings.intervalMillis());
        this.createdAt = clock.instant();
    }

    private synchronized void suspect(Subject subject, int shard) {
        suspected.add(new ShardSubject(shard, subject));
        notifyAll();
    }

    /** Starts the thread that runs requested and background audits. */
    public void start() {
        unreadableRows.onUnreadableCounter(this::suspect);
        worker.retry(this::run);
    }

    @Override
    public synchronized Started start(Audits.Request request) {
        Job first = waiting != null ? waiting : running;
        if (first != null && !first.findings.isBackground()) {
            return new Started(false, first.findings.id());
        }
        if (running != null) {
            running.cancellation.cancel("another audit was requested");
        }
        Scope scope = request.posts().isEmpty()
                ? Scope.all(node.placement())
                : Scope.posts(request.posts(), node.placement());
        waiting = job(request, false, scope);
        notifyAll();
        return new Started(true, waiting.findings.id());
    }

    private Job job(Audits.Request request, boolean background, Scope scope) {
        begun++;
        Findings findings = new Findings(
                idPrefix + begun,
                request,
                background,
                clock.instant(),
                scope.shards().size(),
                drift);
        Job job = new Job(findings, scope, new Cancellation());
        if (jobs.size() == REPORTS_MAX) {
            jobs.remove(jobs.values().stream()
                    .map(Job::findings)
                    .filter(old -> old.isBackground() && old.report().isClean())
                    .map(Findings::id)
                    .findFirst()
                    .orElse(jobs.keySet().iterator().next()));
        }
        jobs.put(findings.id(), job);
        return job;
    }

    @Override
    public synchronized Optional<AuditReport> find(String id) {
        return Optional.ofNullable(jobs.get(id)).map(job -> job.findings.report());
    }

    @Override
    public synchronized Summary summary() {
        return new Summary(
                drift.posts(),
                drift.checkedAt(),
                running != null || waiting != null,
                jobs.keySet().stream().reduce((older, newer) -> newer));
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        Summary summary = summary();
        out.counter("likewise_audit_rows_total", "Rows that audits have read.").is(rows.sum());
        out.gauge("likewise_count_drift_posts", "Posts with unrepaired drift at their last audit.")
                .is(summary.driftPosts());
        out.gauge(
                        "likewise_audit_age_seconds",
                        "Time since the last full audit, or since startup if there has been none.")
                .is(out.secondsSince(summary.checkedAt().orElse(createdAt)));
        out.gauge("likewise_audit_interval_seconds", "Interval between full audits, as set by audit-interval.")
                .is(MetricWriter.seconds(interval));
    }

    @Override
    public void checkHealth(HealthCheck check) {
        Step audit = check.machine().likewise("check all data:", "cluster audit");
        long posts = (long) check.metrics().value("likewise_count_drift_posts").orElse(0);
        if (posts > 0) {
            check.raise(Alert.COUNT_DRIFT, "", List.of(audit), check.node(), posts);
        }
        double period = check.metrics().value("likewise_audit_interval_seconds").orElse(0);
        double age = check.metrics().value("likewise_audit_age_seconds").orElse(0);
        double pass = check.metrics().value("likewise_audit_pass_seconds").orElse(Double.NaN);
        if (period > 0 && age > Threshold.AUDIT_AGE_INTERVALS.value() * (period + pass)) {
            check.raise(Alert.AUDIT_OVERDUE, "", List.of(audit), check.node(), Formats.duration(age));
        }
    }

    private void run() {
        for (Job job = next(); job != null; job = next()) {
            audit(job);
        }
    }

    /** The next audit, waiting until it is due; {@code null} when the node stops. */
    private synchronized Job next() {
        while (!stopping && waiting == null && !hasSuspects() && !round.isDue(nanos.getAsLong())) {
            try {
                // At least one millisecond, because 0 would wait forever.
                wait(Math.max(
                        1,
                        Math.min(
                                round.millisUntilDue(nanos.getAsLong()),
                                TimeUnit.NANOSECONDS.toMillis(followUpAt - nanos.getAsLong()))));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                stopping = true;
            }
        }
        if (stopping) {
            return null;
        }
        running = waiting;
        waiting = null;
        if (running == null) {
            Scope scope = suspected.isEmpty() ? round.scope() : Scope.subjects(suspected);
            suspected.clear();
            running = job(new Audits.Request(List.of(), false), true, scope);
        }
        return running;
    }

    private synchronized boolean hasSuspects() {
        if (nanos.getAsLong() - followUpAt >= 0) {
            followUpAt = nanos.getAsLong() + FOLLOW_UP_NANOS;
            suspected.addAll(node.hasPeers() ? drift.subjects() : List.of());
        }
        return !suspected.isEmpty();
    }

    private void audit(Job job) {
        try {
            Pacer pacer = new Pacer(
                    job.findings.isBackground() ? TimeShare.UPKEEP : REQUESTED, nanos, job.cancellation, read -> {
                        rows.add(read);
                        job.findings.rows(read);
                    });
            if (!job.findings.isBackground()
                    && !job.scope.isPosts()
                    && !node.files().areIntact(bytes -> pacer.read(0))) {
                throw new StoreException("the store is damaged: see 'likewise status'", null);
            }
            updateDrift(job, new AuditRun(node, job.scope, job.findings, pacer, undecided).run());
            end(job, AuditState.DONE, "");
        } catch (CanceledException e) {
            end(job, AuditState.STOPPED, e.getMessage());
        } catch (StoreException | IOException e) {
            end(job, AuditState.FAILED, e.getMessage());
        } catch (IllegalStateException e) {
            // Thrown by a closed store: the node is shutting down, or reopening the store after a disk failure.
            end(job, AuditState.FAILED, "the store was closed during the audit (" + e.getMessage() + "): audit again");
        } catch (RuntimeException | Error e) {
            end(job, AuditState.FAILED, "internal error; see the node's log");
            throw e;
        }
    }

    private void updateDrift(Job job, Optional<Position> stoppedAt) {
        job.findings.updateKnownDrift();
        if (job.scope.isPosts()) {
            return;
        }
        if (job.findings.isBackground()) {
            round.audited(job.findings.startedAt(), stoppedAt, job.findings.isRead(round.slot()), nanos.getAsLong());
        } else {
            IntStream.rangeClosed(0, drift.rowsSlot())
                    .filter(job.findings::isRead)
                    .forEach(slot -> drift.checked(slot, job.findings.startedAt()));
        }
        round.save();
    }

    private synchronized void end(Job job, AuditState state, String detail) {
        job.findings.end(state, detail, clock.instant());
        // Under the same lock: a client that sees the end must be able to start the next audit.
        running = null;
        if (job.findings.isBackground() && job.scope.isPosts()) {
            followUpAt = nanos.getAsLong() + FOLLOW_UP_NANOS;
        } else if (job.findings.isBackground() && state != AuditState.DONE) {
            round.failed(nanos.getAsLong());
        }
        AuditReport report = job.findings.report();
        if (!job.scope.isPosts() && !job.findings.isBackground()) {
            undecided =
                    report.inFlight().stream().map(finding -> finding.with("")).collect(Collectors.toSet());
        }
        log(report);
    }

    private static void log(AuditReport report) {
        Totals totals = report.totals();
        if (totals.drift() > totals.repaired()) {
            LOG.warn(
                    "Audit {}: {} findings in {} posts, {} repaired; see /v1/admin/audits/{}",
                    report.id(),
                    totals.drift(),
                    totals.driftPosts(),
                    totals.repaired(),
                    report.id());
        } else if (report.state() == AuditState.FAILED) {
            LOG.warn("Audit {} failed: {}", report.id(), report.detail());
        } else if (totals.drift() > 0) {
            LOG.warn(
                    "Audit {}: {} findings, all repaired; see /v1/admin/audits/{}",
                    report.id(),
                    totals.drift(),
                    report.id());
        } else if (!report.background()) {
            LOG.info("Audit {}: {}", report.id(), report.state() == AuditState.DONE ? "clean" : report.detail());
        }
    }

    /** Cancels the running audit and waits for the thread to end. Works without {@link #start()} too. */
    @Override
    public void close() {
        synchronized (this) {
            stopping = true;
            if (running != null) {
                running.cancellation.cancel("the node is shutting down");
            }
            if (waiting != null) {
                waiting.findings.end(AuditState.STOPPED, "the node is shutting down", clock.instant());
            }
            notifyAll();
        }
        worker.close();
    }
}
