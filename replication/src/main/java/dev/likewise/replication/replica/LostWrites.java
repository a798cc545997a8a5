package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.DeltaReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the writes of one shard that a quarantined store has and the cluster lacks, after a node has re-bootstrapped
 * (ADR 0046).
 *
 * <p>It compares all registers of the two stores, so it does not matter whether a log has forked or been trimmed. The
 * comparison is conclusive unless the new store has no register for a key and the write is at or below the horizon,
 * because a newer tombstone may then have been purged. It therefore also reads the deltas that the cluster never
 * received, which tell an unreplicated write from one that was removed, or dropped in a split.
 *
 * <p>Not thread-safe. It only reads the two stores, and the new one may change meanwhile.
 */
public final class LostWrites {
    /** How much of a log is read at once. */
    private static final int BATCH_BYTES = 256 << 10;

    /** How many registers are read at once. */
    private static final int BATCH_ROWS = 1_000;

    /** What is known about a lost write. Unless it is {@link #RECOVERED}, the caller resubmits it. */
    public enum Finding {
        /** It wins over the cluster's register, and no newer write was purged. */
        NEWER,
        /** An earlier recovery has applied it, such as one that was interrupted. */
        RECOVERED,
        /** A newer tombstone may have been purged, so the replica withholds it unless it is safe to redate. */
        INCONCLUSIVE,
        /**
         * It is in a delta that the cluster never received, and is not {@link #NEWER}. It may also have been returned
         * as {@link #INCONCLUSIVE}.
         */
        UNREPLICATED
    }

    /**
     * A write that exists only in the old store.
     *
     * @param register what was written to the old store
     */
    public record LostWrite(RegisterKey key, LwwRegister register, Finding finding) {
        public boolean present() {
            return register.present();
        }

        public Stamp stamp() {
            return register.stamp();
        }

        /** Whether the write may win over a purged tombstone, because it cannot revive what a user has removed. */
        public boolean isSafeToRedate() {
            return isRemoval() || key.subject().relation().isSafeToRevive();
        }

        private boolean isRemoval() {
            return !register.present() || register.body().isFinal();
        }

        /** Whether the replica declined this write because it might revive a removed one, not for a newer register. */
        public boolean isWithheld(WriteResult result) {
            return result.kind() == WriteResult.Kind.SUPERSEDED
                    && result.before().isNever();
        }
    }

    /**
     * Deltas that the cluster never received and that are trimmed or unreadable. Some {@link Finding#INCONCLUSIVE}
     * writes of their origin may therefore be unreplicated too.
     *
     * @param first the sequence number of the first delta
     * @param last the sequence number of the last delta
     */
    public record UnverifiedRange(ReplicaId origin, long first, long last) {}

    /** The deltas after {@code after} and up to {@code last}, which remain to be read. */
    private record Log(ReplicaId origin, long after, long last) {}

    private final ShardReader old;
    private final ShardReader fresh;
    private final Predicate<RegisterKey> isOfOtherCell;
    private final Deque<Log> logs = new ArrayDeque<>();
    private final List<UnverifiedRange> unverified = new ArrayList<>();
    private final Set<ReplicaId> inconclusiveOrigins = new HashSet<>();

    /** The origins of which the cluster has nothing, so that their writes are unreplicated although their logs are trimmed. */
    private final Set<ReplicaId> foreignOrigins = new HashSet<>();

    private Optional<RegisterKey> lastRegister = Optional.empty();
    private boolean registersRemain = true;

    private final List<LostWrite> tombstones = new ArrayList<>();

    /**
     * @param old the shard in the quarantined store
     * @param fresh the same shard in the new store, which has merged its first snapshot
     * @param isOfOtherCell whether a register belongs to another cell, so that the new store says nothing about it
     */
    public LostWrites(ShardReader old, ShardReader fresh, Predicate<RegisterKey> isOfOtherCell) {
        this.isOfOtherCell = isOfOtherCell;
        this.old = old;
        this.fresh = fresh;
        VersionVector received = fresh.state().applied();
        old.state().applied().asMap().forEach((origin, end) -> addLog(origin, received.seq(origin), end.seq()));
    }

