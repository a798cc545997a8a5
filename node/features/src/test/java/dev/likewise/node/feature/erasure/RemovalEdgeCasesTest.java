package dev.likewise.node.feature.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CommentReport;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.feature.erasure.DataRemover.PassResult;
import dev.likewise.node.feature.erasure.ErasureRounds.PassContext;
import dev.likewise.node.service.Blocks;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.memory.MemoryNodeStore.MemoryFaults;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.ElementRowWrite;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** States of the store that the simulator produces rarely or never. */
class RemovalEdgeCasesTest {
    private static final Stamp STAMP = new Stamp(HybridTimestamp.ofMicros(1), ReplicaId.of("us", "us-1", "1"));
    private static final RegisterKey COMMENT = new RegisterKey(Subject.comments("p1"), "c");

    private final MemoryNodeStore store = MemoryNodeStore.create(1, MemoryFaults.NONE);
    private final List<RegisterKey> written = new ArrayList<>();

    private void put(RegisterKey key, RegisterMutator write) {
        StoredRegister stored =
                StoredRegister.of(write.apply(LwwRegister.NEVER, STAMP).orElseThrow(), 0);
        commit(List.of(new RegisterWrite(key, StoredRegister.NONE, stored)), List.of());
    }

    private void putStrayRow(ElementRow row) {
        commit(List.of(), List.of(new ElementRowWrite(row, true)));
    }

    private void commit(List<RegisterWrite> registers, List<ElementRowWrite> rows) {
        store.commit(
                List.of(new Commit(0, registers, Map.of(), List.of(), Map.of(), List.of(), rows, ShardState.EMPTY)));
    }

    private PassResult erase(Erasure.Kind kind, String id) {
        Erasure erasure = new Erasure(kind, id);
        RegisterScan scan = new RegisterScan(store, new ShardPlacement(1, 1), UserRange.ALL);
        return new DataRemover(scan, STAMP.time(), write -> written.add(write.key())).removeData(erasure);
    }

    /** Requests the erasure of a user. The writes are only recorded, so each round sees the same store. */
    private ErasureRounds eraseForRounds(String user, int count) {
        put(new Erasure(Erasure.Kind.USER, user).requestKey(), CountingRule.put(0, Body.NONE));
        ErasureRounds rounds = new ErasureRounds(store, new ShardPlacement(1, 1));
        for (int round = 0; round < count; round++) {
            rounds.pass(aloneAt(2), write -> written.add(write.key()));
            rounds.passIsDurable();
        }
        return rounds;
    }

    private static PassContext aloneAt(long wallMicros) {
        MemberTable members = MemberTable.EMPTY.with(STAMP.replica(), ClusterMember.UNKNOWN);
        ShardView view = new ShardView(
                0, VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ZERO, HybridTimestamp.ZERO, Map.of(), 0);
        return new PassContext(
                new Stability(STAMP.replica(), members, List.of(view), Set.of(), Map.of()),
                UserRange.ALL,
                false,
                wallMicros);
    }

    @ParameterizedTest
    @CsvSource({"POST, p1", "USER, ann"})
    void hiddenDataStaysHiddenUntilItHasHadTimeToGoEverywhere(Erasure.Kind kind, String id) {
        RegisterKey flag = kind == Erasure.Kind.POST ? RegisterKey.hideCount("p1") : Blocks.key("bob", "ann");
        RegisterKey like = RegisterKey.like("p1", "ann");
        List.of(flag, like, new Erasure(kind, id).requestKey())
                .forEach(key -> put(key, CountingRule.put(0, Body.NONE)));
        ErasureRounds rounds = new ErasureRounds(store, new ShardPlacement(1, 1));
        for (int round = 0; round < 4; round++) {
            rounds.pass(aloneAt(9_000_000), write -> written.add(write.key()));
            rounds.passIsDurable();
        }
        assertThat(written).containsOnly(like);

        // A node that starts over cannot know whether the other members have the removals.
        rounds = new ErasureRounds(store, new ShardPlacement(1, 1));
        rounds.pass(aloneAt(11_000_000), write -> written.add(write.key()));
        rounds.passIsDurable();
        assertThat(written).containsOnly(like);

        rounds.pass(aloneAt(11_000_000), write -> written.add(write.key()));
        assertThat(written).endsWith(like, flag);
    }

