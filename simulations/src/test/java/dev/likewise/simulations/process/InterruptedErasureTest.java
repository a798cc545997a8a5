package dev.likewise.simulations.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Http;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A post is erased in one region, whose disk is lost before, while or after its removals replicate. */
@Slow
class InterruptedErasureTest {
    private static final long LIKES = 40_000;
    private static final Duration TRANSFER = Duration.ofMinutes(3);

    private final Http http = new Http();
    private final LikeClient client = new LikeClient();

    @TempDir
    Path home;

    private NodeProcess us;
    private NodeProcess eu;
    private List<NodeProcess> all;

    @BeforeEach
    void start() {
        us = new NodeProcess(home, "us");
        eu = new NodeProcess(home, "eu");
        all = List.of(us, eu);
        all.forEach(node -> node.with(LenientSettings.forNode("--chaos=true")).start(all));
        all.forEach(NodeProcess::awaitReady);
    }

    private void eraseAndHealSlowly() throws IOException, InterruptedException {
        importLikes();
        await().until(() -> storedLikes(eu) == LIKES);

        linkOfUs("{\"state\":\"partitioned\"}");
        http.call("POST", us.adminUrl() + "/v1/admin/erasures", "{\"posts\":[\"p\"]}");
        awaitCount(0, us);
        linkOfUs("{\"bytes_per_second\":100000}");
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (NodeProcess node : all) {
            node.kill();
        }
    }

    @Test
    void completedErasureSurvivesTheLossOfItsNode() throws Exception {
        eraseAndHealSlowly();
        await().atMost(TRANSFER).until(() -> stateAt(eu).equals("removed"));

        replaceDiskOfUs();

        assertThat(storedLikes(eu)).isZero();
        awaitCount(0, us, eu);
    }

    @Test
    void successorRemovesTheLikesWhoseRemovalsWereLost() throws Exception {
        eraseAndHealSlowly();
        await().atMost(TRANSFER).until(() -> stateAt(eu).equals("open"));
        linkOfUs("{\"state\":\"partitioned\"}");
        assertThat(storedLikes(eu)).isPositive();
        await().untilAsserted(() ->
                assertThat(progressAt(us).required("waiting_for").toString()).contains("eu/eu-1/"));

        replaceDiskOfUs();

        await().atMost(TRANSFER).until(() -> stateAt(us).equals("removed"));
        assertThat(List.of(storedLikes(us), storedLikes(eu))).containsOnly(0L);
        awaitCount(0, us, eu);
    }

    @Test
    void commandDoesNotTakeAnEarlierProofForTheCompletionOfALostRequest() throws Exception {
        List<String> erase = List.of("erase", "--post", "p", "--yes", "--admin", us.adminUrl());
        try (ChildProcess first = ChildProcess.run(home.resolve("first.log"), erase)) {
            assertThat(first.awaitExit()).as(first.output()).isZero();
        }
        assertThat(client.like(eu.url(), "p", "ann")).isTrue();
        await().until(() -> storedLikes(us) == 1 && stateAt(eu).equals("removed"));
        linkOfUs("{\"state\":\"partitioned\"}");

        try (ChildProcess second = ChildProcess.run(home.resolve("second.log"), erase)) {
            await().until(() -> storedLikes(us) == 0);
            replaceDiskOfUs();

            assertThat(second.awaitExit()).as(second.output()).isOne();
            assertThat(second.output()).contains("run this command again");
        }
    }

    /** The ids are random, so that their removals cannot be compressed. */
    private void importLikes() throws IOException, InterruptedException {
        Path file = Files.write(
                home.resolve("likes.ndjson"),
                Stream.generate(() -> "{\"post\":\"p\",\"user\":\"" + UUID.randomUUID()
                                + "\",\"date\":\"2024-01-01T00:00:00Z\"}")
                        .limit(LIKES)
                        .toList());
        try (ChildProcess command = ChildProcess.run(
                home.resolve("import.log"), List.of("import", file.toString(), "--admin", us.adminUrl()))) {
            assertThat(command.awaitExit()).as(command.output()).isZero();
        }
    }

    private void replaceDiskOfUs() throws IOException, InterruptedException {
        us.kill();
        us.loseDisk();
        us.start(all);
        us.awaitReady();
    }

    private void linkOfUs(String fault) throws IOException, InterruptedException {
        http.call("PUT", us.adminUrl() + "/v1/admin/links/" + eu.name(), fault);
    }

    private JsonNode progressAt(NodeProcess node) throws IOException, InterruptedException {
        return http.call("POST", node.adminUrl() + "/v1/admin/erasures", "{\"posts\":[\"p\"],\"dry_run\":true}");
    }

    private String stateAt(NodeProcess node) throws IOException, InterruptedException {
        return progressAt(node).requiredAt("/erasures/0/state").asText();
    }

    /** Counts registers, because a count can be ahead of them. */
    private long storedLikes(NodeProcess node) throws IOException, InterruptedException {
        String proof = progressAt(node).requiredAt("/erasures/0/proof").toString();
        return http.call("POST", node.adminUrl() + "/v1/admin/erasures:audit", "{\"proofs\":[" + proof + "]}")
                .requiredAt("/erasures/0/likes")
                .asLong();
    }

    private void awaitCount(long count, NodeProcess... nodes) {
        for (NodeProcess node : nodes) {
            await().untilAsserted(
                            () -> assertThat(client.count(node.url(), "p")).contains(count));
        }
    }
}
