package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.LogExtent;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.RecordReader;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the taps of one shard that only the old store has, after a node has started over.
 *
 * <p>It reads the records, of any origin, that the new store lacks: those after its applied vector, and those on
 * another branch. It returns the taps that no later tap replaced in the old store. If the old replica's own log has
 * forked, it reads all records after the last one that all members had.
 *
 * <p>In two cases it compares an origin's registers, not its records:
 *
 * <ul>
 *   <li>The records are trimmed or unreadable. For a stamp above the horizon the registers are enough: a later tap
 *       still has its register, because purging it would have raised the horizon.
 *   <li>Another replica's log is longer in the new store. The old store may have a branch of it, and the new store came
 *       from a snapshot and has no record to compare.
 * </ul>
 *
 * <p>Not thread-safe. It only reads the two stores.
 */
public final class LostTaps {
    /** How much of a log is read at once. */
    private static final int PIECE_BYTES = 256 << 10;

    /** How many registers are read at once. */
    private static final int PIECE_ROWS = 1_000;

    /**
     * A tap that only the old store has.
     *
     * @param register what the tap wrote into the old store
     */
    public record Tap(RegisterKey key, Register register) {
        public boolean present() {
            return register.present();
        }

        public Stamp stamp() {
            return register.stamp();
        }
    }

    /**
     * Records that may hold lost taps at or below the horizon, which are not recovered. Either the records are trimmed,
     * or they are on another replica's branch and a purged unlike may have followed their taps.
     *
     * @param first the number of the first record
     * @param last the number of the last record
     */
    public record Unjudged(ReplicaId origin, long first, long last) {}

    private record Log(ReplicaId origin, long after, long last, boolean forked) {}

    private final ShardReader old;
    private final ShardReader fresh;
    private final ShardState seeded;
    private final Deque<Log> logs = new ArrayDeque<>();
    private final List<Unjudged> unjudged = new ArrayList<>();

    /** The origins whose registers are compared, because their records cannot be. */
    private final Set<ReplicaId> byRegister = new HashSet<>();

    private Optional<RegisterKey> lastRegister = Optional.empty();

    /**
     * @param old the shard in the store that was set aside
     * @param replica the owner of that store
     * @param fresh the same shard in the new store
     * @param seeded the state of the new shard after its first snapshot
     */
    public LostTaps(ShardReader old, ReplicaId replica, ShardReader fresh, ShardState seeded) {
        this.old = old;
        this.fresh = fresh;
        this.seeded = seeded;
        ShardState state = old.state();
        state.applied().asMap().forEach((origin, end) -> {
            boolean own = origin.equals(replica);
            log(origin, end, own ? Math.min(state.shared(), end.seq()) : 0, own);
        });
    }

    /** @param floor the last record that all members were seen to have */
    private void log(ReplicaId origin, LogPosition end, long floor, boolean own) {
        LogPosition known = seeded.applied().of(origin);
        boolean beyond = known.seq() > end.seq();
        if (known.equals(end)) {
            return;
        }
        if (beyond && !own) {
            byRegister.add(origin);
            return;
        }
        boolean forked = beyond || isForked(origin, end, known);
        long after = forked ? floor : known.seq();
        LogExtent extent = old.logExtent(origin);
        long first = extent.firstSeq() == 0 ? end.seq() + 1 : extent.firstSeq();
        if (first > after + 1) {
            compareRegistersInsteadOf(origin, after + 1, first - 1);
        }
        logs.add(new Log(origin, Math.max(after, first - 1), end.seq(), forked && !own));
    }

    private void compareRegistersInsteadOf(ReplicaId origin, long firstSeq, long lastSeq) {
        byRegister.add(origin);
        if (seeded.horizon().compareTo(HybridTimestamp.ZERO) > 0) {
            unjudged.add(new Unjudged(origin, firstSeq, lastSeq));
        }
    }

    /** Whether the old log has another chain at the new store's position. False if that record is trimmed. */
    private boolean isForked(ReplicaId origin, LogPosition end, LogPosition known) {
        if (known.seq() == end.seq()) {
            return known.chain() != end.chain();
        }
        return known.seq() > 0
                && old.records(origin, known.seq() - 1, 1).stream()
                        .limit(1)
                        .anyMatch(there -> there.chain() != known.chain());
    }

