package dev.likewise.cli.command;

import static dev.likewise.node.TestCells.adminUrl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.cli.CommandRun;
import dev.likewise.cli.local.Forum;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.client.AdminClient;
import dev.likewise.client.CellNodes;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.http.auth.VisitorTokens;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code likewise export --user} against real nodes. {@code RelationSchemaTest} compares it with erasure. */
@Slow
class UserExportTest {
    private static final Relation FOLLOWS = Relation.named("follows", Relation.IdType.USER);

    @TempDir
    Path dir;

    private static CommandRun run(Node node, String... more) {
        List<String> line = new ArrayList<>(List.of("export", "--user", "ann", "--admin", adminUrl(node)));
        line.addAll(List.of(more));
        return CommandRun.withNodes(line.toArray(String[]::new));
    }

    /** Returns the records without their times, and with single quotes. */
    private static List<String> export(Node node) throws IOException {
        // A new node claims to have no writes until it has first read its clock.
        await().until(() -> node.view().freshness().asOf().isAfter(Instant.EPOCH));
        CommandRun run = run(node);
        assertThat(run.exitCode()).as(run.err()).isZero();
        JsonNode document = new ObjectMapper().readTree(run.out());
        assertThat(document.required("complete").booleanValue()).isTrue();
        List<String> records = new ArrayList<>();
        for (JsonNode record : document.required("records")) {
            assertThat(record.has("changed_at"))
                    .isEqualTo(!record.get("type").asText().equals("reported_text"));
            records.add(((ObjectNode) record)
                    .remove(List.of("created_at", "changed_at"))
                    .toString()
                    .replace('"', '\''));
        }
        return records;
    }

    private static RegisterKey key(Relation relation, String subject, String element) {
        return new RegisterKey(new Subject(relation, subject), element);
    }

    private static void write(Node node, boolean present, RegisterKey... keys) {
        for (RegisterKey key : keys) {
            TestCluster.write(node, key, present).join();
        }
    }

    @Test
    void exportHasTheUsersDataAndNobodyElsesSecrets() throws IOException {
        try (Forum forum = new Forum(Forum.config("c", "us", dir).with("relation", "follows", "mutes:target=user"))) {
            Node node = forum.node();
            String visitor = Relation.VISITOR_PREFIX + "a".repeat(22);
            Relation mutes = Relation.named("mutes", Relation.IdType.USER);
            forum.call("ann", "POST /v1/posts/p1/likes", "{\"reaction\":\"love\"}");
            forum.call("ann", "POST /v1/posts/p2/likes");
            forum.call("ann", "DELETE /v1/posts/p2/likes");
            forum.call("anna", "POST /v1/posts/p1/likes");
            String own = forum.comment("ann", "p1", "schön", "");
            String other = forum.comment("bob", "p1", "by another user", "");
            String reply = forum.comment("ann", "p1", "a reply", other);
            forum.call(
                    "secret-reporter",
                    "POST /v1/posts/p1/comments/" + own + "/reports",
                    "{\"reason\":\"secret reason\"}");
            forum.call("ann", "POST /v1/posts/p1/comments/" + other + "/reports", "{\"reason\":\"rude\"}");
            write(
                    node,
                    true,
                    key(Relation.AUTHOR, "p3", "secret-blocker"),
                    key(Relation.BLOCKS, "secret-blocker", "ann"),
                    key(Relation.RESTRICTS, "secret-restricter", "ann"),
                    key(mutes, "ann", "secret-muter"),
                    key(FOLLOWS, "ann", "secret-unfollower"),
                    key(FOLLOWS, "ann", Relation.VISITOR_PREFIX + "secret"),
                    key(Relation.ADOPTED_BY, visitor + "secret", VisitorTokens.adopterHash(visitor + "secret", "bob")),
                    key(Relation.ADOPTED_BY, visitor, VisitorTokens.adopterHash(visitor, "ann")),
                    key(Relation.BLOCKS, "ann", "cy"),
                    key(mutes, "cy", "ann"),
                    key(FOLLOWS, "bob", "ann"),
                    key(FOLLOWS, "ann", "dan"));
            write(node, false, key(FOLLOWS, "ann", "secret-unfollower"));
            String blocked = forum.comment("ann", "p3", "unwelcome", "");
            assertThat(forum.ok("export", "--json").out()).contains("blocked");

            String comment =
                    "{'type':'comment','post':'%s','comment':'%s','active':true,'value':{'status':'visible','text':%s}}";
            assertThat(export(node))
                    .containsExactlyInAnyOrder(
                            "{'type':'like','post':'p1','reaction':'love','active':true}",
                            "{'type':'like','post':'p2','active':false}",
                            String.format(comment, "p1", own, "'schön'"),
                            String.format(comment, "p1", reply, "'a reply','parent':'" + other + "'"),
                            String.format(comment, "p3", blocked, "'unwelcome'"),
                            "{'type':'reported_text','post':'p1','comment':'" + own
                                    + "','active':true,'value':{'text':'schön'}}",
                            "{'type':'report','post':'p1','comment':'" + other
                                    + "','active':true,'value':{'reason':'rude'}}",
                            "{'type':'adopted','visitor':'" + visitor + "','active':true}",
                            "{'type':'block','target':'cy','active':true}",
                            "{'type':'relation:mutes','target':'cy','active':true}",
                            "{'type':'relation:follows','target':'bob','active':true}",
                            "{'type':'relation:follows','by':'dan','active':true}");
        }
    }

