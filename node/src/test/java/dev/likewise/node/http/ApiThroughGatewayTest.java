package dev.likewise.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.ThroughGateway.Except;
import dev.likewise.node.http.openapi.AnswerRules;
import dev.likewise.node.http.openapi.ApiDocument;
import dev.likewise.node.http.openapi.Exchange;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

/** The tests of the public port, against a gateway over two cells. */
@ExtendWith(ThroughGateway.class)
@Slow
class ApiThroughGatewayTest {
    private static final Map<String, List<String>> LEFT_OUT = Map.of(
            "They test the admin port, or the pages of dev. A gateway has its own.",
            List.of("AdminPort", "AuditRoutes", "BackupRoute", "Console", "RegionsMount", "RetireRoute"),
            "They test the server below the routes, or the browser. These are the same code in a gateway.",
            List.of(
                    "AddressShare",
                    "ClientModule",
                    "ForeignPage",
                    "GivenUp",
                    "Http2Flood",
                    "Http2Fuzz",
                    "Http2SlowClient",
                    "RawRequestFuzz"),
            "To a gateway, a node that joins is a node that is away.",
            List.of("Joining"),
            "Its tick lasts a day. At a gateway a post is quiet only two ticks after its first viewer came.",
            List.of("LiveAtOnce"),
            "It trims and breaks the log of one node. GatewayFeedsTest follows the stream of a gateway.",
            List.of("ChangeStream"),
            "It covers both ports. Its public cases run here, in DocumentAgain.",
            List.of("OpenApi"));

    /** These classes mostly test the server below the routes, so they run only with {@code -Dapi.all=true}. */
    @Retention(RetentionPolicy.RUNTIME)
    @EnabledIfSystemProperty(named = "api.all", matches = "true")
    private @interface OnRequest {}

