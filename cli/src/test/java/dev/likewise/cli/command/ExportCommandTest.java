package dev.likewise.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.FakeNode;
import dev.likewise.cli.FakeNode.Reply;
import dev.likewise.cli.FakeNode.Request;
import dev.likewise.cli.shell.CommandJson;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.CellStatus;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.store.Tampering;
import dev.likewise.node.testing.TestCredentials;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where {@code export} reads from, and who may do so. {@code MovingTest} checks the content of the files. */
@Slow
class ExportCommandTest {
    private static final String HEADER = "post,user,date,base_count,record_type,reaction_kind,record_key,record_value";
    private static final String DATE = "2020-01-01T00:00:00.000000Z";
    private static final String COMMENT = "015b5a3c-7e21-7a40-8c55-0d1f6b2e9a11";

    @TempDir
    Path dir;

    /** Likes for all cells, and a like of a comment, whose register does not name the post. */
    private static List<String> dump() {
        List<String> lines = new ArrayList<>(List.of(
                HEADER,
                "p,ann," + DATE + ",,comment,," + COMMENT
                        + ",\"{\"\"status\"\":\"\"visible\"\",\"\"text\"\":\"\"hi\"\"}\"",
                "p,bob," + DATE + ",,comment_like,," + COMMENT + ","));
        IntStream.range(0, 20).forEach(user -> lines.add("p,u" + user + "," + DATE + ",,,,,"));
        return lines;
    }

    private void importDump(String options) throws IOException {
        succeeds("import " + Files.write(dir.resolve("dump.csv"), dump()) + " " + options);
    }

    private static CommandRun run(String line) {
        return CommandRun.withNodes(line.split(" "));
    }

    private static CommandRun succeeds(String line) {
        CommandRun run = run(line);
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        return run;
    }

    private static String url(InetSocketAddress address) {
        return "http://127.0.0.1:" + address.getPort();
    }

