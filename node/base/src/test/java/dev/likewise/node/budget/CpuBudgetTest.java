package dev.likewise.node.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Runs the scheduler on a virtual clock, which only the tasks advance. */
class CpuBudgetTest {
    private static final Client ANN = new Client(4, 1);
    private static final Client BOB = new Client(4, 2);

    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private long micros;
    private final CpuBudget cpu = new CpuBudget(loop::add, () -> TimeUnit.MICROSECONDS.toNanos(micros));

    private Runnable work(String name, long costMicros) {
        return () -> {
            done.add(name);
            micros += costMicros;
        };
    }

    private void enqueue(Client client, int tasks, Runnable task) {
        Collections.nCopies(tasks, task).forEach(each -> cpu.enqueue(client, each, false));
    }

    private int pollsUntilIdle() {
        int polls = 0;
        for (; !loop.isEmpty(); polls++) {
            assertThat(loop).hasSize(1);
            loop.remove().run();
        }
        return polls;
    }

    @Test
    void addressThatIsAloneGetsAllTheTime() {
        enqueue(ANN, 1_000, work("ann", 3_000));

        pollsUntilIdle();

        assertThat(done).hasSize(1_000);
        assertThat(cpu.hasTime(ANN)).isTrue();
    }

    @Test
    void busyAddressesGetEqualTimeWhateverTheirTasksCost() {
        enqueue(ANN, 5_000, work("ann", 10_000));
        enqueue(BOB, 25_000, work("bob", 100));

        while (micros < 1_000_000) {
            loop.remove().run();
        }

        assertThat(Collections.frequency(done, "ann")).isBetween(49, 51);
        assertThat(Collections.frequency(done, "bob")).isBetween(4_900, 5_100);
    }

    @Test
    void lightClientDoesNotWaitForARoundOfManyBusyOnes() {
        for (int host = 100; host < 200; host++) {
            enqueue(new Client(4, host), 100, work("busy", 500));
        }

        loop.remove().run();

        assertThat(micros).isEqualTo(2_000);
        assertThat(cpu.hasTime(ANN)).isTrue();
    }

    @Test
    void oneConnectionOpensPerPassOverTheEstablishedOnes() {
        List.of(work("old", 1), work("new", 1)).forEach(task -> cpu.enqueue(ANN, task, true));
        enqueue(ANN, 2, work("established", 1));

        pollsUntilIdle();

        assertThat(done).containsExactly("old", "established", "established", "new");
    }

    @Test
    void newestConnectionOpensFirstOnlyWhileOthersTimeOut() {
        Runnable closed = work("closed", 1);
        List.of(closed, work("a", 1), work("b", 1), work("c", 1)).forEach(task -> cpu.enqueue(ANN, task, true));
        cpu.cancel(ANN, closed);

        pollsUntilIdle();

        assertThat(done).containsExactly("c", "a", "b");
    }

    @Test
    void ipv6NetworkTakesOneTurn() {
        cpu.run(new Client(16, 1), work("first", 1_000));

        assertThat(cpu.hasTime(new Client(16, 2))).isFalse();
        assertThat(cpu.hasTime(new Client(16, 1 << 16))).isTrue();
    }

    @Test
    void nestedWorkIsChargedOnce() {
        cpu.run(ANN, () -> cpu.run(ANN, work("ann", 600)));
        assertThat(cpu.hasTime(ANN)).isTrue();

        cpu.run(ANN, work("ann", 600));
        assertThat(cpu.hasTime(ANN)).isFalse();
    }

    @Test
    void oneVerySlowTaskIsSoonForgiven() {
        cpu.run(ANN, work("slow", TimeUnit.MINUTES.toMicros(1)));

        assertThat(pollsUntilIdle()).isEqualTo(50);
    }

    @Test
    void failedTaskDoesNotStopTheRounds() {
        enqueue(ANN, 1, () -> {
            throw new IllegalStateException();
        });
        enqueue(ANN, 1, work("next", 1));

        assertThatIllegalStateException().isThrownBy(this::pollsUntilIdle);
        pollsUntilIdle();

        assertThat(done).containsExactly("next");
    }
}
