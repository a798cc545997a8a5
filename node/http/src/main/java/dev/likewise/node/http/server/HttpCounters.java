package dev.likewise.node.http.server;

import dev.likewise.node.api.ShedReason;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.CacheCounters;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricSamples.MetricSample;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Threshold;
import java.util.List;
import java.util.Set;

/**
 * The counters that all routes share. Counting never blocks. Thread-safe.
 *
 * @param sheds the requests that were shed
 * @param rejected the rejected tokens
 * @param tokens the cache of verified tokens
 */
public record HttpCounters(EnumCounters<ShedReason> sheds, EnumCounters<TokenFault> rejected, CacheCounters tokens)
        implements Monitored {
    public HttpCounters() {
        this(new EnumCounters<>(ShedReason.class), new EnumCounters<>(TokenFault.class), new CacheCounters());
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.counter("likewise_shed_total", "Requests, messages and lines that were rejected for a temporary reason.")
                .each("reason", sheds);
        out.counter(
                        "likewise_tokens_rejected_total",
                        "Requests and messages that were rejected for their token, by reason.")
                .each("reason", rejected);
        out.cache("tokens", tokens.hits(), tokens.misses());
    }

    @Override
    public void checkHealth(HealthCheck check) {
        for (MetricSample shed : check.metrics().all("likewise_shed_total")) {
            // Rate limiting is not a fault of the node, and budgets have their own check.
            if (!Set.of("rate", "budget").contains(shed.label("reason"))
                    && check.metrics().rate(shed) > Threshold.SHEDS_PER_SECOND.value()) {
                check.raise(
                        Alert.SHEDDING,
                        "",
                        List.of(check.latencyStep()),
                        check.node(),
                        Math.round(check.metrics().rate(shed)),
                        shed.label("reason"));
            }
        }
    }

    /** Why a token was rejected. */
    public enum TokenFault {
        /** It cannot be read, or lacks a required claim. */
        MALFORMED,
        /** This node does not know the key that signed it. */
        KEY,
        /** The signature is wrong. */
        SIGNATURE,
        /** It has expired. */
        EXPIRED,
        /** It is not valid yet. */
        EARLY,
        /** The issuer is not {@code jwt-issuer}. */
        ISSUER,
        /** The audience is not {@code jwt-audience}. */
        AUDIENCE,
        /** It is from an anonymous sign-in at the identity provider. */
        ANONYMOUS,
        /** It says that it is a visitor's, but no key in {@code visitor-key-file} has signed it. */
        VISITOR_KEY,
        /** It was sent to the admin port and is not in {@code admin-credentials-file}. */
        ADMIN,
        /** It is valid on the admin port, but lacks the role for the route. */
        ROLE
    }
}
