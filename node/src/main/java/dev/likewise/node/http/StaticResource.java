package dev.likewise.node.http;

import dev.likewise.node.http.server.EntityTag;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

/** Serves content that never changes. The content is compressed once, and each form has a strong ETag. */
final class StaticResource implements Route {
    /** {@code GET /openapi.yaml}: both ports, {@code docs/openapi.yaml} in the sources. */
    static final RouteSpec OPEN_API = publicFile("openapi.yaml", Media.YAML, Media.YAML.type());

    /** {@code GET /live.schema.json}: the messages of sockets, {@code docs/live.schema.json} in the sources. */
    static final RouteSpec LIVE_SCHEMA = publicFile("live.schema.json", Media.SCHEMA, Media.SCHEMA.type());

    /** {@code GET /likewise.js}: likes and counts for pages, {@code clients/web/likewise.js} in the sources. */
    static final RouteSpec CLIENT_MODULE =
            publicFile("likewise.js", Media.JAVASCRIPT, Media.JAVASCRIPT.type() + "; charset=utf-8");

    /** The files of {@code clients/web/likewise}. */
    static final List<String> CLIENT_FILES =
            List.of("comment.js", "comments.js", "looks.js", "parts.js", "reactions.js", "writing.js");

    /** {@code GET /likewise/{module}}: what {@code likewise.js} loads for reactions and comments. */
    static final RouteSpec CLIENT_PARTS = clientParts();

    /** {@code GET /example}: a page with hearts. Only {@code dev} serves it. */
    static final RouteSpec EXAMPLE_PAGE = RouteSpec.get(
            "/example",
            Media.HTML,
            new StaticResource(
                    inJar("example.html"), Media.HTML.type() + "; charset=utf-8", "Cache-Control", "no-cache"));

    private final Form plain;
    private final Form packed;

    /**
     * The plain or the compressed form of the content.
     *
     * @param unchanged the headers of a 304
     * @param headers the headers of a 200
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Form(String tag, HeaderBlock unchanged, HeaderBlock headers, byte[] content) {
        static Form of(byte[] content, HeaderBlock always, String... more) {
            String tag = EntityTag.strong(content);
            HeaderBlock unchanged = always.and(EntityTag.HEADER, tag);
            return new Form(tag, unchanged, unchanged.and(more), content);
        }

        Response answer(Request request) {
            return EntityTag.matches(request, tag)
                    ? Response.empty(HttpResponseStatus.NOT_MODIFIED, unchanged)
                    : Response.of(HttpResponseStatus.OK, headers, content);
        }
    }

    /** @param always headers of all answers, as pairs of name and value */
    StaticResource(byte[] content, String contentType, String... always) {
        HeaderBlock common = HeaderBlock.of(always).and("Vary", "Accept-Encoding");
        plain = Form.of(content, common, "Content-Type", contentType);
        packed = Form.of(gzip(content), common, "Content-Type", contentType, "Content-Encoding", "gzip");
    }

    /**
     * A file in the jar.
     *
     * @param name beside this class
     * @throws IllegalStateException if it is not there
     */
    static byte[] inJar(String name) {
        try (InputStream in = StaticResource.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException(name + " is not in the jar");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(name + " cannot be read from the jar", e);
        }
    }

    @Override
    public void handle(Request request, Responder responder) {
        responder.respond((takesGzip(request) ? packed : plain).answer(request));
    }

    /** Whether the client names gzip with a quality above 0. */
    private static boolean takesGzip(Request request) {
        return request.headers(HttpHeaderNames.ACCEPT_ENCODING).stream()
                .flatMap(field -> Arrays.stream(field.toLowerCase(Locale.ROOT).split(",", -1)))
                .map(coding -> coding.replace(" ", ""))
                .anyMatch(coding -> coding.equals("gzip") || coding.matches("gzip;q=(1|0\\.0*[1-9])[0-9.]*"));
    }

    private static byte[] gzip(byte[] content) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(content);
        } catch (IOException e) {
            throw new UncheckedIOException("gzip failed in memory", e);
        }
        return packed.toByteArray();
    }

    private static RouteSpec clientParts() {
        String type = Media.JAVASCRIPT.type() + "; charset=utf-8";
        Map<String, Route> files = CLIENT_FILES.stream()
                .collect(Collectors.toUnmodifiableMap(
                        name -> name,
                        name -> publicFile("likewise/" + name, Media.JAVASCRIPT, type)
                                .route()));
        return RouteSpec.get("/likewise/{module}", Media.JAVASCRIPT, (request, responder) -> {
            Route file = files.get(request.pathText("module"));
            if (file == null) {
                throw ProblemException.field(
                        "module", "module: another value (expected: " + String.join(", ", CLIENT_FILES) + ")");
            }
            file.handle(request, responder);
        });
    }

    private static RouteSpec publicFile(String name, Media media, String contentType) {
        // A changed file reaches all pages within five minutes.
        return RouteSpec.get(
                "/" + name,
                media,
                new StaticResource(inJar(name), contentType, "Cache-Control", "public, max-age=300"));
    }
}
