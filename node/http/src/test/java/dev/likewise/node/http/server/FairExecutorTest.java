package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.work.Supervisor;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FairExecutorTest {
    private final ThreadLocal<Long> cpuNanos = ThreadLocal.withInitial(() -> 0L);

    @Test
    void cpuBoundAddressesShareAQuarterOfTheThreads() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        AtomicInteger blocked = new AtomicInteger();
        try (FairExecutor executor = executor(4, new Budget(Resource.QUEUED_READS, 1_000, 25))) {
            for (int address = 1; address <= 4; address++) {
                // Cheap tasks do not make up for the expensive one before them.
                computeAndBlock(executor, new Client(4, address), List.of(30, 0, 0), blocked, resumed);
            }
            await().until(() -> blocked.get() > 0);

            CountDownLatch started = new CountDownLatch(4);
            for (int i = 0; i < 4; i++) {
                executor.offer(Client.TRUSTED, () -> {
                    started.countDown();
                    resumed.join();
                });
            }
            await().until(() -> started.getCount() == 0);
            assertThat(blocked).hasValue(1);
            resumed.complete(null);
            await().until(() -> blocked.get() == 4);
        }
    }

    @Test
    void busyAddressesThatWaitForTheDiskAndBackEndsKeepTheirThreads() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        AtomicInteger blocked = new AtomicInteger();
        try (FairExecutor executor = executor(4, new Budget(Resource.QUEUED_READS, 1_000, 25))) {
            for (int address = 1; address <= 2; address++) {
                computeAndBlock(executor, new Client(4, address), Collections.nCopies(50, 1), blocked, resumed);
            }
            computeAndBlock(executor, new Client(4, 3), List.of(5, 5, 5), blocked, resumed);
            computeAndBlock(executor, new Client(4, 4), List.of(30), blocked, resumed);
            await().until(() -> blocked.get() == 4);

            computeAndBlock(executor, Client.TRUSTED, List.of(30, 30, 30), blocked, resumed);
            await().until(() -> blocked.get() == 5);
            resumed.complete(null);
        }
    }

    /** Queues tasks that use the given milliseconds of CPU time, followed by one that blocks. */
    private void computeAndBlock(
            FairExecutor executor,
            Client client,
            List<Integer> millis,
            AtomicInteger blocked,
            CompletableFuture<Void> resumed) {
        CompletableFuture<Void> allQueued = new CompletableFuture<>();
        for (int one : millis) {
            executor.offer(client, () -> {
                allQueued.join();
                cpuNanos.set(cpuNanos.get() + TimeUnit.MILLISECONDS.toNanos(one));
            });
        }
        executor.offer(client, () -> {
            blocked.incrementAndGet();
            resumed.join();
        });
        allQueued.complete(null);
    }

    private FairExecutor executor(int size, Budget queued) {
        return new FairExecutor(new Supervisor(), "test", size, queued, cpuNanos::get);
    }

    @Test
    void slowTasksOfOneAddressLeaveThreadsForOthers() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        try (FairExecutor executor = executor(4, new Budget(Resource.QUEUED_READS, 100, 25))) {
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

        try (FairExecutor executor = executor(1, queued)) {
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
