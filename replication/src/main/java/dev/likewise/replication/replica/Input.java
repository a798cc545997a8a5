package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.MemberRow;
import java.util.List;
import java.util.Optional;

/** What can happen to a shard. */
public sealed interface Input {
    /** Calls the visitor's method for this kind, so that a forgotten kind does not compile. */
    void accept(Visitor visitor);

    /** One method a kind. */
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
    }

    /**
     * A user likes or unlikes. A driver extends this class with what it needs to answer the tap. The replica reads only what
     * stands here, and hands the same object back in {@link Outcome.Reply}.
     */
    non-sealed class Tap implements Input {
        private final RegisterKey key;
        private final boolean present;
        private final HybridTimestamp session;
        private final long ageMicros;
        private final Optional<Stamp> again;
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

        /** A tap that an earlier replica of this node took and then lost. */
        public Tap(LostTaps.Tap lost) {
            this(lost.key(), lost.present(), HybridTimestamp.ZERO, 0, Optional.of(lost.stamp()));
        }

        private Tap(
                RegisterKey key, boolean present, HybridTimestamp session, long ageMicros, Optional<Stamp> again) {
            this.key = key;
            this.present = present;
            this.session = session;
            this.ageMicros = ageMicros;
            this.again = again;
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

        /** Age in the moment of the step; 0 for a tap that had none when it was read. */
        public final long ageMicros() {
            return ageMicros > 0 ? ageMicros + waitedMicros : 0;
        }

        /** How long a tap without an age has waited for the step. Another replica's newer tap supersedes it then. */
        public final long waitedMicros() {
            return ageMicros > 0 ? 0 : waitedMicros;
        }

        /** Original stamp of a recovered tap. Session, age and wait do not count then. */
        public final Optional<Stamp> again() {
            return again;
        }

        /** Notes how long the tap has waited in the driver. The driver calls this before the step, on the same thread. */
        public final void setWaited(long micros) {
            waitedMicros = micros;
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.tap(this);
        }
    }

    /** A message of a peer. */
    record Received(ReplicaId from, Message message) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.received(this);
        }
    }

    /** All that a peer has said of this shard so far, deltas already put together. */
    record Report(ReplicaId from, PeerView view) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.report(this);
        }
    }

    /** A link to a peer stands, after its members were taken. Comes again for a link that took another's place. */
    record PeerUp(ReplicaId peer, PeerView view) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.peerUp(this);
        }
    }

    /** The link to a peer is gone; whatever was on it may be lost. */
    record PeerDown(ReplicaId peer) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.peerDown(this);
        }
    }

    /** The member table, durable already. */
    record Members(MemberTable table) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.members(this);
        }
    }

    /** Time passes. At least once a second. */
    record Tick() implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.tick(this);
        }
    }

    /**
     * Leave to do a piece of what takes long, as {@link Outcome#unfinished} has asked for. Whoever drives many shards gives
     * it to one after the other, so that a tap waits for one piece at most.
     */
    record Proceed() implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.proceed(this);
        }
    }

    /** Each configured peer has been met since this node started: now tombstones may be purged. */
    record AllMet() implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.allMet(this);
        }
    }

    /**
     * An audit found that the own column of a subject is less than the own credits.
     *
     * @param subject whose column
     * @param missing the sum of the own credits over the subject's registers, less the net of the own column
     * @param measuredAt the end of the own log in the moment in which both were read
     */
    record Repair(Subject subject, long missing, long measuredAt) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.repair(this);
        }
    }

    /** An audit doubts these rows of members' lists: each is to be there or not as the registers say. */
    record DeriveRows(List<MemberRow> rows) implements Input {
        @Override
        public void accept(Visitor visitor) {
            visitor.deriveRows(this);
        }
    }
}
