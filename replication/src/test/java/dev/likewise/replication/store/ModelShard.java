package dev.likewise.replication.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.ShardReader.StagedSnapshot;
import dev.likewise.replication.store.ShardReader.Tombstone;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The expected content of a shard, in the simplest possible form. It is copied for each commit. */
final class ModelShard {
    /** Some tombstones come later. */
    private static final long LAST_SEQ = 700;

    private final NavigableMap<RegisterKey, StoredRegister> registers;
    private final NavigableMap<Subject, PnVector> counterEntries;
    private final Map<ReplicaId, NavigableMap<Long, StoredDelta>> log;
    private final NavigableMap<Integer, byte[]> staged;
    private long stagedId;
    private ShardState state;

    ModelShard() {
        registers = new TreeMap<>();
        counterEntries = new TreeMap<>();
        log = new TreeMap<>();
        staged = new TreeMap<>();
        state = ShardState.EMPTY;
    }

    private ModelShard(ModelShard other) {
        registers = new TreeMap<>(other.registers);
        counterEntries = new TreeMap<>(other.counterEntries);
        log = new TreeMap<>();
        other.log.forEach((origin, deltas) -> log.put(origin, new TreeMap<>(deltas)));
        staged = new TreeMap<>(other.staged);
        stagedId = other.stagedId;
        state = other.state;
    }

    /** This shard after one more commit. */
    ModelShard after(Commit commit) {
        ModelShard next = new ModelShard(this);
        for (RegisterWrite write : commit.registers()) {
            next.registers.put(write.key(), write.after());
        }
        next.registers.values().removeIf(StoredRegister::isNone);
        commit.counters().forEach((subject, write) -> next.counterEntries.put(subject, write.after()));
        next.counterEntries.values().removeIf(PnVector::isEmpty);
        for (StoredDelta delta : commit.deltas()) {
            next.log.computeIfAbsent(delta.origin(), o -> new TreeMap<>()).put(delta.seq(), delta);
        }
        commit.trims()
                .forEach((origin, last) -> next.log
                        .getOrDefault(origin, new TreeMap<>())
                        .headMap(last, true)
                        .clear());
        commit.stage().forEach(next::stage);
        next.state = commit.state();
        return next;
    }

    private void stage(StageWrite write) {
        if (write instanceof StageWrite.Put put) {
            stagedId = put.id();
            staged.put(put.chunk(), put.content());
        } else if (write instanceof StageWrite.Erase erase) {
            staged.subMap(erase.first(), true, erase.last(), true).clear();
            stagedId = staged.isEmpty() ? 0 : stagedId;
        }
    }

    /** The snapshot that is staged, 0 if there is none. */
    long stagedId() {
        return stagedId;
    }

    long appliedSeq(ReplicaId origin) {
        return state.applied().seq(origin);
    }

    /** Asserts that logs, tombstones, the staged snapshot and a read snapshot match the model. */
    void assertSameRetention(ShardReader shard, List<ReplicaId> origins, int piece) {
        for (ReplicaId origin : origins) {
            NavigableMap<Long, StoredDelta> deltas = log.getOrDefault(origin, new TreeMap<>());
            assertThat(shard.logExtent(origin).firstSeq()).isEqualTo(deltas.isEmpty() ? 0 : deltas.firstKey());
            assertThat(tombstones(shard, origin, piece)).isEqualTo(tombstones(origin));
        }
        assertThat(shard.staged().map(StagedSnapshot::id).orElse(0L)).isEqualTo(stagedId);
        staged.forEach((chunk, content) ->
                assertThat(shard.stagedChunk(stagedId, chunk)).isEqualTo(content));
        shard.staged().ifPresent(found -> {
            NavigableMap<Integer, byte[]> chunks = staged.tailMap(0, false);
            assertThat(found.metadata()).isEqualTo(staged.get(0));
            assertThat(found.first()).isEqualTo(chunks.isEmpty() ? 0 : chunks.firstKey());
            assertThat(found.last()).isEqualTo(chunks.isEmpty() ? 0 : chunks.lastKey());
        });
        try (ShardReadSnapshot readSnapshot = shard.readSnapshot()) {
            assertSameReadSnapshot(readSnapshot, piece);
        }
    }

