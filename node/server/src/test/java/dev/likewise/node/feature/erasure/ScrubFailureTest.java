package dev.likewise.node.feature.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.feature.erasure.Erasures.ErasureState;
import dev.likewise.testkit.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A failed scrub is a health issue until one succeeds. No scheduled scrub becomes due during these tests. */
@Slow
class ScrubFailureTest {
    private static final Erasure ERASURE = new Erasure(Erasure.Kind.USER, "ann");

    @TempDir
    Path dir;

    @Test
    void failureSurvivesRestartsUntilARetrySucceeds() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            us.erasures().erase(List.of(ERASURE)).toCompletableFuture().get();
            await().until(() -> audit(us, false) == ErasureState.REMOVED);
            Path obstacle = Files.createDirectory(dir.resolve("us/scrubbed.new"));
            assertThatThrownBy(() -> audit(us, true)).hasMessageContaining("scrubbed.new");
            cluster.stop("us");

            assertThat(reportsFailure(cluster.start(cluster.config("us")))).isTrue();
            cluster.stop("us");

            Files.delete(obstacle);
            Node repaired = cluster.start(cluster.config("us"));
            await().until(() -> !reportsFailure(repaired));
            assertThat(dir.resolve("us/scrubbed")).exists();
            cluster.stop("us");
            assertThat(reportsFailure(cluster.start(cluster.config("us")))).isFalse();
        }
    }

    /** The process was killed after a scrub had saved its result, so no erased id is waiting for another one. */
    @Test
    void failureEndsIfNothingIsLeftToScrub() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            cluster.bootstrap("us");
            cluster.stop("us");
            Path marker = Files.createFile(dir.resolve("us/scrub-failed"));

            Node us = cluster.start(cluster.config("us"));

            await().until(() -> !Files.exists(marker) && !reportsFailure(us));
        }
    }

    private static ErasureState audit(Node node, boolean scrub) {
        return node.erasures()
                .audit(List.of(ERASURE.proof()), scrub)
                .toCompletableFuture()
                .join()
                .erasures()
                .get(0)
                .state();
    }

    private static boolean reportsFailure(Node node) {
        return node.view().health().issues().stream()
                .anyMatch(issue -> issue.runbook().equals("a-scrub-fails"));
    }
}
