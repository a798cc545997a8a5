package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.likewise.replication.expect.ExpectedText;
import dev.likewise.replication.expect.Transcript;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the scenarios in {@code transcripts}, which show step by step what two or three replicas do. {@code mvn -pl
 * replication -am test -Dtest=TranscriptsTest -Dgolden.write=true} regenerates them.
 */
class TranscriptsTest {
    private static final List<ExpectedText> TRANSCRIPTS = ExpectedText.in("transcripts").stream()
            .filter(file -> file.name().endsWith(".txt"))
            .toList();

    @TestFactory
    Stream<DynamicTest> outputMatchesEachTranscript() {
        return TRANSCRIPTS.stream()
                .map(transcript -> dynamicTest(
                        transcript.name(),
                        () -> transcript.check(
                                Transcript.rerun(transcript.text(), new TranscriptRunner(Rules::new)::execute))));
    }

    @Test
    void transcriptsExist() {
        assertThat(TRANSCRIPTS).hasSizeGreaterThanOrEqualTo(10);
    }
}
