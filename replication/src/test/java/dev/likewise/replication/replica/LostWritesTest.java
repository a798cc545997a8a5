package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.LostWrites.Finding;
import dev.likewise.replication.replica.LostWrites.LostWrite;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.CommitBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares a quarantined store with the cluster's state, and reapplies the lost writes. */
class LostWritesTest {
    private static final ReplicaId B = TestReplica.id("b");

    private final TestReplica old = TestReplica.of("a");
    private final TestReplica fresh = TestReplica.of("z");
    private long millis;

    private StepOutcome step(Input... inputs) {
        millis++;
        return old.step(Steps.at(millis), inputs);
    }

    private LostWrites lost() {
        return new LostWrites(old.reader(), fresh.reader(), key -> false);
    }

    /** Returns the element and the finding of each lost write. */
    private static List<String> findings(LostWrites lost) {
        List<String> all = new ArrayList<>();
        for (Optional<List<LostWrite>> some = lost.next(); some.isPresent(); some = lost.next()) {
            some.get().forEach(write -> all.add(write.key().element() + " " + write.finding()));
        }
        return all;
    }

    private void threeLikes() {
        for (String user : List.of("u", "v", "w")) {
            step(Steps.like("p", user));
        }
    }

    /** Delivers the first deltas of the old replica to the cluster. */
    private void replicate(int deltas) {
        fresh.step(
                Steps.at(++millis), Steps.deltas(old.id, Steps.log(old, old.id).subList(0, deltas)));
    }

    /** Moves the cluster's horizon past all writes so far, and deletes registers as an unlike and its purge would. */
    private void purge(String... users) {
        CommitBuilder purge = fresh.draft();
        for (String user : users) {
            purge.erase(RegisterKey.like("p", user));
        }
        HybridTimestamp horizon = stamp(1_000 * ++millis, B).time();
        purge.state(state -> state.withPurged(VersionVector.EMPTY, horizon)).commit();
        fresh.restart();
    }

    @Test
    void findsWritesThatTheClusterLacks() {
        threeLikes();
        assertThat(findings(lost())).containsExactly("u NEWER", "v NEWER", "w NEWER");
        replicate(1);
        assertThat(findings(lost())).containsExactly("v NEWER", "w NEWER");
        replicate(3);
        assertThat(findings(lost())).isEmpty();
    }

    @Test
    void findsWritesOfOtherOriginsWhateverTheLogsContain() {
        TestReplica b = TestReplica.of("b");
        b.step(Steps.at(1), Steps.like("p", "branch"));
        step(Steps.deltas(B, Steps.log(b, B)));
        old.draft().trim(B, 1).commit();
        fresh.draft().applied(B, new LogPosition(7, 7)).commit();

        assertThat(findings(lost())).containsExactly("branch NEWER");
    }

    @Test
    void comparesMoreRegistersThanFitIntoOneBatch() {
        step(IntStream.range(0, 2_000).mapToObj(i -> Steps.like("p", "u" + i)).toArray(Input[]::new));

        assertThat(findings(lost())).hasSize(2_000).doesNotHaveDuplicates();
    }

    /** The newer register may only be the tombstone of a split, in which case another cell needs the write. */
    @Test
    void writeThatTheClusterHasReplacedIsFoundOnlyIfUnreplicated() {
        threeLikes();
        replicate(1);
        fresh.step(Steps.at(++millis), Steps.unlike("p", "u"), Steps.unlike("p", "v"));

        assertThat(findings(lost())).containsExactly("w NEWER", "v UNREPLICATED");
    }

    /** The stores swap roles, so that the original has the greater replica id and wins against its copy. */
    @Test
    void recognizesWritesThatAreAlreadyRecovered() {
        fresh.step(Steps.at(1), Steps.like("p", "u"));
        LostWrite write = new LostWrites(fresh.reader(), old.reader(), key -> false)
                .next()
                .orElseThrow()
                .get(0);
        step(new Input.LocalWrite(write));

        assertThat(findings(new LostWrites(fresh.reader(), old.reader(), key -> false)))
                .containsExactly("u RECOVERED");
    }

