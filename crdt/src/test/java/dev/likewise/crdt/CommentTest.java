package dev.likewise.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.CountingRule.Change;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The four changes of a comment, and who wins if two regions change one comment at once. */
class CommentTest {
    private static final ReplicaId EU = ReplicaId.parse("eu/n1/a");
    private static final ReplicaId US = ReplicaId.parse("us/n1/a");
    private static final HybridTimestamp MADE = HybridTimestamp.ofMicros(500);
    private static final Comment FIRST = new Comment(Status.VISIBLE, "ann", "first", "bob", 0);
    private static final Register ADDED = done(FIRST.add(MADE), Register.NEVER, 1, EU);
    private static final Register RESTRICTED =
            done(new Comment(Status.RESTRICTED, "ann", "first").add(MADE), Register.NEVER, 1, EU);

    private static Stamp at(long millis, ReplicaId replica) {
        return new Stamp(HybridTimestamp.ofMicros(1_000 * millis), replica);
    }

    private static Register done(Change change, Register old, long millis, ReplicaId replica) {
        Register made = change.apply(old, at(millis, replica)).orElseThrow();
        assertThat(made.winsOver(old)).as("a change wins over what it has seen").isTrue();
        return made;
    }

    private static Change edit(String text) {
        return Comment.edit("ann", text, Status.VISIBLE);
    }

    private static Change judge(Status status) {
        return Comment.judge(status, FIRST.version());
    }

    private static Change approve(String text) {
        return Comment.approve(Comment.versionOf(text));
    }

    private static void assertWins(Register winner, Register loser) {
        assertThat(Register.merge(winner, loser)).isEqualTo(winner);
        assertThat(Register.merge(loser, winner)).isEqualTo(winner);
    }

    @Test
    void aCommentBeginsAtTheTimeOfItsIdAndARetryChangesNothing() {
        assertThat(Comment.in(ADDED)).contains(FIRST);
        assertThat(ADDED.since()).isEqualTo(MADE);
        assertThat(FIRST.add(MADE).apply(ADDED, at(2, US))).isEmpty();
    }

    @Test
    void anIdFromTheFutureBeginsAtItsStamp() {
        Register added = done(FIRST.add(at(60, EU).time()), Register.NEVER, 1, EU);

        assertThat(added.since()).isEqualTo(added.stamp().time());
    }

    @Test
    void anEditKeepsAuthorMentionAndCredits() {
        Register edited = done(edit("second"), ADDED, 7, US);

        assertThat(Comment.in(edited)).contains(new Comment(Status.VISIBLE, "ann", "second", "bob", 7));
        assertThat(edited.credits()).isEqualTo(ADDED.credits());
        assertThat(edited.since()).isEqualTo(MADE);
    }

    @Test
    void onlyTheAuthorEditsAndDeletes() {
        assertThat(Comment.edit("eve", "mine", Status.VISIBLE).apply(ADDED, at(2, EU)))
                .isEmpty();
        assertThat(Comment.delete("eve").apply(ADDED, at(2, EU))).isEmpty();
    }

    @Test
    void anEditMayHideACommentAndNeverShowsOne() {
        Register hidden = done(Comment.edit("ann", "spam", Status.FILTERED), ADDED, 2, EU);

        assertThat(hidden.kind()).isEqualTo(Status.FILTERED.kind());
        assertThat(done(edit("nice"), hidden, 3, EU).kind()).isEqualTo(Status.FILTERED.kind());
        // A writer must not escape a verdict by an edit that earns a milder status.
        assertWins(
                done(judge(Status.FILTERED), ADDED, 4, US),
                done(Comment.edit("ann", "spam", Status.RESTRICTED), ADDED, 5, EU));
    }

    @Test
    void verdictsAndApprovalsApplyOnlyToTheVersionThatTheyName() {
        Register edited = done(Comment.edit("ann", "spam", Status.RESTRICTED), ADDED, 2, EU);

        for (Status status : Status.values()) {
            assertThat(judge(status).apply(edited, at(3, EU))).isEmpty();
        }
        assertThat(Comment.referToAuthor(FIRST.version()).apply(edited, at(3, EU)))
                .isEmpty();
        assertThat(approve("first").apply(edited, at(3, EU))).isEmpty();
        assertThat(done(approve("spam"), edited, 3, EU).kind()).isEqualTo(Status.VISIBLE.kind());
    }

    @Test
    void aVerdictThatIsConcurrentWithAnEditPublishesOnlyTheTextThatItJudged() {
        Register approved = done(judge(Status.VISIBLE), ADDED, 2, US);
        Register edited = done(Comment.edit("ann", "spam", Status.FILTERED), ADDED, 3, EU);

        assertThat(Comment.in(Register.merge(edited, approved))).contains(FIRST);
    }

    @Test
    void thePostsAuthorCannotApproveWhatAModeratorHasHidden() {
        for (Status status : List.of(Status.PENDING, Status.FILTERED, Status.RESTRICTED)) {
            Register hidden = done(judge(status), ADDED, 2, US);

            assertThat(approve("first").apply(hidden, at(3, US))).isEmpty();
            assertThat(approve("second").apply(done(edit("second"), hidden, 3, US), at(4, US)))
                    .isEmpty();
            assertThat(approve("first").apply(done(Comment.unmention("bob"), hidden, 3, US), at(4, US)))
                    .isEmpty();
        }
    }

    @Test
    void thePostsAuthorApprovesWhatAModeratorHasReferredOrNotSeen() {
        Register referred = done(Comment.referToAuthor(FIRST.version()), ADDED, 2, US);
        Register edited = done(
                Comment.edit("ann", "second", Status.RESTRICTED), done(judge(Status.VISIBLE), ADDED, 2, US), 3, US);

        assertThat(done(approve("first"), referred, 4, US).kind()).isEqualTo(Status.VISIBLE.kind());
        assertThat(done(approve("second"), edited, 4, US).kind()).isEqualTo(Status.VISIBLE.kind());
    }

