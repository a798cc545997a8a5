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
import dev.likewise.client.Admin;
import dev.likewise.client.AdminClient;
import dev.likewise.client.CellNodes;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.http.auth.AdminCredentials;
import dev.likewise.node.http.auth.VisitorTokens;
import dev.likewise.node.http.server.Role;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
                    .isEqualTo(!record.get("type").asText().equals("comment") && !record.has("by"));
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
    void exportHasNoRemovalThatABlockOrAnotherErasureWrote() throws IOException {
        try (Forum forum = new Forum(Forum.config("c", "us", dir).with("relation", "follows"))) {
            forum.call("ann", "PUT /v1/me/relations/follows/blocker");
            forum.call("blocker", "PUT /v1/me/blocked/ann");
            forum.call("ann", "PUT /v1/me/blocked/erased");
            forum.call("ann", "POST /v1/posts/erased/likes");
            forum.call("ann", "POST /v1/posts/kept/likes");
            forum.call("ann", "DELETE /v1/posts/kept/likes");
            try (AdminClient admin = AdminClient.builder(adminUrl(forum.node())).build()) {
                admin.erase(List.of("erased"), List.of("erased"));
            }

            assertThat(export(forum.node())).containsExactly("{'type':'like','post':'kept','active':false}");
        }
    }

    @Test
    void privacyCredentialExportsAndErasesInAllCellsAndDoesNothingElse() throws IOException {
        Path credentials = dir.resolve("credentials");
        String token = AdminCredentials.add(credentials, "shop", Role.PRIVACY, Instant.EPOCH);
        String tokenFile = Files.writeString(dir.resolve("token"), token).toString();
        Path gatewayToken = Files.writeString(
                dir.resolve("gateway"), AdminCredentials.add(credentials, "gw", Role.GATEWAY, Instant.EPOCH));
        try (TestCells cells = new TestCells(dir)) {
            List<Node> nodes = Stream.of("a", "b")
                    .map(cell -> cells.cell(
                                    cell, config -> config.with("admin-credentials-file", credentials.toString()), "eu")
                            .get("eu"))
                    .toList();
            var gateway = cells.gateway(cells.config("eu")
                    .with("admin-credentials-file", credentials.toString())
                    .with("cell-token-file", gatewayToken.toString()));
            for (String user : List.of("ann", "bob")) {
                RegisterKey like = RegisterKey.like("p", user);
                nodes.stream()
                        .filter(node -> node.cell().range().contains(like))
                        .forEach(node -> write(node, true, like));
            }
            Function<String, CommandRun> asShop =
                    line -> CommandRun.withNodes((line + " --admin-token-file " + tokenFile).split(" "));
            String atNode = " --admin " + adminUrl(nodes.get(0));

            await().until(() -> asShop.apply("export --user ann" + atNode).exitCode() == 0);
            assertThat(asShop.apply("export --user ann" + atNode).out()).contains("\"post\":\"p\"");
            CommandRun erased = asShop.apply("erase --user ann --yes" + atNode);
            assertThat(erased.exitCode()).as(erased.err()).isZero();
            assertThat(erased.out() + erased.err()).contains("cell b, node eu/", "removed 1 like");
            try (AdminClient shop = AdminClient.builder(adminUrl(nodes.get(1)))
                    .token(() -> token)
                    .build()) {
                assertThat(shop.exportUser("bob").records()).hasSize(1);
                assertThat(shop.erase(List.of("bob"), List.of("p"))).hasSize(2);
                assertThat(shop.exportUser("bob")).isEqualTo(new Admin.UserExport(List.of(), true));
            }

            for (String other : List.of("export", "status", "cluster members", "cluster audit")) {
                assertThat(asShop.apply(other + atNode).err()).as(other).contains("has the role privacy");
            }
            assertThat(asShop.apply("erase --user cy --yes --admin 127.0.0.1:"
                                    + gateway.adminAddress().getPort())
                            .err())
                    .contains("this is a gateway", "such as " + adminUrl(nodes.get(0)));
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
                        whole.exportUser("ann", Optional.empty()).value().nextCursor();
                assertThat(cursor.orElseThrow())
                        .as("a cursor names no register")
                        .matches("[0-9a-f-]{36}");
                assertThatThrownBy(() -> whole.exportUser("bob", cursor)).hasMessageContaining("start again");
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
