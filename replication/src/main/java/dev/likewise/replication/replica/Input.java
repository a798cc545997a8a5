package dev.likewise.replication.replica;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.wire.Message;
import java.util.List;
import java.util.Optional;

/** An input for one step of a {@link Replica}. */
public sealed interface Input {
    /** Calls the visitor's method for this type of input, so that an unhandled type is a compile error. */
    void accept(Visitor visitor);

    /** One method for each type of input. */
    interface Visitor {
        void write(LocalWrite write);

        void received(Received received);

        void report(PeerReport report);

        void peerUp(PeerUp up);

        void peerDown(PeerDown down);

        void members(MembersUpdate members);

        void tick(Tick tick);

        void proceed(Proceed proceed);

        void allPeersContacted(AllPeersContacted met);

        void repair(Repair repair);

        void recheck(Recheck recheck);

        void deriveRows(DeriveRows rows);

        void purgeEntries(PurgeCounterEntries purge);
    }

    /**
     * A local write, such as a like or an unlike. A driver extends this class with the data that it needs in order to
     * respond, and the replica returns the same object in {@link StepOutcome.WriteReply}.
     */
    non-sealed class LocalWrite implements Input {
        /** A write that has waited at most this long is stamped as if it had just arrived. */
        public static final long NEGLIGIBLE_WAIT_MICROS = 100_000;

        /** How far a stated time may be ahead of the clock, so that a back end's clock need not be exact. */
        public static final long STATED_AHEAD_MAX_MICROS = 5_000_000;

        private final RegisterKey key;
        private final boolean present;
        private final HybridTimestamp session;
        private final long ageMicros;
        private final Optional<LostWrites.LostWrite> recovered;
        private final Optional<BackdatedWrite> backdated;
        private final Optional<RegisterMutator> change;
        private long waitedMicros;

        /**
         * Creates a tap that no replica has applied before.
         *
         * @param key user and post
         * @param present true for a like
         * @param session the time of this user's last tap on this key according to the client's session, or
         *     {@link HybridTimestamp#ZERO} if there is none; the replica clamps it to the clock's limit
         * @param ageMicros the age of the tap when the driver read it, or 0 if it is new; a late tap may be superseded
         */
        public LocalWrite(RegisterKey key, boolean present, HybridTimestamp session, long ageMicros) {
            this(key, present, session, ageMicros, Optional.empty());
        }

        /**
         * Creates a write like the other constructor, except that {@code change}, if present, computes the register.
         */
        public LocalWrite(
                RegisterKey key,
                boolean present,
                HybridTimestamp session,
                long ageMicros,
                Optional<RegisterMutator> change) {
            this(key, present, session, ageMicros, Optional.empty(), Optional.empty(), change);
        }

        /** Creates a write imported from another system. It has no effect unless the register is older (ADR 0027). */
        public LocalWrite(BackdatedWrite imported) {
            this(
                    imported.key(),
                    imported.weight() > 0,
                    HybridTimestamp.ZERO,
                    0,
                    Optional.empty(),
                    Optional.of(imported),
                    Optional.empty());
        }

        /** Creates a write that a previous incarnation of this node accepted and then lost. */
        public LocalWrite(LostWrites.LostWrite lost) {
            this(
                    lost.key(),
                    lost.present(),
                    HybridTimestamp.ZERO,
                    0,
                    Optional.of(lost),
                    Optional.of(new BackdatedWrite(
                            lost.key(),
                            lost.register().weight(),
                            lost.register().since(),
                            lost.register().kind(),
                            lost.register().body())),
                    Optional.empty());
        }

        private LocalWrite(
                RegisterKey key,
                boolean present,
                HybridTimestamp session,
                long ageMicros,
                Optional<LostWrites.LostWrite> recovered,
                Optional<BackdatedWrite> backdated,
                Optional<RegisterMutator> change) {
            this.change = change;
            this.key = key;
            this.present = present;
            this.session = session;
            this.ageMicros = ageMicros;
            this.recovered = recovered;
            this.backdated = backdated;
        }

        public final RegisterKey key() {
            return key;
        }

        public final boolean present() {
            return present;
        }

        public final HybridTimestamp session() {
            return session;
        }

        /** The tap's age at the time of the step; 0 if it arrived without an age. */
        public final long ageMicros() {
            return ageMicros > 0 ? ageMicros + waitedMicros : 0;
        }

        /** How long a tap without an age has waited for the step. A remote tap during this time supersedes it. */
        public final long waitedMicros() {
            return ageMicros > 0 ? 0 : waitedMicros;
        }

        /** Present for a recovered write, for which the replica ignores session, age and waiting time. */
        public final Optional<LostWrites.LostWrite> recovered() {
            return recovered;
        }

        /** Present for imported and recovered writes, which carry their own time and ignore the waiting time. */
        public final Optional<BackdatedWrite> backdated() {
            return backdated;
        }

        /**
         * Returns the register that results from applying this write to the old one, or empty if nothing is written.
         */
        public final Optional<LwwRegister> apply(LwwRegister old, Stamp stamp) {
            if (backdated.isPresent()) {
                return Optional.of(backdated.get().apply(old, stamp));
            }
            return change.isPresent()
                    ? change.get().apply(old, stamp)
                    : Optional.of(CountingRule.tap(old, present, stamp));
        }

        /** Records how long the write was queued. The driver calls this before the step, on the same thread. */
        public final void setWaited(long micros) {
            waitedMicros = micros;
        }

        /** Whether the tap has waited outside the queue, for example for a token's key, so that local taps could pass it. */
        public boolean wasHeld() {
            return false;
        }

        /**
         * When the user tapped according to the client, in microseconds since the Unix epoch, or 0 if it has not said.
         * The replica stamps the tap with this time, and ignores its age, its wait and its predecessor.
         */
        public long statedMicros() {
            return 0;
        }

        /**
         * The time of a tap that the user made before this one, or zero. Ages alone cannot order taps that are
         * close together, because each is subtracted from another reading of the clock.
         */
        public HybridTimestamp predecessor() {
            return HybridTimestamp.ZERO;
        }

        /** The bounds for the stamp. */
        public Fence fence() {
            return Fence.NONE;
        }

        /** If false, the register is left unchanged; only the idempotency record is stored and made durable. */
        public boolean writes() {
            return true;
        }

        /**
         * Whether the response also vouches for all writes that the node has, in any shard. That matters only if writes
         * require a second copy, and only for a request that omits a write because it has found it in place.
         */
        public boolean awaitsAllWrites() {
            return false;
        }

        /** Returns the idempotency record to store. Called during the step, unless the replica rejects the write. */
        public Optional<IdempotencyRecord> idempotencyRecord(StepOutcome.WriteResult result) {
            return Optional.empty();
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.write(this);
        }
    }

