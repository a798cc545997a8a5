package dev.likewise.node.http.auth;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The token checks of one event loop, which run in short slices between its polls (ADR 0060). Known users therefore do
 * not wait for the queue, and excess tokens are shed as they arrive. Shedding costs time too, so a busy loop still gives
 * 60% of its time to the checks. Clients take turns, so a check waits for at most one check of each other client.
 * Confined to the event loop.
 */
final class CheckQueue {
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The length of a slice relative to the other work before it, which is about the ratio in a successful like. */
    private static final double OTHER_WORK_FACTOR = 1.5;

    private static final long SLICE_NANOS_MAX = 30 * SLICE_NANOS;

    private final Executor afterNextPoll;
    private final Budget queued;
    private final LongSupplier nanos;
    private final Map<Client, Lane> lanes = new HashMap<>();
    private final Queue<Lane> round = new ArrayDeque<>();
    private boolean isScheduled;
    private long waitingSinceNanos;

    private record Lane(Client client, Budget.Lease lease, Queue<Runnable> checks) {}

    /**
     * @param afterNextPoll runs a task on the event loop, after that loop has read its sockets
     * @param queued counts the waiting checks of all loops
     * @param nanos a monotonic clock
     */
    CheckQueue(Executor afterNextPoll, Budget queued, LongSupplier nanos) {
        this.afterNextPoll = afterNextPoll;
        this.queued = queued;
        this.nanos = nanos;
    }

    /** Queues a check unless the budget rejects it. May run earlier checks, which must neither throw nor call this method. */
    Optional<Rejection> offer(Client client, Runnable check) {
        Lane lane = lanes.get(client);
        Budget.Lease lease = lane == null ? queued.lease(client) : lane.lease();
        Optional<Rejection> rejection = lease.grow(1);
        if (rejection.isPresent()) {
            if (nanos.getAsLong() - waitingSinceNanos >= SLICE_NANOS) {
                runSlice();
            }
            return rejection;
        }
        if (round.isEmpty()) {
            waitingSinceNanos = nanos.getAsLong();
        }
        if (lane == null) {
            lane = new Lane(client, lease, new ArrayDeque<>(1));
            lanes.put(client, lane);
            round.add(lane);
        }
        lane.checks().add(check);
        scheduleSlice();
        return rejection;
    }

    private void scheduleSlice() {
        if (!isScheduled && !round.isEmpty()) {
            isScheduled = true;
            afterNextPoll.execute(() -> {
                isScheduled = false;
                runSlice();
                scheduleSlice();
            });
        }
    }

    private void runSlice() {
        long start = nanos.getAsLong();
        long length = Math.min(
                SLICE_NANOS_MAX, Math.max(SLICE_NANOS, (long) (OTHER_WORK_FACTOR * (start - waitingSinceNanos))));
        while (!round.isEmpty() && nanos.getAsLong() - start < length) {
            next().run();
        }
        waitingSinceNanos = nanos.getAsLong();
    }

    private Runnable next() {
        Lane lane = round.remove();
        Runnable check = lane.checks().remove();
        lane.lease().grow(-1);
        if (lane.checks().isEmpty()) {
            lanes.remove(lane.client());
        } else {
            round.add(lane);
        }
        return check;
    }
}
