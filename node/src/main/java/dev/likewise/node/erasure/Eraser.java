package dev.likewise.node.erasure;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.DatedTaps.NotWrittenException;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.Erasure.Kind;
import dev.likewise.node.api.Erasures;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Settings;
import dev.likewise.node.disk.DataFiles;
import dev.likewise.node.engine.Engine;
import dev.likewise.node.engine.SystemClock;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.replica.Input.Dated;
import dev.likewise.replication.store.ShardReader.PresentMember;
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
 * Carries out the orders to forget a user or a post. Safe for all threads.
 *
 * <p>One node works on an order: the node that wrote it, or its heir. If all nodes did, each would take the same like
 * back, and counts would be far too low for a moment. That node unlikes everything that it has of the name, again and
 * again. It ends the order after a pass that began when it had all taps of all nodes up to the time of the order. So a
 * region that is cut off keeps the order open, and its likes are removed when they arrive.
 *
 * <p>While its cell divides, a node removes only the registers of its own half, and ends no order. The other half has
 * the order too, and must still find it open when the halves are apart.
 *
 * <p>All state is in replicated registers, so a restart loses nothing.
 */
public final class Eraser implements Erasures, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Eraser.class);
    private static final int PAGE = 1_000;
    private static final Duration PASS_INTERVAL = Duration.ofMillis(250);
    private static final Duration SCRUB_INTERVAL = Duration.ofSeconds(1);

    /** While a region is behind, a pass is followed by a pause this many times as long. A cut may last for days. */
    private static final int PAUSE_FACTOR = 10;

    /** A peer whose clock is far ahead keeps an order open for at most this long. */
    private static final long AHEAD_MAX_MICROS = TimeUnit.HOURS.toMicros(1);

    private final Engine engine;
    private final OwnCell cell;
    private final ShardPlacement placement;
    private final SystemClock clock;
    private final long driftMicros;
    private final long goneWithinMillis;
    private final Scrubber scrubber;
    private final Worker passes;
    private final Worker requests;
    private final Worker scrubs;
    private final AtomicBoolean auditing = new AtomicBoolean();

    /** When the next pass is due, in ticks. */
    private volatile long passAt;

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
        this.passAt = clock.ticks();
        this.passes = supervisor.worker("erasure");
        this.requests = supervisor.worker("erasure-requests");
        this.scrubs = supervisor.worker("scrub");
    }

    /**
     * A tombstone waits for late taps before it is settled. The settled one may then wait as long again, behind younger
     * tombstones. The last record with the name stays in the log, and stored answers expire by whole days.
     */
    private static long goneWithinMillis(Settings settings) {
        long logs = Math.max(
                settings.replication().eventsRetentionMillis(),
                settings.replication().logRetentionMillis());
        long answers = settings.store().receiptTtlMillis() + TimeUnit.DAYS.toMillis(2);
        return 2 * settings.replication().tapAgeLimitMillis()
                + Math.max(logs, answers)
                + settings.audit().scrubMillis();
    }

    /** Begins to look for orders, and for scrubs that are due. */
    public void start() {
        passes.repeat(PASS_INTERVAL, this::passIfDue);
        scrubs.repeat(SCRUB_INTERVAL, scrubber::scrubIfDue);
    }

    /** Why the last scrub that was due has failed; empty if it has not. */
    public Optional<String> scrubFailure() {
        return scrubber.failure();
    }

    @Override
    public CompletionStage<Orders> order(List<Erasure> erasures) {
        return on(requests, () -> {
            removal().write(erasures.stream().map(Erasure::order).toList(), 1);
            passAt = clock.ticks();
            LOG.info("{} orders to forget a user or a post", erasures.size());
            return progress(erasures);
        });
    }

    @Override
    public CompletionStage<Orders> look(List<Erasure> erasures) {
        return on(requests, () -> progress(erasures));
    }

    @Override
    public CompletionStage<ErasureAudit> audit(List<String> receipts, boolean scrub) {
        if (!auditing.compareAndSet(false, true)) {
            return CompletableFuture.failedStage(new IllegalStateException("another audit of receipts is under way"));
        }
        CompletableFuture<ErasureAudit> answer = new CompletableFuture<>();
        on(scrubs, () -> scrubber.audit(receipts, scrub)).whenComplete((audit, failure) -> {
            // Before the answer, because its receiver may start the next audit.
            auditing.set(false);
            if (failure == null) {
                answer.complete(audit);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    private <T> CompletableFuture<T> on(Worker worker, Callable<T> work) {
        return worker.submit(Duration.ZERO, result -> {
            try {
                engine.refusalOfReads().ifPresent(why -> {
                    throw new IllegalStateException(why);
                });
                result.complete(work.call());
            } catch (NotWrittenException | StoreException | IllegalStateException | UncheckedIOException e) {
                result.completeExceptionally(new IllegalStateException(e.getMessage(), e));
            }
        });
    }

    private Orders progress(List<Erasure> erasures) throws InterruptedException {
        List<Progress> all = new ArrayList<>();
        for (Erasure erasure : erasures) {
            String receipt = erasure.receipt();
            List<StoredRegister> found =
                    engine.reads().registers(List.of(erasure.order(), Erasure.receiptKey(receipt)));
            State state = found.get(0).register().present()
                    ? State.OPEN
                    : found.get(1).register().present() ? State.REMOVED : State.UNKNOWN;
            all.add(new Progress(
                    receipt, state, removal().likes(erasure), removal().comments(erasure)));
        }
        return new Orders(all, List.copyOf(engine.freshness().behind()), goneWithinMillis);
    }

    private void passIfDue() throws InterruptedException {
        long began = clock.ticks();
        boolean pauses = began < passAt && (!engine.freshness().behind().isEmpty() || cell.isDividing());
        if (pauses || engine.refusal().isPresent()) {
            return;
        }
        long due = passAt;
        try {
            CellMap map = cell.map();
            HybridTimestamp heard = cell.isDividing()
                    ? HybridTimestamp.ZERO
                    : engine.freshness().asOfTimestamp();
            for (Kind kind : Kind.values()) {
                pass(kind, heard, map);
            }
        } catch (NotWrittenException | StoreException | IllegalStateException e) {
            engine.rethrowIfUnreported(e);
            LOG.debug("The orders to forget stay open: {}", e.getMessage());
        }
        // A new order has moved the time, and must not wait.
        if (passAt == due) {
            passAt = clock.ticks() + PAUSE_FACTOR * (clock.ticks() - began);
        }
    }

    /**
     * @param heard this node had all taps of all nodes up to this time before the pass began
     * @param map the map of the cells before the pass began
     */
    private void pass(Kind kind, HybridTimestamp heard, CellMap map) throws InterruptedException {
        if (engine.reads().columns(kind.orders()).counting().isEmpty()) {
            return;
        }
        List<PresentMember> orders = engine.reads().members(kind.orders(), "", PAGE);
        while (!orders.isEmpty()) {
            Map<Boolean, List<PresentMember>> ownByHeard = orders.stream()
                    .filter(order -> worksOn(order.register().stamp().replica()))
                    .collect(Collectors.partitioningBy(order -> isHeard(order, heard)));
            remove(kind, ownByHeard.get(false), false);
            remove(kind, ownByHeard.get(true), true);
            // With another map, a division may have begun, and the pass has left out the other half.
            if (cell.map().equals(map)) {
                end(kind, ownByHeard.get(true));
            }
            orders = engine.reads()
                    .members(kind.orders(), orders.get(orders.size() - 1).member(), PAGE);
        }
    }

    /** Whether this node works on the orders that a replica has written. While a cell divides, each half needs a worker. */
    private boolean worksOn(ReplicaId writer) {
        MemberTable members = engine.members();
        Stream<ReplicaId> candidates = Stream.concat(Stream.of(members.heirOf(writer)), members.active().stream());
        return candidates
                .filter(member ->
                        !cell.isDividing() || members.get(member).cell().equals(cell.name()))
                .findFirst()
                .equals(Optional.of(engine.self()));
    }

    /** A like from before the order may have a later stamp, if its node's clock is ahead. */
    private boolean isHeard(PresentMember order, HybridTimestamp heard) {
        return heard.micros() > order.register().stamp().time().micros() + driftMicros;
    }

    private void remove(Kind kind, List<PresentMember> orders, boolean last) throws InterruptedException {
        Set<String> ids = orders.stream().map(PresentMember::member).collect(Collectors.toSet());
        if (kind == Kind.USER) {
            removal().users(ids, last);
        } else {
            removal().posts(ids, last);
        }
    }

    private Removal removal() {
        return new Removal(engine, cell, placement, this::now);
    }

    /** Writes the receipts first. After a crash between the two writes, the next pass writes both again. */
    private void end(Kind kind, List<PresentMember> orders) throws InterruptedException {
        List<RegisterKey> receipts = new ArrayList<>();
        List<Dated> ends = new ArrayList<>();
        for (PresentMember order : orders) {
            Erasure erasure = new Erasure(kind, order.member());
            receipts.add(Erasure.receiptKey(erasure.receipt()));
            // Not the time of day: an order that was repeated during this pass must stay open.
            ends.add(new Dated(
                    erasure.order(), 0, order.register().stamp().time().next()));
        }
        removal().write(receipts, 1);
        DatedTaps.write(engine, ends);
        if (!orders.isEmpty()) {
            LOG.info("{} orders to forget a {} have ended", orders.size(), kind.label());
        }
    }

    /**
     * The time of day, or the newest time that this node has heard of a peer. With a slow clock, an order would look
     * older than the last word of a region that is cut off, and would end without that region.
     */
    private HybridTimestamp now() {
        long wall = clock.wallMicros();
        long heard = engine.views().stream()
                .flatMap(shard -> shard.heardUntil().values().stream())
                .mapToLong(HybridTimestamp::micros)
                .max()
                .orElse(wall);
        return HybridTimestamp.ofMicros(Math.max(wall, Math.min(heard, wall + AHEAD_MAX_MICROS)));
    }

    /** Stops the work. It goes on after the next start. A scrub that rewrites files ends when the store closes. */
    @Override
    public void close() {
        scrubs.cancel();
        requests.cancel();
        passes.close();
    }
}
