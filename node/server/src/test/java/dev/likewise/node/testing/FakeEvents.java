package dev.likewise.node.testing;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.EventLog;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.memory.MemoryNodeStore.MemoryFaults;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.DeltaBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/** The log of a {@link FakeNode}, with one delta per tap that is durable immediately. Thread-safe. */
public final class FakeEvents implements EventLog {
    private final Runnable beforeReads;
    private final Supplier<MemberTable> members;
    private final MemoryNodeStore store;
    /** The number of reads that have started. */
    public final AtomicInteger readsStarted = new AtomicInteger();

    private volatile CompletableFuture<Void> stall = CompletableFuture.completedFuture(null);

    FakeEvents(int shards, Supplier<MemberTable> members, Runnable beforeReads) {
        this.members = members;
        this.store = MemoryNodeStore.create(shards, MemoryFaults.NONE);
        this.beforeReads = beforeReads;
    }

    public synchronized void tap(int shard, RegisterKey key, LwwRegister register) {
        append(shard, key, register);
        ShardReader held = store.shard(shard);
        StoredRegister after =
                StoredRegister.of(register, held.state().applied().seq(FakeNode.SELF));
        RegisterWrite write =
                new RegisterWrite(key, held.registers(List.of(key)).get(0), after);
        store.commit(List.of(new Commit(shard, List.of(write), new TreeMap<>(), List.of(), held.state())));
    }

    private synchronized void append(int shard, RegisterKey key, LwwRegister register) {
        DeltaBuilder builder = new DeltaBuilder(FakeNode.SELF);
        builder.register(key, register);
        ShardState state = store.shard(shard).state();
        var end = state.applied().of(FakeNode.SELF);
        StoredDelta record =
                builder.seal(end.seq() + 1, end.chain(), register.stamp().time(), Map.of());
        ShardState next = state.with(state.applied().with(FakeNode.SELF, record.position()), state.clock());
        commit(shard, List.of(record), Map.of(), next);
    }

    /** Makes every read block its thread until {@link #resumeReads}, as a slow disk would. */
    public void stallReads() {
        stall = new CompletableFuture<>();
    }

    public void resumeReads() {
        stall.complete(null);
    }

    /** Trims the whole log. */
    public synchronized void trimAll() {
        for (int shard = 0; shard < store.shards(); shard++) {
            trim(shard);
        }
    }

    private void trim(int shard) {
        ShardState state = store.shard(shard).state();
        long last = state.applied().seq(FakeNode.SELF);
        commit(shard, List.of(), Map.of(FakeNode.SELF, last), state);
    }

    private void commit(int shard, List<StoredDelta> records, Map<ReplicaId, Long> trims, ShardState state) {
        store.commit(List.of(new Commit(shard, List.of(), new TreeMap<>(), records, trims, List.of(), state)));
    }

    private List<ShardReader> shards() {
        List<ShardReader> shards = new ArrayList<>();
        for (int shard = 0; shard < store.shards(); shard++) {
            shards.add(store.shard(shard));
        }
        return shards;
    }

    @Override
    public synchronized long progress() {
        return shards().stream()
                .mapToLong(shard -> shard.state().applied().seq(FakeNode.SELF))
                .sum();
    }

    @Override
    public <T> T readClusterUnsynced(Function<ClusterReader, T> reading) {
        return readCluster(reading);
    }

    @Override
    public <T> T readCluster(Function<ClusterReader, T> reading) {
        readsStarted.incrementAndGet();
        stall.join();
        beforeReads.run();
        return read(reading);
    }

    private synchronized <T> T read(Function<ClusterReader, T> reading) {
        List<ShardView> views = new ArrayList<>();
        for (ShardReader shard : shards()) {
            ShardState state = shard.state();
            views.add(new ShardView(
                    views.size(), state.applied(), state.purged(), state.horizon(), state.clock(), Map.of(), 0));
        }
        return reading.apply(new ClusterReader(FakeNode.SELF, members.get(), shards(), views));
    }
}
