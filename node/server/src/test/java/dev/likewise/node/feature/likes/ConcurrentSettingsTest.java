package dev.likewise.node.feature.likes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.testing.RunningNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Of two concurrent updates of a post's settings, one wins in its entirety. */
public class ConcurrentSettingsTest {
    private static final String ANN = "{\"author\":\"ann\",\"hide_count\":true}";
    private static final String BOB = "{\"author\":\"bob\",\"hide_count\":false}";

    private final RunningNode running = new RunningNode();
    private final ExecutorService threads = Executors.newFixedThreadPool(4);

    @AfterEach
    void stop() {
        threads.shutdown();
        running.close();
    }

    private CompletableFuture<Integer> put(String post, String settings) {
        return CompletableFuture.supplyAsync(
                () -> running.call(
                                "PUT",
                                running.uri("/v1/posts/" + post + "/settings"),
                                settings,
                                "Content-Type",
                                "application/json")
                        .statusCode(),
                threads);
    }

    @Test
    void lastUpdateWinsAtomically() {
        for (int round = 0; round < 60; round++) {
            String post = "p" + round;
            assertThat(put(post, ANN).join()).isEqualTo(200);
            List.of(put(post, ANN), put(post, BOB), put(post, ANN), put(post, BOB))
                    .forEach(put -> assertThat(put.join()).isEqualTo(200));
            String last = running.get("/v1/posts/" + post + "/settings").body();
            assertThat(last.replace("\"post\":\"" + post + "\",", "")).isIn(ANN, BOB);
        }
    }
}
