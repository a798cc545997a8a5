package dev.likewise.replication.expect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TranscriptTest {
    @Test
    void outcomesAreReplacedAndCommentsKept() {
        String result = Transcript.rerun(
                "# why\n\nlike a\n----\nold\n\n# then\nlike b\n", command -> List.of("did " + command, "ok"));

        assertThat(result).isEqualTo("# why\n\nlike a\n----\ndid like a\nok\n\n# then\nlike b\n----\ndid like b\nok\n");
    }

    @Test
    void rerunningChangesNothing() {
        String result = Transcript.rerun("a\nb\n", command -> List.of(command));

        assertThat(Transcript.rerun(result, command -> List.of(command))).isEqualTo(result);
    }

    @Test
    void commandsWithoutOutputRemainSeparateBlocks() {
        assertThat(Transcript.rerun("a\nb\n", command -> List.of())).isEqualTo("a\n----\n\nb\n----\n");
    }
}
