package dev.likewise.replication.wire;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.CellEntry;
import dev.likewise.replication.proto.CellMapEntries;
import dev.likewise.replication.proto.ListRow;
import dev.likewise.replication.proto.SubjectName;
import dev.likewise.replication.store.MemberRow;

/** The values in {@code cell.proto}. Each reading method throws an {@link IllegalArgumentException} for a wrong value. */
public final class CellFrames {
    /** The path of a gateway's WebSocket on a node's admin port. */
    public static final String PATH = "/v1/admin/gateway";

    /** The largest message in either direction. A list of 1,001 registers with the largest bodies fits. */
    public static final int MESSAGE_BYTES_MAX = 32 << 20;

    /** A sender ends a message when it has this size. */
    public static final int MESSAGE_BYTES = 256 << 10;

    private CellFrames() {}

    public static <T> ByteString bytes(Canonical<T> form, T value) {
        return ByteString.copyFrom(form.encode(value));
    }

    public static ByteString bytes(RegisterKey key) {
        return bytes(Canonical.EDGE_KEY, key);
    }

    public static RegisterKey key(ByteString bytes) {
        return Canonical.EDGE_KEY.decode(bytes.toByteArray());
    }

    /** No bytes stand for {@link Register#NEVER}. */
    public static ByteString bytes(Register register) {
        return register.isNever() ? ByteString.EMPTY : bytes(Canonical.EDGE, register);
    }

    public static Register register(ByteString bytes) {
        return bytes.isEmpty() ? Register.NEVER : Canonical.EDGE.decode(bytes.toByteArray());
    }

    public static SubjectName name(Subject subject) {
        return SubjectName.newBuilder()
                .setRelation(subject.relation())
                .setId(subject.id())
                .build();
    }

    public static Subject subject(SubjectName name) {
        return new Subject(name.getRelation(), Ids.check("subject", name.getId()));
    }

    public static ListRow row(MemberRow row) {
        return ListRow.newBuilder()
                .setSubject(name(row.subject()))
                .setTime(row.time().packed())
                .build();
    }

    public static MemberRow row(String member, ListRow row) {
        return new MemberRow(member, new HybridTimestamp(row.getTime()), subject(row.getSubject()));
    }

    public static CellMapEntries entries(CellMap map) {
        CellMapEntries.Builder entries = CellMapEntries.newBuilder();
        for (CellMap.Entry entry : map.entries()) {
            entries.addEntries(CellEntry.newBuilder()
                    .setName(entry.name())
                    .setVersion(entry.version())
                    .setFrom(entry.from())
                    .addAllUrls(entry.urls()));
        }
        return entries.build();
    }

    public static CellMap map(CellMapEntries entries) {
        return CellMap.of(entries.getEntriesList().stream()
                .map(entry ->
                        new CellMap.Entry(entry.getName(), entry.getVersion(), entry.getFrom(), entry.getUrlsList()))
                .toList());
    }
}
