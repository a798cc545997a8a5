package dev.likewise.simulations.chaos.check;

import static dev.likewise.simulations.chaos.check.Check.COMMENT_AGREEMENT;
import static dev.likewise.simulations.chaos.check.Check.COMMENT_COUNTS;
import static dev.likewise.simulations.chaos.check.Check.COMMENT_WINNERS;
import static dev.likewise.simulations.chaos.check.Check.DELETIONS;
import static dev.likewise.simulations.chaos.check.Check.REACTIONS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.chaos.check.Entry.Act;
import dev.likewise.simulations.chaos.check.Entry.Clocks;
import dev.likewise.simulations.chaos.check.Entry.Comment;
import dev.likewise.simulations.chaos.check.Entry.Held;
import dev.likewise.simulations.chaos.check.Entry.Listed;
import dev.likewise.simulations.chaos.check.Entry.Outcome;
import dev.likewise.simulations.chaos.check.Entry.Reactions;
import dev.likewise.simulations.chaos.check.Entry.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The checks of comments and reactions can fail. Each test plants an error in a sound history, and only the check of
 * that promise may notice it.
 */
class CommentChecksTest {
    private static final long SECOND = 1_000_000;
    private static final List<String> NODES = List.of("us", "eu");
    private static final Comment EDITED = new Comment("a", "visible", "third");
    private static final Comment MARKER = new Comment("b", "deleted", "");
    private static final Comment JUDGED = new Comment("c", "filtered", "rude");
    private static final Comment REPLY = new Comment("r", "visible", "answer");
    private static final Map<String, List<String>> MINE =
            Map.of("u1", List.of("heart"), "u2", List.of("thumb"), "u3", List.of());

    /** a is edited twice. b is deleted in us while eu edits and answers it. c gets two verdicts. */
    private final List<Entry> calls = new ArrayList<>(List.of(
            new Entry.Run("likewise chaos", "", 1, 10, NODES, List.of()),
            write("us", "a", Act.ADD, "first", 1, Outcome.OK),
            write("us", "a", Act.EDIT, "second", 2, Outcome.OK),
            write("eu", "a", Act.EDIT, "third", 3, Outcome.OK),
            write("us", "b", Act.ADD, "oops", 1, Outcome.OK),
            write("us", "b", Act.DELETE, "", 2, Outcome.OK),
            write("eu", "b", Act.EDIT, "oops!", 3, Outcome.OK),
            write("eu", "r", Act.ADD, "answer", 3, Outcome.OK),
            write("us", "c", Act.ADD, "rude", 1, Outcome.OK),
            write("us", "c", Act.JUDGE, "pending", 2, Outcome.OK),
            write("eu", "c", Act.JUDGE, "filtered", 3, Outcome.OK),
            tap("u1", "thumb", "v1"),
            tap("u1", "heart", "v2"),
            tap("u2", "thumb", "v3"),
            tap("u3", "", "v4"),
            new Entry.Register("us", "u1", "q", true, "v2"),
            new Entry.Register("us", "u2", "q", true, "v3"),
            new Entry.Register("us", "u3", "q", false, "v4")));

    private final List<Entry> rest = new ArrayList<>();

    CommentChecksTest() {
        NODES.forEach(node -> {
            shows(node, EDITED, MARKER, JUDGED, REPLY);
            reacts(node, 2, Map.of("heart", 1L, "thumb", 1L), MINE);
        });
    }

    private static Write write(String node, String id, Act act, String value, long second, Outcome outcome) {
        long begin = second * SECOND;
        return new Write(node, "p", id, id.equals("r") ? "b" : "", act, value, begin, begin + 1_000, outcome, 0);
    }

    private static Entry.Tap tap(String user, String reaction, String version) {
        return new Entry.Tap(
                "us",
                user,
                "q",
                !reaction.isEmpty(),
                false,
                1,
                2,
                Outcome.OK,
                200,
                true,
                -1,
                version,
                "node",
                reaction);
    }

    /** The node has these comments, and lists and counts them rightly. */
    private void shows(String node, Comment... comments) {
        rest.removeIf(entry -> entry instanceof Held held && held.node().equals(node));
        Stream.of(comments).forEach(comment -> rest.add(new Held(node, comment)));
        for (String parent : List.of("", "b")) {
            List<Comment> listed = Stream.of(comments)
                    .filter(one -> one.id().equals("r") != parent.isEmpty())
                    .filter(one ->
                            one.status().equals("visible") || one.status().equals("deleted"))
                    .toList();
            lists(node, parent, listed.stream().filter(one -> !one.isGone()).count(), listed);
        }
    }

    private void allShow(Comment... comments) {
        NODES.forEach(node -> shows(node, comments));
    }

    private void lists(String node, String parent, long count, List<Comment> comments) {
        rest.removeIf(entry -> entry instanceof Listed list
                && list.node().equals(node)
                && list.parent().equals(parent));
        rest.add(new Listed(node, "p", parent, count, comments));
    }

    private void reacts(String node, long count, Map<String, Long> counts, Map<String, List<String>> mine) {
        rest.removeIf(entry -> entry instanceof Reactions one && one.node().equals(node));
        rest.add(new Reactions(node, "q", count, counts, mine));
    }

