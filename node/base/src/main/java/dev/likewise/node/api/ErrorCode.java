package dev.likewise.node.api;

/**
 * The reasons for which a request can be rejected, independently of its protocol. {@code Problems} maps them to HTTP
 * responses, and {@code RedisError} to Redis errors.
 */
public enum ErrorCode {
    BAD_REQUEST,
    DAMAGED_SESSION,
    UNAUTHORIZED,
    INSUFFICIENT_SCOPE,
    FOREIGN_REQUEST,
    WORK_REQUIRED,
    FEATURE_DISABLED,
    NOT_ALLOWED,
    COMMENTS_CLOSED,
    BANNED,
    REJECTED_BY_FILTER,
    HELD_BY_FILTER,
    NOT_FOUND,
    REQUEST_TIMEOUT,
    NOT_LIKED,
    TAP_IN_FLIGHT,
    CONFLICT,
    AUDIT_RUNNING,
    RETIRE_ELSEWHERE,
    SPLIT_REJECTED,
    BACKUP_RUNNING,
    BACKUP_REJECTED,
    WRONG_CLUSTER,
    EVENTS_GONE,
    CONTENT_TOO_LARGE,
    MISDIRECTED,
    IDEMPOTENCY_KEY_REUSED,
    TOO_MANY_REQUESTS,
    INTERNAL_ERROR,
    OVERLOADED,
    NOT_WRITABLE,
    NOT_READABLE,
    OUTCOME_UNKNOWN,
    CLOCK_REJECTED,
    REGISTER_FULL,
    DEPENDENCY_UNAVAILABLE,
    BACKUP_FAILED;

    /** Returns whether the server is unavailable, so that the same request may succeed later or on another node. */
    public boolean isUnavailable() {
        return switch (this) {
            case OVERLOADED,
                    NOT_WRITABLE,
                    NOT_READABLE,
                    OUTCOME_UNKNOWN,
                    CLOCK_REJECTED,
                    REGISTER_FULL,
                    DEPENDENCY_UNAVAILABLE,
                    BACKUP_FAILED -> true;
            default -> false;
        };
    }
}
