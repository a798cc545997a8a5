package dev.likewise.node.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends random likes and unlikes, and compares a node's HTTP responses with them. */
final class LikeModel {
    private static final List<String> POSTS = List.of("p0", "p1", "p2", "p3");
    /** All likers of a post fit on one page. */
    private static final int USERS = 600;

    private static final int USERS_READ = 6;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final ObjectMapper JSON = new ObjectMapper();

    private record Like(String post, String user) {}

    private final Set<Like> likes = new HashSet<>();
    private final Set<Like> tapped = new HashSet<>();
    private final Set<Like> unreplicated = new HashSet<>();
    /** Either state is correct for these, because a write has failed or its loss was reported. */
    private final Set<Like> uncertain = new HashSet<>();

    LikeModel copy() {
        LikeModel copy = new LikeModel();
        copy.likes.addAll(likes);
        copy.tapped.addAll(tapped);
        copy.unreplicated.addAll(unreplicated);
        return copy;
    }

    private Like toggle(Random random) {
        Like like = new Like(POSTS.get(random.nextInt(POSTS.size())), "u" + random.nextInt(USERS));
        if (!likes.remove(like)) {
            likes.add(like);
        }
        tapped.add(like);
        unreplicated.add(like);
        return like;
    }

    /** Writes taps in batches, each of which is at least one record of the log. */
    void write(Node node, int batches, Random random) {
        for (int batch = 0; batch < batches; batch++) {
            CompletableFuture<?>[] responses = new CompletableFuture<?>[25];
            for (int i = 0; i < responses.length; i++) {
                Like like = toggle(random);
                responses[i] = TestCluster.tap(node, like.post(), like.user(), likes.contains(like));
            }
            CompletableFuture.allOf(responses).join();
        }
    }

    /** Sends one tap with an idempotency key, and returns whether the node has acknowledged it. */
    boolean tap(Node node, Random random) throws InterruptedException {
        Like like = toggle(random);
        boolean acknowledged = send(request(node, "/v1/posts/" + like.post() + "/likes", like.user())
                        .header("Idempotency-Key", new UUID(random.nextLong(), 0).toString())
                        .method(likes.contains(like) ? "POST" : "DELETE", HttpRequest.BodyPublishers.noBody()))
                .isPresent();
        if (!acknowledged) {
            uncertain.add(like);
        }
        return acknowledged;
    }

    void markReplicated() {
        unreplicated.clear();
    }

    /** Without an intact copy, any tap may be lost. */
    void forgetReplication() {
        unreplicated.addAll(tapped);
    }

    /** Takes the node's word for the uncertain likes, and returns how many unreplicated ones it has lost. */
    long settle(Node node) throws Exception {
        Set<Like> exported = export(node).orElseThrow();
        long lost = 0;
        for (Like like : unreplicated) {
            boolean differs = exported.contains(like) ? likes.add(like) : likes.remove(like);
            lost += differs && !uncertain.contains(like) ? 1 : 0;
        }
        uncertain.clear();
        return lost;
    }

    /** Asserts that every read is either rejected or correct, and returns whether none was rejected. */
    boolean check(Node node) throws Exception {
        Optional<Set<Like>> exported = export(node);
        exported.ifPresent(found -> compare("export", found.stream(), like -> true));
        boolean complete = exported.isPresent();
        for (String post : POSTS) {
            Predicate<Like> ofPost = like -> like.post().equals(post);
            long certain = likes.stream()
                    .filter(ofPost)
                    .filter(like -> !uncertain.contains(like))
                    .count();
            complete &= read(
                    node,
                    "/v1/posts/" + post + "/likes",
                    "u0",
                    body -> assertThat(body.get("count").asLong())
                            .as("count of %s", post)
                            .isBetween(
                                    certain,
                                    certain + uncertain.stream().filter(ofPost).count()));
            complete &= read(
                    node,
                    "/v1/posts/" + post + "/likers?limit=1000",
                    "u0",
                    body -> compare(
                            "likers",
                            body.get("likers").findValuesAsText("user").stream().map(user -> new Like(post, user)),
                            ofPost));
        }
        for (int i = 0; i < USERS; i += USERS / USERS_READ) {
            String user = "u" + i;
            Predicate<Like> ofUser = like -> like.user().equals(user);
            complete &= read(
                    node,
                    "/v1/me/likes",
                    user,
                    body -> compare(
                            "likes",
                            body.get("likes").findValuesAsText("post").stream().map(post -> new Like(post, user)),
                            ofUser));
            complete &= read(
                    node,
                    "/v1/me/liked?posts=" + String.join(",", POSTS),
                    user,
                    body -> compare(
                            "liked",
                            POSTS.stream()
                                    .filter(post -> body.get("liked").get(post).asBoolean())
                                    .map(post -> new Like(post, user)),
                            ofUser));
        }
        return complete;
    }

    private void compare(String what, Stream<Like> response, Predicate<Like> scope) {
        Set<Like> missing = likes.stream().filter(scope).collect(Collectors.toCollection(HashSet::new));
        List<Like> surplus = response.filter(like -> !missing.remove(like) && !uncertain.contains(like))
                .toList();
        missing.removeAll(uncertain);
        assertThat(surplus).as("surplus in %s", what).isEmpty();
        assertThat(missing).as("missing from %s", what).isEmpty();
    }

    private static Optional<Set<Like>> export(Node node) throws Exception {
        Set<Like> exported = new HashSet<>();
        String after = "";
        while (true) {
            Optional<HttpResponse<String>> page = send(request(node, "/v1/export?unsynced=true" + after, "u0"));
            if (page.isEmpty()) {
                return Optional.empty();
            }
            for (String text : page.get().body().lines().toList()) {
                JsonNode line = JSON.readTree(text);
                if (line.path("liked").asBoolean()) {
                    exported.add(
                            new Like(line.get("post").asText(), line.get("user").asText()));
                }
            }
            if (page.get().headers().firstValue("Likewise-More").orElseThrow().equals("false")) {
                return Optional.of(exported);
            }
            after = "&after="
                    + page.get().headers().firstValue("Likewise-Cursor").orElseThrow();
        }
    }

    private static boolean read(Node node, String path, String user, Consumer<JsonNode> check) throws Exception {
        Optional<HttpResponse<String>> response = send(request(node, path, user));
        if (response.isPresent()) {
            check.accept(JSON.readTree(response.get().body()));
        }
        return response.isPresent();
    }

    private static HttpRequest.Builder request(Node node, String path, String user) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + path))
                .header("X-User-Id", user)
                .timeout(Waits.TIMEOUT);
    }

    /** Returns the response, or empty if the node is unavailable. */
    private static Optional<HttpResponse<String>> send(HttpRequest.Builder request) throws InterruptedException {
        try {
            HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode())
                    .as("%s: %s", response, response.body())
                    .isIn(200, 201, 503);
            return Optional.of(response).filter(any -> response.statusCode() != 503);
        } catch (HttpTimeoutException e) {
            throw new AssertionError("no response to " + request.build(), e);
        } catch (IOException rebootstrapping) {
            return Optional.empty();
        }
    }
}
