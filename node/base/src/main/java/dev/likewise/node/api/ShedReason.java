package dev.likewise.node.api;

/** Why a request was shed. The same request would be accepted when there is less load. */
public enum ShedReason {
    /** Too many writes are waiting for a writer. */
    WRITES,
    /** Too many batches are running. */
    BATCHES,
    /** All visitors together have created too many posts. */
    NEW_POSTS,
    /** A budget is exhausted. */
    BUDGET,
    /** This user or address has exceeded its rate limit or its share of a budget. */
    RATE
}
