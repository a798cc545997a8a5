package dev.likewise.replication.replica;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReadSnapshot.SubjectCounter;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.DeltaReader;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The contents of a shard at a <em>cut</em>, which is a position in every delta log. A busy shard may never be in that
 * state, because it applies the logs in its own order. This class reconstructs the state from an earlier read snapshot,
 * by merging the deltas up to the cut in memory. Merging is commutative, so the result equals the contents of any
 * replica whose applied vector is the cut.
 */
final class ShardAtCut implements AutoCloseable {
    /** The limit on the deltas that are held in memory, which is about 60,000 likes. */
    static final int DELTA_BYTES_MAX = 2 << 20;

    private static final int STEP_BYTES = 32 << 10;

    private final ShardReadSnapshot snapshot;
    private final Rules rules;
    private final Deque<StoredDelta> unmerged = new ArrayDeque<>();
    private final NavigableMap<RegisterKey, KeyedRegister> registers = new TreeMap<>();
    private final NavigableMap<Subject, SubjectCounter> counters = new TreeMap<>();
    private VersionVector merged;
    private long deltaBytes;

    /** {@code null} until it is known. */
    private VersionVector cut;

    /** Takes ownership of a read snapshot. */
    ShardAtCut(ShardReadSnapshot snapshot, Rules rules) {
        this.snapshot = snapshot;
        this.rules = rules;
        this.merged = snapshot.state().applied();
    }

    /** Returns the applied vector of the read snapshot. */
    VersionVector start() {
        return snapshot.state().applied();
    }

    Optional<VersionVector> cut() {
        return Optional.ofNullable(cut);
    }

    /** Sets the cut. One that is before the read snapshot, or on another branch of a log, is never reached. */
    void cutAt(VersionVector vector) {
        cut = vector;
        unmerged.removeIf(delta -> !mayBeNeeded(delta));
    }

    /** Retains the deltas of a step, so that it does not matter when the logs are trimmed. */
    void retain(List<StoredDelta> deltas) {
        for (StoredDelta delta : deltas) {
            if (mayBeNeeded(delta)) {
                unmerged.add(delta);
                deltaBytes += delta.bytes().length;
            }
        }
    }

    private boolean mayBeNeeded(StoredDelta delta) {
        return cut == null || delta.seq() <= cut.seq(delta.origin());
    }

    /** Whether the retained deltas exceed {@link #DELTA_BYTES_MAX}, so that the caller must give up. */
    boolean isOverLimit() {
        return deltaBytes > DELTA_BYTES_MAX;
    }

    /** Whether {@link #rollForward} has something to do. */
    boolean canRollForward() {
        return cut != null && !unmerged.isEmpty() && !isAtCut();
    }

    /** Merges the next few deltas. */
    void rollForward() {
        int bytes = 0;
        while (bytes < STEP_BYTES && canRollForward()) {
            StoredDelta delta = unmerged.remove();
            DecodedDelta decoded = DeltaReader.read(delta);
            for (DecodedDelta.Register write : decoded.registers()) {
                KeyedRegister row = new KeyedRegister(write.key(), StoredRegister.of(write.register(), delta.seq()));
                registers.merge(row.key(), row, this::winner);
            }
            decoded.counterEntries()
                    .forEach((subject, owned) ->
                            counters.merge(subject, new SubjectCounter(subject, owned), ShardAtCut::merge));
            merged = merged.with(delta.origin(), delta.position());
            bytes += delta.bytes().length;
        }
    }

    /** Whether all deltas up to the cut are merged. The contents do not change afterward. */
    boolean isAtCut() {
        return cut != null && rules.isComparable(merged, cut);
    }

    private KeyedRegister winner(KeyedRegister held, KeyedRegister other) {
        return rules.replaces(other.stored().register(), held.stored().register()) ? other : held;
    }

    private static SubjectCounter merge(SubjectCounter a, SubjectCounter b) {
        return new SubjectCounter(a.subject(), PnVector.merge(a.counterEntries(), b.counterEntries()));
    }

    /** Returns the retired replicas whose counter entries are derived in the read snapshot. */
    Set<ReplicaId> derived() {
        return snapshot.state().derived();
    }

    /**
     * Reads the rows at the cut in key order. A page is shorter than its limit only at the end of the shard. The
     * {@code stored} consumers receive the same keys as the read snapshot has them, without the later deltas.
     */
    final class Cursor {
        private final Optional<Subject> first;
        private Optional<RegisterKey> lastRegister;
        private Optional<Subject> lastCounter = Optional.empty();

        Cursor(Optional<Subject> first) {
            this.first = first;
            lastRegister = first.map(subject -> new RegisterKey(subject, ""));
        }

        List<KeyedRegister> registers(int limit, Consumer<KeyedRegister> stored) {
            List<KeyedRegister> page = page(
                    snapshot.registers(lastRegister, limit),
                    lastRegister.map(key -> registers.tailMap(key, false)).orElse(registers),
                    KeyedRegister::key,
                    ShardAtCut.this::winner,
                    limit,
                    stored);
            lastRegister = page.isEmpty()
                    ? lastRegister
                    : Optional.of(page.get(page.size() - 1).key());
            return page;
        }

        /** The entries of retired replicas are not meaningful at the cut, because they are derived. */
        List<SubjectCounter> counters(int limit, Consumer<SubjectCounter> stored) {
            Optional<Subject> from = lastCounter.or(() -> first);
            List<SubjectCounter> rows = new ArrayList<>();
            if (lastCounter.isEmpty()) {
                first.ifPresent(subject -> rows.add(new SubjectCounter(subject, snapshot.counterEntries(subject))));
            }
            rows.addAll(snapshot.counterEntries(from, limit));
            List<SubjectCounter> page = page(
                    rows,
                    from.map(key -> counters.tailMap(key, lastCounter.isEmpty()))
                            .orElse(counters),
                    SubjectCounter::subject,
                    ShardAtCut::merge,
                    limit,
                    stored);
            lastCounter = page.isEmpty()
                    ? lastCounter
                    : Optional.of(page.get(page.size() - 1).subject());
            return page;
        }
    }

    private static <K extends Comparable<K>, R> List<R> page(
            List<R> stored,
            NavigableMap<K, R> newer,
            Function<R, K> key,
            BinaryOperator<R> merge,
            int limit,
            Consumer<R> used) {
        List<R> page = new ArrayList<>(stored.size());
        Map.Entry<K, R> next = newer.firstEntry();
        int index = 0;
        while (page.size() < limit && (index < stored.size() || next != null)) {
            R held = index < stored.size() ? stored.get(index) : null;
            if (next == null || (held != null && key.apply(held).compareTo(next.getKey()) < 0)) {
                page.add(held);
                index++;
            } else {
                boolean inBoth = held != null && key.apply(held).equals(next.getKey());
                page.add(inBoth ? merge.apply(held, next.getValue()) : next.getValue());
                index += inBoth ? 1 : 0;
                next = newer.higherEntry(next.getKey());
            }
        }
        stored.subList(0, index).forEach(used);
        return page;
    }

    @Override
    public void close() {
        snapshot.close();
    }
}