    @Test
    void aVerdictWinsOverALaterApprovalInAnotherRegion() {
        assertWins(done(judge(Status.RESTRICTED), RESTRICTED, 2, US), done(approve("first"), RESTRICTED, 3, EU));
    }

    @Test
    void aVerdictFromASlowClockWinsOverAnyNumberOfApprovals() {
        Register referred = done(Comment.referToAuthor(FIRST.version()), RESTRICTED, 2, EU);
        Stamp justAfter = new Stamp(referred.stamp().time().next(), US);
        Register locked = judge(Status.RESTRICTED).apply(referred, justAfter).orElseThrow();

        Register approved = done(approve("first"), referred, 3, EU);
        Register edited = done(Comment.edit("ann", "second", Status.RESTRICTED), approved, 4, EU);

        assertWins(locked, approved);
        assertWins(locked, done(approve("second"), edited, 5, EU));
    }

    @Test
    void editsWithinOneMillisecondHaveDifferentTimes() {
        Register first = done(edit("second"), ADDED, 2, EU);
        Register second = edit("third")
                .apply(first, new Stamp(first.stamp().time().next(), EU))
                .orElseThrow();

        assertThat(Comment.in(second).orElseThrow().editedMillis())
                .isGreaterThan(Comment.in(first).orElseThrow().editedMillis());
    }

    @Test
    void aVerdictMovesTheCreditToItsStatus() {
        Register judged = done(judge(Status.PENDING), ADDED, 2, US);

        assertThat(Comment.in(judged)).contains(new Comment(Status.PENDING, "ann", "first", "bob", 0));
        assertThat(judged.credits()).hasToString("{eu/n1/a#1:+1, us/n1/a#1:-1, us/n1/a#2:+1}");
    }

    @Test
    void nothingChangesACommentThatIsDeletedOrRemovedOrUnknown() {
        Register deleted = done(Comment.delete("ann"), ADDED, 2, EU);
        Register removed = CountingRule.tap(ADDED, false, at(2, EU));

        assertThat(Comment.in(deleted)).contains(Comment.DELETED);
        assertThat(deleted.body().size()).isZero();
        assertThat(FIRST.add(MADE).apply(deleted, at(3, EU))).isEmpty();
        assertThat(FIRST.add(MADE).apply(removed, at(3, EU))).isEmpty();
        for (Register gone : List.of(deleted, removed, Register.NEVER)) {
            for (Change change :
                    List.of(edit("again"), judge(Status.VISIBLE), Comment.delete("ann"), Comment.delete(""))) {
                assertThat(change.apply(gone, at(3, EU))).isEmpty();
            }
        }
    }

    @Test
    void aDeletionWinsOverAVerdictOverAnEditOverARetryAlthoughEachIsEarlier() {
        List<Register> falling = List.of(
                done(Comment.delete("ann"), ADDED, 2, EU),
                done(judge(Status.FILTERED), ADDED, 3, US),
                done(edit("second"), ADDED, 4, EU),
                done(FIRST.add(MADE), Register.NEVER, 5, US));

        for (int i = 0; i < falling.size(); i++) {
            for (Register loser : falling.subList(i + 1, falling.size())) {
                assertWins(falling.get(i), loser);
            }
        }
    }

    @Test
    void theLaterVerdictWinsWhateverFollowsTheEarlierOne() {
        Register earlier = done(judge(Status.VISIBLE), done(judge(Status.PENDING), ADDED, 2, US), 3, US);

        assertWins(done(judge(Status.FILTERED), ADDED, 4, EU), done(edit("second"), earlier, 9, US));
    }

    @Test
    void theLaterEditWinsOverManyEarlierOnes() {
        Register twice = done(edit("third"), done(edit("second"), ADDED, 2, US), 3, US);

        assertWins(done(edit("last"), ADDED, 4, EU), twice);
    }

    @Test
    void aTombstoneWinsOverALaterVerdictAlsoWhenItIsSettled() {
        Register removed = CountingRule.tap(ADDED, false, at(2, US));
        Register settled = CountingRule.settle(removed, US);

        assertWins(removed, done(judge(Status.VISIBLE), ADDED, 9, EU));
        assertWins(settled, removed);
    }

    @Test
    void aVerdictAtTheEndOfTimeIsNotFinal() {
        Stamp last = new Stamp(new HybridTimestamp(Long.MAX_VALUE), US);

        assertWins(
                done(Comment.delete("ann"), ADDED, 2, EU),
                judge(Status.VISIBLE).apply(ADDED, last).orElseThrow());
    }

    @Test
    void theLongestCommentFitsABodyAndALongerOneIsRefusedBeforeTheStep() {
        String id = "x".repeat(Ids.MAX_BYTES);
        String text = "é".repeat(Comment.TEXT_BYTES_MAX / 2);
        Comment longest = new Comment(Status.VISIBLE, id, text, id, Long.MAX_VALUE);

        assertThat(Comment.in(done(longest.add(MADE), Register.NEVER, 1, EU))).contains(longest);
        assertThatIllegalArgumentException().isThrownBy(() -> new Comment(Status.VISIBLE, id, text + "!"));
        assertThatIllegalArgumentException().isThrownBy(() -> edit(text + "!"));
    }

    @Test
    void noTextForALogHasThePeoplesWords() {
        assertThat(FIRST + " " + ADDED + new Report("first", 0) + new ReportedText("ann", "first"))
                .doesNotContain("first", "ann", "bob");
    }
}
