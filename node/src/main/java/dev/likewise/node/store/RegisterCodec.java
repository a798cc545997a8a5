package dev.likewise.node.store;

import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.store.StoredRegister;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;

/**
 * The value of a row of {@code registers}: time (8 bytes), the writer's number (varint), flags (1 byte), then, if flagged, since when
 * it is so (8 bytes; else as the time) and the credits (count, then number and zigzag amount each), and for a tombstone the seq of its record (varint). Credits are
 * left out when they are what nearly all registers have: none for an absent register, the writer's +1 for a present one.
 */
final class RegisterCodec {
    private static final int PRESENT = 1;
    private static final int EXPLICIT_CREDITS = 2;
    private static final int SINCE = 4;
    private static final int FLAGS = PRESENT | EXPLICIT_CREDITS | SINCE;

    private RegisterCodec() {}

    /** Writes a register that is not {@link StoredRegister#NONE}. */
    static ByteWriter write(ByteWriter out, StoredRegister stored, ToIntFunction<ReplicaId> numbers) {
        Register register = stored.register();
        Stamp stamp = register.stamp();
        boolean plain = register.present()
                ? register.credits().isOnly(stamp.replica())
                : register.credits().isEmpty();
        out.u64(stamp.time().packed()).varint(numbers.applyAsInt(stamp.replica()));
        boolean repeated = !register.since().equals(stamp.time());
        out.u8((register.present() ? PRESENT : 0) | (plain ? 0 : EXPLICIT_CREDITS) | (repeated ? SINCE : 0));
        if (repeated) {
            out.u64(register.since().packed());
        }
        if (!plain) {
            out.varint(register.credits().size());
            register.credits()
                    .forEach((replica, amount) ->
                            out.varint(numbers.applyAsInt(replica)).zigzag(amount));
        }
        return register.present() ? out : out.varint(stored.tombstoneSeq());
    }

    /** Reads one. */
    static StoredRegister read(byte[] value, IntFunction<ReplicaId> replicas) {
        ByteReader in = new ByteReader(value);
        HybridTimestamp time = new HybridTimestamp(in.u64());
        ReplicaId writer = replicas.apply(in.smallVarint());
        int flags = in.u8();
        if ((flags & ~FLAGS) != 0) {
            throw new IllegalArgumentException("flags " + flags + " (expected: 0 to " + FLAGS + ")");
        }
        HybridTimestamp since = (flags & SINCE) != 0 ? new HybridTimestamp(in.u64()) : time;
        boolean present = (flags & PRESENT) != 0;
        Credits credits = (flags & EXPLICIT_CREDITS) != 0 ? readCredits(in, replicas) : plain(present, writer);
        long seq = present ? 0 : in.varint();
        in.end();
        return new StoredRegister(new Register(new Stamp(time, writer), present, credits, since), seq);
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
}
