package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.RunningCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.node.browser.Browser;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code dev --cells}, its page, {@code gateway}, and the commands against a gateway. */
@Slow
class DevCellsTest {
    @RegisterExtension
    static final Browser browser = new Browser();

    @TempDir
    static Path data;

    private static RunningCommand dev;

    @BeforeAll
    static void start() {
        dev = new RunningCommand(
                "dev", "--cells", "2", "--regions", "us,eu", "--port", "0", "--quiet-start", "--data", data.toString());
        // A node that has not received the cell map yet delays the first requests.
        eventually("like first --user ann --url " + http("us"));
    }

    @AfterAll
    static void stop() {
        dev.close();
    }

    /** A word of the banner's line that matches. */
    private static String banner(String line, int word) {
        return dev.out()
                .lines()
                .filter(each -> each.matches(line))
                .findFirst()
                .orElseThrow()
                .split(" +")[word];
    }

    private static String http(String region) {
        return banner(region + " +http.*", 1);
    }

    private static String admin(String node) {
        return banner(". +" + node + " .*", 3);
    }

    private static CommandRun run(String line) {
        return CommandRun.withNodes(line.replaceFirst("^(\\./)?likewise ", "").split(" "));
    }

    private static CommandRun eventually(String line) {
        return Awaitility.await().until(() -> run(line), run -> run.exitCode() == ExitCode.OK);
    }

    private static void awaitCount(String post, String url, int count) {
        Awaitility.await()
                .untilAsserted(() -> assertThat(
                                run("count " + post + " -q --url " + url).out())
                        .isEqualTo(count + "\n"));
    }

    @Test
    void theCommandsOfTheBannerWork() {
        List<String> commands = dev.out()
                .lines()
                .filter(line -> line.matches("(\\./)?likewise .*"))
                .toList();

        assertThat(eventually(commands.get(0)).out()).startsWith("dev-sunrise is");
        assertThat(eventually(commands.get(1)).out()).contains("dev-sunrise");
        assertThat(eventually(commands.get(2)).out())
                .contains("gateway us/gw-us, map version 2")
                .containsPattern("b +50 % +eu/b-eu-1 +" + admin("b-eu-1") + " +up");
        assertThat(run(commands.get(3) + " --print-config").lines())
                .contains("cluster=dev-a", "cell=c", "region=us", "peer=" + banner("a +a-us-1 .*", 4))
                .anyMatch(line -> line.matches("features=.*relations.*"));
        assertThat(commands.get(5)).contains("cells split --into c --admin " + admin("a-us-1"));
    }

    @Test
    void pageShowsPartialCounts() {
        IntStream.rangeClosed(1, 20)
                .forEach(user -> eventually("like played --user u" + user + " --url " + http("us")));

        awaitCount("played", http("eu"), 20);
        assertThat(eventually("vector played --watch --for 0s --url " + http("eu"))
                        .out())
                .contains("20");

        // The page retries after a response that a busy machine has delayed.
        browser.expectError("status of 503");
        browser.open(URI.create(http("us") + "/"));
        browser.find("#post").sendKeys("played");
        browser.click(".row button");
        browser.awaitTrue("""
                [...document.querySelectorAll('section:first-of-type tbody tr')]
                    .map((row) => [...row.cells].map((cell) => Number(cell.textContent)))
                    .filter(([, all, a, b]) => all === 21 && a > 0 && b > 0 && a + b === all)
                    .length === 2""");
    }

    @Test
    void aFurtherGatewayLearnsTheOtherCellFromTheMap() {
        String[] gateway = ("gateway --region eu --http 127.0.0.1:0 --admin 127.0.0.1:0 --drain-notice 0ms --json"
                        + " --auth none,visitor --visitor-key-file " + data.resolve("visitor.key")
                        + " --cell-url a=" + admin("a-eu-1") + " --cell-url a=http://127.0.0.1:9")
                .split(" ");
        try (RunningCommand running = new RunningCommand(gateway)) {
            awaitCount("first", running.json().text("http"), 1);
            assertThat(eventually("status --admin " + running.json().text("admin"))
                            .out())
                    .containsPattern("b +50 %")
                    .containsPattern("127.0.0.1:9 +down");
            assertThat(running.stop()).isEqualTo(ExitCode.OK);
        }
    }

    @Test
    void nodeCommandsSentToAGatewayPointToTheNodes() {
        String gateway = banner("us +http.*", 2);
        for (String command :
                List.of("cells list", "cluster peers", "export", "cluster audit", "backup --to backups")) {
            CommandRun rejected = run(command + " --admin " + gateway);

            assertThat(rejected.exitCode()).as(rejected.toString()).isEqualTo(ExitCode.REJECTED);
            assertThat(rejected.err()).containsPattern("is a gateway.*(such as|likewise status --admin) http://");
        }
        assertThat(eventually("status --admin " + gateway + " --admin " + admin("a-us-1"))
                        .out())
                .containsPattern("gateway us/gw-us +ready +4 of 4 up");
    }

    @Test
    void wrongSettingsAreRejectedInOneLine() {
        assertThat(List.of(
                        run("gateway --region us"),
                        run("gateway --region us --cell-url http://a:7080"),
                        run("dev --cells 5"),
                        run("dev --cells 3 --data " + data)))
                .allMatch(run -> run.exitCode() == ExitCode.USAGE)
                .extracting(CommandRun::err)
                .allMatch(error -> error.lines().count() == 1)
                .zipSatisfy(
                        List.of("cell-url: is missing", "like a=http://", "expected: 1 to 4", "expected: 2, as in"),
                        (error, words) -> assertThat(error).contains(words));
    }
}
