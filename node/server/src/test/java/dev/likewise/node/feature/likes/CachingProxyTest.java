package dev.likewise.node.feature.likes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.proxy.Proxy;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Behind a caching nginx, public responses are cached and no user ever sees another user's response. */
@Slow
public class CachingProxyTest {
    private static final int CLIENTS = 6;
    private static final int ROUNDS = 300;

    @TempDir
    private Path dir;

    private final RunningNode running = new RunningNode();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Proxy nginx;

    /** Configures nginx as in its documentation, so that caching follows the response headers. */
    @BeforeEach
    void startNginx() {
        nginx = Proxy.nginx(dir, """
                proxy_cache_path %s/cache keys_zone=likes:1m;
                upstream node { server 127.0.0.1:%d; keepalive 8; }
                server {
                  listen 127.0.0.1:PORT;
                  location / {
                    proxy_pass http://node;
                    proxy_http_version 1.1;
                    proxy_set_header Host $http_host;
                    proxy_set_header Connection "";
                    proxy_cache likes;
                    add_header X-Cache $upstream_cache_status always;
                  }
                }
                """.formatted(dir, running.http.httpAddress().getPort()));
    }

    @AfterEach
    void stop() {
        if (nginx != null) {
            nginx.close();
        }
        running.close();
    }

    private HttpResponse<String> call(String method, String path, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(nginx.origin() + path))
                .timeout(Waits.TIMEOUT)
                .method(method, HttpRequest.BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> get(String path, String... headers) throws IOException, InterruptedException {
        return call("GET", path, headers);
    }

    private static String cache(HttpResponse<String> response) {
        return response.headers().firstValue("X-Cache").orElse("");
    }

    @Test
    void publicResponsesComeFromTheCache() throws Exception {
        running.like("p", "u1");
        HttpResponse<String> first = get("/v1/posts/p/likes");
        // An entry is fresh for only a second, so the very next request may find it stale.
        HttpResponse<String> second = await().until(
                        () -> get("/v1/posts/p/likes"),
                        response -> cache(response).equals("HIT"));

        assertThat(cache(first)).isEqualTo("MISS");
        assertThat(second.body())
                .isEqualTo(first.body())
                .contains("\"count\":1")
                .doesNotContain("liked");
    }

    @Test
    void twoIdentitiesNeverSeeEachOthersResponses() throws Exception {
        running.like("p", "u1");
        running.like("q", "u2");
        List<CompletableFuture<Integer>> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            SplittableRandom random = new SplittableRandom(i);
            clients.add(CompletableFuture.supplyAsync(() -> requestAlternately(random)));
        }
        int hits = 0;
        for (CompletableFuture<Integer> one : clients) {
            hits += one.join();
        }
        assertThat(hits).as("responses served from the cache").isPositive();
    }

    /** Returns how many responses came from the cache. */
    private int requestAlternately(SplittableRandom random) {
        int hits = 0;
        for (int i = 0; i < ROUNDS; i++) {
            String user = List.of("u1", "u2", "").get(random.nextInt(3));
            String path = random.nextBoolean() ? "/v1/posts/p/likes" : "/v1/likes?posts=p,q";
            HttpResponse<String> response;
            try {
                response = user.isEmpty() ? get(path) : get(path, "X-User-Id", user);
            } catch (IOException | InterruptedException e) {
                throw new AssertionError(e);
            }
            assertThat(response.statusCode()).isEqualTo(200);
            if (user.isEmpty()) {
                assertThat(response.body()).doesNotContain("liked");
                assertThat(response.headers().firstValue("Likewise-Session")).isEmpty();
                hits += cache(response).equals("HIT") ? 1 : 0;
            } else {
                assertThat(cache(response)).isNotEqualTo("HIT");
                assertThat(response.body()).contains("\"liked\":" + user.equals("u1"));
                assertThat(response.headers().firstValue("Likewise-Session")).isPresent();
            }
        }
        return hits;
    }

    @Test
    void ownTapIsVisibleImmediatelyAlthoughTheCountIsCached() throws Exception {
        assertThat(get("/v1/posts/p/likes").body()).contains("\"count\":0");
        assertThat(call("POST", "/v1/posts/p/likes", "X-User-Id", "u3").statusCode())
                .isEqualTo(201);

        assertThat(get("/v1/posts/p/likes", "X-User-Id", "u3").body()).contains("\"liked\":true", "\"count\":1");
        await().until(() -> get("/v1/posts/p/likes").body().contains("\"count\":1"));
    }
}
