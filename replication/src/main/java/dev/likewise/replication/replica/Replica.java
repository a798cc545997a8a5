package dev.likewise.replication.replica;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.Message;
import dev.likewise.replication.wire.SnapshotHeads;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The state machine of one shard on one node. It consumes inputs in batches and routes each to the component that
 * handles it.
 *
 * <p>Not thread-safe. It reads the store during a step but never writes to it. See
 * {@link dev.likewise.replication.store} for the driver's contract, {@code docs/internals/replication.md} for the
 * protocol, and {@code docs/internals/counting.md} for why counts are exact.
 */
public final class Replica implements Stepper {
    // The maximum age of the persisted clock while nothing else is written. Each write costs a sync.
    private static final long CLOCK_AGE_MAX_MICROS = 1_000_000;

    private final ReplicaId self;
    private final int shard;
    private final ShardReader store;
    private final Rules rules;

    private final int batchRows;

    private final HybridClock clock;

    /** The clock at the last commit. Unlike {@link ShardState#clock}, it follows a wall clock that is set back. */
    private HybridTimestamp includedUntil;

    private final DeltaLog log;
    private final RollbackDetector rollbacks;
    private final ForkDetector forks;
    private final RetiredCounterEntries retired;
    private final CounterEntryPurging entryPurging;
    private final Counting counting;
    private final CellRange range;
    private final WriteApplier writes;
    private final RemoteDeltas deltas;
    private final Peers peers;
    private final CountLaneValues lane;
    private final Trimming trimming;
    private final Purging purging;
    private final SnapshotSource source;
    private final SnapshotSink sink;
    private final SnapshotDonors donors;
    private final DigestPass pass;
    private final AntiEntropyScheduler antiEntropy;

    private ShardState state;
    private MemberTable members;
    private boolean allPeersContacted;
    private boolean onlyUpkeep;

    /** The most recent scan, or {@code null}. */
    private RegisterScan scan;

    /** Whether the shard has no data and waits for its first snapshot. */
    private boolean joining;

    /**
     * Loads the replica from its store.
     *
     * @param self this replica, the owner of the store
     * @param members all replicas known to this node
     * @param store read during {@link #step} only
     * @param startMode how to start if the shard has no data
     */
    public Replica(
            ReplicaSettings settings,
            ReplicaId self,
            int shard,
            MemberTable members,
            ShardReader store,
            StartMode startMode) {
        this(settings, self, shard, members, store, startMode, new Rules());
    }

    Replica(
            ReplicaSettings settings,
            ReplicaId self,
            int shard,
            MemberTable members,
            ShardReader reader,
            StartMode beginning,
            Rules rules) {
        this.self = self;
        this.shard = shard;
        this.members = members;
        // An undecodable counter is treated as lost, and is repaired like one.
        this.store = reader.skipping(row -> {});
        this.rules = rules;
        state = store.state();
        joining = beginning != StartMode.INITIALIZED && state.applied().equals(VersionVector.EMPTY);

        batchRows = settings.snapshots().chunkRows();
        clock = new HybridClock(settings.maxClockDriftMicros(), state.clock());
        includedUntil = state.clock();
        log = new DeltaLog(self, settings.deltaBytes(), clock, state.applied().of(self));
        rollbacks = new RollbackDetector(self, rules, store, log.end());
        rollbacks.members(members);
        forks = new ForkDetector(self, rules, store, state);
        retired = new RetiredCounterEntries(self, rules, state.derived());
        retired.members(members);
        entryPurging = new CounterEntryPurging(self, rules, store, log);
        counting = new Counting(self, rules, retired, entryPurging, log);
        lane = new CountLaneValues(settings.lane(), rules);
        range = new CellRange(self, rules);
        range.members(members);
        writes = new WriteApplier(self, clock, rules, counting, log, lane, range);
        deltas = new RemoteDeltas(self, clock, rules, counting, forks);
        peers = new Peers(self, shard, settings, rules, store);
        donors = new SnapshotDonors(self, settings.relayGraceMillis(), rules, peers);
        trimming = new Trimming(self, settings.retention(), rules, store, peers, rollbacks);
        source = new SnapshotSource(settings.snapshots(), store);
        sink = new SnapshotSink(self, settings.snapshots(), clock, rules, counting, forks, store);
        pass = new DigestPass(self, shard, settings, rules, peers, state.pass());
        antiEntropy = new AntiEntropyScheduler(self, pass, settings, rules, store, peers, counting, forks);
        purging = new Purging(self, settings.purge(), rules, store, peers, counting, entryPurging, antiEntropy);
    }

