package dev.likewise.node.redis;

import dev.likewise.node.budget.Rejection;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;

/** An error reply. Its first word is the code that clients act on. It has no stack trace, so that it is cheap. */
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
        return new RedisError("LOADING this node fetches what its cluster has; ask another");
    }

    /** The error for a problem of a part that HTTP uses too. */
    static RedisError of(ProblemException problem) {
        if (problem.type() == ProblemType.UNAUTHORIZED) {
            return new RedisError("WRONGPASS " + problem.getMessage().replace("Authorization: ", ""));
        }
        return new RedisError((problem.retrySeconds() > 0 ? "TRYAGAIN " : "ERR ") + problem.getMessage());
    }

    static RedisError of(Rejection rejection) {
        return new RedisError("TRYAGAIN " + rejection.message());
    }

    /** A member is a user of another cell. */
    static RedisError misdirected() {
        return new RedisError("MISDIRECTED another cell has this user; connect to a gateway");
    }
}
