package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.Outcome.Fault;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.StagedSnapshot;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.wire.ChunkReader;
import dev.likewise.replication.wire.ChunkReader.DecodedChunk;
import dev.likewise.replication.wire.SnapshotHeads;
import dev.likewise.replication.wire.SnapshotHeads.Head;
import dev.likewise.replication.wire.SnapshotHeads.StageNotes;
import java.util.Map;
import java.util.Optional;

/**
 * Takes a snapshot: asks for it, stages its chunks on disk, merges them when all are there, one a step, and raises V with
 * the last. What is staged outlives a restart; a merge that has begun always ends.
 *
 * <p>All columns come before all registers. So a count is at no moment of the merge one that lacks a part of the snapshot:
 * it is that of both sides together, and what both have counted is taken back with the registers, as with the count lane.
 */
final class SnapshotSink {
    private final ReplicaId self;
    private final SnapshotSettings settings;
    private final HybridClock clock;
    private final Rules rules;
    private final Counting counting;
    private final ForkDetector forks;
    private final ShardReader store;

    /** What is under way; {@code null} if nothing is. */
    private StageNotes notes;

    private Head head;
    private long id;
    /** While fetching, the last chunk that is staged; while merging, the last that is merged. */
    private int done;

    private int askedTo;
    private long movedAt;
    private long askedAt;

    SnapshotSink(
            ReplicaId self,
            SnapshotSettings settings,
            HybridClock clock,
            Rules rules,
            Counting counting,
            ForkDetector forks,
            ShardReader store) {
        this.self = self;
        this.settings = settings;
        this.clock = clock;
        this.rules = rules;
        this.counting = counting;
        this.forks = forks;
        this.store = store;
        store.staged().ifPresent(this::resume);
    }

    private void resume(StagedSnapshot staged) {
        id = staged.id();
        notes = StageNotes.read(staged.notes());
        if (notes.isComplete()) {
            head = SnapshotHeads.read(notes.head());
            done = staged.first() == 0 ? notes.lastChunk() : staged.first() - 1;
        } else {
            done = staged.last();
            head = done == 0 ? null : SnapshotHeads.read(store.stagedChunk(id, 1));
        }
        askedTo = done;
    }

    /** From asking to the end. */
    boolean isPending() {
        return notes != null;
    }

    /** Whether chunks are all there and not all merged. */
    boolean isMerging() {
        return isPending() && notes.isComplete();
    }

    /** Whether {@link #merge} would go on now: not as long as retired replicas of the snapshot's head are unknown here. */
    boolean hasWork(StepState step) {
        return isMerging() && knowsRetired(step);
    }

    /** Retired replicas come first: their columns are not taken. */
    private boolean knowsRetired(StepState step) {
        return head != null && step.members.retired().containsAll(head.members().retired());
    }

    /** Asks a peer, unless there is something under way. */
    void ask(StepState step, ReplicaId peer) {
        if (isPending()) {
            return;
        }
        notes = StageNotes.asked(peer);
        done = 0;
        head = null;
        movedAt = step.now.ticks();
        begin(step);
    }

    /**
     * Asks for the first chunk. Each time under a new id: the source begins a view with it, and if it has lost the one
     * before, chunks of two views must not be taken for one snapshot.
     */
    private void begin(StepState step) {
        id = clock.now(step.now.wallMicros()).packed();
        askedTo = 0;
        step.stage.add(new StageWrite.Put(id, 0, notes.toBytes()));
        pull(step);
    }

    /** Asks for what did not come. */
    private void askAgain(StepState step) {
        if (done == 0) {
            step.stage.add(new StageWrite.Erase(id, 0, Integer.MAX_VALUE));
            begin(step);
        } else {
            askedTo = done;
            pull(step);
        }
    }

    /** A link to a peer stands: if it is the source, goes on with it. */
    void peerUp(StepState step, ReplicaId peer) {
        if (isFetchingFrom(peer)) {
            movedAt = step.now.ticks();
            askAgain(step);
        }
    }

    private boolean isFetchingFrom(ReplicaId peer) {
        return isPending() && !notes.isComplete() && notes.source().equals(peer);
    }

    /** Asks for the chunks that the window has room for; before the first one is there, for that one only. */
    private void pull(StepState step) {
        askedAt = step.now.ticks();
        int to = done == 0 ? 1 : done + settings.windowChunks();
        for (askedTo = Math.max(askedTo, done); askedTo < to; askedTo++) {
            step.send(notes.source(), new Message.SnapshotPull(id, askedTo + 1));
        }
    }

    /** Where others' logs end in the snapshot that is on its way in, as far as that is not applied. */
    VersionVector beyond(VersionVector applied, MemberTable members) {
        VersionVector ends = VersionVector.EMPTY;
        if (isPending() && head != null) {
            for (Map.Entry<ReplicaId, LogPosition> end : head.applied().asMap().entrySet()) {
                ReplicaId origin = end.getKey();
                boolean others = !origin.equals(self) && !members.isRetired(origin);
                if (others && end.getValue().seq() > applied.seq(origin)) {
                    ends = ends.with(origin, end.getValue());
                }
            }
        }
        return ends;
    }

