package dev.likewise.replication.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.GeneratedMessage;
import com.google.protobuf.TextFormat;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.expect.ExpectedText;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.Calls;
import dev.likewise.replication.proto.CellProto;
import dev.likewise.replication.proto.DeltaProto;
import dev.likewise.replication.proto.DigestFrame.Phase;
import dev.likewise.replication.proto.DurabilityLevel;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.ForwardResponseFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.FrameProto;
import dev.likewise.replication.proto.HeartbeatFrame;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.RegionProto;
import dev.likewise.replication.proto.RejectionFrame;
import dev.likewise.replication.proto.Replies;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.proto.SampleProto;
import dev.likewise.replication.proto.ShardReport;
import dev.likewise.replication.proto.SnapshotProto;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.TapOutcome;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The bytes that this build writes. A line of hexadecimal digits that changes is a change of format; see
 * {@code ExpectedText} for how the files are written. A release freezes a copy of them for {@link FrozenWireTest}.
 */
class GoldenWireTest {
    private static final ReplicaId A = ReplicaId.of("eu", "eu-1", "k3");
    private static final ReplicaId B = ReplicaId.of("us", "us-1", "x9");
    private static final long MICROS = 1_800_000_000_000_000L;
    private static final RegisterKey KEY = RegisterKey.like("post", "user");
    private static final RegisterKey COMMENT = new RegisterKey(new Subject(Relation.COMMENT, "post"), "c1");
    private static final ExpectedText DELTAS = ExpectedText.of("golden/deltas.txt");
    private static final ExpectedText FRAMES = ExpectedText.of("golden/frames.txt");
    static final String CALLS = """
            protocol: 1 until_nanos: -5
            calls { id: 1 to: 4294967296 after: 7 tap { user: "user" tap { subject: "post" like: true reaction: 2 } } }
            calls { id: 2 from: 1 to: 9 write { key: "%s" tap { like: true } date: 7 recorded: true } }
            calls { id: 3 read { subjects { relations: [1, 3] ids: "post\\n\\n" } element: "user" registers: 0 } }
            calls { id: 4 elements { subject { relation: 1 id: "post" } after: "ann" max: 20 backwards: true } }
            calls { id: 5 rows { element: "user" relation: 1 after { subject { relation: 1 id: "post" } time: 7 } max: 20 } }
            calls { id: 6 idempotency_record { user: "user" key_high: 1 key_low: 2 } }
            calls { id: 7 request { user: "user" read { method: "GET" target: "/v1/me/likes" headers: ["Accept", "*/*"] } } }
            calls { id: 8 subscribe { reset: true interval_millis: 100 topics { topic: "POST" id: "post" subscribed: true } } }
            calls { id: 9 merge_map: "%s" cell_served: true }
            calls { id: 10 applied: "post" }
            calls { id: 11 has_data: true }
            calls { id: 12 registers { keys: "%1$s" } }
            """;
    static final String REPLIES = """
            status { protocol: 1 min_protocol: 1 version: "1.0.0" cell: "main" replica: "eu/eu-1/k3" nanos: -9
                     not_ready: "stopping" tap_age_limit_millis: 86400000 as_of_micros: 1800000000000000 behind: "us"
                     lag_millis { key: "us" value: 3 } members: "%3$s" shared_settings { key: "auth" value: "jwt" } }
            replies { id: 1 response { tap { outcome { liked: true count: 1 } durability: DURABILITY_LEVEL_REGION } } }
            replies { id: 2 registers: ["%2$s", ""] result_kind: "CHANGED" durability: DURABILITY_LEVEL_REGION }
            replies { id: 3 parts { number: 1 replicas: "eu/eu-1/k3" counters: [1, 0, 2, 1] flags: "" } }
            replies { id: 4 registers: "%2$s" elements: "user" }
            replies { id: 5 rows { subject { relation: 1 id: "post" } time: 6 } }
            replies { id: 6 idempotency_record { user: "user" key_high: 1 key_low: 2 fingerprint: 3 outcome { kind: UNCHANGED } } }
            replies { id: 7 response { read { status: 200 headers: ["Content-Type", "application/json"] body: "{}" } } }
            replies { id: 8 problem { type: "MISDIRECTED" detail: "another range" retry_seconds: 1 } }
            replies { id: 10 applied { key: "0" value: "eu/eu-1/k3:3" } }
            replies { id: 11 has_data: true }
            pushes { to: 9 subjects { relations: 1 ids: "post\\n" } parts { number: 2 counters: 0 } keys: "%1$s" present: true }
            """;

