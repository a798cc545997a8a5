package dev.likewise.node.budget;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Divides the time of one event loop equally among the addresses that want it. Rate limits cannot do that, because
 * requests differ in cost, and because TLS handshakes, control frames and rejected requests cost time too.
 *
 * <p>Each address may use one millisecond per round, and its further input waits for a later round. Rounds follow each
 * other without a pause, so an address that is alone gets the whole loop, and one that needs little never waits.
 * Confined to the event loop.
 *
 * <p>Source: Shreedhar and Varghese, "Efficient Fair Queuing Using Deficit Round Robin", 1995. The priority of light
 * clients is that of new flows in RFC 8290.
 */
public final class CpuBudget {
    private static final long QUANTUM_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A longer round is interrupted, so that the loop can read the requests of light clients. */
    private static final long SLICE_NANOS = 2 * QUANTUM_NANOS;

    /** Limits what a client pays for being the first to need some code, which then has to be loaded. */
    private static final long CHARGE_NANOS_MAX = 50 * QUANTUM_NANOS;

    private final Executor afterNextPoll;
    private final LongSupplier nanos;
    private final Map<Client, Lane> lanes = new HashMap<>();
    private final Queue<Lane> round = new ArrayDeque<>();
    private boolean measuring;

    /**
     * @param afterNextPoll runs a task on the event loop, after that loop has read its sockets
     * @param nanos the CPU time of the calling thread, which excludes garbage collection and other processes
     */
    public CpuBudget(Executor afterNextPoll, LongSupplier nanos) {
        this.afterNextPoll = afterNextPoll;
        this.nanos = nanos;
    }

    /** Whether a client's new input may be processed now. If not, it must be {@linkplain #enqueue queued}. */
    public boolean hasTime(Client client) {
        Lane lane = lanes.get(keyOf(client));
        return lane == null || (lane.creditNanos > 0 && lane.isEmpty());
    }

    /** Runs work now, and charges its time to a client. Of nested calls, only the outermost charges. */
    public void run(Client client, Runnable work) {
        if (measuring) {
            work.run();
            return;
        }
        measuring = true;
        long start = nanos.getAsLong();
        try {
            work.run();
        } finally {
            measuring = false;
            laneOf(client).creditNanos -= Math.min(CHARGE_NANOS_MAX, nanos.getAsLong() - start);
        }
    }

    /**
     * Runs a task in the client's turn.
     *
     * @param opensConnection whether the task processes the first bytes of a connection
     */
    public void enqueue(Client client, Runnable task, boolean opensConnection) {
        Lane lane = laneOf(client);
        (opensConnection ? lane.opening : lane.established).add(task);
    }

    /** Removes the opening task of a connection that has closed while it was waiting. */
    public void cancel(Client client, Runnable task) {
        Lane lane = lanes.get(keyOf(client));
        if (lane != null) {
            lane.isOverloaded |= lane.opening.remove(task);
        }
    }

    /** An IPv6 /48 counts as one address, because its owner could send each request from a new /64. */
    private static Client keyOf(Client client) {
        return client.addressBytes() == Integer.BYTES ? client : client.network();
    }

    private Lane laneOf(Client client) {
        Lane lane = lanes.get(keyOf(client));
        if (lane == null) {
            if (lanes.isEmpty()) {
                afterNextPoll.execute(this::continueRound);
            }
            lane = new Lane(keyOf(client));
            lanes.put(lane.client, lane);
            round.add(lane);
        }
        return lane;
    }

    private void continueRound() {
        long start = nanos.getAsLong();
        try {
            for (int left = round.size(); left > 0 && nanos.getAsLong() - start < SLICE_NANOS; left--) {
                round.remove().takeTurn();
            }
        } finally {
            if (!lanes.isEmpty()) {
                afterNextPoll.execute(this::continueRound);
            }
        }
    }

    /** An address that has used time in this round, or that has input waiting. */
    private final class Lane {
        private final Client client;
        private final Deque<Runnable> established = new ArrayDeque<>(0);
        private final Deque<Runnable> opening = new ArrayDeque<>(0);
        private int tasksUntilOpening;

        /** Whether a waiting connection has closed since the last one was opened. */
        private boolean isOverloaded;

        private long creditNanos = QUANTUM_NANOS;

        Lane(Client client) {
            this.client = client;
        }

        boolean isEmpty() {
            return established.isEmpty() && opening.isEmpty();
        }

        void takeTurn() {
            creditNanos = Math.min(QUANTUM_NANOS, creditNanos + QUANTUM_NANOS);
            if (creditNanos == QUANTUM_NANOS && isEmpty()) {
                lanes.remove(client);
                return;
            }
            round.add(this);
            while (creditNanos > 0 && !isEmpty()) {
                run(client, next());
            }
        }

        /**
         * Opens one connection per pass over the established ones, so that the handshakes that have begun also finish.
         * Under overload the newest comes first, because the oldest would time out in the middle of its handshake.
         */
        private Runnable next() {
            if (opening.isEmpty() || (tasksUntilOpening > 0 && !established.isEmpty())) {
                tasksUntilOpening = Math.max(0, tasksUntilOpening - 1);
                return established.remove();
            }
            tasksUntilOpening = established.size();
            Runnable task = isOverloaded ? opening.removeLast() : opening.removeFirst();
            isOverloaded = false;
            return task;
        }
    }
}
