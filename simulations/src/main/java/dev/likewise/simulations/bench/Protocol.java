package dev.likewise.simulations.bench;

import io.netty.buffer.ByteBuf;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One kind of request as bytes. All ids have the same length, so a request is a copy of prebuilt bytes with new digits.
 * That keeps the generator much cheaper than the servers.
 *
 * @param operations the taps or reads of one request
 * @param greeting sent once on each connection, and answered once; may be empty
 * @param like the request for a like, or for a read
 */
record Protocol(String name, Wire wire, int operations, Template greeting, Template like, Template unlike) {
    static final int BATCH_TAPS = 1_000;

    // Each mark in braces has eight characters, as many as the digits that replace it.
    private static final String POST = "p{ post }";
    private static final String USER = "u{ user }";
    private static final String KEY = "k{ key  }";
    private static final Pattern MARK = Pattern.compile("\\{ (post|user|key ) }");
    private static final String AS_USER = "X-User-Id: " + USER + "\r\n";
    private static final String FEED =
            "/v1/likes?posts=" + String.join(",", Collections.nCopies(Traffic.PAGE_POSTS, POST));

    static final Protocol NO_OP = read("no-op", "/v1/ping", "");
    static final Protocol PAGE = read("page", FEED, AS_USER);
    static final Protocol FULL_PAGE = read("full-page", FEED + "&with=reactions,comments", AS_USER);
    static final Protocol HTTP = taps(
            "http", Wire.HTTP, "", like -> http(like ? "POST" : "DELETE", "/v1/posts/" + POST + "/likes", AS_USER));
    /** For traffic without unlikes. */
    static final Protocol BATCH = batch("batch", "");
    /** As {@link #BATCH}, but every second like is a heart. */
    static final Protocol REACTIONS = batch("reactions", ",\"reaction\":\"\\u2764\\ufe0f\"");
    /** A comment of 82 bytes. The node makes its id. */
    static final Protocol COMMENT = comment();

    static final Protocol SOCKET = socket();
    static final Protocol SADD = taps("sadd", Wire.RESP, "", like -> resp(like ? "SADD" : "SREM", POST, USER));
    static final Protocol SQL = sql();

    /** Bytes with marks for ids. */
    static final class Template {
        private final byte[] bytes;
        private final int[] marks;

        private Template(String text) {
            bytes = text.getBytes(StandardCharsets.ISO_8859_1);
            marks = MARK.matcher(text).results().mapToInt(MatchResult::start).toArray();
        }

        boolean isEmpty() {
            return bytes.length == 0;
        }

        /** Writes the bytes with the ids of the tap. Each post after the first draws a new tap. */
        void write(ByteBuf out, Traffic traffic, Traffic.Tap tap) {
            int start = out.writerIndex();
            out.writeBytes(bytes);
            for (int mark : marks) {
                byte kind = bytes[mark + 2];
                if (kind == 'p' && mark != marks[0]) {
                    traffic.draw(tap);
                }
                out.setLong(start + mark, digits(kind == 'p' ? tap.post : kind == 'u' ? tap.user : tap.sequence));
            }
        }
    }

    /** Writes a connection's next request. */
    void write(ByteBuf out, Traffic traffic, Traffic.Tap tap) {
        if (like.marks.length > 0) {
            traffic.draw(tap);
        }
        (tap.like ? like : unlike).write(out, traffic, tap);
    }

    /** Eight letters that no other number has. Neighbours are far apart, because sorted ids would flatter a store. */
    static long digits(int number) {
        int mixed = number * 0x9E3779B1;
        mixed = (mixed ^ (mixed >>> 15)) * 0x9E3779B1;
        long letters = 0;
        for (int shift = 28; shift >= 0; shift -= 4) {
            letters = (letters << 8) | ('a' + ((mixed >>> shift) & 15));
        }
        return letters;
    }

    static String postId(int number) {
        return "p"
                + new String(
                        ByteBuffer.allocate(Long.BYTES).putLong(digits(number)).array(), StandardCharsets.US_ASCII);
    }

    static Protocol count(String post) {
        return read("count", "/v1/posts/" + post + "/likes", "");
    }

