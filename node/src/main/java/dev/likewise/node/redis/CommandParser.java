package dev.likewise.node.redis;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Cuts a client's bytes into commands. A command is a flat array of bulk strings, or one line of words. The parser
 * allocates only for bytes that have arrived, never for a length that a client claims. Beyond a limit it throws.
 */
final class CommandParser {
    /** Also the longest line. The longest token fits. */
    private static final int WORD_BYTES_MAX = 16 << 10;
    /** A verb, a post and 10,000 users. */
    private static final int WORDS_MAX = 10_002;

    private static final int COMMAND_BYTES_MAX = 2 << 20;
    private static final int DIGITS_MAX = 9;
    private static final int USUAL_WORDS = 3;
    private static final int INCOMPLETE = -1;
    private static final byte[] NOTHING = {};

    /** A web page can make a browser send a request to loopback, with commands in its body. */
    private static final Pattern HTTP = Pattern.compile("(?i)^(POST\\s|Host:)| HTTP/\\d\\.\\d$");

    /** Between two reads: the start of an incomplete word or line. */
    private byte[] bytes = NOTHING;

    private int at;
    private List<String> words;
    private int wordsMissing;
    private int commandBytes;

    /**
     * Gives each complete command to the consumer, and keeps the rest.
     *
     * @throws RedisError if the bytes break the protocol; do not use the parser again then
     */
    void parse(ByteBuf input, Consumer<List<String>> commands) {
        int kept = bytes.length;
        bytes = Arrays.copyOf(bytes, kept + input.readableBytes());
        input.readBytes(bytes, kept, bytes.length - kept);
        at = 0;
        int parsed = 0;
        while (at < bytes.length && nextPart()) {
            parsed = at;
            if (wordsMissing == 0 && !words.isEmpty()) {
                commands.accept(words);
                words = List.of();
            }
        }
        bytes = parsed == bytes.length ? NOTHING : Arrays.copyOfRange(bytes, parsed, bytes.length);
    }

    /** The memory of an incomplete command, about. */
    int bytesInMemory() {
        return bytes.length + (wordsMissing == 0 ? 0 : commandBytes + Command.WORD_OVERHEAD_BYTES * words.size());
    }

    /** False if the part is incomplete. */
    private boolean nextPart() {
        if (wordsMissing > 0) {
            return word();
        }
        return bytes[at] == '*' ? arrayHead() : line();
    }

    private boolean arrayHead() {
        int length = length(WORDS_MAX, "invalid multibulk length");
        if (length == INCOMPLETE) {
            return false;
        }
        words = new ArrayList<>(USUAL_WORDS);
        wordsMissing = length;
        commandBytes = 0;
        return true;
    }

    private boolean word() {
        if (bytes[at] != '$') {
            throw RedisError.protocol("expected '$', got '" + (char) (bytes[at] & 0xff) + "'");
        }
        int length = length(Math.min(WORD_BYTES_MAX, COMMAND_BYTES_MAX - commandBytes), "invalid bulk length");
        if (length == INCOMPLETE || bytes.length - at < length + 2) {
            return false;
        }
        if (!isLineEnd(at + length)) {
            throw RedisError.protocol("invalid bulk length");
        }
        words.add(new String(bytes, at, length, StandardCharsets.ISO_8859_1));
        at += length + 2;
        commandBytes += length;
        wordsMissing--;
        return true;
    }

    /** Reads a line like {@code $12}. */
    private int length(int max, String error) {
        int first = ++at;
        int length = 0;
        while (at < bytes.length && at - first < DIGITS_MAX && bytes[at] >= '0' && bytes[at] <= '9') {
            length = length * 10 + bytes[at++] - '0';
        }
        if (bytes.length - at < 2) {
            return INCOMPLETE;
        }
        if (at == first || length > max || !isLineEnd(at)) {
            throw RedisError.protocol(error);
        }
        at += 2;
        return length;
    }

    private boolean isLineEnd(int index) {
        return bytes[index] == '\r' && bytes[index + 1] == '\n';
    }

    /** Reads an inline command, as health checks send it. */
    private boolean line() {
        int end = at;
        while (end < bytes.length && bytes[end] != '\n') {
            end++;
        }
        if (end - at > WORD_BYTES_MAX) {
            throw RedisError.protocol("too big inline request");
        }
        if (end == bytes.length) {
            return false;
        }
        String line = new String(bytes, at, end - at, StandardCharsets.ISO_8859_1).strip();
        if (HTTP.matcher(line).find()) {
            throw RedisError.protocol("this port does not speak HTTP");
        }
        if (line.contains("\"") || line.contains("'")) {
            throw RedisError.protocol("quotes in an inline request are not supported");
        }
        words = line.isEmpty() ? List.of() : List.of(line.split("\\s+"));
        at = end + 1;
        return true;
    }
}
