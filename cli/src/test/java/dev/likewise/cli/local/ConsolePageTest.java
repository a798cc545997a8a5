package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.RunningCommand;
import dev.likewise.node.browser.Browser;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;

/** The console of {@code likewise dev}, in a browser; no test may leave an error in its console. */
@Slow
class ConsolePageTest {
    private static final Duration SCENARIO_TIME = Duration.ofSeconds(90);
    private static final String COUNTS =
            "[...document.querySelectorAll('.card .count')].map(each => each.textContent).join(' ')";
    private static final String SENTENCE = "document.querySelector('.sentence').textContent";

    private static final String IN_SYNC = "All 3 regions are in sync";

    /** Records each new headline, with its level, in {@code headlines}. */
    private static final String RECORD_HEADLINES = """
            const verdict = document.querySelector('.verdict');
            const read = () => verdict.dataset.level + ': ' + verdict.querySelector('.sentence').textContent;
            globalThis.headlines = [read()];
            new MutationObserver(() => headlines.at(-1) === read() || headlines.push(read()))
                .observe(verdict, { subtree: true, childList: true, attributes: true });""";

    /** Lists the controls of the page, and strikes off each one that the Tab key gives a visible focus. */
    private static final String RECORD_FOCUS = """
            const within = (root) => [...root.querySelectorAll('*')].flatMap((e) => [e, ...(e.shadowRoot ? within(e.shadowRoot) : [])]);
            const controls = within(document).filter((e) => e.checkVisibility()
                && e.matches(':is(a[href], button, input, select, textarea, summary, [tabindex="0"]):not(:disabled, [role=tab][aria-selected=false])'));
            globalThis.unreached = new Set(controls);
            onkeyup = () => {
                const focused = document.activeElement.shadowRoot?.activeElement ?? document.activeElement;
                if (getComputedStyle(focused).outlineStyle !== 'none') unreached.delete(focused);
            };
            document.body.tabIndex = -1;
            document.body.focus();
            return controls.length;""";

    /** Finds words that are wrapped across lines. */
    private static final String BROKEN_WORDS = """
            const broken = [];
            for (const cell of document.querySelectorAll('.tab:not([hidden]) tbody td')) {
                const texts = document.createTreeWalker(cell, NodeFilter.SHOW_TEXT);
                while (texts.nextNode()) {
                    for (const word of texts.currentNode.data.matchAll(/[a-z]+/g)) {
                        const range = document.createRange();
                        range.setStart(texts.currentNode, word.index);
                        range.setEnd(texts.currentNode, word.index + word[0].length);
                        if (range.getClientRects().length > 1) broken.push(word[0]);
                    }
                }
            }
            return broken;""";

    @RegisterExtension
    static final Browser browser = new Browser();

    private static RunningCommand dev;
    private static List<JsonObject> nodes;

    @BeforeAll
    static void start() {
        dev = new RunningCommand("dev", "--port", "0", "--regions", "us,eu,ap", "--quiet-start", "--json");
        nodes = dev.json().list("nodes");
    }

    @AfterAll
    static void stop() {
        dev.close();
    }

    private static URI console(String fragment) {
        return URI.create(nodes.get(0).text("http") + "/" + fragment);
    }

    /** Reloads the page, because changing only the fragment would load nothing. */
    private static void open(String fragment) {
        browser.driver().get("about:blank");
        browser.open(console(fragment));
        browser.awaitTrue("document.querySelectorAll('.card').length === 3");
    }

    private static void command(String name, Map<String, Object> parameters) {
        ((ChromeDriver) browser.driver()).executeCdpCommand(name, parameters);
    }

