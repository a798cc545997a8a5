package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A thousand discussions on two cells are split into three while users write, and each cell is then killed in turn. */
@Slow
@Timeout(1_200)
class DiscussionSplitTest {
    private static final int DISCUSSIONS = 1_000;
    private static final int WRITERS = 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Has commented on every post, and is erased after the split. */
    private static final String LEAVER = "the-leaver";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
    private final Map<String, NodeProcess> cells = new TreeMap<>();
    private final Map<String, Set<String>> acknowledged = new ConcurrentHashMap<>();
    private volatile boolean writing = true;

    @TempDir
    Path home;

    private NodeProcess gateway;

    @BeforeEach
    void start() {
        gateway = new NodeProcess(home, "us", "gateway").with(LenientSettings.forGateway());
        for (String cell : List.of("a", "b", "c")) {
            cells.put(cell, new NodeProcess(home, "us", cell).with(LenientSettings.forNode("--cell=" + cell)));
        }
        for (String cell : List.of("a", "b")) {
            cells.get(cell).start(List.of(cells.get(cell)));
            gateway.with("--cell-url=" + cell + "=" + cells.get(cell).adminUrl());
        }
        List.of("a", "b").forEach(cell -> cells.get(cell).awaitReady());
        gateway.startGateway();
        gateway.awaitReady();
    }

    @AfterEach
    void stop() {
        writing = false;
        writers.shutdownNow();
        gateway.close();
        cells.values().forEach(NodeProcess::close);
    }

    @Test
    void discussionsMoveWholeAndSurviveTheOutageOfOtherCells() throws Exception {
        forEachDiscussion(this::discuss);
        List<JsonNode> before = pages();
        assertThat(before.toString()).contains("polite", "thanks", LEAVER).doesNotContain("rude");

        List<Future<?>> running = IntStream.range(0, WRITERS / 2)
                .<Future<?>>mapToObj(writer -> writers.submit(() -> write(writer)))
                .toList();
        cells.get("c").start(List.of(cells.get("a"), cells.get("c")));
        cells.get("c").awaitReady();
        await().atMost(TIMEOUT)
                .until(() -> run(
                                "cells",
                                "split",
                                "--into",
                                "c",
                                "--cell-url",
                                cells.get("c").adminUrl(),
                                "--yes")
                        == 0);
        int duringTheSplit = acknowledged.values().stream().mapToInt(Set::size).sum();
        await().until(() -> acknowledged.values().stream().mapToInt(Set::size).sum() > duringTheSplit + 50);
        writing = false;
        for (Future<?> writer : running) {
            writer.get();
        }

        assertThat(pages()).isEqualTo(before);
        for (Map.Entry<String, Set<String>> post : acknowledged.entrySet()) {
            assertThat(idsUnder(post.getKey())).isEqualTo(post.getValue());
        }
        Map<String, Set<String>> posts = new TreeMap<>();
        for (String cell : cells.keySet()) {
            posts.put(cell, quietPostsIn(cell));
        }
        assertThat(posts.values().stream().flatMap(Set::stream))
                .doesNotHaveDuplicates()
                .hasSize(DISCUSSIONS);
        assertThat(List.of(posts.get("a").size(), posts.get("c").size())).allMatch(size -> size > 200 && size < 300);

        for (String cell : cells.keySet()) {
            assertOnlyDependentDiscussionsFail(cell, before);
        }

        assertThat(run("erase", "--user", LEAVER, "--yes")).isZero();
        assertThat(pages().toString()).contains("polite", "thanks").doesNotContain(LEAVER, "farewell", "rude");
        for (String cell : cells.keySet()) {
            assertThat(export(cell).filter(line -> line.path("present").asBoolean()))
                    .noneMatch(line ->
                            line.toString().contains(LEAVER) || line.toString().contains("farewell"));
        }
    }

    private static String comments(String post) {
        return "/v1/posts/" + post + "/comments";
    }

    private void discuss(int number) {
        String post = "quiet" + number;
        String author = "author" + number;
        call("app", "PUT", "/v1/posts/" + post + "/settings", Map.of("author", author, "hide_count", false));
        String top = call("fan" + number, "POST", comments(post), Map.of("text", "polite"))
                .required("id")
                .asText();
        call(author, "POST", comments(post), Map.of("text", "thanks", "parent", top));
        call(LEAVER, "POST", comments(post), Map.of("text", "farewell", "parent", top));
        call(LEAVER, "PUT", comments(post) + "/" + top + "/like", Map.of());
        call(LEAVER, "POST", comments(post) + "/" + top + "/reports", Map.of());
        call("troll", "POST", comments(post), Map.of("text", "rude", "parent", top));
        call(author, "PUT", "/v1/me/blocked/troll", Map.of());
        call(author, "PUT", comments(post) + "/" + top + "/pin", Map.of());
    }

