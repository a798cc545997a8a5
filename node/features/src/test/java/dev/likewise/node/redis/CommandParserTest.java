package dev.likewise.node.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.redis.CommandParser.Limit;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CommandParserTest {
    /** The words of each command, or the error of a rejected one. */
    private static List<List<String>> parse(String text, int piece) {
        byte[] bytes = text.replace("|", "\r\n").getBytes(StandardCharsets.ISO_8859_1);
        CommandParser parser = new CommandParser();
        List<List<String>> commands = new ArrayList<>();
        for (int at = 0; at < bytes.length; at += piece) {
            ByteBuffer input = ByteBuffer.wrap(bytes, at, Math.min(piece, bytes.length - at));
            while (input.hasRemaining()) {
                Command command = parser.next(input, Limit.AUTHENTICATED, null);
                if (command != null) {
                    RedisError error = command.rejection();
                    commands.add(error == null ? command.wordsFrom(0) : List.of(error.getMessage()));
                }
            }
        }
        return commands;
    }

    @Test
    void parsesInputSplitAtAnyByte() {
        String text = "*3|$4|ECHO|$0||$10|1234|5678||*0|PING  a\n*1|$1|x|*2|$1|y|";
        for (int piece = 1; piece < 2 * text.length(); piece++) {
            assertThat(parse(text, piece))
                    .containsExactly(List.of("ECHO", "", "1234\r\n5678"), List.of("PING", "a"), List.of("x"));
        }
    }

    @Test
    void commandBeyondALimitIsSkippedWithAnErrorThatNamesIt() {
        String large = "$16384|" + "x".repeat(16_384) + "|";
        assertThat(parse("*128|" + large.repeat(128) + "*10002|" + "$1|x|".repeat(10_002), 4_096))
                .extracting(List::size)
                .containsExactly(128, 10_002);
        Map.of(
                        "*10003|" + "$1|x|".repeat(10_003),
                        "TOOLARGE a command may have at most 10002 arguments: split it",
                        "*2|$24577|" + "x".repeat(24_577) + "|$1|y|",
                        "TOOLARGE an argument may have at most 24576 bytes",
                        "*130|" + large.repeat(130),
                        "TOOLARGE a command may have at most 2097152 bytes: split it")
                .forEach((text, error) ->
                        assertThat(parse(text + "PING|", 4_096)).containsExactly(List.of(error), List.of("PING")));
    }

    @Test
    void malformedInputIsAProtocolError() {
        for (String text : List.of("*" + "0".repeat(20), "*1|$1|xy|", "*|", "*1\r1|")) {
            assertThatThrownBy(() -> parse(text, 4_096)).hasMessageStartingWith("ERR Protocol error");
        }
        assertThatThrownBy(() -> parse("x".repeat(24_577), 4_096))
                .hasMessage("ERR Protocol error: too big inline request (the limit is 24576 bytes)");
    }

    @Test
    void httpRequestIsRejected() {
        for (String text : List.of("POST /|", "host: x|", "SADD /post HTTP/1.1|")) {
            assertThatThrownBy(() -> parse(text, 100)).hasMessageContaining("does not speak HTTP");
        }
    }
}
