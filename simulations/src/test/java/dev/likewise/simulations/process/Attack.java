package dev.likewise.simulations.process;

import static dev.likewise.simulations.process.Attacker.ascii;
import static dev.likewise.simulations.process.Attacker.frame;
import static dev.likewise.simulations.process.Attacker.prefaceWithZeroWindow;
import static dev.likewise.simulations.process.Attacker.repeat;
import static dev.likewise.simulations.process.Attacker.streams;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;

/** The attacks of {@link AbuseTest}. Each needs no more than a visitor's token. */
enum Attack {
    COMPRESSED_BODIES_WITH_A_FORGED_TOKEN,
    COMPRESSED_BODIES,
    UNREAD_COMPRESSED_LOOKUPS,
    LONG_MEMBER_NAMES,
    COLLIDING_IDS,
    SUBSCRIPTION_CHURN,
    UNREAD_FEED_PAGES,
    UNREAD_COMMENT_PAGES,
    UNREAD_PIPELINE,
    IDLE_CONNECTIONS,
    EVENT_STREAMS,
    UNFINISHED_BODIES,
    UNFINISHED_HEADS,
    UNFINISHED_SOCKET_MESSAGES,
    UNFINISHED_REDIS_COMMANDS,
    VIEWS_OF_INVENTED_POSTS,
    LIKES_OF_INVENTED_POSTS,
    FORGED_TOKENS,
    CONTROL_FRAMES,
    REJECTED_REQUESTS;

    /** The posts {@code large-0} and so on have comments of the largest size. */
    static final int LARGE_POSTS = 50;

    private static final String NDJSON = "application/x-ndjson";
    private static final String HANDSHAKE = head(
            "GET /v1/live",
            "Sec-WebSocket-Protocol: likewise.v1, likewise.anonymous",
            "Connection: Upgrade",
            "Upgrade: websocket",
            "Sec-WebSocket-Version: 13",
            "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==");