    @Test
    void oldLikeThatTheClusterLacksIsInconclusiveAndUnreplicatedOnlyIfNeverReceived() {
        threeLikes();
        replicate(2);
        purge("v");
        step(Steps.like("p", "x"));
        LostWrites lost = lost();

        assertThat(findings(lost)).containsExactly("v INCONCLUSIVE", "w INCONCLUSIVE", "x NEWER", "w UNREPLICATED");
        assertThat(lost.unverified(true)).isEmpty();
    }

    @Test
    void oldUnlikeIsFoundUnlessTheClusterHasReceivedAndPurgedIt() {
        threeLikes();
        step(Steps.unlike("p", "u"));
        step(Steps.unlike("p", "v"));
        step(Steps.like("p", "x"));
        step(Steps.unlike("p", "x"));
        replicate(4);
        purge("u");

        assertThat(findings(lost())).containsExactly("v NEWER", "x UNREPLICATED");
    }

    @Test
    void trimmedDeltasAreUnverifiedOnlyIfTheirOriginHasInconclusiveWrites() {
        threeLikes();
        replicate(1);
        old.draft().trim(old.id, 2).commit();
        LostWrites conclusive = lost();
        assertThat(findings(conclusive)).hasSize(2);
        assertThat(conclusive.unverified(true)).isEmpty();

        purge();
        LostWrites lost = lost();
        assertThat(findings(lost)).containsExactly("v INCONCLUSIVE", "w INCONCLUSIVE", "w UNREPLICATED");
        assertThat(lost.unverified(true)).containsExactly(new LostWrites.UnverifiedRange(old.id, 2, 2));
    }

    @Test
    void removalsAreLostOnlyIfPurgedTrimmedAndNeverReceived() {
        threeLikes();
        step(Steps.unlike("p", "u"));
        replicate(3);
        assertThat(hasLostRemovals()).isFalse();

        VersionVector applied = old.reader().state().applied();
        old.draft()
                .erase(RegisterKey.like("p", "u"))
                .state(state ->
                        state.withPurged(applied, stamp(1_000 * ++millis, B).time()))
                .commit();
        assertThat(hasLostRemovals()).as("the log has the unlike").isFalse();

        old.draft().trim(old.id, 4).commit();
        assertThat(hasLostRemovals()).isTrue();
        LostWrites unrelated = new LostWrites(old.reader(), TestReplica.of("y").reader(), key -> false);
        assertThat(unrelated.hasLostRemovals()).as("it never had the like").isFalse();

        fresh.draft().applied(old.id, applied.asMap().get(old.id)).commit();
        assertThat(hasLostRemovals()).isFalse();
    }

    private boolean hasLostRemovals() {
        LostWrites lost = lost();
        findings(lost);
        return lost.hasLostRemovals();
    }

    @Test
    void writesOfAnotherClusterAreUnreplicatedAlthoughItsLogIsTrimmed() {
        threeLikes();
        old.draft().trim(old.id, 2).commit();
        purge();

        assertThat(findings(lost())).contains("u UNREPLICATED", "v UNREPLICATED", "w UNREPLICATED");
    }

    @Test
    void lostRegisterIsTakenFromItsDeltaUnlessItMayHaveBeenPurged() {
        threeLikes();
        old.draft().erase(RegisterKey.like("p", "u")).commit();
        assertThat(findings(lost())).containsExactly("v NEWER", "w NEWER", "u NEWER");

        old.draft()
                .state(state -> state.withPurged(
                        VersionVector.EMPTY, stamp(1_000_000, B).time()))
                .commit();
        assertThat(findings(lost())).containsExactly("v NEWER", "w NEWER");
    }

    @Test
    void tombstonesComeLast() {
        threeLikes();
        step(Steps.unlike("p", "u"));

        assertThat(findings(lost())).containsExactly("v NEWER", "w NEWER", "u NEWER");
    }

    // ---- reapplying ----

    private static Stamp stamp(long micros, ReplicaId replica) {
        return new Stamp(HybridTimestamp.ofMicros(TestCluster.START_MICROS + micros), replica);
    }

    private static Input.LocalWrite again(String user, boolean present, Stamp stamp) {
        return new Input.LocalWrite(new LostWrite(
                RegisterKey.like("p", user), CountingRule.tap(LwwRegister.NEVER, present, stamp), Finding.NEWER));
    }

