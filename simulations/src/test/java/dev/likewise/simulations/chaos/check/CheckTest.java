package dev.likewise.simulations.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.chaos.check.HistoryEvent.Clocks;
import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the checks. Each test changes, removes or adds one line of a valid history, as a node that violates a guarantee
 * would. Only the check of that guarantee may fail.
 */
class CheckTest {
    private static final long SECOND = 1_000_000;
    private static final String V1 = "0000000000000001@us/us-1/a";
    private static final String V2 = "0000000000000002@eu/eu-1/b";
    private static final String V3 = "0000000000000003@us/us-1/a";

    /**
     * u1 likes p in us, u2 in eu; s, with a session, likes q in us and sees it in eu. A stream watches p in us, and a follower
     * reads the change feed.
     */
    private static List<HistoryEvent> valid() {
        return new ArrayList<>(List.of(
                new HistoryEvent.RunStarted(
                        "likewise chaos",
                        "",
                        1,
                        10,
                        List.of("us", "eu"),
                        List.of("partition", "kill", "pause"),
                        HistoryEvent.Acks.REGION),
                tap("us", "u1", "p", true, false, 1, OperationResult.OK, 1, V1),
                tap("eu", "u2", "p", true, false, 2, OperationResult.OK, 1, V2),
                tap("us", "s", "q", true, true, 3, OperationResult.OK, 1, V3),
                read("us", "", "p", false, 4, 1, false, 0),
                read("eu", "s", "q", true, 4, 1, true, 0),
                read("eu", "u2", "p", false, 4, 1, true, 0),
                new HistoryEvent.CountPushed("us-1", "us", "p", 5 * SECOND, 1),
                new HistoryEvent.CountPushed("us-1", "us", "p", 6 * SECOND, 2),
                new HistoryEvent.Watch("us-1", "us", "p", 0, 9 * SECOND, true),
                new HistoryEvent.RequestEnded("POST /v1/posts/p/likes", 201, SECOND),
                new HistoryEvent.Follow("follower", false),
                change("us:0.1.0", "p", "u1", true, V1),
                change("eu:0.1.0", "p", "u2", true, V2),
                change("us:0.10.0", "q", "s", true, V3),
                new HistoryEvent.FaultInjected(
                        "partition", "LINKS", "us and eu", Clocks.ACCURATE, 2 * SECOND, 3 * SECOND),
                new HistoryEvent.Converged("us", "p", 2, List.of("u1", "u2")),
                new HistoryEvent.Converged("eu", "p", 2, List.of("u1", "u2")),
                new HistoryEvent.Converged("us", "q", 1, List.of("s")),
                new HistoryEvent.Converged("eu", "q", 1, List.of("s")),
                new HistoryEvent.FinalRegister("us", "u1", "p", true, V1),
                new HistoryEvent.FinalRegister("us", "u2", "p", true, V2),
                new HistoryEvent.FinalRegister("us", "s", "q", true, V3)));
    }

    private static HistoryEvent.Tap tap(
            String region,
            String user,
            String post,
            boolean like,
            boolean session,
            long second,
            OperationResult outcome,
            long count,
            String version) {
        return new HistoryEvent.Tap(
                region,
                user,
                post,
                like,
                session,
                second * SECOND,
                second * SECOND + 1_000,
                outcome,
                outcome == OperationResult.OK ? 201 : outcome == OperationResult.FAIL ? 400 : 0,
                outcome == OperationResult.OK,
                outcome == OperationResult.OK ? count : -1,
                version,
                outcome == OperationResult.OK ? "node" : "",
                "");
    }

    private static HistoryEvent.Tap unknown(String user, boolean like, long second) {
        return tap("us", user, "p", like, false, second, OperationResult.UNKNOWN, -1, "");
    }

    private static HistoryEvent.Read read(
            String region,
            String user,
            String post,
            boolean session,
            long second,
            long count,
            boolean liked,
            long asOf) {
        return new HistoryEvent.Read(
                region, user, post, session, second * SECOND, second * SECOND + 500, count, liked, asOf * SECOND);
    }

    private static HistoryEvent.ChangeObserved change(
            String id, String post, String user, boolean liked, String version) {
        return new HistoryEvent.ChangeObserved("follower", "us", id, post, user, 0, liked, version);
    }

    /** Returns the guarantees that a history violates. */
    private static List<String> broken(List<HistoryEvent> history) {
        IndexedHistory observed = new IndexedHistory(history);
        return Check.ALL.stream()
                .map(check -> check.evaluate(observed))
                .filter(verdict -> !verdict.passed())
                .map(verdict -> verdict.violations().get(0))
                .toList();
    }