    @Test
    void deltasEncodeToTheGoldenBytes() {
        StringBuilder text =
                new StringBuilder("# Deltas: the bytes, including the hash chain, and their decoded form.\n");
        deltas().forEach((name, stored) -> text.append('\n')
                .append(name)
                .append("\nhex ")
                .append(HexFormat.of().formatHex(stored.bytes()))
                .append('\n')
                .append(describe(DeltaReader.read(stored))));
        DELTAS.check(text.toString());
    }

    @Test
    void goldenDeltasDecode() {
        List<String> hex = hex(DELTAS);
        List<StoredDelta> now = new ArrayList<>(deltas().values());
        assertThat(hex).hasSameSizeAs(now);
        for (int i = 0; i < now.size(); i++) {
            StoredDelta ever = new StoredDelta(A, i + 1, HexFormat.of().parseHex(hex.get(i)));
            assertThat(DeltaReader.read(ever)).isEqualTo(DeltaReader.read(now.get(i)));
        }
    }

    @Test
    void framesEncodeToTheGoldenBytes() {
        FRAMES.check(text("Frames: the bytes, without the length prefix", frames()));
    }

    @Test
    void gatewayMessagesEncodeToTheGoldenBytes() throws Exception {
        Calls calls = TextFormat.parse(
                CALLS.formatted(
                        escaped(CellFrames.bytes(KEY)), escaped(CellFrames.bytes(Canonical.CELL_MAP, CellMap.EMPTY))),
                Calls.class);
        Replies replies = TextFormat.parse(
                REPLIES.formatted(
                        escaped(CellFrames.bytes(KEY)),
                        escaped(CellFrames.bytes(register(0, true, Credits.of(A, 1)))),
                        escaped(CellFrames.bytes(
                                Canonical.MEMBER_TABLE, MemberTable.EMPTY.with(A, ClusterMember.UNKNOWN)))),
                Replies.class);

        assertThat(calls.getCallsList().stream().map(Call::getCallCase).distinct())
                .hasSize(Call.CallCase.values().length - 1);
        ExpectedText.of("golden/calls.txt").check(text("From a gateway: the bytes", Map.of("every call", calls)));
        ExpectedText.of("golden/replies.txt").check(text("To a gateway: the bytes", Map.of("every reply", replies)));
    }

    @Test
    void schemaIsTheGoldenOne() {
        ExpectedText.of("golden/schema.txt").check(String.join("\n", schema()) + "\n");
    }

    /** Returns a line for each field and enum value, including those that no sample has. */
    static List<String> schema() {
        List<String> lines = new ArrayList<>();
        Stream.of(
                        CellProto.getDescriptor(),
                        DeltaProto.getDescriptor(),
                        FrameProto.getDescriptor(),
                        RegionProto.getDescriptor(),
                        SampleProto.getDescriptor(),
                        SnapshotProto.getDescriptor())
                .forEach(file -> file.getMessageTypes().forEach(type -> addSchema(type, lines)));
        return lines;
    }

    private static void addSchema(Descriptor type, List<String> lines) {
        type.getFields()
                .forEach(field -> lines.add(
                        field.getFullName() + " = " + field.getNumber() + (field.isRepeated() ? " repeated " : " ")
                                + field.getType() + (field.hasPresence() ? " with presence" : "")));
        type.getEnumTypes().stream()
                .flatMap(values -> values.getValues().stream())
                .forEach(value -> lines.add(value.getFullName() + " = " + value.getNumber()));
        type.getNestedTypes().forEach(nested -> addSchema(nested, lines));
    }

    private static String escaped(ByteString bytes) {
        return TextFormat.escapeBytes(bytes);
    }

    private static String text(String title, Map<String, ? extends GeneratedMessage> messages) {
        StringBuilder text = new StringBuilder("# " + title + ", and their decoded form.\n");
        messages.forEach((name, message) -> text.append('\n')
                .append(name)
                .append("\nhex ")
                .append(HexFormat.of().formatHex(message.toByteArray()))
                .append('\n')
                .append(TextFormat.printer().printToString(message).indent(2)));
        return text.toString();
    }

