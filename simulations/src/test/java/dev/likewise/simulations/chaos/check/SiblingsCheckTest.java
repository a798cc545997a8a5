package dev.likewise.simulations.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.simulations.chaos.check.HistoryEvent.Acks;
import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Histories of a region with two nodes. Each test injects an error, and shows a similar history that is allowed. */
class SiblingsCheckTest {
    private static final String ONE = "us/us-1";
    private static final String TWO = "us/us-2";
    private static final long SECOND = 1_000_000;
    private static final long FAST = 2_000;
    private static final long FAILED_OVER = 160_000;
    private static final HistoryEvent GONE = new HistoryEvent.FinalRegister(ONE, "u", "p", false, "");

    private static final HistoryEvent REGION_LOST = new HistoryEvent.RegionLost("us", 0, 3 * SECOND);

    private List<String> nodes = List.of(ONE, TWO, "eu");
    private Acks acks = Acks.REGION;

    private static String version(int time, String node) {
        return time + "@" + node + "/a";
    }

    /** A tap of u on p. The client always contacts {@link #ONE}. */
    private static HistoryEvent tap(boolean like, long second, long took, String version, String durability) {
        long begin = second * SECOND;
        return new HistoryEvent.Tap(
                ONE,
                "u",
                "p",
                like,
                false,
                begin,
                begin + took,
                OperationResult.OK,
                200,
                true,
                -1,
                version,
                durability,
                "");
    }

    private static HistoryEvent like(String home, String durability) {
        return tap(true, 1, FAST, version(5, home), durability);
    }

    private static HistoryEvent failedOver(String durability) {
        return tap(true, 1, FAILED_OVER, version(5, ONE), durability);
    }

    private static HistoryEvent read(String node, String user, long count) {
        return new HistoryEvent.Read(node, user, "p", false, 4 * SECOND, 4 * SECOND + FAST, count, count > 0, 0);
    }

    private static HistoryEvent loss(String node) {
        return new HistoryEvent.DiskLost(node, 0, 3 * SECOND);
    }

    private String broken(Check check, HistoryEvent... entries) {
        List<HistoryEvent> history = new ArrayList<>(List.of(entries));
        history.add(0, new HistoryEvent.RunStarted("likewise chaos", "", 1, 10, nodes, List.of(), acks));
        return String.join("\n", check.evaluate(new IndexedHistory(history)).violations());
    }

    @Test
    void onlyALostRaceForACommentMayBeRejectedInARollout() {
        assertThat(broken(
                                Check.AVAILABILITY,
                                new HistoryEvent.RequestEnded("POST /likes", 201, 0),
                                new HistoryEvent.RequestEnded("POST /likes", 0, 0),
                                new HistoryEvent.RequestEnded("GET /likes", 404, 0),
                                new HistoryEvent.RequestEnded("PUT /comments/c", 404, 0),
                                new HistoryEvent.RequestEnded("PUT /comments/c", 503, 0))
                        .lines())
                .containsExactly(
                        "at 0.0 s: POST /likes: no response",
                        "at 0.0 s: GET /likes: status 404",
                        "at 0.0 s: PUT /comments/c: status 503");
    }

    @Test
    void regionDurableTapMustSurviveTheLossOfItsHomeDisk() {
        assertThat(broken(Check.WINNERS, like(ONE, "region"), loss(ONE), GONE)).contains("is gone");
        assertThat(broken(Check.WINNERS, like(ONE, "node"), loss(ONE), GONE)).isEmpty();
    }

    @Test
    void strictAcksAllowNoLossWithADisk() {
        acks = Acks.TWO_NODES;

        assertThat(broken(Check.WINNERS, like(ONE, "two-nodes"), loss(ONE), GONE))
                .contains("is gone");
    }

    @Test
    void strictAcksAllowNoOtherDurability() {
        acks = Acks.TWO_REGIONS;

        assertThat(broken(Check.RUN, like(ONE, "two-regions"))).isEmpty();
        assertThat(broken(Check.RUN, like(ONE, "two-regions"), like(TWO, "region")))
                .contains("but acks is two-regions");
    }

