package dev.likewise.node.host;

import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.config.Limits;
import java.lang.management.ManagementFactory;
import java.util.Map;

/** Derives the resource budgets of each port from the settings (ADR 0040). */
public final class PortBudgets {

    private static final int VISITOR_CHECKS_MAX = 1_024;

    private static final long FILTER_CALLS_MAX = 256;

    private PortBudgets() {}

    /**
     * Returns new budgets. The Redis port shares those of the public port, whereas the admin port has its own, so that it
     * stays available during an attack.
     */
    public static Budgets create(ApiSettings settings) {
        Limits limits = settings.limits();
        int tokenChecks = settings.auth().jwt().map(JwtSettings::queueMax).orElse(VISITOR_CHECKS_MAX);
        return new Budgets(
                Map.ofEntries(
                        Map.entry(Resource.CONNECTIONS, (long) limits.connectionsMax()),
                        Map.entry(Resource.REQUEST_BYTES, limits.requestsBytesMax()),
                        Map.entry(Resource.BODY_BYTES, limits.bodiesBytesMax()),
                        Map.entry(Resource.RESPONSE_BYTES, limits.responsesBytesMax()),
                        Map.entry(Resource.SUBSCRIPTIONS, (long) settings.live().watchedMax()),
                        Map.entry(Resource.CHANGE_STREAMS, (long)
                                settings.serving().eventsFollowersMax()),
                        Map.entry(Resource.VIEW_BYTES, settings.viewers().memoryBytes()),
                        Map.entry(Resource.FILTER_CALLS, FILTER_CALLS_MAX),
                        Map.entry(
                                Resource.QUEUED_READS, (long) settings.serving().readQueueMax()),
                        Map.entry(Resource.WAITING_READ_BYTES, limits.requestsBytesMax()),
                        Map.entry(Resource.QUEUED_TOKEN_CHECKS, (long) tokenChecks)),
                limits.addressSharePercent(),
                peer -> settings.rates().trustedProxies().stream().anyMatch(block -> block.contains(peer)),
                ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime);
    }
}