    @Test
    void theRoleFeedOrTheScopeIsRequiredAndSufficient() throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), "s".repeat(40));
        Path adminToken = Files.writeString(dir.resolve("admin-token"), "a".repeat(40));
        Path settings = Files.writeString(
                dir.resolve("settings"),
                "auth=jwt\njwt-secret-file=" + secret + "\nadmin-credentials-file="
                        + TestCredentials.of(adminToken, "feed"));
        try (TestCluster cluster = new TestCluster(dir.resolve("data"))) {
            Node node = cluster.bootstrap(cluster.config("us").with("config", settings.toString()));
            String admin = "--admin " + url(node.adminAddress());
            String operator = admin + " --admin-token-file " + adminToken;
            String open = "export --url " + url(node.httpAddress()) + " --token-file ";
            importDump(admin + " --admin-token-file " + Files.writeString(dir.resolve("own"), TestCredentials.ADMIN));
            Path file = dir.resolve("all.csv");
            Path scratch = dir.resolve("scratch");

            succeeds("export " + file + " --scratch " + scratch + " " + operator);

            assertThat(Files.readAllLines(file)).containsAll(dump());
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
            assertThat(scratch).isEmptyDirectory();
            assertThat(succeeds("export --of counts " + operator).lines())
                    .containsExactly("{\"post\":\"p\",\"count\":20}");
            assertThat(succeeds(open + token(secret, "events:everything")).lines())
                    .containsExactlyInAnyOrderElementsOf(Files.readAllLines(file));
            assertThat(run(open + token(secret, "events:read")).err()).contains("403", "events:everything");
            assertThat(succeeds("changes --url " + url(node.adminAddress()) + " --token-file " + adminToken)
                            .lines())
                    .isNotEmpty();
            assertThat(run(open + adminToken).err()).contains("401");
            assertThat(run("export " + admin).err()).contains("401");
        }
    }

    @Test
    void aFileThatAppearsDuringTheExportIsNotReplaced() {
        Path file = dir.resolve("likes.csv");
        try (FakeNode node = new FakeNode("us").responding(request -> {
            assertThatNoException().isThrownBy(() -> Files.writeString(file, "another export"));
            return new FakeNode.Reply(
                    200, "application/x-ndjson", "", Map.of("Likewise-Cursor", "end", "Likewise-More", "false"));
        })) {
            assertThat(run("export " + file + " --url " + node.url()).err()).contains("exists", "--force");
            assertThat(file).hasContent("another export");
        }
    }

    @Test
    void serverThatIsNotLikewiseFailsTheExportAtOnce() {
        try (FakeNode server = new FakeNode("us").responding(request -> new Reply(200, "text/html", "<p>", Map.of()))) {
            CommandRun run = CommandRun.of("export", "--url", server.url());

            assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
            assertThat(run.err()).contains("like a Likewise node").doesNotContain("trying again");
            assertThat(server.requests()).hasSize(1);
        }
    }

    private Path token(Path secret, String scope) throws IOException {
        CommandRun made = succeeds("token --user app --scope " + scope + " --secret-file " + secret);
        return Files.writeString(dir.resolve("token"), made.out());
    }

    @Test
    void cellsAreExportedWithOrWithoutAGatewayButNeverInPart() throws IOException {
        try (TestCells cells = new TestCells(dir.resolve("data"))) {
            cells.cell("a", "us");
            Node b = cells.cell("b", "us").get("us");
            Gateway gateway = cells.gateway("us");
            String admin = "--admin " + url(b.adminAddress());
            importDump(admin);

            List<String> lines = succeeds("export " + admin).lines();

            assertThat(lines).containsAll(dump()).doesNotHaveDuplicates();
            assertThat(succeeds("export --url " + url(gateway.httpAddress())).lines())
                    .containsExactlyInAnyOrderElementsOf(lines);
            assertThat(CommandRun.with(Map.of("LIKEWISE_URL", url(gateway.httpAddress())), "export")
                            .lines())
                    .containsExactlyInAnyOrderElementsOf(lines);
            assertThat(run("export --url " + url(b.httpAddress())).err()).contains("421", "gateway");
            assertThat(run("export --of likes " + admin).err()).contains("only a gateway");
        }
    }

    @Test
    void aNodeWithAFailedDiskIsExportedForAnImportButNotForAConsumer() throws IOException {
        try (TestCluster cluster = new TestCluster(dir.resolve("data"))) {
            Node node = cluster.bootstrap("us");
            String admin = "--admin " + url(node.adminAddress());
            importDump(admin);
            node.faults().orElseThrow().putDiskFault(new DiskFault(0, true));
            assertThat(TestCluster.tap(node, "q", "ann", true)).failsWithin(Waits.TIMEOUT);

            assertThat(succeeds("export --timeout 20s " + admin).lines()).containsAll(dump());
            assertThat(CommandRun.of(("export --of likes --timeout 10s " + admin).split(" "))
                            .err())
                    .contains("503");
        }
    }

    @Test
    void unreadableRowsAreLeftOutAndFailTheCommand() throws Exception {
        RegisterKey garbled = RegisterKey.like("p0", "u5");
        try (TestCells cells = new TestCells(dir.resolve("data"))) {
            TestCluster cluster = cells.cell("a", "us");
            Node node = cluster.get("us");
            TestCluster.likes(node, 0, 20);
            TestCluster.write(node, new RegisterKey(Subject.comments("p0"), "malformed"), true)
                    .join();
            int shard = node.view().placement().shardOf(garbled);
            NodeConfig config = cluster.config("us")
                    .with("cell", "a")
                    .with("peer")
                    .with("admin", "127.0.0.1:" + node.adminAddress().getPort());
            cluster.stop("us");
            Tampering.garbleRegister(config.data(), shard, garbled);
            Node again = cluster.start(config);
            Path file = dir.resolve("all.csv");

            CommandRun run = run("export " + file + " --admin " + url(again.adminAddress()));
            CommandRun throughGateway =
                    run("export --of likes --url " + url(cells.gateway("us").httpAddress()));

            assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.NO);
            assertThat(run.err()).contains("the export is incomplete", "unreadable rows");
            assertThat(Files.readAllLines(file)).hasSize(1 + 19);
            assertThat(throughGateway.exitCode()).as(throughGateway.toString()).isEqualTo(ExitCode.NO);
            assertThat(throughGateway.lines()).hasSize(19);
        }
    }

    @Test
    void aSplitDuringTheExportFailsItAndLeavesNoFile() throws IOException {
        try (FakeNode node = new FakeNode("us")) {
            node.responding(request -> switch (request.path()) {
                case "/v1/admin/cells" -> cells(node, node.requests().stream().anyMatch(ExportCommandTest::isExport));
                case "/v1/export" ->
                    new Reply(
                            200, "application/x-ndjson", "", Map.of("Likewise-Cursor", "c", "Likewise-More", "false"));
                default -> Reply.json(StatusCommandTest.status());
            });

            CommandRun run = run("export " + dir.resolve("all.csv") + " --admin " + node.url());

            assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.REJECTED);
            assertThat(run.err()).contains("a cell was split in the meantime");
            assertThat(dir).isEmptyDirectory();
        }
    }

    private static boolean isExport(Request request) {
        return request.path().equals("/v1/export");
    }

    private static Reply cells(FakeNode node, boolean split) {
        CellMap map = CellMap.even(
                Map.of("a", List.of(node.url())), cell -> ClusterId.foundedBy(ReplicaId.of("us", "us-1", "a")));
        UserRange range = split ? new UserRange(0, UserRange.ALL.middle()) : UserRange.ALL;
        return Reply.json(CommandJson.text(new CellStatus("a", range, false, map.version(), map.entries(), "")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--admin a:1 --url a:2",
                "--admin a:1 --token-file token",
                "--url a:2 --admin-token-file token",
                "--of likes --scratch dir"
            })
    void optionsThatWouldBeIgnoredAreRejected(String options) {
        CommandRun run = run("export " + options);

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).containsAnyOf("uses only one of them", "has no effect");
    }
}
