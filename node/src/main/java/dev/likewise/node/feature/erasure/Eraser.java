package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.BackdatedWrites.NotWrittenException;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Settings;
import dev.likewise.node.feature.erasure.Erasure.ErasureKind;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.SystemClock;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes requests to erase a user or post. Thread-safe.
 *
 * <p>Each request is processed by one node: the node that wrote it, or its successor. If all nodes processed it, each
 * would remove the same likes, and counts would briefly be far too low. That node removes everything it stores under
 * the id in repeated passes. It completes the request after a pass that began when it had received all writes of all
 * nodes up to the time of the request. A partitioned region therefore keeps the request open, and its likes are removed
 * when they arrive.
 *
 * <p>While its cell is splitting, a node removes only the registers of its own half and completes no request, because
 * the other half must still find the request open after the split.
 *
 * <p>All state is in replicated registers, so nothing is lost on restart.
 */
public final class Eraser implements Erasures {
    private static final Logger LOG = LoggerFactory.getLogger(Eraser.class);
    private static final int PAGE = 1_000;
    private static final Duration PASS_INTERVAL = Duration.ofMillis(250);

    /** How often a node without open requests looks for one, for example one that it takes over from another node. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

    private static final Duration SCRUB_INTERVAL = Duration.ofSeconds(1);

    /**
     * While a region is behind, the pause after a pass is this multiple of its duration, because a partition can last
     * for days.
     */
    private static final int PAUSE_FACTOR = 10;

    /** The longest that a peer whose clock is far ahead can keep a request open. */
    private static final long AHEAD_MAX_MICROS = TimeUnit.HOURS.toMicros(1);

    private final Engine engine;
    private final OwnCell cell;
    private final ShardPlacement placement;
    private final SystemClock clock;
    private final long driftMicros;
    private final long goneWithinMillis;
    private final Scrubber scrubber;
    private final Worker passes;
    private final Runnable startPasses;
    private final Worker requests;
    private final Worker scrubs;
    private final AtomicBoolean auditing = new AtomicBoolean();

    /** When the next pass is due, in ticks. */
    private volatile long nextPassAt;

    public Eraser(
            NodeConfig config, Engine engine, OwnCell cell, DataFiles files, SystemClock clock, Supervisor supervisor) {
        Settings settings = config.settings();
        this.engine = engine;
        this.cell = cell;
        this.placement = config.placement();
        this.clock = clock;
        this.driftMicros = config.replica().maxClockDriftMicros();
        this.goneWithinMillis = goneWithinMillis(settings);
        this.scrubber = new Scrubber(engine, files, clock, settings.audit().scrubMillis(), supervisor.unreadableRows());
        this.nextPassAt = clock.ticks();
        this.passes = supervisor.worker("erasure");
        this.startPasses = passes.repeatOnDemand(PASS_INTERVAL, this::passIfDue);
        this.requests = supervisor.worker("erasure-requests");
        this.scrubs = supervisor.worker("scrub");
    }

    /**
     * Returns how long an erased id can remain in the files. A tombstone waits for late writes before it is settled,
     * and may then wait as long again behind younger tombstones. The last delta with the id stays in the log for its
     * retention period, and idempotency records expire in whole days.
     */
    private static long goneWithinMillis(Settings settings) {
        long logs = Math.max(
                settings.replication().eventsRetentionMillis(),
                settings.replication().logRetentionMillis());
        long idempotencyMillis = settings.store().idempotencyTtlMillis() + TimeUnit.DAYS.toMillis(2);
        return 2 * settings.replication().tapAgeLimitMillis()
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

    /** Returns why the last scheduled scrub failed, or empty if it did not. */
    public Optional<String> scrubFailure() {
        return scrubber.failure();
    }

    @Override
    public CompletionStage<ErasureRequests> erase(List<Erasure> erasures) {
        return runOn(requests, () -> {
            removal().write(erasures.stream().map(Erasure::requestKey).toList(), 1);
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
                engine.readRefusal().ifPresent(reason -> {
                    throw new IllegalStateException(reason);
                });
                result.complete(work.call());
            } catch (NotWrittenException | StoreException | IllegalStateException | UncheckedIOException e) {
                result.completeExceptionally(new IllegalStateException(e.getMessage(), e));
            }
        });
    }

    private ErasureRequests progress(List<Erasure> erasures) throws InterruptedException {
        List<ErasureProgress> all = new ArrayList<>();
        for (Erasure erasure : erasures) {
            String proof = erasure.proof();
            List<StoredRegister> found =
                    engine.reads().registers(List.of(erasure.requestKey(), Erasure.proofKey(proof)));
            ErasureState state = found.get(0).register().present()
                    ? ErasureState.OPEN
                    : found.get(1).register().present() ? ErasureState.REMOVED : ErasureState.UNKNOWN;
            all.add(new ErasureProgress(
                    proof, state, removal().likes(erasure), removal().comments(erasure)));
        }
        return new ErasureRequests(all, List.copyOf(engine.freshness().behind()), goneWithinMillis);
    }