    @Test
    void exportIsTheSameBeforeDuringAndAfterASplitAndFailsWithoutACell() throws Exception {
        try (TestCells cells = new TestCells(dir)) {
            TestCluster nodes = cells.cell("a", config -> config.with("relation", "follows"), "eu");
            Node a = nodes.get("eu");
            var gateway = cells.gateway(cells.config("eu").with("relation", "follows"));
            // The followers are in both halves, and need several pages.
            for (int batch = 0; batch < 10; batch++) {
                TestCluster.await(IntStream.range(250 * batch, 250 * batch + 250)
                        .mapToObj(i -> TestCluster.write(a, key(FOLLOWS, "ann", "u" + i), true))
                        .toList());
            }
            write(a, true, RegisterKey.like("p", "ann"), key(Relation.BLOCKS, "ann", "cy"));
            List<String> before = export(a).stream().sorted().toList();
            assertThat(before).hasSize(2_502).doesNotHaveDuplicates();

            Node b = nodes.start(nodes.config("eu", "eu-b").with("cell", "b").with("relation", "follows"));
            await().until(() -> b.view().notReady().isEmpty());
            try (AdminClient admin = AdminClient.builder(adminUrl(a)).build()) {
                CellNodes.Part whole =
                        CellNodes.discover(admin, url -> admin).parts().get(0);
                Optional<String> cursor =
                        whole.exportUser("ann", Optional.empty()).nextCursor();
                assertThat(cursor).isPresent();
                await().untilAsserted(() -> admin.startSplit("b", List.of(adminUrl(b))));
                await().pollInSameThread().until(() -> {
                    for (Node node : List.of(a, b)) {
                        CommandRun run = run(node);
                        if (run.exitCode() == 0) {
                            assertThat(run.lines()).hasSize(before.size() + 2);
                        }
                    }
                    return !a.cell().range().isAll()
                            && !b.cell().isSplitting()
                            && gateway.client().isMapConverged();
                });
                assertThatThrownBy(() -> whole.exportUser("ann", cursor)).hasMessageContaining("would be incomplete");
            }
            assertThat(export(a).stream().sorted()).isEqualTo(before);
            assertThat(export(b).stream().sorted()).isEqualTo(before);

            nodes.stop("eu-b");
            CommandRun failed = run(a, dir.resolve("ann.json").toString());
            assertThat(failed.exitCode()).isEqualTo(ExitCode.REJECTED);
            assertThat(failed.err()).contains("no node of cell b responds");
            assertThat(dir.resolve("ann.json")).doesNotExist();
        }
    }

    @ParameterizedTest
    @CsvSource({"eu, eu-1, eu, eu", "us, us-2, us-2, another node"})
    void exportFromANodeThatLacksAMemberIsMarkedAsIncomplete(String region, String name, String key, String missing) {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap("us");
            Node other = cluster.start(cluster.config(region, name));
            await().until(() -> other.view().notReady().isEmpty() && run(us).exitCode() == 0);
            cluster.stop(key);

            CommandRun run = await().until(() -> run(us), last -> last.exitCode() != 0);
            assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
            assertThat(run.err()).contains("is missing recent taps from " + missing);
            assertThat(run.out()).endsWith("\"complete\":false}\n");
        }
    }
}
