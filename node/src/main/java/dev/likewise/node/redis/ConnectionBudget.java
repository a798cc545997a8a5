package dev.likewise.node.redis;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.budget.Usage;
import java.util.Optional;

/**
 * What one connection holds of the budgets that it shares with the public HTTP port. It is charged to the client's
 * address until the client authenticates. Runs on the event loop.
 */
final class ConnectionBudget {
    /** Commands from their first byte to their reply. */
    final Memory commands;
    /** Replies and messages that the client has not read. */
    final Memory replies;

    final Budget.Lease subscriptions;

    private final Budgets budgets;
    private final Budget.Lease connection;
    private volatile Client client;

    /** @param connection the lease of the connection itself */
    ConnectionBudget(Budgets budgets, Budget.Lease connection) {
        this.budgets = budgets;
        this.connection = connection;
        client = connection.client();
        commands = new Memory(budgets.of(Resource.BODY_BYTES).lease(client));
        replies = new Memory(budgets.of(Resource.RESPONSE_BYTES).lease(client));
        // Only authenticated clients can subscribe.
        subscriptions = budgets.of(Resource.SUBSCRIPTIONS).lease(Client.TRUSTED);
    }

    Client client() {
        return client;
    }

    /** Lifts the address's share, because one back end may legitimately open most of the connections. */
    void authenticated() {
        client = Client.TRUSTED;
        connection.transferTo(client);
        commands.lease.transferTo(client);
        replies.lease.transferTo(client);
    }

    /** The bytes that all clients together may still use for commands and request bodies. */
    long unusedCommandBytes() {
        Usage usage = budgets.of(Resource.BODY_BYTES).usage();
        return usage.limit() - usage.used();
    }

    /** A lease of bytes that changes in coarse steps, so that most commands do not take the budget's lock. */
    static final class Memory {
        /** This much counts as part of the connection, so single small commands work while the budget is exhausted. */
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
