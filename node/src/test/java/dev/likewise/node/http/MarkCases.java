package dev.likewise.node.http;

import java.util.List;
import java.util.stream.Stream;

/** Several reactions, shares and saves, as they go well and as only they can go wrong. */
final class MarkCases {
    private static final String HEART = "/v1/posts/p1/reactions/%E2%9D%A4%EF%B8%8F?user=u1";

    private MarkCases() {}

    static Stream<ApiCase> all() {
        return Stream.of(
                        List.of(ApiCase.of("the names of reactions", "GET", "/v1/reactions", "/v1/reactions")),
                        reactions("PUT"),
                        reactions("DELETE"),
                        marks("/v1/me/shares"),
                        marks("/v1/me/saves"))
                .flatMap(List::stream);
    }

    private static List<ApiCase> reactions(String method) {
        ApiCase call = ApiCase.of("one of several reactions", method, "/v1/posts/{post}/reactions/{reaction}", HEART)
                .with("X-User-Id", "u1");
        ApiCase several = call.after(Givens::severalReactions);
        return List.of(
                several,
                several.named("a reaction without counts").after(Givens::hidden),
                call.named("a reaction by the wrong route").refused(409, "conflict"));
    }

    private static List<ApiCase> marks(String path) {
        ApiCase put = ApiCase.of("a mark", "PUT", path + "/{post}", path + "/p1?user=u1")
                .with("X-User-Id", "u1");
        ApiCase page = ApiCase.of("no marks", "GET", path, path + "?user=u1&limit=1&cursor=")
                .with("X-User-Id", "u1");
        return List.of(
                put,
                put.named("a mark without a count").after(Givens::hidden),
                put.named("a mark that got lost").after(Givens::failing).refused(503, "outcome-unknown"),
                put.named("a mark that is taken back").by("DELETE"),
                page,
                page.named("the first of two marks")
                        .after(running -> running.send("PUT", path + "/p1", "u1", ""))
                        .after(running -> running.send("PUT", path + "/p2", "u1", "")));
    }
}
