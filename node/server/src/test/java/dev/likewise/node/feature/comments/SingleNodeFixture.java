package dev.likewise.node.feature.comments;

import dev.likewise.node.Node;
import dev.likewise.node.feature.comments.Site.UserClient;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** The base of test classes whose tests share one node. Each test gets its own post and author. */
abstract class SingleNodeFixture {
    static Site site;
    static Node node;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        site = new Site(dir);
        node = site.start("us", "us-1", config -> config.with("relation", "follows"));
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    final String owner = "owner-" + Site.newId();
    final String post = site.post(node, owner);
    final UserClient author = site.as(node, owner);
    final UserClient alice = site.as(node, "alice");
    final UserClient bob = site.as(node, "bob");
    final UserClient reader = site.as(node, "");
}
