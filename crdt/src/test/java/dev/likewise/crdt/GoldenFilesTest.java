package dev.likewise.crdt;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.invariants.CodecInvariants;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Encodings that must remain readable. Changing a line changes the format, which requires a new
 * {@link Canonical#VERSION} that reads both. Lines may be added; {@code mvn -pl crdt -am test -Dtest=GoldenFilesTest
 * -Dgolden.write=true} regenerates all files, unless {@code CI=true} is set.
 */
class GoldenFilesTest {
    private static final ReplicaId EU = ReplicaId.parse("eu/n1/a");
    private static final ReplicaId US = ReplicaId.parse("us-west-2/node-17/k3x9");
    private static final Stamp EARLY = new Stamp(HybridTimestamp.ofMicros(1_700_000_000_000_000L), EU);
    private static final Stamp LATE =
            new Stamp(HybridTimestamp.ofMicros(1_800_000_000_000_000L).next(), US);
    private static final Stamp LAST = new Stamp(new HybridTimestamp(Long.MAX_VALUE), US);
    private static final Credits BOTH = Credits.of(EU, 1).plus(US, -1);

    private static final LwwRegister COMMENT = new Comment(CommentStatus.VISIBLE, "ann", "Schön 👍", "bob", 300)
            .add(EARLY.time())
            .apply(LwwRegister.NEVER, EARLY)
            .orElseThrow();

    private static final CellMap SPLIT_MAP = CellMap.even(
                    Map.of("a", List.of("http://a:7080")), cell -> ClusterId.foundedBy(EU))
            .propose("b", UserRange.ALL.middle(), List.of("http://b:7080"))
            .commit("b", Set.of(EU, US), 1);
    private static final CellState SPLIT_CELL =
            new CellState(SPLIT_MAP, "b", UserRange.ALL, UserRange.ALL, SPLIT_MAP.rangeOf("b"));

    private static final List<GoldenFile<?>> FILES = List.of(
            GoldenFile.of(
                    Canonical.REGISTER_KEY,
                    "register_key",
                    entry("plain", RegisterKey.like("post-1", "user-1")),
                    entry("unicode", RegisterKey.like("ünï", "👍")),
                    entry("longest", new RegisterKey(new Subject(Relation.of(255), "x".repeat(128)), "é".repeat(64)))),
            GoldenFile.of(
                    Canonical.REGISTER,
                    "register",
                    entry("never", LwwRegister.NEVER),
                    entry("like", new LwwRegister(EARLY, true, Credits.of(EU, 1))),
                    entry("repeated-like", new LwwRegister(LATE, true, Credits.of(EU, 1), EARLY.time())),
                    entry("tombstone", new LwwRegister(LATE, false, Credits.NONE)),
                    entry("tombstone-of-two", new LwwRegister(LATE, false, BOTH)),
                    entry(
                            "toggled-in-turn",
                            new LwwRegister(LAST, true, Credits.of(EU, 65).plus(US, -64))),
                    entry("reaction", new LwwRegister(EARLY, true, Credits.of(EU.forKind(3), 1))),
                    entry("changed-reaction", new LwwRegister(LATE, true, BOTH.plus(US.forKind(31), 1))),
                    entry("body", new LwwRegister(EARLY, true, Credits.of(EU, 1), EARLY.time(), Body.of(0, new byte[] {
                        0, -1
                    }))),
                    entry("comment", COMMENT),
                    entry(
                            "moderated-comment",
                            Comment.moderate(CommentStatus.FILTERED, false, Comment.versionOf("Schön 👍"))
                                    .apply(COMMENT, LATE)
                                    .orElseThrow()),
                    entry(
                            "deleted-comment",
                            Comment.delete().apply(COMMENT, LATE).orElseThrow()),
                    entry("final-tombstone", new LwwRegister(LATE, false, Credits.NONE, LATE.time(), Body.ERASED))),
            GoldenFile.of(
                    Canonical.CREDITS,
                    "credits",
                    entry("none", Credits.NONE),
                    entry("one", Credits.of(EU, 1)),
                    entry("both", BOTH),
                    entry("largest", Credits.of(EU, Credits.MAX_AMOUNT).plus(US, -Credits.MAX_AMOUNT)),
                    entry(
                            "kinds",
                            Credits.of(EU.forKind(2), 1)
                                    .plus(EU.forKind(10), -1)
                                    .plus(EU, 1))),
            GoldenFile.of(
                    Canonical.STAMP,
                    "stamp",
                    entry("never", Stamp.NEVER),
                    entry("early", EARLY),
                    entry("late", LATE),
                    entry("last", LAST)),
            GoldenFile.of(
                    Canonical.PN_COUNTER,
                    "pn_counter",
                    entry("zero", CounterEntry.ZERO),
                    entry("one-byte-each", new CounterEntry(127, 1)),
                    entry("two-bytes-each", new CounterEntry(128, 16_383)),
                    entry("largest", new CounterEntry(Long.MAX_VALUE, Long.MAX_VALUE))),
            GoldenFile.of(
                    Canonical.PN_VECTOR,
                    "pn_vector",
                    entry("empty", PnVector.EMPTY),
                    entry("one", PnVector.EMPTY.with(EU, new CounterEntry(1, 0))),
                    entry(
                            "two",
                            PnVector.EMPTY.with(US, new CounterEntry(0, 300)).with(EU, new CounterEntry(1_000_000, 7))),
                    entry(
                            "kinds",
                            PnVector.of(EU, new CounterEntry(1, 1)).with(EU.forKind(31), new CounterEntry(2, 0)))),
            GoldenFile.of(
                    Canonical.MEMBER_TABLE,
                    "member_table",
                    entry("empty", MemberTable.EMPTY),
                    entry("founded", MemberTable.EMPTY.foundedBy(EU)),
                    entry("unknown", MemberTable.EMPTY.with(EU, ClusterMember.UNKNOWN)),
                    entry(
                            "two",
                            MemberTable.EMPTY
                                    .with(US, ClusterMember.UNKNOWN.asRetired())
                                    .with(
                                            EU,
                                            new ClusterMember(
                                                    3,
                                                    List.of("eu.example:7001", "[::1]:7001"),
                                                    List.of("http://eu.example:8080"),
                                                    false))),
                    entry(
                            "cell",
                            MemberTable.EMPTY.with(EU, ClusterMember.UNKNOWN).with(SPLIT_CELL))),
            GoldenFile.of(Canonical.CELL_MAP, "cell_map", entry("empty", CellMap.EMPTY), entry("split", SPLIT_MAP)),
            GoldenFile.of(
                    Canonical.CELL_STATE, "cell_state", entry("none", CellState.NONE), entry("dropping", SPLIT_CELL)));

