package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.StepState.ColumnCache;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.SnapshotHeads;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One shard on one node. It takes inputs in batches and routes each to the class that handles it.
 *
 * <p>Not thread-safe. It reads the store during a step and never writes. {@link dev.likewise.replication.store} holds
 * the driver's part of the contract, {@code docs/replication.md} the protocol, {@code docs/counting.md} why counts are
 * exact.
 */
public final class Replica implements Stepper {
    // How old the durable clock may get while nothing else is written. Each write costs a sync.
    private static final long CLOCK_AGE_MAX_MICROS = 1_000_000;

    private final ReplicaId self;
    private final int shard;
    private final ShardReader store;
    private final Rules rules;
    private final boolean founding;
    private final long foundingGraceMillis;
    private final int pieceRows;

    private final ColumnCache columns = new ColumnCache();
    private final HybridClock clock;
    private final OwnLog log;
    private final RollbackDetector rollbacks;
    private final ForkDetector forks;
    private final RetiredColumns retired;
    private final ColumnPurging columnPurging;
    private final Counting counting;
    private final LocalTaps taps;
    private final RemoteRecords records;
    private final Peers peers;
    private final CountLaneValues lane;
    private final Trimming trimming;
    private final Purging purging;
    private final SnapshotSource source;
    private final SnapshotSink sink;
    private final Sponsors sponsors;
    private final Digests digests;

    private ShardState state;
    private MemberTable members;
    private boolean allMet;

    /** Whether the shard has no data and waits for its first snapshot. */
    private boolean newcomer;

    /** Since when this founding node has seen only members without data, in ticks. */
    private OptionalLong emptySince = OptionalLong.empty();

    /**
     * Makes the replica from its store.
     *
     * @param self this replica, the owner of the store
     * @param members all replicas that this node has heard of
     * @param store read during {@link #step} only
     * @param beginning what it means if the shard has no data
     */
    public Replica(
            ReplicaSettings settings,
            ReplicaId self,
            int shard,
            MemberTable members,
            ShardReader store,
            Beginning beginning) {
        this(settings, self, shard, members, store, beginning, new Rules());
    }

    Replica(
            ReplicaSettings settings,
            ReplicaId self,
            int shard,
            MemberTable members,
            ShardReader store,
            Beginning beginning,
            Rules rules) {
        this.self = self;
        this.shard = shard;
        this.members = members;
        this.store = store;
        this.rules = rules;
        state = store.state();
        newcomer = beginning != Beginning.SETTLED && state.applied().equals(VersionVector.EMPTY);
        founding = beginning == Beginning.FOUNDING;
        foundingGraceMillis = settings.relayGraceMillis();
        pieceRows = settings.snapshots().chunkRows();
        clock = new HybridClock(settings.maxClockDriftMicros(), state.clock());
        log = new OwnLog(self, settings.recordBytes(), clock, state.applied().of(self));
        rollbacks = new RollbackDetector(self, rules, store, log.end());
        rollbacks.members(members);
        forks = new ForkDetector(self, rules, store, state);
        retired = new RetiredColumns(self, rules, store, state.derived());
        retired.members(members);
        columnPurging = new ColumnPurging(self, rules, store, log);
        counting = new Counting(self, rules, retired, columnPurging, log);
        lane = new CountLaneValues(settings.lane(), rules);
        taps = new LocalTaps(self, clock, rules, counting, log, lane);
        records = new RemoteRecords(self, clock, rules, counting, forks);
        peers = new Peers(self, shard, settings, rules, store);
        sponsors = new Sponsors(self, settings.relayGraceMillis(), peers);
        trimming = new Trimming(self, settings.retention(), rules, store, peers, rollbacks);
        purging = new Purging(self, settings.purge(), rules, store, peers, counting, columnPurging);
        source = new SnapshotSource(settings.snapshots(), store);
        sink = new SnapshotSink(self, settings.snapshots(), clock, rules, counting, forks, store);
        digests = new Digests(self, shard, settings, rules, store, peers, counting, forks);
    }

