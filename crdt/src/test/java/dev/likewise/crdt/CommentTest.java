package dev.likewise.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The four operations on a comment, and which one wins if two regions change a comment concurrently. */
class CommentTest {
    private static final ReplicaId EU = ReplicaId.parse("eu/n1/a");
    private static final ReplicaId US = ReplicaId.parse("us/n1/a");
    private static final HybridTimestamp MADE = HybridTimestamp.ofMicros(500);
    private static final Comment FIRST = new Comment(CommentStatus.VISIBLE, "ann", "first", "bob", 0);
    private static final LwwRegister ADDED = done(FIRST.add(MADE), LwwRegister.NEVER, 1, EU);
    private static final LwwRegister RESTRICTED =
            done(new Comment(CommentStatus.RESTRICTED, "ann", "first").add(MADE), LwwRegister.NEVER, 1, EU);

    private static Stamp at(long millis, ReplicaId replica) {
        return new Stamp(HybridTimestamp.ofMicros(1_000 * millis), replica);
    }

    private static LwwRegister done(RegisterMutator change, LwwRegister old, long millis, ReplicaId replica) {
        LwwRegister made = change.apply(old, at(millis, replica)).orElseThrow();
        assertThat(made.winsOver(old)).as("a change wins over what it has seen").isTrue();
        return made;
    }

    private static RegisterMutator edit(String text) {
        return new Comment(CommentStatus.VISIBLE, "ann", text).edit();
    }

    private static RegisterMutator moderate(CommentStatus status) {
        return Comment.moderate(status, FIRST.version());
    }

    private static RegisterMutator approve(String text) {
        return Comment.approve(Comment.versionOf(text));
    }

    private static void assertWins(LwwRegister winner, LwwRegister loser) {
        assertThat(LwwRegister.merge(winner, loser)).isEqualTo(winner);
        assertThat(LwwRegister.merge(loser, winner)).isEqualTo(winner);
    }

    @Test
    void aCommentBeginsAtTheTimeOfItsIdAndARetryChangesNothing() {
        assertThat(Comment.in(ADDED)).contains(FIRST);
        assertThat(ADDED.since()).isEqualTo(MADE);
        assertThat(FIRST.add(MADE).apply(ADDED, at(2, US))).isEmpty();
    }

    @Test
    void anIdFromTheFutureBeginsAtItsStamp() {
        LwwRegister added = done(FIRST.add(at(60, EU).time()), LwwRegister.NEVER, 1, EU);

        assertThat(added.since()).isEqualTo(added.stamp().time());
    }

    @Test
    void anEditKeepsAuthorParentAndCredits() {
        LwwRegister edited = done(edit("second"), ADDED, 7, US);

        assertThat(Comment.in(edited)).contains(new Comment(CommentStatus.VISIBLE, "ann", "second", "bob", 7));
        assertThat(edited.credits()).isEqualTo(ADDED.credits());
        assertThat(edited.since()).isEqualTo(MADE);
    }

    @Test
    void onlyTheAuthorEdits() {
        assertThat(new Comment(CommentStatus.VISIBLE, "eve", "mine").edit().apply(ADDED, at(2, EU)))
                .isEmpty();
    }

    @Test
    void anEditMayHideACommentAndNeverShowsOne() {
        LwwRegister hidden = done(new Comment(CommentStatus.FILTERED, "ann", "spam").edit(), ADDED, 2, EU);

        assertThat(hidden.kind()).isEqualTo(CommentStatus.FILTERED.kind());
        assertThat(done(edit("nice"), hidden, 3, EU).kind()).isEqualTo(CommentStatus.FILTERED.kind());
        // A writer must not escape a verdict by an edit that earns a milder status.
        assertWins(
                done(moderate(CommentStatus.FILTERED), ADDED, 4, US),
                done(new Comment(CommentStatus.RESTRICTED, "ann", "spam").edit(), ADDED, 5, EU));
    }

