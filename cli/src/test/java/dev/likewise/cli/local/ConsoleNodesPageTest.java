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
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @RegisterExtension
    static final Browser browser = new Browser();

    private static RunningCommand dev;

    @BeforeAll
    static void start() {
        // A partitioned node must give up on its sibling within the five seconds that the console waits.
        String timeouts = " --set=forward-timeout=1s --set=acks-timeout=1s";
        dev = new RunningCommand(("dev --port 0 --regions us,eu --nodes 2 --quiet-start --json" + timeouts).split(" "));
    }

    @AfterAll
    static void stop() {
        dev.close();
    }

    @Test
    void partitionedNodeHasItsTapsOnOneDisk() {
        open("node");
        browser.awaitText(".card .status", "writes on two disks");
        fault("us-2", "partition");
        browser.awaitText(".sentence", "Node us-2 is partitioned");
        assertThat(browser.all(".wire.bad")).as("us-1 still reaches eu").isEmpty();

        browser.click(".node[value=us-2]");
        browser.click(".card .heart");

        browser.awaitText(".card .status", "ana at us-2: one disk");
        browser.awaitText(".node.bad", "us-2 ! 1");
        browser.awaitText(".node[value=us-1]", "us-1 · 0");
        fault("us-2", "heal");
        awaitAgreement(1);
    }

    @Test
    void regionIsPartitionedWithAllItsNodes() {
        open("region");
        fault("Region", "partition");
        browser.awaitText(".sentence", "Regions us and eu are partitioned");

        browser.click(".card .heart");

        browser.awaitText(".node[value=us-1]", "us-1 · 1");
        browser.awaitText(".node[value=us-2]", "us-2 · 1");
        browser.awaitTrue("document.querySelector('.what').textContent.includes('the counts differ by 1 ')");
        assertThat(browser.all(".node.bad")).isEmpty();
        fault("Region", "heal");
        awaitAgreement(1);
    }

    @Test
    void singleNodeScenarioIsVerifiedOnAllNodes() {
        open("scenario");
        browser.click("#more");
        browser.click("[data-scenario=node]");

        await().atMost(TIMEOUT).until(() -> !browser.all(".judgment").isEmpty());
        browser.click(".judgment");
        assertThat((String) browser.script("return document.querySelector('.story').innerText.replace(/\\s+/g, ' ')"))
                .contains(
                        "ben likes it at eu-2 Written by eu-2, on one disk", "Verified: ", "eu-1 2 0 0", "eu-2 2 0 0");
        browser.awaitText("#partition", "Partition a region");
        browser.assertAccessible("nodes");
    }

    @Test
    void theOperatorSeesTheRegionOnThePageAndInTheTerminal() {
        browser.open(URI.create(first("admin") + "/"));

        browser.awaitTrue("document.querySelector('.facts')?.textContent.includes('Write durabilitytwo disks')");
        browser.awaitTrue(
                "document.querySelector('.regions').textContent.match(/(?<!not )accepting writes/g)?.length === 4");
        // On a busy machine a sibling may miss acks-timeout now and then.
        await().atMost(TIMEOUT).untilAsserted(() -> {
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
        browser.awaitText(".sentence", "Both regions are in sync");
        browser.awaitTrue("[...document.querySelectorAll('.node')].filter((node) => node.textContent.endsWith(' \u00b7 "
                + likes + "')).length === 4");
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
