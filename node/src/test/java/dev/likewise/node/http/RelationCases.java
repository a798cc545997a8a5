package dev.likewise.node.http;

import dev.likewise.node.http.openapi.ApiDocument;
import dev.likewise.node.http.openapi.Operation;
import java.util.List;
import java.util.stream.Stream;

/** Success cases and route-specific failures of multiple reactions, and of all relations like shares and saves. */
final class RelationCases {
    private static final String HEART = "/v1/posts/p1/reactions/%E2%9D%A4%EF%B8%8F?user=u1";
    private static final List<String> POST_LISTS = postLists();

    private RelationCases() {}

    static Stream<ApiCase> all() {
        return Stream.of(
                        List.of(ApiCase.of("the names of reactions", "GET", "/v1/reactions", "/v1/reactions")),
                        reactions("PUT"),
                        reactions("DELETE"),
                        POST_LISTS.stream()
                                .flatMap(path -> postList(path).stream())
                                .toList())
                .flatMap(List::stream);
    }

    /** Returns the documented paths that list a user's posts, such as {@code /v1/me/saves}. */
    private static List<String> postLists() {
        return ApiDocument.fromSource().operations().stream()
                .filter(operation -> operation.respondsWithSchema(200, "PostsPage"))
                .map(Operation::template)
                .toList();
    }

    private static List<ApiCase> reactions(String method) {
        ApiCase call = ApiCase.of("one of several reactions", method, "/v1/posts/{post}/reactions/{reaction}", HEART)
                .with("X-User-Id", "u1");
        ApiCase several = call.after(NodeFixtures::severalReactions);
        return List.of(
                several,
                several.named("a reaction without counts").after(NodeFixtures::hidden),
                call.named("a reaction by the wrong route").refused(409, "conflict"));
    }

    private static List<ApiCase> postList(String path) {
        ApiCase put = ApiCase.of("a share or save", "PUT", path + "/{post}", path + "/p1?user=u1")
                .with("X-User-Id", "u1");
        ApiCase page = ApiCase.of("no shares or saves", "GET", path, path + "?user=u1&limit=1&cursor=")
                .with("X-User-Id", "u1");
        return List.of(
                put,
                put.named("a share or save with a hidden count").after(NodeFixtures::hidden),
                put.named("a share or save whose write fails")
                        .after(NodeFixtures::failing)
                        .refused(503, "outcome-unknown"),
                put.named("removing a share or save").by("DELETE"),
                page,
                page.named("the first of two shares or saves")
                        .after(running -> running.send("PUT", path + "/p1", "u1", ""))
                        .after(running -> running.send("PUT", path + "/p2", "u1", "")));
    }
}
