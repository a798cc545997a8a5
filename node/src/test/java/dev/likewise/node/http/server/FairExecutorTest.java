package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.CpuBudget;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.work.Supervisor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FairExecutorTest {
    @Test
    void slowTasksOfOneAddressLeaveThreadsForOthers() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        try (FairExecutor executor = new FairExecutor(
                new Supervisor(), "test", 4, new Budget(Resource.QUEUED_READS, 100, 25), CpuBudget.UNLIMITED)) {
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
        Budget queued = new Budget(Resource.QUEUED_READS, 20, 25);
        List<String> order = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();

        try (FairExecutor executor = new FairExecutor(new Supervisor(), "test", 1, queued, CpuBudget.UNLIMITED)) {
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

    @Test
    void addressThatIsOverItsCpuTimeWaitsWhileOthersAreServed() {
        Client greedy = new Client(4, 1);
        AtomicLong cpuNanos = new AtomicLong();
        CpuBudget cpu = new CpuBudget(Resource.WORKER_TIME, 1_000_000, 1, cpuNanos::get);
        List<String> order = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> allOffered = new CompletableFuture<>();

        try (FairExecutor executor =
                new FairExecutor(new Supervisor(), "test", 1, new Budget(Resource.QUEUED_READS, 100, 25), cpu)) {
            // This exceeds the warm-up and the burst by what the address earns in 300 ms.
            long start = System.nanoTime();
            executor.offer(greedy, () -> {
                allOffered.join();
                cpuNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(3_300));
            });
            executor.offer(greedy, () -> order.add("greedy"));
            executor.offer(new Client(4, 2), () -> order.add("other"));
            allOffered.complete(null);

            await().until(() -> order.size() == 2);
            assertThat(order).containsExactly("other", "greedy");
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)).isGreaterThan(200);
        }
    }
}