    private static List<HistoryEvent> with(HistoryEvent... more) {
        List<HistoryEvent> history = valid();
        history.addAll(List.of(more));
        return history;
    }

    private static <T extends HistoryEvent> List<HistoryEvent> altered(
            Class<T> kind, int number, UnaryOperator<T> change) {
        List<HistoryEvent> history = valid();
        int seen = 0;
        for (int i = 0; i < history.size(); i++) {
            if (kind.isInstance(history.get(i)) && seen++ == number) {
                history.set(i, change.apply(kind.cast(history.get(i))));
            }
        }
        return history;
    }

    private static <T extends HistoryEvent> List<HistoryEvent> without(Class<T> kind, int number) {
        List<HistoryEvent> history = valid();
        history.remove(history.stream()
                .filter(kind::isInstance)
                .skip(number)
                .findFirst()
                .orElseThrow());
        return history;
    }

    @Test
    void validHistoryPassesAndEachCheckHasObservations() {
        IndexedHistory observed = new IndexedHistory(valid());

        assertThat(Check.ALL).extracting(check -> check.evaluate(observed)).allMatch(Verdict::passed);
        // CommentChecksTest has a history for the others.
        assertThat(EnumSet.range(Check.RUN, Check.FEED))
                .allMatch(check -> check.evaluate(observed).observations() > 0);
    }

    private static List<HistoryEvent> withCells(HistoryEvent... more) {
        List<HistoryEvent> history = valid();
        history.add(new HistoryEvent.CellsStarted());
        history.addAll(List.of(more));
        return history;
    }

    @Test
    void runWithCellsNeedsAnEndedSplitAndCleanAudits() {
        HistoryEvent cutover = new HistoryEvent.CutOver("a", "b", SECOND);
        HistoryEvent ended = new HistoryEvent.SplitEnded("b", 2 * SECOND);
        HistoryEvent clean = new HistoryEvent.Audited("us/a-us", "done", 0);

        assertThat(broken(withCells(cutover, ended, clean))).isEmpty();
        assertThat(broken(withCells(clean))).anyMatch(line -> line.contains("no split cut over"));
        assertThat(broken(withCells(cutover, clean))).anyMatch(line -> line.contains("did not end"));
        assertThat(broken(withCells(cutover, ended))).anyMatch(line -> line.contains("no node was audited"));
        assertThat(broken(withCells(cutover, ended, new HistoryEvent.Audited("us/a-us", "done", 1))))
                .anyMatch(line -> line.contains("the audit of us/a-us"));
    }

    @Test
    void gatewayCountIsBoundedByItsAsOfAndByTheLikes() {
        assertThat(broken(withCells(read("us", "", "p", false, 4, 0, false, 0))))
                .noneMatch(line -> line.contains("counted"));
        assertThat(broken(withCells(read("us", "", "p", false, 4, 1, false, 3))))
                .anyMatch(line -> line.contains("counted 1, expected 2 to 2"));
        assertThat(broken(withCells(read("us", "", "p", false, 4, 3, false, 0))))
                .anyMatch(line -> line.contains("counted 3, expected 0 to 2"));
    }

    @Test
    void detectsALostTap() {
        List<HistoryEvent> history = altered(
                HistoryEvent.FinalRegister.class, 0, r -> new HistoryEvent.FinalRegister("us", "u1", "p", false, ""));

        assertThat(broken(history)).anyMatch(line -> line.contains("u1") && line.contains("is gone"));
    }

    @Test
    void detectsATapThatAllRegionsLost() {
        List<HistoryEvent> history = without(HistoryEvent.FinalRegister.class, 0);
        history.replaceAll(entry ->
                entry instanceof HistoryEvent.Converged rest && rest.post().equals("p")
                        ? new HistoryEvent.Converged(rest.node(), "p", 1, List.of("u2"))
                        : entry);

        assertThat(broken(history)).anyMatch(line -> line.contains("its register was not read"));
    }

    @Test
    void detectsAnOlderTapThatWins() {
        List<HistoryEvent> history = with(tap("us", "u2", "p", true, false, 1, OperationResult.OK, 1, V1));
        history.replaceAll(entry -> entry instanceof HistoryEvent.FinalRegister stored
                        && stored.user().equals("u2")
                ? new HistoryEvent.FinalRegister("us", "u2", "p", true, V1)
                : entry);

        assertThat(broken(history)).anyMatch(line -> line.contains("has the older"));
    }

