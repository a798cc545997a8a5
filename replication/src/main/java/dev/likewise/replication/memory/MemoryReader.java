package dev.likewise.replication.memory;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.LogExtent;
import dev.likewise.replication.store.ShardReader.StagedSnapshot;
import dev.likewise.replication.store.ShardReader.Tombstone;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRecord;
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
    public PnVector columns(Subject subject) {
        return read(image -> image.columnsOf(subject));
    }

    @Override
    public List<StoredRecord> records(ReplicaId origin, long afterSeq, int maxBytes) {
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
    public List<PresentMember> presentMembers(Subject subject, String after, int limit) {
        return read(image ->
                present(image.registersOf(subject).tailMap(new RegisterKey(subject, after), false), limit));
    }

    @Override
    public List<PresentMember> presentMembersBefore(Subject subject, String before, int limit) {
        return read(image -> {
            NavigableMap<RegisterKey, StoredRegister> all =
                    image.registersOf(subject).descendingMap();
            return present(before.isEmpty() ? all : all.tailMap(new RegisterKey(subject, before), false), limit);
        });
    }

    private static List<PresentMember> present(NavigableMap<RegisterKey, StoredRegister> registers, int limit) {
        return registers.entrySet().stream()
                .filter(entry -> entry.getValue().register().present())
                .limit(limit)
                .map(entry -> new PresentMember(
                        entry.getKey().member(), entry.getValue().register()))
                .toList();
    }

    @Override
    public LogExtent logExtent(ReplicaId origin) {
        return read(image -> image.log.extent(origin));
    }

    @Override
    public List<Tombstone> tombstones(ReplicaId origin, Optional<Tombstone> after, long lastSeq, int limit) {
        return read(image -> image.derived.tombstonesOf(origin, after, lastSeq).stream()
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
    public ShardMoment moment() {
        return read(image -> new Moment(store, image));
    }

    @Override
    public void forEachColumns(BiConsumer<Subject, PnVector> visitor) {
        visit(read(image -> Rows.of(image.columns)), visitor);
    }

    private <T> T read(Function<ShardImage, T> reading) {
        return store.read(disk -> reading.apply(disk.shard(shard)));
    }

    private <K, V> void visit(Rows<K, V> moment, BiConsumer<K, V> visitor) {
        for (int i = 0; i < moment.keys().size(); i++) {
            store.requireOpen();
            visitor.accept(moment.keys().get(i), moment.values().get(i));
        }
    }

    /** A copy of a map's entries. Two lists are cheaper to build than a map. */
    private record Rows<K, V>(List<K> keys, List<V> values) {
        static <K, V> Rows<K, V> of(Map<K, V> map) {
            return new Rows<>(new ArrayList<>(map.keySet()), new ArrayList<>(map.values()));
        }
    }

    /** A copy of one shard. */
    private static final class Moment implements ShardMoment {
        private final MemoryNodeStore store;
        private final ShardState state;
        private final NavigableMap<RegisterKey, StoredRegister> registers;
        private final NavigableMap<Subject, PnVector> columns;
        private final Set<MemberRow> memberRows;
        private boolean closed;

        Moment(MemoryNodeStore store, ShardImage image) {
            this.store = store;
            state = image.state();
            registers = new TreeMap<>(image.registers);
            columns = new TreeMap<>(image.columns);
            memberRows = image.derived.members();
        }

        @Override
        public ShardState state() {
            requireOpen();
            return state;
        }

        @Override
        public PnVector columns(Subject subject) {
            requireOpen();
            return columns.getOrDefault(subject, PnVector.EMPTY);
        }

        @Override
        public List<SubjectColumns> columns(Optional<Subject> after, int limit) {
            requireOpen();
            return after.map(subject -> columns.tailMap(subject, false)).orElse(columns).entrySet().stream()
                    .limit(limit)
                    .map(row -> new SubjectColumns(row.getKey(), row.getValue()))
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
        public Set<MemberRow> memberRows(Collection<MemberRow> rows) {
            requireOpen();
            return rows.stream().filter(memberRows::contains).collect(Collectors.toSet());
        }

        private void requireOpen() {
            store.requireOpen();
            if (closed) {
                throw new IllegalStateException("the moment is closed");
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