    private static Comment absent(String id) {
        return new Comment(id, Comment.ABSENT, "");
    }

    private Map<Check, Verdict> verdicts() {
        Observed history =
                new Observed(Stream.concat(calls.stream(), rest.stream()).toList());
        Map<Check, Verdict> verdicts = new TreeMap<>();
        Stream.of(REACTIONS, COMMENT_AGREEMENT, COMMENT_COUNTS, COMMENT_WINNERS, DELETIONS)
                .forEach(check -> verdicts.put(check, check.judge(history)));
        return verdicts;
    }

    private void assertSound() {
        assertThat(verdicts().values()).flatMap(Verdict::broken).isEmpty();
    }

    private void assertOnly(Check check, String words) {
        Map<Check, Verdict> broken = verdicts();
        broken.values().removeIf(Verdict::isGood);
        assertThat(broken).containsOnlyKeys(check);
        assertThat(broken.get(check).broken()).anyMatch(line -> line.contains(words));
    }

    @Test
    void eachCheckJudgesTheSoundHistoryAndFindsNothing() {
        assertSound();
        assertThat(verdicts().values()).allMatch(verdict -> verdict.looked() > 0);
    }

    @Test
    void regionsThatKeepDifferentWinnersAreNoticed() {
        calls.add(write("eu", "a", Act.EDIT, "fourth", 4, Outcome.UNKNOWN));
        shows("eu", new Comment("a", "visible", "fourth"), MARKER, JUDGED, REPLY);
        assertOnly(COMMENT_AGREEMENT, "p: us and eu differ: a (visible, 'third') against a (visible, 'fourth')");
    }

    @Test
    void regionsThatDifferInAStateThatNoListShowsAreNoticed() {
        calls.add(write("eu", "c", Act.JUDGE, "restricted", 4, Outcome.UNKNOWN));
        shows("eu", EDITED, MARKER, new Comment("c", "restricted", "rude"), REPLY);
        assertOnly(COMMENT_AGREEMENT, "c: us and eu differ");
    }

    @Test
    void aMarkerThatOneRegionLacksIsNoticed() {
        lists("eu", "", 1, List.of(EDITED));
        assertOnly(COMMENT_AGREEMENT, "b (deleted, '') against the end");
    }

    @Test
    void whatWasNotReadAtRestIsNoticed() {
        rest.remove(new Held("eu", JUDGED));
        rest.removeIf(entry -> entry instanceof Listed list && list.parent().equals("b"));
        assertOnly(COMMENT_AGREEMENT, "c in eu: was not looked at");
        assertOnly(COMMENT_AGREEMENT, "the thread b in us: was not looked at");
    }

    @Test
    void nodesThatRefuseEveryCommentAreNoticed() {
        calls.removeIf(Write.class::isInstance);
        rest.removeIf(entry -> !(entry instanceof Reactions));
        calls.add(write("us", "a", Act.ADD, "first", 1, Outcome.FAIL));
        assertOnly(COMMENT_AGREEMENT, "no node acknowledged a comment");
    }

    @Test
    void aCountWithAHiddenCommentIsNoticed() {
        lists("eu", "", 2, List.of(EDITED, MARKER));
        assertOnly(COMMENT_COUNTS, "p in eu: counts 2, but 1 are visible");
    }

    @Test
    void aWrongCountOfRepliesIsNoticed() {
        lists("us", "b", 0, List.of(REPLY));
        assertOnly(COMMENT_COUNTS, "the thread b in us: counts 0, but 1 are visible");
    }

    @Test
    void aListThatIsWrongInAllRegionsIsNoticed() {
        NODES.forEach(node -> lists(node, "", 1, List.of(MARKER)));
        assertOnly(COMMENT_COUNTS, "first that differs: a");
        NODES.forEach(node -> lists(node, "", 1, List.of(EDITED, MARKER, JUDGED)));
        assertOnly(COMMENT_COUNTS, "first that differs: c");
        NODES.forEach(node -> lists(node, "", 1, List.of(EDITED, EDITED, MARKER)));
        assertOnly(COMMENT_COUNTS, "listed twice");
    }

    @Test
    void aLostCommentIsNoticedUnlessItsDiskWasDestroyed() {
        allShow(EDITED, MARKER, JUDGED, absent("r"));
        assertOnly(COMMENT_WINNERS, "r in us: was acknowledged, and is gone");
        calls.add(new Entry.Loss("us", 2 * SECOND, 4 * SECOND));
        calls.add(new Entry.Loss("eu", 5 * SECOND, 6 * SECOND));
        calls.add(new Entry.Loss("eu", 0, SECOND));
        assertOnly(COMMENT_WINNERS, "r in us: was acknowledged, and is gone");
        calls.add(new Entry.Loss("eu", 2 * SECOND, 4 * SECOND));
        assertSound();
    }

