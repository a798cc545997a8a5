package dev.likewise.node.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.runtime.peer.ClockWatch.Assessment;
import dev.likewise.node.runtime.peer.ClockWatch.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClockWatchTest {
    private static final long LIMIT_MICROS = 500_000;
    private static final long ROUND_TRIP_MICROS = 2_000;

    private final ClockWatch watch = new ClockWatch("eu", LIMIT_MICROS);

    private static PeerStatus peer(String name, String state, long offsetMillis, long roundTripMicros) {
        return new PeerStatus(
                name, "eu", "", state, "", "", 0, true, 0, 0, roundTripMicros, 1_000 * offsetMillis, 0, 0, 0, 0);
    }

    private Assessment assess(String offsetsMillis) {
        List<PeerStatus> peers = new ArrayList<>();
        for (String offset :
                offsetsMillis.isBlank() ? new String[0] : offsetsMillis.strip().split(" ")) {
            peers.add(peer("p" + peers.size(), "up", Long.parseLong(offset), ROUND_TRIP_MICROS));
        }
        return watch.evaluate(peers, Verdict.RIGHT);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''                  | RIGHT",
                "0                   | RIGHT",
                "390 390 -390        | RIGHT",
                // With one peer it is impossible to tell which clock is wrong.
                "2000                | SUSPECT",
                "-2000               | SUSPECT",
                "2000 0              | SUSPECT",
                // Two that do not agree with each other prove nothing.
                "2000 5000           | SUSPECT",
                "2000 -2000          | SUSPECT",
                "2000 2010           | WRONG",
                "-86400000 -86400001 | WRONG",
                "410 410             | WRONG",
                "2000 2010 1         | WRONG",
                // As many agree with this node as with each other, itself not counted.
                "2000 2010 1 2       | SUSPECT",
                "2000 2010 1 2 2020  | WRONG",
                // A chain of clocks, each close to the next, does not count as agreement.
                "500 590 680         | WRONG",
                "2000 2090 2180 0 1  | SUSPECT",
            })
    void clockIsWrongOnlyIfAnAgreeingMajorityDiffers(String offsetsMillis, Verdict verdict) {
        assertThat(assess(offsetsMillis).verdict()).isEqualTo(verdict);
    }

    @Test
    void messageNamesThePeersAndTheOffset() {
        assertThat(assess("2000 2010").message())
                .isEqualTo(
                        "this node's clock is off by -2010 ms from p0 and p1, which agree with each other: correct this node's clock");
        assertThat(assess("-700").message())
                .isEqualTo("the clock of p0 is off by -700 ms from this node's: correct whichever clock is wrong");
    }

    @Test
    void onlyMeasuredLinksThatAreUpCount() {
        assertThat(watch.evaluate(
                                List.of(
                                        peer("a", "down", 9_000, ROUND_TRIP_MICROS),
                                        peer("b", "up", 9_000, -1),
                                        peer("c", "up", 0, ROUND_TRIP_MICROS)),
                                Verdict.RIGHT)
                        .verdict())
                .isEqualTo(Verdict.RIGHT);
    }

    /** An offset within half the round-trip time is measurement error. */
    @Test
    void slowLinkDoesNotIndicateSkew() {
        assertThat(watch.evaluate(List.of(peer("a", "up", 450, 400_000), peer("b", "up", 450, 400_000)), Verdict.RIGHT)
                        .verdict())
                .isEqualTo(Verdict.RIGHT);
    }

    @Test
    void verdictClearsOnlyWellBelowTheLimit() {
        List<PeerStatus> peers =
                List.of(peer("a", "up", 350, ROUND_TRIP_MICROS), peer("b", "up", 350, ROUND_TRIP_MICROS));
        assertThat(watch.evaluate(peers, Verdict.RIGHT).verdict()).isEqualTo(Verdict.RIGHT);
        assertThat(watch.evaluate(peers, Verdict.WRONG).verdict()).isEqualTo(Verdict.WRONG);
    }

    /** This node is in {@code eu}. */
    @ParameterizedTest
    @CsvSource({
        "us:2000 us:2000, SUSPECT",
        "eu:0 us:2000 us:2000, SUSPECT",
        "ap:0 us:2000 us:2000 us:2000, SUSPECT",
        "eu:2000 us:2000 us:2000, WRONG",
        "eu:0 eu:0 us:2000 ap:2000, WRONG",
        "sa:900 sa:900 sa:900 us:2000 ap:2000, WRONG"
    })
    void aRegionHasOneVote(String offsetsMillis, Verdict verdict) {
        List<PeerStatus> peers = new ArrayList<>();
        for (String peer : offsetsMillis.split(" ")) {
            String region = peer.split(":")[0];
            long offset = 1_000 * Long.parseLong(peer.split(":")[1]);
            peers.add(new PeerStatus(
                    "p" + peers.size(),
                    region,
                    "",
                    "up",
                    "",
                    "1.0.0",
                    1,
                    true,
                    0,
                    0,
                    ROUND_TRIP_MICROS,
                    offset,
                    0,
                    0,
                    0,
                    0));
        }

        assertThat(watch.evaluate(peers, Verdict.RIGHT).verdict()).isEqualTo(verdict);
    }
}