    private static WriteResult result(StepOutcome outcome) {
        return outcome.replies().get(0).result();
    }

    @Test
    void reappliedTapKeepsItsTime() {
        TestReplica renewed = TestReplica.of("c");
        Stamp taken = stamp(-5_000_000, old.id);
        WriteResult result = result(renewed.step(Steps.at(1), again("u", true, taken)));

        assertThat(result.kind()).isEqualTo(WriteResult.Kind.CHANGED);
        assertThat(result.register().stamp()).isEqualTo(new Stamp(taken.time(), renewed.id));
    }

    @Test
    void reappliedTapIsSupersededByNewerWritesAndByItself() {
        TestReplica renewed = TestReplica.of("c");
        renewed.step(Steps.at(1), Steps.like("p", "u"));
        assertThat(result(renewed.step(Steps.at(2), again("u", false, stamp(-1_000, old.id))))
                        .kind())
                .isEqualTo(WriteResult.Kind.SUPERSEDED);
        Stamp taken = stamp(5_000_000, old.id);
        assertThat(result(renewed.step(Steps.at(3), again("u", false, taken))).kind())
                .isEqualTo(WriteResult.Kind.CHANGED);
        assertThat(result(renewed.step(Steps.at(4), again("u", false, taken))).kind())
                .isEqualTo(WriteResult.Kind.SUPERSEDED);
    }

    /** The tombstone may be purged between the search and the step, so the replica decides again. */
    @Test
    void likeBelowTheHorizonIsWithheldAndUnlikeMovesAboveIt() {
        purge();
        Input.LocalWrite like = again("u", true, stamp(0, old.id));
        Input.LocalWrite unlike = again("v", false, stamp(0, old.id));
        fresh.step(Steps.at(5), Steps.unlike("p", "w"));
        Input.LocalWrite superseded = again("w", true, stamp(0, old.id));

        assertThat(fresh.step(Steps.at(6), like, unlike, superseded).replies())
                .extracting(reply -> reply.write().recovered().orElseThrow().isWithheld(reply.result()))
                .containsExactly(true, false, false);
        assertThat(fresh.register(like.key()).isNever()).isTrue();
        assertThat(fresh.register(unlike.key()).stamp().time())
                .isEqualTo(fresh.view().horizon().next());
    }

    @Test
    void erasureRequestsAndSketchesAreNeverWithheld() {
        purge();
        for (Relation relation : List.of(Relation.ERASURE, Relation.VIEWERS)) {
            RegisterKey key = new RegisterKey(new Subject(relation, "s"), "e");
            LwwRegister lost = CountingRule.tap(LwwRegister.NEVER, true, stamp(0, old.id));
            fresh.step(Steps.at(++millis), new Input.LocalWrite(new LostWrite(key, lost, Finding.INCONCLUSIVE)));

            assertThat(fresh.register(key).present()).as(relation.toString()).isTrue();
        }
    }

    @Test
    void tapBelowTheHorizonKeepsItsTimeIfItReplacesARegister() {
        fresh.step(Steps.at(++millis), Steps.like("p", "u"));
        Stamp unliked = stamp(1_000 * ++millis, old.id);
        purge();

        WriteResult result = result(fresh.step(Steps.at(9), again("u", false, unliked)));

        assertThat(result.kind()).isEqualTo(WriteResult.Kind.CHANGED);
        assertThat(result.register().stamp().time()).isEqualTo(unliked.time());
    }

    /** The replica's own id is the smaller one: with the same time it would lose to what it replaces. */
    @Test
    void reappliedTapKeepsItsOrderAtEqualTimes() {
        TestReplica renewed = TestReplica.of("a");
        Stamp first = stamp(1_000, TestReplica.id("b"));
        Stamp second = stamp(1_000, TestReplica.id("c"));
        renewed.step(Steps.at(1), again("u", true, first));
        WriteResult result = result(renewed.step(Steps.at(2), again("u", false, second)));

        assertThat(result.kind()).isEqualTo(WriteResult.Kind.CHANGED);
        assertThat(result.register().present()).isFalse();
    }

    private static final RegisterKey COMMENT = new RegisterKey(new Subject(Relation.COMMENT, "p"), "c");
    private static final RegisterMutator ADD =
            new Comment(CommentStatus.PENDING, "ann", "first").add(stamp(0, B).time());

