package dev.likewise.node.redis;

import dev.likewise.node.api.TapRequest;
import dev.likewise.node.redis.Command.Verb;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The commands between {@code MULTI} and {@code EXEC}. Nothing runs before {@code EXEC}, and nothing runs at all if a
 * command was rejected. The commands then run like a pipeline, without isolation from other clients. Runs on the event
 * loop.
 */
final class Transaction {
    /** The memory limit for the queued commands. A larger transaction is discarded. */
    private static final int BYTES_MAX = 8 << 20;
    /** The memory of a queued command in addition to its words. */
    private static final int COMMAND_OVERHEAD_BYTES = 96;

    private Queue<Command> queued = new ArrayDeque<>();
    private long bytes;
    /** The reply to {@code EXEC}; {@code null} while the transaction can run. */
    private RedisError abort;

    private TapRequest.Age executedAt;

    /**
     * @throws RedisError if the command cannot run, in which case the caller must call {@link #abort()}
     */
    void add(Command command, RedisWrites writes) {
        Verb verb = command.verb();
        if (verb.kind == Command.Kind.SUBSCRIPTION || verb == Verb.HELLO || verb == Verb.AUTH) {
            throw new RedisError("ERR Command not allowed inside a transaction");
        }
        if (command.isWrite()) {
            // Validates the write now, before any command of the transaction has run.
            writes.checkedKeys(command);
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

    /** Like {@link #abort()}, but names the cause, because some client libraries report only the {@code EXEC} reply. */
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

    /** Returns the next command. It has the age of {@code EXEC}, because the client only committed to it then. */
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
