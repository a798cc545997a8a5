package dev.likewise.node.gateway;

import static dev.likewise.node.gateway.Client.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.Gateway;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A block is stored in the blocker's cell, and the follow that it ends in the follower's cell. */
@Slow
class BlockDuringOutageTest {
    @Test
    void blockSucceedsAndEndsTheFollowWhenTheFollowersCellReturns(@TempDir Path dir) {
        try (TestCells cells = new TestCells(dir)) {
            cells.cell("a", config -> config.with("relation", "follows"), "us");
            TestCluster b = cells.cell("b", config -> config.with("relation", "follows"), "us");
            String admin = "127.0.0.1:" + b.get("us").adminAddress().getPort();
            Gateway other = cells.gateway(cells.config("us").with("relation", "follows"));
            Gateway gateway = cells.gateway(cells.config("us").with("relation", "follows"));
            Client star = Client.of(gateway, "a", 0);
            Client troll = Client.of(other, "b", 0);
            troll.ok("PUT", "/v1/me/relations/follows/" + star.user(), "");
            Client.of(other, "b", 1).ok("PUT", "/v1/me/relations/follows/" + star.user(), "");
            // This gateway would otherwise check the follows that it has just admitted.
            other.close();
            b.stop("us");

            star.ok("PUT", "/v1/me/blocked/" + troll.user(), "");

            b.start(b.config("us").with("cell", "b").with("admin", admin).with("relation", "follows"));
            eventually(() -> assertThat(star.get("/v1/relations/follows/" + star.user())
                            .path("count")
                            .asLong())
                    .isEqualTo(1));
        }
    }
}
