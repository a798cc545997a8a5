package dev.likewise.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Node;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.contract.openapi.ApiDocument;
import dev.likewise.node.contract.openapi.Operation;
import dev.likewise.node.contract.openapi.Parameter;
import dev.likewise.node.feature.comments.Site;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.json.Json;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.node.testing.RawClient.ReceivedResponse;
import dev.likewise.node.testing.TestJson;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No response changes when another user writes something that the caller may not see.
 *
 * <p>The requests come from {@code docs/openapi.yaml}: every operation of the public port, with every combination of
 * the {@link World#values} of its parameters. A new operation is therefore covered as soon as it is documented. The test
 * fails if it has no values for a parameter, or if an operation succeeds for no caller.
 *
 * <p>A public count may change, so whenever Eve adds herself to one, Fay leaves it. All counts then stay the same, and
 * whole responses can be compared, including their entity tags and cursors.
 */
@Slow
class NoninterferenceTest {
    private static final List<Operation> OPERATIONS = ApiDocument.fromSource().operations().stream()
            .filter(operation -> !operation.isAdmin())
            // Deletions come last, so that the other writes find their objects.
            .sorted(Comparator.comparing(operation -> operation.method().equals("DELETE")))
            .toList();

    private static final Map<String, ApiCase> EXAMPLES =
            ApiCases.firstByOperation(ApiCases.handwritten().toList());
    private static final List<String> RELATIONS = List.of("saves", "downvotes", "reposts", "mutes", "follows");

    /** These advance by themselves, or with every write of the cluster, or are random. */
    private static final Pattern CLOCKS = Pattern.compile(
            "\"(as_of|applied|lag_millis|request_id)\":(\"[^\"]*\"|\\{[^}]*})|(?m)^(date|likewise-(behind-)?cursor|content-length|x-request-id): .*");

    /** These differ between two executions of the same write. */
    private static final Pattern STAMPS = Pattern.compile(
            "\"(at|edited_at|version|token|user|expires_at)\":\"[^\"]*\"|[0-9a-f]{8}-[0-9a-f-]{27}|(?m)^likewise-session: .*");

    private enum Kind {
        ANONYMOUS(""),
        VISITOR(""),
        USER(""),
        /** Wrote the posts, and is the target of the relations between users. */
        OWNER(""),
        MODERATOR("moderate"),
        APPLICATION("posts:write views:write trending:read"),
        LIKES_WRITER("likes:batch"),
        INSPECTOR("inspect"),
        LIKES_READER("likers:read inspect events:read"),
        RELATIONS_READER("relations:read");

        private final String scopes;

        Kind(String scopes) {
            this.scopes = scopes;
        }
    }

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Set<String> succeeded = new HashSet<>();
    private final List<String> leaks = new ArrayList<>();
    private Node node;
    private boolean listsNeedScope;
    private int worlds;

    @ParameterizedTest
    @ValueSource(strings = {"users", "scope"})
    void noResponseDependsOnWhatItsCallerMayNotSee(String likersVisibility, @TempDir Path dir) throws IOException {
        listsNeedScope = likersVisibility.equals("scope");
        try (Site site = new Site(dir)) {
            node = site.start(
                    "us",
                    "us-1",
                    config -> config.with(Map.of(
                            "auth", "jwt,visitor",
                            "visitor-key-file", TestNodes.VISITOR_KEY.toString(),
                            "relation", "downvotes:count=public,reposts:list=public,mutes:target=user,follows",
                            "likers-visibility", likersVisibility,
                            "rate-visitors", "0",
                            "redis", "127.0.0.1:0",
                            "live-tick", "100ms")));
            Site.eventually(() -> assertThat(site.as(node, "")
                            .get("/v1/posts/p/likes")
                            .get("as_of")
                            .isTextual())
                    .isTrue());
            for (Kind caller : Kind.values()) {
                compareReads(caller);
                compareWrites(caller);
            }
            compareRedis();
            compareUserExport();
            watchPushes();
        }

        assertThat(leaks).isEmpty();
        assertThat(OPERATIONS.stream()
                        .filter(operation -> !operation.statuses().contains("101"))
                        .map(Operation::name))
                .as("the operations that some caller has executed")
                .containsExactlyInAnyOrderElementsOf(succeeded);
    }

    private static boolean isRead(Operation operation) {
        return operation.method().equals("GET")
                || List.of("/v1/likes:lookup", "/v1/changes", "/v1/export").contains(operation.template());
    }

    private static boolean isStream(Operation operation) {
        return operation.respondsWithMedia(200, "text/event-stream")
                && !operation.respondsWithMedia(200, "application/x-ndjson");
    }

    private void compareReads(Kind caller) {
        World world = new World();
        Map<String, String> before = world.responses(caller, NoninterferenceTest::isRead);
        world.writeSecrets(caller);
        compare(caller, before, world.responses(caller, NoninterferenceTest::isRead));
    }

    /** A write changes its own response, so it runs once in each of two worlds that differ only in the secrets. */
    private void compareWrites(Kind caller) {
        World withSecrets = new World();
        withSecrets.writeSecrets(caller);
        compare(
                caller,
                new World().responses(caller, operation -> !isRead(operation)),
                withSecrets.responses(caller, operation -> !isRead(operation)));
    }

    private void compare(Kind caller, Map<String, String> without, Map<String, String> with) {
        assertThat(with.keySet()).isEqualTo(without.keySet());
        without.forEach((request, response) -> {
            if (!response.equals(with.get(request))) {
                leaks.add("\n" + caller + ": " + request + "\n" + response + "\nbecame\n" + with.get(request));
            }
        });
    }

    private void compareRedis() throws IOException {
        World world = new World();
        Map<String, String> before = world.redisReplies();
        world.writeSecrets(Kind.LIKES_WRITER);
        compare(Kind.LIKES_WRITER, before, world.redisReplies());
    }

    /** The application hands the export to its user, so the user is the one who may not see the secrets. */
    private void compareUserExport() {
        World world = new World();
        String comment = "/v1/posts/@open/comments/" + world.comments.get(0);
        world.write("fay", "PUT", "/v1/me/relations/follows/@USER", "");
        Map<String, String> before = world.export();
        assertThat(before.get("export")).contains("first", "appealable", "@hidden");
        assertThat(before.get("export").contains("@fay")).isEqualTo(!listsNeedScope);

        world.writeSecrets(Kind.USER);
        world.write("gus", "PUT", "/v1/me/blocked/@USER", "");
        world.write("hal", "DELETE", "/v1/me/followers/@USER", "");
        world.write("eve", "PUT", "/v1/me/relations/mutes/@USER", "");
        world.write("fay", "PUT", "/v1/me/relations/follows/@USER", "");
        world.write("MODERATOR", "PUT", "/v1/moderation/bans/@USER", "");
        world.write("MODERATOR", "DELETE", "/v1/moderation/bans/@USER", "");
        compare(Kind.USER, before, world.export());

        String approval = "{\"status\":\"visible\",\"version\":\"" + Comment.versionOf("first") + "\"}";
        world.write("MODERATOR", "PUT", comment + "/status", approval);
        compare(Kind.USER, before, world.export());
    }

    /** Subscribes to everything, and expects no number for the hidden post or for a private relation. */
    private void watchPushes() {
        World world = new World();
        List<String> pushed = new CopyOnWriteArrayList<>();
        String base = "://127.0.0.1:" + ThroughGateway.http(node).getPort();
        List<Stream<String>> streams = OPERATIONS.stream()
                .filter(NoninterferenceTest::isStream)
                .flatMap(operation -> world.targets(operation).stream())
                .map(target -> http.sendAsync(
                                HttpRequest.newBuilder(URI.create("http" + base + target))
                                        .build(),
                                HttpResponse.BodyHandlers.ofLines())
                        .join()
                        .body())
                .toList();
        streams.forEach(lines -> new Thread(() -> collect(lines, pushed)).start());
        WebSocket socket = http.newWebSocketBuilder()
                .subprotocols("likewise.v1", "likewise.anonymous")
                .buildAsync(URI.create("ws" + base + "/v1/live"), new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
                        pushed.add(text.toString());
                        from.request(1);
                        return null;
                    }
                })
                .join();
        List<String> ids = world.values("target");
        socket.sendText(Json.text(Map.of("type", "subscribe", "posts", ids, "with", List.of("reactions"))), true)
                .join();
        for (String relation : RELATIONS) {
            socket.sendText(Json.text(Map.of("type", "subscribe", "relation", relation, "targets", ids)), true)
                    .join();
        }

        world.writeSecrets(Kind.ANONYMOUS);
        List.of("gus", "hal").forEach(user -> world.write(user, "POST", "/v1/posts/@open/likes", ""));
        String last = "\"post\":\"" + world.named("@open") + "\",\"count\":6";
        Site.eventually(() -> assertThat(pushed)
                .anyMatch(line -> line.startsWith("data:") && line.contains(last))
                .anyMatch(line -> line.startsWith("{") && line.contains(last)));
        socket.abort();
        streams.forEach(Stream::close);

        // Follows are between users, so the author of a post with the same id does not hide them.
        assertThat(pushed)
                .noneMatch(line -> line.contains("\"count\":")
                        && !line.contains("follows")
                        && (line.contains(world.named("@hidden")) || line.contains("saves") || line.contains("mutes")));
    }

    private static void collect(Stream<String> lines, List<String> into) {
        try {
            lines.forEach(into::add);
        } catch (UncheckedIOException closed) {
            // The test has ended the stream.
        }
    }

    /** Posts and users of their own. In any text, {@code @} stands for the prefix of their ids. */
    private final class World {
        private final String prefix = "w" + (100 + worlds++) + "-";
        private final List<String> comments = new ArrayList<>();
        private final long startMillis = System.currentTimeMillis();
        private final String visitor;

        World() {
            visitor = (String)
                    TestJson.object(send(null, "POST", "/v1/visitors", "").body())
                            .get("token");
            for (String post : List.of("open", "hidden")) {
                write(
                        "APPLICATION",
                        "PUT",
                        "/v1/posts/@" + post + "/settings",
                        "{\"author\":\"@OWNER\",\"hide_count\":" + post.equals("hidden") + "}");
                // The three earliest likers of a hidden count are public.
                List.of("ann", "bob", "cy", "fay")
                        .forEach(user -> write(user, "POST", "/v1/posts/@" + post + "/likes", ""));
            }
            List.of("downvotes/@open", "reposts/@open", "follows/@OWNER")
                    .forEach(target -> write("fay", "PUT", "/v1/me/relations/" + target, ""));
            List.of("reposts/@open", "reposts/@other")
                    .forEach(target -> write("eve", "PUT", "/v1/me/relations/" + target, ""));
            write("USER", "POST", "/v1/posts/@hidden/likes", "");
            write("OWNER", "PUT", "/v1/me/hidden-words", "{\"words\":[\"spam\"]}");
            comments.add(comment("USER", "first", 30_000));
            comments.add(comment("ann", "second", 10_000));
            comments.add(comment("USER", "appealable", 5_000));
            write(
                    "MODERATOR",
                    "PUT",
                    "/v1/posts/@open/comments/" + comments.get(2) + "/status",
                    "{\"status\":\"filtered\",\"version\":\"" + Comment.versionOf("appealable") + "\"}");
        }

        String named(String text) {
            return text.replace("@", prefix);
        }

        private String comment(String user, String text, long ageMillis) {
            UUID id = new UUID((startMillis - ageMillis) << 16 | 0x7000, Long.MIN_VALUE);
            String body = "{\"text\":\"" + text + "\",\"id\":\"" + id + "\"}";
            return (String) TestJson.object(write(user, "POST", "/v1/posts/@open/comments", body))
                    .get("id");
        }

        /** Makes every write that a caller may not see. */
        void writeSecrets(Kind caller) {
            Set<Kind> likeReaders = EnumSet.of(Kind.LIKES_WRITER, Kind.LIKES_READER);
            if (caller != Kind.RELATIONS_READER) {
                List.of("saves/@open", "mutes/@OWNER", "downvotes/@hidden").stream()
                        .filter(target -> caller != Kind.OWNER || !target.contains("hidden"))
                        .forEach(target -> write("eve", "PUT", "/v1/me/relations/" + target, ""));
                replaceFay("PUT", "/v1/me/relations/downvotes/@open");
            }
            if (caller != Kind.RELATIONS_READER && caller != Kind.OWNER) {
                write("eve", "PUT", "/v1/me/relations/reposts/@hidden", "");
            }
            if (!likeReaders.contains(caller) && caller != Kind.OWNER) {
                write("eve", "POST", "/v1/posts/@hidden/likes", "{\"reaction\":\"😡\"}");
            }
            if (listsNeedScope && !likeReaders.contains(caller)) {
                replaceFay("POST", "/v1/posts/@open/likes");
            }
            // Users may remove a follower, and the count then tells them whether there was one.
            if (listsNeedScope
                    && !EnumSet.of(Kind.OWNER, Kind.LIKES_READER, Kind.RELATIONS_READER)
                            .contains(caller)) {
                replaceFay("PUT", "/v1/me/relations/follows/@OWNER");
            }
            if (caller != Kind.MODERATOR) {
                comment("eve", "spam", 20_000);
                write("eve", "POST", "/v1/posts/@open/comments/" + comments.get(0) + "/reports", "");
                write("MODERATOR", "PUT", "/v1/moderation/bans/@ann", "");
            }
            write("eve", "PUT", "/v1/me/blocked/@ann", "");
            write("eve", "PUT", "/v1/me/restricted/@USER", "");
            write("eve", "PUT", "/v1/me/hidden-words", "{\"words\":[\"first\"]}");
            write("eve", "PUT", "/v1/me/settings", "{\"hide_counts\":true}");
        }

        private void replaceFay(String method, String path) {
            write("eve", method, path, "");
            write("fay", "DELETE", path, "");
        }

        /** Returns the values to try for a parameter of the path or the query. */
        List<String> values(String parameter) {
            List<String> values = switch (parameter) {
                case "post" -> List.of("@open", "@hidden");
                case "target" -> List.of("@open", "@hidden", "@OWNER");
                case "posts", "targets" -> List.of("@open,@hidden,@OWNER");
                case "account" -> List.of("@outsider");
                case "user", "actor", "other", "follows", "author" -> List.of("@eve");
                case "text_key" -> List.of("0".repeat(32));
                case "relation" -> RELATIONS;
                case "reaction" ->
                    Stream.of("👍", "😡")
                            .map(name -> URLEncoder.encode(name, StandardCharsets.UTF_8))
                            .toList();
                case "id" -> comments;
                case "with" -> List.of("comments,reactions", "relations,sample,viewers");
                case "limit" -> List.of("1", "2");
                case "sort" -> List.of("new", "old");
                case "of" -> List.of("counts", "everything");
                case "module" -> List.of("relations.js");
                // These only select a part of what the request returns without them.
                case "cursor", "after", "not_before", "unsynced", "cell", "users", "slice" -> List.of();
                default -> throw new AssertionError("add values for the parameter " + parameter);
            };
            return values.stream().map(this::named).toList();
        }

        List<String> targets(Operation operation) {
            List<String> targets = List.of(operation.template() + "?");
            for (Parameter parameter : operation.parameters()) {
                String name = parameter.name();
                if (parameter.in().equals("path")) {
                    targets = targets.stream()
                            .flatMap(target ->
                                    values(name).stream().map(value -> target.replace("{" + name + "}", value)))
                            .toList();
                } else if (parameter.in().equals("query") && !name.equals("user")) {
                    targets = targets.stream()
                            .flatMap(target -> Stream.concat(
                                    parameter.required() ? Stream.empty() : Stream.of(target),
                                    values(name).stream()
                                            .map(value ->
                                                    target + (target.endsWith("?") ? "" : "&") + name + "=" + value)))
                            .toList();
                }
            }
            return targets;
        }

        private String body(Operation operation) {
            return switch (operation.name()) {
                case "POST /v1/likes:lookup" -> "{\"posts\":[\"@open\",\"@hidden\"],\"follows\":[\"@eve\"]}";
                case "POST /v1/posts:warm" -> "{\"posts\":[\"@open\",\"@hidden\"]}";
                case "POST /v1/changes", "POST /v1/export" -> "{}";
                case "POST /v1/visitors" -> "";
                case "POST /v1/me/adopt" -> "{\"visitor_token\":\"" + visitor + "\",\"posts\":[\"@hidden\"]}";
                case "POST /v1/likes:batch" -> "{\"user\":\"@eve\",\"post\":\"@hidden\",\"action\":\"like\"}";
                case "POST /v1/views" -> "{\"post\":\"@hidden\"}";
                case "PUT /v1/me/settings" -> "{\"hide_counts\":false}";
                case "PUT /v1/posts/{post}/settings" -> "{\"author\":\"@OWNER\",\"hide_count\":true}";
                case "PUT /v1/posts/{post}/comment-settings" -> "{\"comments\":\"on\"}";
                case "POST /v1/posts/{post}/comments" -> "{\"text\":\"third\"}";
                case "PUT /v1/posts/{post}/comments/{id}/status", "PUT /v1/moderation/comments/{id}/status" ->
                    "{\"status\":\"visible\",\"version\":\"" + Comment.versionOf("second") + "\"}";
                default -> EXAMPLES.get(operation.name()).call().body();
            };
        }

        /** Returns the response to each request, without the names of this world. */
        Map<String, String> responses(Kind caller, Predicate<Operation> selected) {
            String token = caller == Kind.ANONYMOUS ? null : caller == Kind.VISITOR ? visitor : token(caller.name());
            Map<String, String> responses = new LinkedHashMap<>();
            for (Operation operation : OPERATIONS.stream().filter(selected).toList()) {
                for (String target : targets(operation)) {
                    ReceivedResponse response =
                            send(token, isStream(operation) ? "HEAD" : operation.method(), target, body(operation));
                    assertThat(response.status())
                            .as("%s: %s", target, response.body())
                            .isLessThan(500);
                    if (response.status() < 300) {
                        succeeded.add(operation.name());
                    }
                    String request = (operation.method() + " " + target).replace(prefix, "@");
                    for (int i = 0; i < comments.size(); i++) {
                        request = request.replace(comments.get(i), "comment" + i);
                    }
                    responses.put(request, comparable(operation, response));
                }
            }
            return responses;
        }

        private String comparable(Operation operation, ReceivedResponse response) {
            StringBuilder text = new StringBuilder(response.status() + "\n");
            new TreeMap<>(response.headers()).forEach((name, value) -> text.append(name + ": " + value + "\n"));
            if (operation.template().equals("/v1/trending")) {
                // The ranking covers all worlds, and changes every second.
                text.append(response.body().contains(named("@hidden")));
            } else if (operation.template().endsWith("/vector")
                    && response.body().contains(named("@open"))) {
                // The entries of each replica are the terms of a public count.
                text.append(response.body().replaceFirst("\"regions\":.*?}}}}", ""));
            } else {
                // A gateway interleaves the lines of its cells in any order.
                response.body().lines().sorted().forEach(text::append);
            }
            String timeless = CLOCKS.matcher(text).replaceAll("").replace(prefix, "@");
            return isRead(operation) ? timeless : STAMPS.matcher(timeless).replaceAll("");
        }

        /** Returns the records of the export of the user {@code USER}, from all cells. */
        Map<String, String> export() {
            StringBuilder records = new StringBuilder();
            for (Node cell : ThroughGateway.cells(node)) {
                UserRange range = cell.cell().range();
                String body =
                        Json.text(Map.of("user", named("@USER"), "range_from", range.from(), "range_to", range.to()));
                List<Map.Entry<String, String>> headers = List.of(Map.entry("Content-Type", "application/json"));
                JsonNode page = TestJson.tree(ApiDriver.HTTP_1_1
                        .execute(
                                cell.adminAddress(),
                                new ApiCase.Call(true, "POST", "", "/v1/admin/users:export", headers, body))
                        .body());
                assertThat(page.required("next_cursor").isNull()).isTrue();
                records.append(page.required("records"));
            }
            return Map.of("export", records.toString().replace(prefix, "@"));
        }

        Map<String, String> redisReplies() throws IOException {
            Map<String, String> replies = new LinkedHashMap<>();
            for (String relation : RELATIONS) {
                for (String target : values("target")) {
                    for (String command : List.of(
                            "SCARD ?",
                            "GET ?",
                            "EXISTS ?",
                            "SMEMBERS ?",
                            "SSCAN ? 0",
                            "SISMEMBER ? @eve",
                            "SMISMEMBER ? @eve",
                            "SREM ? @eve")) {
                        String line = named(command).replace("?", "~" + relation + ":" + target);
                        // A back end shows each user their own entry in a public list, even under a hidden count.
                        if (listsNeedScope || !relation.equals("reposts") || !command.endsWith("@eve")) {
                            try (RedisSocket redis = new RedisSocket(ThroughGateway.redis(node))) {
                                replies.put(
                                        line,
                                        redis.send("AUTH " + token("LIKES_WRITER") + "|" + line + "|QUIT")
                                                .rest());
                            }
                        }
                    }
                }
            }
            return replies;
        }

        private String token(String user) {
            return TestTokens.longLived(prefix + user, user.matches("[A-Z_]+") ? Kind.valueOf(user).scopes : "");
        }

        String write(String user, String method, String path, String body) {
            ReceivedResponse response = send(token(user), method, named(path), body);
            assertThat(response.status()).as(response.body()).isLessThan(300);
            return response.body();
        }

        private ReceivedResponse send(String token, String method, String target, String body) {
            List<Map.Entry<String, String>> headers = new ArrayList<>();
            boolean isLines = target.startsWith("/v1/likes:batch") || target.startsWith("/v1/views");
            headers.add(Map.entry("Content-Type", isLines ? "application/x-ndjson" : "application/json"));
            if (token != null) {
                headers.add(Map.entry("Authorization", "Bearer " + token));
            }
            return ApiDriver.HTTP_1_1.execute(
                    ThroughGateway.http(node), new ApiCase.Call(false, method, "", target, headers, named(body)));
        }
    }
}
