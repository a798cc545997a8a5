package dev.likewise.node.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.contract.ApiCase.Call;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.node.feature.transfer.DumpValues;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.redis.RedisServer;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.node.testing.MemoryNode;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No route or protocol accepts an id that Likewise uses itself. */
@Slow
class ReservedIdsTest {
    private static final String COMMENT = "015b5a3c-7e21-7a40-8c55-0d1f6b2e9a11";
    private static final List<String> NEVER_USERS =
            List.of("~comment:", "~comment:" + COMMENT, "~wrote:" + COMMENT, "~visitor:", Relation.UNKNOWN_LIKERS);
    private static final List<String> RESERVED = List.of(
            "~comment:", "~comment:" + COMMENT, "~wrote:" + COMMENT, VisitorCases.VISITOR, Relation.UNKNOWN_LIKERS);

    private static String encoded(String id) {
        return URLEncoder.encode(id, StandardCharsets.UTF_8);
    }

    /** For each operation that names the post {@code p1} in its path, query or body: a request that succeeds. */
    private static List<Call> examples(boolean admin) {
        return ApiCases.firstByOperation(ApiCases.handwritten().toList()).values().stream()
                .map(ApiCase::call)
                .filter(call -> call.admin() == admin && (call.target() + call.body()).contains("p1"))
                .toList();
    }

    private static void assertRejects(RunningNode node, Call example) {
        for (String id : RESERVED) {
            Call call = new Call(
                    example.admin(),
                    example.method(),
                    example.template(),
                    example.target().replace("p1", encoded(id)),
                    example.headers(),
                    example.body().replace("p1", id));
            RawClient.ReceivedResponse response =
                    ApiDriver.HTTP_1_1.execute(call.admin() ? node.http.adminAddress() : node.http.httpAddress(), call);

            // A batch rejects single lines.
            assertThat(response.status())
                    .as("%s", call)
                    .isEqualTo(call.template().equals("/v1/likes:batch") ? 200 : 400);
            assertThat(response.body()).as("%s", call).contains("reserved");
        }
    }

    @Test
    void publicRoutesRejectReservedPosts() {
        try (RunningNode node = TestNodes.withVisitors()) {
            List<Call> examples = examples(false);
            examples.forEach(example -> assertRejects(node, example));

            assertThat(examples)
                    .map(call -> call.method() + " " + call.template())
                    .containsAll(node.http.routes(Feature::routes).toList().stream()
                            .filter(spec -> spec.template().contains("{post}"))
                            .map(spec -> spec.method() + " " + spec.template())
                            .toList())
                    .contains(
                            "GET /v1/likes",
                            "GET /v1/likes/stream",
                            "GET /v1/me/liked",
                            "POST /v1/me/likes",
                            "POST /v1/likes:lookup",
                            "POST /v1/likes:batch",
                            "POST /v1/views",
                            "POST /v1/posts:warm",
                            "POST /v1/me/adopt");
        }
    }

    @Test
    void adminRoutesRejectReservedPosts() {
        try (RunningNode node = new RunningNode()) {
            List<Call> examples = examples(true);
            examples.forEach(example -> assertRejects(node, example));

            assertThat(examples)
                    .map(Call::template)
                    .contains("/v1/admin/import", "/v1/admin/erasures", "/v1/admin/audit");
        }
    }

    @Test
    void socketRejectsReservedPosts() {
        try (RunningNode node = new RunningNode();
                SocketClient socket = SocketClient.of(node, "ann")) {
            for (String id : RESERVED) {
                assertThat(socket.subscribe(id).next("error").toString()).contains("reserved");
                assertThat(socket.tap("like", id, "1").next("error").toString()).contains("reserved");
                assertThat(socket.tap("unlike", id, "2").next("error").toString())
                        .contains("reserved");
            }
        }
    }

    @Test
    void redisRejectsReservedPostsAndUsers() throws IOException {
        try (RunningNode node = new RunningNode();
                RedisServer server = node.startRedis();
                RedisSocket redis = new RedisSocket(server.address().orElseThrow())) {
            for (String command : List.of(
                    "SADD % u",
                    "SREM % u",
                    "SISMEMBER % u",
                    "SMISMEMBER % u",
                    "SCARD %",
                    "SRANDMEMBER %",
                    "SSCAN % 0",
                    "GET %",
                    "MGET p %",
                    "SUBSCRIBE likes:%")) {
                for (String id : RESERVED) {
                    assertThat(redis.send(command.replace("%", word(id))).line())
                            .as(command)
                            .startsWith("-ERR post")
                            .contains("reserved");
                }
            }
            for (String id : NEVER_USERS) {
                assertThat(redis.send("SADD p " + word(id)).line())
                        .startsWith("-ERR user")
                        .contains("reserved");
            }
            redis.send("SADD p " + VisitorCases.VISITOR).expect(":1");
        }
    }

    private static String word(String id) {
        return new String(Ids.utf8(id), StandardCharsets.ISO_8859_1);
    }

    @Test
    void noCallerHasAReservedName() {
        try (RunningNode open = new RunningNode();
                RunningNode secured = TestNodes.withTokens()) {
            for (String id : RESERVED) {
                assertThat(open.like("p", encoded(id)).statusCode()).as(id).isEqualTo(400);
                assertThat(open.send("PUT", "/v1/me/blocked/" + encoded(id), "ann", "")
                                .statusCode())
                        .as(id)
                        .isEqualTo(400);
                assertThat(secured.get("/v1/me/likes", "Authorization", "Bearer " + TestTokens.longLived(id, ""))
                                .statusCode())
                        .as(id)
                        .isEqualTo(401);
            }
        }
    }

    @Test
    void importRejectsReservedUsersExceptVisitors() {
        for (String id : NEVER_USERS) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new DumpLine("p", id, 1, DumpLine.NO_BASE, ""))
                    .withMessageContaining("reserved");
        }
        assertThat(new DumpLine("p", VisitorCases.VISITOR, 1, DumpLine.NO_BASE, "").isLike())
                .isTrue();
    }

    @Test
    void likeOfACommentIsNotExportedAsALikeOfAPost() {
        HybridTimestamp time = HybridTimestamp.ofMicros(1);
        LwwRegister like = CountingRule.tap(LwwRegister.NEVER, 1, time, new Stamp(time, MemoryNode.SELF));
        RegisterChange change = DumpValues.change(
                "", 0, new RegisterKey(Subject.likesOfComment("p", COMMENT), "ann"), like, Context.NONE);

        assertThat(DumpLine.of(change).orElseThrow().key()).isEqualTo(change.key());
    }
}