    @Test
    void goldenFramesDecode() throws Exception {
        List<String> hex = hex(FRAMES);
        List<Frame> now = new ArrayList<>(frames().values());
        assertThat(hex).hasSameSizeAs(now);
        for (int i = 0; i < now.size(); i++) {
            assertThat(Frame.parseFrom(HexFormat.of().parseHex(hex.get(i)))).isEqualTo(now.get(i));
        }
    }

    @Test
    void everyKindOfFrameHasItsGoldenBytes() {
        assertThat(frames().values().stream().map(Frame::getKindCase).distinct())
                .hasSize(Frame.KindCase.values().length - 1);
    }

    private static List<String> hex(ExpectedText file) {
        return file.text()
                .lines()
                .filter(line -> line.startsWith("hex "))
                .map(line -> line.substring(4))
                .toList();
    }

    private static Map<String, StoredDelta> deltas() {
        Map<String, StoredDelta> deltas = deltasOfLikes();
        DeltaBuilder kinds = new DeltaBuilder(A);
        kinds.register(KEY, register(5, true, Credits.of(B, 1).plus(A, -1).plus(A.forKind(31), 1)));
        kinds.register(COMMENT, comment());
        kinds.register(new RegisterKey(COMMENT.subject(), "gone"), finalTombstone());
        deltas.put("a changed reaction, a comment, a final tombstone", kinds.seal(4, 3, time(7), entriesOfKinds()));
        return deltas;
    }

    private static LwwRegister comment() {
        return new Comment(CommentStatus.VISIBLE, "ann", "Schön")
                .add(time(0))
                .apply(LwwRegister.NEVER, new Stamp(time(6), A))
                .orElseThrow();
    }

    private static LwwRegister finalTombstone() {
        return new LwwRegister(new Stamp(time(7), A), false, Credits.NONE, time(7), Body.ERASED);
    }

    private static NavigableMap<Subject, PnVector> entriesOfKinds() {
        return new TreeMap<>(Map.of(
                KEY.subject(),
                PnVector.of(A, new CounterEntry(1, 2)).with(A.forKind(31), new CounterEntry(300, 0)),
                COMMENT.subject(),
                PnVector.of(A.forKind(1), new CounterEntry(1, 0))));
    }

    private static Map<String, StoredDelta> deltasOfLikes() {
        Map<String, StoredDelta> deltas = new LinkedHashMap<>();
        DeltaBuilder like = new DeltaBuilder(A);
        like.register(KEY, register(0, true, Credits.of(A, 1)));
        deltas.put("one like", like.seal(1, 0, time(0), counterEntries(KEY.subject(), 1, 0)));

        DeltaBuilder refresh = new DeltaBuilder(A);
        refresh.register(KEY, register(1, true, Credits.of(A, 1)));
        refresh.register(KEY, register(2, false, Credits.NONE));
        deltas.put("a refresh, then an unlike", refresh.seal(2, 7, time(2), counterEntries(KEY.subject(), 1, 1)));

        DeltaBuilder credited = new DeltaBuilder(A);
        credited.register(KEY, register(3, false, Credits.of(B, 1).plus(A, -1)));
        credited.register(RegisterKey.like("päöst 👍", "ユーザー"), register(-5, true, Credits.of(A, 1)));
        credited.register(
                new RegisterKey(new Subject(Relation.of(7), "post"), "user"), register(4, true, Credits.of(A, 1)));
        deltas.put(
                "credits, other alphabets and relations, a correction",
                credited.seal(3, -1, time(4), counterEntries(new Subject(Relation.of(255), "other"), 300, 70_000)));
        return deltas;
    }

    private static LwwRegister register(long after, boolean present, Credits credits) {
        return new LwwRegister(new Stamp(time(after), A), present, credits);
    }

    private static HybridTimestamp time(long after) {
        return HybridTimestamp.of(MICROS + after, 1);
    }

    private static Map<Subject, PnVector> counterEntries(Subject subject, long positive, long negative) {
        return Map.of(subject, PnVector.of(A, new CounterEntry(positive, negative)));
    }

