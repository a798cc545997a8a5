package dev.likewise.replication.wire;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.ForwardedTapOrBuilder;
import dev.likewise.replication.proto.ListRow;
import dev.likewise.replication.proto.SubjectName;
import dev.likewise.replication.store.ElementRow;

/** Converts the values in {@code cell.proto}. Decoding an invalid value throws {@link IllegalArgumentException}. */
public final class CellFrames {
    /** The path of a gateway's WebSocket on a node's admin port. */
    public static final String PATH = "/v1/admin/gateway";

    /** The maximum message size in either direction, enough for 1,001 registers with maximum-size bodies. */
    public static final int MESSAGE_BYTES_MAX = 32 << 20;

    /** A sender completes a message once it reaches this size. */
    public static final int MESSAGE_BYTES = 256 << 10;

    private CellFrames() {}

    public static <T> ByteString bytes(Canonical<T> form, T value) {
        return ByteString.copyFrom(form.encode(value));
    }

    public static ByteString bytes(RegisterKey key) {
        return bytes(Canonical.REGISTER_KEY, key);
    }

    public static RegisterKey key(ByteString bytes) {
        return Canonical.REGISTER_KEY.decode(bytes.toByteArray());
    }

    /** Encodes a register. {@link LwwRegister#NEVER} is encoded as zero bytes. */
    public static ByteString bytes(LwwRegister register) {
        return register.isNever() ? ByteString.EMPTY : bytes(Canonical.REGISTER, register);
    }

    public static LwwRegister register(ByteString bytes) {
        return bytes.isEmpty() ? LwwRegister.NEVER : Canonical.REGISTER.decode(bytes.toByteArray());
    }

    public static SubjectName name(Subject subject) {
        return SubjectName.newBuilder()
                .setRelation(subject.relation().id())
                .setId(subject.qualifiedId())
                .build();
    }

    public static Subject subject(SubjectName name) {
        return Subject.decode(name.getRelation(), name.getId());
    }

    public static ListRow row(ElementRow row) {
        return ListRow.newBuilder()
                .setSubject(name(row.subject()))
                .setTime(row.time().packed())
                .build();
    }

    public static ElementRow row(String element, ListRow row) {
        return new ElementRow(element, new HybridTimestamp(row.getTime()), subject(row.getSubject()));
    }

    /** Returns the subject of a forwarded tap. */
    public static Subject subject(ForwardedTapOrBuilder tap) {
        return Subject.decode(tap.getRelation() + 1, tap.getSubject());
    }
}
