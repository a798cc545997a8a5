package dev.likewise.node.feature.likes;

import static dev.likewise.node.feature.comments.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.Node.StartException;
import dev.likewise.node.Preflight;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.feature.comments.Site;
import dev.likewise.node.runtime.disk.Restore;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stored reaction keeps its meaning when the setting {@code reactions} changes. */
@Slow
class ReactionOrderTest {
    private static final String LIKES = "/v1/posts/p/likes";
    private static final String FIRST = "like,love,haha";

    @TempDir
    Path dir;

    private Site site;

    @BeforeEach
    void createSite() throws IOException {
        site = new Site(dir);
    }

    @AfterEach
    void stop() {
        site.close();
    }

    private Node start(String region, String reactions) {
        return site.start(region, region + "-1", config -> config.with("reactions", reactions));
    }

    private Node restart(String region, String reactions) {
        site.cluster.stop(region);
        return start(region, reactions);
    }

    private void react(Node node, String user, String reaction) {
        site.as(node, user).call("POST", LIKES, Map.of("reaction", reaction)).is(201);
    }

    private void awaitCounts(Node node, String counts) {
        eventually(() -> assertThat(
                        site.as(node, "reader").get(LIKES + "?with=reactions").get("reactions"))
                .hasToString(counts.replace('\'', '"')));
    }

    private static void awaitRejected(Node node, String reason) {
        eventually(() -> assertThat(node.view().peers())
                .anyMatch(peer -> peer.isRejected() && peer.reason().contains(reason)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"like,care,love,haha", "like,haha,love", "like,care,haha", "like,love", "like,haha=love"})
    void startAndCheckRejectAListThatChangesAMeaning(String changed) {
        react(start("us", FIRST), "ann", "love");
        NodeConfig config = site.cluster.config("us").with("reactions", changed);

        assertThatThrownBy(() -> Preflight.check(config)).hasMessageContaining("(expected: " + FIRST + ", with new");
        assertThatThrownBy(() -> restart("us", changed))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("(expected: " + FIRST + ", with new");

        awaitCounts(start("us", FIRST), "{'love':1}");
    }

    @Test
    void startThatFailsAppendsNothing() {
        start("us", FIRST);
        String taken = "127.0.0.1:" + start("eu", FIRST).httpAddress().getPort();
        site.cluster.stop("us");

        assertThatThrownBy(() -> site.start(
                        "us",
                        "us-1",
                        config -> config.with("reactions", FIRST + ",oops").with("http", taken)))
                .hasMessageContaining("in use");

        start("us", FIRST);
    }

    @Test
    void restoredBackupRemembersTheList() {
        TestCluster.backUp(start("us", FIRST), dir.resolve("backup"));
        site.cluster.stop("us");
        new Restore(dir.resolve("backup"), dir.resolve("restored")).run();

        assertThatThrownBy(() -> site.cluster.start(site.cluster
                        .config("us")
                        .with("data", dir.resolve("restored").toString())))
                .hasMessageContaining("(expected: " + FIRST);
    }

    @Test
    void rollingRestartAppendsRenamesAndMergesWithoutBreakingALink() {
        start("us", FIRST);
        Node eu = start("eu", FIRST);
        react(eu, "ann", "love");
        react(eu, "bob", "haha");
        String next = "like,love=heart,haha=like,care";

        Node us = restart("us", next);
        react(us, "cy", "love");
        awaitCounts(eu, "{'love':2,'haha':1}");
        react(restart("eu", next), "dee", "care");

        awaitCounts(us, "{'like':1,'heart':2,'care':1}");
        assertThat(site.as(us, "bob").get(LIKES + "?with=reactions").get("mine"))
                .hasToString("[\"like\"]");
        assertThat(site.as(us, "bob").get("/v1/reactions").get("reactions"))
                .hasToString("[\"like\",\"heart\",\"care\"]");
        awaitCounts(restart("us", "like,heart,haha=like,care"), "{'like':1,'heart':2,'care':1}");
    }

    @Test
    void regionsThatAppendDifferentNamesDoNotLinkUntilOneRenames() {
        start("us", FIRST);
        start("eu", FIRST);
        Node us = restart("us", FIRST + ",care");
        Node eu = restart("eu", FIRST + ",wow");
        react(eu, "ann", "wow");

        awaitRejected(eu, "entry 4 of reactions is");
        awaitCounts(us, "{}");

        restart("eu", FIRST + ",wow=care");
        awaitCounts(us, "{'care':1}");
    }

    @Test
    void emptyNodeWithAnotherListCannotJoinUntilItIsCorrected() {
        react(start("us", FIRST), "ann", "love");

        awaitRejected(site.cluster.start(site.cluster.config("eu")), "entry 1 of reactions is");

        awaitCounts(restart("eu", FIRST), "{'love':1}");
    }

    @Test
    void gatewayWithAnotherOrderIsNotReady() {
        try (TestCells cells = new TestCells(dir.resolve("cells"))) {
            cells.cell("a", config -> config.with("reactions", FIRST), "us");
            cells.gateway(cells.config("us").with("reactions", "like,love"));

            Gateway other = cells.start(cells.config("us").with("reactions", "like,haha,love"));

            eventually(() -> assertThat(other.status().toString()).contains("(expected: reactions " + FIRST));
            assertThat(other.view().notReady()).isPresent();
        }
    }
}
