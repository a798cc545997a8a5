package dev.likewise.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.Relation.Payload;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.feature.changes.ChangeLines;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Parses the line that a node writes for a register of each relation. */
class ChangeTest {
    private static final HybridTimestamp SINCE = HybridTimestamp.ofMicros(1_700_000_000_000_001L);
    private static final Stamp VERSION =
            new Stamp(HybridTimestamp.ofMicros(SINCE.micros() + 1), ReplicaId.parse("eu/eu-1/a"));

    private static Stream<Relation> relations() {
        return Stream.concat(
                Relation.all().stream(),
                Stream.of(
                        Relation.named("follow", IdType.USER),
                        Relation.named("follows", IdType.USER),
                        Relation.named("follows", IdType.POST),
                        Relation.named("z".repeat(32), IdType.POST)));
    }

    @ParameterizedTest
    @MethodSource("relations")
    void lineParsesAsTheSameRegister(Relation relation) {
        boolean hasBody = relation.payload() == Payload.BODY;
        RegisterChange change = new RegisterChange(
                "event",
                2,
                new RegisterKey(
                        relation.subject() == IdType.POST_AND_COMMENT
                                ? Subject.ofComment(relation, "post", "comment")
                                : new Subject(relation, "subject"),
                        "element"),
                1,
                hasBody || relation.payload() == Payload.KIND ? 3 : 0,
                hasBody ? new Content((1L << 53) + 1, "ann", "{\"text\":\"你好\\n😀\"}") : Content.NONE,
                SINCE,
                VERSION,
                relation == Relation.LIKE
                        ? Context.ofPost("author")
                        : relation.isNamed() ? Context.NONE : new Context("a", "b", "c", "d", "e"));

        String line = new String(ChangeLines.encode(List.of(change)), StandardCharsets.UTF_8);

        assertThat(Change.parse(line).toRegister()).isEqualTo(change);
    }
}
