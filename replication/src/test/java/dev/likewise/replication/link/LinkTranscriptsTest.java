package dev.likewise.replication.link;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.likewise.replication.expect.ExpectedText;
import dev.likewise.replication.expect.Transcript;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs the scenarios in {@code link-transcripts}: handshakes, heartbeats, and which of two connections is kept. */
class LinkTranscriptsTest {
    @TestFactory
    Stream<DynamicTest> outputMatchesEachTranscript() {
        return ExpectedText.in("link-transcripts").stream()
                .filter(file -> file.name().endsWith(".txt"))
                .map(transcript -> dynamicTest(
                        transcript.name(),
                        () -> transcript.check(
                                Transcript.rerun(transcript.text(), new LinkTranscriptRunner()::execute))));
    }
}