    /** Returns false if no request is open. */
    private boolean passIfDue() throws InterruptedException {
        long startedAt = clock.ticks();
        boolean pauses = startedAt < nextPassAt && (!engine.freshness().behind().isEmpty() || cell.isSplitting());
        if (pauses || engine.writes().refusal().isPresent()) {
            return true;
        }
        long due = nextPassAt;
        try {
            if (Stream.of(ErasureKind.values()).noneMatch(this::hasOpenRequests)) {
                return false;
            }
            CellMap map = cell.map();
            HybridTimestamp receivedUntil = cell.isSplitting()
                    ? HybridTimestamp.ZERO
                    : engine.freshness().asOfTimestamp();
            for (ErasureKind kind : ErasureKind.values()) {
                pass(kind, receivedUntil, map);
            }
        } catch (NotWrittenException | StoreException | IllegalStateException e) {
            engine.rethrowIfUnreported(e);
            LOG.debug("Erasure requests remain open: {}", e.getMessage());
        }
        // If passAt has changed, a new request arrived during the pass and must not be delayed.
        if (nextPassAt == due) {
            nextPassAt = clock.ticks() + PAUSE_FACTOR * (clock.ticks() - startedAt);
        }
        return true;
    }

    private boolean hasOpenRequests(ErasureKind kind) {
        return !engine.reads().counterEntries(kind.requests()).withNonZeroNet().isEmpty();
    }

    /**
     * @param receivedUntil before the pass began, this node had received all writes of all nodes up to this time
     * @param map the cell map before the pass began
     */
    private void pass(ErasureKind kind, HybridTimestamp receivedUntil, CellMap map) throws InterruptedException {
        if (!hasOpenRequests(kind)) {
            return;
        }
        List<PresentElement> openRequests = engine.reads().elementsAfter(kind.requests(), "", PAGE);
        while (!openRequests.isEmpty()) {
            Map<Boolean, List<PresentElement>> ownByCaughtUp = openRequests.stream()
                    .filter(request ->
                            isResponsibleFor(request.register().stamp().replica()))
                    .collect(Collectors.partitioningBy(request -> isCaughtUp(request, receivedUntil)));
            remove(kind, ownByCaughtUp.get(false), false);
            remove(kind, ownByCaughtUp.get(true), true);
            // If the map has changed, a split may have begun and the pass may have skipped the other half.
            if (cell.map().equals(map)) {
                complete(kind, ownByCaughtUp.get(true));
            }
            openRequests = engine.reads()
                    .elementsAfter(
                            kind.requests(),
                            openRequests.get(openRequests.size() - 1).element(),
                            PAGE);
        }
    }

    /**
     * Returns whether this node processes the requests that a replica wrote. During a split, each half needs its own
     * node.
     */
    private boolean isResponsibleFor(ReplicaId writer) {
        MemberTable members = engine.members();
        Stream<ReplicaId> candidates = Stream.concat(Stream.of(members.successorOf(writer)), members.active().stream());
        return candidates
                .filter(member ->
                        !cell.isSplitting() || members.get(member).cell().equals(cell.name()))
                .findFirst()
                .equals(Optional.of(engine.self()));
    }

    /** Allows for clock drift, because a like that preceded the request can have a later timestamp. */
    private boolean isCaughtUp(PresentElement request, HybridTimestamp receivedUntil) {
        return receivedUntil.micros() > request.register().stamp().time().micros() + driftMicros;
    }

    private void remove(ErasureKind kind, List<PresentElement> openRequests, boolean finalPass)
            throws InterruptedException {
        Set<String> ids = openRequests.stream().map(PresentElement::element).collect(Collectors.toSet());
        if (kind == ErasureKind.USER) {
            removal().users(ids, finalPass);
        } else {
            removal().posts(ids, finalPass);
        }
    }

    private DataRemover removal() {
        return new DataRemover(engine, cell, placement, this::now);
    }

    /**
     * Completes requests. The proofs are written first, so after a crash in between the next pass repeats both writes.
     */
    private void complete(ErasureKind kind, List<PresentElement> openRequests) throws InterruptedException {
        List<RegisterKey> proofs = new ArrayList<>();
        List<BackdatedWrite> completions = new ArrayList<>();
        for (PresentElement request : openRequests) {
            Erasure erasure = new Erasure(kind, request.element());
            proofs.add(Erasure.proofKey(erasure.proof()));
            // Not the current time, because a request that was repeated during this pass must stay open.
            completions.add(new BackdatedWrite(
                    erasure.requestKey(), 0, request.register().stamp().time().next()));
        }
        removal().write(proofs, 1);
        BackdatedWrites.write(engine.writes(), completions);
        if (!openRequests.isEmpty()) {
            LOG.info("Completed {} {} erasure requests", openRequests.size(), kind.label());
        }
    }

    /**
     * Returns the wall-clock time, or the newest timestamp received from a peer if that is later. With a slow clock, a
     * request would otherwise appear older than the last contact with a partitioned region, and would complete without
     * that region.
     */
    private HybridTimestamp now() {
        long wall = clock.wallMicros();
        long latest = engine.views().stream()
                .flatMap(shard -> shard.receivedUntil().values().stream())
                .mapToLong(HybridTimestamp::micros)
                .max()
                .orElse(wall);
        return HybridTimestamp.ofMicros(Math.max(wall, Math.min(latest, wall + AHEAD_MAX_MICROS)));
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