    /** Retries each comment with its id, as the web client does. */
    private void write(int writer) {
        for (int i = 0; writing; i++) {
            String post = "busy" + i % 20;
            Map<String, Object> body = Map.of("text", "now", "id", CommentIds.generate(Instant.now()));
            HttpResponse<String> response = await().pollInSameThread()
                    .pollDelay(Duration.ofMillis(5))
                    .until(
                            () -> send("writer" + writer, "POST", comments(post), body),
                            sent -> sent.statusCode() != 503);
            acknowledged
                    .computeIfAbsent(post, first -> ConcurrentHashMap.newKeySet())
                    .add(json(response).required("id").asText());
        }
    }

    private Set<String> idsUnder(String post) {
        Set<String> ids = new HashSet<>();
        String cursor = "";
        do {
            JsonNode page = call("reader", "GET", comments(post) + "?sort=old&limit=50&cursor=" + cursor, Map.of());
            ids.addAll(page.findValuesAsText("id"));
            cursor = page.required("next_cursor").textValue();
        } while (cursor != null);
        return ids;
    }

    /** Returns each discussion's first page, with the replies to its comment. */
    private List<JsonNode> pages() throws Exception {
        JsonNode[] pages = new JsonNode[DISCUSSIONS];
        forEachDiscussion(number -> pages[number] = page(number));
        return List.of(pages);
    }

    private JsonNode page(int number) {
        String path = comments("quiet" + number);
        ObjectNode page = ((ObjectNode) call("reader", "GET", path, Map.of())).retain("count", "comments");
        String top = page.requiredAt("/comments/0/id").asText();
        return page.set(
                "replies",
                call("reader", "GET", path + "/" + top + "/replies", Map.of()).required("comments"));
    }

    private Set<String> quietPostsIn(String cell) {
        return export(cell)
                .map(line -> line.path("post").asText())
                .filter(post -> post.startsWith("quiet"))
                .collect(Collectors.toSet());
    }

    private Stream<JsonNode> export(String cell) {
        List<JsonNode> lines = new ArrayList<>();
        String after = "";
        HttpResponse<String> page;
        do {
            page = send(HttpRequest.newBuilder(
                    URI.create(cells.get(cell).adminUrl() + "/v1/export?of=everything&cell=" + cell + after)));
            assertThat(page.statusCode()).as(page.body()).isEqualTo(200);
            page.body().lines().map(DiscussionSplitTest::parse).forEach(lines::add);
            after = "&after=" + page.headers().firstValue("Likewise-Cursor").orElseThrow();
        } while (page.headers().firstValue("Likewise-More").orElseThrow().equals("true"));
        return lines.stream();
    }

    private void assertOnlyDependentDiscussionsFail(String cell, List<JsonNode> pages) throws Exception {
        UserRange range = switch (cell) {
            case "a" -> UserRange.parse("00000000-3fffffff");
            case "c" -> UserRange.parse("40000000-7fffffff");
            default -> UserRange.parse("80000000-ffffffff");
        };
        Predicate<String> isDown = id -> range.contains(UserRange.positionOf(id));
        String reader = IntStream.range(0, 100)
                .mapToObj(i -> "reader" + i)
                .filter(isDown.negate())
                .findFirst()
                .orElseThrow();
        cells.get(cell).kill();

        forEachDiscussion(number -> {
            HttpResponse<String> response = send(reader, "GET", comments("quiet" + number), Map.of());
            if (isDown.test("quiet" + number) || isDown.test("author" + number)) {
                assertThat(response.statusCode()).as(response.body()).isEqualTo(503);
            } else {
                assertThat(json(response).required("comments"))
                        .isEqualTo(pages.get(number).required("comments"));
            }
        });

        cells.get(cell).start(List.of(cells.get(cell)));
        cells.get(cell).awaitReady();
        await().until(() -> !call("app", "GET", "/v1/moderation/bans", Map.of()).has("missing_cells"));
    }

    private void forEachDiscussion(IntConsumer action) throws Exception {
        for (Future<?> done : IntStream.range(0, DISCUSSIONS)
                .mapToObj(number -> writers.submit(() -> action.accept(number)))
                .toList()) {
            done.get();
        }
    }

    private int run(String... command) throws IOException, InterruptedException {
        List<String> arguments = Stream.concat(
                        Stream.of(command), Stream.of("--admin", cells.get("a").adminUrl()))
                .toList();
        try (ChildProcess process = ChildProcess.run(home.resolve(command[0] + ".log"), arguments)) {
            await().atMost(TIMEOUT).until(() -> !process.isAlive());
            return process.awaitExit();
        }
    }

    private JsonNode call(String user, String method, String path, Map<String, Object> body) {
        return json(send(user, method, path, body));
    }

    private HttpResponse<String> send(String user, String method, String path, Map<String, Object> body) {
        return send(HttpRequest.newBuilder(URI.create(gateway.url() + path))
                .headers("X-User-Id", user, "Content-Type", "application/json")
                .method(
                        method,
                        body.isEmpty()
                                ? BodyPublishers.noBody()
                                : BodyPublishers.ofString(JSON.valueToTree(body).toString())));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        return http.sendAsync(request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private static JsonNode json(HttpResponse<String> response) {
        assertThat(response.statusCode())
                .as("%s: %s", response.uri(), response.body())
                .isBetween(200, 299);
        return parse(response.body());
    }

    private static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