    /** One page of a post's comments, for a user. */
    static Protocol comments(String post, String sort, int limit, Optional<String> cursor) {
        String from = cursor.map(at -> "&cursor=" + URLEncoder.encode(at, StandardCharsets.UTF_8))
                .orElse("");
        // The ranked page runs other code, so it has a name of its own, and with that its own warm-up.
        return read(
                "comments-" + sort,
                "/v1/posts/" + post + "/comments?sort=" + sort + "&limit=" + limit + from,
                "X-User-Id: reader\r\n");
    }

    /** Calls one of two scripts in Redis, by their digests. */
    static Protocol evalsha(String likeDigest, String unlikeDigest) {
        return taps(
                "evalsha", Wire.RESP, "", like -> resp("EVALSHA", like ? likeDigest : unlikeDigest, "1", POST, USER));
    }

    private static Protocol taps(String name, Wire wire, String greeting, Function<Boolean, String> request) {
        return new Protocol(
                name,
                wire,
                1,
                new Template(greeting),
                new Template(request.apply(true)),
                new Template(request.apply(false)));
    }

    private static Protocol read(String name, String path, String headers) {
        return taps(name, Wire.HTTP, "", like -> http("GET", path, headers));
    }

    private static String http(String method, String path, String headers) {
        return method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n";
    }

    private static Protocol comment() {
        String body = "{\"text\":\"What a view! I was there with " + USER + " last year, and saw only " + KEY
                + " and fog.\"}";
        String headers = AS_USER + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n";
        return taps("comment", Wire.HTTP, "", like -> http("POST", "/v1/posts/" + POST + "/comments", headers) + body);
    }

    /** @param more further members of every second line */
    private static Protocol batch(String name, String more) {
        String line = "{\"post\":\"" + POST + "\",\"user\":\"" + USER + "\",\"action\":\"like\"";
        String body = (line + "}\n" + line + more + "}\n").repeat(BATCH_TAPS / 2);
        String headers = "Content-Type: application/x-ndjson\r\nContent-Length: " + body.length() + "\r\n";
        Template request = new Template(http("POST", "/v1/likes:batch", headers) + body);
        return new Protocol(name, Wire.BATCH, BATCH_TAPS, new Template(""), request, request);
    }

    private static Protocol socket() {
        String headers = """
                Connection: Upgrade\r
                Upgrade: websocket\r
                Sec-WebSocket-Version: 13\r
                Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
                Sec-WebSocket-Protocol: likewise.v1\r
                """;
        return taps("socket", Wire.WEB_SOCKET, http("GET", "/v1/live?user=" + USER, headers), like -> {
            String json =
                    "{\"type\":\"%s\",\"post\":\"%s\",\"id\":\"%s\"}".formatted(like ? "like" : "unlike", POST, KEY);
            // One text frame. Its mask is zero, so the text stays as it is.
            return "\201" + (char) (0x80 | json.length()) + int32(0) + json;
        });
    }

    private static String resp(String... words) {
        return Arrays.stream(words)
                .map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
                .collect(Collectors.joining("", "*" + words.length + "\r\n", ""));
    }

    /** The greeting is Startup (version 3.0) and two Parse. A tap is Bind, Execute and Sync. */
    private static Protocol sql() {
        String greeting = message("", "\0\3\0\0user\0postgres\0\0")
                + message("P", "like\0" + Postgres.LIKE + "\0\0\0")
                + message("P", "unlike\0" + Postgres.UNLIKE + "\0\0\0");
        String parameters = "\0\0\0\2" + int32(POST.length()) + POST + int32(USER.length()) + USER + "\0\0";
        String execute = message("E", "\0" + int32(0)) + message("S", "");
        return taps(
                "sql",
                Wire.POSTGRES,
                greeting,
                like -> message("B", (like ? "\0like\0" : "\0unlike\0") + parameters) + execute);
    }

    private static String message(String type, String body) {
        return type + int32(Integer.BYTES + body.length()) + body;
    }

    private static String int32(int value) {
        return new String(ByteBuffer.allocate(Integer.BYTES).putInt(value).array(), StandardCharsets.ISO_8859_1);
    }
}
