package dev.likewise.replication.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.SnapshotHead;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoreException;
import java.util.Set;

/** Encodes the chunks of a snapshot that have no rows: the head (chunk 1) and the receiver's notes (chunk 0). */
public final class SnapshotHeads {
    private static final int VERSION = 1;
    private static final int NOTES_VERSION = 1;

    /** The source's members, and its {@link ShardState} at the moment of the snapshot. */
    public record Head(
            MemberTable members,
            VersionVector applied,
            VersionVector purged,
            HybridTimestamp horizon,
            HybridTimestamp clock,
            ForkTips forks,
            ForkTips unproven) {}

    private SnapshotHeads() {}

    /** Encodes the head for a shard's state. */
    public static byte[] write(MemberTable members, ShardState state) {
        SnapshotHead.Builder head = SnapshotHead.newBuilder()
                .setVersion(VERSION)
                .addAllApplied(Frames.positions(state.applied()))
                .addAllPurged(Frames.positions(state.purged()))
                .setHorizon(state.horizon().packed())
                .setClock(state.clock().packed());
        head.addAllForks(Frames.tips(state.forks())).addAllUnproven(Frames.tips(state.unproven()));
        members.asMap().forEach((replica, member) -> head.addMembers(Frames.entry(replica, member)));
        return head.build().toByteArray();
    }

    /** Encodes a received head again. */
    public static byte[] write(Head head) {
        return write(
                head.members(),
                new ShardState(head.applied(), head.purged(), head.horizon(), head.clock(), Set.of())
                        .withForks(head.forks(), head.unproven()));
    }

    /**
     * Decodes a head.
     *
     * @throws IllegalArgumentException if it cannot be read; the message says why
     */
    public static Head read(byte[] content) {
        try {
            SnapshotHead head = SnapshotHead.parseFrom(content);
            if (head.getVersion() != VERSION) {
                throw new IllegalArgumentException("a snapshot of version " + head.getVersion() + " (expected: "
                        + VERSION + "); update this node");
            }
            return new Head(
                    Frames.merge(MemberTable.EMPTY, head.getMembersList()),
                    Frames.vector(head.getAppliedList()),
                    Frames.vector(head.getPurgedList()),
                    new HybridTimestamp(head.getHorizon()),
                    new HybridTimestamp(head.getClock()),
                    Frames.tips(head.getForksList()),
                    Frames.tips(head.getUnprovenList()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the head of a snapshot: " + e.getMessage(), e);
        }
    }

    /**
     * The notes that the receiver stores beside the chunks, to continue after a restart.
     *
     * @param source the peer that serves the snapshot
     * @param lastChunk the number of the last chunk; 0 until all chunks are staged
     * @param head the content of the first chunk; empty until all chunks are staged
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record StageNotes(ReplicaId source, int lastChunk, byte[] head) {
        /** The notes at the first request. */
        public static StageNotes asked(ReplicaId source) {
            return new StageNotes(source, 0, new byte[0]);
        }

        /** The notes when all chunks are staged. */
        public StageNotes complete(int last, byte[] firstChunk) {
            return new StageNotes(source, last, firstChunk);
        }

        public boolean isComplete() {
            return lastChunk > 0;
        }

        /** Encodes the notes. */
        public byte[] toBytes() {
            return dev.likewise.replication.proto.StageNotes.newBuilder()
                    .setVersion(NOTES_VERSION)
                    .setSource(source.toString())
                    .setLastChunk(lastChunk)
                    .setHead(ByteString.copyFrom(head))
                    .build()
                    .toByteArray();
        }

        /**
         * Decodes notes.
         *
         * @throws StoreException if they cannot be read; this node wrote them, so its store is damaged
         */
        public static StageNotes read(byte[] bytes) {
            try {
                var notes = dev.likewise.replication.proto.StageNotes.parseFrom(bytes);
                if (notes.getVersion() != NOTES_VERSION) {
                    throw new IllegalArgumentException(
                            "version " + notes.getVersion() + " (expected: " + NOTES_VERSION + ")");
                }
                return new StageNotes(
                        ReplicaId.parse(notes.getSource()),
                        notes.getLastChunk(),
                        notes.getHead().toByteArray());
            } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                throw new StoreException("the notes of a staged snapshot cannot be read: " + e.getMessage(), e);
            }
        }
    }
}
