package dev.likewise.node.ops.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.ExposedMetrics;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.DiskFault;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.browser.Browser;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.prometheus.Scrape;
import dev.likewise.node.security.TestAuthority;
import dev.likewise.node.telemetry.Health;
import dev.likewise.node.telemetry.Health.Danger;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Level;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.testing.TestCredentials;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Slow;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Injects failures into real nodes, and checks the health that another node reports. */
@Slow
class ClusterHealthTest {
    private static final String TOKEN = "a-token-of-the-admin-port";

    @RegisterExtension
    static final Browser browser = new Browser();

    @TempDir
    Path dir;

    @Test
    void startingNodeReportsNoHealthUntilItHasTriedItsPeers() throws Exception {
        InetSocketAddress admin = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
        try (TestCluster cluster = new TestCluster(dir);
                ServerSocket silentPeer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            NodeConfig config = TestCluster.foundIfFirst(cluster.config("us"))
                    .with("admin", "127.0.0.1:" + admin.getPort())
                    .with("peer", "127.0.0.1:" + silentPeer.getLocalPort());
            CompletableFuture<Node> started = CompletableFuture.supplyAsync(() -> cluster.start(config));
            try {
                await().ignoreExceptions()
                        .untilAsserted(() -> assertThat(
                                        Scrape.get(admin, "/v1/admin/health").body())
                                .contains("503", "the node is starting"));

                await().until(() -> Scrape.get(admin, "/readyz").statusCode() == 200);

                assertThat(Scrape.get(admin, "/v1/admin/health").statusCode()).isEqualTo(200);
            } finally {
                started.join();
            }
        }
    }

    @Test
    void nodeReportsTheIssuesOfItsPeers() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap(cluster.config("us").with("link-timeout", "5s"));
            Node eu = cluster.start(cluster.config("eu"));
            Node ap = cluster.bootstrap(cluster.config("ap").with("link-timeout", "5s"));
            assertThat(awaitAlerts(us).headline()).isEqualTo("Healthy");

            TestCluster.failBackup(eu, "monday is not a directory");
            Health failed = awaitAlerts(us, "LikewiseBackupFailed");
            assertThat(failed.headline()).isEqualTo("The last backup of eu/eu-1 failed");
            assertThat(failed.danger()).isEqualTo(Danger.SAFE);
            assertThat(failed.nodes().get(0).node())
                    .as("unhealthy nodes are listed first")
                    .isEqualTo("eu/eu-1");
            assertThat(failed.issues().get(0).detail()).contains("is not a directory");
            assertThat(commands(failed)).last().asString().endsWith("--yes --admin " + admin(eu));
            assertThat(Scrape.of(eu.adminAddress()).sum("likewise_backup_failed"))
                    .isEqualTo(1);
            TestCluster.backUp(eu, dir.resolve("tuesday"));

            eu.faults().orElseThrow().putDiskFault(new DiskFault(0, true));
            assertThatThrownBy(() -> TestCluster.likes(eu, 0, 1)).hasMessageContaining("the store");
            assertThat(awaitAlerts(us, "LikewiseNotWritable").headline())
                    .isEqualTo("Node eu/eu-1 is not accepting writes");
            assertThat(Scrape.get(eu.adminAddress(), "/readyz?for=writes").statusCode())
                    .isEqualTo(503);
            assertThat(Scrape.get(eu.adminAddress(), "/readyz").statusCode()).isEqualTo(200);
            eu.faults().orElseThrow().putDiskFault(DiskFault.NONE);

            us.faults().orElseThrow().putLinkFault("ap/ap-1", LinkFault.PARTITION);
            Health partitioned = awaitAlerts(us, "LikewiseLinkDown");
            assertThat(partitioned.headline()).isEqualTo("Node us/us-1 has no link to ap/ap-1");
            assertThat(partitioned.issues().get(0).detail()).contains("as_of cannot advance on either node");
            await().until(() -> us.view().freshness().behind().contains("ap"));
            assertThat(commands(partitioned))
                    .containsExactly(
                            "likewise cluster peers --admin " + admin(us), "likewise status --admin " + admin(ap));
            assertThat(awaitAlerts(eu, "LikewiseLinkDown").headline()).isEqualTo("Node ap/ap-1 has no link to us/us-1");

