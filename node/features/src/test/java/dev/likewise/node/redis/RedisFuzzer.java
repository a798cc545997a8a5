package dev.likewise.node.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.redis.CommandParser.Limit;
import dev.likewise.testkit.Allocations;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/**
 * The input is what a Redis client sends. The result must not depend on how TCP splits it, commands must survive a round
 * trip, rejecting them must preserve their number, and different arguments must never become the same id.
 */
public final class RedisFuzzer {
    /** @param replies for each command its words, or the error that rejects it */
    private record Parsed(List<Object> replies, List<List<String>> commands, String protocolError) {}

    private RedisFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        Allocations.requireProportionalTo(input, () -> parse(input, input.length, Limit.AUTHENTICATED, false));
        // This limit is small enough for short inputs to exceed it.
        Limit limit = Limit.UNAUTHENTICATED;
        Parsed whole = parse(input, input.length, limit, false);
        assertThat(parse(input, 1, limit, false)).isEqualTo(whole);

        // An incomplete command at the end may be rejected early.
        int count = whole.replies().size();
        assertThat(parse(input, 7, limit, true).replies().size()).isBetween(count, count + 1);

        byte[] encoded = encode(whole.commands());
        assertThat(parse(encoded, encoded.length, limit, false).commands()).isEqualTo(whole.commands());
        whole.commands().forEach(RedisFuzzer::checkArguments);
    }

    private static Parsed parse(byte[] input, int piece, Limit limit, boolean reject) {
        CommandQueue queue = new CommandQueue();
        List<Object> replies = new ArrayList<>();
        List<List<String>> commands = new ArrayList<>();
        for (int at = 0; at < input.length; at += piece) {
            queue.add(Unpooled.wrappedBuffer(input, at, Math.min(piece, input.length - at)), null, limit);
            if (reject) {
                queue.rejectAll(new RedisError("TRYAGAIN full"), limit);
            }
            for (Command next = queue.peek(limit); next != null; next = queue.peek(limit)) {
                queue.remove();
                if (next.rejection() == null) {
                    commands.add(next.wordsFrom(0));
                    replies.add(next.wordsFrom(0));
                } else {
                    replies.add(next.rejection().getMessage());
                }
            }
        }
        RedisError error = queue.protocolError();
        return new Parsed(replies, commands, error == null ? "" : error.getMessage());
    }

    private static byte[] encode(List<List<String>> commands) {
        StringBuilder text = new StringBuilder();
        for (List<String> words : commands) {
            text.append('*').append(words.size()).append("\r\n");
            words.forEach(word -> text.append("$" + word.length() + "\r\n" + word + "\r\n"));
        }
        return text.toString().getBytes(ISO_8859_1);
    }

    private static void checkArguments(List<String> words) {
        for (String word : words) {
            try {
                String id = Command.postId(word);
                assertThat(Command.wordOf(id)).isEqualTo(word);
                Glob pattern = new Glob(word);
                // A pattern that matches a word also matches it after a leading wildcard.
                if (pattern.matches(words.get(0))) {
                    assertThat(new Glob("*" + word).matches("x" + words.get(0))).isTrue();
                }
            } catch (RedisError notAnId) {
                assertThat(notAnId.getMessage()).startsWith("ERR post");
            }
        }
    }
}
