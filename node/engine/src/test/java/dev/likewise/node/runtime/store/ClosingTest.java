package dev.likewise.node.runtime.store;

import static dev.likewise.node.runtime.store.StoreFiles.A;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closing the store while other threads use it throws exceptions in them and does not crash the process. */
@Slow
class ClosingTest {
    private static final Subject POST = Subject.post("post");

    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir
    private Path dir;

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    private interface Work {
        void on(RocksNodeStore store);
    }

    private static final List<Work> WORK = List.of(
            store -> store.shard(0).forEachRegister((key, stored) -> {}),
            store -> store.shard(0).forEachRegisterOf(POST, (key, stored) -> {}),
            store -> store.shard(0).forEachCounter((subject, entries) -> {}),
            store -> store.shard(0).registers(List.of(RegisterKey.like("post", "user-1"), RegisterKey.like("x", "y"))),
            store -> store.shard(0).counterEntries(POST),
            store -> store.shard(0).deltas(A, 0, 1 << 20),
            store -> CommitBuilder.of(store, 1).delta(A, 500).commit(),
            RocksNodeStore::sync,
            RocksNodeStore::logBytes,
            store -> store.elementRows(Optional.empty(), 10_000),
            ClosingTest::readFromSnapshot,
            RocksNodeStore::members);

    private static void readFromSnapshot(RocksNodeStore store) {
        try (ShardReadSnapshot readSnapshot = store.shard(0).readSnapshot()) {
            readSnapshot.registers(POST, "", 10_000);
            readSnapshot.registers(List.of(RegisterKey.like("post", "user-1")));
            readSnapshot.elementRows(
                    List.of(ElementRow.of(RegisterKey.like("post", "user-1"), HybridTimestamp.ofMicros(1))));
        }
    }

    @Test
    void closeAbortsEveryKindOfConcurrentWork() throws Exception {
        try (RocksNodeStore store = StoreFiles.create(dir)) {
            fill(store);
        }
        for (int round = 0; round < 25; round++) {
            RocksNodeStore store = StoreFiles.open(dir);
            CountDownLatch begun = new CountDownLatch(WORK.size());
            List<Future<Boolean>> workers = new ArrayList<>();
            for (Work work : WORK) {
                workers.add(threads.submit(() -> repeatUntilClosed(work, store, begun)));
            }
            begun.await();
            store.close();
            for (Future<Boolean> worker : workers) {
                assertThat(worker.get()).isTrue();
            }
        }
    }

    private static boolean repeatUntilClosed(Work work, RocksNodeStore store, CountDownLatch begun) {
        boolean first = true;
        while (true) {
            try {
                work.on(store);
            } catch (IllegalStateException closed) {
                return closed.getMessage().equals("the store is closed");
            }
            if (first) {
                begun.countDown();
                first = false;
            }
        }
    }

    private static void fill(RocksNodeStore store) {
        CommitBuilder draft = CommitBuilder.of(store, 0);
        for (int i = 0; i < 5_000; i++) {
            draft.put(RegisterKey.like("post", "user-" + i), CommitBuilder.liked(A, i + 1));
            draft.counterEntry(Subject.post("post-" + i), A, new CounterEntry(i, 0));
        }
        draft.delta(A, 1_000).commit();
    }

    @Test
    void closeAbortsAScanAtTheNextRow() throws Exception {
        RocksNodeStore store = StoreFiles.create(dir);
        fill(store);
        CountDownLatch begun = new CountDownLatch(1);
        AtomicInteger seen = new AtomicInteger();
        Future<?> visit = threads.submit(() -> store.shard(0).forEachRegister((key, stored) -> {
            seen.incrementAndGet();
            begun.countDown();
            while (isOpen(store)) {
                Thread.onSpinWait();
            }
        }));
        begun.await();
        store.close();
        assertThatThrownBy(visit::get).cause().isInstanceOf(IllegalStateException.class);
        assertThat(seen).hasValue(1);
    }

    private static boolean isOpen(RocksNodeStore store) {
        try {
            store.logBytes();
            return true;
        } catch (IllegalStateException closed) {
            return false;
        }
    }

    @Test
    void cachedCountersAreReadableAfterClose() {
        RocksNodeStore store = StoreFiles.create(dir);
        CommitBuilder.of(store, 0).counterEntry(POST, A, new CounterEntry(3, 1)).commit();
        store.close();

        assertThat(store.shard(0).counterEntriesInMemory(POST).count()).isEqualTo(2);
    }

    @Test
    void readsFailAfterClose() {
        RocksNodeStore store = StoreFiles.create(dir);
        store.close();
        store.close();
        assertThat(WORK)
                .allSatisfy(work -> assertThatThrownBy(() -> work.on(store))
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessage("the store is closed"));
        assertThatThrownBy(store::probe).isInstanceOf(IllegalStateException.class);
        assertThat(store.identity()).isEqualTo(StoreFiles.IDENTITY);
        assertThat(store.diskBytes()).isPositive();
    }

    @Test
    void longWalIsNotReplayedAfterACleanClose() {
        try (RocksNodeStore store = StoreFiles.create(dir)) {
            for (int i = 0; i < 3; i++) {
                CommitBuilder.of(store, 0).delta(A, 1 << 20).commit();
            }
        }
        assertThat(DiskImage.walBytes(dir)).isEmpty();
        try (RocksNodeStore store = StoreFiles.open(dir)) {
            assertThat(store.logBytes()).isGreaterThan(10_000);
            assertThat(store.shard(0).deltas(A, 0, Integer.MAX_VALUE)).hasSize(3);
        }
    }
}
