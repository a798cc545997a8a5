package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.BackdatedWrites.NotWrittenException;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Reads;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Settings;
import dev.likewise.node.config.Settings.ReplicationSettings;
import dev.likewise.node.feature.erasure.ErasureRounds.PassContext;
import dev.likewise.node.runtime.disk.ActiveStore;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.SystemClock;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.Notice;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the erasures of a node: it accepts requests, drives {@link ErasureRounds} in the background, and schedules the
 * scrubs. Thread-safe.
 */
public final class Eraser implements Erasures {
    private static final Logger LOG = LoggerFactory.getLogger(Eraser.class);
    private static final int BATCH = 1_000;
    private static final Duration PASS_INTERVAL = Duration.ofMillis(250);

    /** How often a node without open requests looks for one, for example one that it takes over from another node. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

    private static final Duration SCRUB_INTERVAL = Duration.ofSeconds(1);

    /** Unless a round ends, the pause after a pass is this multiple of its duration. A partition can last for days. */
    private static final int PAUSE_FACTOR = 10;

    private final Engine engine;
    private final ActiveStore stores;
    private final OwnCell cell;
    private final ShardPlacement placement;
    private final SystemClock clock;
    private final Supplier<Stability> stability;
    private final NodeConfig config;
    private final Scrubber scrubber;
    private final Worker passes;
    private final Runnable startPasses;
    private final Worker requests;
    private final Worker scrubs;
    private final AtomicBoolean auditing = new AtomicBoolean();

    /** When the next pass is due, in ticks. */
    private volatile long nextPassAt;

    /** The members that the current round is waiting for. */
    private volatile Set<ReplicaId> awaited = Set.of();

    // Used only by the passes.
    private NodeStore store;
    private ErasureRounds rounds;

    public Eraser(
            NodeConfig config,
            Engine engine,
            Supplier<Stability> stability,
            OwnCell cell,
            ActiveStore stores,
            Supervisor supervisor) {
        Settings settings = config.settings();
        this.engine = engine;
        this.cell = cell;
        this.placement = config.placement();
        this.stores = stores;
        this.clock = engine.clock();
        this.stability = stability;
        this.config = config;
        this.scrubber = new Scrubber(engine, stores, settings.audit().scrubMillis(), supervisor.unreadableRows());
        this.nextPassAt = clock.ticks();
        this.passes = supervisor.worker("erasure");
        this.startPasses = passes.repeatOnDemand(PASS_INTERVAL, this::passIfDue);
        this.requests = supervisor.worker("erasure-requests");
        this.scrubs = supervisor.worker("scrub");
    }

    /**
     * Returns how long an erased id can remain in the files. A tombstone waits for late writes and for the next whole
     * anti-entropy pass before it is settled, and may then wait as long again behind younger tombstones. The last delta
     * with the id stays in the log for its retention period, and idempotency records expire in whole days.
     */
    static long goneWithinMillis(NodeConfig config, RocksNodeStore.StoreLoad load) {
        Settings settings = config.settings();
        long ageLimit = settings.replication().tapAgeLimitMillis();
        long interval = config.replica().digestMillis();
        long passes =
                interval < ageLimit ? 2 * (interval + load.antiEntropyPass().toMillis()) : 0;
        long logs = Math.max(settings.replication().eventsRetentionMillis(), ReplicationSettings.LOG_RETENTION_MILLIS);
        long idempotencyMillis = TimeUnit.DAYS.toMillis(IdempotencyRecords.KEPT_DAYS + 2L);
        return 2 * Math.max(ageLimit, passes)
                + Math.max(logs, idempotencyMillis)
                + settings.audit().scrubMillis();
    }

    /** Starts polling for open requests and due scrubs. */
    @Override
    public void start() {
        passes.repeat(IDLE_INTERVAL, () -> {
            if (passIfDue()) {
                startPasses.run();
            }
        });
        scrubs.repeat(SCRUB_INTERVAL, scrubber::scrubIfDue);
    }