    /**
     * A chunk came; taken if it is the next.
     *
     * @return the head, if that is what it was
     */
    Optional<Head> part(StepState step, ReplicaId from, Message.SnapshotPart part) {
        if (!isFetchingFrom(from) || part.id() != id || part.chunk() != done + 1) {
            return Optional.empty();
        }
        try {
            check(part);
        } catch (IllegalArgumentException unreadable) {
            String detail = "chunk " + part.chunk() + ": " + unreadable.getMessage();
            step.fault(Fault.Kind.SNAPSHOT_UNREADABLE, from, from, detail);
            abandon(step);
            return Optional.empty();
        }
        done = part.chunk();
        movedAt = step.now.ticks();
        step.stage.add(new StageWrite.Put(id, part.chunk(), part.content()));
        if (part.last()) {
            notes = notes.complete(done, SnapshotHeads.write(head));
            step.stage.add(new StageWrite.Put(id, 0, notes.toBytes()));
            done = 0;
        } else {
            pull(step);
        }
        return part.chunk() == 1 ? Optional.of(head) : Optional.empty();
    }

    /** Whatever is wrong in a chunk must come out here, as a merge that has begun has to end. */
    private void check(Message.SnapshotPart part) {
        if (part.chunk() == 1) {
            head = SnapshotHeads.read(part.content());
            return;
        }
        ChunkReader.read(part.content()).checkWriters(head.applied());
    }

    /**
     * A peer asks for a snapshot of this shard, which waits for one itself. Of those that wait for each other, in a ring of
     * any length, one has a smaller id than who asks it; as long as nothing has come it gives way, or all would refuse each
     * other for ever.
     */
    void giveWay(StepState step, ReplicaId peer) {
        boolean nothingCame = isPending() && !notes.isComplete() && done == 0;
        if (nothingCame && self.compareTo(peer) < 0) {
            abandon(step);
        }
    }

    /** The source does not serve this snapshot any more. */
    void gone(StepState step, ReplicaId from, Message.SnapshotGone gone) {
        if (isFetchingFrom(from) && gone.id() == id) {
            abandon(step);
        }
    }

    private void abandon(StepState step) {
        step.leftFetching++;
        step.stage.add(new StageWrite.Erase(id, 0, Integer.MAX_VALUE));
        notes = null;
        head = null;
    }

    /**
     * Asks again for what did not come, with pauses that double, as an answer to the request before is not taken any more;
     * and gives up a source that says nothing, or that is retired.
     */
    void tick(StepState step) {
        if (!isPending() || notes.isComplete()) {
            return;
        }
        long now = step.now.ticks();
        movedAt = movedAt == 0 ? now : movedAt;
        if (step.members.isRetired(notes.source()) || now - movedAt >= settings.giveUpMillis()) {
            abandon(step);
        } else if (now - askedAt >= Math.max(settings.retryMillis(), askedAt - movedAt)) {
            askAgain(step);
        }
    }

    /**
     * Merges the next chunk of a snapshot that was complete before this step.
     *
     * @return the snapshot's head when that was the last, so that all of it is merged
     */
    Optional<Head> merge(StepState step) {
        boolean completeBefore =
                isPending() && rules.mayMerge(notes.isComplete()) && step.stage.isEmpty() && knowsRetired(step);
        if (!completeBefore) {
            return Optional.empty();
        }
        if (done < notes.lastChunk()) {
            mergeChunk(step, done + 1);
            done++;
        }
        return rules.mayRaise(done == notes.lastChunk()) ? Optional.of(end(step)) : Optional.empty();
    }

    private void mergeChunk(StepState step, int number) {
        if (number > 1) {
            merge(step, read(number));
        }
        step.stage.add(new StageWrite.Erase(id, number, number));
    }

    private DecodedChunk read(int number) {
        byte[] content = store.stagedChunk(id, number);
        if (content == null) {
            throw new StoreException("chunk " + number + " of a staged snapshot is missing", null);
        }
        return ChunkReader.read(content);
    }

    private void merge(StepState step, DecodedChunk chunk) {
        chunk.columns()
                .forEach((subject, columns) -> columns.forEach((replica, column) -> {
                    if (rules.takesColumn(replica, self, step.members.isRetired(replica))) {
                        hear(step, subject, replica, column);
                    }
                }));
        step.load(chunk.registers().stream().map(DecodedChunk.Row::key).toList());
        chunk.registers().forEach(row -> counting.merge(step, row.key(), row.register(), head.applied()));
    }

    private void hear(StepState step, Subject subject, ReplicaId replica, PnCounter heard) {
        PnCounter held = step.column(subject, replica);
        PnCounter after = rules.heardColumn(held, heard);
        if (!after.equals(held)) {
            step.setColumn(subject, replica, after);
        }
    }

    /** Says that all of it is here: V, G and H move, the records in between are never coming. */
    private Head end(StepState step) {
        Head merged = head;
        step.merged++;
        merged.applied().asMap().forEach((origin, position) -> {
            LogPosition held = step.applied.of(origin);
            if (!origin.equals(self) && position.seq() > held.seq()) {
                forks.leap(step, origin);
                step.trims.put(origin, held.seq());
                step.dropRecords(origin);
                step.advance(origin, position);
            }
        });
        step.markPurged(merged.purged(), merged.horizon());
        step.stage.add(new StageWrite.Erase(id, 0, Integer.MAX_VALUE));
        notes = null;
        head = null;
        return merged;
    }
}
