package dev.likewise.simulations.bench;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.NetUtil;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The encoding of one kind of request. All ids have the same length, so a request is a copy of prebuilt bytes with new
 * digits, which keeps the generator much cheaper than the servers.
 *
 * @param operations the number of taps or reads in one request
 * @param handshake a handshake that is sent once on each connection and gets one response; may be empty
 * @param like the request for a like, or for a read
 */
record Protocol(String name, Wire wire, int operations, Template handshake, Template like, Template unlike) {
    static final int BATCH_TAPS = 1_000;

    private static final String POST = IdFormat.SHORT.post;
    private static final String USER = IdFormat.SHORT.user;
    private static final String KEY = "k{ key      }";
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{ (post|user|key) +}");

    private static final AtomicInteger UNUSED_KEY = new AtomicInteger();

    static final Protocol NO_OP = read("no-op", "/v1/ping", "");
    /** Each request comes from another address, so that no rate limit applies. */
    static final Protocol NO_OP_TLS = https(
            NO_OP.name, like -> "GET /v1/ping", "", (out, tap) -> ByteBufUtil.writeAscii(out, forwardedFor() + "\r\n"));

    static final Protocol PAGE = page(IdFormat.SHORT);
    static final Protocol HTTP = http(IdFormat.SHORT);
    /** For traffic without unlikes. */
    static final Protocol BATCH = batch(IdFormat.SHORT);

    static final Protocol SADD = taps("sadd", Wire.RESP, "", like -> resp(like ? "SADD" : "SREM", POST, USER));

    /** Reads the counts of a page and the user's likes among its posts, which have realistic ids. */
    static final Protocol SQL_PAGE = sql(
            "sql page",
            List.of(Postgres.PAGE, Postgres.PAGE),
            "{" + pagePosts(IdFormat.REALISTIC) + "}",
            IdFormat.REALISTIC.user);

    /** Bytes with placeholders for ids. */
    static final class Template {
        private final byte[] bytes;
        private final int[] placeholders;
        private final int[] lengths;
        private final BiConsumer<ByteBuf, Traffic.Tap> suffix;

        private Template(String text) {
            this(text, (out, tap) -> {});
        }

        /** @param suffix appends the bytes that depend on the tap in other ways */
        private Template(String text, BiConsumer<ByteBuf, Traffic.Tap> suffix) {
            this.suffix = suffix;
            bytes = text.getBytes(StandardCharsets.ISO_8859_1);
            placeholders = PLACEHOLDER
                    .matcher(text)
                    .results()
                    .mapToInt(MatchResult::start)
                    .toArray();
            lengths = Arrays.stream(placeholders)
                    .map(start -> text.indexOf('}', start) + 1 - start)
                    .toArray();
        }

        boolean isEmpty() {
            return bytes.length == 0;
        }

        /** Writes the bytes with the ids of the tap. Each post after the first draws a new tap. */
        void write(ByteBuf out, Traffic traffic, Traffic.Tap tap) {
            int start = out.writerIndex();
            out.writeBytes(bytes);
            for (int i = 0; i < placeholders.length; i++) {
                byte kind = bytes[placeholders[i] + 2];
                if (kind == 'p' && i > 0) {
                    traffic.draw(tap);
                }
                int number = kind == 'p' ? tap.post : kind == 'u' ? tap.user : UNUSED_KEY.getAndIncrement();
                IdFormat.fill(out, start + placeholders[i], lengths[i], number);
            }
            suffix.accept(out, tap);
        }
    }

    /** Writes a connection's next request. */
    void write(ByteBuf out, Traffic traffic, Traffic.Tap tap) {
        if (like.placeholders.length > 0) {
            traffic.draw(tap);
        }
        (tap.like ? like : unlike).write(out, traffic, tap);
    }

    static Protocol page(IdFormat ids) {
        return read("page", "/v1/likes?posts=" + pagePosts(ids), asUser(ids));
    }

    private static String pagePosts(IdFormat ids) {
        return String.join(",", Collections.nCopies(Traffic.PAGE_POSTS, ids.post));
    }

    private static String asUser(IdFormat ids) {
        return "X-User-Id: " + ids.user + "\r\n";
    }

