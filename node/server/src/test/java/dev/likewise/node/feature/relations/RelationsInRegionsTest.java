package dev.likewise.node.feature.relations;

import static dev.likewise.node.feature.comments.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.Node;
import dev.likewise.node.feature.comments.Site;
import dev.likewise.node.feature.comments.Site.UserClient;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests named relations between real nodes, whose declarations may differ. */
@Slow
class RelationsInRegionsTest {
    private static final String FOLLOW = "/v1/me/relations/follows/star";
    private static final String COUNT = "/v1/relations/follows/star";

    private Site site;

    @BeforeEach
    void createSite(@TempDir Path dir) throws IOException {
        site = new Site(dir);
    }

    @AfterEach
    void stop() {
        site.close();
    }

    private Node start(String region, String... relations) {
        return site.start(region, region + "-1", config -> config.with("relation", relations));
    }

    @Test
    void followsConvergeToTheExactCountAfterAPartition() {
        Node us = start("us", "follows");
        Node eu = start("eu", "follows");
        site.as(us, "leaver").call("PUT", FOLLOW).is(201);
        site.cluster.awaitConverged();
        Site.partition(us, "eu");
        for (Node node : List.of(us, eu)) {
            site.as(node, "traveler").call("PUT", FOLLOW).is(201);
            site.as(node, "leaver").call("DELETE", FOLLOW).is(200);
        }
        String session = site.as(us, "local").call("PUT", FOLLOW).session();
        assertThat(site.as(eu, "local").get(COUNT, "Likewise-Session", session).toString())
                .contains("\"count\":2", "\"active\":true", "\"by_session\":true");

        Site.heal(us, "eu");
        site.cluster.awaitConverged();

        for (Node node : List.of(us, eu)) {
            UserClient reader = site.as(node, "reader");
            eventually(() -> assertThat(reader.get(COUNT).get("count")).hasToString("2"));
            assertThat(reader.get(COUNT + "/users").findValuesAsText("user")).containsExactly("local", "traveler");
            assertThat(reader.get("/v1/users/traveler/relations/follows").findValuesAsText("target"))
                    .containsExactly("star");
            assertThat(reader.get("/v1/users/leaver/relations/follows").get("targets"))
                    .isEmpty();
        }
    }

    @Test
    void followBehindAPartitionDoesNotOutlastABlock() {
        Node us = start("us", "follows");
        Node eu = start("eu", "follows");
        site.cluster.awaitConverged();
        Site.partition(us, "eu");
        site.as(eu, "early").call("PUT", FOLLOW).is(201);
        for (String user : List.of("early", "late", "forgiven")) {
            site.as(us, "star").call("PUT", "/v1/me/blocked/" + user).is(204);
        }
        site.as(us, "star").call("DELETE", "/v1/me/blocked/forgiven").is(204);
        site.as(eu, "late").call("PUT", FOLLOW).is(201);
        site.as(eu, "forgiven").call("PUT", FOLLOW).is(201);

        Site.heal(us, "eu");
        site.cluster.awaitConverged();

        for (Node node : List.of(us, eu)) {
            eventually(
                    () -> assertThat(site.as(node, "").get(COUNT).get("count")).hasToString("1"));
        }
        assertThat(site.as(us, "reader").get(COUNT + "/users").findValuesAsText("user"))
                .containsExactly("forgiven");
    }

    @Test
    void followThatRacedWithABlockIsRemovedWhileAThirdRegionIsDown() {
        Node us = start("us", "follows");
        Node eu = start("eu", "follows");
        start("ap", "follows");
        site.cluster.awaitConverged();
        site.cluster.stop("ap");
        Site.partition(us, "eu");
        for (String user : List.of("late", "forgiven")) {
            site.as(us, "star").call("PUT", "/v1/me/blocked/" + user).is(204);
        }
        site.as(us, "star").call("DELETE", "/v1/me/blocked/forgiven").is(204);
        site.as(eu, "forgiven").call("PUT", FOLLOW).is(201);
        site.as(eu, "late").call("PUT", FOLLOW).is(201);

        Site.heal(us, "eu");
        site.cluster.awaitConverged();

        for (Node node : List.of(eu, us)) {
            eventually(
                    () -> assertThat(site.as(node, "").get(COUNT).get("count")).hasToString("1"));
        }
        assertThat(site.as(us, "reader").get(COUNT + "/users").findValuesAsText("user"))
                .containsExactly("forgiven");
    }

    @Test
    void relationIsAddedInARollingRestart() {
        Node us = start("us", "follows");
        Node eu = start("eu");
        site.as(us, "fan").call("PUT", FOLLOW).is(201);
        site.cluster.awaitConverged();
        site.as(eu, "").call("GET", COUNT).is(404);

        site.cluster.stop("eu");

        assertThat(site.as(start("eu", "bookmarks", "follows"), "").get(COUNT).get("count"))
                .hasToString("1");
    }

    @Test
    void nodesWithConflictingDeclarationsDoNotLinkAndSayWhy() {
        start("us", "follows");
        start("eu", "follows");
        site.cluster.awaitConverged();
        site.cluster.stop("eu");

        Node eu = site.cluster.start(site.cluster.config("eu").with("relation", "follows:list=private"));

        eventually(() -> assertThat(eu.view().peers().toString())
                .contains("relation follows is", "list=private on eu/eu-1", "list=public on us/us-1"));
        assertThat(eu.view().peers()).noneMatch(peer -> peer.isUp());
    }
}
