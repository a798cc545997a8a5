package dev.likewise.node.ops.metrics;

import java.time.Duration;
import java.util.List;

/**
 * The service level objectives for one class of requests. Requests that fail with a 5xx status consume one budget, and
 * successful ones that exceed the latency limit consume a second one of the same size. {@code AlertRulesTest} checks that
 * the Prometheus rules use the same values.
 *
 * @param label the value of the {@code slo} label
 * @param strictLatencyLimit replaces {@code latencyLimit} if writes require a second copy, which may be a continent away
 * @param allowedShare the share of requests that may fail, which is also the share that may be slow
 */
public record ErrorBudget(
        String label,
        List<String> routes,
        List<String> methods,
        Duration latencyLimit,
        Duration strictLatencyLimit,
        double allowedShare) {
    public static final List<ErrorBudget> ALL = List.of(
            new ErrorBudget(
                    "taps",
                    List.of("/v1/posts/{post}/likes", "/v1/me/likes"),
                    List.of("POST", "DELETE"),
                    Duration.ofMillis(100),
                    Duration.ofMillis(500),
                    0.001),
            new ErrorBudget(
                    "reads",
                    List.of(
                            "/v1/posts/{post}/likes",
                            "/v1/likes",
                            "/v1/me/liked",
                            "/v1/me/likes",
                            "/v1/posts/{post}/likers"),
                    List.of("GET", "HEAD"),
                    Duration.ofMillis(50),
                    Duration.ofMillis(50),
                    0.0001));

    boolean isOfWrites() {
        return !methods.contains("GET");
    }

    /** Returns the name of the samples that count this budget's requests. They are not exported. */
    public String sampleName() {
        return "likewise:" + label;
    }
}
