package dev.likewise.node.contract;

import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.testing.TestNodes;
import java.util.stream.Stream;

/** Success cases and route-specific failures of views and trending posts. */
final class ViewerCases {
    private static final String LINES = "application/x-ndjson";
    private static final String TOKEN = "Bearer " + TestTokens.longLived("u1", "trending:read");

    private ViewerCases() {}

    static Stream<ApiCase> all() {
        ApiCase views = ApiCase.of("a view", "POST", "/v1/views", "/v1/views")
                .sending(LINES, "{\"post\":\"p1\",\"viewer\":\"v1\"}\n")
                .gives(202);
        ApiCase trending = ApiCase.of("trending posts", "GET", "/v1/trending", "/v1/trending?limit=2");
        return Stream.of(
                views,
                views.named("a view without a post").sending(LINES, "{}").rejectedFor("body"),
                views.named("too many views")
                        .sending(LINES, "\n".repeat(10_001))
                        .rejected(413, "content-too-large"),
                views.named("a view during the initial sync")
                        .after(running -> running.node.joining = true)
                        .rejected(503, "not-readable"),
                trending,
                trending.named("trending posts without counts")
                        .on(TestNodes::withTokens)
                        .after(running -> running.call(
                                "PUT",
                                running.uri("/v1/me/settings"),
                                "{\"hide_counts\":true}",
                                "Content-Type",
                                "application/json",
                                "Authorization",
                                TOKEN))
                        .with("Authorization", TOKEN));
    }
}
