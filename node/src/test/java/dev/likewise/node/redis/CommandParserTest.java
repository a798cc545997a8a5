package dev.likewise.node.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CommandParserTest {
    private static List<List<String>> parse(String text, int piece) {
        byte[] bytes = text.replace("|", "\r\n").getBytes(StandardCharsets.ISO_8859_1);
        CommandParser parser = new CommandParser();
        List<List<String>> commands = new ArrayList<>();
        for (int at = 0; at < bytes.length; at += piece) {
            parser.parse(Unpooled.wrappedBuffer(bytes, at, Math.min(piece, bytes.length - at)), commands::add);
        }
        return commands;
    }

    @Test
    void bytesMayArriveInAnyPieces() {
        String text = "*3|$4|ECHO|$0||$10|1234|5678||*0|PING  a\n*1|$1|x|*2|$1|y|";
        for (int piece = 1; piece < 2 * text.length(); piece++) {
            assertThat(parse(text, piece))
                    .containsExactly(List.of("ECHO", "", "1234\r\n5678"), List.of("PING", "a"), List.of("x"));
        }
    }

    @Test
    void everyLengthHasALimit() {
        String longest = "$16384|" + "x".repeat(16_384) + "|";
        assertThat(parse("*128|" + longest.repeat(128) + "*10002|" + "$1|x|".repeat(10_002), 4_096))
                .hasSize(2);
        for (String text : List.of(
                "*10003|",
                "*1|$16385|",
                "*129|" + longest.repeat(129),
                "x".repeat(16_385),
                "*" + "0".repeat(20),
                "*1|$1|xy|")) {
            assertThatThrownBy(() -> parse(text, 4_096)).hasMessageStartingWith("ERR Protocol error");
        }
    }

    @Test
    void aBrowsersRequestIsNoCommand() {
        for (String text : List.of("POST /|", "host: x|", "SADD /post HTTP/1.1|")) {
            assertThatThrownBy(() -> parse(text, 100)).hasMessageContaining("does not speak HTTP");
        }
    }

    @Test
    void randomBytesHaveOneResultInAnyPieces() {
        List<String> parts = List.of("*1|", "*2|", "$1|a|", "$0||", "*", "$", "1", "-", "|", "\r", "\n", " ", "a");
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 5_000; i++) {
            String text = random.ints(8, 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining());
            assertThat(result(text, 1)).as(text).isEqualTo(result(text, 100));
        }
    }

    private static Object result(String text, int piece) {
        try {
            return parse(text, piece);
        } catch (RedisError e) {
            return e.getMessage();
        }
    }
}
