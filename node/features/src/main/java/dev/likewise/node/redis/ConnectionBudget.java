package dev.likewise.node.redis;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.budget.Usage;
import dev.likewise.node.http.server.MeteredSocket;
import java.util.Optional;

/**
 * One connection's leases on the budgets that the Redis port shares with the public HTTP port. They are charged to the
 * client's address until the client authenticates. Runs on the event loop.
 */
final class ConnectionBudget {
    /** Memory for commands, from their first byte until their reply. */
    final Memory commands;
    /** Memory for replies and messages that the client has not read yet. */
    final Memory replies;

    final Budget.Lease subscriptions;
    final MeteredSocket socket;

    private final Budgets budgets;

    ConnectionBudget(Budgets budgets, MeteredSocket socket) {
        this.budgets = budgets;
        this.socket = socket;
        commands = new Memory(budgets.of(Resource.BODY_BYTES).lease(socket.client(), socket));
        replies = new Memory(budgets.of(Resource.RESPONSE_BYTES).lease(socket.client(), socket));
        // Only authenticated clients can subscribe.
        subscriptions = budgets.of(Resource.SUBSCRIPTIONS).lease(Client.TRUSTED);
    }

    /** Lifts the per-address share, because a single back end may legitimately open most of the connections. */
    void authenticated() {
        socket.chargeTo(Client.TRUSTED);
        commands.lease.transferTo(Client.TRUSTED);
        replies.lease.transferTo(Client.TRUSTED);
    }

    /** Returns how many more bytes all clients together may use for commands and request bodies. */
    long unusedCommandBytes() {
        Usage usage = budgets.of(Resource.BODY_BYTES).usage();
        return usage.limit() - usage.used();
    }

    /** A memory lease that is resized in coarse steps, so that most commands do not acquire the budget's lock. */
    static final class Memory {
        /**
         * The allowance included with each connection, so that small commands still work when the budget is exhausted.
         */
        private static final int FREE_BYTES = 2 << 10;

        private static final int STEP_BYTES = 4 << 10;

        private final Budget.Lease lease;
        private long leased;

        private Memory(Budget.Lease lease) {
            this.lease = lease;
        }

        /** Grows the lease if it does not cover this total. */
        Optional<Rejection> reserve(long total) {
            return total <= leased + FREE_BYTES ? Optional.empty() : resize(total);
        }

        /** Grows or shrinks the lease to this total. */
        Optional<Rejection> resize(long total) {
            long wanted = Math.max(0, total - FREE_BYTES + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
            Optional<Rejection> rejection = wanted == leased ? Optional.empty() : lease.resize(wanted);
            leased = rejection.isEmpty() ? wanted : leased;
            return rejection;
        }
    }
}
