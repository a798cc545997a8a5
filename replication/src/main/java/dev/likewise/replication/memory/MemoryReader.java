package dev.likewise.replication.memory;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.LogExtent;
import dev.likewise.replication.store.ShardReader.StagedSnapshot;
import dev.likewise.replication.store.ShardReader.Tombstone;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads one shard under the store's lock. Visitors get a copy, so they may be slow and may commit. */
final class MemoryReader implements ShardReader {
    private final MemoryNodeStore store;
    private final int shard;

    MemoryReader(MemoryNodeStore store, int shard) {
        this.store = store;
        this.shard = shard;
    }

    @Override
    public ShardState state() {
        return read(ShardImage::state);
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        return read(image -> keys.stream().map(image::register).toList());
    }

    @Override
    public PnVector counterEntries(Subject subject) {
        return read(image -> image.entriesOf(subject));
    }

    @Override
    public List<StoredDelta> deltas(ReplicaId origin, long afterSeq, int maxBytes) {
        if (afterSeq < 0) {
            throw new IllegalArgumentException("after seq: " + afterSeq + " (expected: >= 0)");
        }
        return read(image -> image.log.read(origin, afterSeq, maxBytes));
    }

    @Override
    public void forEachRegister(BiConsumer<RegisterKey, StoredRegister> visitor) {
        visit(read(image -> Rows.of(image.registers)), visitor);
    }

    @Override
    public void forEachRegisterOf(Subject subject, BiConsumer<RegisterKey, StoredRegister> visitor) {
        visit(read(image -> Rows.of(image.registersOf(subject))), visitor);
    }

    @Override
    public List<PresentElement> presentElements(Subject subject, String after, int limit) {
        return read(image ->
                present(image.registersOf(subject).tailMap(new RegisterKey(subject, after), false), limit));
    }

    @Override
    public List<PresentElement> presentElementsBefore(Subject subject, String before, int limit) {
        return read(image -> {
            NavigableMap<RegisterKey, StoredRegister> all =
                    image.registersOf(subject).descendingMap();
            return present(before.isEmpty() ? all : all.tailMap(new RegisterKey(subject, before), false), limit);
        });
    }

    private static List<PresentElement> present(NavigableMap<RegisterKey, StoredRegister> registers, int limit) {
        return registers.entrySet().stream()
                .filter(entry -> entry.getValue().register().present())
                .limit(limit)
                .map(entry -> new PresentElement(
                        entry.getKey().element(), entry.getValue().register()))
                .toList();
    }

    @Override
    public LogExtent logExtent(ReplicaId origin) {
        return read(image -> image.log.extent(origin));
    }

    @Override
    public List<Tombstone> tombstones(
            ReplicaId origin, Optional<Tombstone> after, long firstSeq, long lastSeq, int limit) {
        return read(image -> image.derived.tombstonesOf(origin, after, firstSeq, lastSeq).stream()
                .limit(limit)
                .map(row -> new Tombstone(row.seq(), row.key()))
                .toList());
    }

    @Override
    public Optional<StagedSnapshot> staged() {
        return read(image -> image.stage.staged());
    }

    @Override
    public byte[] stagedChunk(long id, int chunk) {
        return read(image -> image.stage.chunk(id, chunk));
    }

    @Override
    public ShardReadSnapshot readSnapshot() {
        return read(image -> new ReadSnapshot(store, image));
    }

    @Override
    public void forEachCounter(BiConsumer<Subject, PnVector> visitor) {
        visit(read(image -> Rows.of(image.counterEntries)), visitor);
    }

    private <T> T read(Function<ShardImage, T> reading) {
        return store.read(disk -> reading.apply(disk.shard(shard)));
    }

    private <K, V> void visit(Rows<K, V> readSnapshot, BiConsumer<K, V> visitor) {
        for (int i = 0; i < readSnapshot.keys().size(); i++) {
            store.requireOpen();
            visitor.accept(readSnapshot.keys().get(i), readSnapshot.values().get(i));
        }
    }

    /** A copy of a map's entries. Two lists are cheaper to build than a map. */
    private record Rows<K, V>(List<K> keys, List<V> values) {
        static <K, V> Rows<K, V> of(Map<K, V> map) {
            return new Rows<>(new ArrayList<>(map.keySet()), new ArrayList<>(map.values()));
        }
    }

    /** A copy of one shard. */
    private static final class ReadSnapshot implements ShardReadSnapshot {
        private final MemoryNodeStore store;
        private final ShardState state;
        private final NavigableMap<RegisterKey, StoredRegister> registers;
        private final NavigableMap<Subject, PnVector> counterEntries;
        private final Set<ElementRow> elementRows;
        private boolean closed;

        ReadSnapshot(MemoryNodeStore store, ShardImage image) {
            this.store = store;
            state = image.state();
            registers = new TreeMap<>(image.registers);
            counterEntries = new TreeMap<>(image.counterEntries);
            elementRows = image.derived.elementRows();
        }

        @Override
        public ShardState state() {
            requireOpen();
            return state;
        }

        @Override
        public PnVector counterEntries(Subject subject) {
            requireOpen();
            return counterEntries.getOrDefault(subject, PnVector.EMPTY);
        }

        @Override
        public List<SubjectCounter> counterEntries(Optional<Subject> after, int limit) {
            requireOpen();
            return after
                    .map(subject -> counterEntries.tailMap(subject, false))
                    .orElse(counterEntries)
                    .entrySet()
                    .stream()
                    .limit(limit)
                    .map(row -> new SubjectCounter(row.getKey(), row.getValue()))
                    .toList();
        }

        @Override
        public List<KeyedRegister> registers(Optional<RegisterKey> after, int limit) {
            requireOpen();
            return first(after.map(key -> registers.tailMap(key, false)).orElse(registers), limit);
        }

        @Override
        public List<KeyedRegister> registers(Subject subject, String after, int limit) {
            requireOpen();
            return first(ShardImage.of(subject, after, registers), limit);
        }

        private static List<KeyedRegister> first(NavigableMap<RegisterKey, StoredRegister> rows, int limit) {
            return rows.entrySet().stream()
                    .limit(limit)
                    .map(row -> new KeyedRegister(row.getKey(), row.getValue()))
                    .toList();
        }

        @Override
        public List<StoredRegister> registers(List<RegisterKey> keys) {
            requireOpen();
            return keys.stream()
                    .map(key -> registers.getOrDefault(key, StoredRegister.NONE))
                    .toList();
        }

        @Override
        public Set<ElementRow> elementRows(Collection<ElementRow> rows) {
            requireOpen();
            return rows.stream().filter(elementRows::contains).collect(Collectors.toSet());
        }

        private void requireOpen() {
            store.requireOpen();
            if (closed) {
                throw new IllegalStateException("the read snapshot is closed");
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
