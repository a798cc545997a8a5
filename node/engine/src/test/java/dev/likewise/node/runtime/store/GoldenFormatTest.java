package dev.likewise.node.runtime.store;

import static dev.likewise.node.runtime.store.StoreFiles.A;
import static dev.likewise.node.runtime.store.StoreFiles.B;
import static dev.likewise.node.runtime.store.StoreFiles.C;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.ByteWriter;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.DerivedEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.store.TapOutcome;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every form of key and value against bytes that must stay readable: {@code store/format-8.txt}. */
class GoldenFormatTest {
    private static final HybridTimestamp TIME = HybridTimestamp.ofMicros(1_767_225_600_000_000L);
    private static final RegisterKey KEY = new RegisterKey(new Subject(Relation.of(1), "post"), "usér");
    private static final List<ReplicaId> NUMBERED = List.of(A, B, C, A.forKind(31));

    private static final PnVector COUNTER =
            PnVector.EMPTY.with(A, new CounterEntry(300, 2)).with(C, new CounterEntry(1, 0));
    private static final String SEGMENT = "000000000000001.wal";

    private static final Map<String, StoredRegister> REGISTERS = registers();
    private static final ShardState STATE = new ShardState(
            VersionVector.of(Map.of(A, new LogPosition(300, 0x0102030405060708L), C, new LogPosition(7, -1))),
            VersionVector.of(Map.of(B, new LogPosition(1L << 40, 0))),
            TIME,
            TIME.next(),
            Set.of(C, B),
            ForkTips.NONE.with(C, new LogPosition(7, Long.MIN_VALUE)).with(C, new LogPosition(7, 1)),
            ForkTips.NONE.with(B, new LogPosition(300, 5)),
            new UserRange(1, 300),
            ShardState.Pass.NONE,
            Map.of());
    private static final ShardState WITH_WATERMARKS = new ShardState(
            VersionVector.EMPTY,
            VersionVector.EMPTY,
            HybridTimestamp.ZERO,
            HybridTimestamp.ZERO,
            Set.of(),
            ForkTips.NONE,
            ForkTips.NONE,
            UserRange.ALL,
            ShardState.Pass.NONE,
            Map.of(A, TIME, C, TIME.next()));

    private static final IdempotencyRecord IDEMPOTENCY_RECORD = new IdempotencyRecord(
            "ü",
            IdempotencyKey.of("k"),
            -2,
            new TapOutcome(TapOutcome.Effect.SUPERSEDED, true, new Stamp(TIME, B), 300));
    private static final IdempotencyRecord NOT_LIKED =
            new IdempotencyRecord("ü", IdempotencyKey.of("k"), 1, TapOutcome.NOT_LIKED);

    private final Map<String, byte[]> golden = golden();

    private static Map<String, StoredRegister> registers() {
        Credits moved = Credits.of(A, 1).plus(B, -1).plus(C, 1);
        return Map.of(
                "with a kind",
                StoredRegister.of(new LwwRegister(new Stamp(TIME, A), true, Credits.of(A.forKind(31), 1)), 9),
                "with a rank and bytes",
                StoredRegister.of(
                        new LwwRegister(
                                new Stamp(TIME, A), true, Credits.of(A, 1), TIME, Body.of(300, new byte[] {0, -1})),
                        9),
                "with the final rank, absent",
                StoredRegister.of(new LwwRegister(new Stamp(TIME, B), false, Credits.NONE, TIME, Body.ERASED), 300),
                "present",
                StoredRegister.of(new LwwRegister(new Stamp(TIME, A), true, Credits.of(A, 1)), 9),
                "present with another's credit",
                StoredRegister.of(new LwwRegister(new Stamp(TIME, B), true, Credits.of(A, 1)), 9),
                "present with three credits",
                StoredRegister.of(new LwwRegister(new Stamp(TIME, C), true, moved), 9),
                "present for longer",
                StoredRegister.of(
                        new LwwRegister(
                                new Stamp(TIME, B),
                                true,
                                Credits.of(A, 1),
                                HybridTimestamp.ofMicros(1_767_225_599_000_000L)),
                        9),
                "tombstone",
                StoredRegister.of(new LwwRegister(new Stamp(TIME, B), false, Credits.NONE), 300),
                "tombstone with credits",
                StoredRegister.of(
                        new LwwRegister(
                                new Stamp(TIME, B), false, Credits.of(A, 1).plus(B, -1)),
                        1));
    }

    private static int numberOf(ReplicaId replica) {
        return NUMBERED.indexOf(replica) + 1;
    }

