package dev.likewise.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.ThroughGateway.Except;
import dev.likewise.node.contract.openapi.ApiDocument;
import dev.likewise.node.contract.openapi.Exchange;
import dev.likewise.node.contract.openapi.ResponseRules;
import dev.likewise.node.feature.likes.BatchTest;
import dev.likewise.node.feature.likes.CachingProxyTest;
import dev.likewise.node.feature.likes.CachingTest;
import dev.likewise.node.feature.likes.ConcurrentSettingsTest;
import dev.likewise.node.feature.likes.FeedCostTest;
import dev.likewise.node.feature.likes.HiddenCountsTest;
import dev.likewise.node.feature.likes.ListsTest;
import dev.likewise.node.feature.live.EventStreamTest;
import dev.likewise.node.feature.live.LiveAuthTest;
import dev.likewise.node.feature.live.LiveSchemaTest;
import dev.likewise.node.feature.live.LiveSocketTest;
import dev.likewise.node.feature.live.LiveTapsTest;
import dev.likewise.node.feature.sample.SampleRoutesTest;
import dev.likewise.node.feature.visitors.VisitorRoutesTest;
import dev.likewise.node.http.auth.BearerTokenTest;
import dev.likewise.node.http.auth.RevocationTest;
import dev.likewise.node.http.limit.RateLimitTest;
import dev.likewise.node.http.server.AmbiguousRequestTest;
import dev.likewise.node.http.server.BodyBudgetTest;
import dev.likewise.node.http.server.CorsTest;
import dev.likewise.node.http.server.DrainTest;
import dev.likewise.node.http.server.Http2Test;
import dev.likewise.node.http.server.HttpCountersTest;
import dev.likewise.node.http.server.LoggedRequestsTest;
import dev.likewise.node.http.server.PipeliningTest;
import dev.likewise.node.http.server.RequestIdTest;
import dev.likewise.node.http.server.SlowClientTest;
import dev.likewise.node.http.server.TlsTest;
import dev.likewise.node.http.server.WebSocketTest;
import dev.likewise.node.ops.console.StaticResourceTest;
import dev.likewise.node.redis.RedisPortTest;
import dev.likewise.node.service.AdmissionTest;
import dev.likewise.node.service.IdempotencyTest;
import dev.likewise.node.service.SessionOverlayTest;
import dev.likewise.node.service.TapTimeTest;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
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
    private static final Map<String, List<String>> EXCLUDED = Map.of(
            "They test the admin port, or the pages of dev. A gateway has its own.",
            List.of(
                    "AdminPort",
                    "AuditRoutes",
                    "BackupRoute",
                    "Console",
                    "ConsolePollingPage",
                    "RegionsMount",
                    "RetireRoute",
                    "RunbookPage"),
            "They test the server below the routes, or the browser. These are the same code in a gateway.",
            List.of(
                    "AddressShare",
                    "ApiReferencePage",
                    "ClientModule",
                    "ForeignPage",
                    "AbandonedRequest",
                    "Http2Flood",
                    "Http2Fuzz",
                    "Http2SlowClient",
                    "RawRequestFuzz"),
            "A gateway treats a node in its initial sync as unavailable.",
            List.of("InitialSyncRoutes"),
            "Its tick lasts a day. At a gateway a post is quiet only two ticks after its first viewer came.",
            List.of("LiveImmediateUpdates"),
            "It trims and breaks the log of one node. GatewayFeedsTest follows the stream of a gateway.",
            List.of("ChangeStream"),
            "It covers both ports. Its public cases run here, in OpenApiViaGateway.",
            List.of("OpenApi"));

    /** These classes mostly test the server below the routes, so they run only with {@code -Dapi.all=true}. */
    @Retention(RetentionPolicy.RUNTIME)
    @EnabledIfSystemProperty(named = "api.all", matches = "true")
    private @interface OnRequest {}

    @AfterAll
    static void noGatewayIsLeft() {
        Awaitility.await()
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .noneMatch(thread -> thread.getName().startsWith("likewise-cells")));
    }

    @Test
    void eachClassThatStartsANodeRunsHereOrIsExcluded() throws IOException {
        Set<String> known = new HashSet<>(
                Set.of("ApiThroughGatewayTest", "FeaturesTest", "GatewayChangesTest", "GatewayTableTest"));
        EXCLUDED.values().forEach(names -> names.forEach(name -> known.add(name + "Test")));
        Arrays.stream(getClass().getDeclaredClasses())
                .filter(inner -> inner.isAnnotationPresent(Nested.class))
                .forEach(again -> known.add(again.getSuperclass().getSimpleName()));
        try (var files = Files.walk(Path.of("src/test/java"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith("Test.java")).toList()) {
                if (Pattern.compile("\\bRunningNode\\b")
                        .matcher(Files.readString(file))
                        .find()) {
                    assertThat(file.getFileName().toString().replace(".java", ""))
                            .isIn(known);
                }
            }
        }
    }

    @Nested
    class RoleMatrixViaGateway extends RoleMatrixTest {}

    /** The cases of {@link OpenApiTest}. */
    @Nested
    class OpenApiViaGateway {
        /** These cases use a cursor that a node has issued, or name a cell. A gateway issues its own cursors. */
        private static final Pattern NODE_SPECIFIC =
                Pattern.compile("(after|cursor|not_before|Last-Event-ID)(=|\":\")A|[?&]cell=");

        private static final Set<String> EXCLUDED = Set.of(
                // A gateway sheds batches based on its own writes, and rejects only the lines of a cell that rejects
                // them.
                "a batch while the node is busy",
                "a batch that cannot be written",
                // A gateway lets settings and reactions wait for capacity, for longer than a case may take.
                "a call while the node is overloaded",
                // These break the fake disk, but the cell responds from memory.
                "a call that hits an internal error: GET /v1/me/settings",
                "a call while the store is unreadable: GET /v1/me/settings",
                "a call that hits an internal error: GET /v1/trending",
                "a call while the store is unreadable: GET /v1/trending",
                // The earlier like is in the user's cell, and these are in the post's.
                "a comment with the idempotency key of a like",
                "a like with the idempotency key of another like",
                "a like whose idempotency key is in flight: PUT /v1/posts/{post}/comments/{id}/like",
                "an unlike with the idempotency key of a like",
                // A gateway covers all users.
                "changes of half the users",
                "changes of other users",
                "ranges at one cell");

        @TestFactory
        Stream<DynamicTest> eachCaseHasItsExpectedOutcomeAndConformsToTheDocument() {
            ApiDocument document;
            try (RunningNode running = new RunningNode()) {
                document = ApiDocument.parse(running.get("/openapi.yaml").body());
            }
            ResponseRules rules = new ResponseRules(document);
            Stream<ApiCase> cases = Boolean.getBoolean("api.all")
                    ? Stream.concat(ApiCases.inBothVersions(document), ApiCases.inOneVersion(document))
                    : ApiCases.handwritten();
            return cases.filter(line -> !line.call().admin() && !EXCLUDED.contains(line.name()))
                    .filter(line -> !EXCLUDED.contains(line.name() + ": " + line.operation()))
                    .filter(line -> !NODE_SPECIFIC
                            .matcher(line.call().target()
                                    + line.call().headers()
                                    + line.call().body())
                            .find())
                    .map(line -> DynamicTest.dynamicTest(line.name(), () -> {
                        Exchange exchange = ApiDriver.HTTP_1_1.run(line);
                        assertThat(ApiCases.mismatch(line, exchange)).isEmpty();
                        assertThat(rules.violations(exchange)).isEmpty();
                    }));
        }
    }

    @Nested
    @Except({
        "likeOfAPostInMemoryReadsNothingFromDisk: this gateway keeps no counts",
        "failedLookupCountsThePostAsNewButNeverRejectsItsId: it breaks the disk of one node",
        "slowLookupDoesNotDelayALike: it stalls the disk of one node"
    })
    class AdmissionViaGateway extends AdmissionTest {}

    @Nested
    @Except("adminRoutesRejectReservedPosts: the admin port")
    class ReservedIdsViaGateway extends ReservedIdsTest {}

    @Nested
    @Except("decompressionBombIsRejected: the admin port")
    @OnRequest
    class BadInputViaGateway extends BadInputTest {}

    @Nested
    @Except(
            "busyNodeShedsBatchesBeforeReadingThem: a gateway sheds by its own writes, and a busy cell slows only its lines")
    class BatchViaGateway extends BatchTest {}

    @Nested
    @OnRequest
    @Except("adminPortRequiresOnlyItsToken: the admin port")
    class BearerTokenViaGateway extends BearerTokenTest {}

    @Nested
    @Except("unexpectedBodyIsRejectedOnTheAdminPortToo: the admin port")
    class AmbiguousRequestViaGateway extends AmbiguousRequestTest {}

    @Nested
    @OnRequest
    class BodyBudgetViaGateway extends BodyBudgetTest {}

    @Nested
    @OnRequest
    class CachingProxyViaGateway extends CachingProxyTest {}

    @Nested
    @Except({
        "regionsAreListedWithTheirUrls: a gateway reports its own links, not those between nodes",
        "likesThatArriveDuringAReadDoNotMakeItsCountLookNewer: the gateway may read twice, and show the likes"
    })
    class CachingViaGateway extends CachingTest {}

    @Nested
    class CorsViaGateway extends CorsTest {}

    @Nested
    @Except({
        "responseIsAttributedToItsRouteOrToNone: it reads the fake metrics of a node",
        "batchWithoutCapacityIsCountedByItsShedReason: the cell counts the lines that it sheds"
    })
    class HttpCountersViaGateway extends HttpCountersTest {}

    @Nested
    @Except("readsBeyondTheQueueLimitAreShed: a gateway's reads hold no thread, and ColdPagesTest covers their budget")
    class DrainViaGateway extends DrainTest {}

    @Nested
    class EventStreamViaGateway extends EventStreamTest {}

    @Nested
    @OnRequest
    class SlowClientViaGateway extends SlowClientTest {}

    @Nested
    class FeedCostViaGateway extends FeedCostTest {}

    @Nested
    @OnRequest
    class FieldFuzzViaGateway extends FieldFuzzTest {}

    @Nested
    class HiddenCountsViaGateway extends HiddenCountsTest {}

    @Nested
    class SampleRoutesViaGateway extends SampleRoutesTest {}

    @Nested
    @OnRequest
    class Http2ViaGateway extends Http2Test {}

    @Nested
    class IdempotencyViaGateway extends IdempotencyTest {}

    @Nested
    class ListsViaGateway extends ListsTest {}

    @Nested
    @OnRequest
    class LiveAuthViaGateway extends LiveAuthTest {}

    @Nested
    @OnRequest
    class LiveSchemaViaGateway extends LiveSchemaTest {}

    @Nested
    @Except({
        "changeBetweenReadAndSubscriptionIsSent: the gateway reads twice, and shows only the newer count",
        "subscriptionsPerSocketAreLimited: the first counts of two subscriptions come in any order",
        "slowReaderGetsTheLatestCount: without the cache, its 120,000 counts take minutes"
    })
    class LiveSocketViaGateway extends LiveSocketTest {
        /** A gateway can learn a count before the cell pushes the like behind it, and then sends the count twice. */
        @Test
        @Override
        protected void ownTapFromAnotherDeviceIsSentWithTheCount() {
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
    class LiveTapsViaGateway extends LiveTapsTest {}

    @Nested
    class LoggedRequestsViaGateway extends LoggedRequestsTest {}

    @Nested
    class RequestIdViaGateway extends RequestIdTest {}

    @Nested
    @Except(
            "requestsBeyondThePipelineLimitStillGetResponses: its last taps wait so long that only a fake node accepts them")
    @OnRequest
    class PipeliningViaGateway extends PipeliningTest {}

    @Nested
    class PrivateReadsViaGateway extends PrivateReadsTest {}

    @Nested
    class RateLimitViaGateway extends RateLimitTest {}

    @Nested
    @OnRequest
    @Except({
        "writesWaitForCapacityUntilATimeout: a gateway sheds by its own writes, not by a busy cell",
        "messageWaitsForTheEndOfTheExecReply: a gateway's first subscriber also gets the present count",
        "patternSubscriberThatWouldMissCountsIsDisconnected: it blocks the reads of the node, so the cell pushes nothing",
        "eachNodeFailureHasItsError: a gateway returns TRYAGAIN for a cell that cannot write",
        "writesAreBatchedRepliesKeepTheirOrderAndAReadDelaysLaterWrites: two cells get the writes in any order",
        "anExpiredTokenStopsCommandsAndMessages: its subscriber gets that first count too",
        "longPipelineWaitsForItsWindow: a gateway sends the writes of one like in turn"
    })
    class RedisPortViaGateway extends RedisPortTest {}

    @Nested
    @Except(
            "onlyOneOfConcurrentStrictUnlikesSucceeds: it waits until both are at the node, and a gateway sends them in turn")
    class SessionOverlayViaGateway extends SessionOverlayTest {}

    @Nested
    @OnRequest
    class RevocationViaGateway extends RevocationTest {}

    @Nested
    class ConcurrentSettingsViaGateway extends ConcurrentSettingsTest {}

    @Nested
    class StaticResourceViaGateway extends StaticResourceTest {}

    @Nested
    @OnRequest
    class StatusCodesViaGateway extends StatusCodesTest {}

    @Nested
    class TapTimeViaGateway extends TapTimeTest {}

    @Nested
    @OnRequest
    class TlsViaGateway extends TlsTest {}

    @Nested
    class VisitorRoutesViaGateway extends VisitorRoutesTest {}

    @Nested
    @OnRequest
    class WebSocketViaGateway extends WebSocketTest {}
}