    @Override
    public void checkHealth(HealthCheck check) {
        scrubber.failure()
                .ifPresent(why ->
                        check.raise(Notice.SCRUB_FAILED.issue(check.node(), why, List.of(check.diskSpaceStep()))));
    }

    @Override
    public CompletionStage<ErasureRequests> erase(List<Erasure> erasures) {
        return runOn(requests, () -> {
            List<PendingWrite> writes = new ArrayList<>();
            new ErasureRounds(engine.store(), placement).request(erasures, context(), writes::add);
            BackdatedWrites.submit(engine.writes(), writes);
            nextPassAt = clock.ticks();
            startPasses.run();
            LOG.info("Accepted {} erasure requests", erasures.size());
            return progress(erasures);
        });
    }

    @Override
    public CompletionStage<ErasureRequests> status(List<Erasure> erasures) {
        return runOn(requests, () -> progress(erasures));
    }

    @Override
    public CompletionStage<ErasureAudit> audit(List<String> proofs, boolean scrub) {
        if (!auditing.compareAndSet(false, true)) {
            return CompletableFuture.failedStage(new IllegalStateException("another erasure audit is in progress"));
        }
        CompletableFuture<ErasureAudit> response = new CompletableFuture<>();
        runOn(scrubs, () -> scrubber.audit(proofs, scrub)).whenComplete((audit, failure) -> {
            // Reset before responding, because the caller may start the next audit immediately.
            auditing.set(false);
            if (failure == null) {
                response.complete(audit);
            } else {
                response.completeExceptionally(failure);
            }
        });
        return response;
    }

    private <T> CompletableFuture<T> runOn(Worker worker, Callable<T> work) {
        return worker.submit(Duration.ZERO, result -> {
            try {
                engine.readRejection().ifPresent(reason -> {
                    throw new IllegalStateException(reason);
                });
                result.complete(work.call());
            } catch (NotWrittenException | StoreException | IllegalStateException | UncheckedIOException e) {
                result.completeExceptionally(new IllegalStateException(e.getMessage(), e));
            }
        });
    }

    private PassContext context() {
        return new PassContext(stability.get(), cell.range(), cell.isSplitting(), clock.wallMicros());
    }

    private ErasureRequests progress(List<Erasure> erasures) {
        PassContext node = context();
        RegisterScan scan = new RegisterScan(engine.store(), placement, node.range());
        List<Relation> named = scan.namedRelations();
        List<Erasures.Progress> all = new ArrayList<>();
        Set<ReplicaId> workers = new HashSet<>();
        for (Erasure erasure : erasures) {
            String proof = erasure.proof();
            List<StoredRegister> found =
                    engine.reads().registers(List.of(erasure.requestKey(), Erasure.proofKey(proof)));
            LwwRegister request = found.get(0).register();
            ErasureState state = request.present()
                    ? ErasureState.OPEN
                    : found.get(1).register().present() ? ErasureState.REMOVED : ErasureState.UNKNOWN;
            if (request.present()) {
                node.workerFor(request.stamp().replica()).ifPresent(workers::add);
            }
            all.add(new Erasures.Progress(
                    proof, state, likes(erasure, scan), comments(erasure, scan), relations(erasure, named, scan)));
        }
        SortedSet<String> unreachable =
                workers.isEmpty() ? new TreeSet<>() : node.stability().unreachable();
        if (workers.remove(engine.self())) {
            workers.addAll(awaited);
        }
        SortedSet<String> waitingFor = new TreeSet<>(unreachable);
        workers.forEach(member -> waitingFor.add(member.toString()));
        return new ErasureRequests(
                all,
                List.copyOf(waitingFor),
                List.copyOf(unreachable),
                goneWithinMillis(config, stores.current().load()));
    }

    /** Returns the number of counted likes of a user or post. */
    private long likes(Erasure erasure, RegisterScan scan) {
        return erasure.kind() == Erasure.Kind.POST
                ? ownReads().counterEntries(Subject.post(erasure.id())).count()
                : scan.forEachRow(erasure.id(), Relation.LIKE, key -> {})
                        + scan.forEachRow(erasure.id(), Relation.COMMENT_LIKE, key -> {});
    }

