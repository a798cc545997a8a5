package dev.likewise.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.CommentReport;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Context;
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
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.node.feature.comments.CommentText;
import dev.likewise.node.feature.comments.HiddenWords;
import dev.likewise.node.feature.comments.PostPolicy;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.erasure.ErasureRecoveryFilter;
import dev.likewise.node.feature.erasure.Erasures;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.node.feature.transfer.DumpValues;
import dev.likewise.node.service.Ban;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.StoredRegister;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Takes one register of every relation through both exports, import, audit, erasure and recovery. The registers are derived
 * from the schema, so a new row is covered without a change here, unless its registers need a body.
 */
class RelationSchemaTest {
    private static final String POST = "the-post";
    private static final String USER = "the-user";
    private static final String OTHER = "another-user";
    private static final String COMMENT = CommentIds.generate(Instant.parse("2026-01-01T00:00:00Z"));
    private static final String REPLY = CommentIds.generate(Instant.parse("2026-01-01T00:00:00Z"));
    private static final ReplicaId REPLICA = ReplicaId.parse("eu/eu-1/a");
    private static final Comment TEXT =
            CommentText.comment(Comment.CommentStatus.VISIBLE, USER, "text", "").held(Comment.HoldReason.FILTER);
    private static final ReportedText REPORTED = new ReportedText(USER, "text");
    private static final Map<Relation, Body> BODIES = Map.of(
            Relation.COMMENT, TEXT.body(1),
            Relation.REPLY, TEXT.body(1),
            Relation.COMMENT_SETTINGS,
                    new PostPolicy(PostPolicy.WhoComments.OFF, true, PostPolicy.DeletedComments.HIDE).toBody(),
            Relation.HIDDEN_WORDS, HiddenWords.toBody(List.of("spam")),
            Relation.BAN, new Ban(Optional.of(Instant.parse("2100-01-01T00:00:00Z"))).toBody(),
            Relation.REPORT, new CommentReport("rude", 0).body(),
            Relation.REPORTED_TEXT, REPORTED.body(),
            Relation.VIEWERS, Body.of(Body.UNRANKED, new byte[] {1}));

    @TempDir
    Path dir;

    /** Omits derived relations, the cluster's own state, and erasure requests, which would erase the other samples. */
    private static Stream<Relation> userData() {
        // The node declares none of these, and two share a name.
        Stream<Relation> named = Stream.of(
                Relation.named("follow", IdType.USER),
                Relation.named("follows", IdType.USER),
                Relation.named("follows", IdType.POST),
                Relation.named("z".repeat(32), IdType.POST));
        return Stream.concat(Relation.all().stream(), named)
                .filter(relation -> relation != Relation.ERASURE && relation.erasure() != Relation.ErasureRule.DERIVED)
                .filter(relation -> !relation.isClusterLocal() || relation.erasure() != Relation.ErasureRule.RETAINED);
    }

    private static BackdatedWrite sample(Relation relation) {
        HybridTimestamp now = HybridTimestamp.ofMicros(System.currentTimeMillis() * 1_000 - 1_000);
        RegisterKey key = keyFor(relation);
        return switch (relation.payload()) {
            case NONE, STAMP -> new BackdatedWrite(key, 1, now);
            case KIND -> new BackdatedWrite(key, 1, now, 3, Body.NONE);
            case BODY ->
                new BackdatedWrite(
                        key,
                        1,
                        now,
                        relation.holdsComments() ? TEXT.status().kind() : 0,
                        Objects.requireNonNull(BODIES.get(relation), "BODIES needs a sample of " + relation.label()));
        };
    }

    private static RegisterKey keyFor(Relation relation) {
        if (relation == Relation.REPORTED_TEXT) {
            return REPORTED.key(POST, COMMENT);
        }
        if (relation == Relation.VIEWERS) {
            return RegisterKey.importedSketch(POST, BODIES.get(relation));
        }
        if (relation.subject() == IdType.POST_AND_COMMENT) {
            return new RegisterKey(
                    Subject.ofComment(relation, POST, COMMENT),
                    relation == Relation.REPLY ? REPLY : idFor(relation.element()));
        }
        boolean twice = relation.element() == relation.subject();
        String element = twice ? OTHER : idFor(relation.element());
        return new RegisterKey(new Subject(relation, idFor(relation.subject())), element);
    }

    private static String idFor(IdType type) {
        return switch (type) {
            case POST -> POST;
            case USER -> USER;
            case COMMENT_ID, POST_AND_COMMENT -> COMMENT;
            case SINGLETON -> Relation.FLAG;
            case OPAQUE -> "opaque";
        };
    }