    private void assertSameReadSnapshot(ShardReadSnapshot readSnapshot, int piece) {
        assertThat(readSnapshot.state()).isEqualTo(state);
        List<ShardReadSnapshot.KeyedRegister> seen = new ArrayList<>();
        for (List<ShardReadSnapshot.KeyedRegister> next = readSnapshot.registers(Optional.empty(), piece);
                !next.isEmpty(); ) {
            seen.addAll(next);
            next = readSnapshot.registers(Optional.of(seen.get(seen.size() - 1).key()), piece);
        }
        List<ShardReadSnapshot.KeyedRegister> expected = new ArrayList<>();
        registers.forEach((key, stored) -> expected.add(new ShardReadSnapshot.KeyedRegister(key, stored)));
        assertThat(seen).isEqualTo(expected);
        List<ShardReadSnapshot.SubjectCounter> counted = new ArrayList<>();
        for (List<ShardReadSnapshot.SubjectCounter> next = readSnapshot.counterEntries(Optional.empty(), piece);
                !next.isEmpty(); ) {
            counted.addAll(next);
            next = readSnapshot.counterEntries(
                    Optional.of(counted.get(counted.size() - 1).subject()), piece);
        }
        List<ShardReadSnapshot.SubjectCounter> expectedEntries = new ArrayList<>();
        counterEntries.forEach(
                (subject, vector) -> expectedEntries.add(new ShardReadSnapshot.SubjectCounter(subject, vector)));
        assertThat(counted).isEqualTo(expectedEntries);
    }

    private static List<Tombstone> tombstones(ShardReader shard, ReplicaId origin, int piece) {
        List<Tombstone> seen = new ArrayList<>();
        for (List<Tombstone> next = shard.tombstones(origin, Optional.empty(), 0, LAST_SEQ, piece); !next.isEmpty(); ) {
            seen.addAll(next);
            next = shard.tombstones(origin, Optional.of(seen.get(seen.size() - 1)), 0, LAST_SEQ, piece);
        }
        return seen;
    }

    private List<Tombstone> tombstones(ReplicaId origin) {
        List<Tombstone> expected = new ArrayList<>();
        registers.forEach((key, stored) -> {
            boolean ofOrigin = stored.register().stamp().replica().equals(origin);
            if (stored.register().isTombstone() && ofOrigin && stored.tombstoneSeq() <= LAST_SEQ) {
                expected.add(new Tombstone(stored.tombstoneSeq(), key));
            }
        });
        expected.sort(Comparator.comparingLong(Tombstone::seq).thenComparing(Tombstone::key));
        return expected;
    }

    CounterEntry counterEntry(Subject subject, ReplicaId replica) {
        return counterEntries.getOrDefault(subject, PnVector.EMPTY).counterEntry(replica);
    }

    /** Asserts that a shard of a store holds this and nothing else. */
    void assertSame(ShardReader shard) {
        assertThat(shard.state()).isEqualTo(state);
        List<Map.Entry<RegisterKey, StoredRegister>> visited = new ArrayList<>();
        shard.forEachRegister((key, stored) -> visited.add(Map.entry(key, stored)));
        assertThat(visited).isEqualTo(List.copyOf(registers.entrySet()));
        List<Map.Entry<Subject, PnVector>> counted = new ArrayList<>();
        shard.forEachCounter((subject, vector) -> counted.add(Map.entry(subject, vector)));
        assertThat(counted).isEqualTo(List.copyOf(counterEntries.entrySet()));
        log.forEach((origin, deltas) -> assertThat(deltas.values())
                .allSatisfy(delta ->
                        assertThat(shard.deltas(origin, delta.seq() - 1, 1)).containsExactly(delta)));
    }

    /** Asserts that a key, its subject and a stretch of a log read the same. */
    void assertSame(ShardReader shard, RegisterKey key, ReplicaId origin, long afterSeq, int maxBytes) {
        assertThat(shard.registers(List.of(key))).containsExactly(registers.getOrDefault(key, StoredRegister.NONE));
        assertThat(shard.counterEntries(key.subject()))
                .isEqualTo(counterEntries.getOrDefault(key.subject(), PnVector.EMPTY));
        NavigableMap<RegisterKey, StoredRegister> ofSubject = new TreeMap<>(registers);
        ofSubject.keySet().removeIf(other -> !other.subject().equals(key.subject()));
        NavigableMap<RegisterKey, StoredRegister> visited = new TreeMap<>();
        shard.forEachRegisterOf(key.subject(), visited::put);
        assertThat(visited).isEqualTo(ofSubject);
        assertThat(shard.deltas(origin, afterSeq, maxBytes)).isEqualTo(deltas(origin, afterSeq, maxBytes));
    }

    private List<StoredDelta> deltas(ReplicaId origin, long afterSeq, int maxBytes) {
        Map<Long, StoredDelta> deltas = log.getOrDefault(origin, new TreeMap<>());
        List<StoredDelta> found = new ArrayList<>();
        int left = maxBytes;
        for (long seq = afterSeq + 1; deltas.containsKey(seq); seq++) {
            StoredDelta delta = deltas.get(seq);
            left -= delta.bytes().length;
            if (left < 0 && !found.isEmpty()) {
                break;
            }
            found.add(delta);
        }
        return found;
    }
}
