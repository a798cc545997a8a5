package dev.likewise.simulations.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.likewise.simulations.chaos.check.HistoryEvent.Clocks;
import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class HistoryFileTest {
    @TempDir
    Path directory;

    @Test
    void recordedEntriesRoundTrip() throws Exception {
        Path file = directory.resolve("history.jsonl");
        List<HistoryEvent> entries = List.of(
                new HistoryEvent.RunStarted(
                        "likewise chaos",
                        "2026-11-30T00:00:00Z",
                        7,
                        60,
                        List.of("us", "eu"),
                        List.of("partition"),
                        HistoryEvent.Acks.REGION),
                new HistoryEvent.Tap(
                        "us", "u\n\"1", "p", true, false, 1, 2, OperationResult.UNKNOWN, 0, false, -1, "", "", ""),
                new HistoryEvent.Tap(
                        "us/us-2", "u", "p", true, false, 1, 2, OperationResult.OK, 201, true, 1, "v", "region", "❤️"),
                new HistoryEvent.Read("us", "", "p", false, 3, 4, 1, false, -9),
                new HistoryEvent.CountsSampled(4, Map.of("us", Map.of("p", 1L))),
                new HistoryEvent.CountPushed("us-1", "us", "p", 5, 1),
                new HistoryEvent.Watch("us-1", "us", "p", 0, 6, true),
                new HistoryEvent.Follow("pages-us", true),
                new HistoryEvent.ChangeObserved("pages-us", "us", "x:0.1.0", "p", "u", 0.25, false, "01@us/us-1/a"),
                new HistoryEvent.FaultInjected("partition", "LINKS", "us and eu", Clocks.SKEWED, 1, 2),
                new HistoryEvent.DiskLost("us", 3, 4),
                new HistoryEvent.RegionLost("us", 3, 4),
                new HistoryEvent.Converged("us", "p", 1, List.of("u")),
                new HistoryEvent.FinalRegister("us", "u", "p", true, "v"),
                new HistoryEvent.ReactionsRead("us", "p", 1, Map.of("❤️", 1L), Map.of("u", List.of("❤️"))),
                new HistoryEvent.Write(
                        "us", "p", "c", "", HistoryEvent.CommentAction.EDIT, "a\ntext", 1, 2, OperationResult.OK, 200),
                new HistoryEvent.FinalComment("us", new HistoryEvent.CommentState("c", "pending", "a\ntext")),
                new HistoryEvent.FinalList(
                        "us", "p", "", 0, List.of(new HistoryEvent.CommentState("d", "deleted", ""))),
                new HistoryEvent.Anomaly("what", 9),
                new HistoryEvent.End(10));
        try (Recorder recorder = new Recorder(file, Instant.EPOCH)) {
            entries.forEach(recorder::add);
        }

        assertThat(HistoryFile.read(file)).isEqualTo(entries);
    }

    private static final String RUN =
            "{'entry':'RunStarted','command':'c','began':'','seed':1,'seconds':1,'nodes':['us','eu'],'faults':['partition'],'acks':'REGION'}";
    private static final String END = "{'entry':'End','at':9}";
    private static final String INCOMPLETE = "not exactly one complete run";
    private static final String ANOMALY = "{'entry':'Anomaly','what':'x','at':1}";

    static Stream<Arguments> unusable() {
        return Stream.of(
                arguments("", INCOMPLETE),
                arguments(ANOMALY + "\n" + END, INCOMPLETE),
                arguments(RUN + "\n" + RUN + "\n" + END, INCOMPLETE),
                arguments(RUN, INCOMPLETE),
                arguments(RUN + "\n" + ANOMALY, INCOMPLETE),
                arguments(RUN + "\n{'entry':'an", "line 2 is truncated or invalid"),
                arguments(RUN + "\n{'entry':'an\n" + END, "line 2 is truncated or invalid"),
                arguments(RUN + "\n{'entry':'an\n", "line 2 is truncated or invalid"),
                arguments("{'entry':'an", "line 1 is truncated or invalid"),
                arguments(RUN.replace("'seed'", "'clocks':'SKEWED','seed'"), "line 1 is truncated or invalid"),
                arguments(RUN + "\n\n" + END, "line 2 is truncated or invalid"),
                arguments(RUN + "\nnull\n" + END, "line 2 is truncated or invalid"),
                arguments(RUN + "\n{'entry':'Anomaly','what':null,'at':1}\n" + END, "line 2 is truncated or invalid"),
                arguments(RUN + "\n{'entry':'Anomaly','at':1}\n" + END, "line 2 is truncated or invalid"),
                arguments(RUN + "\n" + ANOMALY + ANOMALY + "\n" + END, "line 2 is truncated or invalid"));
    }

    @ParameterizedTest
    @MethodSource("unusable")
    void incompleteHistoryIsRejected(String text, String reason) throws IOException {
        Path file = directory.resolve("history.jsonl");
        Files.writeString(file, text.replace('\'', '"'));

        assertThatThrownBy(() -> HistoryFile.read(file))
                .isInstanceOf(IOException.class)
                .hasMessage(reason);
    }

    @Test
    void binaryOrMissingFileIsRejected() throws IOException {
        Path file = Files.write(directory.resolve("history.jsonl"), new byte[] {(byte) 0xC3, 0x28, 0});

        assertThatThrownBy(() -> HistoryFile.read(file)).isInstanceOf(CharacterCodingException.class);
        assertThatThrownBy(() -> HistoryFile.read(directory.resolve("x"))).isInstanceOf(NoSuchFileException.class);
    }

    /** A run may be killed, so the entries must reach the file while it is still running. */
    @Test
    void entriesAreFlushedAfterASecond() throws IOException {
        Path file = directory.resolve("history.jsonl");
        try (Recorder recorder = new Recorder(file, Instant.EPOCH)) {
            await().until(() -> {
                recorder.add(new HistoryEvent.Anomaly("x", recorder.now()));
                return Files.size(file) > 0;
            });
        }
    }

    @Test
    void instantsAreConvertedToRunTime() throws IOException {
        try (Recorder recorder = new Recorder(directory.resolve("h"), Instant.parse("2026-11-30T00:00:01.5Z"))) {
            assertThat(recorder.at(Instant.parse("2026-11-30T00:00:03.25Z"))).isEqualTo(1_750_000);
            assertThat(recorder.at(Instant.parse("2026-11-30T00:00:01Z"))).isEqualTo(-500_000);
        }
    }
}
