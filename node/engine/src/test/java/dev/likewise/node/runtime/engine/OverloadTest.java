package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.config.Settings.EngineSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each response causes two more likes on the writer's own thread, so the load exceeds any machine's capacity. */
class OverloadTest {
    private static final int LIKES_MAX = 20_000;
    private static final long LIKE_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    /** Its mailbox never fills. */
    private final EngineFixture node = EngineFixture.running(new EngineSettings(1, 2 * LIKES_MAX, 256, 100, 1, 10));

    private final AtomicInteger users = new AtomicInteger();

    /** The results of a single and of a bulk write, once the former is rejected or the load has ended. */
    private final CompletableFuture<List<SubmitResult>> last = new CompletableFuture<>();

    @AfterEach
    void stop() {
        node.close();
    }

    private void like() {
        if (last.isDone()) {
            return;
        }
        TestTap tap = new TestTap(respond -> {
            respond.run();
            node.nanos.addAndGet(LIKE_NANOS);
            like();
            like();
        });
        int user = users.incrementAndGet();
        SubmitResult result = node.engine.writes().submit(tap.like("p", "u" + user));
        if (result != SubmitResult.ACCEPTED || user == LIKES_MAX) {
            last.complete(List.of(result, node.engine.writes().submitBulk(new TestTap().like("p", "bulk"))));
        }
    }

    @Test
    void overloadedWriterShedsSingleWritesButNotBulkWrites() throws Exception {
        like();

        assertThat(last.get()).containsExactly(SubmitResult.OVERLOADED, SubmitResult.ACCEPTED);
        assertThat(node.engine.counters().writesShed.sum()).isOne();
    }
}
