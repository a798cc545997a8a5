package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.Member;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a store has that was set aside, held against where its cluster is, and what becomes of it. */
class LostTapsTest {
    private static final ReplicaId B = TestReplica.id("b");

    private final TestReplica old = TestReplica.of("a");
    private final TestReplica fresh = TestReplica.of("z");
    private long millis;

    private Outcome step(Input... inputs) {
        millis++;
        return old.step(Steps.at(millis), inputs);
    }

    private static ShardState seeded(VersionVector applied, HybridTimestamp horizon) {
        return new ShardState(applied, VersionVector.EMPTY, horizon, HybridTimestamp.ZERO, Set.of());
    }

    private VersionVector at(ReplicaId origin, long seq) {
        return VersionVector.EMPTY.with(
                origin, Steps.log(old, origin).get((int) seq - 1).position());
    }

    private LostTaps unsent(VersionVector applied) {
        return unsent(applied, HybridTimestamp.ZERO);
    }

    private LostTaps unsent(VersionVector applied, HybridTimestamp horizon) {
        return new LostTaps(old.reader(), old.id, fresh.reader(), seeded(applied, horizon));
    }

    private static List<LostTaps.Tap> all(LostTaps unsent) {
        List<LostTaps.Tap> all = new ArrayList<>();
        for (Optional<List<LostTaps.Tap>> some = unsent.next(); some.isPresent(); some = unsent.next()) {
            all.addAll(some.get());
        }
        return all;
    }

    private static List<String> members(LostTaps unsent) {
        return all(unsent).stream().map(tap -> tap.key().member()).toList();
    }

    private void threeLikes() {
        for (String user : List.of("u", "v", "w")) {
            step(Steps.like("p", user));
        }
    }

    @Test
    void whatTheClusterLacksOfTheOwnLogIsUnsent() {
        threeLikes();

        assertThat(members(unsent(at(old.id, 1)))).containsExactly("v", "w");
        assertThat(members(unsent(at(old.id, 3)))).isEmpty();
        assertThat(members(unsent(VersionVector.EMPTY))).containsExactly("u", "v", "w");
    }

    @Test
    void onlyTheLastTapOfAPairStandsAndOnlyIfNothingHasReplacedIt() {
        threeLikes();
        step(Steps.unlike("p", "v"));

        List<LostTaps.Tap> taps = all(unsent(at(old.id, 1)));
        assertThat(taps).extracting(tap -> tap.key().member()).containsExactly("w", "v");
        assertThat(taps.get(1).present()).isFalse();
    }

    /** The cluster knows another second and third record; the first one its members were seen to have. */
    @Test
    void aForkedLogCountsButForWhatAllWereSeenToHave() {
        step(new Input.Members(MemberTable.EMPTY.with(B, Member.UNKNOWN)));
        step(Steps.like("p", "u"));
        step(Steps.like("p", "v"));
        step(Steps.like("p", "w"), new Input.Received(B, new Message.Ack(at(old.id, 1))));
        step(Steps.like("p", "x"));
        VersionVector other = VersionVector.EMPTY.with(old.id, new LogPosition(3, 99));
        VersionVector beyond = VersionVector.EMPTY.with(old.id, new LogPosition(9, 99));

        assertThat(members(unsent(other))).containsExactly("v", "w", "x");
        assertThat(members(unsent(beyond))).containsExactly("v", "w", "x");
    }

    @Test
    void whatAnotherWroteAndOnlyThisDiskHasIsUnsentToo() {
        TestReplica b = TestReplica.of("b");
        b.step(Steps.at(1), Steps.like("p", "u"));
        b.step(Steps.at(2), Steps.like("p", "v"));
        step(Steps.records(B, Steps.log(b, b.id)));

        assertThat(members(unsent(at(B, 1)))).containsExactly("v");
    }

