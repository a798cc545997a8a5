package dev.likewise.node.runtime.store;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.ByteReader;
import dev.likewise.crdt.ByteWriter;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.ShardState.Pass;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.store.TapOutcome;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;

/**
 * The value encodings of all rows, which together with {@link Keys} define the on-disk format. Values refer to replicas
 * by their numbers in the {@link ReplicaTable}. Decoding corrupt bytes throws an {@link IllegalArgumentException}.
 */
final class Values {
    private static final int PRESENT = 1;
    private static final int EXPLICIT_CREDITS = 2;
    private static final int SINCE = 4;
    private static final int BODY = 8;
    private static final int REGISTER_FLAGS = PRESENT | EXPLICIT_CREDITS | SINCE | BODY;

    private static final int STATE_VERSION = 3;
    private static final int STATE_WITH_WATERMARKS = 4;
    private static final int IDEMPOTENCY_VERSION = 1;
    /** The index of a kind is its number on disk. */
    private static final List<TapOutcome.Effect> KINDS = List.of(
            TapOutcome.Effect.CHANGED,
            TapOutcome.Effect.UNCHANGED,
            TapOutcome.Effect.SUPERSEDED,
            TapOutcome.Effect.NOT_LIKED,
            TapOutcome.Effect.REACTED);

    private static final int LIKED = 1;
    private static final int HAS_VERSION = 2;

    private Values() {}

    /**
     * Writes a register other than {@link StoredRegister#NONE}: time (8 bytes), the writer's number (varint), flags (1
     * byte). Four optional parts follow:
     *
     * <ul>
     *   <li>{@code since} (8 bytes), if it differs from the time.
     *   <li>The credits: a count, then the number and zigzag amount of each. The default credits are omitted: none for
     *       an absent register, the writer's +1 for a present one.
     *   <li>The body: its rank and its length (varints), then its bytes.
     *   <li>For a tombstone, the seq of its delta (varint).
     * </ul>
     */
    static ByteWriter writeRegister(ByteWriter out, StoredRegister stored, ToIntFunction<ReplicaId> numbers) {
        LwwRegister register = stored.register();
        Stamp stamp = register.stamp();
        boolean plain = register.present()
                ? register.credits().isOnly(stamp.replica())
                : register.credits().isEmpty();
        out.u64(stamp.time().packed()).varint(numbers.applyAsInt(stamp.replica()));
        boolean repeated = !register.since().equals(stamp.time());
        out.u8((register.present() ? PRESENT : 0)
                | (plain ? 0 : EXPLICIT_CREDITS)
                | (repeated ? SINCE : 0)
                | (register.body().isNone() ? 0 : BODY));
        if (repeated) {
            out.u64(register.since().packed());
        }
        if (!plain) {
            out.varint(register.credits().size());
            register.credits()
                    .forEach((replica, amount) ->
                            out.varint(numbers.applyAsInt(replica)).zigzag(amount));
        }
        if (!register.body().isNone()) {
            out.varint(register.body().rank())
                    .varint(register.body().size())
                    .raw(register.body().bytes());
        }
        return register.present() ? out : out.varint(stored.tombstoneSeq());
    }

    static StoredRegister readRegister(byte[] value, IntFunction<ReplicaId> replicas) {
        ByteReader in = new ByteReader(value);
        HybridTimestamp time = new HybridTimestamp(in.u64());
        ReplicaId writer = replicas.apply(in.smallVarint());
        int flags = in.u8();
        if ((flags & ~REGISTER_FLAGS) != 0) {
            throw new IllegalArgumentException("flags " + flags + " (expected: 0 to " + REGISTER_FLAGS + ")");
        }
        HybridTimestamp since = (flags & SINCE) != 0 ? new HybridTimestamp(in.u64()) : time;
        boolean present = (flags & PRESENT) != 0;
        Credits credits = (flags & EXPLICIT_CREDITS) != 0 ? readCredits(in, replicas) : plain(present, writer);
        Body body = (flags & BODY) != 0 ? Body.of(in.varint(), in.raw(in.count())) : Body.NONE;
        long seq = present ? 0 : in.varint();
        in.end();
        return new StoredRegister(new LwwRegister(new Stamp(time, writer), present, credits, since, body), seq);
    }

    private static Credits plain(boolean present, ReplicaId writer) {
        return present ? Credits.of(writer, 1) : Credits.NONE;
    }

