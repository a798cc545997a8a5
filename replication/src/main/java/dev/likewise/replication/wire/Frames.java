package dev.likewise.replication.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.AckFrame;
import dev.likewise.replication.proto.CountLaneFrame;
import dev.likewise.replication.proto.DeltasFrame;
import dev.likewise.replication.proto.DigestFrame;
import dev.likewise.replication.proto.DigestRowsFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.MemberEntry;
import dev.likewise.replication.proto.MemberRun;
import dev.likewise.replication.proto.Position;
import dev.likewise.replication.proto.PullFrame;
import dev.likewise.replication.proto.RejectionFrame;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.proto.SnapshotGoneFrame;
import dev.likewise.replication.proto.SnapshotPartFrame;
import dev.likewise.replication.proto.SnapshotPullFrame;
import dev.likewise.replication.proto.TrimmedFrame;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.StoredDelta;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Converts messages and report values to and from protobuf frames. Malformed input throws an
 * {@link IllegalArgumentException} that describes the problem.
 */
public final class Frames {
    private static final int ADDRESSES_MAX = 64;
    private static final int ADDRESS_CHARS_MAX = 300;

    /** The maximum size of a snapshot chunk, in bytes. */
    static final int CONTENT_BYTES_MAX = 1 << 20;

    private Frames() {}

    /** Encodes a shard's message to the same shard of a peer. */
    public static Frame of(int shard, Message message) {
        return message.accept(new Message.Visitor<Frame>() {
            @Override
            public Frame deltas(Message.Deltas sent) {
                DeltasFrame.Builder deltas = DeltasFrame.newBuilder()
                        .setShard(shard)
                        .setOrigin(sent.origin().toString())
                        .setFirstSeq(sent.firstSeq());
                // The bytes are never changed, so they need not be copied.
                sent.deltas().forEach(bytes -> deltas.addDeltas(UnsafeByteOperations.unsafeWrap(bytes)));
                return Frame.newBuilder().setDeltas(deltas).build();
            }

            @Override
            public Frame ack(Message.Ack sent) {
                AckFrame.Builder ack = AckFrame.newBuilder().setShard(shard).addAllApplied(positions(sent.applied()));
                return Frame.newBuilder().setAck(ack).build();
            }

            @Override
            public Frame pull(Message.Pull sent) {
                PullFrame.Builder pull = PullFrame.newBuilder()
                        .setShard(shard)
                        .setOrigin(sent.origin().toString())
                        .setAfterSeq(sent.afterSeq());
                return Frame.newBuilder().setPull(pull).build();
            }

            @Override
            public Frame trimmed(Message.Trimmed sent) {
                TrimmedFrame.Builder trimmed = TrimmedFrame.newBuilder()
                        .setShard(shard)
                        .setOrigin(sent.origin().toString())
                        .setFirstSeq(sent.firstSeq());
                return Frame.newBuilder().setTrimmed(trimmed).build();
            }

            @Override
            public Frame snapshotPull(Message.SnapshotPull sent) {
                SnapshotPullFrame.Builder pull = SnapshotPullFrame.newBuilder()
                        .setShard(shard)
                        .setId(sent.id())
                        .setChunk(sent.chunk());
                return Frame.newBuilder().setSnapshotPull(pull).build();
            }

            @Override
            public Frame snapshotPart(Message.SnapshotPart sent) {
                SnapshotPartFrame.Builder part = SnapshotPartFrame.newBuilder()
                        .setShard(shard)
                        .setId(sent.id())
                        .setChunk(sent.chunk())
                        .setLast(sent.last())
                        .setContent(UnsafeByteOperations.unsafeWrap(sent.content()));
                return Frame.newBuilder().setSnapshotPart(part).build();
            }

            @Override
            public Frame snapshotGone(Message.SnapshotGone sent) {
                SnapshotGoneFrame.Builder gone =
                        SnapshotGoneFrame.newBuilder().setShard(shard).setId(sent.id());
                return Frame.newBuilder().setSnapshotGone(gone).build();
            }

            @Override
            public Frame lane(Message.CountLane sent) {
                return Frame.newBuilder().setLane(laneOf(shard, sent)).build();
            }

            @Override
            public Frame digest(Message.Digest sent) {
                DigestFrame.Builder digest = DigestFrame.newBuilder()
                        .setShard(shard)
                        .addAllApplied(positions(sent.applied()))
                        .setSession(sent.session())
                        .setPhase(sent.phase())
                        .addAllBuckets(sent.buckets())
                        .setPurpose(sent.scope().purpose())
                        .setRows(sent.scope().rows());
                sent.scope().first().map(Frames::bound).ifPresent(digest::setFirst);
                sent.scope().end().map(Frames::bound).ifPresent(digest::setEnd);
                return Frame.newBuilder().setDigest(digest).build();
            }

            @Override
            public Frame digestRows(Message.DigestRows sent) {
                DigestRowsFrame.Builder rows = DigestRowsFrame.newBuilder()
                        .setShard(shard)
                        .setBucket(sent.bucket())
                        .setSession(sent.session())
                        .setLast(sent.last())
                        .setContent(UnsafeByteOperations.unsafeWrap(sent.content()));
                return Frame.newBuilder().setDigestRows(rows).build();
            }
        });
    }