    private long relations(Erasure erasure, List<Relation> named, RegisterScan scan) {
        boolean isUser = erasure.kind() == Erasure.Kind.USER;
        long entries = 0;
        for (Relation relation : named) {
            if (isUser) {
                entries += scan.forEachRow(erasure.id(), relation, key -> {});
            }
            if (relation.subject() == (isUser ? Relation.IdType.USER : Relation.IdType.POST)) {
                entries += ownReads()
                        .storedEntries(new Subject(relation, erasure.id()))
                        .count();
            }
        }
        return entries;
    }

    /** Returns the number of undeleted comments and replies of a user, or of undeleted top-level comments of a post. */
    private long comments(Erasure erasure, RegisterScan scan) {
        if (erasure.kind() == Erasure.Kind.POST) {
            PnVector entries = ownReads().storedEntries(Subject.comments(erasure.id()));
            return Math.max(0, entries.raw() - entries.raw(CommentStatus.DELETED.kind()));
        }
        long[] comments = {0};
        scan.forEachRow(erasure.id(), Relation.WROTE, key -> {
            if (key.subject().relation().holdsComments() && scan.mayHaveTextOf(key, erasure.id())) {
                comments[0]++;
            }
        });
        return comments[0];
    }

    private Reads ownReads() {
        return cell.reads(cell.range()).orElseThrow(() -> new IllegalStateException("the cell's range is changing"));
    }

    /** Returns false if no request is open. */
    private boolean passIfDue() throws InterruptedException {
        if (engine.writes().rejection().isPresent()) {
            return true;
        }
        try {
            if (Stream.of(Erasure.Kind.values()).noneMatch(this::hasOpenRequests)) {
                return false;
            }
            if (store != engine.store()) {
                store = engine.store();
                rounds = new ErasureRounds(store, placement);
            }
            PassContext node = context();
            awaited = rounds.awaited(node);
            if ((awaited.isEmpty() && rounds.hasRound()) || clock.ticks() >= nextPassAt) {
                passAndPause(node);
            }
        } catch (NotWrittenException | StoreException | IllegalStateException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            engine.rethrowIfUnreported(e);
            LOG.debug("Erasure requests remain open: {}", e.getMessage());
        }
        return true;
    }

    /** Reads the store, because the count lane can announce a completion that has not arrived. */
    private boolean hasOpenRequests(Erasure.Kind kind) {
        return !engine.reads().storedEntries(kind.requests()).withNonZeroNet().isEmpty();
    }

    private void passAndPause(PassContext node) {
        long startedAt = clock.ticks();
        long due = nextPassAt;
        try {
            pass(node);
        } finally {
            // If nextPassAt has changed, a new request arrived during the pass and must not be delayed.
            if (nextPassAt == due) {
                nextPassAt = clock.ticks() + PAUSE_FACTOR * (clock.ticks() - startedAt);
            }
        }
    }

    private void pass(PassContext node) {
        // Writes are batched, because each batch waits for an fsync.
        List<PendingWrite> batch = new ArrayList<>();
        int completed = rounds.pass(node, write -> {
            batch.add(write);
            if (batch.size() == BATCH) {
                flush(batch);
            }
        });
        flush(batch);
        rounds.passIsDurable();
        awaited = rounds.awaited(context());
        if (completed > 0) {
            LOG.info("Completed {} erasure requests", completed);
        }
    }

    private void flush(List<PendingWrite> batch) {
        try {
            BackdatedWrites.submit(engine.writes(), batch);
            batch.clear();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotWrittenException("the node is shutting down");
        }
    }

    /**
     * Stops the background work, which resumes after a restart. A scrub that is rewriting files ends when the store
     * closes.
     */
    @Override
    public void close() {
        scrubs.cancel();
        requests.cancel();
        passes.close();
    }
}
