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
 * Fetches and merges a snapshot. It first stages all chunks on disk. Then it merges one chunk in each step, and moves
 * the applied vector with the last one. Staged chunks survive a restart, so a merge that has begun always ends.
 *
 * <p>All columns come before all registers (ADR 0008). So a count first includes both sides, and the registers then
 * take back what both sides have counted, as with the count lane.
 */
final class SnapshotSink {
    private final ReplicaId self;
    private final SnapshotSettings settings;
    private final HybridClock clock;
    private final Rules rules;
    private final Counting counting;
    private final ForkDetector forks;
    private final ShardReader store;

    /** The notes of the current snapshot; {@code null} if there is none. */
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

    /** True from the first request to the end of the merge. */
    boolean isPending() {
        return notes != null;
    }

    /** Whether all chunks are staged and the merge has not ended. */
    boolean isMerging() {
        return isPending() && notes.isComplete();
    }

    /** Whether {@link #merge} can continue now. */
    boolean hasWork(StepState step) {
        return isMerging() && knowsRetired(step);
    }

    /** The merge waits until this shard knows the snapshot's retired replicas, because it must skip their columns. */
    private boolean knowsRetired(StepState step) {
        return head != null && step.members.retired().containsAll(head.members().retired());
    }

    /** Asks a peer for a snapshot, unless one is pending. */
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
     * Asks for the first chunk, each time with a new id. The source may have lost its earlier view of the store, and
     * chunks of two views must never mix.
     */
    private void begin(StepState step) {
        id = clock.now(step.now.wallMicros()).packed();
        askedTo = 0;
        step.stage.add(new StageWrite.Put(id, 0, notes.toBytes()));
        pull(step);
    }

    /** Asks again for the missing chunks. */
    private void askAgain(StepState step) {
        if (done == 0) {
            step.stage.add(new StageWrite.Erase(id, 0, Integer.MAX_VALUE));
            begin(step);
        } else {
            askedTo = done;
            pull(step);
        }
    }

    /** A link has come up. Continues to fetch if the peer is the source. */
    void peerUp(StepState step, ReplicaId peer) {
        if (isFetchingFrom(peer)) {
            movedAt = step.now.ticks();
            askAgain(step);
        }
    }

    private boolean isFetchingFrom(ReplicaId peer) {
        return isPending() && !notes.isComplete() && notes.source().equals(peer);
    }

    /** Asks for as many chunks as the window allows. Until the first chunk has arrived, asks only for that one. */
    private void pull(StepState step) {
        askedAt = step.now.ticks();
        int to = done == 0 ? 1 : done + settings.windowChunks();
        for (askedTo = Math.max(askedTo, done); askedTo < to; askedTo++) {
            step.send(notes.source(), new Message.SnapshotPull(id, askedTo + 1));
        }
    }

    /** The pending snapshot's positions in the logs of other active replicas, if they are not applied here. */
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
     * Stages a chunk if it is the next one.
     *
     * @return the snapshot's head, if this was the first chunk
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

    /** Finds all errors before the chunk is staged, because a merge that has begun must not fail. */
    private void check(Message.SnapshotPart part) {
        if (part.chunk() == 1) {
            head = SnapshotHeads.read(part.content());
            return;
        }
        ChunkReader.read(part.content()).checkWriters(head.applied());
    }

    /**
     * A peer asks for a snapshot while this shard waits for one. Shards that wait for each other in a ring would refuse
     * each other for ever. In every ring, some shard has a smaller id than the peer that asks it. That shard gives up
     * its request, unless a chunk has arrived.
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
     * Gives up a silent or retired source, or asks again. The pauses double, because a new first request makes a slow
     * answer to the previous one useless.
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
     * Merges the next chunk, if all chunks were staged before this step.
     *
     * @return the snapshot's head, if the merge has ended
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
                    if (rules.takesColumn(replica, self, step.members.isRetired(replica.owner()))) {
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

    /** Ends the merge: moves the applied and purged vectors and the horizon. The skipped records never arrive. */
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