    /** A message for one shard. */
    public record ForShard(int shard, Message message) {}

    /** Decodes a shard's message. Returns empty if the frame is for the link itself or has an unknown type. */
    public static Optional<ForShard> forShard(Frame frame, ReplicaId sender) {
        return Optional.ofNullable(
                switch (frame.getKindCase()) {
                    case DELTAS -> new ForShard(frame.getDeltas().getShard(), message(frame.getDeltas()));
                    case ACK -> new ForShard(frame.getAck().getShard(), message(frame.getAck()));
                    case PULL -> new ForShard(frame.getPull().getShard(), message(frame.getPull()));
                    case TRIMMED -> new ForShard(frame.getTrimmed().getShard(), message(frame.getTrimmed()));
                    case SNAPSHOT_PULL ->
                        new ForShard(frame.getSnapshotPull().getShard(), message(frame.getSnapshotPull()));
                    case SNAPSHOT_PART ->
                        new ForShard(frame.getSnapshotPart().getShard(), message(frame.getSnapshotPart()));
                    case SNAPSHOT_GONE ->
                        new ForShard(frame.getSnapshotGone().getShard(), message(frame.getSnapshotGone()));
                    case LANE -> new ForShard(frame.getLane().getShard(), message(frame.getLane(), sender));
                    case DIGEST -> new ForShard(frame.getDigest().getShard(), message(frame.getDigest()));
                    case DIGEST_ROWS -> new ForShard(frame.getDigestRows().getShard(), message(frame.getDigestRows()));
                    default -> null;
                });
    }

    /** Builds the last frame that a node sends when it deliberately closes a link. */
    public static Frame rejection(RejectionFrame.Code code, String reason) {
        return Frame.newBuilder()
                .setRejection(RejectionFrame.newBuilder().setCode(code).setReason(reason))
                .build();
    }

    static Message.Deltas message(DeltasFrame frame) {
        if (frame.getFirstSeq() < 1) {
            throw new IllegalArgumentException("deltas from " + frame.getFirstSeq() + " (expected: >= 1)");
        }
        List<byte[]> deltas = new ArrayList<>(frame.getDeltasCount());
        for (ByteString bytes : frame.getDeltasList()) {
            if (bytes.size() < Long.BYTES || bytes.size() > StoredDelta.MAX_BYTES) {
                throw new IllegalArgumentException("a delta of " + bytes.size() + " bytes (expected: " + Long.BYTES
                        + " to " + StoredDelta.MAX_BYTES + ")");
            }
            deltas.add(bytes.toByteArray());
        }
        return new Message.Deltas(ReplicaId.parse(frame.getOrigin()), frame.getFirstSeq(), deltas);
    }

    static Message.Ack message(AckFrame frame) {
        return new Message.Ack(vector(frame.getAppliedList()));
    }

    static Message.Pull message(PullFrame frame) {
        if (frame.getAfterSeq() < 0) {
            throw new IllegalArgumentException("pull after " + frame.getAfterSeq() + " (expected: >= 0)");
        }
        return new Message.Pull(ReplicaId.parse(frame.getOrigin()), frame.getAfterSeq());
    }

    static Message.Trimmed message(TrimmedFrame frame) {
        if (frame.getFirstSeq() < 1) {
            throw new IllegalArgumentException("trimmed to " + frame.getFirstSeq() + " (expected: >= 1)");
        }
        return new Message.Trimmed(ReplicaId.parse(frame.getOrigin()), frame.getFirstSeq());
    }

    static Message.SnapshotPull message(SnapshotPullFrame frame) {
        return new Message.SnapshotPull(frame.getId(), chunk(frame.getChunk()));
    }