    @Test
    void reportedTextIsRemovedAlthoughAnotherUserHasACommentWithTheSameId() {
        ReportedText copy = new ReportedText("ann", "hello");
        put(COMMENT, Comment.DELETED.add(STAMP.time()));
        put(
                new RegisterKey(Subject.comments("p2"), "c"),
                new Comment(CommentStatus.VISIBLE, "bob", "hi").add(STAMP.time()));
        put(copy.key("p1", "c"), CountingRule.put(0, copy.body()));

        eraseForRounds("ann", 2);

        assertThat(written).containsExactly(copy.key("p1", "c"));
    }

    @Test
    void reportThatRacedWithTheDeletionIsRemovedARoundBeforeItsCopy() {
        ReportedText copy = new ReportedText("ann", "hello");
        RegisterKey report = new RegisterKey(Subject.reports("p1", "c"), "bob");
        put(COMMENT, Comment.DELETED.add(STAMP.time()));
        put(copy.key("p1", "c"), CountingRule.put(0, copy.body()));
        put(report, CountingRule.put(0, new CommentReport("says hello", 0).body()));

        ErasureRounds rounds = eraseForRounds("ann", 1);
        assertThat(written).containsExactly(report);

        rounds.pass(aloneAt(2), write -> written.add(write.key()));
        assertThat(written).endsWith(copy.key("p1", "c"));
    }

    @Test
    void copyStaysInThePassThatDeletesItsComment() {
        ReportedText copy = new ReportedText("ann", "hello");
        ErasureRounds rounds = eraseForRounds("ann", 1);
        put(COMMENT, new Comment(CommentStatus.VISIBLE, "ann", "hello").add(STAMP.time()));
        put(copy.key("p1", "c"), CountingRule.put(0, copy.body()));

        rounds.pass(aloneAt(2), write -> written.add(write.key()));

        assertThat(written).containsExactly(COMMENT);
    }

    /** A member can report a comment whose deletion, by someone else, this node had before the last round. */
    @Test
    void copyThatArrivesDuringTheLastRoundDelaysTheCompletion() {
        Erasure erasure = new Erasure(Erasure.Kind.USER, "ann");
        ReportedText copy = new ReportedText("ann", "hello");
        PassContext node = aloneAt(2);
        ErasureRounds rounds = new ErasureRounds(store, new ShardPlacement(1, 1));
        put(erasure.requestKey(), CountingRule.put(0, Body.NONE));
        for (int round = 0; round < 2; round++) {
            rounds.pass(node, write -> written.add(write.key()));
            rounds.passIsDurable();
        }
        assertThat(written).containsExactly(Erasure.proofKey(erasure.proof()));

        put(copy.key("p1", "c"), CountingRule.put(0, copy.body()));

        assertThat(rounds.pass(node, write -> written.add(write.key()))).isZero();
        assertThat(written).contains(copy.key("p1", "c")).doesNotContain(erasure.requestKey());
    }

    @Test
    void strayRowsOfTheElementIndexDoNotKeepAnErasureOpen() {
        put(COMMENT, Comment.DELETED.add(STAMP.time()));
        putStrayRow(ElementRow.of(RegisterKey.pin("p2", "c"), STAMP.time()));
        putStrayRow(ElementRow.of(Blocks.key("bob", "ann"), STAMP.time()));
        LwwRegister earlier = new Comment(CommentStatus.VISIBLE, "ann", "hi")
                .add(STAMP.time())
                .apply(LwwRegister.NEVER, STAMP)
                .orElseThrow();
        ElementRow.derivedFrom(COMMENT, earlier).forEach(this::putStrayRow);

        assertThat(erase(Erasure.Kind.USER, "ann")).isEqualTo(PassResult.CLEAN);
        assertThat(erase(Erasure.Kind.POST, "p2")).isEqualTo(PassResult.CLEAN);
        assertThat(written).isEmpty();
    }
}