    /**
     * Returns the state to publish once the last step is durable. Before the first step, this is the stored state.
     *
     * <p>The view guarantees completeness only up to the stored clock, not the running one. A reloaded replica starts
     * at the stored clock, so its next stamps may come right after it if the wall clock was set back.
     */
    @Override
    public ShardView view() {
        // Positions that are known but not applied here. They let an origin detect that it has lost deltas.
        VersionVector unapplied =
                VersionVector.merge(lane.beyond(state.applied()), sink.beyond(state.applied(), members));
        return new ShardView(
                shard,
                state.applied(),
                state.purged(),
                state.horizon(),
                includedUntil,
                peers.watermarks.reached(),
                Math.max(0, log.end().seq() - peers.farthestAckedSeq()),
                isPending(),
                purging.gauges(),
                unapplied,
                state.forks(),
                retired.count(),
                range.progress(state, retired.isPending(), awaitsComparison()),
                peers.progress());
    }

    /** Whether the shard is waiting for a snapshot or merging one. */
    private boolean isPending() {
        return joining || sink.isPending();
    }

    /** Releases the open read snapshots. The replica must not be used afterward. */
    @Override
    public void close() {
        source.closeAll();
        antiEntropy.close();
    }

    /**
     * Handles a batch of inputs, in order.
     *
     * @param now the time of all inputs
     * @param inputs may be empty
     * @return the commit, and the effects that may happen once it is durable
     * @throws dev.likewise.replication.store.StoreException if a read fails; the driver must discard the replica
     */
    @Override
    public StepOutcome step(Now now, List<Input> inputs) {
        StepState step = new StepState(now, state, members, store);
        if (WriteApplier.isPlausible(now.wallMicros()) && rules.resetsClock(clock.isFarAhead(now.wallMicros()))) {
            clock.reset(now.wallMicros(), rules.announcedTime(includedUntil));
            peers.clockReset(clock.limit(now.wallMicros()));
        }
        if (isScanDue(step) && inputs.stream().anyMatch(Input.Proceed.class::isInstance)) {
            advanceScan(step);
        }
        loadTapped(step, inputs);
        Router router = new Router(step);
        inputs.forEach(input -> input.accept(router));
        // During a snapshot merge, counter entries are ahead of the deltas.
        if (!isPending()) {
            step.regressed.forEach(antiEntropy::suspect);
        }
        if (step.ticked) {
            tick(step);
        }
        if (step.proceeds) {
            proceed(step);
        }
        step.unfinished |= isScanDue(step) || purging.hasWork() || source.hasWork() || sink.hasWork(step);
        log.seal(step);
        step.advance(self, log.end());
        antiEntropy.stepped(step);
        onlyUpkeep = !step.unfinished && antiEntropy.isUpkeep();
        step.unfinished |= antiEntropy.hasWork(step);
        List<StoredDelta> own = step.deltasOf(self);
        own.forEach(added -> rollbacks.sealed(added.position()));
        peers.flush(step, own, log.end());
        if (!sink.isMerging()) {
            // A merge may not have reached a subject's counter entries yet, so the lane's values stay until it ends.
            lane.dropApplied(step);
        }
        Optional<Commit> commit = buildCommit(step);
        commit.ifPresent(made -> purging.committed(made.registers()));
        return new StepOutcome(
                commit,
                step.idempotencyRecords,
                step.replies,
                step.sends,
                counts(step),
                step.recount,
                step.laneEntries,
                view(),
                step.faults,
                step.tally(),
                step.unfinished);
    }

    @Override
    public boolean hasOnlyUpkeep() {
        return onlyUpkeep;
    }