    private void addLog(ReplicaId origin, long received, long last) {
        long first = old.logExtent(origin).firstSeq();
        long trimmed = first == 0 ? last : first - 1;
        if (received == 0 && trimmed > 0) {
            foreignOrigins.add(origin);
        } else if (trimmed > received) {
            unverified.add(new UnverifiedRange(origin, received + 1, trimmed));
        }
        long after = Math.max(received, trimmed);
        if (last > after) {
            logs.add(new Log(origin, after, last));
        }
    }

    /**
     * Reads the next lost writes, first from the registers and then from the deltas. Tombstones come last,
     * because purging one would make all older writes inconclusive. Blocks on disk I/O.
     *
     * @return empty at the end; a batch before the end may be an empty list
     */
    public Optional<List<LostWrite>> next() {
        if (registersRemain || !logs.isEmpty()) {
            List<LostWrite> found = registersRemain ? nextRegisters() : nextDeltas(logs.removeFirst());
            found.stream().filter(write -> !write.present()).forEach(tombstones::add);
            return Optional.of(found.stream().filter(LostWrite::present).toList());
        }
        List<LostWrite> rest = List.copyOf(tombstones);
        tombstones.clear();
        return rest.isEmpty() ? Optional.empty() : Optional.of(rest);
    }

    private List<LostWrite> nextRegisters() {
        List<KeyedRegister> rows;
        try (ShardReadSnapshot readSnapshot = old.readSnapshot()) {
            rows = readSnapshot.registers(lastRegister, BATCH_ROWS);
        }
        registersRemain = rows.size() == BATCH_ROWS;
        List<StoredRegister> held =
                fresh.registers(rows.stream().map(KeyedRegister::key).toList());
        // Read after the registers, so that the horizon covers any tombstone that was purged before that read.
        HybridTimestamp horizon = fresh.state().horizon();
        List<LostWrite> lost = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            RegisterKey key = rows.get(i).key();
            LwwRegister register = rows.get(i).stored().register();
            LwwRegister current = held.get(i).register();
            if (isOfOtherCell.test(key) || isInconclusive(register, current, horizon)) {
                LostWrite write = new LostWrite(key, register, Finding.INCONCLUSIVE);
                // A removal has usually just been purged in the new store, or else it is found in the logs. A deleted
                // comment must not depend on them, because they may be trimmed or forked and its replies need it.
                if (write.present()) {
                    lost.add(write);
                    inconclusiveOrigins.add(register.stamp().replica());
                }
                if (foreignOrigins.contains(register.stamp().replica())) {
                    lost.add(new LostWrite(key, register, Finding.UNREPLICATED));
                }
            } else if (isRecoveredAs(register, current)) {
                lost.add(new LostWrite(key, register, Finding.RECOVERED));
            } else if (register.winsOver(current)) {
                lost.add(new LostWrite(key, register, Finding.NEWER));
            }
            lastRegister = Optional.of(key);
        }
        return lost;
    }

    /** A comment's tombstone wins by rank, so it may be older than an edit, but not than the comment itself. */
    private static boolean isInconclusive(LwwRegister lost, LwwRegister held, HybridTimestamp horizon) {
        boolean ranked = lost.body().isRanked() && !lost.body().isFinal();
        return held.isNever()
                && (lost.stamp().time().compareTo(horizon) <= 0
                        || (ranked && lost.since().compareTo(horizon) <= 0));
    }

    /** Whether a register is the result of an earlier recovery of a write, which changed only its replica. */
    private static boolean isRecoveredAs(LwwRegister lost, LwwRegister held) {
        return lost.stamp().time().equals(held.stamp().time())
                && !lost.stamp().replica().equals(held.stamp().replica())
                && lost.weight() == held.weight()
                && lost.kind() == held.kind()
                && lost.body().equals(held.body());
    }

    private List<LostWrite> nextDeltas(Log log) {
        List<LostWrite> lost = new ArrayList<>();
        long after = log.after();
        for (StoredDelta delta : old.deltas(log.origin(), after, BATCH_BYTES)) {
            lost.addAll(undecidedWrites(delta));
            after = delta.seq();
        }
        if (after == log.after()) {
            // A damaged store's log has gaps.
            markUnverified(log.origin(), ++after);
        }
        if (after < log.last()) {
            logs.addFirst(new Log(log.origin(), after, log.last()));
        }
        return lost;
    }

    private void markUnverified(ReplicaId origin, long seq) {
        int last = unverified.size() - 1;
        boolean continues = last >= 0
                && unverified.get(last).origin().equals(origin)
                && unverified.get(last).last() == seq - 1;
        long first = continues ? unverified.remove(last).first() : seq;
        unverified.add(new UnverifiedRange(origin, first, seq));
    }

    /** Returns the writes of a delta that survive in the old store, except those that the registers have decided. */
    private List<LostWrite> undecidedWrites(StoredDelta delta) {
        List<LostWrite> writes;
        try {
            writes = DeltaReader.read(delta).registers().stream()
                    .map(write -> new LostWrite(write.key(), write.register(), Finding.UNREPLICATED))
                    .toList();
        } catch (IllegalArgumentException unreadable) {
            markUnverified(delta.origin(), delta.seq());
            return List.of();
        }
        List<RegisterKey> keys = writes.stream().map(LostWrite::key).toList();
        List<StoredRegister> surviving = old.registers(keys);
        List<StoredRegister> held = fresh.registers(keys);
        HybridTimestamp horizon = fresh.state().horizon();
        HybridTimestamp oldHorizon = old.state().horizon();
        List<LostWrite> undecided = new ArrayList<>();
        for (int i = 0; i < writes.size(); i++) {
            LwwRegister register = writes.get(i).register();
            LwwRegister current = held.get(i).register();
            boolean overridden = !current.stamp().equals(register.stamp())
                    && !isRecoveredAs(register, current)
                    && current.winsOver(register);
            LwwRegister kept = surviving.get(i).register();
            if (!kept.stamp().equals(register.stamp())
                    && register.winsOver(kept)
                    && !isInconclusive(register, kept, oldHorizon)
                    && !isOfOtherCell.test(keys.get(i))) {
                // Neither replaced nor purged, so the register was lost to damage.
                boolean wins = register.winsOver(current) && !isRecoveredAs(register, current);
                if (wins) {
                    undecided.add(
                            isInconclusive(register, current, horizon)
                                    ? writes.get(i)
                                    : new LostWrite(keys.get(i), register, Finding.NEWER));
                }
            } else if (kept.stamp().equals(register.stamp())
                    && !foreignOrigins.contains(delta.origin())
                    && (overridden || isOfOtherCell.test(keys.get(i)) || isInconclusive(register, current, horizon))) {
                undecided.add(writes.get(i));
            } else if (surviving.get(i).isNone() && removes(writes.get(i), current)) {
                // The old store has purged this tombstone on its own, so only the log still has it.
                undecided.add(new LostWrite(keys.get(i), register, Finding.NEWER));
            }
        }
        return undecided;
    }

    /** The end of an erasure does not count, because the cluster has to complete that by itself. */
    private static boolean removes(LostWrite write, LwwRegister held) {
        return !write.present()
                && held.present()
                && write.register().winsOver(held)
                && !write.key().subject().relation().isSafeToRevive();
    }

    /**
     * Returns whether the old shard has purged removals that the cluster never received and that its log no longer has.
     * The cluster may then have the removed writes, and no recovery can remove them. Call it at the end.
     */
    public boolean hasLostRemovals() {
        VersionVector purged = old.state().purged();
        boolean sharesWrites = !Collections.disjoint(
                old.state().applied().asMap().keySet(),
                fresh.state().applied().asMap().keySet());
        return sharesWrites
                && (foreignOrigins.stream().anyMatch(origin -> purged.seq(origin) > 0)
                        || unverified.stream().anyMatch(range -> purged.seq(range.origin()) >= range.first()));
    }

    /**
     * Returns the deltas that could not be read and may hide a lost write. Call it at the end.
     *
     * @param hasAllRegisters false for a damaged store; otherwise only origins with inconclusive writes matter
     */
    public List<UnverifiedRange> unverified(boolean hasAllRegisters) {
        return unverified.stream()
                .filter(range -> !hasAllRegisters || inconclusiveOrigins.contains(range.origin()))
                .toList();
    }
}