    /** The new disk has more of that log, and no record that says whether it is the same one. */
    @Test
    void whatAnotherWroteOnABranchIsKnownByItsRegisters() {
        TestReplica b = TestReplica.of("b");
        b.step(Steps.at(1), Steps.like("p", "u"));
        List<StoredRecord> common = Steps.log(b, b.id);
        fresh.step(Steps.at(2), Steps.records(B, common));
        b.step(Steps.at(2), Steps.like("p", "branch"));
        step(Steps.records(B, Steps.log(b, b.id)));
        VersionVector further = VersionVector.EMPTY.with(B, new LogPosition(7, 7));

        assertThat(members(unsent(further))).containsExactly("branch");
        LostTaps late = unsent(further, all(unsent(further)).get(0).stamp().time());
        assertThat(members(late)).isEmpty();
        assertThat(late.unjudged()).containsExactly(new LostTaps.Unjudged(B, 1, 2));
    }

    /** Nobody can say what another's fork had in common with the log that the cluster knows. */
    @Test
    void ofAnothersForkWhatMayBeForgottenIsNotJudged() {
        TestReplica b = TestReplica.of("b");
        b.step(Steps.at(1), Steps.like("p", "u"));
        b.step(Steps.at(5), Steps.like("p", "v"));
        step(Steps.records(B, Steps.log(b, b.id)));
        VersionVector other = VersionVector.EMPTY.with(B, new LogPosition(2, 99));
        HybridTimestamp horizon = old.reader()
                .registers(List.of(RegisterKey.like("p", "u")))
                .get(0)
                .register()
                .stamp()
                .time();
        LostTaps unsent = unsent(other, horizon);

        assertThat(members(unsent)).containsExactly("v");
        assertThat(unsent.unjudged()).containsExactly(new LostTaps.Unjudged(B, 1, 1));
    }

    @Test
    void whatIsTrimmedIsKnownByItsRegisters() {
        threeLikes();
        old.draft().trim(old.id, 2).commit();
        LostTaps unsent = unsent(VersionVector.EMPTY);

        assertThat(members(unsent)).containsExactlyInAnyOrder("u", "v", "w").doesNotHaveDuplicates();
        assertThat(unsent.unjudged()).isEmpty();
    }

    /** What came after it may be purged. */
    @Test
    void whatIsTrimmedIsNotJudgedBelowTheHorizon() {
        threeLikes();
        HybridTimestamp ofSecond =
                all(unsent(VersionVector.EMPTY)).get(1).stamp().time();
        old.draft().trim(old.id, 1).commit();
        LostTaps unsent = unsent(VersionVector.EMPTY, ofSecond);

        assertThat(members(unsent)).as("v by its record").containsExactly("v", "w");
        assertThat(unsent.unjudged()).containsExactly(new LostTaps.Unjudged(old.id, 1, 1));
    }

    @Test
    void ofRegistersOnlyThoseCountWhoseOriginsRecordsAreTrimmed() {
        TestReplica b = TestReplica.of("b");
        b.step(Steps.at(1), Steps.like("p", "x"));
        step(Steps.records(B, Steps.log(b, b.id)));
        threeLikes();
        old.draft().trim(old.id, 2).commit();

        assertThat(members(unsent(at(B, 1)))).containsExactlyInAnyOrder("u", "v", "w");
    }

    // ---- taken again ----

    private static Stamp stamp(long micros, ReplicaId replica) {
        return new Stamp(HybridTimestamp.ofMicros(TestCluster.START_MICROS + micros), replica);
    }

    private static Input.Tap again(String user, boolean present, Stamp stamp) {
        return new Input.Tap(
                new LostTaps.Tap(RegisterKey.like("p", user), CountingRule.tap(Register.NEVER, present, stamp)));
    }

    private static TapResult result(Outcome outcome) {
        return outcome.replies().get(0).result();
    }

    @Test
    void aTapThatIsTakenAgainKeepsItsTime() {
        TestReplica renewed = TestReplica.of("c");
        Stamp taken = stamp(-5_000_000, old.id);
        TapResult result = result(renewed.step(Steps.at(1), again("u", true, taken)));

        assertThat(result.kind()).isEqualTo(TapResult.Kind.CHANGED);
        assertThat(result.register().stamp()).isEqualTo(new Stamp(taken.time(), renewed.id));
    }

