package dev.likewise.node.ops.metrics;

import java.time.Duration;
import java.util.List;

/**
 * The service level objectives for one class of requests. Requests that fail with a 5xx status consume one budget, and
 * successful ones that exceed the latency limit consume a second one of the same size. {@code AlertRulesTest} checks that
 * the Prometheus rules use the same values.
 */
@SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
public enum ErrorBudget {
    TAPS(
            "taps",
            List.of("/v1/posts/{post}/likes", "/v1/me/likes", "/v1/me/likes/{post}"),
            List.of("POST", "PUT", "DELETE"),
            Duration.ofMillis(100),
            0.001),
    READS(
            "reads",
            List.of(
                    "/v1/posts/{post}/likes",
                    "/v1/likes",
                    "/v1/me/liked",
                    "/v1/me/likes",
                    "/v1/me/likes/{post}",
                    "/v1/posts/{post}/likers"),
            List.of("GET", "HEAD"),
            Duration.ofMillis(50),
            0.0001);

    private final String label;
    private final List<String> routes;
    private final List<String> methods;
    private final Duration latencyLimit;
    private final double allowedShare;

    ErrorBudget(String label, List<String> routes, List<String> methods, Duration latencyLimit, double allowedShare) {
        this.label = label;
        this.routes = routes;
        this.methods = methods;
        this.latencyLimit = latencyLimit;
        this.allowedShare = allowedShare;
    }

    /** Returns the value of the {@code slo} label. */
    public String label() {
        return label;
    }

    /** Returns the name of the samples that count this budget's requests. They are not exported. */
    public String sampleName() {
        return "likewise:" + label;
    }

    public List<String> routes() {
        return routes;
    }

    public List<String> methods() {
        return methods;
    }

    public Duration latencyLimit() {
        return latencyLimit;
    }

    /** Returns the share of requests that may fail, which is also the share that may be slow. */
    public double allowedShare() {
        return allowedShare;
    }
}
