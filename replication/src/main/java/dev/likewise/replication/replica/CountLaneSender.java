package dev.likewise.replication.replica;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnCounter;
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
 * The sending half of the count lane: says the newest own columns to peers that are behind, ahead of the records that lead
 * to them. A peer to which everything is sent hears nothing, its records say it all.
 *
 * <p>When a link stands and more waits than one message takes, all that has moved since the one before goes first, and a
 * pass over the records that the peer lacks finds what is not remembered; until all of it is said, no record goes. So one
 * round trip after a cut the counts are those of both sides.
 *
 * <p>A frame says what the step's commit makes durable, and where the own log ends with it; like every effect it leaves
 * only then.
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
     * A link to a peer stands.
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

    /** Whether all that a peer lacks goes out at once anyway. */
    private boolean fitsOneMessage(long after, long end) {
        List<StoredRecord> first = store.records(self, after, Math.min(settings.windowBytes(), settings.pullBytes()));
        return !first.isEmpty() && first.get(first.size() - 1).seq() >= end;
    }

    /** A peer has said something. */
    void heard(PeerState peer) {
        if (peer.lane != null) {
            peer.lane.heard();
            peer.lane.acked(peer.ackedSeq());
        }
    }

    /**
     * Goes on with what has to go ahead of all records.
     *
     * @return whether records may go now
     */
    boolean goAhead(StepState step, PeerState peer, LogPosition end) {
        Backlog backlog = peer.lane;
        if (backlog == null || !backlog.holdsRecords()) {
            return true;
        }
        if (peer.sent() >= end.seq() || peer.view().takesNothing()) {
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
            // Trimmed: what those records said only a snapshot says, but the lane can say what came after them.
            long first = store.logExtent(self).firstSeq();
            backlog.passed(first > backlog.passed() + 1 ? first - 1 : backlog.passTo());
            return;
        }
        piece.forEach(one -> RecordScan.movedSubjects(one).forEach(backlog::add));
        backlog.passed(piece.get(piece.size() - 1).seq());
    }

    /**
     * After records have gone as far as they may: remembers what the step has moved, if the peer is behind, and says what
     * is due.
     *
     * @param at where the peer's records of this step begin among what is sent; the lane goes before them
     */
    void follow(StepState step, PeerState peer, LogPosition end, int at) {
        Backlog backlog = peer.lane;
        if (backlog == null) {
            return;
        }
        if (peer.isUp() && (peer.sent() >= end.seq() || peer.view().takesNothing())) {
            backlog.clear(end.seq());
            return;
        }
        step.moved(self).forEach(backlog::add);
        if (peer.isUp() && backlog.isDue(step.now.ticks())) {
            step.sends.add(at, frame(step, peer, end, backlog));
        }
    }

    private Outcome.Send frame(StepState step, PeerState peer, LogPosition end, Backlog backlog) {
        NavigableMap<Subject, PnCounter> columns = new TreeMap<>();
        backlog.take(step.now.ticks(), end.seq()).forEach(subject -> columns.put(subject, step.peek(subject, self)));
        return new Outcome.Send(peer.peer, new Message.CountLane(end, columns));
    }

    /**
     * What the count lane has to say to one peer that is behind: the subjects whose own column moved since the peer was told,
     * each once, the longest waiting first. What the columns are is looked up when they are said.
     *
     * <p>At most {@link CountLaneSettings#subjectsMax} wait; what finds no room is left out, and its count comes with the records.
     */
    static final class Backlog {
        private final CountLaneSettings settings;
        private final Set<Subject> waiting = new LinkedHashSet<>();

        /** Those that were said and not acknowledged, in the order of the ends of the own log that were said with them. */
        private final Map<Subject, Long> said = new LinkedHashMap<>();

        /** What own records after this one have moved waits, was said, or is acknowledged, as far as there was room. */
        private long rememberedFrom;

        /** The last record that the pass has looked at, and the last that it has to look at. */
        private long passed;

        private long passTo;

        /** How many of those that wait go ahead of all records, as the pass has found them. */
        private int front;

        private long dueAt = Long.MIN_VALUE;
        private boolean heard = true;

        /**
         * Nothing waits.
         *
         * @param end the number of the last own record, from which on what moves is told
         */
        Backlog(CountLaneSettings settings, long end) {
            this.settings = settings;
            rememberedFrom = end;
        }

        /** A link is gone, and with it perhaps all that was on its way: what was said has to be said again. */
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

        /** A link stands: begins a pass over the records that the peer does not have and that are not remembered. */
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

        /** The pass has looked at all up to a record. When it is over, or there is no more room, what it found goes out. */
        void passed(long seq) {
            passed = waiting.size() < settings.subjectsMax() ? seq : passTo;
            if (!isPassing()) {
                front = waiting.size();
            }
        }

        /** Whether records have to wait, so that the lane goes ahead of them. */
        boolean holdsRecords() {
            return isPassing() || front > 0;
        }

        /** A subject's own column has moved. */
        void add(Subject subject) {
            if (waiting.size() < settings.subjectsMax()) {
                waiting.add(subject);
            }
        }

        /** The records say it all; the own log ends here. */
        void clear(long end) {
            waiting.clear();
            said.clear();
            rememberedFrom = end;
            heard = true;
            passed = passTo;
            front = 0;
        }

        /** The peer has said something, so it is there and what it was told has not piled up before it. */
        void heard() {
            heard = true;
        }

        /** Whether there is something that has to be said ahead of all records. */
        boolean isFrontDue() {
            return front > 0 && !isPassing();
        }

        /** Whether there is something to be said in passing: not too often, and not to somebody who does not answer. */
        boolean isDue(long ticks) {
            return !holdsRecords() && !waiting.isEmpty() && heard && ticks >= dueAt;
        }

        /**
         * Takes what one frame may say.
         *
         * @param end where the own log is that the frame speaks of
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
