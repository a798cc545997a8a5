package dev.likewise.node.redis;

import dev.likewise.node.redis.Command.Verb;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code MULTI} to {@code EXEC}. Nothing runs before {@code EXEC}, and nothing runs if one command was refused. Then
 * the commands run like a pipeline: other clients are not kept out. Runs on the event loop.
 */
final class Transaction {
    /** Memory for the queued commands. A larger transaction is discarded. */
    private static final int BYTES_MAX = 8 << 20;

    private final List<Command> queued = new ArrayList<>();
    private long bytes;
    private boolean spoiled;

    /** @throws RedisError if the command cannot run; call {@link #spoil} then */
    void add(Command command) {
        Verb verb = command.verb();
        if (verb.kind == Command.Kind.SUBSCRIPTION || verb == Verb.HELLO || verb == Verb.AUTH) {
            throw new RedisError("ERR Command not allowed inside a transaction");
        }
        if (command.isWrite()) {
            // Checks the ids now, while no other command has run.
            command.likes();
        }
        bytes += command.bytesInMemory();
        if (bytes > BYTES_MAX) {
            throw new RedisError("ERR the transaction is too large: send it in parts, or as a pipeline");
        }
        queued.add(command);
    }

    long bytesInMemory() {
        return Math.min(bytes, BYTES_MAX);
    }

    void spoil() {
        spoiled = true;
    }

    /** The commands to run. They are as old as {@code EXEC}, because the client has decided only then. */
    List<Command> commands(Command exec) {
        if (spoiled) {
            throw new RedisError("EXECABORT Transaction discarded because of previous errors.");
        }
        return queued.stream()
                .map(command -> new Command(command.wordsFrom(0), exec.age()))
                .toList();
    }
}
