package dev.likewise.node.store;

import static dev.likewise.node.store.StoreFiles.A;
import static dev.likewise.node.store.StoreFiles.B;
import static dev.likewise.node.store.StoreFiles.C;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.store.TapOutcome;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Every form of key and value against bytes that must stay readable: {@code store/format-1.txt}. */
class GoldenFormatTest {
    private static final HybridTimestamp TIME = HybridTimestamp.ofMicros(1_767_225_600_000_000L);
    private static final RegisterKey KEY = new RegisterKey(new Subject(1, "post"), "usér");
    private static final List<ReplicaId> NUMBERED = List.of(A, B, C, A.forKind(31));

    private static final Map<String, StoredRegister> REGISTERS = registers();
    private static final ShardState STATE = new ShardState(
            VersionVector.of(Map.of(A, new LogPosition(300, 0x0102030405060708L), C, new LogPosition(7, -1))),
            VersionVector.of(Map.of(B, new LogPosition(1L << 40, 0))),
            TIME,
            TIME.next(),
            Set.of(C, B),
            300,
            ForkTips.NONE.with(C, new LogPosition(7, Long.MIN_VALUE)).with(C, new LogPosition(7, 1)),
            ForkTips.NONE.with(B, new LogPosition(300, 5)));

    private static final Receipt RECEIPT = new Receipt(
            "ü", ReceiptKey.of("k"), -2, new TapOutcome(TapOutcome.Kind.SUPERSEDED, true, new Stamp(TIME, B), 300));
    private static final Receipt NOT_LIKED = new Receipt("ü", ReceiptKey.of("k"), 1, TapOutcome.NOT_LIKED);

    private final Map<String, byte[]> golden = golden();

    private static Map<String, StoredRegister> registers() {
        Credits moved = Credits.of(A, 1).plus(B, -1).plus(C, 1);
        return Map.of(
                "with a kind",
                StoredRegister.of(new Register(new Stamp(TIME, A), true, Credits.of(A.forKind(31), 1)), 9),
                "with a rank and bytes",
                StoredRegister.of(
                        new Register(
                                new Stamp(TIME, A), true, Credits.of(A, 1), TIME, Body.of(300, new byte[] {0, -1})),
                        9),
                "with the final rank, absent",
                StoredRegister.of(new Register(new Stamp(TIME, B), false, Credits.NONE, TIME, Body.ERASED), 300),
                "present",
                StoredRegister.of(new Register(new Stamp(TIME, A), true, Credits.of(A, 1)), 9),
                "present with another's credit",
                StoredRegister.of(new Register(new Stamp(TIME, B), true, Credits.of(A, 1)), 9),
                "present with three credits",
                StoredRegister.of(new Register(new Stamp(TIME, C), true, moved), 9),
                "present for longer",
                StoredRegister.of(
                        new Register(
                                new Stamp(TIME, B),
                                true,
                                Credits.of(A, 1),
                                HybridTimestamp.ofMicros(1_767_225_599_000_000L)),
                        9),
                "tombstone",
                StoredRegister.of(new Register(new Stamp(TIME, B), false, Credits.NONE), 300),
                "tombstone with credits",
                StoredRegister.of(
                        new Register(new Stamp(TIME, B), false, Credits.of(A, 1).plus(B, -1)), 1));
    }

    private static int numberOf(ReplicaId replica) {
        return NUMBERED.indexOf(replica) + 1;
    }

    private static ReplicaId replicaOf(int number) {
        return NUMBERED.get(number - 1);
    }

    private static Map<String, byte[]> written() {
        Map<String, ByteWriter> forms = new LinkedHashMap<>();
        forms.put("key edges", Keys.register(out(), 258, KEY));
        forms.put("key members", Keys.member(out(), KEY, TIME));
        forms.put("key columns", Keys.column(out(), 258, KEY.subject(), 2));
        forms.put("key log", Keys.log(out(), 258, 2, 300));
        forms.put("key tombstones", Keys.tombstone(out(), 258, 2, 300, KEY));
        forms.put("key receipts", Keys.receipt(out(), 20_000, "ü", RECEIPT.key()));
        forms.put("key meta format", out().raw(Keys.FORMAT));
        forms.put("key meta identity", out().raw(Keys.IDENTITY));
        forms.put("key meta members", out().raw(Keys.MEMBER_TABLE));
        forms.put("key meta replica", Keys.replica(out(), 258));
        forms.put("key meta shard", Keys.shardState(out(), 258));
        REGISTERS.keySet().stream()
                .sorted()
                .forEach(name -> forms.put(
                        "edges " + name, Values.writeRegister(out(), REGISTERS.get(name), GoldenFormatTest::numberOf)));
        forms.put("columns", Values.writeColumn(out(), new PnCounter(300, 2)));
        forms.put("receipts", receipt(RECEIPT));
        forms.put("receipts without a version", receipt(NOT_LIKED));
        forms.put("meta replica", out().text(A.toString()));
        forms.put("meta replica of a kind", out().text(A.forKind(31).toString()));
        forms.put("meta shard", Values.writeShardState(out(), STATE, GoldenFormatTest::numberOf));
        forms.put("meta shard empty", Values.writeShardState(out(), ShardState.EMPTY, GoldenFormatTest::numberOf));
        forms.put("meta identity", out().raw(identity().toBytes()));
        Map<String, byte[]> bytes = new LinkedHashMap<>();
        forms.forEach((name, form) -> bytes.put(name, form.toBytes()));
        return bytes;
    }