    private static ReplicaId replicaOf(int number) {
        return NUMBERED.get(number - 1);
    }

    private static Map<String, byte[]> written(Path dir) throws IOException {
        Map<String, ByteWriter> forms = new LinkedHashMap<>();
        forms.put("key registers", Keys.register(out(), 258, KEY));
        forms.put("key elements", Keys.elementRow(out(), KEY, TIME));
        forms.put(
                "key elements, derived",
                Keys.elementRow(
                        out(),
                        ElementRow.of(new RegisterKey(Subject.comments("post"), "c"), DerivedEntry.queued("c"))));
        forms.put("key counters", Keys.subject(out(), 258, KEY.subject()));
        forms.put("key counters, of a comment", Keys.subject(out(), 258, Subject.replies("post", "c")));
        forms.put("key log", Keys.log(out(), 258, 2, 300));
        forms.put("key tombstones", Keys.tombstone(out(), 258, 2, 300, KEY));
        forms.put("key idempotency_records", Keys.idempotencyRecord(out(), 20_000, "ü", IDEMPOTENCY_RECORD.key()));
        forms.put("key meta format", out().raw(Keys.FORMAT));
        forms.put("key meta identity", out().raw(Keys.IDENTITY));
        forms.put("key meta members", out().raw(Keys.MEMBER_TABLE));
        forms.put("key meta checkpoint", out().raw(Keys.CHECKPOINT));
        forms.put("key meta salt", out().raw(Keys.SALT));
        forms.put("key meta replica", Keys.replica(out(), 258));
        forms.put("key meta shard", Keys.shardState(out(), 258));
        forms.put("key meta trimmed", Keys.trimmed(out(), 258, 259));
        REGISTERS.keySet().stream()
                .sorted()
                .forEach(name -> forms.put(
                        "registers " + name,
                        Values.writeRegister(out(), REGISTERS.get(name), GoldenFormatTest::numberOf)));
        forms.put("counters", Values.writeCounter(out(), COUNTER, GoldenFormatTest::numberOf));
        forms.put("idempotency_records", idempotencyRecord(IDEMPOTENCY_RECORD));
        forms.put("idempotency_records without a version", idempotencyRecord(NOT_LIKED));
        forms.put("meta replica", out().text(A.toString()));
        forms.put("meta replica of a kind", out().text(A.forKind(31).toString()));
        forms.put("meta shard", Values.writeShardState(out(), STATE, GoldenFormatTest::numberOf));
        forms.put("meta shard empty", Values.writeShardState(out(), ShardState.EMPTY, GoldenFormatTest::numberOf));
        forms.put(
                "meta shard with watermarks",
                Values.writeShardState(out(), WITH_WATERMARKS, GoldenFormatTest::numberOf));
        forms.put("meta identity", out().raw(identity().toBytes()));
        for (Family family : Family.values()) {
            forms.put("family " + family.label(), out().u8(family.code()));
        }
        try (Database database = StoreFiles.database(dir, StoreFiles.SMALL)) {
            writeEachKindOfChange(database);
            byte[] segment = Files.readAllBytes(database.dir().resolve(SEGMENT));
            forms.put("wal " + SEGMENT, out().raw(segment, 0, DiskImage.recordsEnd(segment)));
            database.flush();
            forms.put("meta checkpoint", out().raw(database.get(Family.META, Keys.CHECKPOINT)));
        }
        Map<String, byte[]> bytes = new LinkedHashMap<>();
        forms.forEach((name, form) -> bytes.put(name, form.toBytes()));
        return bytes;
    }

    private static void writeEachKindOfChange(Database database) throws IOException {
        Batch first = new Batch();
        for (int key = 1; key <= 3; key++) {
            first.key().u8(key);
            first.put(Family.LOG, new byte[] {-1, (byte) key});
        }
        database.write(first);
        Batch second = new Batch();
        second.key().u8(1);
        second.delete(Family.LOG);
        second.key().u8(2);
        second.value().u8(3);
        second.deleteRange(Family.LOG);
        database.write(second);
    }

    private static PnVector readCounter(byte[] bytes) {
        return Values.readCounter(bytes, GoldenFormatTest::replicaOf);
    }

    private static ByteWriter idempotencyRecord(IdempotencyRecord idempotencyRecord) {
        ByteWriter out = out();
        Values.writeIdempotencyRecord(out, idempotencyRecord, GoldenFormatTest::numberOf);
        return out;
    }

    private static IdempotencyRecord readIdempotencyRecord(byte[] bytes) {
        return Values.readIdempotencyRecord(
                IDEMPOTENCY_RECORD.user(), IDEMPOTENCY_RECORD.key(), bytes, GoldenFormatTest::replicaOf);
    }

