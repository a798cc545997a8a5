package dev.likewise.node.redis;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.Set;

/** Encodes the replies of one connection into a buffer, in RESP2 or RESP3. Runs on the event loop. */
final class Replies {
    /** A larger buffer is flushed immediately, so that the connection detects a slow reader. */
    private static final int BUFFER_BYTES = 32 << 10;

    /** The memory of a write that is queued in the channel, in addition to its buffer. */
    private static final int WRITE_OVERHEAD_BYTES = 256;

    private static final int CRLF = '\r' << 8 | '\n';

    /** The simple string replies. */
    enum Status {
        OK("+OK"),
        PONG("+PONG"),
        QUEUED("+QUEUED"),
        RESET("+RESET"),
        SET("+set"),
        NONE("+none");

        private final String line;

        Status(String line) {
            this.line = line;
        }
    }

    private final Channel channel;
    private ByteBuf buffer;
    private int version = 2;
    private long flushedBytes;

    Replies(Channel channel) {
        this.channel = channel;
    }

    int version() {
        return version;
    }

    void setVersion(int version) {
        this.version = version;
    }

    /** Adds {@code null}, a number, a word, a {@link Status}, a {@link RedisError}, or a collection or map of those. */
    void add(Object value) {
        if (value instanceof Number number) {
            header(':', number.longValue());
        } else if (value instanceof String word) {
            header('$', word.length());
            line(word);
        } else if (value instanceof Collection<?> elements) {
            header(version == 3 && elements instanceof Set ? '~' : '*', elements.size());
            elements.forEach(this::add);
        } else if (value instanceof Map<?, ?> map) {
            header(version == 2 ? '*' : '%', version == 2 ? 2L * map.size() : map.size());
            map.forEach((key, element) -> {
                add(key);
                add(element);
            });
        } else if (value instanceof RedisError error) {
            // An error may quote client input, in which a line break would forge a second reply.
            line("-" + error.getMessage().replace('\r', ' ').replace('\n', ' '));
        } else if (value == null) {
            line(version == 2 ? "$-1" : "_");
        } else {
            line(((Status) value).line);
        }
    }

    /** Begins an array whose elements are the following replies. */
    void beginArray(int size) {
        header('*', size);
    }

    /** Adds a message for a subscriber. */
    void push(Object... elements) {
        header(version == 2 ? '*' : '>', elements.length);
        for (Object element : elements) {
            add(element);
        }
    }

    private void header(char type, long number) {
        if (number >= 0 && number <= 9) {
            buffer().writeInt((type << 24) | (('0' + (int) number) << 16) | CRLF);
        } else {
            buffer().writeByte(type);
            line(Long.toString(number));
        }
    }

    private void line(String text) {
        buffer().writeCharSequence(text, StandardCharsets.ISO_8859_1);
        buffer.writeShort(CRLF);
    }

    private ByteBuf buffer() {
        if (buffer != null && buffer.readableBytes() > BUFFER_BYTES) {
            flush();
        }
        if (buffer == null) {
            buffer = channel.alloc().ioBuffer();
        }
        return buffer;
    }

    /**
     * False while the client is not reading its replies. A closed connection has room, because it drops all replies.
     */
    boolean hasRoom() {
        return channel.isWritable() || !channel.isActive();
    }

    void flush() {
        if (buffer != null) {
            ByteBuf full = buffer;
            buffer = null;
            int bytes = full.capacity() + WRITE_OVERHEAD_BYTES;
            flushedBytes += bytes;
            channel.writeAndFlush(full).addListener(sent -> {
                flushedBytes -= bytes;
                if (!sent.isSuccess()) {
                    channel.close();
                }
            });
        }
    }

    /** Returns the memory of the flushed replies that the kernel has not accepted yet. Most of it is direct memory. */
    long bytesInMemory() {
        return flushedBytes;
    }
}
