package dev.likewise.replication.replica;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.replica.StepOutcome.ReplicaFault;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.StagedSnapshot;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.wire.ChunkReader;
import dev.likewise.replication.wire.ChunkReader.DecodedChunk;
import dev.likewise.replication.wire.Message;
import dev.likewise.replication.wire.SnapshotHeads;
import dev.likewise.replication.wire.SnapshotHeads.Head;
import dev.likewise.replication.wire.SnapshotHeads.StagingMetadata;
import java.util.Map;
import java.util.Optional;

/**
 * Fetches and merges a full-state snapshot. It first stages all chunks on disk, then merges one chunk per step, and
 * advances the applied vector with the last one. Staged chunks survive a restart, so a merge that has started always
 * completes.
 *
 * <p>All counter entries precede all registers. As with the count lane, a count therefore includes both
 * sides first, and the registers then correct what both sides have counted.
 */
final class SnapshotSink {
    private final ReplicaId self;
    private final SnapshotSettings settings;
    private final HybridClock clock;
    private final Rules rules;
    private final Counting counting;
    private final ForkDetector forks;
    private final ShardReader store;

    /** The staging metadata of the current snapshot; {@code null} if there is none. */
    private StagingMetadata metadata;

    private Head head;
    private long id;
    /** The last staged chunk while fetching, and the last merged chunk while merging. */
    private int done;

