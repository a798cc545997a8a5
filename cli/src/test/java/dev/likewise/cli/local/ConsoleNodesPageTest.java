package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.RunningCommand;
import dev.likewise.node.browser.Browser;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.By;

/** Both consoles with two nodes in each region. */
@Slow
class ConsoleNodesPageTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String SENTENCE = "document.querySelector('.sentence').textContent";

    @RegisterExtension
    static final Browser browser = new Browser();

    private static RunningCommand dev;

    @BeforeAll
    static void start() {
        dev = new RunningCommand("dev --port 0 --regions us,eu --nodes 2 --quiet-start --json".split(" "));
    }

    @AfterAll
    static void stop() {
        dev.close();
    }

    @Test
    void aNodeThatIsCutOffHasItsTapsOnOneDisk() {
        open("node");
        browser.awaitText(".card .said", "taps on two disks");
        fault("us-2", "cut off");
        browser.awaitTrue(SENTENCE + ".startsWith('us-2 cut off')");
        assertThat(browser.all(".wire.bad")).as("us-1 still reaches eu").isEmpty();

        browser.click(".node[value=us-2]");
        browser.click(".card .heart");

        browser.awaitText(".card .said", "ana at us-2: one disk");
        browser.awaitText(".node.bad", "us-2 ! 1");
        browser.awaitText(".node[value=us-1]", "us-1 · 0");
        fault("us-2", "heal");
        awaitAgreement(1);
    }

    @Test
    void aRegionIsCutOffWithAllItsNodes() {
        open("region");
        fault("Region", "cut off");
        browser.awaitTrue(SENTENCE + ".includes('cut off for')");

        browser.click(".card .heart");

        browser.awaitText(".node[value=us-1]", "us-1 · 1");
        browser.awaitText(".node[value=us-2]", "us-2 · 1");
        browser.awaitTrue("/[1-9]\\srecords? waiting there . nodes differ by 1/.test(" + SENTENCE + ")");
        assertThat(browser.all(".node.bad")).isEmpty();
        fault("Region", "heal");
        awaitAgreement(1);
    }

    @Test
    void theScenarioOfOneNodeIsJudgedOnAllNodes() {
        open("scenario");
        browser.click("[data-scenario=node]");

        await().atMost(PATIENCE)
                .until(() -> browser.find(".stuck button").getText().equals("All scenarios"));
        assertThat((String)
                        browser.script("return document.querySelector('.scenarios').innerText.replace(/\\s+/g, ' ')"))
                .contains(
                        "ben likes it at eu-2: written by eu-2, on one disk",
                        "Right: ",
                        "eu-1 serves 2 0 right",
                        "eu-2 serves 2 0 right");
    }

    @Test
    void theOperatorSeesTheRegionOnThePageAndInTheTerminal() {
        browser.open(URI.create(first("admin") + "/"));

        browser.awaitTrue("document.querySelector('.facts')?.textContent.includes('A new tap is ontwo disks')");
        browser.awaitTrue("document.querySelector('.regions').textContent.match(/takes taps/g)?.length === 4");
        // On a busy machine a sibling may miss acks-timeout now and then.
        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(CommandRun.withNodes("status", "--admin", first("admin")).out())
                    .contains("us: 2 of 2 nodes serving, 1 sibling in sync; taps are on two disks");
            assertThat(CommandRun.withNodes("like", "p1", "--user", "u1", "--url", first("http"))
                            .out())
                    .endsWith(", on two disks)\n");
        });
    }

    private static String first(String port) {
        return dev.json().list("nodes").get(0).text(port);
    }

    private static void open(String post) {
        browser.open(URI.create(first("http") + "/#post=" + post));
        awaitAgreement(0);
    }

    private static void awaitAgreement(int likes) {
        browser.awaitTrue("/^4 nodes in 2\\sregions agree . " + likes + "\\slike/.test(" + SENTENCE + ")");
    }

    /** Presses a button among the faults of the first region. */
    private static void fault(String row, String button) {
        browser.click(".card .faults");
        browser.find(".panel")
                .findElement(By.xpath("div[span='" + row + "']/button[.='" + button + "']"))
                .click();
        browser.awaitTrue("document.querySelector('.panel').hidden");
    }
}
