package dev.likewise.node.service;

/** The outcome of a call to the filter hook, as a metric label. */
public enum FilterOutcome {
    PASS,
    HOLD,
    REJECT,
    /** No verdict arrived in time. */
    TIMEOUT
}
