package dev.likewise.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes a call, and builds the HTTP request for each endpoint. It is not modified after it was sent. */
final class Request {
    /** Stands for the subject of the token, or for an anonymous caller. No user has this id. */
    static final String SELF = "";

    static final String ID_HEADER = "X-Request-Id";

    /** The ids that a header carries unchanged. Others go into the query, which proxies are more likely to log. */
    private static final Pattern HEADER_SAFE = Pattern.compile("[!->@-~]+");

    /** The ids that a proxy may decode, split or resolve as a relative reference in a path. */
    private static final Pattern UNSAFE_IN_PATH = Pattern.compile("[/\\\\%;]|^\\.\\.?$");

    private static final Pattern PARAMETER = Pattern.compile("\\{(\\w+)}");
    private static final int LINES_PER_TIMEOUT = 1_000;

    private final String method;
    private final String template;
    private final boolean isWrite;
    private final StringBuilder target = new StringBuilder();
    private final Map<String, String> headers = new TreeMap<>();
    private boolean hasQuery;

    private Optional<String> user = Optional.empty();

    private String contentType;
    private byte[] body;
    private int lines;

    private Request(String method, String template, boolean isWrite, String... ids) {
        this.method = method;
        this.template = template;
        this.isWrite = isWrite;
        Matcher parameter = PARAMETER.matcher(template);
        for (int i = 0; parameter.find(); i++) {
            parameter.appendReplacement(target, encode(checkId(parameter.group(1), ids[i])));
        }
        parameter.appendTail(target);
    }

    /** @param template a path with a name such as {@code {post}} in place of each id */
    static Request read(String method, String template, String... ids) {
        return new Request(method, template, false, ids);
    }

    /** Like {@link #read}, for a request that has an effect. Repeating it must be safe. */
    static Request write(String method, String template, String... ids) {
        return new Request(method, template, true, ids);
    }

    /** Returns the request for a like or an unlike, with the reaction, key and time that the tap has. */
    static Request tap(Tap tap) {
        String method = tap.liked() ? "POST" : "DELETE";
        Request request = UNSAFE_IN_PATH.matcher(tap.post()).find()
                ? write(method, "/v1/me/likes").query("post", tap.post())
                : write(method, "/v1/posts/{post}/likes", tap.post());
        tap.reaction().ifPresent(reaction -> request.json(Map.of("reaction", reaction)));
        return request.identifying(tap);
    }

    /** Rejects only what a node would not see: an empty id changes the path, and UTF-8 has no unpaired surrogates. */
    static String checkId(String name, String id) {
        if (id.isEmpty() || !UTF_8.newEncoder().canEncode(id)) {
            throw new IllegalArgumentException(
                    name + ": empty or not valid Unicode (expected: 1 to 128 bytes of UTF-8)");
        }
        return id;
    }

    /** Divides a list into parts that fit into one request each. */
    static <T> List<List<T>> chunks(List<T> all, int size) {
        List<List<T>> chunks = new ArrayList<>();
        for (int from = 0; from < all.size(); from += size) {
            chunks.add(all.subList(from, Math.min(all.size(), from + size)));
        }
        return chunks;
    }

    private static String encode(String text) {
        // A path segment of only dots would be a relative reference.
        return text.matches("\\.+")
                ? text.replace(".", "%2E")
                : URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    /** Sends the request with this user's identity and session. */
    Request as(String id) {
        user = Optional.of(id);
        return id.equals(SELF) || HEADER_SAFE.matcher(id).matches() ? this : query("user", id);
    }

    Request query(String name, String value) {
        target.append(hasQuery ? '&' : '?').append(name).append('=').append(encode(checkId(name, value)));
        hasQuery = true;
        return this;
    }

    /** Adds the key and the time of a tap, with which no attempt can override a later tap, in any region. */
    Request identifying(Tap tap) {
        tap.key().ifPresent(key -> header("Idempotency-Key", key));
        tap.epochMillis().ifPresent(time -> header("Likewise-Tap-Time", time.toPlainString()));
        return this;
    }

    /** Like {@link #identifying}, for a write that the user makes now. */
    Request asNewTap() {
        return identifying(Tap.like("").completed(Tap.now()));
    }

    Request header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    Request json(Object value) {
        return body("application/json", Json.write(value));
    }

    Request body(String type, byte[] bytes) {
        contentType = type;
        body = bytes;
        return this;
    }

    /** Sets a body with one JSON value per line. */
    Request lines(List<?> values) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (Object value : values) {
            out.writeBytes(Json.write(value));
            out.write('\n');
        }
        return body("application/x-ndjson", out.toByteArray()).expectingLines(values.size());
    }

    /** Allows as much time as for a batch of this size. */
    Request expectingLines(int count) {
        lines = count;
        return this;
    }

    HttpRequest.Builder build(Endpoint endpoint) {
        HttpRequest.Builder http = HttpRequest.newBuilder(URI.create(endpoint.url() + target.toString()));
        headers.forEach(http::header);
        user.filter(HEADER_SAFE.asMatchPredicate()).ifPresent(id -> http.header("X-User-Id", id));
        return body == null
                ? http.method(method, HttpRequest.BodyPublishers.noBody())
                : http.header("Content-Type", contentType).method(method, HttpRequest.BodyPublishers.ofByteArray(body));
    }

    /** Returns the user whose session the request carries. */
    Optional<String> user() {
        return user;
    }

    boolean isWrite() {
        return isWrite;
    }

    Duration attemptTimeout(Duration usual) {
        return usual.multipliedBy(1L + lines / LINES_PER_TIMEOUT);
    }

    /** Returns the method and the path without ids, which is safe to log. */
    String route() {
        return method + " " + template;
    }

    /** Returns the method and the target, which may contain ids. */
    String line() {
        return method + " " + target;
    }
}