    static String describe(DecodedDelta read) {
        StringBuilder text = new StringBuilder("  committed at " + read.committedAt() + "\n");
        read.registers()
                .forEach(tap -> text.append("  tap ")
                        .append(describe(tap.key()))
                        .append(tap.register().present() ? " liked " : " not liked ")
                        .append(tap.register().stamp())
                        .append(' ')
                        .append(tap.register().credits())
                        .append(
                                tap.register().body().isNone()
                                        ? ""
                                        : " with " + tap.register().body())
                        .append('\n'));
        read.counterEntries()
                .forEach((subject, owned) -> owned.forEach((id, entry) -> text.append("  counter entry ")
                        .append(subject.relation() + ":" + subject.id())
                        .append(id.kind() == 0 ? "" : " of kind " + id.kind())
                        .append(" +" + entry.positive() + " -" + entry.negative() + "\n")));
        return text.toString();
    }

    private static String describe(RegisterKey key) {
        return key.subject().relation() + ":" + key.subject().id() + "/" + key.element();
    }

    private static byte[] head(VersionVector applied) {
        MemberTable members =
                MemberTable.EMPTY.with(A, ClusterMember.UNKNOWN).with(B, ClusterMember.UNKNOWN.asRetired());
        VersionVector purged = VersionVector.EMPTY.with(A, new LogPosition(2, 0));
        return SnapshotHeads.write(
                members,
                new ShardState(applied, purged, time(1), time(2), Set.of())
                        .withForks(ForkTips.NONE, ForkTips.NONE.with(A, new LogPosition(1, 5))));
    }

    private static byte[] chunk() {
        ChunkBuilder chunk = new ChunkBuilder();
        chunk.counterEntries(
                KEY.subject(), PnVector.EMPTY.with(A, new CounterEntry(2, 1)).with(B, new CounterEntry(1, 0)));
        chunk.register(KEY, register(3, true, Credits.of(A, 1)));
        chunk.register(
                RegisterKey.like("p2", "u2"),
                register(1, false, Credits.of(A, 1).plus(B, -1)));
        chunk.register(RegisterKey.like("p2", "u3"), register(2, false, Credits.NONE));
        return chunk.build();
    }

    private static Map<String, Frame> frames() {
        VersionVector applied = VersionVector.EMPTY
                .with(A, new LogPosition(3, -2))
                .with(B, new LogPosition(Long.MAX_VALUE, 0x0102030405060708L));
        ReportFrame report = ReportFrame.newBuilder()
                .setNumber(2)
                .setSeen(1)
                .setSeenAgeMicros(1_500)
                .setWallMicros(MICROS)
                .addMembers(Frames.entry(
                        A, new ClusterMember(2, List.of("eu-1:9080"), List.of("https://eu.example"), false)))
                .addMembers(Frames.entry(B, ClusterMember.UNKNOWN.asRetired()))
                .addShards(ShardReport.newBuilder()
                        .setShard(15)
                        .addAllApplied(Frames.positions(applied))
                        .addAllPurged(Frames.positions(VersionVector.EMPTY.with(A, new LogPosition(1, 0))))
                        .setIncludedUntil(time(9).packed()))
                .build();
        HelloFrame hello = HelloFrame.newBuilder()
                .setProtocol(1)
                .setMinProtocol(1)
                .setVersion("1.0.0")
                .setCluster("likes")
                .setShards(16)
                .setSpread(1)
                .setReplica(A.toString())
                .setReport(report)
                .build();
        Map<String, Frame> frames = new LinkedHashMap<>();
        frames.put("hello", Frame.newBuilder().setHello(hello).build());
        frames.put("rejection", Frames.rejection(RejectionFrame.Code.CLUSTER, "cluster 'x' (expected: 'likes')"));
        frames.put("report", Frame.newBuilder().setReport(report).build());
        frames.put(
                "deltas",
                Frames.of(4, Message.Deltas.of(List.copyOf(deltasOfLikes().values()))));
        frames.put("pull", Frames.of(0, new Message.Pull(B, 41)));
        frames.put("ack", Frames.of(15, new Message.Ack(applied)));
        frames.put("trimmed", Frames.of(2, new Message.Trimmed(B, 42)));
        frames.put("snapshot pull", Frames.of(3, new Message.SnapshotPull(-7, 2)));
        frames.put("snapshot head", Frames.of(3, new Message.SnapshotPart(-7, 1, false, head(applied))));
        frames.put("snapshot chunk", Frames.of(3, new Message.SnapshotPart(-7, 2, true, chunk())));
        frames.put("snapshot gone", Frames.of(3, new Message.SnapshotGone(-7)));
        NavigableMap<Subject, PnVector> entries = new TreeMap<>();
        entries.put(Subject.post("p1"), PnVector.of(A, new CounterEntry(3, 1)));
        entries.put(new Subject(Relation.of(2), "p1"), PnVector.of(A, new CounterEntry(1, 0)));
        frames.put("lane", Frames.of(5, new Message.CountLane(new LogPosition(9, -3), entries)));
        frames.put(
                "digest",
                Frames.of(
                        6,
                        new Message.Digest(
                                7, Phase.HASHES, applied, List.of(ByteString.copyFromUtf8("a strong hash")))));
        frames.put("digest rows", Frames.of(6, new Message.DigestRows(7, 63, true, chunk())));
        addFramesOfSiblings(frames, applied);
        frames.put("lane with kinds", Frames.of(5, new Message.CountLane(new LogPosition(9, -3), entriesOfKinds())));
        ChunkBuilder kinds = new ChunkBuilder();
        entriesOfKinds().forEach(kinds::counterEntries);
        kinds.register(COMMENT, comment());
        kinds.register(new RegisterKey(COMMENT.subject(), "gone"), finalTombstone());
        frames.put(
                "snapshot chunk with kinds and bodies",
                Frames.of(3, new Message.SnapshotPart(-7, 2, true, kinds.build())));
        return frames;
    }