            String check = "likewise status --admin " + admin(ap);
            cluster.stop("ap");
            Health down = awaitAlerts(us, "LikewiseRegionDown");
            assertThat(down.level()).isEqualTo(Level.CRITICAL);
            assertThat(commands(down)).hasSize(2).startsWith(check);
            assertThat(commands(down).get(1)).contains("likewise node");
        }
    }

    @Test
    void writesThatTheOnlyPeerCannotStoreAreAtRisk() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap(cluster.config("us"));
            Node eu = cluster.bootstrap(cluster.config("eu"));
            await().until(() ->
                    us.view().health().nodes().size() == 2 && us.view().health().danger() == Danger.SAFE);

            eu.faults().orElseThrow().putDiskFault(new DiskFault(0, true));
            TestCluster.likes(us, 0, 1);

            await().untilAsserted(() -> assertThat(us.view().health().issues())
                    .filteredOn(issue -> issue.danger() == Danger.AT_RISK)
                    .extracting(HealthIssue::summary)
                    .containsExactly("us/us-1 has writes that no other node has"));
            eu.faults().orElseThrow().putDiskFault(DiskFault.NONE);
            await().until(() -> us.view().health().danger() == Danger.SAFE);
        }
    }

    @Test
    void deletedDataDirectoryIsNoRiskIfTwoPeersHaveAllItsWrites() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            NodeConfig config = cluster.config("us");
            Node us = cluster.bootstrap(config);
            cluster.bootstrap(cluster.config("eu"));
            cluster.bootstrap(cluster.config("ap"));
            TestCluster.likes(us, 0, 1);
            awaitAlerts(us);

            Files.move(config.data(), dir.resolve("moved"));

            await().untilAsserted(() -> assertThat(us.view().health().issues())
                    .filteredOn(issue -> issue.runbook().equals("the-data-directory-is-gone"))
                    .extracting(HealthIssue::danger)
                    .containsExactly(Danger.SAFE));
        }
    }

    @Test
    void pageShowsDiskUseTheLastBackupAndCertificateExpiry() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap(
                    ExposedMetrics.withGossipTls(cluster.config("us"), new TestAuthority("authority"), dir)
                            .with("backup-age-limit", "36h"));
            browser.open(URI.create(admin(us) + "/"));

            awaitFact("Disk", "[0-9]+% used, [0-9.]+.[MGT]B free");
            awaitFact("Gossip certificate", "expires in [0-9]+.[dh].*");
            awaitFact("Last backup", "never");
            TestCluster.backUp(us, dir.resolve("monday"));
            awaitFact("Last backup", "[0-9.]+.m?s ago");
            TestCluster.failBackup(us, "tuesday is not a directory");
            awaitFact("Last backup", ".* ago; the last attempt failed");
            browser.open(URI.create("about:blank"));
        }
    }

    private static void awaitFact(String name, String pattern) {
        browser.awaitTrue(
                "[...document.querySelectorAll('.facts tbody tr')].some(({ cells }) => cells[0].textContent === '"
                        + name + "' && /^" + pattern + "$/.test(cells[1].textContent))");
    }

    @Test
    void diskWithLessThanTheRequiredFreeSpaceIsAnIssue() {
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap(cluster.config("us").with("disk-free-percent-min", "100"));

            await().untilAsserted(() -> assertThat(us.view().health().issues())
                    .extracting(HealthIssue::alert)
                    .containsExactly("LikewiseDiskNearFull"));
            Scrape metrics = Scrape.of(us.adminAddress());
            assertThat(metrics.sum("likewise_disk_free_min_bytes"))
                    .isCloseTo(metrics.sum("likewise_disk_size_bytes"), withinPercentage(1));
        }
    }

    @Test
    void consoleAcceptsATokenShowsCommandsAndDetectsThatItsNodeIsDown() throws Exception {
        Path token = TestAuthority.write(dir.resolve("token"), TOKEN);
        browser.expectError("401|ERR_CONNECTION|ERR_EMPTY_RESPONSE|503");
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap(
                    cluster.config("us").with("admin-credentials-file", TestCredentials.of(token, "operator")));
            Node eu = cluster.bootstrap(cluster.config("eu"));
            browser.open(URI.create(admin(us) + "/"));
            browser.find("#token").sendKeys("another-token", Keys.ENTER);
            browser.awaitText(
                    "form .bad", "The node rejected the last token: the token is not in admin-credentials-file.");
            browser.find("#token").sendKeys(TOKEN, Keys.ENTER);
            browser.awaitText(".headline", "Healthy");
            browser.find("nav a:last-child").click();
            browser.awaitText("form label", "Likewise requires a token for this page");
            browser.find("#token").sendKeys(TOKEN, Keys.ENTER);
            browser.awaitText(".headline", "Healthy");

            TestCluster.failBackup(us, "monday is not a directory");
            browser.awaitText(".headline", "The last backup of us/us-1 failed");
            browser.find(".step:last-of-type button").sendKeys(Keys.ENTER);
            assertThat((String) browser.script("return getSelection().toString()"))
                    .isEqualTo("likewise backup --to backups --yes --admin " + admin(us));

            cluster.stop("us");
            browser.awaitText(".headline", "Node us/us-1 is not responding");
            assertThat(browser.find(".regions a").getDomAttribute("href")).isEqualTo(admin(eu) + "/");
            browser.open(URI.create("about:blank"));
        }
    }

    @Test
    void pagesNameTheCallerAndOfferOnlyWhatItsRoleAllows() throws Exception {
        Path token = TestAuthority.write(dir.resolve("token"), TOKEN);
        Path secret = TestAuthority.write(dir.resolve("secret"), TestTokens.SECRET);
        browser.expectError("401");
        try (TestCluster cluster = new TestCluster(dir)) {
            Node us = cluster.bootstrap(cluster.config("us")
                    .with(Map.of("auth", "jwt", "jwt-secret-file", secret.toString()))
                    .with("admin-credentials-file", TestCredentials.of(token, "operator")));
            cluster.start(cluster.config("eu"));
            browser.open(URI.create(admin(us) + "/#tab=members"));

            signIn(TOKEN, "Runbooks|operator (operator)|Sign out");
            browser.awaitTrue("document.querySelectorAll('.tab:not([hidden]) tbody tr').length === 2");
            assertThat(browser.all(".tab button, .side button")).isEmpty();

            browser.click("nav a:last-child");
            browser.open(URI.create("about:blank"));
            browser.open(URI.create(admin(us) + "/#tab=members"));
            signIn(TestCredentials.ADMIN, "Runbooks|test (admin)|Sign out");
            browser.awaitText(".tab button", "Retire\u2026");
            browser.awaitText(".side button", "Audit everything now");
            browser.open(URI.create("about:blank"));
        }
    }

    private static void signIn(String token, String navigation) {
        browser.find("#token").sendKeys(token, Keys.ENTER);
        awaitNavigation(navigation);
    }

    private static void awaitNavigation(String expected) {
        browser.awaitTrue(
                "[...document.querySelectorAll('.top nav > *')].map((each) => each.textContent).join('|') === '"
                        + expected + "'");
    }

    private static String admin(Node node) {
        return "http://127.0.0.1:" + node.adminAddress().getPort();
    }

    private static List<String> commands(Health health) {
        return health.issues().get(0).steps().stream().map(Step::command).toList();
    }

    private static Health awaitAlerts(Node node, String... alerts) {
        return await().until(
                        node.view()::health,
                        health -> health.nodes().size() == 3
                                && health.issues().stream()
                                        .map(HealthIssue::alert)
                                        .toList()
                                        .equals(List.of(alerts)));
    }
}