    @Test
    void itIsSupersededByWhatIsNewerAndByItself() {
        TestReplica renewed = TestReplica.of("c");
        renewed.step(Steps.at(1), Steps.like("p", "u"));
        assertThat(result(renewed.step(Steps.at(2), again("u", false, stamp(-1_000, old.id))))
                        .kind())
                .isEqualTo(TapResult.Kind.SUPERSEDED);
        Stamp taken = stamp(5_000_000, old.id);
        assertThat(result(renewed.step(Steps.at(3), again("u", false, taken))).kind())
                .isEqualTo(TapResult.Kind.CHANGED);
        assertThat(result(renewed.step(Steps.at(4), again("u", false, taken))).kind())
                .isEqualTo(TapResult.Kind.SUPERSEDED);
    }

    /** The replica's own id is the smaller one: with the same time it would lose to what it replaces. */
    @Test
    void ofEqualTimesTheOneThatWasLaterStaysLater() {
        TestReplica renewed = TestReplica.of("a");
        Stamp first = stamp(1_000, TestReplica.id("b"));
        Stamp second = stamp(1_000, TestReplica.id("c"));
        renewed.step(Steps.at(1), again("u", true, first));
        TapResult result = result(renewed.step(Steps.at(2), again("u", false, second)));

        assertThat(result.kind()).isEqualTo(TapResult.Kind.CHANGED);
        assertThat(result.register().present()).isFalse();
    }

    private static final RegisterKey COMMENT = new RegisterKey(new Subject(Relation.COMMENT, "p"), "c");
    private static final Change ADD =
            new Comment(Status.PENDING, "ann", "first").add(stamp(0, B).time());

    private Register changed(Register before, Change change, long micros) {
        return change.apply(before, stamp(micros, old.id)).orElseThrow();
    }

    private TapResult takenAgain(Register lost) {
        return result(fresh.step(Steps.at(++millis), new Input.Tap(new LostTaps.Tap(COMMENT, lost))));
    }

    @Test
    void aCommentIsTakenAgainWithItsStatusTextAndTime() {
        Register lost = changed(Register.NEVER, ADD, 500);

        Register taken = takenAgain(lost).register();

        assertThat(Comment.in(taken)).isEqualTo(Comment.in(lost));
        assertThat(taken.since()).isEqualTo(lost.since());
        assertThat(taken.credits()).isEqualTo(Credits.of(fresh.id.forKind(Status.PENDING.kind()), 1));
        fresh.audit();
    }

    @Test
    void aLostDeletionWinsOverANewerEditAndALostEditLosesToAnOlderDeletion() {
        Register added = changed(Register.NEVER, ADD, 1);
        Change edit = Comment.edit("ann", "second", Status.VISIBLE);
        takenAgain(changed(added, edit, 900));

        assertThat(takenAgain(changed(added, Comment.delete("ann"), 100)).kind())
                .isEqualTo(TapResult.Kind.CHANGED);
        assertThat(takenAgain(changed(added, edit, 5_000)).kind()).isEqualTo(TapResult.Kind.SUPERSEDED);
        assertThat(Comment.in(fresh.register(COMMENT))).contains(Comment.DELETED);
    }

    @Test
    void aLostTombstoneOfACommentStaysFinalWhereTheCommentIsUnknown() {
        Register removed = CountingRule.tap(changed(Register.NEVER, ADD, 1), false, stamp(2, old.id));

        assertThat(takenAgain(removed).register().body()).isEqualTo(Body.ERASED);
    }

    /** The comment may have a purged tombstone. If it has none, it may still arrive, and must then be deleted. */
    @Test
    void ofACommentBelowTheHorizonOnlyTheDeletionIsTakenAgain() {
        fresh.draft()
                .state(state ->
                        state.withPurged(VersionVector.EMPTY, stamp(10, B).time()))
                .commit();
        fresh.restart();
        Register added = changed(Register.NEVER, ADD, 500);

        assertThat(takenAgain(added).kind()).isEqualTo(TapResult.Kind.SUPERSEDED);
        assertThat(takenAgain(changed(added, Comment.delete("ann"), 600)).kind())
                .isEqualTo(TapResult.Kind.CHANGED);
    }

    @Test
    void ofRegistersADeletionCountsAlthoughTheNewStoreHasALaterStamp() {
        step(Steps.change(COMMENT, ADD), Steps.change(COMMENT, Comment.delete("ann")));
        old.draft().trim(old.id, 1).commit();
        fresh.step(Steps.at(100), Steps.change(COMMENT, ADD));

        assertThat(members(unsent(VersionVector.EMPTY))).containsExactly("c");
    }
}
