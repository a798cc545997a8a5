package dev.likewise.node.feature.changes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.testing.MemoryNode;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestJson;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The change feed at a gateway whose two cells run a newer version. */
class GatewayChangesTest {
    private static final String COMMON =
            """
            "date_us":1700000000000000,"at":"2023-11-14T22:13:20.000Z","version":"%s","region":"eu","shard":1,\
            "added":{"list":[1,"two",null],"large":9007199254740993}\
            """.formatted(new Stamp(HybridTimestamp.ofMicros(1_700_000_000_000_000L), MemoryNode.OTHER));

    /** Responds to every request for a page with the same lines. */
    private record NewerCell(Feature current, String lines) implements Feature {
        @Override
        public List<RouteSpec> routes() {
            Route page = (request, responder) -> responder.respond(FeedQuery.page(Ids.utf8(lines), "next", false));
            return List.of(
                    RouteSpec.get(FeedQuery.CHANGES, Media.NDJSON, page),
                    RouteSpec.get(FeedQuery.EXPORT, Media.NDJSON, page));
        }

        @Override
        public List<RouteSpec> gatewayRoutes() {
            return current.gatewayRoutes();
        }

        @Override
        public void close() {
            current.close();
        }
    }

    private static RunningNode gatewayOver(String lines) {
        return RunningNode.gateway(
                feature -> feature instanceof ChangesFeature ? new NewerCell(feature, lines) : feature);
    }

    private static String likeInSecondCell(String post) {
        String user = IntStream.range(0, 100)
                .mapToObj(i -> "u" + i)
                .filter(id -> UserRange.positionOf(id) >= UserRange.ALL.middle())
                .findFirst()
                .orElseThrow();
        return "{\"post\":\"" + post + "\",\"user\":\"" + user + "\",\"liked\":true," + COMMON + "}\n";
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/changes?after=0", "/v1/export"})
    void linesThatNeedNoAuthorAreUnchanged(String target) {
        String lines = likeInSecondCell("anonymous")
                + "{\"post\":\"p\",\"base_count\":7,\"liked\":true," + COMMON + "}\n"
                + "{\"relation_id\":3,\"subject\":\"p\",\"element\":\"e\",\"present\":true," + COMMON + "}\n";
        try (RunningNode gateway = gatewayOver(lines)) {
            assertThat(gateway.get(target).body()).isEqualTo(lines + lines);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/changes?after=0", "/v1/export"})
    void lineThatGainsAnAuthorKeepsUnknownFields(String target) {
        String line = likeInSecondCell("p");
        try (RunningNode gateway = gatewayOver(line)) {
            assertThat(gateway.send("PUT", "/v1/posts/p/settings", "cy", "{\"author\":\"cy\",\"hide_count\":false}")
                            .statusCode())
                    .isEqualTo(200);

            String page = gateway.get(target).body();

            JsonNode expected = ((ObjectNode) TestJson.tree(line)).put("post_author", "cy");
            assertThat(page.lines().map(TestJson::tree)).containsExactly(expected, expected);
            assertThat(page).contains(COMMON).endsWith("\n");
        }
    }
}
