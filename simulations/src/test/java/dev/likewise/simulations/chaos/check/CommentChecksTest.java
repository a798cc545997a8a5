package dev.likewise.simulations.chaos.check;

import static dev.likewise.simulations.chaos.check.Check.COMMENT_AGREEMENT;
import static dev.likewise.simulations.chaos.check.Check.COMMENT_COUNTS;
import static dev.likewise.simulations.chaos.check.Check.COMMENT_WINNERS;
import static dev.likewise.simulations.chaos.check.Check.DELETIONS;
import static dev.likewise.simulations.chaos.check.Check.REACTIONS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.chaos.check.HistoryEvent.Clocks;
import dev.likewise.simulations.chaos.check.HistoryEvent.CommentAction;
import dev.likewise.simulations.chaos.check.HistoryEvent.CommentState;
import dev.likewise.simulations.chaos.check.HistoryEvent.FinalComment;
import dev.likewise.simulations.chaos.check.HistoryEvent.FinalList;
import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
import dev.likewise.simulations.chaos.check.HistoryEvent.ReactionsRead;
import dev.likewise.simulations.chaos.check.HistoryEvent.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests the checks of comments and reactions. Each test injects an error into a valid history, and only the check of
 * that guarantee may fail.
 */
class CommentChecksTest {
    private static final long SECOND = 1_000_000;
    private static final List<String> NODES = List.of("us", "eu");
    private static final CommentState EDITED = new CommentState("a", "visible", "third");
    private static final CommentState MARKER = new CommentState("b", "deleted", "");
    private static final CommentState MODERATED = new CommentState("c", "filtered", "rude");
    private static final CommentState REPLY = new CommentState("r", "visible", "answer");
    private static final Map<String, List<String>> MINE =
            Map.of("u1", List.of("heart"), "u2", List.of("thumb"), "u3", List.of());

    /** a is edited twice. b is deleted in us while eu edits it and replies to it. c gets two verdicts. */
    private final List<HistoryEvent> calls = new ArrayList<>(List.of(
            new HistoryEvent.RunStarted("likewise chaos", "", 1, 10, NODES, List.of(), HistoryEvent.Acks.REGION),
            write("us", "a", CommentAction.ADD, "first", 1, OperationResult.OK),
            write("us", "a", CommentAction.EDIT, "second", 2, OperationResult.OK),
            write("eu", "a", CommentAction.EDIT, "third", 3, OperationResult.OK),
            write("us", "b", CommentAction.ADD, "oops", 1, OperationResult.OK),
            write("us", "b", CommentAction.DELETE, "", 2, OperationResult.OK),
            write("eu", "b", CommentAction.EDIT, "oops!", 3, OperationResult.OK),
            write("eu", "r", CommentAction.ADD, "answer", 3, OperationResult.OK),
            write("us", "c", CommentAction.ADD, "rude", 1, OperationResult.OK),
            write("us", "c", CommentAction.MODERATE, "pending", 2, OperationResult.OK),
            write("eu", "c", CommentAction.MODERATE, "filtered", 3, OperationResult.OK),
            tap("u1", "thumb", "v1"),
            tap("u1", "heart", "v2"),
            tap("u2", "thumb", "v3"),
            tap("u3", "", "v4"),
            new HistoryEvent.FinalRegister("us", "u1", "q", true, "v2"),
            new HistoryEvent.FinalRegister("us", "u2", "q", true, "v3"),
            new HistoryEvent.FinalRegister("us", "u3", "q", false, "v4")));

    private final List<HistoryEvent> rest = new ArrayList<>();

    CommentChecksTest() {
        NODES.forEach(node -> {
            shows(node, EDITED, MARKER, MODERATED, REPLY);
            reacts(node, 2, Map.of("heart", 1L, "thumb", 1L), MINE);
        });
    }

    private static Write write(
            String node, String id, CommentAction act, String value, long second, OperationResult outcome) {
        long begin = second * SECOND;
        return new Write(node, "p", id, id.equals("r") ? "b" : "", act, value, begin, begin + 1_000, outcome, 0);
    }

