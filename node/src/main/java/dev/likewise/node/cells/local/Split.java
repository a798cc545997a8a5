package dev.likewise.node.cells.local;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.BackdatedWrites.NotWrittenException;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.Splits;
import dev.likewise.node.cells.local.PhaseMarkers.Marker;
import dev.likewise.node.cells.local.PhaseMarkers.Phase;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.SystemClock;
import dev.likewise.node.runtime.peer.PeerLinks;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes this node through a split of its cell (ADR 0038). Thread-safe; all work runs on one thread.
 *
 * <p>All members go through the same phases, and each phase waits for the {@link PhaseMarkers} of all members:
 *
 * <pre>
 * before the cutover  the map reassigns half of the users -> FENCED -> READY -> cutover
 * after the cutover   FENCED -> DROPPED -> READY -> the counter entries count only this half
 * abort               STOPPED, instead of the cutover -> the map is reverted
 * </pre>
 *
 * <p>All state is in registers and in the member table, so the split survives restarts.
 * {@code simulations/model/cells.py} models the same phases, and shows what breaks without each of them.
 */
public final class Split implements Splits, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Split.class);
    /** The interval between two polls. They run from a change of the map until nothing is left to do. */
    private static final long POLL_MILLIS = 100;

    /**
     * How long the new cell's URLs are in the map before that cell receives users. Gateways connect in the meantime, so
     * that no tap has to wait.
     */
    private static final long DIAL_MILLIS = 1_000;

    /** The interval at which the member that is dropping registers reports its progress to the others. */
    private static final long PROGRESS_MILLIS = 5_000;

    /** The number of registers in one batch of the dropping phase. A client's write may have to wait for one batch. */
    private static final int PAGE_SIZE = 200;

    /**
     * The two halves of a split, according to the map.
     *
     * @param own the cell of this node
     */
    private record Halves(StoredMap stored, String own) {
        String from() {
            return stored.holder();
        }

        /** The other half may split again before this one has finished, but that never moves the middle. */
        String into() {
            return stored.map().cellOf(stored.held().middle()).name();
        }

        String other() {
            return own.equals(from()) ? into() : from();
        }

        UserRange range() {
            return stored.rangeOf(own);
        }

        boolean isRunning() {
            return !range().equals(stored.held());
        }

        /** Includes the version, so that a split into the same cell has a new name after an abort. */
        String name() {
            return into() + " " + stored.map().entry(into()).orElseThrow().version() + " " + stored.held();
        }
    }

    private final LocalCell cell;
    private final Engine engine;
    private final PeerLinks links;
    private final SystemClock clock;
    private final BooleanSupplier isRecoveringWrites;

    /** How long each poll spends on dropping, which shares the writers and the links with clients' writes. */
    private final long dropMillis;

    private final Worker worker;
    private volatile SplitProgress progress = SplitProgress.NONE;

    // This and the following fields are confined to the worker's thread.
    private Dropping dropping = new Dropping("");
    private boolean joinedMarkerWritten;
    private int lastMarkersHash;
    private long lastProgressTicks;

    /**
     * @param percent the share of the time that dropping may use, from 1 to 99
     * @param recoversTaps whether this node is still recovering the writes of a previous incarnation
     */
    public Split(
            LocalCell cell,
            Engine engine,
            PeerLinks links,
            SystemClock clock,
            int percent,
            BooleanSupplier recoversTaps,
            Supervisor supervisor) {
        this.worker = supervisor.worker("split");
        this.cell = cell;
        this.engine = engine;
        this.links = links;
        this.clock = clock;
        this.dropMillis = POLL_MILLIS * percent / (100 - percent);
        this.isRecoveringWrites = recoversTaps;
    }

    /**
     * Validates the {@code cell} setting. Call it before the links start.
     *
     * @throws IOException if the node would move to the other half; the message includes the remedy
     */
    public void requireOwnHalf() throws IOException {
        MemberTable members = engine.members();
        ClusterMember known = members.get(engine.self());
        boolean changed = known.addressVersion() > 0 && !known.cell().equals(cell.name());
        if (changed && (halves().isRunning() || members.hasLeft(cell.name()))) {
            throw new IOException("cell: " + cell.name() + " (expected: " + known.cell()
                    + "); a node cannot move to the other half during or after a split");
        }
    }

    public void start() {
        Runnable startPolls = worker.repeatOnDemand(Duration.ofMillis(POLL_MILLIS), this::poll);
        cell.onMap(startPolls);
        // A restarted node reports the progress of its split without waiting for the first interval.
        worker.execute(this::poll);
        startPolls.run();
    }

    private Halves halves() {
        return new Halves(cell.stored(), cell.name());
    }

    /**
     * Returns whether a write of a previous incarnation may still be recovered here. Before the cutover, it will reach
     * the other half, because this node writes no marker until it has recovered all such writes.
     */
    public boolean handsOver(RegisterKey key) {
        Halves halves = halves();
        return halves.isRunning()
                && halves.stored().held().contains(key)
                && !engine.members().hasLeft(halves.other());
    }

    @Override
    public SplitProgress progress() {
        return progress;
    }

    // Operator requests.

    private interface OperatorRequest {
        void run() throws InterruptedException;
    }

    private CompletionStage<SplitProgress> submit(long delayMillis, OperatorRequest request) {
        return worker.submit(Duration.ofMillis(delayMillis), response -> run(request, response));
    }

    private void run(OperatorRequest request, CompletableFuture<SplitProgress> response) {
        try {
            engine.writes().refusal().ifPresent(reason -> {
                throw new NotWrittenException(reason);
            });
            request.run();
            poll();
            response.complete(progress);
        } catch (InterruptedException | StoreException e) {
            response.completeExceptionally(
                    new NotWrittenException("the node is shutting down, or its store has failed"));
        } catch (NotWrittenException | IllegalStateException | IllegalArgumentException e) {
            response.completeExceptionally(e);
        }
    }

    @Override
    public CompletionStage<SplitProgress> split(String into, List<String> urls) {
        return submit(0, () -> announce(into, urls))
                .thenCompose(now -> now.isRunning()
                        ? CompletableFuture.completedFuture(now)
                        : submit(DIAL_MILLIS, () -> begin(into, urls)));
    }

    private void announce(String into, List<String> urls) {
        // Version 1 loses to every other entry. A later entry without users would abort another operator's split.
        CellMap announced = CellMap.of(List.of(new CellMap.CellAssignment(into, 1, UserRange.POSITIONS, urls)));
        if (mayBegin(into) && cell.map().entry(into).isEmpty()) {
            cell.change(announced);
        }
    }

    private void begin(String into, List<String> urls) {
        StoredMap stored = cell.stored();
        if (mayBegin(into)) {
            LOG.info("Splitting cell {} at an operator's request: {} receives the upper half", stored.holder(), into);
            cell.change(stored.map().with(into, stored.held().middle(), urls));
        }
    }

    /** Returns false if this split is already running, and throws if it cannot start. */
    private boolean mayBegin(String into) {
        Halves halves = halves();
        StoredMap stored = halves.stored();
        require(
                !stored.isNone(),
                "this cluster has no cell map; start a gateway, and send all clients through it first");
        if (halves.isRunning()) {
            require(
                    halves.into().equals(into),
                    "the cell is splitting into " + halves.into() + "; wait for it to finish");
            return false;
        }
        require(stored.map().rangeOf(into).isEmpty(), "cell " + into + " has users already; see 'likewise cells list'");
        requireNewNodes(stored.holder(), into);
        return true;
    }

    private void requireNewNodes(String from, String into) {
        MemberTable members = engine.members();
        Set<String> regions = new TreeSet<>();
        List<ReplicaId> newNodes = new ArrayList<>();
        for (ReplicaId member : members.active()) {
            regions.add(member.region());
            if (members.get(member).cell().equals(into)) {
                require(
                        Marker.of(body(PhaseMarkers.keyOf(member))).isPresent(),
                        member + " has not completed its initial sync yet; wait for it");
                newNodes.add(member);
            }
        }
        newNodes.forEach(member -> regions.remove(member.region()));
        require(
                regions.isEmpty(),
                "cell " + into + " has no node in " + String.join(", ", regions) + "; start one in each region with"
                        + " --cell " + into + " and a --peer of cell " + from);
        for (ReplicaId member : members.active()) {
            String of = members.get(member).cell();
            require(of.equals(from) || of.equals(into), describeThirdCellMember(member, of));
        }
        List<String> linked = links.status().stream()
                .filter(PeerStatus::isUp)
                .map(PeerStatus::replica)
                .toList();
        require(
                newNodes.stream()
                        .anyMatch(member -> member.equals(engine.self()) || linked.contains(member.toString())),
                "this node cannot reach any node of cell " + into + "; start them, or repair the network");
    }

    private static String describeThirdCellMember(ReplicaId member, String cell) {
        return member + " is in cell " + cell + ", which is neither half; stop that node, and retire it";
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalStateException(message);
        }
    }

    @Override
    public CompletionStage<SplitProgress> abort() {
        return submit(0, () -> {
            Halves halves = halves();
            require(halves.isRunning(), "no split is running");
            require(!halves.range().isEmpty(), "this node is in neither half; ask another node");
            PhaseMarkers markers = markers(halves, engine.views());
            require(
                    !markers.members().hasLeft(halves.other()),
                    "the halves have already cut over; the split must run to completion");
            LOG.info("Aborting the split into {} at an operator's request", halves.into());
            mark(markers, Phase.STOPPED);
        });
    }

    // Phases.

    /** Returns false if there is nothing to do until the map changes. */
    private boolean poll() throws InterruptedException {
        try {
            // Read the views first, so that the map includes everything that they report.
            List<ShardView> views = engine.views();
            Halves halves = halves();
            if (halves.isRunning()) {
                advance(halves, views);
            } else {
                progress = SplitProgress.NONE;
                markJoined(halves);
            }
            return halves.isRunning();
        } catch (NotWrittenException | StoreException | IllegalStateException e) {
            engine.rethrowIfUnreported(e);
            LOG.debug("The split is waiting: {}", e.getMessage());
            return true;
        }
    }

    /** A node accepts writes only after its initial sync, so its marker proves that the sync is complete. */
    private void markJoined(Halves halves) throws InterruptedException {
        if (!joinedMarkerWritten && !halves.stored().isNone() && !halves.own().equals(halves.from())) {
            if (Marker.of(body(PhaseMarkers.keyOf(engine.self()))).isEmpty()) {
                write(Marker.JOINED);
            }
            joinedMarkerWritten = true;
        }
    }

    private PhaseMarkers markers(Halves halves, List<ShardView> views) {
        return new PhaseMarkers(halves.name(), engine.members(), views, this::body);
    }

    private Body body(RegisterKey key) {
        return engine.reads().registers(List.of(key)).get(0).register().body();
    }

    private void advance(Halves halves, List<ShardView> views) throws InterruptedException {
        PhaseMarkers markers = markers(halves, views);
        boolean cutOver = !halves.range().isEmpty() && markers.members().hasLeft(halves.other());
        String step = !cutOver
                ? markers.anyAborted() ? "aborting" : "handing-over"
                : markers.hasReached(engine.self(), Phase.DROPPED) ? "ending" : "dropping";
        List<String> waitsFor = new ArrayList<>(thirdCellMembers(halves, markers.members()));
        try {
            if (halves.range().isEmpty()) {
                return;
            }
            if (engine.writes().refusal().isPresent() || views.stream().anyMatch(ShardView::pending)) {
                waitsFor.add("this node: " + engine.writes().refusal().orElse("it is fetching a snapshot"));
            } else if (!cutOver && markers.anyAborted()) {
                waitsFor.addAll(advanceAbort(halves, markers));
            } else if (markers.phaseOf(engine.self()).isEmpty()) {
                waitsFor.addAll(fence(halves, markers));
            } else {
                waitsFor.addAll(cutOver ? finish(halves, markers) : handOver(halves, markers));
            }
        } finally {
            updateProgress(step, halves, markers, waitsFor);
        }
    }

    /** Describes the members of any third cell, which write no markers and would bridge the two halves. */
    private static List<String> thirdCellMembers(Halves halves, MemberTable members) {
        return members.active().stream()
                .filter(member -> !List.of(halves.from(), halves.into())
                        .contains(members.get(member).cell()))
                .map(member ->
                        describeThirdCellMember(member, members.get(member).cell()))
                .toList();
    }

    private void updateProgress(String step, Halves halves, PhaseMarkers markers, List<String> waitsFor) {
        if (!step.equals(progress.step())) {
            LOG.info("Split of cell {} into {}: {}", halves.from(), halves.into(), step);
        }
        if (!progress.isRunning() || markers.fingerprint() != lastMarkersHash) {
            lastMarkersHash = markers.fingerprint();
            lastProgressTicks = clock.ticks();
        }
        long idle = TimeUnit.MILLISECONDS.toSeconds(clock.ticks() - lastProgressTicks);
        progress =
                new SplitProgress(step, halves.from(), halves.into(), List.copyOf(waitsFor), markers.scanned(), idle);
    }

    // Each of the following methods advances by one phase if it can, and returns what it is waiting for.

    private List<String> fence(Halves halves, PhaseMarkers markers) throws InterruptedException {
        if (isRecoveringWrites.getAsBoolean()) {
            return List.of("this node is recovering the writes of its previous incarnation");
        }
        if (engine.writes().range().equals(halves.range())) {
            engine.writes().drainAndSealRange();
            mark(markers, Phase.FENCED);
        }
        return List.of();
    }

    private List<String> handOver(Halves halves, PhaseMarkers markers) throws InterruptedException {
        MemberTable members = markers.members();
        if (members.active().stream()
                .allMatch(member -> members.get(member).cell().equals(halves.own()))) {
            // This half has the only copy of the other half's likes, and must not drop them.
            return List.of("cell " + halves.other() + " has no member; start new nodes for it, or abort the split");
        }
        if (!markers.hasReached(engine.self(), Phase.READY)) {
            return markAfter(markers, Phase.FENCED, Phase.READY);
        }
        List<String> missing = markers.missing(Phase.READY);
        if (missing.isEmpty()) {
            links.separateFrom(halves.other());
            // Wait, so that a subsequent abort request finds the cutover in the member table.
            awaitCutover(halves.other());
        }
        return missing;
    }

    private void awaitCutover(String other) throws InterruptedException {
        while (!engine.await(() -> engine.members().hasLeft(other), POLL_MILLIS)) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    private List<String> finish(Halves halves, PhaseMarkers markers) throws InterruptedException {
        if (!markers.hasReached(engine.self(), Phase.DROPPED)) {
            return drop(halves, markers);
        }
        if (!markers.hasReached(engine.self(), Phase.READY)) {
            return markAfter(markers, Phase.DROPPED, Phase.READY);
        }
        List<String> missing = markers.missing(Phase.READY);
        if (missing.isEmpty()) {
            cell.finishSplit(halves.range());
        }
        return missing;
    }

    private List<String> drop(Halves halves, PhaseMarkers markers) throws InterruptedException {
        // A member that has not seen the cutover would relay the tombstones to the other half.
        List<String> missing = markers.missing(Phase.FENCED);
        if (!missing.isEmpty()) {
            return missing;
        }
        // One member drops the registers, and the others only verify that none is left.
        ReplicaId first = markers.members().active().iterator().next();
        if (!first.equals(engine.self()) && !markers.hasReached(first, Phase.DROPPED)) {
            return List.of(first + " is dropping the registers of the other half");
        }
        if (!dropping.round.equals(markers.round())) {
            dropping = new Dropping(markers.round());
        }
        if (!dropping.work(halves.range(), markers)) {
            return List.of("this node is dropping the registers of the other half, in shard " + dropping.shard);
        }
        for (int shard = 0; shard < engine.views().size(); shard++) {
            if (!engine.store()
                    .shard(shard)
                    .state()
                    .derived()
                    .containsAll(markers.members().retired())) {
                return List.of("this node is deriving the counter entries of the other half, in shard " + shard);
            }
        }
        mark(markers, Phase.DROPPED);
        return List.of();
    }

    private List<String> advanceAbort(Halves halves, PhaseMarkers markers) throws InterruptedException {
        if (!markers.hasReached(engine.self(), Phase.STOPPED)) {
            mark(markers, Phase.STOPPED);
            return List.of();
        }
        List<String> missing = markers.missing(Phase.STOPPED);
        if (missing.isEmpty()) {
            CellMap map = halves.stored().map();
            // If two splits ran concurrently, the loser's entry would otherwise receive the users next.
            for (CellMap.CellAssignment entry : map.entries()) {
                if (entry.from() == halves.stored().held().middle()) {
                    map = map.with(entry.name(), UserRange.POSITIONS, List.of());
                }
            }
            cell.change(map);
        }
        return missing;
    }

    private List<String> markAfter(PhaseMarkers markers, Phase required, Phase next) throws InterruptedException {
        List<String> missing = markers.missing(required);
        if (missing.isEmpty()) {
            mark(markers, next);
        }
        return missing;
    }

    private void mark(PhaseMarkers markers, Phase step) throws InterruptedException {
        long scanned = dropping.round.equals(markers.round()) ? dropping.scanned : 0;
        write(markers.next(engine.self(), step, scanned, engine.views()));
    }

    private void write(Marker marker) throws InterruptedException {
        BackdatedWrites.change(
                engine.writes(), Map.of(PhaseMarkers.keyOf(engine.self()), CountingRule.put(0, marker.body())));
    }

    /** Stops the work, which resumes when the node is restarted. */
    @Override
    public void close() {
        worker.close();
    }

    /** One pass over all registers. It starts again after a restart, or when the members change. */
    private final class Dropping {
        final String round;
        int shard;
        long scanned;
        private Optional<RegisterKey> after = Optional.empty();
        private long reportedAtTicks = Long.MIN_VALUE / 2;

        Dropping(String round) {
            this.round = round;
        }

        /** Drops registers for one time slice, unless the writers are busy. Returns whether the pass is complete. */
        boolean work(UserRange own, PhaseMarkers markers) throws InterruptedException {
            int shards = engine.views().size();
            long until = clock.ticks() + dropMillis;
            while (shard < shards && clock.ticks() < until && !engine.writes().isBusy()) {
                List<KeyedRegister> page = engine.reads().registersOf(shard, after, PAGE_SIZE);
                BackdatedWrites.drop(engine.writes(), foreign(page, own));
                scanned += page.size();
                after = page.size() < PAGE_SIZE
                        ? Optional.empty()
                        : Optional.of(page.get(PAGE_SIZE - 1).key());
                shard += after.isEmpty() ? 1 : 0;
            }
            if (shard < shards && clock.ticks() - reportedAtTicks >= PROGRESS_MILLIS) {
                reportedAtTicks = clock.ticks();
                mark(markers, Phase.FENCED);
            }
            return shard == shards;
        }

        private List<BackdatedWrite> foreign(List<KeyedRegister> page, UserRange own) {
            HybridTimestamp now = HybridTimestamp.ofMicros(clock.wallMicros());
            List<BackdatedWrite> drops = new ArrayList<>();
            for (KeyedRegister one : page) {
                LwwRegister register = one.stored().register();
                if (register.present() && !own.contains(one.key())) {
                    drops.add(new BackdatedWrite(
                            one.key(),
                            0,
                            HybridTimestamp.max(now, register.stamp().time().next())));
                }
            }
            return drops;
        }
    }
}