    private static void loadTapped(StepState step, List<Input> inputs) {
        List<RegisterKey> keys = new ArrayList<>(inputs.size());
        List<Subject> subjects = new ArrayList<>(inputs.size());
        for (Input input : inputs) {
            if (input instanceof Input.LocalWrite write) {
                keys.add(write.key());
                subjects.add(write.key().subject());
            }
        }
        step.load(keys);
        step.loadCounters(subjects);
    }

    /** Runs the periodic work. */
    private void tick(StepState step) {
        forks.tick(step);
        trimming.tick(step);
        purging.tick(step, mayPurge());
        source.tick(step);
        sink.tick(step);
        requestFirstSnapshot(step);
        antiEntropy.tick(step, isIncomparable());
    }

    private boolean isScanDue(StepState step) {
        return retired.isPending() || range.mustDrop(step.held);
    }

    private void advanceScan(StepState step) {
        if (scan == null || scan.hasEnded()) {
            Optional<CellState> dropping = range.mustDrop(step.held) ? Optional.of(members.cell()) : Optional.empty();
            scan = new RegisterScan(store, counting, retired, dropping, batchRows);
        }
        range.countScanned(scan.advance(step));
    }

    /** Performs one increment of each other background task. */
    private void proceed(StepState step) {
        purging.work(step, mayPurge());
        source.serve(step);
        sink.merge(step).ifPresent(head -> merged(step, head));
        // The driver does not pace the increments that it grants for other work.
        if (onlyUpkeep || !antiEntropy.isUpkeep() || isIncomparable()) {
            antiEntropy.work(step, isIncomparable());
        }
        if (awaitsComparison()) {
            range.countScanned(step.hashed);
        }
    }

    private boolean awaitsComparison() {
        return range.isHandingOver() && !antiEntropy.matchesOtherHalf(members);
    }

    /** Whether the registers may differ from those of a peer that has applied the same deltas. */
    private boolean isIncomparable() {
        return isPending() || rules.pausesComparing(members.cell().isDropping() || range.mustDrop(state.held()));
    }

    private boolean mayPurge() {
        return rules.mayPurge(isPending() || retired.isPending(), allPeersContacted, members.isRetired(self));
    }

    private void merged(StepState step, SnapshotHeads.Head head) {
        joining = false;
        if (WriteApplier.isPlausible(step.now.wallMicros())) {
            clock.observe(head.clock(), step.now.wallMicros());
        }
        step.recount = true;
        forks.merged(step, head);
        antiEntropy.merged(step);
        donors.merged();
        peers.snapshotMerged(step, head.applied());
    }

    private void requestFirstSnapshot(StepState step) {
        if (joining && !sink.isPending()) {
            donors.forJoining(step).ifPresent(donor -> sink.request(step, donor));
        }
    }

    private Optional<Commit> buildCommit(StepState step) {
        long wallMicros = step.now.wallMicros();
        if (step.isEmpty() && !(step.ticked && isClockOld(wallMicros))) {
            return Optional.empty();
        }
        // With an implausible wall clock, taps are rejected and the clock does not advance.
        boolean moves = WriteApplier.isPlausible(wallMicros) && clock.latest().packed() < Long.MAX_VALUE;
        includedUntil = moves ? clock.now(wallMicros) : clock.latest();
        HybridTimestamp highWater =
                HybridTimestamp.max(HybridTimestamp.max(state.clock(), includedUntil), sink.lastId());
        state = step.nextState(highWater, peers.watermarks.toStore(includedUntil))
                .withForks(forks.tips(), forks.unproven())
                .withPass(pass.state());
        return Optional.of(new Commit(
                shard,
                step.registerWrites(),
                step.counterWrites(),
                step.deltas(),
                step.trims,
                step.stage,
                step.elementRowWrites(),
                state));
    }

    /** Returns the latest time that a correct clock can show. An implausible wall clock says nothing about it. */
    private HybridTimestamp latestCorrectTime(StepState step) {
        long wallMicros = step.now.wallMicros();
        return WriteApplier.isPlausible(wallMicros) ? clock.limit(wallMicros) : clock.latest();
    }

    /** An idle shard still persists its clock, so that its peers learn that they are up to date. */
    private boolean isClockOld(long wallMicros) {
        return WriteApplier.isPlausible(wallMicros)
                && (wallMicros - includedUntil.micros() >= CLOCK_AGE_MAX_MICROS
                        || includedUntil.compareTo(clock.latest()) > 0);
    }