    private static HistoryEvent.Tap tap(String user, String reaction, String version) {
        return new HistoryEvent.Tap(
                "us",
                user,
                "q",
                !reaction.isEmpty(),
                false,
                1,
                2,
                OperationResult.OK,
                200,
                true,
                -1,
                version,
                "node",
                reaction);
    }

    /** Records that the node has these comments, and lists and counts them correctly. */
    private void shows(String node, CommentState... comments) {
        rest.removeIf(entry -> entry instanceof FinalComment held && held.node().equals(node));
        Stream.of(comments).forEach(comment -> rest.add(new FinalComment(node, comment)));
        boolean showsThread = Stream.of(comments)
                .anyMatch(one ->
                        one.id().equals("b") && Set.of("visible", "deleted").contains(one.status()));
        long replies = Stream.of(comments)
                .filter(one ->
                        showsThread && one.id().equals("r") && one.status().equals("visible"))
                .count();
        for (String parent : List.of("", "b")) {
            List<CommentState> listed = Stream.of(comments)
                    .filter(one -> one.id().equals("r") != parent.isEmpty())
                    .filter(one ->
                            one.status().equals("visible") || one.status().equals("deleted"))
                    .toList();
            lists(
                    node,
                    parent,
                    listed.stream().filter(one -> !one.isGone()).count() + (parent.isEmpty() ? replies : 0),
                    listed);
        }
    }

    private void allShow(CommentState... comments) {
        NODES.forEach(node -> shows(node, comments));
    }

    private void lists(String node, String parent, long count, List<CommentState> comments) {
        rest.removeIf(entry -> entry instanceof FinalList list
                && list.node().equals(node)
                && list.parent().equals(parent));
        rest.add(new FinalList(node, "p", parent, count, comments));
    }

    private void reacts(String node, long count, Map<String, Long> counts, Map<String, List<String>> mine) {
        rest.removeIf(entry -> entry instanceof ReactionsRead one && one.node().equals(node));
        rest.add(new ReactionsRead(node, "q", count, counts, mine));
    }

    private static CommentState absent(String id) {
        return new CommentState(id, CommentState.ABSENT, "");
    }

    private Map<Check, Verdict> verdicts() {
        IndexedHistory history =
                new IndexedHistory(Stream.concat(calls.stream(), rest.stream()).toList());
        Map<Check, Verdict> verdicts = new TreeMap<>();
        Stream.of(REACTIONS, COMMENT_AGREEMENT, COMMENT_COUNTS, COMMENT_WINNERS, DELETIONS)
                .forEach(check -> verdicts.put(check, check.evaluate(history)));
        return verdicts;
    }

    private void assertValid() {
        assertThat(verdicts().values()).flatMap(Verdict::violations).isEmpty();
    }

    private void assertOnly(Check check, String words) {
        Map<Check, Verdict> broken = verdicts();
        broken.values().removeIf(Verdict::passed);
        assertThat(broken).containsOnlyKeys(check);
        assertThat(broken.get(check).violations()).anyMatch(line -> line.contains(words));
    }

    @Test
    void validHistoryPassesEachCheck() {
        assertValid();
        assertThat(verdicts().values()).allMatch(verdict -> verdict.observations() > 0);
    }

    @Test
    void detectsRegionsWithDifferentWinners() {
        calls.add(write("eu", "a", CommentAction.EDIT, "fourth", 4, OperationResult.UNKNOWN));
        shows("eu", new CommentState("a", "visible", "fourth"), MARKER, MODERATED, REPLY);
        assertOnly(COMMENT_AGREEMENT, "p: us and eu differ: a (visible, 'third') against a (visible, 'fourth')");
    }

    @Test
    void detectsRegionsThatDifferInAnUnlistedComment() {
        calls.add(write("eu", "c", CommentAction.MODERATE, "restricted", 4, OperationResult.UNKNOWN));
        shows("eu", EDITED, MARKER, new CommentState("c", "restricted", "rude"), REPLY);
        assertOnly(COMMENT_AGREEMENT, "c: us and eu differ");
    }

