package dev.likewise.node.ops.console;

import dev.likewise.node.Gateway;
import dev.likewise.node.TestCells;
import dev.likewise.node.browser.Browser;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Opens the admin port of a gateway in a browser. */
@Slow
class GatewayPageTest {
    @RegisterExtension
    static final Browser browser = new Browser();

    @TempDir
    Path dir;

    @Test
    void pageReportsALostCellAndThenItsOwnGateway() {
        browser.expectError("ERR_CONNECTION|ERR_EMPTY_RESPONSE|503");
        try (TestCells cells = new TestCells(dir)) {
            cells.cell("a", "us");
            cells.cell("b", "us");
            Gateway gateway = cells.gateway(cells.config("us"));
            browser.open(URI.create("http://127.0.0.1:" + gateway.adminAddress().getPort() + "/"));
            browser.awaitText(".headline", "Healthy");
            browser.assertAccessible("healthy gateway");

            cells.get("b").stop("us");
            browser.awaitText(".headline", "No node of cell b can be reached");

            gateway.stopNow();
            browser.awaitText(".headline", "This gateway is not responding");
            browser.open(URI.create("about:blank"));
        }
    }
}
