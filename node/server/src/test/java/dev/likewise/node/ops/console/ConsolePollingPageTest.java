package dev.likewise.node.ops.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.browser.Browser;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.testkit.Slow;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the polling loop that the pages of the console share. */
@Slow
class ConsolePollingPageTest {
    @RegisterExtension
    static final Browser browser = new Browser();

    @Test
    void pollingSurvivesErrorsAndReportsAllExceptFailedRequests() {
        browser.expectError(".*TypeError: bug.*");
        try (RunningNode running = new RunningNode()) {
            browser.open(running.adminUri("/console/runbooks"));

            Object reported = browser.script("""
                    return import('/console/net.js').then(({ every, Problem }) => new Promise((done) => {
                      const reported = [];
                      const errors = [new Problem(503, 'unavailable'), new TypeError('bug')];
                      let turn = -1;
                      // The browser hides the details of an error that a test's script has created.
                      addEventListener('error', () => reported.push(errors[turn].message));
                      every(() => 20, () => errors[++turn] ? Promise.reject(errors[turn]) : done(reported));
                    }))""");

            assertThat(reported).isEqualTo(List.of("bug"));
        }
    }
}
