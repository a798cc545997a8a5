package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.client.Durability;
import dev.likewise.client.Likewise;
import dev.likewise.client.OutcomeUnknownException;
import dev.likewise.client.TapResult;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Freezes the second region while the Java client writes with {@code acks} set to {@code two-regions}. */
@Slow
class ClientStrictAcksTest {
    @TempDir
    Path home;

    @Test
    void clientRetriesUntilTheCopyExistsAndCountsOnce() throws Exception {
        String[] settings = LenientSettings.forNode("--acks=two-regions", "--acks-timeout=1s");
        List<Integer> statuses = new CopyOnWriteArrayList<>();
        try (NodeProcess us = new NodeProcess(home, "us").with(settings);
                NodeProcess eu = new NodeProcess(home, "eu").with(settings)) {
            List<NodeProcess> nodes = List.of(us, eu);
            nodes.forEach(node -> node.start(nodes));
            nodes.forEach(NodeProcess::awaitReady);
            try (Likewise likes = Likewise.builder()
                    .seed(us.url())
                    .discovery(false)
                    .timeout(Waits.TIMEOUT)
                    .listener(attempt -> statuses.add(attempt.status().orElse(0)))
                    .build()) {
                assertThat(likes.as("ann").like("p").durability()).isEqualTo(Durability.TWO_REGIONS);

                eu.freeze();
                assertThatThrownBy(() -> likes.withTimeout(Duration.ofSeconds(5))
                                .as("bob")
                                .like("q"))
                        .isInstanceOf(OutcomeUnknownException.class);
                eu.thaw();
                likes.as("bob").like("q");

                eu.freeze();
                statuses.clear();
                CompletableFuture<TapResult> like =
                        CompletableFuture.supplyAsync(() -> likes.as("bob").like("p"));
                await().until(() -> statuses.size() >= 2);
                assertThat(statuses).containsOnly(503);
                eu.thaw();
                assertThat(like.join().changed())
                        .as("the replayed first attempt")
                        .isTrue();
                assertThat(like.join().durability()).isEqualTo(Durability.TWO_REGIONS);
            }
            us.kill();

            LikeClient reader = new LikeClient();
            assertThat(reader.count(eu.url(), "p")).hasValue(2L);
            assertThat(reader.count(eu.url(), "q")).hasValue(1L);
        }
    }
}