    @Test
    void verdictsAndApprovalsApplyOnlyToTheVersionThatTheyName() {
        LwwRegister edited = done(new Comment(CommentStatus.RESTRICTED, "ann", "spam").edit(), ADDED, 2, EU);

        for (CommentStatus status : CommentStatus.values()) {
            assertThat(moderate(status).apply(edited, at(3, EU))).isEmpty();
        }
        assertThat(Comment.moderate(CommentStatus.RESTRICTED, false, FIRST.version())
                        .apply(edited, at(3, EU)))
                .isEmpty();
        assertThat(approve("first").apply(edited, at(3, EU))).isEmpty();
        assertThat(done(approve("spam"), edited, 3, EU).kind()).isEqualTo(CommentStatus.VISIBLE.kind());
    }

    @Test
    void verdictConcurrentWithAnEditPublishesOnlyTheReviewedText() {
        LwwRegister approved = done(moderate(CommentStatus.VISIBLE), ADDED, 2, US);
        LwwRegister edited = done(new Comment(CommentStatus.FILTERED, "ann", "spam").edit(), ADDED, 3, EU);

        assertThat(Comment.in(LwwRegister.merge(edited, approved))).contains(FIRST);
    }

    @Test
    void thePostsAuthorCannotApproveWhatAModeratorHasHidden() {
        for (CommentStatus status : List.of(CommentStatus.PENDING, CommentStatus.FILTERED, CommentStatus.RESTRICTED)) {
            LwwRegister hidden = done(moderate(status), ADDED, 2, US);

            assertThat(approve("first").apply(hidden, at(3, US))).isEmpty();
            assertThat(approve("second").apply(done(edit("second"), hidden, 3, US), at(4, US)))
                    .isEmpty();
        }
    }

    @Test
    void thePostsAuthorApprovesWhatAModeratorHasReferredOrNotSeen() {
        LwwRegister referred = done(Comment.moderate(CommentStatus.RESTRICTED, false, FIRST.version()), ADDED, 2, US);
        LwwRegister edited = done(
                new Comment(CommentStatus.RESTRICTED, "ann", "second").edit(),
                done(moderate(CommentStatus.VISIBLE), ADDED, 2, US),
                3,
                US);

        assertThat(done(approve("first"), referred, 4, US).kind()).isEqualTo(CommentStatus.VISIBLE.kind());
        assertThat(done(approve("second"), edited, 4, US).kind()).isEqualTo(CommentStatus.VISIBLE.kind());
    }

    @Test
    void aVerdictWinsOverALaterApprovalInAnotherRegion() {
        assertWins(
                done(moderate(CommentStatus.RESTRICTED), RESTRICTED, 2, US), done(approve("first"), RESTRICTED, 3, EU));
    }

    @Test
    void aVerdictFromASlowClockWinsOverAnyNumberOfApprovals() {
        LwwRegister referred =
                done(Comment.moderate(CommentStatus.RESTRICTED, false, FIRST.version()), RESTRICTED, 2, EU);
        Stamp justAfter = new Stamp(referred.stamp().time().next(), US);
        LwwRegister locked =
                moderate(CommentStatus.RESTRICTED).apply(referred, justAfter).orElseThrow();

        LwwRegister approved = done(approve("first"), referred, 3, EU);
        LwwRegister edited = done(new Comment(CommentStatus.RESTRICTED, "ann", "second").edit(), approved, 4, EU);

        assertWins(locked, approved);
        assertWins(locked, done(approve("second"), edited, 5, EU));
    }

    @Test
    void editsWithinOneMillisecondHaveDifferentTimes() {
        LwwRegister first = done(edit("second"), ADDED, 2, EU);
        LwwRegister second = edit("third")
                .apply(first, new Stamp(first.stamp().time().next(), EU))
                .orElseThrow();

        assertThat(Comment.in(second).orElseThrow().editedMillis())
                .isGreaterThan(Comment.in(first).orElseThrow().editedMillis());
    }

    @Test
    void aVerdictMovesTheCreditToItsStatus() {
        LwwRegister moderated = done(moderate(CommentStatus.PENDING), ADDED, 2, US);

        assertThat(Comment.in(moderated)).contains(new Comment(CommentStatus.PENDING, "ann", "first", "bob", 0));
        assertThat(moderated.credits()).hasToString("{eu/n1/a#1:+1, us/n1/a#1:-1, us/n1/a#2:+1}");
    }