    @BeforeAll
    static void writeIfAsked() throws IOException {
        if (!Boolean.getBoolean("golden.write")) {
            return;
        }
        assertThat(System.getenv("CI"))
                .as("golden files are not written under CI")
                .isNotEqualTo("true");
        for (GoldenFile<?> file : FILES) {
            file.write();
        }
    }

    @TestFactory
    Stream<DynamicTest> goldenFilesDecodeToTheirValues() {
        return FILES.stream()
                .map(file ->
                        dynamicTest(file.name(), () -> assertThat(file.read()).isEqualTo(file.values())));
    }

    @TestFactory
    Stream<DynamicTest> valuesEncodeToTheGoldenBytes() {
        return FILES.stream()
                .map(file -> dynamicTest(
                        file.name(), () -> assertThat(file.written()).isEqualTo(file.text())));
    }

    @Test
    void everyCodecHasAGoldenFile() {
        assertThat(FILES)
                .extracting(file -> file.name().toUpperCase(Locale.ROOT))
                .containsExactlyInAnyOrderElementsOf(CodecInvariants.forms());
    }

    /** Assembled by hand from the description in {@link Canonical.Output}, not by the code. */
    @Test
    void registerEncodingMatchesTheSpecification() {
        String version = "01";
        String time = "0000000000001001"; // 2 µs and a counter of 1
        String writer = "07" + "65752f6e312f61"; // 7 bytes: eu/n1/a
        String absent = "00";
        String credits = "02" + "07" + "61702f6e312f61" + "02" + "07" + "65752f6e312f61" + "01"; // ap +1, eu -1, zigzag

        LwwRegister register =
                Canonical.REGISTER.decode(HexFormat.of().parseHex(version + time + writer + absent + credits));

        assertThat(register.stamp()).hasToString("0000000000001001@eu/n1/a");
        assertThat(register.present()).isFalse();
        assertThat(register.credits()).hasToString("{ap/n1/a:+1, eu/n1/a:-1}");
    }

    /** By hand as well. The body of a comment is on disks and in logs, so it must stay readable. */
    @Test
    void commentEncodingMatchesTheSpecification() {
        String stamp = "01" + "0000000000001001" + "07" + "65752f6e312f61";
        String presentWithBody = "03";
        String credits = "01" + "09" + "65752f6e312f612332" + "02"; // eu/n1/a#2 +1
        String rankAndLength = "01" + "08";
        String fields = "0161" + "026869" + "0162" + "07"; // a, hi, b, 7 ms

        LwwRegister register = Canonical.REGISTER.decode(
                HexFormat.of().parseHex(stamp + presentWithBody + credits + rankAndLength + fields));

        assertThat(Comment.in(register)).contains(new Comment(CommentStatus.PENDING, "a", "hi", "b", 7));
    }

    @Test
    void lockAndReportEncodingsMatchTheSpecification() {
        assertThat(new Comment(CommentStatus.RESTRICTED, "a", "hi", "b", 7, true)
                        .body(1)
                        .bytes())
                .asHexString()
                .isEqualTo("0161" + "026869" + "0162" + "07" + "01");
        assertThat(new CommentReport("hi", 7).body().bytes()).asHexString().isEqualTo("026869" + "07");
        assertThat(new ReportedText("a", "hi").body().bytes()).asHexString().isEqualTo("0161" + "026869");
        // The first half of the SHA-256 test vector in FIPS 180-2.
        assertThat(Comment.versionOf("abc")).isEqualTo("ba7816bf8f01cfea414140de5dae2223");
    }
}
