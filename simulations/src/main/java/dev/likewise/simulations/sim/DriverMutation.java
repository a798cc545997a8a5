package dev.likewise.simulations.sim;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Mutations that violate the contract between a replica and its driver, or disable one of its limits. */
enum DriverMutation implements Mutation {
    /** Another replica's counter entry is also merged into the local counter entry. */
    OWN_ENTRY_OVERWRITTEN(Detector.seeds()) {
        @Override
        public StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            return with(outcome, commit -> overwritten(commit, self));
        }
    },
    /** A repeated like from another replica is stored with the time of its stamp as its date. */
    DATE_NOT_REPLICATED(Detector.seeds()) {
        @Override
        public StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            return with(outcome, commit -> withoutDates(commit, self));
        }
    },
    /** The applied vector advances, but the delta and its rows are not written. */
    POSITION_WITHOUT_DELTA(Detector.seeds()) {
        @Override
        public StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            return with(outcome, commit -> withoutOthers(commit, self));
        }
    },
    EFFECTS_BEFORE_SYNC(Detector.seeds()) {
        @Override
        public StepOutcome releasedEarly(StepOutcome outcome, Consumer<StepOutcome> release) {
            release.accept(outcome);
            return withSends(outcome, send -> false, List.of());
        }
    },
    /** Deltas are acknowledged before they are durable. */
    ACK_BEFORE_DURABLE(Detector.seeds()) {
        @Override
        public StepOutcome releasedEarly(StepOutcome outcome, Consumer<StepOutcome> release) {
            Predicate<StepOutcome.Send> isAck = send -> send.message() instanceof Message.Ack;
            release.accept(withSends(outcome, isAck, List.of()));
            return withSends(outcome, isAck.negate(), outcome.replies());
        }
    },
    /** The count lane sends counter entries before they are durable. */
    LANE_BEFORE_DURABLE(Detector.seeds()) {
        @Override
        public StepOutcome releasedEarly(StepOutcome outcome, Consumer<StepOutcome> release) {
            Predicate<StepOutcome.Send> isLane = send -> send.message() instanceof Message.CountLane;
            if (outcome.sends().stream().noneMatch(isLane)) {
                return outcome;
            }
            release.accept(withSends(outcome, isLane, List.of()));
            return withSends(outcome, isLane.negate(), outcome.replies());
        }
    },
    WINDOW_IGNORED(Detector.seeds()) {
        @Override
        public ReplicaSettings settings(ReplicaSettings correct) {
            return withLimits(correct, 1 << 20, correct.relayGraceMillis(), correct.resendMillis());
        }
    },
    /** A shard reports completeness up to its in-memory clock, which is not durable. */
    WATERMARK_NOT_DURABLE(Detector.seeds()) {
        @Override
        public StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            ShardView view = outcome.view();
            HybridTimestamp later =
                    HybridTimestamp.ofMicros(view.includedUntil().micros() + 100_000);
            return new StepOutcome(
                    outcome.commit(),
                    outcome.idempotencyRecords(),
                    outcome.replies(),
                    outcome.sends(),
                    outcome.counts(),
                    outcome.recount(),
                    outcome.laneEntries(),
                    new ShardView(
                            view.shard(),
                            view.applied(),
                            view.purged(),
                            view.horizon(),
                            later,
                            view.receivedUntil(),
                            view.unsentDeltas(),
                            view.pending(),
                            view.tombstones(),
                            view.unapplied(),
                            view.forks(),
                            view.retired(),
                            view.cell(),
                            view.peers()),
                    outcome.faults(),
                    outcome.tally(),
                    outcome.unfinished());
        }
    },
    NO_RESEND(Detector.seeds(100)) {
        @Override
        public ReplicaSettings settings(ReplicaSettings correct) {
            return withLimits(correct, correct.windowBytes(), correct.relayGraceMillis(), NEVER);
        }
    },
    NO_RELAY(Detector.seeds()) {
        @Override
        public ReplicaSettings settings(ReplicaSettings correct) {
            return withLimits(correct, correct.windowBytes(), NEVER, correct.resendMillis());
        }
    },
    /** After a failed write, the recreated replica is not told which links are up. */
    PEERS_NOT_RESTORED(Detector.seeds(100)) {
        @Override
        public List<Input> firstInputs(List<Input> inputs) {
            return inputs.stream()
                    .filter(input -> !(input instanceof Input.PeerUp || input instanceof Input.AllPeersContacted))
                    .toList();
        }
    };

    private final Detector detector;

    DriverMutation(Detector detector) {
        this.detector = detector;
    }

    @Override
    public Detector detector() {
        return detector;
    }

    private static ReplicaSettings withLimits(ReplicaSettings correct, int window, long relayGrace, long resend) {
        return new ReplicaSettings(
                correct.maxClockDriftMicros(),
                window,
                correct.pullBytes(),
                relayGrace,
                resend,
                correct.deltaBytes(),
                correct.retention(),
                correct.purge(),
                correct.snapshots(),
                correct.lane(),
                correct.digestMillis());
    }

    static StepOutcome with(StepOutcome outcome, UnaryOperator<Commit> change) {
        return with(outcome, outcome.commit().map(change), outcome.idempotencyRecords());
    }

    static StepOutcome with(StepOutcome outcome, Optional<Commit> commit, List<IdempotencyRecord> idempotencyRecords) {
        return new StepOutcome(
                commit,
                idempotencyRecords,
                outcome.replies(),
                outcome.sends(),
                outcome.counts(),
                outcome.recount(),
                outcome.laneEntries(),
                outcome.view(),
                outcome.faults(),
                outcome.tally(),
                outcome.unfinished());
    }

    static StepOutcome withSends(
            StepOutcome outcome, Predicate<StepOutcome.Send> kept, List<StepOutcome.WriteReply> replies) {
        return new StepOutcome(
                outcome.commit(),
                outcome.idempotencyRecords(),
                replies,
                outcome.sends().stream().filter(kept).toList(),
                outcome.counts(),
                outcome.recount(),
                outcome.laneEntries(),
                outcome.view(),
                outcome.faults(),
                outcome.tally(),
                outcome.unfinished());
    }

    private static Commit withoutDates(Commit commit, ReplicaId self) {
        List<Commit.RegisterWrite> registers = commit.registers().stream()
                .map(write -> {
                    LwwRegister correct = write.after().register();
                    if (!correct.present() || correct.stamp().replica().equals(self)) {
                        return write;
                    }
                    LwwRegister wrong = new LwwRegister(
                            correct.stamp(),
                            true,
                            correct.credits(),
                            correct.stamp().time(),
                            correct.body());
                    return new Commit.RegisterWrite(write.key(), write.before(), StoredRegister.of(wrong, 0));
                })
                .toList();
        return new Commit(
                commit.shard(),
                registers,
                commit.counters(),
                commit.deltas(),
                commit.trims(),
                commit.stage(),
                commit.state());
    }

    private static Commit overwritten(Commit commit, ReplicaId self) {
        Map<Subject, Commit.CounterWrite> entries = new TreeMap<>();
        commit.counters().forEach((subject, write) -> {
            List<CounterEntry> written = new ArrayList<>();
            write.forEachChange((replica, entry) -> written.add(entry));
            PnVector wrong = written.stream()
                    .reduce(CounterEntry::merge)
                    .map(entry -> write.after().with(self, entry))
                    .orElse(write.after());
            entries.put(subject, new Commit.CounterWrite(write.before(), wrong));
        });
        return new Commit(
                commit.shard(),
                commit.registers(),
                entries,
                commit.deltas(),
                commit.trims(),
                commit.stage(),
                commit.state());
    }

    private static Commit withoutOthers(Commit commit, ReplicaId self) {
        boolean onlyOthers =
                commit.deltas().stream().noneMatch(delta -> delta.origin().equals(self));
        return onlyOthers ? new Commit(commit.shard(), List.of(), new TreeMap<>(), List.of(), commit.state()) : commit;
    }
}
