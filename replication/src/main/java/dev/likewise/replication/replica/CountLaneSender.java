package dev.likewise.replication.replica;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordScan;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The sending half of the count lane. It sends the newest own columns to peers that are behind, ahead of the records. A
 * peer that was sent all records gets no columns this way.
 *
 * <p>When a link comes up and the missing records need more than one message, the records wait. First a pass over these
 * records finds the changed subjects that the backlog does not remember. Then the columns of all changed subjects are
 * sent. So one round trip after a cut, the counts include both sides.
 *
 * <p>A message has the columns and the end of the own log after this step. Like every effect, it leaves only when the
 * step is durable.
 */
final class CountLaneSender {
    private final ReplicaId self;
    private final ReplicaSettings settings;
    private final ShardReader store;

    CountLaneSender(ReplicaId self, ReplicaSettings settings, ShardReader store) {
        this.self = self;
        this.settings = settings;
        this.store = store;
    }

    /**
     * A link to a peer has come up.
     *
     * @param end the number of the last own record in the store
     */
    void up(PeerState peer, long end) {
        if (peer.lane == null) {
            peer.lane = new Backlog(settings.lane(), end);
        }
        if (peer.ackedSeq() >= end || fitsOneMessage(peer.ackedSeq(), end)) {
            peer.lane.clear(end);
        } else {
            peer.lane.beginPass(peer.ackedSeq());
        }
    }

    /** Whether all missing records fit into one message. The count lane would then gain nothing. */
    private boolean fitsOneMessage(long after, long end) {
        List<StoredRecord> first = store.records(self, after, Math.min(settings.windowBytes(), settings.pullBytes()));
        return !first.isEmpty() && first.get(first.size() - 1).seq() >= end;
    }

    /** A peer has sent a report or an acknowledgement. */
    void heard(PeerState peer) {
        if (peer.lane != null) {
            peer.lane.heard();
            peer.lane.acked(peer.ackedSeq());
        }
    }

    /**
     * Continues the pass, and sends the columns that go ahead of all records.
     *
     * @return whether records may be sent now
     */
    boolean goAhead(StepState step, PeerState peer, LogPosition end) {
        Backlog backlog = peer.lane;
        if (backlog == null || !backlog.holdsRecords()) {
            return true;
        }
        if (peer.own().sent() >= end.seq() || peer.view().takesNothing()) {
            backlog.clear(end.seq());
            return true;
        }
        if (step.proceeds) {
            goOn(step, peer, end, backlog);
        }
        step.unfinished |= backlog.holdsRecords();
        return !backlog.holdsRecords();
    }

    private void goOn(StepState step, PeerState peer, LogPosition end, Backlog backlog) {
        if (backlog.isPassing()) {
            pass(backlog);
        }
        if (backlog.isFrontDue()) {
            step.sends.add(frame(step, peer, end, backlog));
        }
    }

    private void pass(Backlog backlog) {
        List<StoredRecord> piece =
                store.records(self, backlog.passed(), settings.lane().pieceBytes());
        if (piece.isEmpty()) {
            // These records are trimmed, so the peer gets their columns by snapshot. Continue with the later records.
            long first = store.logExtent(self).firstSeq();
            backlog.passed(first > backlog.passed() + 1 ? first - 1 : backlog.passTo());
            return;
        }
        piece.forEach(one -> RecordScan.movedSubjects(one).forEach(backlog::add));
        backlog.passed(piece.get(piece.size() - 1).seq());
    }

    /**
     * Runs after the push of records. If the peer is still behind, remembers the subjects that this step changed, and
     * sends columns if they are due.
     *
     * @param at the index of the peer's first records in the step's messages; the columns are inserted before them
     */
    void follow(StepState step, PeerState peer, LogPosition end, int at) {
        Backlog backlog = peer.lane;
        if (backlog == null) {
            return;
        }
        // A peer behind a bridgehead is sent no records. It is behind as long as its bridgehead is.
        PeerState receiver = peer.via == null || backlog.holdsRecords() ? peer : peer.via;
        if (peer.isUp() && (receiver.own().sent() >= end.seq() || peer.view().takesNothing())) {
            backlog.clear(end.seq());
            return;
        }
        step.moved(self).forEach(backlog::add);
        if (peer.isUp() && backlog.isDue(step.now.ticks())) {
            step.sends.add(at, frame(step, peer, end, backlog));
        }
    }

