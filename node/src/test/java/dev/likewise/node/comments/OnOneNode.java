package dev.likewise.node.comments;

import dev.likewise.node.Node;
import dev.likewise.node.comments.Site.Person;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** The tests of a class share one node. Each test has a post of its own, with an author of its own. */
abstract class OnOneNode {
    static Site site;
    static Node node;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        site = new Site(dir);
        node = site.start("us");
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    final String owner = "owner-" + Site.newId();
    final String post = site.post(node, owner);
    final Person author = site.as(node, owner);
    final Person alice = site.as(node, "alice");
    final Person bob = site.as(node, "bob");
    final Person reader = site.as(node, "");
}
