package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.CommentReport;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.feature.changes.Change;
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.node.feature.comments.HiddenWords;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.erasure.Erasure.ErasureKind;
import dev.likewise.node.feature.erasure.ErasureRecoveryFilter;
import dev.likewise.node.feature.likes.PostPolicy;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.StoredRegister;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes one register of every relation through export, import, audit, erasure and recovery. The registers are derived
 * from the schema, so a new row is covered without a change here, unless its registers need a body.
 */
class RelationSchemaTest {
    private static final String POST = "the-post";
    private static final String USER = "the-user";
    private static final String OTHER = "another-user";
    private static final String COMMENT = CommentIds.generate(Instant.parse("2026-01-01T00:00:00Z"));
    private static final String REPLY = CommentIds.generate(Instant.parse("2026-01-01T00:00:00Z"));
    private static final Comment TEXT = new Comment(Comment.CommentStatus.VISIBLE, USER, "text");

    @TempDir
    Path dir;

    private static Stream<Relation> userData() {
        return Relation.all().stream().filter(relation -> relation.erasure() != Relation.ErasureRule.RETAINED);
    }

    private static BackdatedWrite sample(Relation relation) {
        Subject subject = new Subject(relation, idFor(relation.subject()));
        boolean twice = relation.element() == relation.subject();
        String element = !twice ? idFor(relation.element()) : relation.element() == IdType.USER ? OTHER : REPLY;
        RegisterKey key = new RegisterKey(subject, element);
        Body body = Body.NONE;
        if (relation.holdsComments()) {
            body = TEXT.body(1);
        } else if (relation == Relation.COMMENT_SETTINGS) {
            body = new PostPolicy("off", true, "hide", true).toBody();
        } else if (relation == Relation.HIDDEN_WORDS) {
            body = HiddenWords.toBody(List.of("spam"));
        } else if (relation == Relation.REPORT) {
            body = new CommentReport("rude", 0).body();
        } else if (relation == Relation.REPORTED_TEXT) {
            ReportedText copy = new ReportedText(USER, "text");
            key = copy.key(COMMENT);
            body = copy.body();
        } else if (relation == Relation.VIEWERS) {
            body = Body.of(Body.UNRANKED, new byte[] {1});
            key = RegisterKey.importedSketch(POST, body);
        }
        HybridTimestamp now = HybridTimestamp.ofMicros(System.currentTimeMillis() * 1_000 - 1_000);
        return new BackdatedWrite(
                key, 1, now, relation.holdsComments() ? TEXT.status().kind() : 0, body);
    }

    private static String idFor(IdType type) {
        return switch (type) {
            case POST -> POST;
            case USER -> USER;
            case COMMENT_ID -> COMMENT;
            case SINGLETON -> Relation.FLAG;
            case OPAQUE -> "opaque";
        };
    }

    private static List<BackdatedWrite> samples() {
        return userData().map(RelationSchemaTest::sample).toList();
    }

    private static LwwRegister registerOf(BackdatedWrite write) {
        Stamp stamp = new Stamp(write.date(), ReplicaId.parse("eu/eu-1/a"));
        return CountingRule.tap(LwwRegister.NEVER, 1, write.kind(), write.body(), write.date(), stamp);
    }

    @ParameterizedTest
    @MethodSource("userData")
    void exportedLineImportsAsTheSameRegister(Relation relation) {
        BackdatedWrite write = sample(relation);
        Change change = Change.of("", 0, write.key(), registerOf(write), "");

        DumpLine line = DumpLine.of(
                        Change.decode(Change.encode(List.of(change))).get(0),
                        comment -> Optional.of(Subject.comments(POST)))
                .orElseThrow();

        assertThat(DumpLine.decode(DumpLine.encode(List.of(line))).get(0).toWrite())
                .isEqualTo(write);
    }

    @Test
    void auditOfAPostReadsEveryRelationOfThatPost() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node node = cluster.bootstrap("eu");
            BackdatedWrites.write(node.writes(), samples());

            String id = node.audits()
                    .start(new Audits.AuditRequest(List.of(POST), false))
                    .id();
            AuditReport report = await().until(
                            () -> node.audits().find(id).orElseThrow(),
                            found -> found.finishedAt().isPresent());

            assertThat(report.isClean()).as(report.toString()).isTrue();
            assertThat(report.shards().stream()
                            .mapToLong(AuditReport.AuditedShard::registers)
                            .sum())
                    .isEqualTo(userData()
                            .filter(relation ->
                                    relation.subject() == IdType.POST || relation.subject() == IdType.COMMENT_ID)
                            .count());
        }
    }

    @ParameterizedTest
    @EnumSource
    void erasureRemovesEveryRegisterThatNamesItsTargetAndRecoveryRestoresNone(ErasureKind kind) throws Exception {
        IdType erased = kind == ErasureKind.POST ? IdType.POST : IdType.USER;
        List<BackdatedWrite> all = samples();
        List<BackdatedWrite> doomed = all.stream()
                .filter(write -> isErasedWith(erased, write.key().subject().relation()))
                .toList();
        try (TestCluster cluster = new TestCluster(dir)) {
            Node node = cluster.bootstrap("eu");
            BackdatedWrites.write(node.writes(), all);
            assertThat(present(node, all)).hasSameSizeAs(all);

            node.erasures()
                    .erase(List.of(new Erasure(kind, idFor(erased))))
                    .toCompletableFuture()
                    .join();

            await().untilAsserted(() -> assertThat(present(node, doomed)).isEmpty());
            assertThat(present(node, all)).as("all other registers remain").hasSize(all.size() - doomed.size());
            var screen = new ErasureRecoveryFilter(node.reads(), storeOf(all)).forNextBatch();
            assertThat(doomed)
                    .filteredOn(write -> screen.apply(new LostWrites.LostWrite(write.key(), registerOf(write)))
                            .isPresent())
                    .extracting(write -> write.key().subject().relation())
                    // A pin or a queue entry holds no personal data, and readers skip it once the comment is deleted.
                    .allMatch(relation -> erased == IdType.USER
                            && relation.element() == IdType.COMMENT_ID
                            && relation.erasure() == Relation.ErasureRule.WITH_TEXT);
        }
    }

    private static boolean isErasedWith(IdType erased, Relation relation) {
        boolean namesComment = relation.subject() == IdType.COMMENT_ID || relation.element() == IdType.COMMENT_ID;
        return relation.subject() == erased
                || relation.element() == erased
                || (erased == IdType.POST ? namesComment : relation.erasure() == Relation.ErasureRule.WITH_TEXT);
    }

    private static List<RegisterKey> present(Node node, List<BackdatedWrite> writes) {
        return writes.stream()
                .map(BackdatedWrite::key)
                .filter(key ->
                        node.reads().registers(List.of(key)).get(0).register().present())
                .toList();
    }

    /** Returns a store like the quarantined one in which these writes were found. */
    private static NodeStore storeOf(List<BackdatedWrite> writes) {
        NodeStore store = MemoryNodeStore.create(1);
        CommitBuilder commit = CommitBuilder.of(store, 0);
        writes.forEach(write -> commit.put(write.key(), StoredRegister.of(registerOf(write), 1)));
        commit.commit();
        return store;
    }
}