    private Outcome.Send frame(StepState step, PeerState peer, LogPosition end, Backlog backlog) {
        NavigableMap<Subject, PnVector> columns = new TreeMap<>();
        backlog.take(step.now.ticks(), end.seq())
                .forEach(subject -> columns.put(subject, step.peek(subject).ownedBy(self)));
        return new Outcome.Send(peer.peer, new Message.CountLane(end, columns));
    }

    /**
     * The subjects whose own column has changed since it was last sent to one peer. Each subject waits once, oldest
     * first. Its column is read when it is sent.
     *
     * <p>At most {@link CountLaneSettings#subjectsMax} subjects wait. The counts of further subjects arrive with the
     * records.
     */
    static final class Backlog {
        private final CountLaneSettings settings;
        private final Set<Subject> waiting = new LinkedHashSet<>();

        /** Subjects that are sent but not acknowledged, each with the end of the own log at that time; oldest first. */
        private final Map<Subject, Long> said = new LinkedHashMap<>();

        /** The backlog covers the changes of all own records after this one, as far as it had room. */
        private long rememberedFrom;

        /** The last record that the pass has read. It ends at {@link #passTo}. */
        private long passed;

        private long passTo;

        /** How many of the waiting subjects must be sent before any record. */
        private int front;

        private long dueAt = Long.MIN_VALUE;
        private boolean heard = true;

        /**
         * Creates an empty backlog.
         *
         * @param end the number of the last own record; the caller adds all later changes
         */
        Backlog(CountLaneSettings settings, long end) {
            this.settings = settings;
            rememberedFrom = end;
        }

        /** The link is down. Messages in flight may be lost, so their subjects wait again. */
        void down() {
            said.keySet().forEach(this::add);
            said.clear();
            passed = passTo;
            front = 0;
        }

        /** The peer has the own records up to this one. */
        void acked(long seq) {
            Iterator<Long> eldest = said.values().iterator();
            while (eldest.hasNext() && eldest.next() <= seq) {
                eldest.remove();
            }
        }

        /** Begins a pass over the records that the peer lacks and the backlog does not cover. */
        void beginPass(long after) {
            heard = true;
            dueAt = Long.MIN_VALUE;
            passTo = Math.max(after, rememberedFrom);
            passed(after);
        }

        boolean isPassing() {
            return passed < passTo;
        }

        long passed() {
            return passed;
        }

        long passTo() {
            return passTo;
        }

        /** The pass has read up to this record. It ends early if the backlog is full. */
        void passed(long seq) {
            passed = waiting.size() < settings.subjectsMax() ? seq : passTo;
            if (!isPassing()) {
                front = waiting.size();
            }
        }

        /** Whether records must wait for the count lane. */
        boolean holdsRecords() {
            return isPassing() || front > 0;
        }

        /** A subject's own column has moved. */
        void add(Subject subject) {
            if (waiting.size() < settings.subjectsMax()) {
                waiting.add(subject);
            }
        }

        /** Empties the backlog, because the peer needs no columns for the records up to {@code end}. */
        void clear(long end) {
            waiting.clear();
            said.clear();
            rememberedFrom = end;
            heard = true;
            passed = passTo;
            front = 0;
        }

        /** The peer is alive, so the next message will not pile up behind unread ones. */
        void heard() {
            heard = true;
        }

        /** Whether the pass is over and columns must be sent before any record. */
        boolean isFrontDue() {
            return front > 0 && !isPassing();
        }

        /** Whether to send columns between records: only after a pause, and only to a peer that answers. */
        boolean isDue(long ticks) {
            return !holdsRecords() && !waiting.isEmpty() && heard && ticks >= dueAt;
        }

        /**
         * Takes the subjects for one message.
         *
         * @param end the end of the own log that the message names
         */
        List<Subject> take(long ticks, long end) {
            List<Subject> taken = new ArrayList<>();
            Iterator<Subject> all = waiting.iterator();
            while (all.hasNext() && taken.size() < settings.frameSubjects()) {
                Subject next = all.next();
                all.remove();
                taken.add(next);
                said.remove(next);
                said.put(next, end);
            }
            front = Math.max(0, front - taken.size());
            dueAt = ticks + settings.everyMillis();
            heard = false;
            return taken;
        }
    }
}
