package dev.likewise.node.redis;

import dev.likewise.node.api.TapRequest;
import dev.likewise.node.redis.Command.Verb;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * {@code MULTI} to {@code EXEC}. Nothing runs before {@code EXEC}, and nothing runs if one command was rejected. Then
 * the commands run like a pipeline: other clients are not kept out. Runs on the event loop.
 */
final class Transaction {
    /** Memory for the queued commands. A larger transaction is discarded. */
    private static final int BYTES_MAX = 8 << 20;
    /** The memory of a queued command apart from its words. */
    private static final int COMMAND_OVERHEAD_BYTES = 96;

    private Queue<Command> queued = new ArrayDeque<>();
    private long bytes;
    /** The reply to {@code EXEC}; {@code null} while the transaction can run. */
    private RedisError abort;

    private TapRequest.Age executedAt;

    /** @throws RedisError if the command cannot run; call {@link #abort()} then */
    void add(Command command) {
        Verb verb = command.verb();
        if (verb.kind == Command.Kind.SUBSCRIPTION || verb == Verb.HELLO || verb == Verb.AUTH) {
            throw new RedisError("ERR Command not allowed inside a transaction");
        }
        if (command.isWrite()) {
            // Checks the ids now, while no other command has run.
            command.likes();
        }
        if (abort != null) {
            return;
        }
        queued.add(command);
        bytes += command.bytesInMemory() + COMMAND_OVERHEAD_BYTES;
        if (bytes > BYTES_MAX) {
            RedisError error = RedisError.tooLarge("a transaction may take at most " + BYTES_MAX
                    + " bytes of memory: split it, or send a pipeline without MULTI");
            abort(error);
            throw error;
        }
    }

    /** Frees the commands, and makes {@code EXEC} fail. */
    void abort() {
        abortWith("previous errors.");
    }

    /** As {@link #abort()}, for a limit. Some client libraries report only the reply to {@code EXEC}, so it names it. */
    void abort(RedisError cause) {
        abortWith(cause.getMessage());
    }

    private void abortWith(String cause) {
        if (abort == null) {
            abort = new RedisError("EXECABORT Transaction discarded because of " + cause);
            queued = new ArrayDeque<>(0);
            bytes = 0;
        }
    }

    /**
     * Starts the execution.
     *
     * @return the number of commands
     * @throws RedisError if the transaction was aborted
     */
    int execute(Command exec) {
        if (abort != null) {
            throw abort;
        }
        executedAt = exec.age();
        return queued.size();
    }

    /** The next command to execute. It is as old as {@code EXEC}, because the client has decided only then. */
    Command peek() {
        return new Command(queued.element().wordsFrom(0), executedAt);
    }

    /** Removes the command that {@link #peek} has returned, and returns whether others remain. */
    boolean remove() {
        bytes -= queued.remove().bytesInMemory() + COMMAND_OVERHEAD_BYTES;
        return !queued.isEmpty();
    }

    long bytesInMemory() {
        return bytes;
    }
}