    /** Damages the store of a node, and gives the like of u1 another version in the feed and in its register. */
    private static List<HistoryEvent> rebuilt(String node, long safeBefore, String version) {
        List<HistoryEvent> history = with(new HistoryEvent.DiskLost(node, safeBefore, 9 * SECOND));
        Collections.replaceAll(
                history, change("us:0.1.0", "p", "u1", true, V1), change("us:0.1.0", "p", "u1", true, version));
        Collections.replaceAll(
                history,
                new HistoryEvent.FinalRegister("us", "u1", "p", true, V1),
                new HistoryEvent.FinalRegister("us", "u1", "p", true, version));
        return history;
    }

    @Test
    void rebuildMayChangeOnlyTheIncarnationOfAnUnreplicatedTap() {
        String recovered = "0000000000000001@us/us-1/c";

        assertThat(broken(rebuilt("us", 0, recovered))).isEmpty();
        assertThat(List.of(
                        rebuilt("eu", 0, recovered),
                        rebuilt("us", 2 * SECOND, recovered),
                        rebuilt("us", 0, "0000000000000009@us/us-1/c"),
                        rebuilt("us", 0, "0000000000000001@us/us-2/c")))
                .allSatisfy(history ->
                        assertThat(broken(history)).anyMatch(line -> line.contains("which no tap requested")));
    }

    @Test
    void tapWithoutAResponseMayWinOrLose() {
        List<HistoryEvent> lost = with(unknown("u1", false, 7));
        List<HistoryEvent> won = altered(
                HistoryEvent.FinalRegister.class,
                0,
                r -> new HistoryEvent.FinalRegister("us", "u1", "p", false, "00000000000000ff@eu/eu-1/b"));

        assertThat(broken(lost)).isEmpty();
        assertThat(broken(won)).anyMatch(line -> line.contains("which no tap requested"));
        won.add(unknown("u1", false, 7));
        assertThat(broken(won)).noneMatch(line -> line.contains("which no tap requested"));
    }

    @Test
    void detectsALikeThatWasNeverSent() {
        assertThat(broken(with(new HistoryEvent.FinalRegister("us", "ghost", "p", true, V1))))
                .anyMatch(line -> line.contains("likes, but never tapped"));
    }

    @Test
    void detectsAWrongFinalCount() {
        assertThat(broken(altered(
                        HistoryEvent.Converged.class, 1, r -> new HistoryEvent.Converged("eu", "p", 3, r.likers()))))
                .containsExactly("p in eu: counts 3, but 2 like it");
    }

    @Test
    void detectsLikersThatDifferFromTheRegisters() {
        assertThat(broken(altered(
                        HistoryEvent.Converged.class,
                        1,
                        r -> new HistoryEvent.Converged("eu", "p", 2, List.of("u1", "u3")))))
                .singleElement()
                .asString()
                .contains("u2 -> p");
        assertThat(broken(altered(
                        HistoryEvent.Converged.class,
                        1,
                        r -> new HistoryEvent.Converged("eu", "p", 2, List.of("u1", "u1")))))
                .hasSize(1);
        assertThat(broken(without(HistoryEvent.Converged.class, 1)))
                .singleElement()
                .asString()
                .contains("was not read");
    }

    @Test
    void detectsACountAboveTheUpperBound() {
        assertThat(broken(altered(HistoryEvent.Read.class, 0, r -> read("us", "", "p", false, 4, 3, false, 0))))
                .singleElement()
                .asString()
                .contains("counted 3, expected 1 to 2");
    }

    @Test
    void detectsACountThatLacksALocallyAcknowledgedLike() {
        assertThat(broken(altered(HistoryEvent.Read.class, 0, r -> read("us", "", "p", false, 4, 0, false, 0))))
                .singleElement()
                .asString()
                .contains("counted 0, expected 1 to 2");
    }

    @Test
    void detectsACountThatContradictsItsAsOf() {
        assertThat(broken(altered(HistoryEvent.Read.class, 0, r -> read("us", "", "p", false, 4, 1, false, 3))))
                .singleElement()
                .asString()
                .contains("counted 1, expected 2 to 2");
    }

    @Test
    void earlyUnlikeMayTemporarilyHideALike() {
        List<HistoryEvent> history =
                altered(HistoryEvent.Read.class, 0, r -> read("us", "", "p", false, 8, 0, false, 0));
        history.add(tap("eu", "u3", "p", false, false, 7, OperationResult.OK, 1, "0000000000000004@eu/eu-1/b"));
        history.add(new HistoryEvent.FinalRegister("us", "u3", "p", false, "0000000000000004@eu/eu-1/b"));
        history.add(change("eu:0.2.0", "p", "u3", false, "0000000000000004@eu/eu-1/b"));

        assertThat(broken(history)).isEmpty();
    }

