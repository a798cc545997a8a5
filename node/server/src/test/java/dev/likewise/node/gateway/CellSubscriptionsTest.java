package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Gateway;
import dev.likewise.node.TestCells;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Reads.Watched;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.work.Supervisor;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class CellSubscriptionsTest implements CountWatch {
    private final Queue<RegisterKey> pushedLikes = new ConcurrentLinkedQueue<>();

    @Test
    void userWhoSubscribesBeforeTheFirstTickReceivesTheirLike(@TempDir Path dir) throws Exception {
        try (TestCells cells = new TestCells(dir)) {
            cells.cell("a", "us");
            Gateway other = cells.gateway("us");
            GatewayConfig config = cells.config("us");
            // The client is not started, so its subscriptions never get a tick.
            try (CellClient client = new CellClient(config, config.api(), new Supervisor())) {
                await().until(() -> {
                    client.cells().mapTracker().tick();
                    return client.view().notReady().isEmpty();
                });
                client.reads().watch(this);

                client.reads().follow(Watched.USER, "ann", true);
                assertThat(client.reads().counterEntries(Subject.post("p")).count())
                        .isZero();
                new Client(other.httpAddress(), "ann").like("p");

                await().untilAsserted(() -> assertThat(pushedLikes).containsExactly(RegisterKey.like("p", "ann")));
            }
        }
    }

    @Override
    public void changed(RegisterKey key, boolean present) {
        pushedLikes.add(key);
    }

    @Override
    public void changed(Subject subject) {}

    @Override
    public void changedAll() {}
}