    @ParameterizedTest
    @CsvSource({"REGION, false", "TWO_NODES, false", "TWO_REGIONS, true"})
    void onlyTwoRegionsGuaranteeThatALikeSurvivesItsRegion(Acks setting, boolean guaranteed) {
        acks = setting;
        HistoryEvent like = like(ONE, setting.label());

        assertThat(broken(Check.WINNERS, like, REGION_LOST, GONE).contains("is gone"))
                .isEqualTo(guaranteed);
        assertThat(broken(Check.REGION_LOSS, like, REGION_LOST, GONE))
                .isEqualTo("1 acknowledged likes and 0 unlikes were lost (such as u -> p)"
                        + (guaranteed ? "" : "; to prevent this, set acks to two-regions"));
    }

    @Test
    void lostRegionExcusesOnlyItsOwnLastTaps() {
        HistoryEvent like = like(ONE, "region");

        assertThat(broken(Check.WINNERS, like, new HistoryEvent.RegionLost("eu", 0, 3 * SECOND), GONE))
                .contains("is gone");
        assertThat(broken(Check.WINNERS, like, new HistoryEvent.RegionLost("us", 2 * SECOND, 3 * SECOND), GONE))
                .contains("is gone");
    }

    @Test
    void tapIsLostOnlyIfAnOlderStateReturns() {
        HistoryEvent like = like(ONE, "region");
        HistoryEvent unlike = tap(false, 2, FAST, version(6, ONE), "region");
        HistoryEvent liked = new HistoryEvent.FinalRegister(ONE, "u", "p", true, version(5, ONE));
        HistoryEvent unlikedLater = new HistoryEvent.FinalRegister(ONE, "u", "p", false, version(7, "eu"));

        assertThat(broken(Check.REGION_LOSS, like, unlike, REGION_LOST, liked))
                .contains("0 acknowledged likes and 1 unlikes");
        assertThat(broken(Check.REGION_LOSS, like, unlike, REGION_LOST, GONE)).isEmpty();
        assertThat(broken(Check.REGION_LOSS, like, REGION_LOST, liked)).isEmpty();
        assertThat(broken(Check.REGION_LOSS, like, REGION_LOST, unlikedLater)).isEmpty();
    }

    @Test
    void aForwardedTapDependsOnTheDiskOfItsHomeOnly() {
        assertThat(broken(Check.WINNERS, like(TWO, "node"), loss(ONE), GONE)).contains("is gone");
        assertThat(broken(Check.WINNERS, like(TWO, "node"), loss("eu"), GONE)).contains("is gone");
        assertThat(broken(Check.WINNERS, like(TWO, "node"), loss(TWO), GONE)).isEmpty();
    }

    @Test
    void delayedCopyMustNotUndoALaterTap() {
        HistoryEvent unlike = tap(false, 2, FAST, version(6, ONE), "node");
        HistoryEvent lateCopy = new HistoryEvent.FinalRegister(ONE, "u", "p", true, version(7, TWO));

        assertThat(broken(Check.WINNERS, failedOver("node"), unlike, lateCopy)).contains("no tap requested");
    }

    @Test
    void secondCopyMayWinOnlyWithTheSameTimestampAndState() {
        HistoryEvent sameTime = new HistoryEvent.FinalRegister(ONE, "u", "p", true, version(5, TWO));
        HistoryEvent laterTime = new HistoryEvent.FinalRegister(ONE, "u", "p", true, version(6, TWO));
        HistoryEvent otherState = new HistoryEvent.FinalRegister(ONE, "u", "p", false, version(5, TWO));

        assertThat(broken(Check.WINNERS, failedOver("region"), sameTime)).isEmpty();
        assertThat(broken(Check.WINNERS, failedOver("region"), laterTime)).contains("no tap requested");
        assertThat(broken(Check.WINNERS, failedOver("region"), otherState)).contains("no tap requested");
        assertThat(broken(Check.WINNERS, like(ONE, "region"), sameTime)).contains("no tap requested");
    }

    @Test
    void acknowledgedCopyMustSurviveBesideOneWithTheSameTimestamp() {
        HistoryEvent acknowledged = tap(true, 1, FAILED_OVER, version(5, TWO), "region");
        HistoryEvent lowerCopy = new HistoryEvent.FinalRegister(ONE, "u", "p", true, version(5, ONE));

        assertThat(broken(Check.WINNERS, acknowledged, lowerCopy)).contains("has the older");
    }

    @Test
    void firstCopyMayWinOnlyIfTheAcknowledgedCopyIsLost() {
        HistoryEvent firstCopy = new HistoryEvent.FinalRegister(ONE, "u", "p", true, version(4, TWO));

        assertThat(broken(Check.WINNERS, failedOver("region"), loss(ONE), firstCopy))
                .contains("has the older");
        assertThat(broken(Check.WINNERS, failedOver("node"), loss(ONE), firstCopy))
                .isEmpty();
    }