    /** Returns single taps over plain HTTP. */
    static Protocol http(IdFormat ids) {
        String path = "/v1/posts/" + ids.post + "/likes";
        return taps("http", Wire.HTTP, "", like -> http(like ? "POST" : "DELETE", path, asUser(ids)));
    }

    /** Returns likes over TLS with a token and a new idempotency key, for {@link Traffic#signedIn} traffic. */
    static Protocol signedIn(String algorithm) {
        return signedIn(algorithm, IdFormat.SHORT);
    }

    static Protocol signedIn(String algorithm, IdFormat ids) {
        String key = "Idempotency-Key: " + KEY + "\r\n";
        return https(
                algorithm,
                like -> (like ? "POST" : "DELETE") + " /v1/posts/" + ids.post + "/likes",
                key,
                (out, tap) -> out.writeBytes(tap.credentials));
    }

    /** @param rest appends the remaining headers and the empty line */
    private static Protocol https(
            String name, Function<Boolean, String> target, String headers, BiConsumer<ByteBuf, Traffic.Tap> rest) {
        Function<Boolean, Template> request =
                like -> new Template(target.apply(like) + " HTTP/1.1\r\nHost: localhost\r\n" + headers, rest);
        return new Protocol(name, Wire.HTTPS, 1, new Template(""), request.apply(true), request.apply(false));
    }

    /** Returns a load balancer's header for a random client. Consecutive addresses would share a network's limits. */
    static String forwardedFor() {
        int address = (10 << 24) + ThreadLocalRandom.current().nextInt(1 << 24);
        return "X-Forwarded-For: " + NetUtil.intToIpAddress(address) + "\r\n";
    }

    /** Calls one of two scripts in Redis, by their digests. */
    static Protocol evalsha(String likeDigest, String unlikeDigest) {
        return taps(
                "evalsha", Wire.RESP, "", like -> resp("EVALSHA", like ? likeDigest : unlikeDigest, "1", POST, USER));
    }

    private static Protocol taps(String name, Wire wire, String handshake, Function<Boolean, String> request) {
        return new Protocol(
                name,
                wire,
                1,
                new Template(handshake),
                new Template(request.apply(true)),
                new Template(request.apply(false)));
    }

    private static Protocol read(String name, String path, String headers) {
        return taps(name, Wire.HTTP, "", like -> http("GET", path, headers));
    }

    private static String http(String method, String path, String headers) {
        return method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n";
    }

    static Protocol batch(IdFormat ids) {
        String body = ("{\"post\":\"" + ids.post + "\",\"user\":\"" + ids.user + "\",\"action\":\"like\"}\n")
                .repeat(BATCH_TAPS);
        String headers = "Content-Type: application/x-ndjson\r\nContent-Length: " + body.length() + "\r\n";
        Template request = new Template(http("POST", "/v1/likes:batch", headers) + body);
        return new Protocol("batch", Wire.BATCH, BATCH_TAPS, new Template(""), request, request);
    }

    private static String resp(String... words) {
        return Arrays.stream(words)
                .map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
                .collect(Collectors.joining("", "*" + words.length + "\r\n", ""));
    }

    static Protocol sql(IdFormat ids) {
        return sql("sql", List.of(Postgres.LIKE, Postgres.UNLIKE), ids.post, ids.user);
    }

    /**
     * The handshake is Startup (version 3.0) and two Parse messages. A request is Bind, Execute and Sync.
     *
     * @param statements for a like and for an unlike, each with the two parameters
     */
    private static Protocol sql(String name, List<String> statements, String posts, String user) {
        String handshake = message("", "\0\3\0\0user\0postgres\0\0")
                + message("P", "like\0" + statements.get(0) + "\0\0\0")
                + message("P", "unlike\0" + statements.get(1) + "\0\0\0");
        String parameters = "\0\0\0\2" + int32(posts.length()) + posts + int32(user.length()) + user + "\0\0";
        String execute = message("E", "\0" + int32(0)) + message("S", "");
        return taps(
                name,
                Wire.POSTGRES,
                handshake,
                like -> message("B", (like ? "\0like\0" : "\0unlike\0") + parameters) + execute);
    }

    private static String message(String type, String body) {
        return type + int32(Integer.BYTES + body.length()) + body;
    }

    private static String int32(int value) {
        return new String(ByteBuffer.allocate(Integer.BYTES).putInt(value).array(), StandardCharsets.ISO_8859_1);
    }
}
