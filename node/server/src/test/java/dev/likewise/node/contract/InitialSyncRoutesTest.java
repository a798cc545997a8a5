package dev.likewise.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Before its initial sync, a new node lacks the cluster's data and must not serve its empty state as a result. */
class InitialSyncRoutesTest {
    private RunningNode running;

    @BeforeEach
    void start() {
        running = new RunningNode();
        running.like("p", "u");
        running.node.joining = true;
    }

    @AfterEach
    void stop() {
        running.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/posts/p/likes",
                "/v1/posts/p/likers?user=u",
                "/v1/likes?posts=p",
                "/v1/me/liked?posts=p&user=u",
                "/v1/me/likes?user=u",
                "/v1/posts/p/settings",
                "/v1/me/settings?user=u",
                "/v1/posts/p/comments",
                "/v1/posts/p/comment-settings",
                "/v1/moderation/queue",
                "/v1/changes",
                "/v1/export",
                "/v1/me/relations/shares?user=u",
                "/v1/me/relations/saves?user=u",
                "/v1/me/blocked?user=u",
                "/v1/me/hidden-words?user=u",
                "/v1/posts/p/likes/stream",
                "/v1/likes/stream?posts=p"
            })
    void replicatedDataIsNotServedYet(String path) {
        HttpResponse<String> response = running.get(path);

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).contains("/problems/not-readable").contains("joining");
        assertThat(response.headers().firstValue("Retry-After")).hasValue("1");
        running.node.joining = false;
        if (!path.contains("stream")) {
            assertThat(running.get(path).statusCode()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/ping",
                "/v1/regions",
                "/v1/relations",
                "/v1/reactions",
                "/v1/posts/p/vector",
                "/v1/posts/p/likers/u"
            })
    void nodeLocalRoutesAreServed(String path) {
        assertThat(running.get(path).statusCode()).isBetween(200, 204);
    }

    /** A comment that the node lacks would be a 404, and a block that it lacks would let a user write. */
    @Test
    void noCommentOrRelationRouteIsServed() {
        List<ApiCase> cases = Stream.concat(CommentCases.all(), RelationCases.all())
                .filter(line ->
                        !List.of("GET /v1/reactions", "GET /v1/relations").contains(line.operation()))
                .toList();
        for (ApiCase line : ApiCases.firstByOperation(cases).values()) {
            RawClient.ReceivedResponse response = ApiDriver.HTTP_1_1.execute(
                    line.call().admin() ? running.http.adminAddress() : running.http.httpAddress(), line.call());

            assertThat(response.body()).as(line.operation()).contains("/problems/not-readable", "joining");
        }
    }

    @Test
    void lookupIsNotServed() {
        assertThat(running.call(
                                "POST",
                                running.uri("/v1/likes:lookup"),
                                "{\"posts\":[\"p\"]}",
                                "Content-Type",
                                "application/json")
                        .statusCode())
                .isEqualTo(503);
    }
}
