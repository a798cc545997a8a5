package dev.likewise.replication.replica;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.Receipt;
import java.util.List;
import java.util.Optional;

/** An input for one step of a {@link Replica}. */
public sealed interface Input {
    /** Calls the visitor's method for this kind, so that a forgotten kind does not compile. */
    void accept(Visitor visitor);

    /** One method for each kind of input. */
    interface Visitor {
        void tap(Tap tap);

        void received(Received received);

        void report(Report report);

        void peerUp(PeerUp up);

        void peerDown(PeerDown down);

        void members(Members members);

        void tick(Tick tick);

        void proceed(Proceed proceed);

        void allMet(AllMet met);

        void repair(Repair repair);

        void deriveRows(DeriveRows rows);

        void purgeColumns(PurgeColumns purge);
    }

    /**
     * A user likes or unlikes. A driver extends this class with the data that it needs to answer the tap. The replica
     * returns the same object in {@link Outcome.Reply}.
     */
    non-sealed class Tap implements Input {
        private final RegisterKey key;
        private final boolean present;
        private final HybridTimestamp session;
        private final long ageMicros;
        private final Optional<Stamp> again;
        private final Optional<Dated> dated;
        private final Optional<Change> change;
        private long waitedMicros;

        /**
         * A tap that no replica has taken before.
         *
         * @param key user and post
         * @param present true for a like
         * @param session time of this user's last tap on this key, as the client's session knows it; {@link
         *     HybridTimestamp#ZERO} without one. The replica clamps it to the clock's limit
         * @param ageMicros age of the tap when the driver read it, 0 for just now; a tap with an age may be superseded
         */
        public Tap(RegisterKey key, boolean present, HybridTimestamp session, long ageMicros) {
            this(key, present, session, ageMicros, Optional.empty());
        }

        /** As {@link #Tap(RegisterKey, boolean, HybridTimestamp, long)}. If there is a change, it makes the register. */
        public Tap(RegisterKey key, boolean present, HybridTimestamp session, long ageMicros, Optional<Change> change) {
            this(key, present, session, ageMicros, Optional.empty(), Optional.empty(), change);
        }

        /** A tap that another system took. It changes nothing if the register is as new as its date (ADR 0027). */
        public Tap(Dated imported) {
            this(
                    imported.key(),
                    imported.weight() > 0,
                    HybridTimestamp.ZERO,
                    0,
                    Optional.empty(),
                    Optional.of(imported),
                    Optional.empty());
        }

        /** A tap that an earlier replica of this node took and then lost. */
        public Tap(LostTaps.Tap lost) {
            this(
                    lost.key(),
                    lost.present(),
                    HybridTimestamp.ZERO,
                    0,
                    Optional.of(lost.stamp()),
                    Optional.of(new Dated(
                            lost.key(),
                            lost.register().weight(),
                            lost.register().since(),
                            lost.register().kind(),
                            lost.register().body())),
                    Optional.empty());
        }

        private Tap(
                RegisterKey key,
                boolean present,
                HybridTimestamp session,
                long ageMicros,
                Optional<Stamp> again,
                Optional<Dated> dated,
                Optional<Change> change) {
            this.change = change;
            this.key = key;
            this.present = present;
            this.session = session;
            this.ageMicros = ageMicros;
            this.again = again;
            this.dated = dated;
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

        /** The original stamp of a recovered tap. If present, the replica ignores session, age and waiting time. */
        public final Optional<Stamp> again() {
            return again;
        }

        /** Present for imported and recovered taps. Their time is their own, so their wait does not matter. */
        public final Optional<Dated> dated() {
            return dated;
        }

        /** The register that this tap makes of the old one; empty if the tap writes nothing. */
        public final Optional<Register> apply(Register old, Stamp stamp) {
            if (dated.isPresent()) {
                return Optional.of(
                        drops() ? CountingRule.drop(old, stamp) : dated.get().apply(old, stamp));
            }
            return change.isPresent()
                    ? change.get().apply(old, stamp)
                    : Optional.of(CountingRule.tap(old, present, stamp));
        }

        /**
         * Notes how long the tap has waited in the driver. The driver calls this before the step, on the same thread.
         */
        public final void setWaited(long micros) {
            waitedMicros = micros;
        }

        /** The bounds for the stamp. */
        public Fence fence() {
            return Fence.NONE;
        }

        /** If false, the tap leaves the register alone. It only stores its receipt, and waits for durability. */
        public boolean writes() {
            return true;
        }

        /** Whether this dated tap is no unlike, but {@linkplain CountingRule#drop drops} another cell's register. */
        public boolean drops() {
            return false;
        }

        /** The receipt to store with the tap. The replica calls this during the step, unless it refuses the tap. */
        public Optional<Receipt> receipt(Outcome.TapResult result) {
            return Optional.empty();
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.tap(this);
        }
    }

    /**
     * What a tap from the past says.
     *
     * @param weight see {@link Register#weight}; above 1 only for a base count
     * @param date when the user tapped; it may be of any age
     * @param kind see {@link Register#kind}
     */
    record Dated(RegisterKey key, int weight, HybridTimestamp date, int kind, Body body) {
        /** A plain like, or a removal. */
        public Dated(RegisterKey key, int weight, HybridTimestamp date) {
            this(key, weight, date, 0, Body.NONE);
        }

        public Dated {
            if (weight < 0 || weight > (key.isBase() ? Register.WEIGHT_MAX : 1)) {
                throw new IllegalArgumentException("weight: " + weight + " (expected: 0 or 1, or a base count)");
            }
        }

        private Register apply(Register old, Stamp stamp) {
            // A removal without a rank takes the rank of the old register. Otherwise it would lose to that register.
            return CountingRule.tap(old, weight, kind, weight > 0 || body.isRanked() ? body : old.body(), date, stamp);
        }

        /** Whether a register already says this, or something newer. */
        public boolean isSupersededBy(Register held) {
            return !held.isNever() && CountingRule.lastTime(held).compareTo(date) >= 0;
        }
    }

    /** A message of a peer. */
    record Received(ReplicaId from, Message message) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.received(this);
        }
    }

    /** A peer's report of this shard. The view is complete, not a difference. */
    record Report(ReplicaId from, PeerView view) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.report(this);
        }
    }

    /** A link is up, and the peer's member table is already merged. A link that replaces another also causes this. */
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
    record Members(MemberTable table) implements Input {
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
     * Allows one piece of long work, see {@link Outcome#unfinished}. The driver gives it to one shard at a time, so a
     * tap waits for at most one piece.
     */
    record Proceed() implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.proceed(this);
        }
    }

    /** This node has met all its configured peers, so the shard may purge tombstones. */
    record AllMet() implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.allMet(this);
        }
    }

    /**
     * An audit found that the own column of a subject differs from the own credits.
     *
     * @param subject the subject of the column
     * @param missing the sum of the own credits minus the net of the own column; may be negative
     * @param measuredAt the number of the last own record when the audit read both
     * @param kind which of the subject's own columns differs
     */
    record Repair(Subject subject, long missing, long measuredAt, int kind) implements Input {
        /** For the column of kind 0. */
        public Repair(Subject subject, long missing, long measuredAt) {
            this(subject, missing, measuredAt, 0);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.repair(this);
        }
    }

    /** An audit suspects these rows of members' lists. The step writes or erases each row to match its register. */
    record DeriveRows(List<MemberRow> rows) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.deriveRows(this);
        }
    }

    /**
     * Asks to delete the columns of a subject that is forgotten, because their keys hold its name. The shard does it
     * when it is safe, and only if each column's net is 0. A restart drops the request.
     */
    record PurgeColumns(Subject subject) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.purgeColumns(this);
        }
    }
}
