package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.PauseWatch;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Writes;
import dev.likewise.node.runtime.engine.DiskReads.Waiter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The entry point of the write path: puts each write into the mailbox of the writer that owns its shard, once the rows
 * that it reads are in memory. Thread-safe.
 */
public final class LocalWrites implements Writes {
    private final ShardPlacement placement;
    private final List<Writer> writers;
    private final Lifecycle lifecycle;
    private final OwnedRange ownedRange;
    private final PauseWatch pauses;
    private final EngineCounters counters;
    private final Supplier<Prefetch> newPrefetch;
    private final WaitingWrites waiting;

    LocalWrites(
            ShardPlacement placement,
            List<Writer> writers,
            Lifecycle lifecycle,
            OwnedRange ownedRange,
            PauseWatch pauses,
            EngineCounters counters,
            Supplier<Prefetch> newPrefetch,
            WaitingWrites waiting) {
        this.newPrefetch = newPrefetch;
        this.waiting = waiting;
        this.placement = placement;
        this.writers = writers;
        this.lifecycle = lifecycle;
        this.ownedRange = ownedRange;
        this.pauses = pauses;
        this.counters = counters;
    }

    @Override
    public SubmitResult submit(PendingWrite write) {
        return lifecycle.status().forWrites().isPresent() ? SubmitResult.NOT_WRITABLE : offer(write, true);
    }

    @Override
    public SubmitResult submitBulk(PendingWrite write) {
        return lifecycle.status().forWrites().isPresent() ? SubmitResult.NOT_WRITABLE : offer(write, false);
    }

    @Override
    public int submit(List<? extends PendingWrite> writes) {
        if (lifecycle.status().forWrites().isPresent()) {
            return 0;
        }
        Map<Writer, List<Mailbox.ShardInput>> groups = new HashMap<>();
        int accepted = 0;
        for (PendingWrite write : writes) {
            int shard = placement.shardOf(write.key());
            if (!write.fits(ownedRange.current()) || !reserve(shard)) {
                break;
            }
            groups.computeIfAbsent(writerOf(shard), writer -> new ArrayList<>())
                    .add(new Mailbox.ShardInput(shard, write));
            accepted++;
        }
        groups.forEach((writer, group) -> {
            Prefetch rows = newPrefetch.get();
            group.forEach(rows::add);
            enqueue(group, false, rows, () -> writer.putWrites(group));
        });
        return accepted;
    }

    /** Submits a write that is recovered from a previous incarnation, even while other writes are rejected. */
    public SubmitResult submitRecovered(PendingWrite write) {
        return offer(write, false);
    }

    @Override
    public UserRange range() {
        return ownedRange.current();
    }

    /**
     * Rejects further writes outside this range. Never blocks.
     *
     * @param splitting whether the store also holds the registers of another range, in which case long-running work is
     *     throttled
     */
    public void restrictTo(UserRange range, boolean splitting) {
        ownedRange.moveTo(range, splitting);
    }

    private SubmitResult offer(PendingWrite write, boolean single) {
        if (!write.fits(ownedRange.current())) {
            return SubmitResult.MISDIRECTED;
        }
        int shard = placement.shardOf(write.key());
        Writer writer = writerOf(shard);
        Mailbox.ShardInput input = new Mailbox.ShardInput(shard, write);
        List<Mailbox.ShardInput> group = List.of(input);
        Prefetch rows = newPrefetch.get().add(input);
        if (single && (writer.isOverloaded() || (mustWait(group, rows) && waiting.isOverloaded()))) {
            counters.writesShed.increment();
            return SubmitResult.OVERLOADED;
        }
        if (!reserve(shard)) {
            return SubmitResult.OVERLOADED;
        }
        write.markSubmitted();
        enqueue(group, single, rows, single ? () -> writer.putWrite(input) : () -> writer.putWrites(group));
        return SubmitResult.ACCEPTED;
    }

    private boolean mustWait(List<Mailbox.ShardInput> group, Prefetch rows) {
        return !rows.isEmpty() || waiting.hasPredecessor(group);
    }

    private void enqueue(List<Mailbox.ShardInput> group, boolean single, Prefetch rows, Runnable put) {
        if (mustWait(group, rows)) {
            waiting.add(group, single, rows.start(single ? Waiter.WRITE : Waiter.BULK_WRITE), put);
        } else {
            put.run();
        }
    }

    /**
     * Reserves mailbox capacity, and counts the write before it can complete; see {@link
     * EngineCounters#allWritesCompleted}.
     */
    private boolean reserve(int shard) {
        boolean reserved = writerOf(shard).reserveWrite();
        (reserved ? counters.writesAccepted : counters.writesShed).increment();
        return reserved;
    }

    @Override
    public boolean isBusy() {
        for (Writer writer : writers) {
            if (writer.isBusy()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean isAgeKnown(TapRequest.Age age) {
        pauses.sample();
        return pauses.isAgeKnown(age);
    }

    @Override
    public Optional<String> rejection() {
        return lifecycle.status().forWrites();
    }

    private Writer writerOf(int shard) {
        return writers.get(shard % writers.size());
    }
}