    /**
     * A write that carries its own time in the past.
     *
     * @param weight see {@link LwwRegister#weight}; above 1 only for a base count
     * @param date when the user tapped; it may be of any age
     * @param kind see {@link LwwRegister#kind}
     */
    record BackdatedWrite(RegisterKey key, int weight, HybridTimestamp date, int kind, Body body) {
        /** Creates a plain like or a removal. */
        public BackdatedWrite(RegisterKey key, int weight, HybridTimestamp date) {
            this(key, weight, date, 0, Body.NONE);
        }

        public BackdatedWrite {
            if (weight < 0 || weight > (key.isBase() ? LwwRegister.WEIGHT_MAX : 1)) {
                throw new IllegalArgumentException("weight: " + weight + " (expected: 0 or 1, or a base count)");
            }
        }

        private LwwRegister apply(LwwRegister old, Stamp stamp) {
            // An unranked removal inherits the rank of the old register, because it would otherwise lose to it.
            return CountingRule.tap(old, weight, kind, weight > 0 || body.isRanked() ? body : old.body(), date, stamp);
        }

        /** Whether a register is at least as recent as this write. */
        public boolean isSupersededBy(LwwRegister current) {
            return !current.isNever() && CountingRule.lastTime(current).compareTo(date) >= 0;
        }
    }

    /** A message from a peer. */
    record Received(ReplicaId from, Message message) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.received(this);
        }
    }

    /** A peer's report of this shard. The view is complete, not a difference. */
    record PeerReport(ReplicaId from, PeerView view) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.report(this);
        }
    }

    /** A link has come up or replaced another one. The peer's member table has already been merged. */
    record PeerUp(ReplicaId peer, PeerView view) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.peerUp(this);
        }
    }

    /** The link to a peer is down. Messages in flight may be lost. */
    record PeerDown(ReplicaId peer) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.peerDown(this);
        }
    }

    /** A new member table, which is already durable. */
    record MembersUpdate(MemberTable table) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.members(this);
        }
    }

    /** Time has passed. The driver sends this at least once a second. */
    record Tick() implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.tick(this);
        }
    }

    /**
     * Permits one increment of background work; see {@link StepOutcome#unfinished}. The driver sends it to one shard at
     * a time, so a write waits for at most one increment.
     */
    record Proceed() implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.proceed(this);
        }
    }

    /** This node has contacted all its configured peers, so the shard may purge tombstones. */
    record AllPeersContacted() implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.allPeersContacted(this);
        }
    }

    /**
     * The audit of a node without peers found that a local or derived counter entry differs from its credits.
     *
     * @param subject the subject of the entry
     * @param missing the sum of the credits minus the net value of the entry; 0 only overwrites an undecodable row
     * @param measuredAt the sequence number of the last local delta when the audit read both
     * @param entry which of the subject's entries differs
     */
    record Repair(Subject subject, long missing, long measuredAt, ReplicaId entry) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.repair(this);
        }
    }

    /** An audit found damage in a subject, which anti-entropy is to compare with every member now. */
    record Recheck(Subject subject) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.recheck(this);
        }
    }

    /** Rows of the element index that an audit suspects. The step writes or deletes each to match its register. */
    record DeriveRows(List<ElementRow> rows) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.deriveRows(this);
        }
    }

    /**
     * Requests the deletion of an erased subject's counter entries, because their keys contain its id. The shard
     * deletes them once that is safe, and only if each has a net value of 0. A restart drops the request.
     */
    record PurgeCounterEntries(Subject subject) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.purgeEntries(this);
        }
    }
}