    @Test
    void detectsAMissingDeletionMarker() {
        lists("eu", "", 2, List.of(EDITED));
        assertOnly(COMMENT_AGREEMENT, "b (deleted, '') against the end");
    }

    @Test
    void detectsMissingFinalReads() {
        rest.remove(new FinalComment("eu", MODERATED));
        rest.removeIf(entry -> entry instanceof FinalList list && list.parent().equals("b"));
        assertOnly(COMMENT_AGREEMENT, "c in eu: was not read");
        assertOnly(COMMENT_AGREEMENT, "the thread b in us: was not read");
    }

    @Test
    void detectsNodesThatRejectEveryComment() {
        calls.removeIf(Write.class::isInstance);
        rest.removeIf(entry -> !(entry instanceof ReactionsRead));
        calls.add(write("us", "a", CommentAction.ADD, "first", 1, OperationResult.FAIL));
        assertOnly(COMMENT_AGREEMENT, "no node acknowledged a comment");
    }

    @Test
    void detectsACountThatIncludesAHiddenComment() {
        lists("eu", "", 3, List.of(EDITED, MARKER));
        assertOnly(COMMENT_COUNTS, "p in eu: counts 3, but 2 are visible");
    }

    @Test
    void detectsAWrongReplyCount() {
        lists("us", "b", 0, List.of(REPLY));
        assertOnly(COMMENT_COUNTS, "the thread b in us: counts 0, but 1 are visible");
    }

    @Test
    void detectsAListThatIsWrongInAllRegions() {
        NODES.forEach(node -> lists(node, "", 2, List.of(MARKER)));
        assertOnly(COMMENT_COUNTS, "first that differs: a");
        NODES.forEach(node -> lists(node, "", 2, List.of(EDITED, MARKER, MODERATED)));
        assertOnly(COMMENT_COUNTS, "first that differs: c");
        NODES.forEach(node -> lists(node, "", 2, List.of(EDITED, EDITED, MARKER)));
        assertOnly(COMMENT_COUNTS, "listed twice");
    }

    @Test
    void detectsALostCommentUnlessItsDiskWasDestroyed() {
        allShow(EDITED, MARKER, MODERATED, absent("r"));
        assertOnly(COMMENT_WINNERS, "r in us: was acknowledged, and is gone");
        calls.add(new HistoryEvent.DiskLost("us", 2 * SECOND, 4 * SECOND));
        calls.add(new HistoryEvent.DiskLost("eu", 5 * SECOND, 6 * SECOND));
        calls.add(new HistoryEvent.DiskLost("eu", 0, SECOND));
        assertOnly(COMMENT_WINNERS, "r in us: was acknowledged, and is gone");
        calls.add(new HistoryEvent.DiskLost("eu", 2 * SECOND, 4 * SECOND));
        assertValid();
    }

    @Test
    void replyMayBeUnreadableOnlyIfItIsHiddenAndItsParentIsNotListed() {
        allShow(EDITED, absent("b"), MODERATED, absent("r"));
        assertOnly(COMMENT_WINNERS, "r in us: was acknowledged, and is gone");
        calls.add(write("eu", "r", CommentAction.MODERATE, "pending", 4, OperationResult.OK));
        assertValid();
        allShow(EDITED, MARKER, MODERATED, absent("r"));
        assertOnly(COMMENT_WINNERS, "r in us: was acknowledged, and is gone");
    }

    @Test
    void replyMayBeUnreadableIfItsParentWasOnADestroyedDisk() {
        calls.removeIf(entry -> entry instanceof Write write && write.value().equals("oops!"));
        calls.add(new HistoryEvent.DiskLost("us", 0, 4 * SECOND));
        allShow(EDITED, absent("b"), MODERATED, absent("r"));
        assertValid();
    }

    @Test
    void deletionWithoutAResponseMayApplyButARejectedOneMayNot() {
        allShow(absent("a"), MARKER, MODERATED, REPLY);
        calls.add(write("us", "a", CommentAction.DELETE, "", 4, OperationResult.FAIL));
        assertOnly(COMMENT_WINNERS, "a in us: was acknowledged, and is gone");
        calls.add(write("us", "a", CommentAction.DELETE, "", 4, OperationResult.UNKNOWN));
        assertValid();
        allShow(EDITED, MARKER, MODERATED, REPLY);
        assertValid();
    }