    @AfterAll
    static void noGatewayIsLeft() {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .noneMatch(thread -> thread.getName().startsWith("likewise-cells")));
    }

    @Test
    void eachClassThatStartsANodeRunsHereOrHasAReason() throws IOException {
        Set<String> known = new HashSet<>(Set.of("ApiThroughGatewayTest", "GatewayTableTest"));
        LEFT_OUT.values().forEach(names -> names.forEach(name -> known.add(name + "Test")));
        Arrays.stream(getClass().getDeclaredClasses())
                .filter(inner -> inner.isAnnotationPresent(Nested.class))
                .forEach(again -> known.add(again.getSuperclass().getSimpleName()));
        try (var files = Files.newDirectoryStream(Path.of("src/test/java/dev/likewise/node/http"), "*Test.java")) {
            for (Path file : files) {
                if (Files.readString(file).contains("RunningNode")) {
                    assertThat(file.getFileName().toString().replace(".java", ""))
                            .isIn(known);
                }
            }
        }
    }

    /** The cases of {@link OpenApiTest}. */
    @Nested
    class DocumentAgain {
        /** These cases have a cursor that a node has made, or name a cell. A gateway makes its own cursors. */
        private static final Pattern OF_A_NODE = Pattern.compile("(after|cursor|not_before|Last-Event-ID)=A|[?&]cell=");

        private static final Set<String> LEFT_OUT = Set.of(
                // A gateway sheds batches by its own writes, and rejects only the lines of a cell that refuses.
                "a batch at a bad time",
                "a batch that cannot be written",
                // A gateway lets settings and marks wait for room, and then says "outcome-unknown".
                "a call too many",
                // These break the fake disk, and the cell answers from memory.
                "a call that meets a bug: GET /v1/me/settings",
                "a call that cannot be read: GET /v1/me/settings",
                "a call that meets a bug: GET /v1/trending",
                "a call that cannot be read: GET /v1/trending",
                // A gateway has all users.
                "changes of half the users");

        @TestFactory
        Stream<DynamicTest> eachCallComesOutAsItShouldAndKeepsToTheDocument() {
            ApiDocument document;
            try (RunningNode running = new RunningNode()) {
                document = ApiDocument.parse(running.get("/openapi.yaml").body());
            }
            AnswerRules rules = new AnswerRules(document);
            Stream<ApiCase> cases = Boolean.getBoolean("api.all")
                    ? Stream.concat(ApiCases.inBothVersions(document), ApiCases.inOneVersion(document))
                    : ApiCases.byHand();
            return cases.filter(line -> !line.call().admin() && !LEFT_OUT.contains(line.name()))
                    .filter(line -> !LEFT_OUT.contains(line.name() + ": " + line.operation()))
                    .filter(line -> !OF_A_NODE
                            .matcher(line.call().target() + line.call().headers())
                            .find())
                    .map(line -> DynamicTest.dynamicTest(line.name(), () -> {
                        Exchange exchange = ApiDriver.HTTP_1_1.run(line);
                        assertThat(ApiCases.mistake(line, exchange)).isEmpty();
                        assertThat(rules.complaints(exchange)).isEmpty();
                    }));
        }
    }

    @Nested
    @Except({
        "likeOfAPostInMemoryReadsNothingFromDisk: this gateway keeps no counts",
        "failedLookupCountsThePostAsNewButNeverRejectsItsId: it breaks the disk of one node",
        "slowLookupDoesNotHoldUpALike: it stalls the disk of one node"
    })
    class AdmissionAgain extends AdmissionTest {}

    @Nested
    @Except("adminRoutesRejectReservedPosts: the admin port")
    class ReservedIdsAgain extends ReservedIdsTest {}

    @Nested
    @Except("aBodyThatInflatesTooFarIsRefused: the admin port")
    @OnRequest
    class BadInputAgain extends BadInputTest {}

    @Nested
    @Except(
            "aBusyNodeShedsBatchesBeforeTheyAreRead: a gateway sheds by its own writes, and a busy cell slows only its lines")
    class BatchAgain extends BatchTest {}

    @Nested
    @OnRequest
    @Except("theAdminPortAsksForItsTokenAndThenForNothingElse: the admin port")
    class BearerTokenAgain extends BearerTokenTest {}

    @Nested
    @Except("aBodyThatNobodyReadsIsRefusedOnTheAdminPortToo: the admin port")
    class BelievedPartsAgain extends BelievedPartsTest {}

    @Nested
    @OnRequest
    class BodyBudgetAgain extends BodyBudgetTest {}

    @Nested
    @OnRequest
    class CachingProxyAgain extends CachingProxyTest {}

    @Nested
    @Except({
        "regionsSayWhereTheyAreServed: a gateway reports its own links, not those between nodes",
        "likesThatArriveDuringAReadDoNotMakeItsCountLookNewer: the gateway may read twice, and show the likes"
    })
    class CachingAgain extends CachingTest {}

    @Nested
    class CorsAgain extends CorsTest {}

    @Nested
    @Except({
        "anAnswerCountsForItsRouteAndOthersForNone: it reads the fake metrics of a node",
        "whatThereIsNoRoomForIsCountedAsThat: the cell counts the lines that it sheds"
    })
    class CountsAgain extends CountsTest {}

    @Nested
    class DrainAgain extends DrainTest {}

    @Nested
    class EventStreamAgain extends EventStreamTest {}

    @Nested
    @OnRequest
    class SlowClientAgain extends SlowClientTest {}

    @Nested
    class FeedCostAgain extends FeedCostTest {}

    @Nested
    @OnRequest
    class FieldFuzzAgain extends FieldFuzzTest {}

    @Nested
    class HiddenCountsAgain extends HiddenCountsTest {}

    @Nested
    @OnRequest
    class Http2Again extends Http2Test {}

    @Nested
    class IdempotencyAgain extends IdempotencyTest {}

    @Nested
    class ListsAgain extends ListsTest {}

    @Nested
    @OnRequest
    class LiveAuthAgain extends LiveAuthTest {}

    @Nested
    @OnRequest
    class LiveSchemaAgain extends LiveSchemaTest {}

    @Nested
    @Except({
        "whatChangesBetweenTheLookAndTheWatchIsTold: the gateway reads twice, and shows only the newer count",
        "noMorePostsAreWatchedThanMayBe: the first counts of two subscriptions come in any order",
        "whoDoesNotReadIsShownTheLatestCountWhenTheyDo: without the cache, its 120,000 counts take minutes"
    })
    class LiveSocketAgain extends LiveSocketTest {
        /** A gateway can learn a count before the cell pushes the like behind it, and then sends the count twice. */
        @Test
        @Override
        void whatTheUserTapsElsewhereIsToldWithTheCount() {
            try (SocketClient own = SocketClient.of(running, "u8").subscribe("p1");
                    SocketClient other = SocketClient.of(running, "u9").subscribe("p1")) {
                own.next("count");
                other.next("count");

                running.like("p1", "u8");
                assertThat(nextWithLike(own)).contains("\"count\":1", "\"liked\":true");
                assertThat(other.next("count").has("liked")).isFalse();

                running.unlike("p1", "u8");
                assertThat(nextWithLike(own)).contains("\"count\":0", "\"liked\":false");
            }
        }

        private String nextWithLike(SocketClient client) {
            JsonNode first = client.next("count");
            return (first.has("liked") ? first : client.next("count")).toString();
        }
    }

    @Nested
    class LiveTapsAgain extends LiveTapsTest {}

    @Nested
    class LoggedRequestsAgain extends LoggedRequestsTest {}

    @Nested
    @Except("moreRequestsThanMayWaitAreAnsweredAllTheSame: its last taps wait so long that only a fake node takes them")
    @OnRequest
    class PipeliningAgain extends PipeliningTest {}

    @Nested
    class RateLimitAgain extends RateLimitTest {}

    @Nested
    @OnRequest
    @Except({
        "writesWaitForRoomButNotForEver: a gateway sheds by its own writes, not by a busy cell",
        "aMessageWaitsForTheEndOfTheReplyToExec: a gateway's first subscriber also gets the present count",
        "aPatternThatWouldMissCountsLosesItsConnection: it blocks the reads of the node, so the cell pushes nothing",
        "eachTroubleOfTheNodeHasItsError: a gateway says TRYAGAIN for a cell that cannot write",
        "writesGoTogetherRepliesKeepTheirOrderAndAReadHoldsLaterWritesBack: two cells get the writes in any order",
        "anExpiredTokenStopsCommandsAndMessages: its subscriber gets that first count too",
        "aLongPipelineWaitsForItsWindow: a gateway sends the writes of one like in turn"
    })
    class RedisPortAgain extends RedisPortTest {}

    @Nested
    @Except("ofStrictUnlikesAtOnceOneIsTaken: it waits until both are at the node, and a gateway sends them in turn")
    class SessionOverlayAgain extends SessionOverlayTest {}

    @Nested
    @OnRequest
    class RevocationAgain extends RevocationTest {}

    @Nested
    class SettingsAtOnceAgain extends SettingsAtOnceTest {}

    @Nested
    class StaticResourceAgain extends StaticResourceTest {}

    @Nested
    @OnRequest
    class StatusCodesAgain extends StatusCodesTest {}

    @Nested
    class TapTimeAgain extends TapTimeTest {}

    @Nested
    @OnRequest
    class TlsAgain extends TlsTest {}

    @Nested
    class VisitorRoutesAgain extends VisitorRoutesTest {}

    @Nested
    @OnRequest
    class WebSocketAgain extends WebSocketTest {}
}