    static Message.SnapshotPart message(SnapshotPartFrame frame) {
        byte[] content = content(frame.getContent());
        return new Message.SnapshotPart(frame.getId(), chunk(frame.getChunk()), frame.getLast(), content);
    }

    private static int chunk(int chunk) {
        if (chunk < 1) {
            throw new IllegalArgumentException("chunk " + chunk + " (expected: >= 1)");
        }
        return chunk;
    }

    private static byte[] content(ByteString content) {
        if (content.size() > CONTENT_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a chunk of " + content.size() + " bytes (expected: up to " + CONTENT_BYTES_MAX + ")");
        }
        return content.toByteArray();
    }

    static Message.SnapshotGone message(SnapshotGoneFrame frame) {
        return new Message.SnapshotGone(frame.getId());
    }

    private static CountLaneFrame laneOf(int shard, Message.CountLane message) {
        CountLaneFrame.Builder lane = CountLaneFrame.newBuilder()
                .setShard(shard)
                .setSeq(message.end().seq())
                .setChain(message.end().chain());
        boolean onlyLikes = message.counterEntries().keySet().stream().allMatch(subject -> subject.isLikesOfPost());
        message.counterEntries().forEach((subject, owned) -> {
            lane.addSubjectIds(subject.qualifiedId());
            if (!onlyLikes) {
                lane.addSubjectRelations(subject.relation().id() - 1);
            }
            int row = lane.getPositivesCount();
            lane.addPositives(0).addNegatives(0);
            owned.forEach((id, entry) -> {
                if (id.kind() == 0) {
                    lane.setPositives(row, entry.positive()).setNegatives(row, entry.negative());
                } else {
                    lane.addKindRows(row).addKindKinds(id.kind());
                    lane.addKindPositives(entry.positive()).addKindNegatives(entry.negative());
                }
            });
        });
        return lane.build();
    }

    static Message.CountLane message(CountLaneFrame frame, ReplicaId sender) {
        int n = frame.getSubjectIdsCount();
        int relations = frame.getSubjectRelationsCount();
        int kinds = frame.getKindRowsCount();
        boolean even = frame.getPositivesCount() == n
                && frame.getNegativesCount() == n
                && frame.getKindKindsCount() == kinds
                && frame.getKindPositivesCount() == kinds
                && frame.getKindNegativesCount() == kinds;
        if (!even || (relations != 0 && relations != n)) {
            throw new IllegalArgumentException("a lane frame with lists of different lengths");
        }
        List<Subject> subjects = new ArrayList<>(n);
        NavigableMap<Subject, PnVector> entries = new TreeMap<>();
        for (int i = 0; i < n; i++) {
            int relation = relations == 0 ? 1 : 1 + frame.getSubjectRelations(i);
            Subject subject = Subject.decode(relation, frame.getSubjectIds(i));
            subjects.add(subject);
            entries.put(
                    subject,
                    PnVector.EMPTY.with(sender, new CounterEntry(frame.getPositives(i), frame.getNegatives(i))));
        }
        for (int i = 0; i < kinds; i++) {
            if (frame.getKindRows(i) < 0 || frame.getKindRows(i) >= n) {
                throw new IllegalArgumentException("a lane frame with a counter entry that belongs to no subject");
            }
            Subject subject = subjects.get(frame.getKindRows(i));
            CounterEntry entry = new CounterEntry(frame.getKindPositives(i), frame.getKindNegatives(i));
            entries.put(subject, entries.get(subject).with(sender.forKind(frame.getKindKinds(i)), entry));
        }
        return new Message.CountLane(new LogPosition(frame.getSeq(), frame.getChain()), entries);
    }

    static Message.Digest message(DigestFrame frame) {
        return new Message.Digest(
                frame.getSession(),
                frame.getPhase(),
                vector(frame.getAppliedList()),
                List.copyOf(frame.getBucketsList()),
                new Message.DigestScope(
                        Objects.requireNonNullElse(
                                DigestFrame.Purpose.forNumber(frame.getPurposeValue()), DigestFrame.Purpose.PASS),
                        subject(frame.getFirst()),
                        subject(frame.getEnd()),
                        frame.getRows()));
    }

    private static DigestFrame.Bound bound(Subject subject) {
        return DigestFrame.Bound.newBuilder()
                .setRelation(subject.relation().id())
                .setSubject(subject.qualifiedId())
                .build();
    }