    /**
     * Reads the next taps: first from the records, in their order, then from the registers. Blocks on the disk.
     *
     * @return empty at the end
     */
    public Optional<List<Tap>> next() {
        Log log = logs.pollFirst();
        if (log == null) {
            return byRegister.isEmpty() ? Optional.empty() : Optional.of(registers());
        }
        List<Tap> taps = new ArrayList<>();
        long after = log.after();
        for (StoredRecord record : old.records(log.origin(), after, PIECE_BYTES)) {
            taps.addAll(standing(record, log.forked()));
            after = record.seq();
        }
        if (after > log.after() && after < log.last()) {
            logs.addFirst(new Log(log.origin(), after, log.last(), log.forked()));
        }
        return Optional.of(taps);
    }

    /** Reads the next registers. Returns the taps of {@link #byRegister} that are newer than the new store's. */
    private List<Tap> registers() {
        List<KeyedRegister> read;
        try (ShardMoment moment = old.moment()) {
            read = moment.registers(lastRegister, PIECE_ROWS);
        }
        List<KeyedRegister> theirs = read.stream()
                .filter(row ->
                        byRegister.contains(row.stored().register().stamp().replica()))
                .toList();
        List<StoredRegister> held =
                fresh.registers(theirs.stream().map(KeyedRegister::key).toList());
        List<Tap> taps = new ArrayList<>();
        for (int i = 0; i < held.size(); i++) {
            Register register = theirs.get(i).stored().register();
            if (register.winsOver(held.get(i).register())) {
                judge(theirs.get(i).key(), register).ifPresent(taps::add);
            }
        }
        if (read.size() < PIECE_ROWS) {
            byRegister.clear();
        } else {
            lastRegister = Optional.of(read.get(read.size() - 1).key());
        }
        return taps;
    }

    /**
     * Recovers only registers above the horizon. An older like may have lost to a purged unlike, so it is reported. An
     * older tombstone is usually just purged in the new store.
     */
    private Optional<Tap> judge(RegisterKey key, Register register) {
        Stamp stamp = register.stamp();
        if (!isForgotten(stamp.time())) {
            return Optional.of(new Tap(key, register));
        }
        boolean counted = unjudged.stream().anyMatch(gap -> gap.origin().equals(stamp.replica()));
        if (register.present() && !counted) {
            unjudged.add(new Unjudged(stamp.replica(), 1, old.state().applied().seq(stamp.replica())));
        }
        return Optional.empty();
    }

    private boolean isKnownByRegister(Stamp stamp) {
        return byRegister.contains(stamp.replica()) && !isForgotten(stamp.time());
    }

    private List<Tap> standing(StoredRecord record, boolean othersFork) {
        DecodedRecord decoded;
        try {
            decoded = RecordReader.read(record);
        } catch (IllegalArgumentException unreadable) {
            compareRegistersInsteadOf(record.origin(), record.seq(), record.seq());
            return List.of();
        }
        List<Tap> taps = decoded.taps().stream()
                .map(tap -> new Tap(tap.key(), tap.register()))
                .toList();
        List<RegisterKey> keys = taps.stream().map(Tap::key).toList();
        List<StoredRegister> registers = old.registers(keys);
        List<Tap> standing = new ArrayList<>();
        for (int i = 0; i < taps.size(); i++) {
            Tap tap = taps.get(i);
            boolean stood = registers.get(i).register().stamp().equals(tap.stamp());
            if (isKnownByRegister(tap.stamp())) {
                continue;
            }
            if (stood && othersFork && isForgotten(tap.stamp().time())) {
                unjudged.add(new Unjudged(record.origin(), record.seq(), record.seq()));
            } else if (stood) {
                standing.add(tap);
            }
        }
        return standing;
    }

    private boolean isForgotten(HybridTimestamp time) {
        return time.compareTo(seeded.horizon()) <= 0;
    }

    /** The unjudged records found so far. */
    public List<Unjudged> unjudged() {
        return List.copyOf(unjudged);
    }
}