    private static List<BackdatedWrite> samples() {
        return userData().map(RelationSchemaTest::sample).toList();
    }

    private static LwwRegister registerOf(BackdatedWrite write) {
        Stamp stamp = new Stamp(write.date(), REPLICA);
        return CountingRule.tap(LwwRegister.NEVER, 1, write.kind(), write.body(), write.date(), stamp);
    }

    @ParameterizedTest
    @MethodSource("userData")
    void exportedLineImportsAsTheSameRegister(Relation relation) {
        BackdatedWrite write = sample(relation);
        // The register was created and last changed at different times, of which the line must have the right one.
        long micros = write.date().micros();
        long created = switch (relation.payload()) {
            case NONE, KIND -> micros;
            case STAMP, BODY -> micros - 1;
        };
        Stamp changed = new Stamp(HybridTimestamp.ofMicros(created + 1), REPLICA);
        LwwRegister register = CountingRule.tap(
                LwwRegister.NEVER, 1, write.kind(), write.body(), HybridTimestamp.ofMicros(created), changed);
        RegisterChange change = DumpValues.change("", 0, write.key(), register, Context.NONE);

        DumpLine line = DumpLine.of(change).orElseThrow();

        assertThat(DumpLine.decode(DumpLine.encode(List.of(line))).get(0).toWrite())
                .isEqualTo(write);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void auditReadsEveryRelationInItsScope(boolean wholeStore) throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node node = cluster.bootstrap("eu");
            BackdatedWrites.write(node.writes(), samples());

            String id = node.audits()
                    .start(new Audits.Request(wholeStore ? List.of() : List.of(POST), false))
                    .id();
            AuditReport report = await().until(
                            () -> node.audits().find(id).orElseThrow(),
                            found -> found.finishedAt().isPresent());

            assertThat(report.isClean()).as(report.toString()).isTrue();
            assertThat(report.shards().stream()
                            .mapToLong(AuditReport.AuditedShard::registers)
                            .sum())
                    .isEqualTo(userData()
                            .filter(relation -> wholeStore
                                    || relation.subject() == IdType.POST
                                    || relation.subject() == IdType.POST_AND_COMMENT)
                            .count());
        }
    }

    @ParameterizedTest
    @EnumSource
    void erasureRemovesEveryRegisterThatNamesItsTargetAndRecoveryRestoresOnlyOthers(Erasure.Kind kind)
            throws Exception {
        IdType erased = kind == Erasure.Kind.POST ? IdType.POST : IdType.USER;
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
            List<BackdatedWrite> recovered = recovered(node, all);
            assertThat(all).filteredOn(write -> !doomed.contains(write)).isSubsetOf(recovered);
            assertThat(doomed)
                    .filteredOn(recovered::contains)
                    .extracting(write -> write.key().subject().relation())
                    // A pin holds no personal data, and readers skip it once the comment is deleted.
                    .allMatch(relation -> erased == IdType.USER
                            && relation.element() == IdType.COMMENT_ID
                            && relation.erasure() == Relation.ErasureRule.WITH_TEXT);
        }
    }

    @Test
    void exportOfAUserHasWhatErasureRemovesExceptOtherPeoplesRecords() throws Exception {
        List<BackdatedWrite> all = samples();
        try (TestCluster cluster = new TestCluster(dir)) {
            Node node = cluster.bootstrap("eu");
            BackdatedWrites.write(node.writes(), all);
            List<String> ofUser = exportedTypes(node, USER);
            List<String> ofOther = exportedTypes(node, OTHER);

            node.erasures()
                    .erase(List.of(new Erasure(Erasure.Kind.USER, USER)))
                    .toCompletableFuture()
                    .join();
            await().until(() -> node.erasures()
                            .status(List.of(new Erasure(Erasure.Kind.USER, USER)))
                            .toCompletableFuture()
                            .join()
                            .erasures()
                            .get(0)
                            .state()
                    == Erasures.ErasureState.REMOVED);
            List<BackdatedWrite> erased = new ArrayList<>(all);
            erased.removeIf(write -> {
                LwwRegister left =
                        node.reads().registers(List.of(write.key())).get(0).register();
                return left.present() && left.body().equals(write.body());
            });

            // The other user follows this one in undeclared, and therefore private, relations. A pin is the act of the
            // post's author, and a reported text that of a reporter.
            assertThat(ofOther).containsExactlyInAnyOrder("relation:follow", "relation:follows");
            assertThat(erased.stream()
                            .map(write -> write.key()
                                    .subject()
                                    .relation()
                                    .recordType()
                                    .orElseThrow()))
                    .containsExactlyInAnyOrderElementsOf(Stream.of(ofUser, ofOther, List.of("pin", "reported_text"))
                            .flatMap(List::stream)
                            .toList());
        }
    }

    private static List<String> exportedTypes(Node node, String user) throws Exception {
        HttpResponse<String> page = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(TestCells.adminUrl(node) + "/v1/admin/users:export"))
                                .header("Content-Type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofString("{\"user\":\"" + user + "\"}"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(page.body()).contains("\"next_cursor\":null");
        return new ObjectMapper().readTree(page.body()).required("records").findValuesAsText("type");
    }

    /** Their comment may have been lost with a disk, and another post may have one with the same id. */
    @Test
    void erasureOfAPostFindsRepliesWithoutTheirCommentAndSparesSimilarPosts() throws Exception {
        List<BackdatedWrite> doomed = samples().stream()
                .filter(write -> write.key().subject().isOfComment())
                .toList();
        List<BackdatedWrite> kept = Stream.of("the-pos", "the-post ", "the-post2")
                .flatMap(post -> doomed.stream()
                        .map(write -> new BackdatedWrite(
                                new RegisterKey(
                                        Subject.ofComment(write.key().subject().relation(), post, COMMENT),
                                        write.key().element()),
                                1,
                                write.date(),
                                write.kind(),
                                write.body())))
                .toList();
        List<BackdatedWrite> all = Stream.concat(doomed.stream(), kept.stream()).toList();
        try (TestCluster cluster = new TestCluster(dir)) {
            Node node = cluster.bootstrap("eu");
            BackdatedWrites.write(node.writes(), all);
            assertThat(present(node, doomed)).hasSize(4);

            node.erasures()
                    .erase(List.of(new Erasure(Erasure.Kind.POST, POST)))
                    .toCompletableFuture()
                    .join();

            await().untilAsserted(() -> assertThat(present(node, doomed)).isEmpty());
            assertThat(present(node, kept)).hasSameSizeAs(kept);
            assertThat(recovered(node, all)).isEqualTo(kept);
        }
    }

    @Test
    void recoveryOmitsALaterCopyOfAnErasedUsersText() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node node = cluster.bootstrap("eu");
            HybridTimestamp provenAt = Comment.timeIn(COMMENT).next();
            RegisterKey proof = Erasure.proofKey(new Erasure(Erasure.Kind.USER, USER).proof());
            BackdatedWrites.write(node.writes(), List.of(new BackdatedWrite(proof, 1, provenAt)));

            assertThat(recovered(node, List.of(sample(Relation.REPORTED_TEXT)))).isEmpty();
        }
    }

    /** The cluster may have completed the erasure without this store, and by a slower clock. */
    @Test
    void recoveryOmitsTheRepliesUnderAPostThatTheOldStoreWasErasing() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node node = cluster.bootstrap("eu");
            BackdatedWrite comment = sample(Relation.COMMENT);
            BackdatedWrite reply = sample(Relation.REPLY);
            Erasure erasure =
                    new Erasure(Erasure.Kind.POST, comment.key().subject().id());
            HybridTimestamp provenAt = HybridTimestamp.ofMicros(reply.date().micros() - 1_000_000);
            BackdatedWrites.write(
                    node.writes(), List.of(new BackdatedWrite(Erasure.proofKey(erasure.proof()), 1, provenAt)));
            BackdatedWrite request = new BackdatedWrite(erasure.requestKey(), 1, reply.date());

            assertThat(recovered(node, List.of(comment, reply))).contains(reply);
            assertThat(recovered(node, List.of(comment, reply, request))).doesNotContain(reply);
        }
    }

    private static List<BackdatedWrite> recovered(Node node, List<BackdatedWrite> lost) {
        var screen = new ErasureRecoveryFilter(node.reads(), storeOf(lost)).forNextBatch();
        return lost.stream()
                .filter(write -> screen.apply(
                                new LostWrites.LostWrite(write.key(), registerOf(write), LostWrites.Finding.NEWER))
                        .isPresent())
                .toList();
    }

    private static boolean isErasedWith(IdType erased, Relation relation) {
        boolean namesComment = relation.subject() == IdType.POST_AND_COMMENT || relation.element() == IdType.COMMENT_ID;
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
