package dev.likewise.node.contract;

import dev.likewise.node.testing.NodeFixtures;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestNodes;
import java.util.List;
import java.util.stream.Stream;

/** Success cases and route-specific failures of the names of reactions, and of named relations. */
final class RelationCases {
    private RelationCases() {}

    static Stream<ApiCase> all() {
        return Stream.of(
                        List.of(ApiCase.of("the names of reactions", "GET", "/v1/reactions", "/v1/reactions")),
                        namedWrites(),
                        namedReads(),
                        followers())
                .flatMap(List::stream);
    }

    private static ApiCase ofShares(String method, String template, String query) {
        String path = template.replace("{relation}", "shares")
                .replace("{target}", "p1")
                .replace("{actor}", "u1");
        return ApiCase.of("shares", method, template, path + "?user=u1" + query).with("X-User-Id", "u1");
    }

    private static ApiCase in(String relation, ApiCase call) {
        return call.named("the relation " + relation).to(call.call().target().replace("shares", relation));
    }

    private static ApiCase withSession(ApiCase call) {
        return call.with("Likewise-Session", NodeFixtures.EMPTY_SESSION);
    }

    private static List<ApiCase> namedWrites() {
        String template = "/v1/me/relations/{relation}/{target}";
        ApiCase put = TapCases.withAllHeaders(ofShares("PUT", template, ""));
        ApiCase delete = put.named("removing a share").by("DELETE");
        return List.of(
                put.gives(201),
                delete,
                put.named("a repeated share").after(RelationCases::twoShares),
                put.named("a replayed share")
                        .after(running ->
                                running.call("PUT", running.uri(put.call().target()), "", "Idempotency-Key", "k"))
                        .after(RelationCases::twoShares)
                        .gives(201),
                ofShares("PUT", template, "")
                        .named("a late share")
                        .after(RelationCases::twoShares)
                        .with("Likewise-Tap-Age", "60000"),
                in("saves", put).gives(201),
                put.named("a share with a hidden count")
                        .after(NodeFixtures::hidden)
                        .gives(201),
                put.named("a share whose write fails")
                        .after(NodeFixtures::failing)
                        .rejected(503, "outcome-unknown"),
                in("unknown", put).rejected(404, "not-found"),
                in("unknown", delete).rejected(404, "not-found"));
    }

    private static List<ApiCase> followers() {
        ApiCase removal = ApiCase.of(
                        "removing a follower", "DELETE", "/v1/me/followers/{other}", "/v1/me/followers/u2?user=u1")
                .with("X-User-Id", "u1");
        return List.of(
                removal.on(TestNodes::withFollows).gives(204),
                removal.named("a follower on a node without follows").rejected(404, "not-found"));
    }

    private static List<ApiCase> namedReads() {
        String page = "&limit=1&cursor=";
        Stream<ApiCase> reads = Stream.of(
                        withSession(ofShares("GET", "/v1/relations/{relation}", "&targets=p1,p2")),
                        withSession(ofShares("GET", "/v1/relations/{relation}/{target}", "")),
                        ofShares("GET", "/v1/relations/{relation}/{target}/users", page),
                        ofShares("GET", "/v1/relations/{relation}/{target}/stream", "")
                                .with("Last-Event-ID", "1"),
                        withSession(ofShares("GET", "/v1/me/relations/{relation}", page)),
                        ofShares("GET", "/v1/users/{actor}/relations/{relation}", page),
                        ofShares("GET", "/v1/users/{actor}/relations/{relation}/count", ""))
                .flatMap(call -> Stream.of(
                        call,
                        call.named("two shares").after(RelationCases::twoShares),
                        call.named("hidden shares").after(NodeFixtures::hidden).after(NodeFixtures::hiddenByViewer),
                        in("unknown", call).rejected(404, "not-found")))
                // A stream has no event for a hidden count.
                .filter(call -> !(call.name().equals("hidden shares")
                        && call.operation().endsWith("/stream")));
        Stream<ApiCase> behind = Stream.of(
                        ofShares("GET", "/v1/relations/{relation}", "&targets=p1"),
                        ofShares("GET", "/v1/relations/{relation}/{target}", ""))
                .map(call -> call.named("shares at a node that is behind the session")
                        .with("Likewise-Session", NodeFixtures.AHEAD));
        return Stream.of(
                        Stream.of(ApiCase.of("the relations", "GET", "/v1/relations", "/v1/relations")),
                        reads,
                        behind,
                        Stream.of(ofShares(
                                "GET",
                                "/v1/relations/{relation}/{target}/users",
                                page + ReadCases.cursorOfLongList("shares of p1"))))
                .flatMap(cases -> cases)
                .toList();
    }

    private static void twoShares(RunningNode running) {
        running.send("PUT", "/v1/me/relations/shares/p1", "u1", "");
        running.send("PUT", "/v1/me/relations/shares/p2", "u1", "");
    }
}