    @Test
    void rejectedTapMustNotCount() {
        List<HistoryEvent> history = with(tap("us", "u9", "p", true, false, 3, OperationResult.FAIL, -1, ""));
        history.add(read("us", "", "p", false, 4, 3, false, 0));

        assertThat(broken(history)).singleElement().asString().contains("counted 3, expected 1 to 2");
    }

    @Test
    void detectsAStaleSessionRead() {
        assertThat(broken(altered(HistoryEvent.Read.class, 1, r -> read("eu", "s", "q", true, 4, 1, false, 0))))
                .singleElement()
                .asString()
                .contains("the session's last tap set true");
    }

    @Test
    void detectsAWrongChangedFlagInASession() {
        List<HistoryEvent> history = with(tap("eu", "s", "q", true, true, 6, OperationResult.OK, 1, V3));

        assertThat(broken(history))
                .singleElement()
                .asString()
                .contains("a tap that changes nothing returned changed=true");
    }

    @Test
    void detectsAnImpossibleLiveCount() {
        assertThat(broken(altered(
                        HistoryEvent.CountPushed.class,
                        0,
                        p -> new HistoryEvent.CountPushed("us-1", "us", "p", p.at(), 7))))
                .singleElement()
                .asString()
                .contains("7 was pushed, expected 0 to 2");
    }

    @Test
    void detectsAStreamThatMissesTheFinalCount() {
        assertThat(broken(without(HistoryEvent.CountPushed.class, 1)))
                .singleElement()
                .asString()
                .contains("ends with 1, but the final count is 2");
    }

    private static List<String> brokenInFeed(List<HistoryEvent> history) {
        return Check.FEED.evaluate(new IndexedHistory(history)).violations();
    }

    @Test
    void detectsADuplicateChange() {
        assertThat(brokenInFeed(with(change("us:0.10.0", "q", "s", true, V3))))
                .containsExactly("follower read us:0.10.0 twice");
    }

    @Test
    void detectsAChangeOutOfLogOrder() {
        assertThat(brokenInFeed(with(change("us:0.9.0", "q", "s", false, V1))))
                .containsExactly("follower read us:0.9.0 after a later write of that log");
        assertThat(brokenInFeed(with(change("us:1.9.0", "q", "s", false, V1))))
                .as("another shard")
                .isEmpty();
    }

    /** After two splits, cell a has the first quarter of the users, c the second, and b the rest. */
    @ParameterizedTest
    @CsvSource({"0, 0.2, 1", "0.25, 0.4, 1", "0.5, 0.9, 1", "0.25, 0.2, 0", "0.4, 0.5, 0"})
    void requiresLogOrderWithinEachCell(double first, double second, int violations) {
        assertThat(brokenInFeed(with(
                        new HistoryEvent.CellsStarted(),
                        new HistoryEvent.CutOver("a", "b", 1),
                        new HistoryEvent.ChangeObserved("follower", "us", "us:1.2.0", "r", "x", first, false, V2),
                        new HistoryEvent.ChangeObserved("follower", "us", "us:1.1.0", "r", "y", second, false, V1),
                        new HistoryEvent.CutOver("a", "c", 2))))
                .hasSize(violations);
    }

    @Test
    void detectsAnIdThatIdentifiesTwoWrites() {
        List<HistoryEvent> history = with(exportOf("u1", "u2"));
        history.add(change("us:0.1.0", "q", "s", true, V3));
        assertThat(brokenInFeed(history)).singleElement().asString().contains("us:0.1.0 identifies two writes");
    }

    @Test
    void detectsAMissedWriteEvenIfALaterOneReplacesIt() {
        String early = "0000000000000000@us/us-1/a";
        HistoryEvent like = tap("us", "u1", "p", true, false, 0, OperationResult.OK, 1, early);
        HistoryEvent unlike = tap("us", "u1", "p", false, false, 0, OperationResult.OK, 0, early + "a");

        assertThat(brokenInFeed(with(like))).containsExactly("u1 -> p: follower missed the write " + early);
        assertThat(brokenInFeed(with(like, unlike, change("us:1.1.0", "p", "u1", false, early + "a"))))
                .as("the feed may omit a like that was later unliked")
                .isEmpty();
    }