    private static void addFramesOfSiblings(Map<String, Frame> frames, VersionVector applied) {
        LwwRegister like = register(0, true, Credits.of(A, 1));
        TapOutcome outcome = new TapOutcome(TapOutcome.Effect.UNCHANGED, true, like.stamp(), 7);
        IdempotencyRecord idempotencyRecord =
                new IdempotencyRecord("user", new IdempotencyRecord.IdempotencyKey(1, 2), 3, outcome);
        DeltaBuilder keyed = new DeltaBuilder(A);
        keyed.register(KEY, like);
        keyed.idempotencyRecord(idempotencyRecord);
        frames.put(
                "a delta with an idempotency record",
                Frames.of(4, Message.Deltas.of(List.of(keyed.seal(1, 0, time(0), Map.of())))));

        HeartbeatFrame.Builder heartbeat =
                HeartbeatFrame.newBuilder().setNumber(2).setServing(true).setReceiverLags(true);
        frames.put("heartbeat", Frame.newBuilder().setHeartbeat(heartbeat).build());

        ForwardFrame.Builder forward = ForwardFrame.newBuilder()
                .setId(5)
                .setUser("user")
                .setSentMicros(MICROS)
                .setAfter(time(0).packed())
                .setUntil(time(9).packed());
        forward.getTapBuilder()
                .setSubject("post")
                .setLike(true)
                .setAgeMicros(4)
                .setKeyHigh(1)
                .setKeyLow(2)
                .setKeyName("id");
        frames.put("forwarded tap", Frame.newBuilder().setForward(forward).build());
        forward.getReadBuilder().setMethod("GET").setTarget("/v1/me/likes?").addScopes("likers:read");
        frames.put("forwarded read", Frame.newBuilder().setForward(forward).build());

        ForwardResponseFrame.Builder response =
                ForwardResponseFrame.newBuilder().setId(5);
        response.getTapBuilder()
                .setOutcome(IdempotencyEntries.entry(outcome))
                .setDurability(DurabilityLevel.DURABILITY_LEVEL_REGION)
                .setReplayed(true)
                .setCurrent(false);
        frames.put(
                "response to a forwarded tap",
                Frame.newBuilder().setForwardResponse(response).build());

        Frame.Builder frame = Frame.newBuilder();
        frame.getIdempotencyPullBuilder().setId(2).setFrom(ByteString.copyFromUtf8("here"));
        frames.put("idempotency pull", frame.build());
        frame.getIdempotencyPageBuilder()
                .setId(2)
                .addIdempotencyRecords(IdempotencyEntries.entry(idempotencyRecord))
                .setDay(20_000)
                .setNext(ByteString.copyFromUtf8("there"))
                .addApplied(Frames.of(0, new Message.Ack(applied)).getAck());
        frames.put("idempotency page", frame.build());
    }
}
