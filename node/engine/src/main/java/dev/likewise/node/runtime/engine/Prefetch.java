package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.runtime.engine.DiskReads.Waiter;
import dev.likewise.node.runtime.engine.Mailbox.ShardInput;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaReader;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import dev.likewise.replication.wire.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The rows that some work is going to read and that are not in memory. Loading them concurrently beforehand keeps the
 * disk out of the work itself. This is only a hint: the work still reads the store, so a row that is evicted again or
 * that fails to load costs time, but changes no result (ADR 0025).
 *
 * <p>Adding a row never blocks. Not thread-safe. Source: the prefetch stage of TigerBeetle's state machine.
 */
final class Prefetch {
    private record Counter(int shard, Subject subject) {}

    private final ReplicaId self;
    private final EngineStore store;
    private final EngineCounters counters;
    private final List<Runnable> reads = new ArrayList<>();

    /** Null until a counter is missing. */
    private Set<Counter> missingCounters;

    Prefetch(ReplicaId self, EngineStore store, EngineCounters counters) {
        this.self = self;
        this.store = store;
        this.counters = counters;
    }

    /** Adds the rows that a step reads for a write or for deltas. Ignores other inputs. */
    Prefetch add(ShardInput next) {
        try {
            if (next.input() instanceof Input.LocalWrite write) {
                addRegister(next.shard(), write.key());
                addCounterOfWrite(next.shard(), write.key().subject());
            } else if (next.input() instanceof Input.Received received
                    && received.message() instanceof Message.Deltas deltas) {
                addDeltas(next.shard(), deltas);
            }
        } catch (StoreException | IllegalStateException | IllegalArgumentException unreadable) {
            // The step meets the same error, and handles it.
        }
        return this;
    }

    private void addDeltas(int shard, Message.Deltas message) {
        long seq = message.firstSeq();
        for (byte[] bytes : message.deltas()) {
            DecodedDelta delta = DeltaReader.read(new StoredDelta(message.origin(), seq++, bytes));
            delta.registers().forEach(register -> addRegister(shard, register.key()));
            delta.counterEntries().keySet().forEach(subject -> addCounterOfWrite(shard, subject));
            if (message.origin().isSiblingOf(self)) {
                delta.idempotencyRecords().forEach(this::addIdempotencyRecord);
            }
        }
    }

    private void addIdempotencyRecord(IdempotencyRecord record) {
        if (!store.lacksIdempotencyRecord(record.user(), record.key())) {
            reads.add(() -> store.idempotencyRecord(record.user(), record.key()));
        }
    }

    private void addRegister(int shard, RegisterKey key) {
        ShardReader reader = store.shard(shard);
        if (reader.registerInMemory(key) == null) {
            reads.add(() -> reader.register(key));
        }
    }

    private void addCounterOfWrite(int shard, Subject subject) {
        counters.countLookups.increment();
        addCounter(shard, subject);
    }

    void addCounter(int shard, Subject subject) {
        ShardReader reader = store.shard(shard);
        if (!reader.isCounterInMemory(subject)) {
            missingCounters = missingCounters == null ? new HashSet<>() : missingCounters;
            if (missingCounters.add(new Counter(shard, subject))) {
                counters.countMisses.increment();
                reads.add(() -> reader.counterEntries(subject));
            }
        }
    }

    /** Returns whether all rows are in memory. */
    boolean isEmpty() {
        return reads.isEmpty();
    }

    /** See {@link DiskReads#start}. */
    CompletableFuture<Void> start(Waiter waiter) {
        return store.diskReads().start(waiter, reads);
    }

    /** See {@link DiskReads#run}. */
    void run(Waiter waiter) {
        store.diskReads().run(waiter, reads);
    }
}
