package dev.likewise.node.service;

/** The outcome of an end user's write to an unknown post, as a metric label. */
public enum NewPostOutcome {
    ADMITTED,
    /** The id does not match {@code new-post-pattern}. */
    NOT_ALLOWED,
    /** A limit on new posts was exceeded. */
    RATE_LIMITED
}
