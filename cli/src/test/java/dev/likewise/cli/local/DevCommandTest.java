package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.RunningCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class DevCommandTest {
    @Test
    void printsAddressesExampleCommandsAndReady() {
        try (RunningCommand dev = new RunningCommand("dev", "--port", "0", "--regions", "us,eu", "--quiet-start")) {
            List<String> lines = dev.out().lines().toList();
            String last = lines.get(lines.size() - 1);
            List<String> toCopy = lines.subList(lines.size() - 4, lines.size() - 1);

            assertThat(last).isEqualTo("ready");
            assertThat(lines.get(0)).matches("REGION +NODE +HTTP +ADMIN +GOSSIP");
            assertThat(lines).contains("Example page:   " + lines.get(1).split(" +")[2] + "/example");
            assertThat(lines).contains("API reference:  " + lines.get(1).split(" +")[2] + "/docs");
            assertThat(toCopy.get(0)).contains("likewise like dev-sunrise --user you --url http://127.0.0.1:");
            assertThat(toCopy.get(1)).contains("likewise fault us --partition --for 30s --admin http://127.0.0.1:");
            assertThat(toCopy.get(2)).contains("likewise vector dev-sunrise --watch --url http://127.0.0.1:");
            assertThat(run(toCopy.get(0)).exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run(toCopy.get(1)).exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run(toCopy.get(2) + " --for 0s").exitCode()).isEqualTo(ExitCode.OK);
        }
    }

    @Test
    void setChangesTheSettingsOfNodesAndGateways() throws IOException {
        try (RunningCommand dev = new RunningCommand(
                "dev", "--port=0", "--regions=us", "--cells=1", "--quiet-start", "--json", "--set=live-tick=7s")) {
            for (String kind : List.of("nodes", "gateways")) {
                URI config = URI.create(dev.json().list(kind).get(0).text("admin") + "/v1/admin/config");
                assertThat(config.toURL().openStream())
                        .asString(StandardCharsets.UTF_8)
                        .as(kind)
                        .contains("\"live-tick\":\"7s\"");
            }
        }
    }

    @Test
    void strictAcksWaitForTheSiblingAndNeedAPeer() throws Exception {
        String command = "dev --port 0 --regions us --quiet-start --json --set acks=two-nodes";
        try (RunningCommand dev = new RunningCommand((command + " --nodes 2").split(" "))) {
            assertThat(run("like p1 --user u1 --json --url " + url(dev)).out()).contains("two-nodes");
        }
        assertThat(run(command).err()).contains("without a peer for the second copy");
    }

    @Test
    void setCanRequireTokensForReads(@TempDir Path dir) throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), "0123456789abcdefghijklmnopqrstuvwxyzABCDEFG");
        try (RunningCommand dev = new RunningCommand(
                "dev",
                "--port=0",
                "--regions=us",
                "--cells=1",
                "--json",
                "--set=auth=jwt",
                "--set=jwt-secret-file=" + secret,
                "--set=private-reads=true")) {
            for (String kind : List.of("nodes", "gateways")) {
                assertThat(run("count p --url " + dev.json().list(kind).get(0).text("http"))
                                .err())
                        .contains("401");
            }
        }
    }

    @Test
    void exampleCommandsSignATokenIfTheNodesRequireOne(@TempDir Path dir) throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), "0123456789abcdefghijklmnopqrstuvwxyzABCDEFG");
        try (RunningCommand dev = new RunningCommand(
                "dev",
                "--port=0",
                "--regions=us",
                "--set=auth=jwt",
                "--set=jwt-secret-file=" + secret,
                "--set=jwt-audience=likes",
                "--set=private-reads=true")) {
            List<String> toCopy = dev.out()
                    .lines()
                    .dropWhile(line -> !line.startsWith("export LIKEWISE_TOKEN=$("))
                    .toList();
            String sign = toCopy.get(0).replaceAll("^[^(]*\\(|\\)$", "");
            String token = " --token-file "
                    + Files.writeString(dir.resolve("token"), run(sign).out());

            assertThat(run(toCopy.get(1) + token).exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run(toCopy.get(3) + " --for 0s" + token).exitCode()).isEqualTo(ExitCode.OK);
        }
    }

    @Test
    void setRejectsAMisspelledNameWithASuggestion() {
        CommandRun run = run("dev --port 0 --set link-timout=30s");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("perhaps link-timeout");
    }

    @Test
    void theRedisPortTakesTheSameLikes() throws IOException {
        try (RunningCommand dev = new RunningCommand(
                "dev", "--port", "0", "--redis", "0", "--regions", "us", "--quiet-start", "--json")) {
            JsonObject node = dev.json().list("nodes").get(0);
            URI redis = URI.create("redis://" + node.text("redis"));
            try (Socket socket = new Socket(redis.getHost(), redis.getPort())) {
                socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
                socket.getOutputStream().write("SADD p ann\nQUIT\n".getBytes(StandardCharsets.UTF_8));
                assertThat(socket.getInputStream()).hasContent(":1\r\n+OK\r\n");
            }
            assertThat(run("count p -q --url " + node.text("http")).out()).isEqualTo("1\n");
        }
    }

    @Test
    void regionsDivergeInAPartitionAndConvergeAfterItHeals() {
        try (RunningCommand dev = dev()) {
            List<JsonObject> nodes = dev.json().list("nodes");
            String us = nodes.get(0).text("http");
            String eu = nodes.get(1).text("http");

            assertThat(run("fault us --partition --admin " + nodes.get(1).text("admin"))
                            .exitCode())
                    .isEqualTo(ExitCode.OK);
            run("like p1 --user u1 --url " + us);
            run("like p1 --user u1 --url " + eu);
            run("like p1 --user u2 --url " + eu);
            assertThat(run("vector --compare p1 --url " + us + " --url " + eu).exitCode())
                    .isEqualTo(ExitCode.NO);

            run("fault us --heal --admin " + nodes.get(1).text("admin"));
            CommandRun healed = run("vector --compare p1 --wait 60s --url " + us + " --url " + eu);
            assertThat(healed.exitCode()).as(healed.toString()).isEqualTo(ExitCode.OK);
            CommandRun converged = run("cluster wait --converged --admin "
                    + nodes.get(0).text("admin") + " --admin " + nodes.get(1).text("admin"));
            assertThat(converged.exitCode()).as(converged.toString()).isEqualTo(ExitCode.OK);
            assertThat(run("count p1 -q --url " + us).out()).isEqualTo("2\n");
        }
    }

    @Test
    void firstNodeProxiesAllRegions() throws Exception {
        try (RunningCommand dev = dev()) {
            List<JsonObject> nodes = dev.json().list("nodes");
            run("like p1 --user u1 --url " + nodes.get(1).text("http"));

            HttpResponse<String> count = get(nodes.get(0).text("http") + "/_dev/eu/v1/posts/p1/likes");
            assertThat(count.body()).contains("\"count\":1");
            assertThat(count.headers().allValues("Likewise-Region")).containsExactly("eu");
            assertThat(count.headers().allValues("Likewise-Node")).containsExactly("eu-1");
            assertThat(get(nodes.get(0).text("http") + "/_dev/eu/v1/admin/status")
                            .body())
                    .contains("\"region\":\"eu\"");
            assertThat(get(nodes.get(1).text("http") + "/_dev/us/v1/ping").statusCode())
                    .isEqualTo(404);
        }
    }

    @Test
    void aPageOfThisMachineMayUseAllRegions() throws Exception {
        try (RunningCommand dev = dev()) {
            for (JsonObject node : dev.json().list("nodes")) {
                HttpRequest request = HttpRequest.newBuilder(URI.create(node.text("http") + "/v1/ping"))
                        .header("Origin", "http://localhost:3000")
                        .build();
                assertThat(HttpClient.newHttpClient()
                                .send(request, HttpResponse.BodyHandlers.ofString())
                                .headers()
                                .allValues("Access-Control-Allow-Origin"))
                        .containsExactly("http://localhost:3000");
            }
        }
    }

    private static HttpResponse<String> get(String url) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void dataIsKeptInTheGivenDirectory(@TempDir Path data) {
        String[] command = {
            "dev", "--port", "0", "--regions", "us", "--quiet-start", "--json", "--data", data.toString()
        };
        try (RunningCommand dev = new RunningCommand(command)) {
            run("like p1 --user u1 --url " + url(dev));
        }
        try (RunningCommand again = new RunningCommand(command)) {
            assertThat(run("count p1 -q --url " + url(again)).out()).isEqualTo("1\n");
        }
    }

    @Test
    void aRegionGrowsToTwoNodesInItsDirectory(@TempDir Path data) throws Exception {
        String command = "dev --port 0 --regions us --quiet-start --json --data " + data;
        try (RunningCommand dev = new RunningCommand(command.split(" "))) {
            run("like p1 --user u1 --url " + url(dev));
        }
        try (RunningCommand grown = new RunningCommand((command + " --nodes 2").split(" "))) {
            JsonObject second = grown.json().list("nodes").get(1);

            assertThat(grown.err()).isEmpty();
            assertThat(run("count p1 -q --url " + second.text("http")).out()).isEqualTo("1\n");
            assertThat(get(url(grown) + "/_dev/us-2/v1/ping").headers().allValues("Likewise-Node"))
                    .containsExactly("us-2");

            CommandRun changes = run("changes --url " + url(grown));
            String version = JsonObject.read(changes.lines().get(0).getBytes(StandardCharsets.UTF_8))
                    .text("version");
            String replica = version.substring(version.indexOf('@') + 1);
            assertThat(run("cluster retire " + replica + " --dry-run --admin " + second.text("admin"))
                            .out())
                    .contains("Region us will have one node");
        }
        try (RunningCommand shrunk = new RunningCommand(command.split(" "))) {
            assertThat(shrunk.err()).contains("also holds us-2");
            String admin = shrunk.json().list("nodes").get(0).text("admin");
            assertThat(run("status --admin " + admin).out())
                    .contains("us: 1 of 2 nodes serving, 0 siblings in sync; taps are on one disk");
        }
    }

    @Test
    void delaysAndTheExamplePartitionAreBetweenRegionsOnly() throws Exception {
        try (RunningCommand dev =
                new RunningCommand("dev --port 0 --regions us,eu --nodes 2 --wan --quiet-start".split(" "))) {
            List<String> lines = dev.out().lines().toList();
            List<String[]> rows =
                    lines.subList(1, 5).stream().map(line -> line.split(" +")).toList();
            assertThat(rows).extracting(row -> row[1]).containsExactly("us-1", "us-2", "eu-1", "eu-2");
            assertThat(get(rows.get(0)[3] + "/v1/admin/links").body())
                    .contains("eu/eu-1", "eu/eu-2", "\"delay_ms\":40")
                    .doesNotContain("us/");
            assertThat(get(rows.get(0)[3] + "/metrics")
                            .body()
                            .lines()
                            .filter(line -> line.startsWith("likewise_link_up{")))
                    .hasSize(3)
                    .doesNotHaveDuplicates();

            assertThat(run(lines.get(lines.size() - 3)).exitCode()).isEqualTo(ExitCode.OK);

            for (String[] eu : rows.subList(2, 4)) {
                assertThat(get(eu[3] + "/v1/admin/links").body())
                        .contains("us/us-1", "us/us-2")
                        .doesNotContain("eu/", "open");
            }
        }
    }

    @Test
    void usageErrorsAreReported() {
        assertThat(run("dev --port 80").err()).startsWith("likewise: --port: 80 (expected: 1001 to ");
        assertThat(run("dev --regions us,us").err())
                .isEqualTo("likewise: --regions: us,us (expected: 1 to 16 different regions)\n");
        assertThat(run("dev --nodes 4").err()).isEqualTo("likewise: --nodes: 4 (expected: 1 to 3)\n");
        assertThat(run("dev --nodes 0").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run("dev --nodes 2 --regions us,us-2").err()).contains("'us-2' is a node of us");
        CommandRun region = run("dev --port 0 --regions US");
        assertThat(region.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(region.err())
                .startsWith("likewise: --regions: 'US' (expected: names of ")
                .hasLineCount(1);
        CommandRun open = run("dev --port 0 --bind 0.0.0.0");
        assertThat(open.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(open.err()).contains("--insecure").hasLineCount(1);
        assertThat(run("dev --port 0 --admin-bind 0.0.0.0").err()).contains("admin", "--insecure");
    }

    @Test
    void portInUseIsReportedWithARemedy() throws IOException {
        try (ServerSocket taken = new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress())) {
            CommandRun run = run("dev --regions us --quiet-start --port " + taken.getLocalPort());

            assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(run.err())
                    .isEqualTo(
                            "likewise: http: 127.0.0.1:" + taken.getLocalPort() + " is in use: is another dev or node"
                                    + " running? Choose another --port (HTTP has PORT and up, admin PORT-1000, gossip"
                                    + " PORT+1000), or 0 for free ones\n");
        }
    }

    private static RunningCommand dev() {
        return new RunningCommand("dev", "--port", "0", "--regions", "us,eu", "--quiet-start", "--json");
    }

    private static String url(RunningCommand dev) {
        return dev.json().list("nodes").get(0).text("http");
    }

    private static CommandRun run(String line) {
        return CommandRun.withNodes(line.replaceFirst("^(\\./)?likewise ", "").split(" "));
    }
}
