package dev.likewise.replication.replica;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaReader;
import dev.likewise.replication.wire.Message;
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
 * The sending half of the count lane, which sends this replica's latest counter entries to lagging peers ahead of the
 * deltas. A peer that has been sent all deltas receives nothing on the count lane.
 *
 * <p>If a link comes up and the missing deltas need more than one message, they are held back. A scan over those deltas
 * first finds the changed subjects that the backlog does not already track, and the counter entries of all changed
 * subjects are then sent. As a result, counts include both sides one round trip after a network partition heals.
 *
 * <p>A message carries the counter entries and the end of the local log as of this step. Like every effect, it is sent
 * only once the step is durable.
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
     * Handles a new link to a peer.
     *
     * @param end the sequence number of the last local delta in the store
     */
    void up(PeerState peer, long end) {
        if (peer.lane == null) {
            peer.lane = new Backlog(settings.lane(), end);
        }
        if (peer.ackedSeq() >= end || fitsOneMessage(peer.ackedSeq(), end)) {
            peer.lane.clear(end);
        } else {
            peer.lane.beginScan(peer.ackedSeq());
        }
    }

    /** Whether all missing deltas fit into one message, in which case the count lane gains nothing. */
    private boolean fitsOneMessage(long after, long end) {
        List<StoredDelta> first = store.deltas(self, after, Math.min(settings.windowBytes(), settings.pullBytes()));
        return !first.isEmpty() && first.get(first.size() - 1).seq() >= end;
    }

    /** Handles a report or an acknowledgment from a peer. */
    void peerResponded(PeerState peer) {
        if (peer.lane != null) {
            peer.lane.heard();
            peer.lane.acked(peer.ackedSeq());
        }
    }

    /**
     * Continues the scan, and sends the counter entries that must precede all deltas.
     *
     * @return whether deltas may be sent now
     */
    boolean sendAhead(StepState step, PeerState peer, LogPosition end) {
        Backlog backlog = peer.lane;
        if (backlog == null || !backlog.holdsDeltas()) {
            return true;
        }
        if (peer.own().sent() >= end.seq() || peer.view().awaitsFirstSnapshot()) {
            backlog.clear(end.seq());
            return true;
        }
        if (step.proceeds) {
            continueSendingAhead(step, peer, end, backlog);
        }
        step.unfinished |= backlog.holdsDeltas();
        return !backlog.holdsDeltas();
    }

    private void continueSendingAhead(StepState step, PeerState peer, LogPosition end, Backlog backlog) {
        if (backlog.isScanning()) {
            scan(backlog);
        }
        if (backlog.isFrontDue()) {
            step.sends.add(frame(step, peer, end, backlog));
        }
    }

    private void scan(Backlog backlog) {
        List<StoredDelta> batch =
                store.deltas(self, backlog.scanned(), settings.lane().scanBytes());
        if (batch.isEmpty()) {
            // These deltas are trimmed, so the peer receives their entries in a snapshot. Continue with later ones.
            long first = store.logExtent(self).firstSeq();
            backlog.scanned(first > backlog.scanned() + 1 ? first - 1 : backlog.scanTo());
            return;
        }
        batch.forEach(one -> changedSubjects(one).forEach(backlog::add));
        backlog.scanned(batch.get(batch.size() - 1).seq());
    }

    private static Set<Subject> changedSubjects(StoredDelta delta) {
        try {
            return DeltaReader.read(delta).counterEntries().keySet();
        } catch (IllegalArgumentException unreadable) {
            // The count lane only makes counts arrive sooner. The peer reports the delta when it receives it.
            return Set.of();
        }
    }

    /**
     * Runs after deltas have been pushed. If the peer still lags, records the subjects that this step changed, and
     * sends counter entries if they are due.
     *
     * @param at the index of the peer's first deltas in the step's messages; the entries are inserted before them
     */
    void afterPush(StepState step, PeerState peer, LogPosition end, int at) {
        Backlog backlog = peer.lane;
        if (backlog == null) {
            return;
        }
        // A peer behind a bridgehead is sent no deltas directly, so it lags as long as its bridgehead does.
        PeerState receiver = peer.via == null || backlog.holdsDeltas() ? peer : peer.via;
        if (peer.isUp() && (receiver.own().sent() >= end.seq() || peer.view().awaitsFirstSnapshot())) {
            backlog.clear(end.seq());
            return;
        }
        step.changedSubjects(self).forEach(backlog::add);
        if (peer.isUp() && backlog.isDue(step.now.ticks())) {
            step.sends.add(at, frame(step, peer, end, backlog));
        }
    }

    private StepOutcome.Send frame(StepState step, PeerState peer, LogPosition end, Backlog backlog) {
        NavigableMap<Subject, PnVector> entries = new TreeMap<>();
        List<Subject> subjects = backlog.take(step.now.ticks(), end.seq());
        step.loadCounters(subjects);
        subjects.forEach(
                subject -> entries.put(subject, step.counterEntries(subject).ownedBy(self)));
        return new StepOutcome.Send(peer.peer, new Message.CountLane(end, entries));
    }

    /**
     * The subjects whose local counter entry has changed since it was last sent to one peer. Each subject is queued
     * once, oldest first, and its entry is read when it is sent.
     *
     * <p>At most {@link CountLaneSettings#subjectsMax} subjects are queued. Further counts arrive with the deltas.
     */
    static final class Backlog {
        private final CountLaneSettings settings;
        private final Set<Subject> waiting = new LinkedHashSet<>();

        /** Subjects that are sent but unacknowledged, each with the end of the local log at that time; oldest first. */
        private final Map<Subject, Long> inFlight = new LinkedHashMap<>();

        /** The backlog covers all local deltas after this sequence number, as far as it had room. */
        private long trackedFrom;

        /** The last delta that the scan has read. The scan ends at {@link #scanTo}. */
        private long scanned;

        private long scanTo;

        /** How many of the queued subjects must be sent before any delta. */
        private int front;

        private long dueAt = Long.MIN_VALUE;
        private boolean heard = true;

        /**
         * Creates an empty backlog.
         *
         * @param end the sequence number of the last local delta; the caller adds all later changes
         */
        Backlog(CountLaneSettings settings, long end) {
            this.settings = settings;
            trackedFrom = end;
        }

        /** Requeues the subjects in flight, because they may have been lost with the link. */
        void down() {
            inFlight.keySet().forEach(this::add);
            inFlight.clear();
            scanned = scanTo;
            front = 0;
        }

        /** Records that the peer has the local deltas up to this sequence number. */
        void acked(long seq) {
            Iterator<Long> eldest = inFlight.values().iterator();
            while (eldest.hasNext() && eldest.next() <= seq) {
                eldest.remove();
            }
        }

        /** Starts a scan over the deltas that the peer lacks and the backlog does not cover. */
        void beginScan(long after) {
            heard = true;
            dueAt = Long.MIN_VALUE;
            scanTo = Math.max(after, trackedFrom);
            scanned(after);
        }

        boolean isScanning() {
            return scanned < scanTo;
        }

        long scanned() {
            return scanned;
        }

        long scanTo() {
            return scanTo;
        }

        /** Records that the scan has read up to this delta. It ends early if the backlog is full. */
        void scanned(long seq) {
            scanned = waiting.size() < settings.subjectsMax() ? seq : scanTo;
            if (!isScanning()) {
                front = waiting.size();
            }
        }

        /** Whether deltas must wait for the count lane. */
        boolean holdsDeltas() {
            return isScanning() || front > 0;
        }

        /** Queues a subject whose local counter entry has changed. */
        void add(Subject subject) {
            if (waiting.size() < settings.subjectsMax()) {
                waiting.add(subject);
            }
        }

        /** Empties the backlog, because the peer needs no counter entries for the deltas up to {@code end}. */
        void clear(long end) {
            waiting.clear();
            inFlight.clear();
            trackedFrom = end;
            heard = true;
            scanned = scanTo;
            front = 0;
        }

        /** Records that the peer is responsive, so that the next message will not queue behind unread ones. */
        void heard() {
            heard = true;
        }

        /** Whether the scan is complete and counter entries must be sent before any delta. */
        boolean isFrontDue() {
            return front > 0 && !isScanning();
        }

        /** Whether to send counter entries between deltas: at most once per interval, and only to a responsive peer. */
        boolean isDue(long ticks) {
            return !holdsDeltas() && !waiting.isEmpty() && heard && ticks >= dueAt;
        }

        /**
         * Dequeues the subjects for one message.
         *
         * @param end the end of the local log that the message carries
         */
        List<Subject> take(long ticks, long end) {
            List<Subject> taken = new ArrayList<>();
            Iterator<Subject> all = waiting.iterator();
            while (all.hasNext() && taken.size() < settings.frameSubjects()) {
                Subject next = all.next();
                all.remove();
                taken.add(next);
                inFlight.remove(next);
                inFlight.put(next, end);
            }
            front = Math.max(0, front - taken.size());
            dueAt = ticks + settings.intervalMillis();
            heard = false;
            return taken;
        }
    }
}