    @Test
    void onlyATapThatFailedOverMayCountTwiceForAWhile() {
        assertThat(broken(Check.COUNT_BOUNDS, like(ONE, "node"), read(ONE, "", 2)))
                .contains("expected 1 to 1");
        assertThat(broken(Check.COUNT_BOUNDS, failedOver("node"), read(ONE, "", 3)))
                .contains("expected 1 to 2");
        assertThat(broken(Check.COUNT_BOUNDS, failedOver("node"), read(ONE, "", 2)))
                .isEmpty();
    }

    @Test
    void aNodeMustCountWhatItIsKnownToHave() {
        assertThat(broken(Check.COUNT_BOUNDS, like(TWO, "node"), read(TWO, "", 0)))
                .contains("counted 0");
        assertThat(broken(Check.COUNT_BOUNDS, like(TWO, "region"), read(ONE, "", 0)))
                .contains("counted 0");
        assertThat(broken(Check.COUNT_BOUNDS, like(TWO, "node"), read(ONE, "", 0)))
                .isEmpty();
        assertThat(broken(Check.COUNT_BOUNDS, like(TWO, "region"), read("eu", "", 0)))
                .isEmpty();
    }

    @Test
    void aReadWithAUserMayHaveTheCountOfTheSibling() {
        assertThat(broken(Check.COUNT_BOUNDS, like(TWO, "region"), read(TWO, "v", 0)))
                .contains("counted 0");
        assertThat(broken(Check.COUNT_BOUNDS, like(TWO, "node"), read(TWO, "v", 0)))
                .isEmpty();
    }

    @Test
    void detectsAStaleReadAtTheSibling() {
        assertThat(broken(Check.REGION_TAPS, like(ONE, "region"), read(TWO, "u", 0)))
                .contains("liked=false");
        assertThat(broken(Check.REGION_TAPS, like(ONE, "region"), read(TWO, "u", 1)))
                .isEmpty();
        assertThat(broken(Check.REGION_TAPS, like(ONE, "region"), read("eu", "u", 0)))
                .isEmpty();
        assertThat(broken(Check.REGION_TAPS, like(ONE, "node"), read(TWO, "u", 0)))
                .isEmpty();
    }

    @Test
    void aTapMayLoseOnlyToAnEarlierTapThatItsNodeLacked() {
        HistoryEvent unlike = tap(false, 2, FAST, version(4, TWO), "region");

        assertThat(broken(Check.REGION_TAPS, like(ONE, "region"), unlike, read(TWO, "u", 1)))
                .contains("liked=true");
        assertThat(broken(Check.REGION_TAPS, like(ONE, "node"), unlike, read(TWO, "u", 1)))
                .isEmpty();
    }

    @Test
    void oneOfThreeNodesMayLackATapButNoneMayLoseIt() {
        nodes = List.of(ONE, TWO, "us/us-3");

        assertThat(broken(Check.WINNERS, like(ONE, "region"), loss(ONE), GONE)).contains("is gone");
        assertThat(broken(Check.REGION_TAPS, like(ONE, "region"), read(TWO, "u", 0)))
                .isEmpty();
        assertThat(broken(Check.COUNT_BOUNDS, like(ONE, "region"), read(TWO, "", 0)))
                .isEmpty();
    }

    @Test
    void onlyATapThatFailedOverMayFindItsOwnCopy() {
        assertThat(broken(Check.OWN_TAPS, firstLikeThatChangedNothing(FAST))).contains("returned changed=false");
        assertThat(broken(Check.OWN_TAPS, firstLikeThatChangedNothing(FAILED_OVER)))
                .isEmpty();
    }

    private static HistoryEvent firstLikeThatChangedNothing(long took) {
        return new HistoryEvent.Tap(
                ONE, "u", "p", true, true, 0, took, OperationResult.OK, 200, false, 1, version(5, ONE), "node", "");
    }

    @Test
    void detectsSiblingsThatNeverReportRegionDurability() {
        assertThat(broken(Check.RUN, like(ONE, "node"))).contains("no tap was acknowledged with");
        assertThat(broken(Check.RUN, like(ONE, "region"))).isEmpty();
    }
}