    @Test
    void detectsAChangeThatTheClusterDoesNotHave() {
        assertThat(brokenInFeed(with(change("us:0.11.0", "p", "u1", false, V3))))
                .containsExactly("u1 -> p: follower ends with no like, but the cluster has the like " + V1);
    }

    @Test
    void exportReplacesTheStateOfAConsumer() {
        assertThat(brokenInFeed(with(exportOf("u1", "u2")))).isEmpty();
        assertThat(brokenInFeed(with(exportOf("u1"))))
                .containsExactly("u2 -> p: follower ends with no like, but the cluster has the like " + V2);
    }

    /** Returns an export with the like of q, and these likers of p. */
    private static HistoryEvent[] exportOf(String... likers) {
        List<HistoryEvent> lines =
                new ArrayList<>(List.of(new HistoryEvent.Follow("follower", true), change("", "q", "s", true, V3)));
        for (String user : likers) {
            lines.add(change("", "p", user, true, user.equals("u1") ? V1 : V2));
        }
        return lines.toArray(HistoryEvent[]::new);
    }

    @Test
    void tapsThatOnlyADestroyedDiskHadMayBeLost() {
        List<HistoryEvent> history = altered(
                HistoryEvent.FinalRegister.class, 0, r -> new HistoryEvent.FinalRegister("us", "u1", "p", false, ""));
        history.replaceAll(entry ->
                entry instanceof HistoryEvent.Converged rest && rest.post().equals("p")
                        ? new HistoryEvent.Converged(rest.node(), "p", 1, List.of("u2"))
                        : entry);
        history.replaceAll(entry -> entry instanceof HistoryEvent.CountPushed push && push.count() == 2
                ? new HistoryEvent.CountPushed("us-1", "us", "p", push.at(), 1)
                : entry);
        history.addAll(List.of(exportOf("u2")));
        assertThat(broken(history)).isNotEmpty();

        List<HistoryEvent> risked = new ArrayList<>(history);
        risked.add(new HistoryEvent.DiskLost("us", SECOND / 2, 2 * SECOND));
        assertThat(broken(risked)).isEmpty();

        List<HistoryEvent> safe = new ArrayList<>(history);
        safe.add(new HistoryEvent.DiskLost("us", 2 * SECOND, 3 * SECOND));
        assertThat(broken(safe)).anyMatch(line -> line.contains("is gone"));
    }

    /** Only a clock fault that was injected suspends the check, not one that was merely enabled. */
    @Test
    void asOfIsCheckedUnlessAClockFaultWasInjected() {
        List<HistoryEvent> history = with(read("us", "", "p", false, 7, 1, false, 6));
        assertThat(broken(history)).hasSize(1);

        history.add(new HistoryEvent.FaultInjected("skew", "NODES", "us", Clocks.SKEWED, 2 * SECOND, 3 * SECOND));
        assertThat(broken(history)).isEmpty();
    }

    @Test
    void faultsThatWereNeverInjectedAreReported() {
        assertThat(leftOfRun(valid()))
                .isEqualTo("2 of the 3 enabled faults were never injected: kill, pause; use a longer --duration");
        assertThat(leftOfRun(with(
                        new HistoryEvent.FaultInjected("kill", "NODES", "us", Clocks.ACCURATE, 2 * SECOND, 3 * SECOND),
                        new HistoryEvent.FaultInjected(
                                "pause", "NODES", "us", Clocks.ACCURATE, 4 * SECOND, 5 * SECOND))))
                .isEmpty();
        assertThat(leftOfRun(with(new HistoryEvent.Anomaly("kill: it would not start", SECOND))))
                .as("more time would not help")
                .endsWith("never injected: kill, pause");
    }

    private static String leftOfRun(List<HistoryEvent> history) {
        return Check.RUN.evaluate(new IndexedHistory(history)).skipped();
    }

    @Test
    void emptyHistoryFails() {
        assertThat(broken(List.of(new HistoryEvent.RunStarted(
                        "likewise chaos", "", 1, 10, List.of("us", "eu"), List.of(), HistoryEvent.Acks.REGION))))
                .containsExactly("no client tapped, so the run proves nothing");
        assertThat(broken(altered(
                        HistoryEvent.RunStarted.class,
                        0,
                        run -> new HistoryEvent.RunStarted(
                                run.command(), "", 1, 10, List.of(), List.of(), HistoryEvent.Acks.REGION))))
                .containsExactly("the run has no regions");
    }

    @Test
    void anomalyFailsTheRun() {
        assertThat(broken(with(new HistoryEvent.Anomaly("regions do not have the same", SECOND))))
                .hasSize(1);
    }
}