    /** Runs one round, and leaves its connections open. */
    void run(Attacker attacker) {
        String authorization = "Authorization: " + attacker.bearer();
        String unique = UUID.randomUUID().toString();
        switch (this) {
            case COMPRESSED_BODIES_WITH_A_FORGED_TOKEN ->
                attacker.send(1, prefaceWithZeroWindow(), bombs("Bearer " + unique));
            case COMPRESSED_BODIES -> attacker.send(1, prefaceWithZeroWindow(), bombs(attacker.bearer()));
            case UNREAD_COMPRESSED_LOOKUPS ->
                attacker.send(4, prefaceWithZeroWindow(), lookups(128, "{\"posts\":[\"p\"]}" + " ".repeat(130_000)));
            case LONG_MEMBER_NAMES -> {
                for (int i = 0; i < 50; i++) {
                    String names = join(3, ",", name -> "\"" + UUID.randomUUID() + "n".repeat(43_000) + "\":1");
                    attacker.send(1, prefaceWithZeroWindow(), lookups(1, "{" + names + "}"));
                }
            }
            case COLLIDING_IDS -> {
                for (int i = 0; i < 20; i++) {
                    attacker.send(1, prefaceWithZeroWindow(), lookups(1, "{\"posts\":" + collidingIds() + "}"));
                }
            }
            case SUBSCRIPTION_CHURN ->
                attacker.send(
                        1,
                        ascii(HANDSHAKE
                                + join(100, "", i -> {
                                    String posts = "\"posts\":["
                                            + join(200, ",", post -> "\"" + unique + i + "-" + post + "\"") + "]}";
                                    return textFrame("{\"type\":\"subscribe\"," + posts)
                                            + textFrame("{\"type\":\"unsubscribe\"," + posts);
                                })));
            case UNREAD_FEED_PAGES -> {
                String feed = "/v1/likes?with=comments&posts=" + join(LARGE_POSTS, ",", i -> "large-" + i);
                attacker.send(3, prefaceWithZeroWindow(), streams(128, "GET", feed, null));
            }
            case UNREAD_COMMENT_PAGES ->
                attacker.send(
                        3, prefaceWithZeroWindow(), streams(128, "GET", "/v1/posts/large-0/comments?limit=50", null));
            case UNREAD_PIPELINE -> attacker.send(30, repeat(ascii(head("GET /openapi.yaml")), 200));
            case IDLE_CONNECTIONS -> attacker.send(2_000);
            case EVENT_STREAMS -> {
                String stream = "/v1/likes/stream?posts=" + join(200, ",", i -> "watched-" + i);
                attacker.send(2, prefaceWithZeroWindow(), streams(128, "GET", stream, null));
            }
            case UNFINISHED_BODIES ->
                attacker.send(
                        128,
                        ascii(head(
                                "POST /v1/likes:lookup", "Content-Type: application/json", "Content-Length: 131072")),
                        new byte[131_000]);
            case UNFINISHED_HEADS -> attacker.send(200, ascii("GET / HTTP/1.1\r\n" + "a:\r\n".repeat(4_000)));
            case UNFINISHED_SOCKET_MESSAGES ->
                attacker.send(
                        100,
                        ascii(HANDSHAKE),
                        // Masked fragments of one byte, none of them final.
                        new byte[] {1, (byte) 0x81, 0, 0, 0, 0, 'a'},
                        repeat(new byte[] {0, (byte) 0x81, 0, 0, 0, 0, 'a'}, 1_000));
            case UNFINISHED_REDIS_COMMANDS ->
                attacker.sendToRedis(
                        100, ascii("*9000\r\n$4\r\nSADD\r\n" + ("$100\r\n" + "x".repeat(100) + "\r\n").repeat(2_000)));
            case VIEWS_OF_INVENTED_POSTS ->
                attacker.send(1, ascii(join(20, "", batch -> {
                    String views = join(200, "\n", i -> "{\"post\":\"" + unique.repeat(6) + batch + "-" + i + "\"}");
                    return head(
                                    "POST /v1/views",
                                    authorization,
                                    "Content-Type: " + NDJSON,
                                    "Content-Length: " + views.length())
                            + views;
                })));
            case LIKES_OF_INVENTED_POSTS ->
                attacker.send(
                        1, ascii(join(200, "", i -> head("POST /v1/posts/" + unique + i + "/likes", authorization))));
            case FORGED_TOKENS ->
                attacker.send(1, ascii(join(400, "", i -> head("GET /v1/me/likes", authorization + unique + i))));
            case CONTROL_FRAMES ->
                // A ping that is marked as a reply provokes no reply, so no limit on queued replies applies.
                attacker.send(2, prefaceWithZeroWindow(), repeat(frame(Attacker.PING, 1, 0, new byte[8]), 500_000));
            case REJECTED_REQUESTS -> attacker.send(20, repeat(ascii(head("GET /nothing")), 2_000));
        }
    }

    private static String head(String request, String... headers) {
        return request + " HTTP/1.1\r\nHost: localhost\r\n" + join(headers.length, "", i -> headers[i] + "\r\n")
                + "\r\n";
    }

    private static String join(int count, String separator, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(separator));
    }

    /** A WebSocket frame of 126 to 65,535 bytes, with a mask of zeros. */
    private static String textFrame(String text) {
        return "\u0081\u00fe" + (char) (text.length() >> 8) + (char) (text.length() & 0xff) + "\0".repeat(4) + text;
    }

    /** A JSON array of 200 ids. All ids that this method ever returns have the same {@link String#hashCode}. */
    private static String collidingIds() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return "[" + join(200, ",", id -> "\"" + join(24, "", i -> random.nextBoolean() ? "Aa" : "BB") + "\"") + "]";
    }

    private static byte[] gzip(byte[] plain) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(plain);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return compressed.toByteArray();
    }

    private static byte[] lookups(int count, String json) {
        return streams(
                count,
                "POST",
                "/v1/likes:lookup",
                gzip(ascii(json)),
                "content-type",
                "application/json",
                "content-encoding",
                "gzip");
    }

    /** 128 bodies of 8 KB, each of which decompresses to 8 MiB. */
    private static byte[] bombs(String authorization) {
        return streams(
                128,
                "POST",
                "/v1/views",
                gzip(new byte[8 << 20]),
                "authorization",
                authorization,
                "content-type",
                NDJSON,
                "content-encoding",
                "gzip");
    }
}