    @Test
    void nothingChangesACommentThatIsDeletedOrRemovedOrUnknown() {
        LwwRegister deleted = done(Comment.delete(), ADDED, 2, EU);
        LwwRegister removed = CountingRule.tap(ADDED, false, at(2, EU));

        assertThat(Comment.in(deleted)).contains(Comment.DELETED);
        assertThat(deleted.body().size()).isZero();
        assertThat(FIRST.add(MADE).apply(deleted, at(3, EU))).isEmpty();
        assertThat(FIRST.add(MADE).apply(removed, at(3, EU))).isEmpty();
        for (LwwRegister gone : List.of(deleted, removed, LwwRegister.NEVER)) {
            for (RegisterMutator change : List.of(edit("again"), moderate(CommentStatus.VISIBLE), Comment.delete())) {
                assertThat(change.apply(gone, at(3, EU))).isEmpty();
            }
        }
    }

    @Test
    void rankOrderIsDeletionVerdictEditRetryRegardlessOfStamps() {
        List<LwwRegister> falling = List.of(
                done(Comment.delete(), ADDED, 2, EU),
                done(moderate(CommentStatus.FILTERED), ADDED, 3, US),
                done(edit("second"), ADDED, 4, EU),
                done(FIRST.add(MADE), LwwRegister.NEVER, 5, US));

        for (int i = 0; i < falling.size(); i++) {
            for (LwwRegister loser : falling.subList(i + 1, falling.size())) {
                assertWins(falling.get(i), loser);
            }
        }
    }

    @Test
    void theLaterVerdictWinsWhateverFollowsTheEarlierOne() {
        LwwRegister earlier =
                done(moderate(CommentStatus.VISIBLE), done(moderate(CommentStatus.PENDING), ADDED, 2, US), 3, US);

        assertWins(done(moderate(CommentStatus.FILTERED), ADDED, 4, EU), done(edit("second"), earlier, 9, US));
    }

    @Test
    void theLaterEditWinsOverManyEarlierOnes() {
        LwwRegister twice = done(edit("third"), done(edit("second"), ADDED, 2, US), 3, US);

        assertWins(done(edit("last"), ADDED, 4, EU), twice);
    }

    @Test
    void aTombstoneWinsOverALaterVerdictAlsoWhenItIsSettled() {
        LwwRegister removed = CountingRule.tap(ADDED, false, at(2, US));
        LwwRegister settled = CountingRule.settle(removed, US);

        assertWins(removed, done(moderate(CommentStatus.VISIBLE), ADDED, 9, EU));
        assertWins(settled, removed);
    }

    @Test
    void verdictAtMaximumTimestampIsNotFinal() {
        Stamp last = new Stamp(new HybridTimestamp(Long.MAX_VALUE), US);

        assertWins(
                done(Comment.delete(), ADDED, 2, EU),
                moderate(CommentStatus.VISIBLE).apply(ADDED, last).orElseThrow());
    }

    @Test
    void theLongestCommentFitsABodyAndALongerOneIsRejectedBeforeTheStep() {
        String id = "x".repeat(Ids.MAX_BYTES);
        String text = "é".repeat(Comment.TEXT_BYTES_MAX / 2);
        Comment longest = new Comment(CommentStatus.VISIBLE, id, text, id, Long.MAX_VALUE);

        assertThat(Comment.in(done(longest.add(MADE), LwwRegister.NEVER, 1, EU)))
                .contains(longest);
        assertThatIllegalArgumentException().isThrownBy(() -> new Comment(CommentStatus.VISIBLE, id, text + "!"));
        assertThatIllegalArgumentException().isThrownBy(() -> edit(text + "!"));
    }

    @Test
    void toStringOmitsUserContent() {
        assertThat(FIRST + " " + ADDED + new CommentReport("first", 0) + new ReportedText("ann", "first"))
                .doesNotContain("first", "ann", "bob");
    }
}
