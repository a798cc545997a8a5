package dev.likewise.node.redis;

import dev.likewise.node.api.TapRequest;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Splits a client's bytes into commands. A command is a flat array of bulk strings, or one line of words. The parser
 * allocates only for bytes that have arrived, never for a length that a client claims. It skips a command that exceeds
 * a limit, so the connection remains usable.
 */
final class CommandParser {
    /** Also the longest inline command. */
    private static final int WORD_BYTES_MAX = 16 << 10;

    private static final int DIGITS_MAX = 9;
    private static final int USUAL_WORDS = 3;
    private static final int INCOMPLETE = -1;

    /** A web page can make a browser send a request to loopback, with commands in its body. */
    private static final Pattern HTTP = Pattern.compile("(?i)^(POST\\s|Host:)| HTTP/\\d\\.\\d$");

    /** The size of the largest command. */
    enum Limit {
        /** A verb, a post and 10,000 users. */
        AUTHENTICATED(10_002, 2 << 20, ": split it"),
        /** {@code HELLO} with all its options and the longest token. */
        UNAUTHENTICATED(10, 9 << 10, " before authentication: send AUTH first");

        private final int words;
        private final int bytes;
        private final String remedy;

        Limit(int words, int bytes, String remedy) {
            this.words = words;
            this.bytes = bytes;
            this.remedy = remedy;
        }

        private RedisError exceeded(int max, String unit) {
            String code = this == AUTHENTICATED ? RedisError.TOO_LARGE : "NOAUTH";
            return new RedisError(code + " a command may have at most " + max + " " + unit + remedy);
        }
    }

    /** What the next byte belongs to. */
    private enum State {
        START,
        INLINE,
        ARRAY_LENGTH,
        WORD_START,
        WORD_LENGTH,
        WORD,
        WORD_END
    }

    private State state = State.START;
    /** The complete words of the current command; {@code null} between commands and while one is skipped. */
    private List<String> words;
    /** The start of a word or line whose end has not arrived; {@code null} without one. */
    private StringBuilder partial;

    private int wordsMissing;
    private int wordBytesMissing;
    private int commandBytes;
    private int number;
    private int digits;
    private boolean afterCarriageReturn;

    /**
     * Consumes input up to the end of the next command. A command that exceeds a limit is returned as
     * {@linkplain Command#rejected rejected} as soon as that is known, and later calls skip its remainder.
     *
     * @return {@code null} if the input ends first
     * @throws RedisError if the bytes violate the protocol; do not use the parser again then
     */
    Command next(ByteBuf input, Limit limit, TapRequest.Age age) {
        while (input.isReadable()) {
            RedisError exceeded = switch (state) {
                case START -> start(input);
                case INLINE -> inline(input, limit);
                case ARRAY_LENGTH -> arrayLength(input, limit);
                case WORD_START -> wordStart(input);
                case WORD_LENGTH -> wordLength(input, limit);
                case WORD -> word(input);
                case WORD_END -> wordEnd(input);
            };
            if (exceeded != null) {
                words = null;
                return Command.rejected("", exceeded);
            }
            if (state == State.START && words != null) {
                Command command = new Command(words, age);
                words = null;
                return command;
            }
        }
        return null;
    }

    /** Frees the words of an incomplete array and skips its remainder. Returns false if there is no such array. */
    boolean skipCommand() {
        if (words == null) {
            return false;
        }
        words = null;
        partial = null;
        return true;
    }

    /** The approximate memory of the incomplete command. */
    int bytesInMemory() {
        return (partial == null ? 0 : partial.capacity())
                + (words == null ? 0 : commandBytes + Command.WORD_OVERHEAD_BYTES * words.size());
    }

    // Each of the following steps returns the error for a limit that the command exceeds, or null.

    private RedisError start(ByteBuf input) {
        if (input.getByte(input.readerIndex()) == '*') {
            input.skipBytes(1);
            state = State.ARRAY_LENGTH;
        } else {
            state = State.INLINE;
        }
        return null;
    }

    private RedisError arrayLength(ByteBuf input, Limit limit) {
        int length = length(input, "invalid multibulk length");
        if (length == INCOMPLETE) {
            return null;
        }
        wordsMissing = length;
        commandBytes = 0;
        words = length == 0 ? null : new ArrayList<>(USUAL_WORDS);
        state = length == 0 ? State.START : State.WORD_START;
        return length > limit.words ? limit.exceeded(limit.words, "arguments") : null;
    }

