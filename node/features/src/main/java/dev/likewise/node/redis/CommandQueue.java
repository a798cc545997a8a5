package dev.likewise.node.redis;

import dev.likewise.node.api.TapRequest;
import dev.likewise.node.redis.Command.Verb;
import dev.likewise.node.redis.CommandParser.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.util.LinkedList;
import java.util.Queue;

/**
 * The commands that a client has sent but that have not started yet. They are queued as bytes and parsed one at a time,
 * because a parsed command can use 50 times as much memory. Runs on the event loop.
 *
 * <p>When the memory budget is exhausted, {@link #rejectAll} discards the commands and keeps only their count. Each
 * still gets its own error, because client libraries match replies to commands by position, and report a closed
 * connection without the error that preceded it.
 */
final class CommandQueue {
    /** The memory of a {@link Read} in addition to its bytes. */
    private static final int READ_OVERHEAD_BYTES = 192;
    /** Smaller commands are parsed even while they are rejected, to find {@code MULTI} and {@code EXEC}. */
    private static final int SKIPPED_ABOVE_BYTES = 1 << 10;

    /** The bytes of one socket read. Unlike Netty's buffers, they need no release and no check per byte. */
    private record Read(ByteBuffer bytes, TapRequest.Age age) {}

    @SuppressWarnings("JdkObsolete") // An ArrayDeque would keep its peak capacity for the life of the connection.
    private final Queue<Read> unparsed = new LinkedList<>();

    private CommandParser parser = new CommandParser();
    private long unparsedBytes;
    private Command head;
    private RedisError protocolError;

    /** The number of rejected commands that precede {@link #head}. */
    private long rejected;

    private RedisError rejection;
    /** The last {@code MULTI}, {@code EXEC} or {@code DISCARD} among the rejected commands; empty if there is none. */
    private String rejectedBoundary = "";

    /**
     * Copies the bytes of one read. While rejected commands are queued, new ones are rejected too, so that the rejected
     * commands form one contiguous run.
     */
    void add(ByteBuf bytes, TapRequest.Age age, Limit limit) {
        if (protocolError == null) {
            unparsedBytes += bytes.readableBytes() + READ_OVERHEAD_BYTES;
            unparsed.add(new Read(ByteBuffer.wrap(ByteBufUtil.getBytes(bytes)), age));
            if (rejected > 0) {
                rejectAll(rejection, limit);
            }
        }
    }

    /** Returns the next command, or {@code null} if none has arrived completely. */
    Command peek(Limit limit) {
        if (rejected > 0) {
            // The last rejected command leaves the connection in the transaction state that the client expects.
            return Command.rejected(rejected == 1 ? rejectedBoundary : "", rejection);
        }
        return parse(limit);
    }

    /** Removes the command that {@link #peek} has returned. */
    void remove() {
        if (rejected == 0) {
            head = null;
        } else if (--rejected == 0) {
            rejectedBoundary = "";
        }
    }

    private Command parse(Limit limit) {
        try {
            while (head == null && !unparsed.isEmpty()) {
                Read read = unparsed.element();
                head = parser.next(read.bytes(), limit, read.age());
                if (!read.bytes().hasRemaining()) {
                    unparsedBytes -= unparsed.remove().bytes().capacity() + READ_OVERHEAD_BYTES;
                }
            }
        } catch (RedisError e) {
            protocolError = e;
            discardBytes();
        }
        return head;
    }

    /** Frees all queued commands. {@link #peek} then returns a rejected command in place of each. */
    void rejectAll(RedisError error, Limit limit) {
        rejection = error;
        while (parse(limit) != null) {
            if (head.is(Verb.MULTI) || head.is(Verb.EXEC) || head.is(Verb.DISCARD)) {
                rejectedBoundary = head.word(0);
            }
            rejected++;
            head = null;
        }
        if (parser.bytesInMemory() > SKIPPED_ABOVE_BYTES && parser.skipCommand()) {
            rejected++;
        }
    }

    /** Discards all commands without replying to them. */
    void clear() {
        discardBytes();
        head = null;
        rejected = 0;
        protocolError = null;
    }

    private void discardBytes() {
        unparsed.clear();
        unparsedBytes = 0;
        parser = new CommandParser();
    }

    /** Returns the protocol violation that follows the last queued command, or {@code null} if there is none. */
    RedisError protocolError() {
        return protocolError;
    }

    boolean isEmpty() {
        return rejected == 0 && head == null && unparsed.isEmpty();
    }

    /** Returns the memory used by the bytes that have not been parsed. */
    long unparsedBytes() {
        return unparsedBytes;
    }

    /** Returns the approximate memory used by all commands, including an incomplete one. */
    long bytesInMemory() {
        return unparsedBytes + parser.bytesInMemory() + (head == null ? 0 : head.bytesInMemory());
    }
}
