package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.runtime.engine.DiskReads.Waiter;
import dev.likewise.replication.store.StoreException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test runs the threads itself, so that the disk serves one read at a time. */
class DiskReadsTest {
    private final DiskReads disk = new DiskReads();
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final List<String> served = new ArrayList<>();

    @BeforeEach
    void holdThreads() {
        disk.runOn(threads::add);
    }

    private CompletableFuture<Void> start(Waiter waiter, String name, int reads) {
        return disk.start(waiter, Collections.nCopies(reads, () -> served.add(name)));
    }

    private void runThreads() {
        while (!threads.isEmpty()) {
            threads.remove().run();
        }
    }

    @Test
    void largeBatchDoesNotStarveASmallOne() {
        start(Waiter.READ, "crawler", 1_000);
        start(Waiter.READ, "page", 20);

        runThreads();

        assertThat(served).hasSize(1_020);
        assertThat(served.lastIndexOf("page")).isLessThan(40);
    }

    @Test
    void manyBatchesOfOneKindDoNotStarveAnotherKind() {
        for (int i = 0; i < 1_000; i++) {
            start(Waiter.BULK_WRITE, "import", 1);
        }
        start(Waiter.READ, "page", 20);

        runThreads();

        assertThat(served.lastIndexOf("page")).isLessThan(40);
    }

    @Test
    void callerReadsItsOwnBatchIfNoThreadIsFree() {
        start(Waiter.WRITE, "write", 5);

        disk.run(Waiter.READ, Collections.nCopies(2, () -> served.add("page")));

        assertThat(served).containsExactly("page", "page");
    }

    @Test
    void batchEndsDespiteFailedReads() {
        CompletableFuture<Void> batch = disk.start(
                Waiter.WRITE,
                List.of(
                        () -> {
                            throw new StoreException("unreadable", null);
                        },
                        () -> {
                            throw new ArithmeticException("a bug");
                        },
                        () -> served.add("last")));

        assertThatThrownBy(this::runThreads).hasMessage("a bug");
        runThreads();

        assertThat(batch).isCompleted();
        assertThat(served).containsExactly("last");
    }

    @Test
    void batchEndsAfterTheThreadsAreShutDown() {
        disk.runOn(task -> {
            throw new RejectedExecutionException();
        });

        assertThat(start(Waiter.WRITE, "write", 10_000)).isCompleted();
    }
}