    private int requestedTo;
    private long lastProgressAt;
    private long requestedAt;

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
        metadata = StagingMetadata.read(staged.metadata());
        if (metadata.isComplete()) {
            head = SnapshotHeads.read(metadata.head());
            done = staged.first() == 0 ? metadata.lastChunk() : staged.first() - 1;
        } else {
            done = staged.last();
            head = done == 0 ? null : SnapshotHeads.read(store.stagedChunk(id, 1));
        }
        requestedTo = done;
    }

    /** Returns the id of the latest request. The shard's stored clock must cover it, so that a restart repeats no id. */
    HybridTimestamp lastId() {
        return new HybridTimestamp(id);
    }

    /** True from the first request to the end of the merge. */
    boolean isPending() {
        return metadata != null;
    }

    /** Whether all chunks are staged and the merge has not ended. */
    boolean isMerging() {
        return isPending() && metadata.isComplete();
    }

    /** Whether {@link #merge} can continue now. */
    boolean hasWork(StepState step) {
        return isMerging() && knowsRetired(step);
    }

    /** The merge waits until this shard knows the snapshot's retired replicas, because it must skip their entries. */
    private boolean knowsRetired(StepState step) {
        return head != null && step.members.retired().containsAll(head.members().retired());
    }

    /** Requests a snapshot from a peer, unless one is pending. */
    void request(StepState step, ReplicaId peer) {
        if (isPending()) {
            return;
        }
        metadata = StagingMetadata.requested(peer);
        done = 0;
        head = null;
        lastProgressAt = step.now.ticks();
        begin(step);
    }

    /**
     * Requests the first chunk, with a new id each time. The source may have lost its earlier read snapshot, and chunks
     * from two read snapshots must never be mixed. The source accepts only increasing ids, so they do not follow a
     * clock that is set back.
     */
    private void begin(StepState step) {
        HybridTimestamp used = HybridTimestamp.max(lastId(), step.state.clock());
        id = rules.snapshotId(clock.now(step.now.wallMicros()), used).packed();
        requestedTo = 0;
        step.stage.add(new StageWrite.Put(id, 0, metadata.toBytes()));
        pull(step);
    }

    /** Requests the missing chunks again. */
    private void retry(StepState step) {
        if (done == 0) {
            step.stage.add(new StageWrite.Erase(id, 0, Integer.MAX_VALUE));
            begin(step);
        } else {
            requestedTo = done;
            pull(step);
        }
    }

    /** Resumes fetching if the link that has come up leads to the source. */
    void peerUp(StepState step, ReplicaId peer) {
        if (isFetchingFrom(peer)) {
            lastProgressAt = step.now.ticks();
            retry(step);
        }
    }

    private boolean isFetchingFrom(ReplicaId peer) {
        return isPending() && !metadata.isComplete() && metadata.source().equals(peer);
    }

    /** Requests as many chunks as the window allows, or only the first chunk until that has arrived. */
    private void pull(StepState step) {
        requestedAt = step.now.ticks();
        int to = done == 0 ? 1 : done + settings.windowChunks();
        for (requestedTo = Math.max(requestedTo, done); requestedTo < to; requestedTo++) {
            step.send(metadata.source(), new Message.SnapshotPull(id, requestedTo + 1));
        }
    }

    /** Returns the pending snapshot's positions in the logs of other active replicas that are not applied here. */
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
            step.fault(ReplicaFault.Kind.SNAPSHOT_UNREADABLE, from, from, detail);
            abandon(step);
            return Optional.empty();
        }
        // The source may have been reverted since it was chosen. Later snapshots are merged, and cannot undo a removal.
        if (step.applied.equals(VersionVector.EMPTY) && !rules.mayDonate(head.applied(), step.state.purged())) {
            abandon(step);
            return Optional.empty();
        }
        done = part.chunk();
        lastProgressAt = step.now.ticks();
        step.stage.add(new StageWrite.Put(id, part.chunk(), part.content()));
        if (part.last()) {
            metadata = metadata.complete(done, SnapshotHeads.write(head));
            step.stage.add(new StageWrite.Put(id, 0, metadata.toBytes()));
            done = 0;
        } else {
            pull(step);
        }
        return part.chunk() == 1 ? Optional.of(head) : Optional.empty();
    }

    /** Validates a chunk before it is staged, because a merge that has started must not fail. */
    private void check(Message.SnapshotPart part) {
        if (part.chunk() == 1) {
            head = SnapshotHeads.read(part.content());
            return;
        }
        ChunkReader.read(part.content()).checkWriters(head.applied());
    }

    /**
     * Breaks a deadlock when a peer requests a snapshot while this replica is waiting for one. Replicas that wait for
     * each other in a cycle would reject each other indefinitely. Every cycle contains a replica with a smaller id than
     * the peer requesting from it, and that replica aborts its own request unless a chunk has arrived.
     */
    void yieldTo(StepState step, ReplicaId peer) {
        boolean nothingReceived = isPending() && !metadata.isComplete() && done == 0;
        if (nothingReceived && self.compareTo(peer) < 0) {
            abandon(step);
        }
    }

    /** Aborts the fetch if the source no longer serves this snapshot. */
    void gone(StepState step, ReplicaId from, Message.SnapshotGone gone) {
        if (isFetchingFrom(from) && gone.id() == id) {
            abandon(step);
        }
    }

    private void abandon(StepState step) {
        step.abortedFetching++;
        step.stage.add(new StageWrite.Erase(id, 0, Integer.MAX_VALUE));
        metadata = null;
        head = null;
    }

    /**
     * Aborts the fetch if the source is unresponsive or retired, and otherwise retries. The delay doubles, because
     * repeating the first request invalidates a slow response to the previous one.
     */
    void tick(StepState step) {
        if (!isPending() || metadata.isComplete()) {
            return;
        }
        long now = step.now.ticks();
        lastProgressAt = lastProgressAt == 0 ? now : lastProgressAt;
        if (step.members.isRetired(metadata.source()) || now - lastProgressAt >= settings.timeoutMillis()) {
            abandon(step);
        } else if (now - requestedAt >= Math.max(settings.retryMillis(), requestedAt - lastProgressAt)) {
            retry(step);
        }
    }

    /**
     * Merges the next chunk, if all chunks were staged before this step.
     *
     * @return the snapshot's head, if the merge has ended
     */
    Optional<Head> merge(StepState step) {
        boolean completeBefore =
                isPending() && rules.mayMerge(metadata.isComplete()) && step.stage.isEmpty() && knowsRetired(step);
        if (!completeBefore) {
            return Optional.empty();
        }
        if (done < metadata.lastChunk()) {
            mergeChunk(step, done + 1);
            done++;
        }
        return rules.mayRaise(done == metadata.lastChunk()) ? Optional.of(end(step)) : Optional.empty();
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
        step.loadCounters(chunk.counterEntries().keySet());
        chunk.counterEntries()
                .forEach((subject, entries) -> entries.forEach((replica, entry) -> {
                    if (rules.acceptsEntry(replica, self, step.members.isRetired(replica.owner()))) {
                        mergeEntry(step, subject, replica, entry);
                    }
                }));
        step.load(chunk.registers().stream().map(DecodedChunk.Row::key).toList());
        chunk.registers().forEach(row -> counting.merge(step, row.key(), row.register(), head.applied()));
    }

    private void mergeEntry(StepState step, Subject subject, ReplicaId replica, CounterEntry remote) {
        CounterEntry local = step.counterEntry(subject, replica);
        CounterEntry after = rules.mergeEntry(local, remote);
        if (!after.equals(local)) {
            step.setEntry(subject, replica, after);
        }
    }

    /** Ends the merge by advancing the applied and purged vectors and the horizon. The skipped deltas never arrive. */
    private Head end(StepState step) {
        Head merged = head;
        step.merged++;
        merged.applied().asMap().forEach((origin, position) -> {
            LogPosition local = step.applied.of(origin);
            if (!origin.equals(self) && position.seq() > local.seq()) {
                forks.beforeSkip(step, origin);
                step.trims.put(origin, local.seq());
                step.dropDeltas(origin);
                step.advance(origin, position);
            }
        });
        step.markPurged(merged.purged(), merged.horizon());
        step.stage.add(new StageWrite.Erase(id, 0, Integer.MAX_VALUE));
        metadata = null;
        head = null;
        return merged;
    }
}
