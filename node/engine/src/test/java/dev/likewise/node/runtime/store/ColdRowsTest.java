package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.CounterWrite;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that has just been opened, and whose counters do not fit into their cache. */
class ColdRowsTest {
    private static final List<RegisterKey> LIKES = IntStream.range(0, 2_000)
            .mapToObj(i -> RegisterKey.like("post-" + i, "ann"))
            .toList();
    private static final StoredRegister LIKE = StoredRegister.of(
            new LwwRegister(
                    new Stamp(HybridTimestamp.ofMicros(1_000), StoreFiles.A), true, Credits.of(StoreFiles.A, 1)),
            0);

    private final AtomicInteger helpers = new AtomicInteger();
    private RocksNodeStore store;
    private ShardReader shard;

    @BeforeEach
    void open(@TempDir Path dir) {
        TreeMap<Subject, CounterWrite> counters = new TreeMap<>();
        for (int i = 0; i < LIKES.size(); i++) {
            counters.put(
                    LIKES.get(i).subject(),
                    new CounterWrite(PnVector.EMPTY, PnVector.of(StoreFiles.A, new CounterEntry(i + 1, 0))));
        }
        List<RegisterWrite> registers = LIKES.stream()
                .map(key -> new RegisterWrite(key, StoredRegister.NONE, LIKE))
                .toList();
        try (RocksNodeStore created = StoreFiles.create(dir)) {
            created.commit(List.of(new Commit(0, registers, counters, List.of(), ShardState.EMPTY)));
        }
        store = RocksNodeStore.open(dir, new StoreSettings(4 << 20, 1 << 10, 1 << 20, 1 << 20, 4 << 20, 16 << 20));
        store.diskReads().runOn(task -> {
            helpers.incrementAndGet();
            new Thread(task).start();
        });
        shard = store.shard(0);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void registerOnDiskIsUnknownUntilItIsRead() {
        assertThat(LIKES).allMatch(key -> shard.registerInMemory(key) == null);

        assertThat(shard.register(LIKES.get(0))).isEqualTo(LIKE);
        assertThat(shard.registerInMemory(LIKES.get(0))).isEqualTo(LIKE);
    }

    /** Each page seeks again, which costs a read of the index and of a block in each table unless they are cached. */
    @Test
    void pagesOfAScanDoNotReadTheSameBlocksAgain() {
        int pages = 0;
        long readsBefore = store.load().fileReads();
        try (ShardReadSnapshot snapshot = shard.readSnapshot()) {
            for (var page = snapshot.registers(Optional.empty(), 10); !page.isEmpty(); pages++) {
                page = snapshot.registers(Optional.of(page.get(page.size() - 1).key()), 10);
            }
        }
        for (var page = store.elementRows(Optional.empty(), 10); !page.isEmpty(); pages++) {
            page = store.elementRows(Optional.of(page.get(page.size() - 1)), 10);
        }

        assertThat(pages).isEqualTo(2 * LIKES.size() / 10);
        assertThat(store.load().fileReads() - readsBefore).isBetween(1L, pages / 4L);
    }

    /** While a snapshot is open, a flush keeps the trimmed deltas in the same file as their deletion. */
    @Test
    void trimmedDeltasAreNotReadAgain() throws Exception {
        Random random = new Random(1);
        List<StoredDelta> deltas = new ArrayList<>();
        for (int seq = 1; seq <= 100; seq++) {
            byte[] bytes = new byte[4 << 10];
            random.nextBytes(bytes);
            deltas.add(new StoredDelta(StoreFiles.A, seq, bytes));
        }
        ShardState state = ShardState.EMPTY.with(
                VersionVector.of(Map.of(StoreFiles.A, new LogPosition(100, 0))), HybridTimestamp.ZERO);
        store.commit(List.of(new Commit(0, List.of(), Map.of(), deltas, state)));
        ShardReadSnapshot snapshot = shard.readSnapshot();
        store.commit(
                List.of(new Commit(0, List.of(), Map.of(), List.of(), Map.of(StoreFiles.A, 99L), List.of(), state)));
        store.flush();
        snapshot.close();
        long missesBefore = store.load().blockMisses();

        assertThat(shard.logExtent(StoreFiles.A).firstSeq()).isEqualTo(100);
        assertThat(shard.deltas(StoreFiles.A, 0, 1)).isEmpty();
        assertThat(store.load().blockMisses() - missesBefore).isLessThan(20);
    }

    @Test
    void registersOfAStepAreReadConcurrently() {
        assertThat(shard.registers(LIKES)).hasSameSizeAs(LIKES).containsOnly(LIKE);
        assertThat(helpers).hasPositiveValue();
    }

    @Test
    void countersOfAStepAreReadConcurrentlyAndReturnedInOrder() {
        assertThat(shard.counters(LIKES.stream().map(RegisterKey::subject).toList()))
                .map(counter -> (int) counter.count())
                .isEqualTo(IntStream.rangeClosed(1, LIKES.size()).boxed().toList());
        assertThat(helpers).hasPositiveValue();
    }
}
