package dev.likewise.replication.replica;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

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
    private final Map<Subject, PnVector> counterEntries = new HashMap<>();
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
            for (DecodedDelta.DecodedRegister write : decoded.registers()) {
                KeyedRegister row = new KeyedRegister(write.key(), StoredRegister.of(write.register(), delta.seq()));
                registers.merge(row.key(), row, this::winner);
            }
            decoded.counterEntries().forEach((subject, owned) -> counterEntries.merge(subject, owned, PnVector::merge));
            merged = merged.with(delta.origin(), delta.position());
            bytes += delta.bytes().length;
        }
    }

    /** Whether all deltas up to the cut are merged. The contents do not change afterwards. */
    boolean isAtCut() {
        return cut != null && rules.isComparable(merged, cut);
    }

    private KeyedRegister winner(KeyedRegister held, KeyedRegister other) {
        return rules.replaces(other.stored().register(), held.stored().register()) ? other : held;
    }

    /** Returns the next registers in key order, which are fewer than {@code limit} only at the end. */
    List<KeyedRegister> registers(Optional<RegisterKey> after, int limit) {
        List<KeyedRegister> stored = snapshot.registers(after, limit);
        NavigableMap<RegisterKey, KeyedRegister> newer =
                after.map(key -> registers.tailMap(key, false)).orElse(registers);
        List<KeyedRegister> page = new ArrayList<>(stored.size());
        Map.Entry<RegisterKey, KeyedRegister> next = newer.firstEntry();
        int index = 0;
        while (page.size() < limit && (index < stored.size() || next != null)) {
            KeyedRegister held = index < stored.size() ? stored.get(index) : null;
            if (next == null || (held != null && held.key().compareTo(next.getKey()) < 0)) {
                page.add(held);
                index++;
            } else {
                boolean inBoth = held != null && held.key().equals(next.getKey());
                page.add(inBoth ? winner(held, next.getValue()) : next.getValue());
                index += inBoth ? 1 : 0;
                next = newer.higherEntry(next.getKey());
            }
        }
        return page;
    }

    boolean hasRegisters(Subject subject) {
        RegisterKey first = registers.ceilingKey(new RegisterKey(subject, ""));
        return (first != null && first.subject().equals(subject))
                || !snapshot.registers(subject, "", 1).isEmpty();
    }

    /** Returns a subject's PN-counter. The entries of retired replicas are not meaningful, because they are derived. */
    PnVector counterEntries(Subject subject) {
        return withNewerEntries(subject, snapshot.counterEntries(subject));
    }

    /** Returns the PN-counters of the next subjects that already had one in the read snapshot. */
    List<SubjectCounter> counterEntries(Optional<Subject> after, int limit) {
        return snapshot.counterEntries(after, limit).stream()
                .map(row -> new SubjectCounter(row.subject(), withNewerEntries(row.subject(), row.counterEntries())))
                .toList();
    }

    private PnVector withNewerEntries(Subject subject, PnVector stored) {
        return PnVector.merge(stored, counterEntries.getOrDefault(subject, PnVector.EMPTY));
    }

    @Override
    public void close() {
        snapshot.close();
    }
}
