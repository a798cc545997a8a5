package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.RunningCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeCommandTest {
    @TempDir
    Path directory;

    @Test
    void nodeAcceptsTapsOnceItPrintsReady() {
        String[] node = {
            "node",
            "--cluster",
            "c",
            "--region",
            "us",
            "--name",
            "us-1",
            "--data",
            directory.toString(),
            "--http",
            "127.0.0.1:0",
            "--admin",
            "127.0.0.1:0",
            "--gossip",
            "127.0.0.1:0",
            "--json"
        };
        try (RunningCommand running = RunningCommand.founder(node)) {
            String url = running.json().text("http");
            assertThat(running.json().text("replica")).startsWith("us/us-1/");
            assertThat(CommandRun.of("like", "p1", "--user", "u1", "--url", url).out())
                    .isEqualTo("p1 is now liked by u1: 1 like (us/us-1, on one disk)\n");
            assertThat(running.stop()).isEqualTo(ExitCode.OK);
        }
        try (RunningCommand again = new RunningCommand(node)) {
            assertThat(CommandRun.of("count", "p1", "-q", "--url", again.json().text("http"))
                            .out())
                    .isEqualTo("1\n");
        }
    }

    @Test
    void emptyDirectoryRequiresInitOrAPeer() {
        CommandRun run = CommandRun.of(
                "node", "--cluster", "c", "--region", "us", "--name", "us-1", "--data", directory.toString());

        assertThat(run.exitCode()).as("the volume may not be mounted yet").isEqualTo(ExitCode.TEMPORARY);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("is empty").contains("--init").hasLineCount(1);
    }

    @Test
    void aWrongValueNamesSettingValueAndWhatWasExpected() {
        CommandRun run = printConfig("--shards", "0");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err())
                .contains("shards")
                .contains("0")
                .contains("expected: 1 to 1024")
                .hasLineCount(1);
    }

    @Test
    void anUnknownSettingIsRejected() {
        CommandRun run = printConfig("--shard", "5");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("shard").contains("perhaps shards").hasLineCount(1);
    }

    @Test
    void printConfigShowsEffectiveSettingsAndStartsNothing() {
        CommandRun run = printConfig("--chaos", "--peer", "127.0.0.1:1", "--peer", "127.0.0.1:2");

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        assertThat(run.lines()).contains("chaos=true", "region=us", "shards=16");
        assertThat(directory).isEmptyDirectory();
        assertThat(printConfig("--json").json().text("region")).isEqualTo("us");
    }

    @Test
    void printConfigOutputIsAValidConfigFile(@TempDir Path elsewhere) throws IOException {
        Path data = elsewhere.resolve("a \\ b");
        CommandRun first = printConfig("--data", data.toString(), "--shards", "8");
        Path file = Files.writeString(elsewhere.resolve("node.properties"), first.out());

        CommandRun again = CommandRun.of("node", "--config", file.toString(), "--print-config");

        assertThat(again.exitCode()).as(again.toString()).isEqualTo(ExitCode.OK);
        assertThat(again.out()).isEqualTo(first.out());
        assertThat(again.lines()).contains("# peer=", "# advertise-http=", "shards=8");
    }

    @Test
    void aUrlForClientsInTheEnvironmentIsNotMeantForTheNode() {
        CommandRun run = CommandRun.with(
                Map.of(
                        "LIKEWISE_ADMIN",
                        "http://127.0.0.1:7099",
                        "LIKEWISE_SHARDS",
                        "4",
                        "LIKEWISE_LOG_FORMAT",
                        "json"),
                "node",
                "--print-config",
                "--cluster",
                "c",
                "--region",
                "us",
                "--name",
                "us-1",
                "--data",
                directory.toString());

        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        assertThat(run.lines()).contains("admin=127.0.0.1:7080", "shards=4", "log-format=json");
    }

    @Test
    @Slow
    void busyPortOrLockedDirectoryEndsAServiceWithAStatusThatIsRestarted() throws IOException {
        String node = "node --cluster c --region us --name us-1 --admin 127.0.0.1:0 --gossip 127.0.0.1:0 --data ";
        String first = node + directory.resolve("first") + " --http 127.0.0.1:0 --json";
        Path file = Files.createFile(directory.resolve("file"));
        try (RunningCommand running = RunningCommand.founder(first.split(" "))) {
            String busy = running.json().text("http").replace("http://", "");

            assertThat(List.of(
                            first,
                            node + directory.resolve("second") + " --peer 127.0.0.1:1 --http " + busy,
                            node + file.resolve("data") + " --init --http 127.0.0.1:0",
                            first + " --admin-credentials-file " + directory.resolve("not-mounted-yet"),
                            "gateway --region us --cell-url a=http://127.0.0.1:1 --admin 127.0.0.1:0 --http " + busy,
                            "archive --to " + directory.resolve("archive") + " --metrics " + busy,
                            "archive --to " + file.resolve("archive")))
                    .allSatisfy(
                            line -> assertThat(CommandRun.of(line.split(" ")).exitCode())
                                    .isEqualTo(ExitCode.TEMPORARY));
        }
        assertThat(List.of(first + " --shards 0", "gateway --region us", "archive --to x --metrics nonsense"))
                .allSatisfy(line ->
                        assertThat(CommandRun.of(line.split(" ")).exitCode()).isEqualTo(ExitCode.USAGE));
    }

    @Test
    @Slow
    void equalNodesDoNotAgreeIfTheyAreJoiningOrInDifferentClusters() {
        assertNoAgreement("peer", "127.0.0.1:1", "joining");
        assertNoAgreement("chaos", "true", "different clusters");
    }

    private void assertNoAgreement(String setting, String value, String reason) {
        try (Node us = start("us", setting, value);
                Node eu = start("eu", setting, value)) {
            String urls = " --url " + NodeCommand.url(us.httpAddress(), false) + " --url "
                    + NodeCommand.url(eu.httpAddress(), false);
            String admins = " --admin " + NodeCommand.url(us.adminAddress(), false) + " --admin "
                    + NodeCommand.url(eu.adminAddress(), false);
            for (String line :
                    List.of("vector --compare p" + urls, "cluster wait --converged" + admins, "status" + admins)) {
                CommandRun run = CommandRun.of(line.split(" "));

                assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.NO);
                assertThat(run.out()).contains(reason);
            }
        }
    }

    private Node start(String region, String setting, String value) {
        return Node.start(
                TestCluster.foundIfFirst(NodeConfig.of("c", region, region + "-1", directory.resolve(region + setting))
                        .with("http", "127.0.0.1:0")
                        .with("admin", "127.0.0.1:0")
                        .with("gossip", "127.0.0.1:0")
                        .with(setting, value)));
    }

    @Test
    void logFormatIsAnOrdinarySetting(@TempDir Path elsewhere) throws IOException {
        Path file = Files.writeString(elsewhere.resolve("node.properties"), "log-format=json\n");

        assertThat(printConfig().lines()).contains("log-format=text");
        assertThat(printConfig("--config", file.toString()).lines()).contains("log-format=json");
        CommandRun wrong = printConfig("--log-format", "xml");
        assertThat(wrong.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(wrong.err())
                .contains("log-format: 'xml' in --log-format (expected: text or json)")
                .hasLineCount(1);
    }

    private CommandRun printConfig(String... more) {
        List<String> arguments = new ArrayList<>(
                List.of("node", "--print-config", "--cluster", "c", "--region", "us", "--name", "us-1"));
        arguments.addAll(List.of(more));
        if (!arguments.contains("--data")) {
            arguments.addAll(List.of("--data", directory.toString()));
        }
        return CommandRun.of(arguments.toArray(String[]::new));
    }
}