    @Test
    void detectsALostEditUnlessAVerdictUndidIt() {
        allShow(new CommentState("a", "visible", "first"), MARKER, MODERATED, REPLY);
        assertOnly(COMMENT_WINNERS, "has a text that no winning request wrote");
        calls.add(write("us", "a", CommentAction.MODERATE, "visible", 2, OperationResult.OK));
        assertValid();
        allShow(new CommentState("a", "visible", "rude"), MARKER, MODERATED, REPLY);
        assertOnly(COMMENT_WINNERS, "has a text that no winning request wrote");
    }

    @Test
    void detectsAnEarlierEditOrVerdictThatWinsUnlessClocksWereWrong() {
        allShow(new CommentState("a", "visible", "second"), MARKER, new CommentState("c", "pending", "rude"), REPLY);
        assertOnly(COMMENT_WINNERS, "has a text that no winning request wrote");
        assertOnly(COMMENT_WINNERS, "has a status that no winning request set");
        calls.add(new HistoryEvent.FaultInjected("skew", "NODES", "us", Clocks.SKEWED, 0, SECOND));
        assertValid();
        allShow(EDITED, MARKER, new CommentState("c", "visible", "rude"), REPLY);
        assertOnly(COMMENT_WINNERS, "has a status that no winning request set");
    }

    @Test
    void detectsAResurrectedCommentUnlessTheDeletionWasOnADestroyedDisk() {
        allShow(EDITED, new CommentState("b", "visible", "oops!"), MODERATED, REPLY);
        assertOnly(DELETIONS, "b (visible, 'oops!') in us: is back");
        calls.add(new HistoryEvent.DiskLost("us", 2 * SECOND, 4 * SECOND));
        assertValid();
    }

    @Test
    void detectsADeletedCommentThatKeepsItsText() {
        CommentState telling = new CommentState("b", "deleted", "oops");
        NODES.forEach(node -> lists(node, "", 2, List.of(EDITED, telling)));
        assertOnly(DELETIONS, "still has its text");
        allShow(EDITED, telling, MODERATED, REPLY);
        NODES.forEach(node -> lists(node, "", 2, List.of(EDITED, MARKER)));
        assertOnly(DELETIONS, "still has its text");
    }

    @Test
    void detectsReactionsThatDoNotAddUp() {
        reacts("eu", 3, Map.of("heart", 1L, "thumb", 1L), MINE);
        assertOnly(REACTIONS, "q in eu: the reactions add up to 2, but the count is 3");
    }

    @Test
    void detectsAReactionChangeThatIsNotCounted() {
        reacts("eu", 2, Map.of("thumb", 2L), MINE);
        assertOnly(REACTIONS, "q in eu: counts {thumb=2}, but users have");
    }

    @Test
    void detectsAUserWithTheOldReactionBothOrNone() {
        for (List<String> own : List.of(List.of("thumb"), List.of("thumb", "heart"), List.<String>of())) {
            NODES.forEach(node -> reacts(node, 2, Map.of("thumb", 2L), Map.of("u1", own, "u2", List.of("thumb"))));
            assertOnly(REACTIONS, "u1 -> q in us: has the reactions " + own);
        }
    }

    @Test
    void detectsAReactionThatSurvivesItsUnlike() {
        reacts("eu", 1, Map.of("thumb", 1L), Map.of("u3", List.of("thumb")));
        assertOnly(REACTIONS, "u3 -> q in eu: has the reactions [thumb]");
        assertOnly(REACTIONS, "q in eu: users' reactions differ from those in us");
    }

    @Test
    void detectsReactionsThatWereNotRead() {
        rest.removeIf(entry -> entry instanceof ReactionsRead one && one.node().equals("eu"));
        assertOnly(REACTIONS, "q: its reactions were not read at every node");
    }
}
