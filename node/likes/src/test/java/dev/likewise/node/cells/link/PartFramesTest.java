package dev.likewise.node.cells.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.SubjectNames;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartFramesTest {
    @Test
    void subjectsSurviveARoundTrip() throws IOException {
        List<Subject> subjects =
                List.of(Subject.post("a,b"), Subject.comments("a,b"), Subject.post("日の出 🌅"), Subject.post("a,b"));

        for (int size = 0; size <= subjects.size(); size++) {
            byte[] sent = PartFrames.names(subjects.subList(0, size)).toByteArray();

            assertThat(PartFrames.subjects(SubjectNames.parseFrom(sent))).isEqualTo(subjects.subList(0, size));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a\n", "a\nb", "a\nb\n\n", "a\nb\nc", "\nb\n", "a\n\t\n"})
    void twoRelationsRequireExactlyTwoValidIds(String ids) {
        SubjectNames names = PartFrames.names(List.of(Subject.post("a"), Subject.post("b"))).toBuilder()
                .setIds(ids)
                .build();

        assertThatIllegalArgumentException().isThrownBy(() -> PartFrames.subjects(names));
    }
}
