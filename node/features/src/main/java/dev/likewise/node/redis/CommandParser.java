package dev.likewise.node.redis;

import dev.likewise.node.api.TapRequest;
import dev.likewise.node.config.Limits;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Splits a client's bytes into commands. A command is either a flat array of bulk strings or an inline command on one
 * line. The parser allocates memory only for bytes that have arrived, never for a length that the client declares. It
 * skips a command that exceeds a limit, so that the connection remains usable.
 */
final class CommandParser {
    /** The maximum length of a word, and also of an inline command. The longest token is a word. */
    private static final int WORD_BYTES_MAX = Limits.TOKEN_BYTES_MAX;

    private static final int DIGITS_MAX = 9;
    private static final int TYPICAL_WORD_COUNT = 3;
    private static final int INCOMPLETE = -1;

    /** Detects cross-protocol attacks, in which a web page makes a browser send commands in an HTTP request body. */
    private static final Pattern HTTP = Pattern.compile("(?i)^(POST\\s|Host:)| HTTP/\\d\\.\\d$");

    /** The maximum size of a command. */
    enum Limit {
        /** Enough for a verb, a post and 10,000 users. */
        AUTHENTICATED(10_002, 2 << 20, ": split it"),
        /** Enough for {@code HELLO} with all its options and the longest token. */
        UNAUTHENTICATED(10, WORD_BYTES_MAX + (1 << 10), " before authentication: send AUTH first");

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

    /** The part of a command to which the next byte belongs. */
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
    /** The complete words of the current command; {@code null} between commands and while skipping one. */
    private List<String> words;
    /** The beginning of an incomplete word or line, or {@code null} if there is none. */
    private StringBuilder partial;

    private int wordsRemaining;
    private int wordBytesRemaining;
    private int commandBytes;
    private int number;
    private int digits;
    private boolean afterCarriageReturn;

    /**
     * Consumes input up to the end of the next command. A command that exceeds a limit is returned as
     * {@linkplain Command#rejected rejected} as soon as that is known, and later calls skip its remainder.
     *
     * @param input backed by an array
     * @return {@code null} if the input ends first
     * @throws RedisError if the bytes violate the protocol, after which the parser must not be used again
     */
    Command next(ByteBuffer input, Limit limit, TapRequest.Age age) {
        while (input.hasRemaining()) {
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

    /** Returns the approximate memory used by the incomplete command. */
    int bytesInMemory() {
        return (partial == null ? 0 : partial.capacity())
                + (words == null ? 0 : commandBytes + Command.WORD_OVERHEAD_BYTES * words.size());
    }

    // Like the other state handlers below, returns an error if the command exceeds a limit, and otherwise null.

    private RedisError start(ByteBuffer input) {
        if (input.get(input.position()) == '*') {
            input.get();
            state = State.ARRAY_LENGTH;
        } else {
            state = State.INLINE;
        }
        return null;
    }

    private RedisError arrayLength(ByteBuffer input, Limit limit) {
        int length = length(input, "invalid multibulk length");
        if (length == INCOMPLETE) {
            return null;
        }
        wordsRemaining = length;
        commandBytes = 0;
        words = length == 0 ? null : new ArrayList<>(TYPICAL_WORD_COUNT);
        state = length == 0 ? State.START : State.WORD_START;
        return length > limit.words ? limit.exceeded(limit.words, "arguments") : null;
    }

    private RedisError wordStart(ByteBuffer input) {
        char type = (char) Byte.toUnsignedInt(input.get());
        if (type != '$') {
            throw RedisError.protocol("expected '$', got '" + type + "'");
        }
        state = State.WORD_LENGTH;
        return null;
    }

    private RedisError wordLength(ByteBuffer input, Limit limit) {
        int length = length(input, "invalid bulk length");
        if (length == INCOMPLETE) {
            return null;
        }
        wordBytesRemaining = length;
        state = State.WORD;
        if (words == null) {
            return null;
        }
        if (length > WORD_BYTES_MAX) {
            return RedisError.tooLarge("an argument may have at most " + WORD_BYTES_MAX + " bytes");
        }
        return length > limit.bytes - commandBytes ? limit.exceeded(limit.bytes, "bytes") : null;
    }

    private RedisError word(ByteBuffer input) {
        int arrived = Math.min(wordBytesRemaining, input.remaining());
        wordBytesRemaining -= arrived;
        if (words == null) {
            input.position(input.position() + arrived);
        } else if (wordBytesRemaining > 0) {
            bufferPartial(input, arrived);
        } else {
            String word = complete(input, arrived);
            words.add(word);
            commandBytes += word.length();
        }
        state = wordBytesRemaining > 0 ? State.WORD : State.WORD_END;
        return null;
    }

    private RedisError wordEnd(ByteBuffer input) {
        if (endsLine(input.get(), "invalid bulk length")) {
            state = --wordsRemaining == 0 ? State.START : State.WORD_START;
        }
        return null;
    }

    /** Reads the digits and the CRLF after {@code *} or {@code $}. */
    private int length(ByteBuffer input, String error) {
        while (input.hasRemaining()) {
            byte next = input.get();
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

    /** Consumes one byte of a CRLF, and returns whether it was the LF. */
    private boolean endsLine(byte next, String error) {
        if (next != (afterCarriageReturn ? '\n' : '\r')) {
            throw RedisError.protocol(error);
        }
        afterCarriageReturn = !afterCarriageReturn;
        return !afterCarriageReturn;
    }

    /** Reads an inline command, which is the form that health checks use. */
    private RedisError inline(ByteBuffer input, Limit limit) {
        int arrived = 0;
        while (arrived < input.remaining() && input.get(input.position() + arrived) != '\n') {
            arrived++;
        }
        if (arrived > WORD_BYTES_MAX - (partial == null ? 0 : partial.length())) {
            throw RedisError.protocol("too big inline request (the limit is " + WORD_BYTES_MAX + " bytes)");
        }
        if (arrived == input.remaining()) {
            bufferPartial(input, arrived);
            return null;
        }
        String line = complete(input, arrived).strip();
        input.get();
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

    private void bufferPartial(ByteBuffer input, int length) {
        if (partial == null) {
            partial = new StringBuilder(length);
        }
        partial.append(read(input, length));
    }

    /** Returns the buffered part of a word or line, followed by the next bytes of the input. */
    private String complete(ByteBuffer input, int length) {
        String end = read(input, length);
        String whole = partial == null ? end : partial.append(end).toString();
        partial = null;
        return whole;
    }

    private static String read(ByteBuffer input, int length) {
        int from = input.arrayOffset() + input.position();
        input.position(input.position() + length);
        return new String(input.array(), from, length, StandardCharsets.ISO_8859_1);
    }
}