    /**
     * Returns the counts whose watchers to notify. During a snapshot merge these are only the counts of subjects
     * written here, because users must see their own taps immediately. The others follow when the merge ends; see
     * {@link StepOutcome#recount}. Reads do not depend on this, because they see every durable commit.
     */
    private Map<Subject, PnVector> counts(StepState step) {
        Map<Subject, PnVector> counts = step.counts();
        if (sink.isMerging()) {
            Set<Subject> tapped = step.replies.stream()
                    .map(reply -> reply.write().key().subject())
                    .collect(Collectors.toSet());
            counts.keySet().retainAll(tapped);
        }
        return counts;
    }

    private boolean acceptsFrom(ReplicaId peer) {
        return rules.acceptsFrom(members.isRetired(peer));
    }

    /** Dispatches each input to the component that handles it. */
    private final class Router implements Input.Visitor {
        private final StepState step;

        private Router(StepState step) {
            this.step = step;
        }

        @Override
        public void write(Input.LocalWrite write) {
            step.replies.add(new StepOutcome.WriteReply(write, writes.apply(step, write)));
        }

        @Override
        public void received(Input.Received received) {
            received.message().accept(new FromPeer(step, received.from()));
        }

        @Override
        public void report(Input.PeerReport report) {
            if (acceptsFrom(report.from())) {
                checkReport(report.from(), report.view());
                lane.confirm(step, report.from(), report.view().applied().seq(report.from()));
                peers.report(step, report.from(), report.view());
            }
        }

        @Override
        public void peerUp(Input.PeerUp up) {
            if (acceptsFrom(up.peer())) {
                checkReport(up.peer(), up.view());
                lane.confirm(step, up.peer(), up.view().applied().seq(up.peer()));
                peers.up(step, up.peer(), up.view());
                antiEntropy.linkChanged(step, up.peer());
                pass.announce(step, up.peer());
                sink.peerUp(step, up.peer());
                requestFirstSnapshot(step);
            }
        }

        @Override
        public void peerDown(Input.PeerDown down) {
            peers.down(down.peer(), latestCorrectTime(step));
            antiEntropy.linkChanged(step, down.peer());
        }

        @Override
        public void members(Input.MembersUpdate update) {
            members = update.table();
            step.members = members;
            retired.members(members);
            range.members(members);
            rollbacks.members(members);
            members.retired().stream().filter(peer -> !acceptsFrom(peer)).forEach(peer -> {
                peers.removeRetired(peer, latestCorrectTime(step));
                lane.removeOrigin(step, peer);
            });
        }

        @Override
        public void tick(Input.Tick tick) {
            step.ticked = true;
        }

        @Override
        public void proceed(Input.Proceed proceed) {
            step.proceeds = true;
        }

        @Override
        public void allPeersContacted(Input.AllPeersContacted met) {
            allPeersContacted = true;
        }

        @Override
        public void repair(Input.Repair repair) {
            // The session may have measured the same discrepancy.
            antiEntropy.cancel(step);
            counting.repair(step, repair);
        }

        @Override
        public void recheck(Input.Recheck recheck) {
            antiEntropy.suspect(recheck.subject());
        }

        @Override
        public void deriveRows(Input.DeriveRows rows) {
            step.load(rows.rows().stream().map(ElementRow::key).toList());
            step.rebuildRows(rows.rows());
        }

        @Override
        public void purgeEntries(Input.PurgeCounterEntries purge) {
            // During a snapshot merge, counter entries are ahead of the applied vector.
            if (!isPending()) {
                entryPurging.request(step, purge.subject());
            }
        }

        /** Checks a report for evidence that a log is lost or forked, or that the peer has purged too early. */
        private void checkReport(ReplicaId peer, PeerView view) {
            rollbacks.peerApplied(step, peer, view.applied().of(self));
            rollbacks.peerKnows(step, peer, view.unapplied().of(self));
            if (!joining && forks.detect(step, peer, view) && !view.pending()) {
                sink.request(step, peer);
            }
            if (!isPending() && !view.pending() && !step.applied.covers(view.purged())) {
                String detail =
                        "it has purged up to " + view.purged() + ", this shard has applied only " + step.applied;
                step.fault(StepOutcome.ReplicaFault.Kind.PURGED_BEYOND, peer, self, detail);
            }
        }
    }