    private LwwRegister changed(LwwRegister before, RegisterMutator change, long micros) {
        return change.apply(before, stamp(micros, old.id)).orElseThrow();
    }

    private WriteResult takenAgain(LwwRegister lost) {
        return result(
                fresh.step(Steps.at(++millis), new Input.LocalWrite(new LostWrite(COMMENT, lost, Finding.NEWER))));
    }

    @Test
    void reappliedCommentKeepsStatusTextAndTime() {
        LwwRegister lost = changed(LwwRegister.NEVER, ADD, 500);

        LwwRegister taken = takenAgain(lost).register();

        assertThat(Comment.in(taken)).isEqualTo(Comment.in(lost));
        assertThat(taken.since()).isEqualTo(lost.since());
        assertThat(taken.credits()).isEqualTo(Credits.of(fresh.id.forKind(CommentStatus.PENDING.kind()), 1));
        fresh.audit();
    }

    @Test
    void aLostDeletionWinsOverANewerEditAndALostEditLosesToAnOlderDeletion() {
        LwwRegister added = changed(LwwRegister.NEVER, ADD, 1);
        RegisterMutator edit = new Comment(CommentStatus.VISIBLE, "ann", "second").edit();
        takenAgain(changed(added, edit, 900));

        assertThat(takenAgain(changed(added, Comment.delete(), 100)).kind()).isEqualTo(WriteResult.Kind.CHANGED);
        assertThat(takenAgain(changed(added, edit, 5_000)).kind()).isEqualTo(WriteResult.Kind.SUPERSEDED);
        assertThat(Comment.in(fresh.register(COMMENT))).contains(Comment.DELETED);
    }

    /** With a later time, it would win against a removal that followed it and has not arrived yet. */
    @Test
    void writeThatWinsByRankKeepsItsOlderTime() {
        LwwRegister added = changed(LwwRegister.NEVER, ADD, 1);
        takenAgain(changed(added, new Comment(CommentStatus.VISIBLE, "ann", "second").edit(), 900));
        LwwRegister deleted = changed(added, Comment.delete(), 100);

        assertThat(takenAgain(deleted).register().stamp())
                .isEqualTo(new Stamp(deleted.stamp().time(), fresh.id));
        fresh.audit();
    }

    @Test
    void aLostTombstoneOfACommentStaysFinalWhereTheCommentIsUnknown() {
        LwwRegister removed = CountingRule.tap(changed(LwwRegister.NEVER, ADD, 1), false, stamp(2, old.id));

        assertThat(takenAgain(removed).register().body()).isEqualTo(Body.ERASED);
    }

    /** The comment may have a purged tombstone. If it has none, it may still arrive, and must then be deleted. */
    @Test
    void onlyADeletionIsReappliedBelowTheHorizon() {
        fresh.draft()
                .state(state ->
                        state.withPurged(VersionVector.EMPTY, stamp(10, B).time()))
                .commit();
        fresh.restart();
        LwwRegister added = changed(LwwRegister.NEVER, ADD, 500);

        assertThat(takenAgain(added).kind()).isEqualTo(WriteResult.Kind.SUPERSEDED);
        assertThat(takenAgain(changed(added, Comment.delete(), 600)).kind()).isEqualTo(WriteResult.Kind.CHANGED);
    }

    @Test
    void deletionBelowTheHorizonIsFoundAlthoughItsDeltaIsTrimmed() {
        step(Steps.change(COMMENT, ADD), Steps.change(COMMENT, Comment.delete()));
        purge();
        assertThat(findings(lost())).contains("c UNREPLICATED");

        old.draft().trim(old.id, 1).commit();

        assertThat(findings(lost())).containsExactly("c INCONCLUSIVE", "c UNREPLICATED");
    }

    @Test
    void deletionIsRecoveredDespiteALaterStamp() {
        step(Steps.change(COMMENT, ADD), Steps.change(COMMENT, Comment.delete()));
        old.draft().trim(old.id, 1).commit();
        fresh.step(Steps.at(100), Steps.change(COMMENT, ADD));

        assertThat(findings(lost())).containsExactly("c NEWER");
    }
}
