package dev.likewise.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.budget.Resource;
import io.netty.util.NetUtil;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class CheckQueueTest {
    private static final long CHECK_NANOS = 100_000;
    private static final Client ADDRESS = Client.of(NetUtil.LOCALHOST4);

    private final Queue<Runnable> afterPoll = new ArrayDeque<>();
    private final Budget budget = new Budget(Resource.QUEUED_TOKEN_CHECKS, 1_000, 25);
    private final List<Client> checked = new ArrayList<>();
    private long nanos;
    private final CheckQueue queue = new CheckQueue(afterPoll::add, budget, () -> nanos);

    private Optional<Rejection> offer(Client client) {
        return queue.offer(client, () -> {
            nanos += CHECK_NANOS;
            checked.add(client);
        });
    }

    private void fill(Client client) {
        while (offer(client).isEmpty()) {
            assertThat(checked).isEmpty();
        }
    }

    /** Returns the number of checks in the next slice. */
    private int slice() {
        checked.clear();
        assertThat(afterPoll).hasSize(1);
        afterPoll.remove().run();
        return checked.size();
    }

    @Test
    void loopPollsAfterEachMillisecondOfChecks() {
        fill(Client.TRUSTED);

        for (int i = 0; i < 100; i++) {
            assertThat(slice()).isEqualTo(10);
        }
        assertThat(afterPoll).isEmpty();
        assertThat(budget.used()).isZero();
        offer(ADDRESS);
        assertThat(slice()).isOne();
    }

    @Test
    void sliceGrowsWithTheOtherWorkSinceChecksBeganToWait() {
        nanos += 60_000_000_000L;
        fill(Client.TRUSTED);
        assertThat(slice()).isEqualTo(10);

        nanos += 5_000_000;
        assertThat(slice()).isEqualTo(75);
        nanos += 60_000_000_000L;
        assertThat(slice()).isEqualTo(300);
    }

    @Test
    void loopThatShedsGivesMostOfItsTimeToTheChecks() {
        fill(Client.TRUSTED);

        // One long poll, in which each request takes 50 microseconds to read.
        while (nanos < 100_000_000) {
            nanos += 50_000;
            offer(Client.TRUSTED);
        }
        assertThat(checked.size() * CHECK_NANOS).isBetween(58_000_000L, 62_000_000L);
    }

    @Test
    void floodOfOneAddressDelaysAnotherClientByOneCheck() {
        fill(ADDRESS);

        assertThat(offer(ADDRESS).map(Rejection::cause)).contains(Rejection.Cause.SHARE);
        assertThat(offer(Client.TRUSTED)).isEmpty();
        slice();
        assertThat(checked).startsWith(ADDRESS, Client.TRUSTED, ADDRESS);
    }
}