    /** Dispatches each message from a peer to the component that handles it. */
    private final class FromPeer implements Message.Visitor<Void> {
        private final StepState step;
        private final ReplicaId from;

        private FromPeer(StepState step, ReplicaId from) {
            this.step = step;
            this.from = from;
        }

        @Override
        public Void deltas(Message.Deltas message) {
            if (!acceptsFrom(from) || joining) {
                return null;
            }
            if (message.origin().equals(self)) {
                ownDeltas(message);
                return null;
            }
            if (forks.isForked(message.origin())) {
                // A delta does not identify the branch that it belongs to.
                return null;
            }
            boolean anyNew = deltas.apply(step, from, message);
            peers.received(step, from, message.origin(), anyNew);
            return null;
        }

        /** Handles local deltas echoed by a peer. They are not applied, but show how much of the log the peer has. */
        private void ownDeltas(Message.Deltas message) {
            int last = message.deltas().size() - 1;
            if (last >= 0 && message.deltas().get(last).length >= Long.BYTES) {
                long chain = ByteBuffer.wrap(message.deltas().get(last)).getLong();
                rollbacks.peerApplied(step, from, new LogPosition(message.firstSeq() + last, chain));
            }
        }

        @Override
        public Void ack(Message.Ack ack) {
            if (acceptsFrom(from)) {
                rollbacks.peerApplied(step, from, ack.applied().of(self));
                peers.ack(step, from, ack.applied());
            }
            return null;
        }

        @Override
        public Void pull(Message.Pull pull) {
            peers.pull(step, from, pull.origin(), pull.afterSeq());
            return null;
        }

        @Override
        public Void trimmed(Message.Trimmed trimmed) {
            boolean gap = step.applied.seq(trimmed.origin()) + 1 < trimmed.firstSeq();
            boolean serves = peers.reported(from).map(view -> !view.pending()).orElse(false);
            if (acceptsFrom(from) && gap && serves && !trimmed.origin().equals(self) && !sink.isPending()) {
                sink.request(step, donors.forGap(step, from, trimmed));
            }
            return null;
        }

        @Override
        public Void snapshotPull(Message.SnapshotPull pull) {
            // A new node must be a durable member before the snapshot starts, so that no member purges without it.
            boolean member = members.isActive(from);
            if (member && !joining && pull.chunk() == 1) {
                sink.yieldTo(step, from);
            }
            source.pull(step, from, pull, member, isPending());
            return null;
        }

        @Override
        public Void snapshotPart(Message.SnapshotPart part) {
            if (acceptsFrom(from)) {
                sink.part(step, from, part)
                        .ifPresent(head ->
                                rollbacks.peerKnows(step, from, head.applied().of(self)));
            }
            return null;
        }

        @Override
        public Void snapshotGone(Message.SnapshotGone gone) {
            sink.gone(step, from, gone);
            return null;
        }

        @Override
        public Void lane(Message.CountLane message) {
            boolean taken = acceptsFrom(from) && rules.acceptsEntry(from, self, members.isRetired(from));
            if (taken && !joining) {
                rules.acceptLaneValues(
                        step, lane, from, message.end(), message.counterEntries(), step.applied.seq(from));
            }
            return null;
        }

        @Override
        public Void digest(Message.Digest digest) {
            if (acceptsFrom(from)) {
                antiEntropy.receive(step, from, digest, isIncomparable());
            }
            return null;
        }

        @Override
        public Void digestRows(Message.DigestRows rows) {
            if (acceptsFrom(from)) {
                antiEntropy.rows(step, from, rows);
            }
            return null;
        }
    }

    /** How a replica starts if its shard has no data. */
    public enum StartMode {
        /** The shard is known to be empty, and accepts writes immediately. */
        INITIALIZED,
        /** The node is new. The shard fetches a snapshot from a peer before it does anything else. */
        JOINING
    }
}
