package dev.likewise.replication.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.proto.Calls;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.Replies;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.testkit.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This build reads the messages of each release as that release did. See {@code simulations/compatibility/README.md}. */
class FrozenWireTest {
    private static final ReplicaId SENDER = ReplicaId.of("eu", "eu-1", "k3");

    private record Sample(String name, String hex, String decoded) {
        byte[] bytes() {
            return HexFormat.of().parseHex(hex);
        }
    }

    static List<Path> releases() {
        return Releases.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void fieldsKeepTheirNumbersAndTypes(Path release) throws IOException {
        assertThat(GoldenWireTest.schema()).containsAll(Files.readAllLines(release.resolve("schema.txt")));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void messagesOfBothLinksDecode(Path release) throws IOException {
        assertDecodes(release.resolve("frames.txt"), Frame.newBuilder());
        assertDecodes(release.resolve("calls.txt"), Calls.newBuilder());
        assertDecodes(release.resolve("replies.txt"), Replies.newBuilder());
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shardsLoseNothingOfTheFrames(Path release) throws IOException {
        for (Sample sample : samples(release.resolve("frames.txt"))) {
            Frame frame = Frame.parseFrom(sample.bytes());
            Frames.forShard(frame, SENDER)
                    .ifPresent(read -> assertThat(Frames.of(read.shard(), read.message()))
                            .as(sample.name())
                            .isEqualTo(frame));
            if (frame.hasSnapshotPart()) {
                byte[] content = frame.getSnapshotPart().getContent().toByteArray();
                assertThat(
                                frame.getSnapshotPart().getChunk() == 1
                                        ? SnapshotHeads.write(SnapshotHeads.read(content))
                                        : rewritten(content))
                        .as(sample.name())
                        .isEqualTo(content);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void deltasDecode(Path release) throws IOException {
        for (Sample sample : samples(release.resolve("deltas.txt"))) {
            assertThat(GoldenWireTest.describe(DeltaReader.read(new StoredDelta(SENDER, 1, sample.bytes()))))
                    .isEqualToIgnoringNewLines(sample.decoded());
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void canonicalValuesKeepTheirEncoding(Path release) throws IOException {
        assertRoundTrips(release.resolve("cell_map.hex"), Canonical.CELL_MAP);
        assertRoundTrips(release.resolve("cell_state.hex"), Canonical.CELL_STATE);
        assertRoundTrips(release.resolve("member_table.hex"), Canonical.MEMBER_TABLE);
        assertRoundTrips(release.resolve("register.hex"), Canonical.REGISTER);
        assertRoundTrips(release.resolve("register_key.hex"), Canonical.REGISTER_KEY);
    }

    private static byte[] rewritten(byte[] content) {
        ChunkReader.DecodedChunk read = ChunkReader.read(content);
        ChunkBuilder chunk = new ChunkBuilder();
        read.counterEntries().forEach(chunk::counterEntries);
        read.registers().forEach(row -> chunk.register(row.key(), row.register()));
        return chunk.build();
    }

    private static <T> void assertRoundTrips(Path file, Canonical<T> form) throws IOException {
        assertThat(Files.readAllLines(file).stream().skip(1)).isNotEmpty().allSatisfy(line -> {
            byte[] bytes = HexFormat.of().parseHex(line.substring(line.indexOf(' ') + 1));
            assertThat(form.encode(form.decode(bytes))).isEqualTo(bytes);
        });
    }

    private static void assertDecodes(Path file, com.google.protobuf.Message.Builder builder) throws IOException {
        for (Sample sample : samples(file)) {
            TextFormat.merge(sample.decoded(), builder.clear());
            Object expected = builder.build();
            assertThat(builder.clear().mergeFrom(sample.bytes()).build())
                    .as(sample.name())
                    .isEqualTo(expected);
        }
    }

    private static List<Sample> samples(Path file) throws IOException {
        List<Sample> samples = Stream.of(Files.readString(file).split("\n\n"))
                .skip(1)
                .map(block -> block.split("\n", 3))
                .map(parts -> new Sample(parts[0], parts[1].substring("hex ".length()), parts[2]))
                .toList();
        assertThat(samples).isNotEmpty();
        return samples;
    }
}
