package dev.likewise.node.host;

import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.MemoryShares;
import java.lang.management.ManagementFactory;
import java.util.Map;

/** Derives the resource budgets of each port from the settings (ADR 0040). */
public final class PortBudgets {

    /** How much of a scarce budget's unused capacity one address may hold. */
    private static final int ADDRESS_SHARE_PERCENT = 25;

    /** A request that waits for its token may hold 48 KiB, even after its client has left. */
    private static final long WAITING_TOKENS_MAX = MemoryShares.HEAP / (512 << 10);

    /** About 50 ms of work with ES256. */
    private static final long TOKEN_CHECKS_MAX =
            Math.min(WAITING_TOKENS_MAX, 512L * Runtime.getRuntime().availableProcessors());

    private static final long TOKENS_AWAITING_KEYS_MAX = Math.min(WAITING_TOKENS_MAX, 1_024);

    private static final long FILTER_CALLS_MAX = 256;

    private PortBudgets() {}

    /**
     * Returns new budgets. The Redis port shares those of the public port, whereas the admin port has its own, so that it
     * stays available during an attack.
     */
    public static Budgets create(ApiSettings settings) {
        MemoryShares memory = settings.memory();
        return new Budgets(
                Map.ofEntries(
                        Map.entry(Resource.CONNECTIONS, (long) settings.limits().connectionsMax()),
                        Map.entry(Resource.REQUEST_BYTES, memory.requests()),
                        Map.entry(Resource.BODY_BYTES, memory.bodies()),
                        Map.entry(Resource.RESPONSE_BYTES, memory.responses()),
                        Map.entry(Resource.SUBSCRIPTIONS, memory.subscriptions()),
                        Map.entry(Resource.CHANGE_STREAMS, (long)
                                settings.serving().eventsFollowersMax()),
                        Map.entry(Resource.VIEW_BYTES, memory.views()),
                        Map.entry(Resource.FILTER_CALLS, FILTER_CALLS_MAX),
                        Map.entry(
                                Resource.QUEUED_READS, (long) settings.serving().readQueueMax()),
                        Map.entry(Resource.WAITING_READ_BYTES, memory.requests()),
                        Map.entry(Resource.QUEUED_TOKEN_CHECKS, TOKEN_CHECKS_MAX),
                        Map.entry(Resource.TOKENS_AWAITING_KEYS, TOKENS_AWAITING_KEYS_MAX)),
                settings.rates().addressPerSecond() > 0 ? ADDRESS_SHARE_PERCENT : 0,
                peer -> settings.rates().trustedProxies().stream().anyMatch(block -> block.contains(peer)),
                ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime);
    }
}