    @Test
    void aReplyMayBeOutOfSightOnlyIfItIsHiddenAndItsParentIsNotListed() {
        allShow(EDITED, absent("b"), JUDGED, absent("r"));
        assertOnly(COMMENT_WINNERS, "r in us: was acknowledged, and is gone");
        calls.add(write("eu", "r", Act.JUDGE, "pending", 4, Outcome.OK));
        assertSound();
        allShow(EDITED, MARKER, JUDGED, absent("r"));
        assertOnly(COMMENT_WINNERS, "r in us: was acknowledged, and is gone");
    }

    @Test
    void aReplyMayBeOutOfSightIfItsParentWasOnADestroyedDisk() {
        calls.removeIf(entry -> entry instanceof Write write && write.value().equals("oops!"));
        calls.add(new Entry.Loss("us", 0, 4 * SECOND));
        allShow(EDITED, absent("b"), JUDGED, absent("r"));
        assertSound();
    }

    @Test
    void aDeletionWithoutAnAnswerMayWorkButARefusedOneMayNot() {
        allShow(absent("a"), MARKER, JUDGED, REPLY);
        calls.add(write("us", "a", Act.DELETE, "", 4, Outcome.FAIL));
        assertOnly(COMMENT_WINNERS, "a in us: was acknowledged, and is gone");
        calls.add(write("us", "a", Act.DELETE, "", 4, Outcome.UNKNOWN));
        assertSound();
        allShow(EDITED, MARKER, JUDGED, REPLY);
        assertSound();
    }

    @Test
    void aLostEditIsNoticedUnlessAVerdictUndidIt() {
        allShow(new Comment("a", "visible", "first"), MARKER, JUDGED, REPLY);
        assertOnly(COMMENT_WINNERS, "has a text that no winning call wrote");
        calls.add(write("us", "a", Act.JUDGE, "visible", 2, Outcome.OK));
        assertSound();
        allShow(new Comment("a", "visible", "rude"), MARKER, JUDGED, REPLY);
        assertOnly(COMMENT_WINNERS, "has a text that no winning call wrote");
    }

    @Test
    void anEarlierEditOrVerdictThatWinsIsNoticedUnlessClocksWereWrong() {
        allShow(new Comment("a", "visible", "second"), MARKER, new Comment("c", "pending", "rude"), REPLY);
        assertOnly(COMMENT_WINNERS, "has a text that no winning call wrote");
        assertOnly(COMMENT_WINNERS, "has a status that no winning call set");
        calls.add(new Entry.Fault("skew", "NODES", "us", Clocks.SKEWED, 0, SECOND));
        assertSound();
        allShow(EDITED, MARKER, new Comment("c", "visible", "rude"), REPLY);
        assertOnly(COMMENT_WINNERS, "has a status that no winning call set");
    }

    @Test
    void anEditThatBringsADeletedCommentBackIsNoticedUnlessTheDeletionWasOnADestroyedDisk() {
        allShow(EDITED, new Comment("b", "visible", "oops!"), JUDGED, REPLY);
        assertOnly(DELETIONS, "b (visible, 'oops!') in us: is back");
        calls.add(new Entry.Loss("us", 2 * SECOND, 4 * SECOND));
        assertSound();
    }

    @Test
    void aDeletedCommentWithItsTextIsNoticed() {
        Comment telling = new Comment("b", "deleted", "oops");
        NODES.forEach(node -> lists(node, "", 1, List.of(EDITED, telling)));
        assertOnly(DELETIONS, "still has its text");
        allShow(EDITED, telling, JUDGED, REPLY);
        NODES.forEach(node -> lists(node, "", 1, List.of(EDITED, MARKER)));
        assertOnly(DELETIONS, "still has its text");
    }

    @Test
    void reactionsThatDoNotAddUpAreNoticed() {
        reacts("eu", 3, Map.of("heart", 1L, "thumb", 1L), MINE);
        assertOnly(REACTIONS, "q in eu: the reactions add up to 2, but the count is 3");
    }

    @Test
    void aChangeThatMovedNoColumnIsNoticed() {
        reacts("eu", 2, Map.of("thumb", 2L), MINE);
        assertOnly(REACTIONS, "q in eu: counts {thumb=2}, but users have");
    }

    @Test
    void aUserWithTheOldReactionWithBothOrWithNoneIsNoticed() {
        for (List<String> own : List.of(List.of("thumb"), List.of("thumb", "heart"), List.<String>of())) {
            NODES.forEach(node -> reacts(node, 2, Map.of("thumb", 2L), Map.of("u1", own, "u2", List.of("thumb"))));
            assertOnly(REACTIONS, "u1 -> q in us: has the reactions " + own);
        }
    }

    @Test
    void aReactionThatOutlivesItsUnlikeIsNoticed() {
        reacts("eu", 1, Map.of("thumb", 1L), Map.of("u3", List.of("thumb")));
        assertOnly(REACTIONS, "u3 -> q in eu: has the reactions [thumb]");
        assertOnly(REACTIONS, "q in eu: users have other reactions than in us");
    }

    @Test
    void reactionsThatWereNotReadAreNoticed() {
        rest.removeIf(entry -> entry instanceof Reactions one && one.node().equals("eu"));
        assertOnly(REACTIONS, "q: its reactions were not looked at in every node");
    }
}