    private static Credits readCredits(ByteReader in, IntFunction<ReplicaId> replicas) {
        Credits credits = Credits.NONE;
        for (int n = in.count(); n > 0; n--) {
            ReplicaId replica = replicas.apply(in.smallVarint());
            credits = credits.plus(replica, Math.toIntExact(in.zigzag()));
        }
        return credits;
    }

    /** Writes a PN-counter: the number of entries, then each one's replica number, P and N, all as varints. */
    static ByteWriter writeCounter(ByteWriter out, PnVector counter, ToIntFunction<ReplicaId> numbers) {
        out.varint(counter.size());
        counter.forEach((replica, entry) ->
                out.varint(numbers.applyAsInt(replica)).varint(entry.positive()).varint(entry.negative()));
        return out;
    }

    static PnVector readCounter(byte[] value, IntFunction<ReplicaId> replicas) {
        ByteReader in = new ByteReader(value);
        ReplicaId[] ids = new ReplicaId[in.count()];
        CounterEntry[] entries = new CounterEntry[ids.length];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = replicas.apply(in.smallVarint());
            entries[i] = new CounterEntry(in.varint(), in.varint());
        }
        in.end();
        return PnVector.of(ids, entries);
    }

    /**
     * Writes a shard's state: version (1 byte), the applied and purged vectors, horizon and clock (8 bytes each), the
     * derived replicas (count and numbers), the tips of forked logs, and the unproven positions in the form of tips.
     *
     * <p>A vector is a count, then number, seq (varints) and chain (8 bytes) of each origin. Tips are a count of
     * origins; each origin has its number, a count, and seq and chain of each tip. The held users follow, as the
     * numbers of positions before and after their range (varints). A shard with peers ends with its anti-entropy pass:
     * a time (8 bytes), two vectors, and the relation and id of the next subject, if there is one.
     *
     * <p>In version 4, watermarks follow the version: a count, then number and time (8 bytes) of each origin.
     */
    static ByteWriter writeShardState(ByteWriter out, ShardState state, ToIntFunction<ReplicaId> numbers) {
        if (state.receivedUntil().isEmpty()) {
            out.u8(STATE_VERSION);
        } else {
            out.u8(STATE_WITH_WATERMARKS).varint(state.receivedUntil().size());
            new TreeMap<>(state.receivedUntil())
                    .forEach((origin, until) ->
                            out.varint(numbers.applyAsInt(origin)).u64(until.packed()));
        }
        writeVector(out, state.applied(), numbers);
        writeVector(out, state.purged(), numbers);
        out.u64(state.horizon().packed()).u64(state.clock().packed());
        out.varint(state.derived().size());
        state.derived().forEach(replica -> out.varint(numbers.applyAsInt(replica)));
        writeTips(out, state.forks(), numbers);
        writeTips(out, state.unproven(), numbers);
        out.varint(state.held().from())
                .varint(UserRange.POSITIONS - state.held().to());
        Pass pass = state.pass();
        if (!pass.equals(Pass.NONE)) {
            out.u64(pass.endedMillis());
            writeVector(out, pass.begun(), numbers);
            writeVector(out, pass.compared(), numbers);
            pass.next().ifPresent(next -> out.varint(next.relation().id()).text(next.qualifiedId()));
        }
        return out;
    }

    private static Pass readPass(ByteReader in, IntFunction<ReplicaId> replicas) {
        long endedMillis = in.u64();
        VersionVector begun = readVector(in, replicas);
        VersionVector compared = readVector(in, replicas);
        Optional<Subject> next =
                in.hasMore() ? Optional.of(Subject.decode(in.smallVarint(), in.text())) : Optional.empty();
        return new Pass(next, begun, compared, endedMillis);
    }

    private static void writeVector(ByteWriter out, VersionVector vector, ToIntFunction<ReplicaId> numbers) {
        out.varint(vector.asMap().size());
        vector.asMap()
                .forEach((origin, position) -> out.varint(numbers.applyAsInt(origin))
                        .varint(position.seq())
                        .u64(position.chain()));
    }

    private static void writeTips(ByteWriter out, ForkTips forks, ToIntFunction<ReplicaId> numbers) {
        out.varint(forks.origins().size());
        for (ReplicaId origin : forks.origins()) {
            out.varint(numbers.applyAsInt(origin)).varint(forks.of(origin).size());
            forks.of(origin).forEach(tip -> out.varint(tip.seq()).u64(tip.chain()));
        }
    }

    private static ForkTips readTips(ByteReader in, IntFunction<ReplicaId> replicas) {
        ForkTips forks = ForkTips.NONE;
        for (int origins = in.count(); origins > 0; origins--) {
            ReplicaId origin = replicas.apply(in.smallVarint());
            for (int tips = in.count(); tips > 0; tips--) {
                forks = forks.with(origin, new LogPosition(in.varint(), in.u64()));
            }
        }
        return forks;
    }

    static ShardState readShardState(byte[] value, IntFunction<ReplicaId> replicas) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != STATE_VERSION && version != STATE_WITH_WATERMARKS) {
            throw new IllegalArgumentException(
                    "version " + version + " (expected: " + STATE_VERSION + " or " + STATE_WITH_WATERMARKS + ")");
        }
        Map<ReplicaId, HybridTimestamp> receivedUntil = new TreeMap<>();
        for (int n = version == STATE_VERSION ? 0 : in.count(); n > 0; n--) {
            receivedUntil.put(replicas.apply(in.smallVarint()), new HybridTimestamp(in.u64()));
        }
        VersionVector applied = readVector(in, replicas);
        VersionVector purged = readVector(in, replicas);
        HybridTimestamp horizon = new HybridTimestamp(in.u64());
        HybridTimestamp clock = new HybridTimestamp(in.u64());
        Set<ReplicaId> derived = new TreeSet<>();
        for (int n = in.count(); n > 0; n--) {
            derived.add(replicas.apply(in.smallVarint()));
        }
        ForkTips forks = readTips(in, replicas);
        ForkTips unproven = readTips(in, replicas);
        UserRange held = new UserRange(in.varint(), UserRange.POSITIONS - in.varint());
        Pass pass = in.hasMore() ? readPass(in, replicas) : Pass.NONE;
        in.end();
        return new ShardState(applied, purged, horizon, clock, derived, forks, unproven, held, pass, receivedUntil);
    }

    private static VersionVector readVector(ByteReader in, IntFunction<ReplicaId> replicas) {
        Map<ReplicaId, LogPosition> positions = new TreeMap<>();
        for (int n = in.count(); n > 0; n--) {
            ReplicaId origin = replicas.apply(in.smallVarint());
            positions.put(origin, new LogPosition(in.varint(), in.u64()));
        }
        return VersionVector.of(positions);
    }

    /**
     * Writes an idempotency record: version (1 byte), the request's fingerprint (8 bytes), kind and flags (1 byte
     * each), the count (zigzag). If there was a register, its time (8 bytes) and its writer's number (varint) follow.
     */
    static void writeIdempotencyRecord(
            ByteWriter out, IdempotencyRecord idempotencyRecord, ToIntFunction<ReplicaId> numbers) {
        TapOutcome outcome = idempotencyRecord.outcome();
        boolean hasVersion = !outcome.version().equals(Stamp.NEVER);
        out.u8(IDEMPOTENCY_VERSION).u64(idempotencyRecord.fingerprint()).u8(KINDS.indexOf(outcome.kind()));
        out.u8((outcome.liked() ? LIKED : 0) | (hasVersion ? HAS_VERSION : 0)).zigzag(outcome.count());
        if (hasVersion) {
            Stamp stamp = outcome.version();
            out.u64(stamp.time().packed()).varint(numbers.applyAsInt(stamp.replica()));
        }
    }

    static IdempotencyRecord readIdempotencyRecord(
            String user, IdempotencyKey key, byte[] value, IntFunction<ReplicaId> replicas) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != IDEMPOTENCY_VERSION) {
            throw new IllegalArgumentException("version " + version + " (expected: " + IDEMPOTENCY_VERSION + ")");
        }
        long fingerprint = in.u64();
        TapOutcome.Effect kind = kind(in.u8());
        int flags = in.u8();
        long count = in.zigzag();
        Stamp stamp = (flags & HAS_VERSION) == 0
                ? Stamp.NEVER
                : new Stamp(new HybridTimestamp(in.u64()), replicas.apply(in.smallVarint()));
        in.end();
        return new IdempotencyRecord(user, key, fingerprint, new TapOutcome(kind, (flags & LIKED) != 0, stamp, count));
    }

    private static TapOutcome.Effect kind(int number) {
        if (number >= KINDS.size()) {
            throw new IllegalArgumentException("kind " + number + " (expected: 0 to " + (KINDS.size() - 1) + ")");
        }
        return KINDS.get(number);
    }

    /** Decodes a row of eight bytes. A missing row, which is null, counts as 0. */
    static long number(byte[] value) {
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }
}