    private static Optional<Subject> subject(DigestFrame.Bound bound) {
        return bound.getRelation() == 0
                ? Optional.empty()
                : Optional.of(Subject.decode(bound.getRelation(), bound.getSubject()));
    }

    static Message.DigestRows message(DigestRowsFrame frame) {
        if (frame.getBucket() < 0) {
            throw new IllegalArgumentException("bucket " + frame.getBucket() + " (expected: >= 0)");
        }
        byte[] content = content(frame.getContent());
        return new Message.DigestRows(frame.getSession(), frame.getBucket(), frame.getLast(), content);
    }

    /** Encodes a vector. */
    public static List<Position> positions(VersionVector vector) {
        List<Position> positions = new ArrayList<>();
        vector.asMap()
                .forEach((origin, position) -> positions.add(Position.newBuilder()
                        .setOrigin(origin.toString())
                        .setSeq(position.seq())
                        .setChain(position.chain())
                        .build()));
        return positions;
    }

    /** Decodes a vector, or the changed part of one. */
    public static VersionVector vector(List<Position> positions) {
        NavigableMap<ReplicaId, LogPosition> vector = new TreeMap<>();
        positions.forEach(position -> vector.put(
                ReplicaId.parse(position.getOrigin()), new LogPosition(position.getSeq(), position.getChain())));
        return VersionVector.of(vector);
    }

    /** Encodes tips. */
    public static List<Position> tips(ForkTips forks) {
        List<Position> positions = new ArrayList<>();
        for (ReplicaId origin : forks.origins()) {
            forks.of(origin).forEach(tip -> positions.addAll(positions(VersionVector.EMPTY.with(origin, tip))));
        }
        return positions;
    }

    /** Decodes tips. */
    public static ForkTips tips(List<Position> positions) {
        ForkTips tips = ForkTips.NONE;
        for (Position position : positions) {
            tips = tips.with(
                    ReplicaId.parse(position.getOrigin()), new LogPosition(position.getSeq(), position.getChain()));
        }
        return tips;
    }

    /** Encodes a member. */
    public static MemberEntry entry(ReplicaId replica, ClusterMember member) {
        return MemberEntry.newBuilder()
                .setReplica(replica.toString())
                .setAddressVersion(member.addressVersion())
                .addAllGossip(member.gossip())
                .addAllHttp(member.http())
                .setRetired(member.retired())
                .setCell(member.cell())
                .setSynced(member.synced())
                .addAllRuns(member.runs().runs().stream()
                        .map(run -> MemberRun.newBuilder()
                                .setId(run.id())
                                .setStart(run.start().packed())
                                .build())
                        .toList())
                .build();
    }

    /** Decodes the cell state of a report, or returns {@link CellState#NONE} if it has none. */
    public static CellState cell(ReportFrame report) {
        return report.hasCell() ? Canonical.CELL_STATE.decode(report.getCell().toByteArray()) : CellState.NONE;
    }

    /** Returns the table with the members of a report merged in. */
    public static MemberTable merge(MemberTable table, List<MemberEntry> entries) {
        MemberTable merged = table;
        for (MemberEntry entry : entries) {
            merged = merged.with(
                    ReplicaId.parse(entry.getReplica()),
                    new ClusterMember(
                            entry.getAddressVersion(),
                            addresses(entry.getGossipList()),
                            addresses(entry.getHttpList()),
                            entry.getRetired(),
                            entry.getCell(),
                            entry.getSynced(),
                            new RunHistory(entry.getRunsList().stream()
                                    .map(run -> new RunHistory.Run(run.getId(), new HybridTimestamp(run.getStart())))
                                    .toList())));
        }
        return merged;
    }

    /** Checks the number and form of a member's addresses, because this node will dial them. */
    private static List<String> addresses(List<String> announced) {
        if (announced.size() > ADDRESSES_MAX) {
            throw new IllegalArgumentException(
                    announced.size() + " addresses of one member (expected: up to " + ADDRESSES_MAX + ")");
        }
        for (String address : announced) {
            boolean plain = address.chars().allMatch(c -> c > ' ' && c < 0x7f);
            if (address.isEmpty() || address.length() > ADDRESS_CHARS_MAX || !plain) {
                throw new IllegalArgumentException("a member's address of " + address.length()
                        + " characters (expected: 1 to " + ADDRESS_CHARS_MAX + " of printable ASCII)");
            }
        }
        return announced;
    }
}
