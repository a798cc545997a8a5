package dev.likewise.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.ShedReason;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.work.Supervisor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReadPoolTest {
    private static final Requester NOBODY = new Requester() {
        @Override
        public Executor executor() {
            return Runnable::run;
        }

        @Override
        public Client chargedTo() {
            return Client.TRUSTED;
        }

        @Override
        public void reject(ServiceException problem) {
            throw new AssertionError(problem);
        }
    };

    @Test
    void readIsShedWhenTheQueueIsFullButMetricsAreStillServed() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        try (ReadPool pool =
                new ReadPool(1, new Budget(Resource.QUEUED_READS, 1, 0), System::nanoTime, new Supervisor())) {
            pool.run(NOBODY, () -> {
                begun.countDown();
                await(released);
            });
            begun.await();
            pool.run(NOBODY, () -> {});

            assertThatThrownBy(() -> pool.run(NOBODY, () -> {}))
                    .isInstanceOfSatisfying(ServiceException.class, problem -> {
                        assertThat(problem.code()).isEqualTo(ErrorCode.OVERLOADED);
                        assertThat(problem.shed()).isEqualTo(ShedReason.BUDGET);
                    });
            CountDownLatch scraped = new CountDownLatch(1);
            pool.runMonitoring(NOBODY, scraped::countDown);
            scraped.await();
            released.countDown();
        }
    }

    @Test
    void readThatWaitsTooLongBehindItsOwnAddressIsRateLimited() {
        record Reader(Client chargedTo, Executor executor, CompletableFuture<String> outcome) implements Requester {
            @Override
            public void reject(ServiceException problem) {
                outcome.complete(problem.code().name());
            }
        }
        AtomicLong nanos = new AtomicLong();
        CountDownLatch released = new CountDownLatch(1);
        List<Reader> readers = Stream.of(1, 1, 2)
                .map(host -> new Reader(new Client(4, host), Runnable::run, new CompletableFuture<>()))
                .toList();
        try (ReadPool pool =
                new ReadPool(1, new Budget(Resource.QUEUED_READS, 100, 25), nanos::get, new Supervisor())) {
            pool.run(NOBODY, () -> await(released));
            readers.forEach(reader -> pool.run(reader, () -> reader.outcome().complete("served")));

            nanos.set(TimeUnit.SECONDS.toNanos(6));
            released.countDown();

            assertThat(readers)
                    .map(reader -> reader.outcome().join())
                    .containsExactly("served", "TOO_MANY_REQUESTS", "served");
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