    private static StoreIdentity identity() {
        return new StoreIdentity("wörld", new ShardPlacement(300, 4), A);
    }

    private static ByteWriter out() {
        return new ByteWriter(4);
    }

    private static Map<String, byte[]> golden() {
        Map<String, byte[]> forms = new LinkedHashMap<>();
        try (InputStream file = GoldenFormatTest.class.getResourceAsStream("/store/format-8.txt")) {
            new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(": "))
                    .forEach(parts -> forms.put(parts[0], HexFormat.of().parseHex(parts[1])));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return forms;
    }

    private static String text(Map<String, byte[]> forms) {
        return forms.entrySet().stream()
                .map(form -> form.getKey() + ": " + HexFormat.of().formatHex(form.getValue()))
                .collect(Collectors.joining("\n"));
    }

    @Test
    void encodingMatchesTheGoldenFile(@TempDir Path dir) throws IOException {
        assertThat(text(written(dir))).isEqualTo(text(golden));
    }

    @Test
    void goldenLogIsReplayed(@TempDir Path dir) throws IOException {
        Files.write(Files.createDirectory(dir.resolve("db")).resolve(SEGMENT), golden.get("wal " + SEGMENT));

        try (Database database = StoreFiles.database(dir, StoreFiles.SMALL)) {
            assertThat(database.get(Family.LOG, new byte[] {1})).isNull();
            assertThat(database.get(Family.LOG, new byte[] {2})).isNull();
            assertThat(database.get(Family.LOG, new byte[] {3})).containsExactly(-1, 3);
        }
    }

    @Test
    void goldenRegistersAreDecoded() {
        REGISTERS.forEach((name, stored) -> assertThat(
                        Values.readRegister(golden.get("registers " + name), GoldenFormatTest::replicaOf))
                .isEqualTo(stored));
    }

    @Test
    void otherGoldenValuesAreDecoded() {
        assertThat(Keys.register(golden.get("key registers"))).isEqualTo(KEY);
        assertThat(Keys.counterSubject(golden.get("key counters"))).isEqualTo(KEY.subject());
        assertThat(Keys.lastNumber(golden.get("key meta replica"))).isEqualTo(258);
        assertThat(Keys.lastLong(golden.get("key log"))).isEqualTo(300);
        assertThat(readCounter(golden.get("counters"))).isEqualTo(COUNTER);
        assertThat(Values.readShardState(golden.get("meta shard"), GoldenFormatTest::replicaOf))
                .isEqualTo(STATE);
        assertThat(Values.readShardState(golden.get("meta shard empty"), GoldenFormatTest::replicaOf))
                .isEqualTo(ShardState.EMPTY);
        assertThat(Values.readShardState(golden.get("meta shard with watermarks"), GoldenFormatTest::replicaOf))
                .isEqualTo(WITH_WATERMARKS);
        assertThat(readIdempotencyRecord(golden.get("idempotency_records"))).isEqualTo(IDEMPOTENCY_RECORD);
        assertThat(readIdempotencyRecord(golden.get("idempotency_records without a version")))
                .isEqualTo(NOT_LIKED);
        assertThat(StoreIdentity.of(golden.get("meta identity"))).isEqualTo(identity());
    }

    @Test
    void truncatedOrExtendedValuesAreRejected() {
        REGISTERS
                .keySet()
                .forEach(name -> rejects(
                        golden.get("registers " + name),
                        bytes -> Values.readRegister(bytes, GoldenFormatTest::replicaOf)));
        rejects(golden.get("counters"), GoldenFormatTest::readCounter);
        rejects(golden.get("meta shard"), bytes -> Values.readShardState(bytes, GoldenFormatTest::replicaOf));
        rejects(golden.get("idempotency_records"), GoldenFormatTest::readIdempotencyRecord);
        rejects(golden.get("meta identity"), StoreIdentity::of);
    }

    @Test
    void aShardStateOfAnotherVersionIsRejected() {
        byte[] state = golden.get("meta shard");
        state[0] = 5;

        assertThatThrownBy(() -> Values.readShardState(state, GoldenFormatTest::replicaOf))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("version 5 (expected: 3 or 4)");
    }

    private interface Reading {
        Object read(byte[] bytes);
    }

    private static void rejects(byte[] valid, Reading reading) {
        for (int length = 0; length <= valid.length + 1; length++) {
            byte[] damaged = Arrays.copyOf(valid, length);
            if (length != valid.length) {
                assertThatThrownBy(() -> reading.read(damaged)).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }
}