    /**
     * The state to publish once the last step is durable. Before the first step it is the state in the store.
     *
     * <p>The view promises all taps up to the stored clock, not the running clock. A reloaded replica starts at the
     * stored clock. If the wall clock was set back, its next stamps come right after that.
     */
    @Override
    public ShardView view() {
        // Known positions that are not applied here. Their origins learn from them if they have lost records.
        VersionVector heard = VersionVector.merge(lane.beyond(state.applied()), sink.beyond(state.applied(), members));
        return new ShardView(
                shard,
                state.applied(),
                state.purged(),
                state.horizon(),
                state.clock(),
                peers.heardUntil(),
                Math.max(0, log.end().seq() - peers.farthestAckedSeq()),
                isPending(),
                purging.gauges(),
                heard,
                state.forks(),
                peers.progress());
    }

    /** Whether the shard waits for a snapshot or merges one. */
    private boolean isPending() {
        return newcomer || sink.isPending();
    }

    /** Frees the open views of the store. The replica must not be used afterwards. */
    @Override
    public void close() {
        retired.close();
        source.closeAll();
        digests.close();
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
    public Outcome step(Now now, List<Input> inputs) {
        StepState step = new StepState(now, state, members, store, columns);
        retired.begin();
        step.load(tappedKeys(inputs));
        Router router = new Router(step);
        inputs.forEach(input -> input.accept(router));
        if (step.ticked) {
            tick(step);
        }
        if (step.proceeds) {
            proceed(step);
        }
        step.unfinished |=
                purging.hasWork() || retired.hasWork() || source.hasWork() || sink.hasWork(step) || digests.hasWork();
        log.seal(step);
        step.advance(self, log.end());
        List<StoredRecord> own = step.recordsOf(self);
        own.forEach(added -> rollbacks.sealed(added.position()));
        peers.flush(step, own, log.end());
        if (!sink.isMerging()) {
            // A merge does not publish its columns, so the values of the count lane stay until it ends.
            lane.settle(step);
        }
        Optional<Commit> commit = commit(step);
        commit.ifPresent(made -> purging.committed(made.registers()));
        return new Outcome(
                commit,
                step.receipts,
                step.replies,
                step.sends,
                counts(step),
                step.recount,
                step.ahead,
                view(),
                step.faults,
                step.tally(),
                step.unfinished);
    }

    private static List<RegisterKey> tappedKeys(List<Input> inputs) {
        List<RegisterKey> keys = new ArrayList<>(inputs.size());
        for (Input input : inputs) {
            if (input instanceof Input.Tap tap) {
                keys.add(tap.key());
            }
        }
        return keys;
    }

    /** Runs the periodic work. */
    private void tick(StepState step) {
        forks.tick(step);
        trimming.tick(step);
        purging.tick(step, mayPurge());
        source.tick(step);
        sink.tick(step);
        askIfNewcomer(step);
        digests.tick(step, isPending());
    }

    /** Does one piece of each long task. */
    private void proceed(StepState step) {
        purging.work(step, mayPurge());
        retired.work(step, pieceRows);
        source.serve(step);
        sink.merge(step).ifPresent(head -> merged(step, head));
        digests.work(step, isPending());
    }

    private boolean mayPurge() {
        return rules.mayPurge(isPending() || digests.isBusy() || retired.isPending(), allMet);
    }

    private void merged(StepState step, SnapshotHeads.Head head) {
        if (newcomer) {
            // Ignores the drift limit: no new stamp may be below the clock of the snapshot's source.
            clock.startAt(head.clock());
            newcomer = false;
        } else if (LocalTaps.isPlausible(step.now.wallMicros())) {
            clock.observe(head.clock(), step.now.wallMicros());
        }
        step.recount = true;
        forks.merged(step, head);
        digests.merged();
        sponsors.merged();
        peers.jumped(step, head.applied());
    }

    /** Asks a peer for the first snapshot, or begins without one if all members are empty. */
    private void askIfNewcomer(StepState step) {
        if (newcomer && !sink.isPending()) {
            if (sponsors.exist(step)) {
                sponsors.forNewcomer(step).ifPresent(sponsor -> sink.ask(step, sponsor));
            } else {
                newcomer = !founding || !mayFound(step.now);
            }
        }
    }

    /**
     * Whether this founding node may begin without a snapshot: all known members have reported that they are empty. A
     * configured peer that it has not met may have data. The node waits for it for the grace time, or without limit
     * while no peer of another region is connected.
     *
     * <p>Empty siblings prove little, because a region can lose all its disks at once. So all of them must have met
     * their peers, and other regions get the grace time to dial in.
     */
    private boolean mayFound(Now now) {
        boolean othersAreEmpty = members.active().stream()
                .filter(member -> !member.equals(self))
                .allMatch(member ->
                        peers.reported(member).map(PeerView::takesNothing).orElse(false));
        boolean otherRegion =
                peers.connected().stream().anyMatch(peer -> !peer.peer.region().equals(self.region()));
        boolean allHaveMetAll = allMet
                && peers.connected().stream().allMatch(peer -> peer.view().allMet());
        if (!othersAreEmpty || (!otherRegion && !allHaveMetAll)) {
            emptySince = OptionalLong.empty();
            return false;
        }
        if (emptySince.isEmpty()) {
            emptySince = OptionalLong.of(now.ticks());
        }
        boolean onlySiblings = !otherRegion && !peers.connected().isEmpty();
        return (allMet && !onlySiblings) || now.ticks() - emptySince.getAsLong() >= foundingGraceMillis;
    }

    private Optional<Commit> commit(StepState step) {
        long wallMicros = step.now.wallMicros();
        if (step.isEmpty() && !(step.ticked && isClockOld(wallMicros))) {
            return Optional.empty();
        }
        // With an implausible wall clock no tap is taken, and the clock stands still.
        boolean moves = LocalTaps.isPlausible(wallMicros) && clock.highWater().packed() < Long.MAX_VALUE;
        state = step.nextState(moves ? clock.now(wallMicros) : clock.highWater())
                .withShared(rollbacks.shared())
                .withForks(forks.tips(), forks.unproven());
        return Optional.of(new Commit(
                shard,
                step.registerWrites(),
                step.columnWrites(),
                step.records(),
                step.trims,
                step.stage,
                step.memberRowWrites(),
                state));
    }

    /** An idle shard still writes its clock, so that its peers learn that they are up to date. */
    private boolean isClockOld(long wallMicros) {
        return LocalTaps.isPlausible(wallMicros) && wallMicros - state.clock().micros() >= CLOCK_AGE_MAX_MICROS;
    }

    /**
     * The counts to publish. While a snapshot is merged these are only the counts of posts that were tapped here,
     * because the user must see the own tap at once. All others follow when the merge ends, see
     * {@link Outcome#recount}.
     */
    private Map<Subject, PnVector> counts(StepState step) {
        Map<Subject, PnVector> counts = step.counts();
        if (sink.isMerging()) {
            Set<Subject> tapped = step.replies.stream()
                    .map(reply -> reply.tap().key().subject())
                    .collect(Collectors.toSet());
            counts.keySet().retainAll(tapped);
        }
        return counts;
    }

    private boolean takesFrom(ReplicaId peer) {
        return rules.takesFrom(members.isRetired(peer));
    }

    /** Gives each input to the class that handles it. */
    private final class Router implements Input.Visitor {
        private final StepState step;

        private Router(StepState step) {
            this.step = step;
        }

        @Override
        public void tap(Input.Tap tap) {
            step.replies.add(new Outcome.Reply(tap, taps.take(step, tap)));
        }

        @Override
        public void received(Input.Received received) {
            received.message().accept(new FromPeer(step, received.from()));
        }

        @Override
        public void report(Input.Report report) {
            if (takesFrom(report.from())) {
                judge(report.from(), report.view());
                lane.confirm(step, report.from(), report.view().applied().seq(report.from()));
                peers.report(step, report.from(), report.view());
            }
        }

        @Override
        public void peerUp(Input.PeerUp up) {
            if (takesFrom(up.peer())) {
                judge(up.peer(), up.view());
                lane.confirm(step, up.peer(), up.view().applied().seq(up.peer()));
                peers.up(step, up.peer(), up.view());
                digests.linkChanged(step, up.peer());
                sink.peerUp(step, up.peer());
                askIfNewcomer(step);
            }
        }

        @Override
        public void peerDown(Input.PeerDown down) {
            peers.down(down.peer());
            digests.linkChanged(step, down.peer());
        }

        @Override
        public void members(Input.Members heard) {
            members = heard.table();
            step.members = members;
            retired.members(members);
            rollbacks.members(members);
            members.retired().stream().filter(peer -> !takesFrom(peer)).forEach(peer -> {
                peers.forget(peer);
                lane.forget(step, peer);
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
        public void allMet(Input.AllMet met) {
            allMet = true;
        }

        @Override
        public void repair(Input.Repair repair) {
            counting.repair(step, repair);
        }

        @Override
        public void deriveRows(Input.DeriveRows rows) {
            step.load(rows.rows().stream().map(MemberRow::key).toList());
            step.deriveAnew(rows.rows());
        }

        @Override
        public void purgeColumns(Input.PurgeColumns purge) {
            // During a merge, columns are ahead of the applied vector.
            if (!isPending()) {
                columnPurging.request(step, purge.subject());
            }
        }

        /** Checks a report: it may show that a log is lost or forked, or that the peer has purged too early. */
        private void judge(ReplicaId peer, PeerView view) {
            rollbacks.has(step, peer, view.applied().of(self));
            rollbacks.heard(step, peer, view.heard().of(self));
            if (!newcomer && forks.judge(step, peer, view) && !view.pending()) {
                sink.ask(step, peer);
            }
            if (!isPending() && !view.pending() && !step.applied.covers(view.purged())) {
                String detail =
                        "it has purged up to " + view.purged() + ", this shard has applied only " + step.applied;
                step.fault(Outcome.Fault.Kind.PURGED_BEYOND, peer, self, detail);
            }
        }
    }

    /** Gives each message of a peer to the class that handles it. */
    private final class FromPeer implements Message.Visitor<Void> {
        private final StepState step;
        private final ReplicaId from;

        private FromPeer(StepState step, ReplicaId from) {
            this.step = step;
            this.from = from;
        }

        @Override
        public Void records(Message.Records message) {
            if (!takesFrom(from) || newcomer) {
                return null;
            }
            if (message.origin().equals(self)) {
                ownRecords(message);
                return null;
            }
            if (forks.isForked(message.origin())) {
                // A record does not say to which branch it belongs.
                return null;
            }
            boolean anyNew = records.apply(step, from, message);
            peers.received(step, from, message.origin(), anyNew);
            return null;
        }

        /** A peer sends own records back. This replica applies none, but they show how far the peer has its log. */
        private void ownRecords(Message.Records message) {
            int last = message.records().size() - 1;
            if (last >= 0 && message.records().get(last).length >= Long.BYTES) {
                long chain = ByteBuffer.wrap(message.records().get(last)).getLong();
                rollbacks.has(step, from, new LogPosition(message.firstSeq() + last, chain));
            }
        }

        @Override
        public Void ack(Message.Ack ack) {
            if (takesFrom(from)) {
                rollbacks.has(step, from, ack.applied().of(self));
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
            if (takesFrom(from) && gap && serves && !trimmed.origin().equals(self) && !sink.isPending()) {
                sink.ask(step, sponsors.forGap(step, from, trimmed));
            }
            return null;
        }

        @Override
        public Void snapshotPull(Message.SnapshotPull pull) {
            // A newcomer must be a durable member before the snapshot begins: from then on no member purges without it.
            boolean member = members.isActive(from);
            if (member && !newcomer && pull.chunk() == 1) {
                sink.giveWay(step, from);
            }
            source.pull(step, from, pull, member, isPending());
            return null;
        }

        @Override
        public Void snapshotPart(Message.SnapshotPart part) {
            if (takesFrom(from)) {
                sink.part(step, from, part)
                        .ifPresent(head ->
                                rollbacks.heard(step, from, head.applied().of(self)));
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
            boolean taken = takesFrom(from) && rules.takesColumn(from, self, members.isRetired(from));
            if (taken && !newcomer) {
                rules.takeAhead(step, lane, from, message.end(), message.columns(), step.applied.seq(from));
            }
            return null;
        }

        @Override
        public Void digest(Message.Digest digest) {
            if (takesFrom(from)) {
                digests.heard(step, from, digest, isPending());
            }
            return null;
        }

        @Override
        public Void digestRows(Message.DigestRows rows) {
            if (takesFrom(from)) {
                digests.rows(step, from, rows);
            }
            return null;
        }
    }

    /** What it means that a shard has no data when its replica is made. */
    public enum Beginning {
        /** The shard is really empty, and takes taps at once. */
        SETTLED,
        /** The node is new. The shard fetches a snapshot from a peer before it does anything else. */
        JOINING,
        /**
         * The node is configured as one of the first in its cluster. But it may have lost its disk and been restarted
         * by the same command. So it joins any peer that has data, and begins without a snapshot only if its peers are
         * empty too.
         */
        FOUNDING
    }
}