    private static ByteWriter receipt(Receipt receipt) {
        ByteWriter out = out();
        Values.writeReceipt(out, receipt, GoldenFormatTest::numberOf);
        return out;
    }

    private static Receipt readReceipt(byte[] bytes) {
        return Values.readReceipt(RECEIPT.user(), RECEIPT.key(), bytes, GoldenFormatTest::replicaOf);
    }

    private static StoreIdentity identity() {
        return new StoreIdentity("wörld", new ShardPlacement(300, 4), A);
    }

    private static ByteWriter out() {
        return new ByteWriter(4);
    }

    private static Map<String, byte[]> golden() {
        Map<String, byte[]> forms = new LinkedHashMap<>();
        try (InputStream file = GoldenFormatTest.class.getResourceAsStream("/store/format-1.txt")) {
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
    void whatIsWrittenIsWhatTheFileSays() {
        assertThat(text(written())).isEqualTo(text(golden));
    }

    @Test
    void registersInTheFileAreRead() {
        REGISTERS.forEach((name, stored) -> assertThat(
                        Values.readRegister(golden.get("edges " + name), GoldenFormatTest::replicaOf))
                .isEqualTo(stored));
    }

    @Test
    void everythingElseInTheFileIsRead() {
        assertThat(Keys.register(golden.get("key edges"))).isEqualTo(KEY);
        assertThat(Keys.columnSubject(golden.get("key columns"))).isEqualTo(KEY.subject());
        assertThat(Keys.lastNumber(golden.get("key columns"))).isEqualTo(2);
        assertThat(Keys.lastNumber(golden.get("key meta replica"))).isEqualTo(258);
        assertThat(Keys.lastLong(golden.get("key log"))).isEqualTo(300);
        assertThat(Values.readColumn(golden.get("columns"))).isEqualTo(new PnCounter(300, 2));
        assertThat(Values.readShardState(golden.get("meta shard"), GoldenFormatTest::replicaOf))
                .isEqualTo(STATE);
        assertThat(Values.readShardState(golden.get("meta shard empty"), GoldenFormatTest::replicaOf))
                .isEqualTo(ShardState.EMPTY);
        assertThat(readReceipt(golden.get("receipts"))).isEqualTo(RECEIPT);
        assertThat(readReceipt(golden.get("receipts without a version"))).isEqualTo(NOT_LIKED);
        assertThat(StoreIdentity.of(golden.get("meta identity"))).isEqualTo(identity());
    }

    @Test
    void everyCutOrLengthenedValueIsRefused() {
        REGISTERS
                .keySet()
                .forEach(name -> refuses(
                        golden.get("edges " + name), bytes -> Values.readRegister(bytes, GoldenFormatTest::replicaOf)));
        refuses(golden.get("columns"), Values::readColumn);
        refuses(golden.get("meta shard"), bytes -> Values.readShardState(bytes, GoldenFormatTest::replicaOf));
        refuses(golden.get("receipts"), GoldenFormatTest::readReceipt);
        refuses(golden.get("meta identity"), StoreIdentity::of);
    }

    @Test
    void aShardStateOfAnotherVersionIsRefused() {
        byte[] state = golden.get("meta shard");
        state[0]++;

        assertThatThrownBy(() -> Values.readShardState(state, GoldenFormatTest::replicaOf))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("version 2 (expected: 1)");
    }

    private interface Reading {
        Object read(byte[] bytes);
    }

    private static void refuses(byte[] sound, Reading reading) {
        for (int length = 0; length <= sound.length + 1; length++) {
            byte[] damaged = Arrays.copyOf(sound, length);
            if (length != sound.length) {
                assertThatThrownBy(() -> reading.read(damaged)).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }
}