    private static void size(int width, int height) {
        command(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 600));
    }

    /** Checks the page with axe-core, and that the Tab key reaches each of its controls. */
    private static void assertUsable(String name) {
        long controls = (Long) browser.script(RECORD_FOCUS);
        assertThat(controls).isPositive();
        // The browser also stops at elements that scroll.
        press(Keys.TAB.toString().repeat((int) controls + 2));
        // A health issue can resolve in the meantime, which removes its controls.
        String unreached = "return [...unreached].filter((each) => each.isConnected).map((each) => each.outerHTML)";
        assertThat((List<?>) browser.script(unreached))
                .as("controls of %s that the keyboard does not reach", name)
                .isEmpty();
        browser.script("scrollTo(0, 0)");
        browser.assertAccessible(name);
    }

    @Test
    void headlineStaysTheSameForAMinuteOfNormalTraffic() {
        // The moving dots would take more CPU time than the traffic.
        command(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-reduced-motion", "value", "reduce"))));
        try {
            open("#post=calm&tab=load");
            browser.awaitText(".sentence", IN_SYNC);
            browser.script(RECORD_HEADLINES);
            browser.find("#load-rate").sendKeys(Keys.ARROW_RIGHT, Keys.ARROW_RIGHT, Keys.ARROW_RIGHT);

            Awaitility.await()
                    .pollDelay(Duration.ofMinutes(1))
                    .atMost(SCENARIO_TIME)
                    .until(() -> holds("document.querySelector('.count').textContent > 20"));

            assertThat(browser.script("return headlines")).isEqualTo(List.of("healthy: " + IN_SYNC));
        } finally {
            command("Emulation.setEmulatedMedia", Map.of("features", List.of()));
        }
    }

    @Test
    void oneClickPartitionsARegionAndThePageExplainsDivergenceAndConvergence() {
        open("");
        browser.awaitText(".sentence", IN_SYNC);
        browser.script(RECORD_HEADLINES);
        browser.awaitText("#partition", "Partition a region");

        browser.click("#partition");

        Awaitility.await()
                .atMost(SCENARIO_TIME)
                .until(() -> holds(COUNTS + " === '22 22 16'"
                        + " && /Neither side can tell.* ap counts 16/.test(document.querySelector('.doing').textContent)"
                        + " && document.querySelector('.what').textContent.includes('the counts differ by 6')"
                        + " && document.querySelectorAll('.wire.bad').length === 2"));
        awaitOutcome();
        assertThat(textOf(".steps"))
                .containsSubsequence(
                        "A new post has 10 likes in every region. Now ap can no longer reach us and eu.",
                        "The counts diverge",
                        "and ap counts 13.",
                        "ana, ben and cy like the post in us and again in ap",
                        "the counters add up to 28",
                        "retract 3 double counts",
                        "they all count 25.");
        assertThat(textOf(".outcome"))
                .isEqualTo("Likewise counts 25 exact A plain PN-counter would say 28 3 too many, forever"
                        + " Verified: every region lists exactly the 25 users who like the post");
        browser.awaitTrue(COUNTS + " === '25 25 25'");
        browser.awaitText(".timeline .key.dashed", "plain PN-counter 28");
        browser.awaitText(".sentence", IN_SYNC);
        assertThat((String) browser.script("return headlines.join('|')"))
                .contains("|warning: Region ap is partitioned|")
                .doesNotContain("critical");
        assertUsable("converged");
    }

    @Test
    void keyboardStartsTheTourAndHealsItEarly() {
        open("#post=keys");
        browser.awaitText("#partition", "Partition a region");

        press(Keys.TAB, Keys.TAB, Keys.TAB, Keys.TAB, Keys.ENTER);
        browser.awaitText(".sentence", "Region ap is partitioned");
        browser.awaitText(":focus", "Heal now");
        press(Keys.ENTER);

        awaitOutcome();
        assertThat(textOf(".outcome")).startsWith("Likewise counts 25 exact");
        browser.awaitText(":focus", "Partition a region");
    }

    @Test
    void doubleClickOnHealDoesNotStartTheTour() {
        open("#post=double");
        changeLinksOfAp("--partition");
        browser.awaitText("#partition", "Heal the partition");
        browser.click("#partition");
        browser.awaitText("#partition", "Partition a region");

        browser.script("document.getElementById('partition').dispatchEvent(new MouseEvent('click', { detail: 2 }))");

        assertThat(holds("document.querySelector('.story').hidden")).isTrue();
    }

    @Test
    void tourStopsIfItsPartitionIsHealedElsewhere() {
        open("");
        // Holds the tour after it has partitioned ap.
        browser.script("""
                const send = fetch;
                const resumed = new Promise((go) => globalThis.resume = go);
                globalThis.fetch = (url, request) => request.headers['X-User-Id'] === 'late-0'
                    ? resumed.then(() => send(url, { ...request, signal: null }))
                    : send(url, request);""");
        browser.click("#partition");
        browser.awaitText(".sentence", "Region ap is partitioned");

        changeLinksOfAp("--heal");
        browser.script("resume()");

        awaitOutcome();
        assertThat(textOf(".outcome")).startsWith("No result: the partition was healed early");
    }

    @Test
    void partitionFromBeforeThePageLoadedHasNoTimer() {
        changeLinksOfAp("--partition");
        try {
            open("#post=reloaded");
            browser.awaitText(".sentence", "Region ap is partitioned");

            assertThat(textOf(".wire.bad")).endsWith("partitioned");
        } finally {
            changeLinksOfAp("--heal");
        }
    }

    @Test
    void scenarioHealsAnEarlierPartitionFirst() {
        open("");
        changeLinksOfAp("--partition");
        browser.awaitText(".sentence", "Region ap is partitioned");

        browser.click("#more");
        browser.click("[data-scenario=unlike-race]");

        awaitOutcome();
        assertThat(textOf(".judgment")).startsWith("Verified: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a%01b", ".."})
    void invalidPostIdIsNotReportedAsAnOutage(String post) {
        browser.expectError("status of 40[04]");
        open("#post=" + post);
        browser.awaitTrue("document.querySelector('.verdict').dataset.level");

        assertThat(textOf(".sentence")).isEqualTo("This post id is not valid");

        browser.script("location.hash = 'post=valid'");
        browser.awaitText(".sentence", IN_SYNC);
    }

    @Test
    void opensOnThePostOfTheQuickStartOnceItHasALike() {
        open("");
        assertThat((String) browser.script("return location.hash")).startsWith("#post=dev-sunrise&");

        String us = nodes.get(0).text("http");
        CommandRun.withNodes("like", "sunrise", "--user", "alice", "--url", us);
        open("");

        assertThat((String) browser.script("return location.hash")).startsWith("#post=sunrise&");
    }

    @Test
    void singleRegionOffersNoScenarioThatNeedsASecond() {
        try (RunningCommand one = new RunningCommand("dev --port 0 --regions us --quiet-start --json".split(" "))) {
            browser.open(URI.create(one.json().list("nodes").get(0).text("http") + "/"));
            browser.awaitText(".sentence", "One region is running");

            assertThat(browser.all("[data-scenario]:enabled")).isEmpty();
            browser.driver().get("about:blank");
        }
    }

    @Test
    void unreachableClusterIsReportedUntilItResponds() {
        open("#post=stopped");
        browser.awaitText(".sentence", IN_SYNC);

        browser.script("globalThis.send = fetch; globalThis.fetch = () => Promise.reject(new TypeError())");

        browser.awaitText(".sentence", "The cluster is not responding");
        assertThat(textOf(".wire")).endsWith("unknown");
        browser.script("globalThis.fetch = send");
        browser.awaitText(".sentence", IN_SYNC);
    }

    @Test
    void longDurationsHaveUnits() {
        open("");

        assertThat(browser.script("""
                return import('/console/dom.js').then(({ duration }) =>
                    [45, 122, 7500, 2600000].map((s) => duration(s * 1000)).join().replace(/\\s/g, ' '))""")).isEqualTo("45 s,2 min 2 s,2 h 5 min,30 d 2 h");
    }

    @Test
    void firstScreenOfAPhoneHasTheButtonsAndTheCounts() {
        size(390, 844);
        try {
            open("#post=phone");
            browser.awaitTrue(COUNTS + " === '0 0 0'");

            assertThat(holds("[...document.querySelectorAll('#partition, #more, .count')]"
                            + ".every((each) => each.getBoundingClientRect().bottom < 600)"))
                    .isTrue();
            assertThat(browser.all("a[href='/docs']")).hasSize(1);

            browser.awaitTrue("/[1-9][\\d.]*\\sk?B/.test(document.querySelector('.tools').textContent)");
            assertThat(browser.all(".dot")).as("dots on the hidden links").isEmpty();
        } finally {
            command("Emulation.clearDeviceMetricsOverride", Map.of());
        }
    }

    @Test
    void everyTabOfTheConsoleIsAccessible() {
        open("#post=tabs");
        browser.click(".card .heart");
        browser.awaitTrue(COUNTS + " === '1 1 1'");
        browser.click(".points + details summary");

        for (String tab : List.of("overview", "counters", "network", "explain", "load", "comments")) {
            browser.awaitTrue("document.querySelector('[role=tab][aria-selected=true]').id === 'tab-" + tab + "'");
            if (tab.equals("explain")) browser.find(".wins");
            if (tab.equals("comments")) browser.find(".emoji");
            assertUsable(tab);
            browser.find("#tab-" + tab).sendKeys(Keys.ARROW_RIGHT);
        }
    }

    @Test
    void theExamplePageFitsAPhoneAndTakesALikeFromTheKeyboard() {
        String thumb = "document.querySelector('like-button').shadowRoot.querySelector('[part~=reaction]')";
        size(390, 844);
        try {
            browser.open(console("example"));
            browser.awaitTrue(thumb + "?.ariaLabel === '👍, 0 people'");
            assertThat(browser.script("return document.documentElement.scrollWidth"))
                    .isEqualTo(390L);

            new Actions(browser.driver())
                    .sendKeys(Keys.TAB, Keys.TAB, Keys.TAB, Keys.SPACE)
                    .perform();

            browser.awaitTrue(
                    "fetch('/v1/posts/dev-sunrise/likes', { cache: 'no-store' }).then((response) => response.json())"
                            + ".then(({ count }) => { globalThis.counted = count; }) && globalThis.counted === 1");
            browser.reload();
            browser.awaitTrue(thumb + "?.ariaLabel === '👍, 1 person' && " + thumb + ".ariaPressed === 'true'");
        } finally {
            command("Emulation.clearDeviceMetricsOverride", Map.of());
        }
        browser.awaitTrue(
                "['one', 'two'].every((side) =>"
                        + " document.querySelector(side + '-comment-list').shadowRoot.querySelectorAll('article').length === 3)");
        // The reactions replace these hearts, which changes the set of controls.
        browser.awaitTrue(
                "['one', 'two'].every((side) =>"
                        + " !document.querySelector(side + '-like-button').shadowRoot.querySelector('[part=reactions]').hidden)");
        assertUsable("example");
    }

    @Test
    void likeInOneRegionUpdatesTheCountsOfTheOthers() {
        open("#post=ticks");
        browser.awaitTrue(COUNTS + " === '0 0 0'");

        browser.click(".card .heart");

        browser.awaitTrue(COUNTS + " === '1 1 1'");
        browser.awaitTrue(
                "document.querySelector('.timeline .keys').innerText.replace(/\\s+/g, ' ') === 'us 1 eu 1 ap 1'");
        browser.awaitTrue("document.querySelectorAll('.card .heart[aria-pressed=true]').length === 3");
    }

    @Test
    void doubleTapAcrossAPartitionIsCheckedAgainstThePagesHistory() {
        open("#tab=counters");
        browser.click("#more");
        browser.click("[data-scenario=double-tap]");

        Awaitility.await()
                .atMost(SCENARIO_TIME)
                .until(() -> holds(SENTENCE + " === 'Region ap is partitioned' && " + COUNTS + " === '4 4 5'"));
        assertThat(holds("[...document.querySelectorAll('.wire.bad')].length === 2"))
                .isTrue();
        assertThat(holds("document.querySelectorAll('.matrix .stale').length > 0"))
                .isTrue();
        browser.awaitTrue("document.querySelector('.plain').textContent === 'not known yet'");
        assertThat(browser.find(".sums").getText())
                .contains("A plain PN-counter would report not known yet an error of +1 in this page");
        awaitOutcome();

        browser.click(".judgment");
        assertThat(textOf(".outcome"))
                .startsWith("Likewise counts 5 exact A plain PN-counter would say 6 1 too many, forever Verified: ")
                .endsWith("us 5 0 0 eu 5 0 0 ap 5 0 0");
        browser.awaitTrue("document.querySelector('.plain').textContent === '6'");
        assertThat(foot())
                .matches(
                        "\\./likewise fault us --partition --admin (\\S+) && \\./likewise fault eu --partition --admin \\1"
                                + " && \\./likewise fault us --heal --admin \\1 && \\./likewise fault ap --heal --admin \\S+"
                                + " && \\./likewise fault eu --heal --admin \\1 && \\./likewise fault ap --heal --admin \\S+");
        browser.awaitText(".sentence", IN_SYNC);
    }

    @Test
    void partitionedLinkShowsATimerAndCanBeHealed() {
        open("#post=cuts");
        browser.click(".wire");
        browser.click(".panel .check input");
        browser.click(".panel .choices button");

        browser.awaitTrue(
                "/^partitioned 00:0[1-9]/.test(document.querySelector('.wire').textContent.replace(/^.*ap |^.*eu /, ''))");
        browser.awaitText(".sentence", "The link us\u2013eu is partitioned");
        assertThat(foot()).matches("\\./likewise fault eu --partition --admin http://127.0.0.1:\\d+");

        browser.click(".wire");
        browser.click(".panel .strong");
        browser.awaitTrue("!document.querySelector('.wire.bad')");
    }

    @Test
    void partitioningARegionShowsOneCommandPerLink() {
        open("#post=regions");
        browser.click(".card:last-of-type .faults");
        browser.click(".panel .choices button:nth-of-type(2)");

        browser.awaitTrue(SENTENCE + " === 'Region ap is partitioned'");
        assertThat(foot())
                .matches("\\./likewise fault us --partition --for 10s --admin (\\S+)"
                        + " && \\./likewise fault eu --partition --for 10s --admin \\1");

        browser.click(".card:last-of-type .faults");
        browser.click(".panel .choices button:nth-of-type(3)");
        browser.awaitTrue("!document.querySelector('.wire.bad')");
    }

    @Test
    void keyboardPartitionsARegionAndTheMainButtonHealsIt() {
        open("#post=by-hand");
        try {
            browser.find(".card:last-of-type .faults").sendKeys(Keys.ENTER);
            browser.assertAccessible("faults");
            press(Keys.ENTER);
            browser.awaitText(".sentence", "Region ap is partitioned");
            browser.awaitText(".card.isolated .status", "still accepting writes");
            browser.find("#more").sendKeys(Keys.ENTER);
            assertUsable("partitioned");
        } finally {
            browser.awaitText("#partition", "Heal the partition");
            browser.find("#partition").sendKeys(Keys.ENTER);
        }
        browser.awaitText(".sentence", IN_SYNC);
    }

    @Test
    void footerKeepsTheCommandsOfAScenario() {
        browser.expectError("503");
        open("");
        browser.click("#more");
        browser.click("[data-scenario=disk]");

        awaitOutcome();
        assertThat(textOf(".judgment")).startsWith("Verified: ");
        assertThat(foot())
                .startsWith("curl -X PUT ")
                .contains("/v1/admin/disk && curl -X PUT ")
                .contains("'{\"fail\":true}'")
                .doesNotContain("heal", "clock");
    }

    @Test
    void aChangedFragmentIsFollowedAndSoIsBack() {
        open("#post=before");
        browser.awaitTrue(COUNTS + " === '0 0 0'");

        browser.script("location.hash = 'post=after&from=eu&tab=explain&user=cy'");

        browser.awaitText(".sentence", "As seen by eu");
        browser.awaitTrue("document.getElementById('post').value === 'after'"
                + " && document.getElementById('from').value === 'eu'"
                + " && document.getElementById('who').value === 'cy'"
                + " && document.getElementById('tab-explain').getAttribute('aria-selected') === 'true'");

        browser.driver().navigate().back();

        browser.awaitText(".sentence", IN_SYNC);
        browser.awaitTrue("document.getElementById('post').value === 'before'"
                + " && document.getElementById('tab-overview').getAttribute('aria-selected') === 'true'");
        browser.script("location.hash = 'post=before&from=nowhere'");
        browser.awaitTrue("location.hash === '#post=before&from=all'");
    }

    @Test
    void thePostIsTypedOverAndItsFieldIsLeftByEnterAndByEsc() {
        open("#post=typed");
        browser.awaitTrue(COUNTS + " === '0 0 0'");
        browser.script("document.getElementById('post').select()");
        press("other", Keys.ENTER);

        browser.awaitTrue("location.hash.startsWith('#post=other&') && document.activeElement === document.body");

        browser.click("#post");
        press("dropped", Keys.ESCAPE);
        browser.awaitTrue("document.activeElement === document.body");
        assertThat(browser.script("return document.getElementById('post').value + location.hash"))
                .isEqualTo("other#post=other&from=all");
    }

    @Test
    void singleRegionViewIsLabeled() {
        open("#post=alone&from=eu");

        browser.awaitText(".sentence", "As seen by eu");
        browser.awaitTrue("document.querySelectorAll('.matrix tbody tr').length === 1");
        browser.awaitTrue(COUNTS + " === '\u2013 0 \u2013'");
    }

    @Test
    void anAuditSaysHowManyRegistersItRead() {
        open("#post=audited&tab=counters");
        browser.awaitTrue(COUNTS + " === '0 0 0'");
        browser.click(".card .heart");
        browser.awaitTrue(COUNTS + " === '1 1 1'");

        browser.click(".counters .row button");

        browser.awaitTrue(
                "document.querySelector('.counters [role=status]').textContent.startsWith('us, eu, ap: 1\u00a0register in ')"
                        + " && document.querySelector('.counters [role=status]').textContent.endsWith('no drift')");
    }

    @Test
    void aRegisterIsExplained() {
        open("#post=explained&tab=explain&user=ana");
        browser.awaitTrue(COUNTS + " === '0 0 0'");
        browser.click(".card .heart");

        browser.awaitTrue("document.querySelectorAll('.wins').length === 3");
        browser.awaitTrue("document.querySelector('.chip').textContent === 'us:+1'");
    }

    @Test
    void networkTabHasTheLinksAndTheChartAsTables() {
        open("#post=tables");
        browser.awaitTrue(COUNTS + " === '0 0 0'");

        browser.click("#tab-network");

        browser.awaitTrue("/us . eu.*connected.*us . ap.*eu . ap.*\\d\\d:\\d\\d:\\d\\d\\s0\\s0\\s0\\s.*none/s"
                + ".test(document.querySelector('.tab:not([hidden])').innerText)");
    }

    @Test
    void nothingInlineAndNothingForeignRuns() {
        browser.expectError("Content Security Policy");
        open("#post=policy");

        browser.script("const script = document.createElement('script'); script.textContent = 'window.ran = true';"
                + "document.head.append(script);");
        assertThat(browser.script("return window.ran")).isNull();
        assertThat(browser.script("return fetch('http://127.0.0.2:1/').then(() => 'went', () => 'rejected')"))
                .isEqualTo("rejected");
    }

    @Test
    void theAdminPortHasTheOperatorsPage() {
        browser.open(URI.create(nodes.get(0).text("admin") + "/"));

        browser.awaitTrue("/^3.nodes, seen from us.us-1 at/.test(document.querySelector('.source')?.textContent)");
        assertThat(browser.all("[data-scenario], .heart, .faults")).isEmpty();
        browser.click("#tab-members");
        browser.awaitTrue("document.querySelectorAll('.tab:not([hidden]) tbody tr').length === 3");

        browser.click(".tab:not([hidden]) tbody button");
        assertThat(browser.find("dialog .strong").isEnabled()).isFalse();
        assertThat(browser.find("dialog").getText())
                .contains("This replica is alive")
                .doesNotContain("disk is lost");
    }

    @Test
    void healthyOperatorPageChartsWriteRateLatencyAndLag() {
        JsonObject us = nodes.get(0);
        browser.open(URI.create(us.text("admin") + "/"));
        browser.awaitText(".headline", "Healthy");

        Awaitility.await().pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            CommandRun.withNodes("like", "charted", "--user", "ana", "--url", us.text("http"));
            assertThat(textOf(".trends"))
                    .matches(
                            "Write rate .* per second [\\d.]*[1-9]\\d* Write latency .* median [\\d.]+ m?s p99 [\\d.]+ m?s"
                                    + " Replication lag .* slowest peer [\\d.]+ m?s");
        });

        assertThat(browser.all(".trend canvas")).hasSize(3);
        for (String tab : List.of("replication", "hot", "members", "settings")) {
            browser.awaitTrue("document.querySelector('[role=tab][aria-selected=true]').id === 'tab-" + tab + "'");
            assertUsable(tab);
            browser.find("#tab-" + tab).sendKeys(Keys.ARROW_RIGHT);
        }
    }

    @Test
    void operatorSeesHotPostsAndOnlyTheOutcomesThatOccur() {
        JsonObject us = nodes.get(0);
        browser.open(URI.create(us.text("admin") + "/#tab=hot"));

        Awaitility.await()
                .ignoreExceptions()
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    CommandRun.withNodes("like", "hot", "--user", "ana", "--url", us.text("http"));
                    assertThat(textOf(".tab:not([hidden])"))
                            .containsPattern("hot [\\d.]*[1-9]")
                            .containsPattern("unchanged [\\d.]*[1-9]")
                            .doesNotContain("rejected", "corrections");
                });
    }

    @Test
    void chartTableAndStatusCommandAgreeOnReplicationLag() {
        JsonObject us = nodes.get(0);
        browser.open(URI.create(us.text("admin") + "/"));
        awaitLag("0 s", "ap/ap-1 up caught up .* eu/eu-1 up caught up .*", "ap/ap-1/\\S+ up, caught up");
        assertThat(browser.all(".tab:not([hidden]) table")).hasSize(1);
        assertThat(textOf(".side .facts")).containsPattern("Members 3 active Delta logs .* of 3.2 GB");

        changeLinksOfAp("--partition");
        try {
            CommandRun.withNodes("like", "lagging", "--user", "ana", "--url", us.text("http"));
            awaitLag(
                    "[1-9][\\d.]* s",
                    "ap/ap-1 down.* behind by \\d+ deltas?, [\\d.]+ s .* may lack the writes of ap from the last .*",
                    "ap/ap-1/\\S+ down.*, behind by \\d+ deltas?, ");
        } finally {
            changeLinksOfAp("--heal");
        }
        awaitLag("0 s", "ap/ap-1 up caught up .*", "ap/ap-1/\\S+ up, caught up");
    }

    /** Waits until the chart, the rows of the tab and {@code likewise status} match these patterns. */
    private static void awaitLag(String chart, String rows, String status) {
        Awaitility.await().ignoreExceptions().untilAsserted(() -> {
            assertThat(textOf(".trend:last-child b")).matches(chart);
            assertThat(textOf(".tab:not([hidden])")).matches(".* Traffic " + rows);
            assertThat(CommandRun.withNodes("status", "--admin", nodes.get(0).text("admin"))
                            .out())
                    .containsPattern(status);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {390, 768, 1280})
    void operatorTablesFitTheirText(int width) {
        size(width, 844);
        try {
            for (String tab : List.of("replication", "hot", "members")) {
                browser.driver().get("about:blank");
                browser.open(URI.create(nodes.get(0).text("admin") + "/#tab=" + tab));
                browser.awaitTrue("document.querySelectorAll('.tab:not([hidden]) tbody tr').length > "
                        + (tab.equals("hot") ? 0 : 1));

                assertThat(holds("document.documentElement.scrollWidth <= " + width))
                        .as(tab)
                        .isTrue();
                assertThat((List<?>) browser.script(BROKEN_WORDS)).as(tab).isEmpty();
                assertThat(holds("[...document.querySelectorAll('.tablist')]"
                                + ".every(bar => bar.scrollWidth <= bar.clientWidth)"))
                        .as("all tabs fit")
                        .isTrue();
            }
        } finally {
            command("Emulation.clearDeviceMetricsOverride", Map.of());
        }
    }

    @Test
    void healthIssuesComeFirstWithARemedyAndARunbook() {
        String admin = nodes.get(2).text("admin");
        try {
            assertThat(CommandRun.of("fault", "us", "--partition", "--admin", admin)
                            .exitCode())
                    .isZero();
            browser.open(URI.create(admin + "/"));
            browser.awaitTrue("/ap.ap-1 has no link to us.us-1.*likewise cluster peers --admin "
                    + admin.replace('/', '.') + "/s.test(document.querySelector('.issues')?.textContent)");
            browser.click("#tab-replication");
            browser.awaitTrue("document.querySelector('.tab:not([hidden]) tbody tr').textContent.includes('down')");
            assertUsable("failing");
            browser.click("#tab-members");
            browser.awaitTrue(
                    "/us\\/us-1\\/\\S+.*away/.test(document.querySelector('.tab:not([hidden])').textContent)");

            browser.open(URI.create((String) browser.script("return document.querySelector('[href$=linkdown]').href")));
            browser.awaitTrue("document.querySelector(':target')?.textContent === 'LikewiseLinkDown'");
            assertThat(holds("document.querySelector('article').innerText.match(/\\*\\*|\\]\\(/)"))
                    .as("unrendered Markdown")
                    .isFalse();
        } finally {
            CommandRun.of("fault", "us", "--heal", "--admin", admin);
        }
    }

    private static void changeLinksOfAp(String flag) {
        String admin = nodes.get(2).text("admin");
        for (String peer : List.of("us", "eu")) {
            CommandRun run = CommandRun.withNodes("fault", peer, flag, "--admin", admin);
            assertThat(run.exitCode()).as(run.toString()).isZero();
        }
    }

    private static void press(CharSequence... keys) {
        new Actions(browser.driver()).sendKeys(keys).perform();
    }

    private static void awaitOutcome() {
        Awaitility.await()
                .atMost(SCENARIO_TIME)
                .until(() -> holds(
                        "!document.querySelector('.outcome').hidden && !document.getElementById('more').disabled"));
    }

    private static String foot() {
        return textOf(".command");
    }

    /** The visible text of an element, with one ordinary space between words. */
    private static String textOf(String selector) {
        return (String) browser.script(
                "return document.querySelector(arguments[0]).innerText.replace(/\\s+/g, ' ').trim()", selector);
    }

    private static boolean holds(String expression) {
        return Boolean.TRUE.equals(browser.script("return Boolean(" + expression + ")"));
    }
}
