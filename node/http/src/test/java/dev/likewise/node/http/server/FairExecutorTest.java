package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.work.Supervisor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class FairExecutorTest {
    @Test
    void slowTasksOfOneAddressLeaveThreadsForOthers() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        try (FairExecutor executor =
                new FairExecutor(new Supervisor(), "test", 4, new Budget(Resource.QUEUED_READS, 100, 25))) {
            CountDownLatch started = new CountDownLatch(3);
            for (int i = 0; i < 4; i++) {
                executor.offer(new Client(4, 1), resumed::join);
            }
            for (int i = 0; i < 3; i++) {
                executor.offer(Client.TRUSTED, () -> {
                    started.countDown();
                    resumed.join();
                });
            }

            await().until(() -> started.getCount() == 0);
            resumed.complete(null);
        }
    }

    @Test
    void taskWaitsForOneTaskOfAGreedyClientAndNotForAll() {
        Client greedy = new Client(4, 1);
        Budget queued = new Budget(Resource.QUEUED_READS, 8, 25);
        List<String> order = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();

        try (FairExecutor executor = new FairExecutor(new Supervisor(), "test", 1, queued)) {
            executor.offer(Client.TRUSTED, () -> {
                started.complete(null);
                resumed.join();
            });
            started.join();
            for (int i = 0; i < 20; i++) {
                executor.offer(greedy, () -> order.add("greedy"));
            }
            assertThat(executor.offer(new Client(4, 2), () -> order.add("modest")))
                    .isEmpty();
            resumed.complete(null);
            await().until(() -> order.size() == 5);
        }

        assertThat(order).containsExactly("greedy", "modest", "greedy", "greedy", "greedy");
        assertThat(queued.used()).isZero();
    }
}
