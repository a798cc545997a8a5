package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.runtime.store.Tables.CloseGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CloseGuardTest {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CloseGuard guard = new CloseGuard();

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @Test
    void enterFailsAfterShut() {
        assertThat(guard.shut()).isTrue();
        assertThatThrownBy(guard::enter)
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("the store is closed");
        assertThatThrownBy(guard::check).isInstanceOf(IllegalStateException.class);
        assertThat(guard.shut()).isFalse();
    }

    @Test
    void shutWaitsForActiveThreads() throws Exception {
        guard.enter();
        guard.enter();
        Future<Boolean> shut = threads.submit(guard::shut);
        while (isOpen()) {
            Thread.onSpinWait();
        }
        guard.leave();
        assertThat(shut.isDone()).isFalse();
        guard.leave();
        assertThat(shut.get()).isTrue();
    }

    private boolean isOpen() {
        try {
            guard.check();
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }

    @Test
    void onlyOneConcurrentShutReturnsTrue() throws Exception {
        guard.enter();
        List<Future<Boolean>> shuts = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            shuts.add(threads.submit(guard::shut));
        }
        guard.leave();
        int first = 0;
        for (Future<Boolean> shut : shuts) {
            first += shut.get() ? 1 : 0;
        }
        assertThat(first).isEqualTo(1);
    }

    @Test
    void noThreadIsActiveAfterShutReturns() throws InterruptedException, ExecutionException {
        for (int round = 0; round < 200; round++) {
            CloseGuard contested = new CloseGuard();
            AtomicBoolean freed = new AtomicBoolean();
            CountDownLatch begun = new CountDownLatch(3);
            List<Future<Boolean>> visitors = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                visitors.add(threads.submit(() -> visitUntilShut(contested, freed, begun)));
            }
            begun.await();
            contested.shut();
            freed.set(true);
            for (Future<Boolean> visitor : visitors) {
                assertThat(visitor.get()).as("accessed freed memory").isFalse();
            }
        }
    }

    private static boolean visitUntilShut(CloseGuard guard, AtomicBoolean freed, CountDownLatch begun) {
        boolean metFreed = false;
        for (int i = 0; ; i++) {
            try {
                guard.enter();
            } catch (IllegalStateException closed) {
                return metFreed;
            }
            metFreed |= freed.get();
            guard.leave();
            if (i == 0) {
                begun.countDown();
            }
        }
    }
}