    private RedisError wordStart(ByteBuf input) {
        char type = (char) input.readUnsignedByte();
        if (type != '$') {
            throw RedisError.protocol("expected '$', got '" + type + "'");
        }
        state = State.WORD_LENGTH;
        return null;
    }

    private RedisError wordLength(ByteBuf input, Limit limit) {
        int length = length(input, "invalid bulk length");
        if (length == INCOMPLETE) {
            return null;
        }
        wordBytesMissing = length;
        state = State.WORD;
        if (words == null) {
            return null;
        }
        if (length > WORD_BYTES_MAX && limit.bytes > WORD_BYTES_MAX) {
            return RedisError.tooLarge("an argument may have at most " + WORD_BYTES_MAX + " bytes");
        }
        return length > limit.bytes - commandBytes ? limit.exceeded(limit.bytes, "bytes") : null;
    }

    private RedisError word(ByteBuf input) {
        int arrived = Math.min(wordBytesMissing, input.readableBytes());
        wordBytesMissing -= arrived;
        if (words == null) {
            input.skipBytes(arrived);
        } else if (wordBytesMissing > 0) {
            keep(input, arrived);
        } else {
            String word = complete(input, arrived);
            words.add(word);
            commandBytes += word.length();
        }
        state = wordBytesMissing > 0 ? State.WORD : State.WORD_END;
        return null;
    }

    private RedisError wordEnd(ByteBuf input) {
        if (endsLine(input.readByte(), "invalid bulk length")) {
            state = --wordsMissing == 0 ? State.START : State.WORD_START;
        }
        return null;
    }

    /** Reads the digits and the line end after {@code *} or {@code $}. */
    private int length(ByteBuf input, String error) {
        while (input.isReadable()) {
            byte next = input.readByte();
            if (next >= '0' && next <= '9' && digits < DIGITS_MAX && !afterCarriageReturn) {
                number = number * 10 + next - '0';
                digits++;
            } else if (digits == 0) {
                throw RedisError.protocol(error);
            } else if (endsLine(next, error)) {
                int length = number;
                number = 0;
                digits = 0;
                return length;
            }
        }
        return INCOMPLETE;
    }

    /** Takes one of the two bytes of a line end, and returns whether it was the second. */
    private boolean endsLine(byte next, String error) {
        if (next != (afterCarriageReturn ? '\n' : '\r')) {
            throw RedisError.protocol(error);
        }
        afterCarriageReturn = !afterCarriageReturn;
        return !afterCarriageReturn;
    }

    /** Reads an inline command, as health checks send it. */
    private RedisError inline(ByteBuf input, Limit limit) {
        int beforeEnd = input.bytesBefore((byte) '\n');
        int arrived = beforeEnd < 0 ? input.readableBytes() : beforeEnd;
        int max = Math.min(WORD_BYTES_MAX, limit.bytes);
        if (arrived > max - (partial == null ? 0 : partial.length())) {
            throw RedisError.protocol("too big inline request (the limit is " + max + " bytes)");
        }
        if (beforeEnd < 0) {
            keep(input, arrived);
            return null;
        }
        String line = complete(input, arrived).strip();
        input.skipBytes(1);
        if (HTTP.matcher(line).find()) {
            throw RedisError.protocol("this port does not speak HTTP");
        }
        if (line.contains("\"") || line.contains("'")) {
            throw RedisError.protocol("quotes in an inline request are not supported");
        }
        words = line.isEmpty() ? null : List.of(line.split("\\s+"));
        state = State.START;
        return words != null && words.size() > limit.words ? limit.exceeded(limit.words, "arguments") : null;
    }

    private void keep(ByteBuf input, int length) {
        if (partial == null) {
            partial = new StringBuilder(length);
        }
        partial.append(input.readCharSequence(length, StandardCharsets.ISO_8859_1));
    }

    /** Returns what was kept, followed by the next bytes. */
    private String complete(ByteBuf input, int length) {
        String end = input.readString(length, StandardCharsets.ISO_8859_1);
        String whole = partial == null ? end : partial.append(end).toString();
        partial = null;
        return whole;
    }
}
