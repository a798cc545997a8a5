package dev.likewise.node.redis;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Rejection;

/** An error reply, whose first word is the code that clients act on. It has no stack trace, which keeps it cheap. */
final class RedisError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The code for a fixed limit. It is not {@code ERR}, which phpredis turns into {@code false} without throwing. */
    static final String TOO_LARGE = "TOOLARGE";

    RedisError(String line) {
        super(line, null, false, false);
    }

    static RedisError syntax() {
        return new RedisError("ERR syntax error");
    }

    static RedisError arguments(String command) {
        return new RedisError("ERR wrong number of arguments for '" + command + "' command");
    }

    static RedisError protocol(String what) {
        return new RedisError("ERR Protocol error: " + what);
    }

    /** @param limit a sentence that names the limit */
    static RedisError tooLarge(String limit) {
        return new RedisError(TOO_LARGE + " " + limit);
    }

    static RedisError loading() {
        return new RedisError("LOADING this node is performing its initial sync; use another node");
    }

    /** Converts an exception from a service that is shared with HTTP. */
    static RedisError of(ServiceException problem) {
        String message = problem.getMessage();
        return switch (problem.code()) {
            case UNAUTHORIZED -> new RedisError("WRONGPASS " + message.replace("Authorization: ", ""));
            case NOT_WRITABLE -> new RedisError("READONLY " + message);
            case CLOCK_REJECTED -> new RedisError("READONLY this node's clock is wrong");
            case OUTCOME_UNKNOWN -> new RedisError("TRYAGAIN the command may or may not have been applied: " + message);
            case BANNED ->
                new RedisError("BANNED a moderator has banned a user of this command; other users were added");
            case MISDIRECTED -> misdirected();
            default -> new RedisError((problem.retrySeconds() > 0 ? "TRYAGAIN " : "ERR ") + message);
        };
    }

    static RedisError of(Rejection rejection) {
        return new RedisError("TRYAGAIN " + rejection.message());
    }

    /** Returns the error for a user who belongs to another cell. */
    static RedisError misdirected() {
        return new RedisError("MISDIRECTED this user belongs to another cell; connect to a gateway");
    }
}
