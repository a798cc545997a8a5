package dev.likewise.node.telemetry;

import java.util.List;

/** A number with which a check compares a measurement, as do the Prometheus rules of any listed alerts. */
public enum Threshold {
    SINGLE_DISK_SHARE(0.01, Alert.DURABILITY_DEGRADED),
    FAILED_FORWARD_SHARE(0.01),
    VERIFICATION_AGE_INTERVALS(3, Alert.VERIFICATION_OVERDUE),
    STALENESS_SECONDS(10, Alert.VIEW_STALE),
    /** How long a write may wait for its first peer. */
    UNREPLICATED_SECONDS(10),
    /** The busiest shard's tap rate, as a multiple of the median. */
    SHARD_IMBALANCE_FACTOR(3, Alert.SHARD_IMBALANCE),
    /** Below this total rate, shards differ by chance alone. */
    SHARD_IMBALANCE_TAPS_PER_SECOND(10, Alert.SHARD_IMBALANCE),
    /** Exhausts a 30-day error budget in two days. */
    FAST_BURN_RATE(14.4, Alert.ERROR_BUDGET_FAST, Alert.LATENCY_HIGH),
    /** Exhausts a 30-day error budget in five days. */
    SLOW_BURN_RATE(6, Alert.ERROR_BUDGET_SLOW, Alert.LATENCY_HIGH),
    /** Fewer failed or slow requests are ignored, because on a quiet node even one is a large share. */
    FAILED_REQUESTS(20, Alert.ERROR_BUDGET_FAST, Alert.ERROR_BUDGET_SLOW, Alert.LATENCY_HIGH),
    /** Half the default {@code max-clock-drift}. */
    CLOCK_OFFSET_SECONDS(0.25, Alert.CLOCK_OFFSET),
    SHEDS_PER_SECOND(1, Alert.SHEDDING),
    LOG_USED_SHARE(0.9),
    LOG_LAG_SECONDS(300),
    /** The age of the last audit, as a multiple of {@code audit-interval} plus the time for a pass. */
    AUDIT_AGE_INTERVALS(2, Alert.AUDIT_OVERDUE),
    /** The same for a shard's last comparison and {@code anti-entropy-interval}. */
    ANTI_ENTROPY_AGE_INTERVALS(3, Alert.ANTI_ENTROPY_OVERDUE),
    /** Applies in addition, because a comparison can take longer than a short interval. */
    ANTI_ENTROPY_AGE_SECONDS(600, Alert.ANTI_ENTROPY_OVERDUE),
    SPLIT_IDLE_SECONDS(600, Alert.SPLIT_STUCK),
    CERTIFICATE_REMAINING_SECONDS(21 * 86_400, Alert.CERTIFICATE_EXPIRING),
    /** Applies in addition, because a short-lived certificate is renewed closer to its expiry. */
    CERTIFICATE_REMAINING_SHARE(0.2, Alert.CERTIFICATE_EXPIRING),
    UNKNOWN_KEY_TOKENS(10, Alert.UNKNOWN_TOKEN_KEYS);

    private final double value;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<Alert> alerts;

    Threshold(double value, Alert... alerts) {
        this.value = value;
        this.alerts = List.of(alerts);
    }

    public double value() {
        return value;
    }

    public boolean appliesTo(Alert alert) {
        return alerts.contains(alert);
    }
}
