package dev.likewise.node.ops.console;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.server.EntityTag;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

/** Serves immutable content. The content is compressed once, and each representation has a strong ETag. */
public final class StaticResource implements Route {
    /** {@code GET /openapi.yaml}, on both ports: {@code docs/openapi.yaml} in the source tree. */
    static final RouteSpec OPEN_API = publicFile("openapi.yaml", Media.YAML);

    /**
     * {@code GET /live.schema.json}: the schema of WebSocket messages, {@code docs/live.schema.json} in the source
     * tree.
     */
    static final RouteSpec LIVE_SCHEMA = publicFile("live.schema.json", Media.SCHEMA);

    /** {@code GET /likewise.js}: the browser client, {@code clients/web/likewise.js} in the source tree. */
    static final RouteSpec CLIENT_MODULE = publicFile("likewise.js", Media.JAVASCRIPT);

    /** The files of {@code clients/web/likewise}. */
    public static final List<String> CLIENT_FILES = listResources("likewise/");

    /** {@code GET /likewise/{module}}: the modules that {@code likewise.js} imports. */
    static final RouteSpec CLIENT_PARTS = clientParts();

    /** {@code GET /example}: a page with like buttons, served only by {@code likewise dev}. */
    static final RouteSpec EXAMPLE_PAGE =
            route("/example", Media.HTML, readResource("example.html"), "Cache-Control", "no-cache");

    private final Representation plain;
    private final Representation compressed;

    /**
     * The plain or the compressed representation of the content.
     *
     * @param notModifiedHeaders the headers of a 304 response
     * @param headers the headers of a 200 response
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Representation(String tag, HeaderBlock notModifiedHeaders, HeaderBlock headers, byte[] content) {
        static Representation of(byte[] content, HeaderBlock commonHeaders, String... more) {
            String tag = EntityTag.strong(content);
            HeaderBlock unchanged = commonHeaders.and(EntityTag.HEADER, tag);
            return new Representation(tag, unchanged, unchanged.and(more), content);
        }

        Response response(Request request) {
            return EntityTag.matches(request, tag)
                    ? Response.empty(HttpResponseStatus.NOT_MODIFIED, notModifiedHeaders)
                    : Response.of(HttpResponseStatus.OK, headers, content);
        }
    }

    private StaticResource(byte[] content, String contentType, String... commonHeaders) {
        HeaderBlock common = HeaderBlock.of(commonHeaders).and("Vary", "Accept-Encoding");
        plain = Representation.of(content, common, "Content-Type", contentType);
        compressed = compress(content, contentType, common);
    }

    /** @param commonHeaders the headers of every response, as alternating names and values */
    static RouteSpec route(String path, Media media, byte[] content, String... commonHeaders) {
        return RouteSpec.get(path, media, new StaticResource(content, contentType(media), commonHeaders));
    }

    /** YAML and JSON have no charset parameter. */
    private static String contentType(Media media) {
        return media.type() + (media == Media.YAML || media == Media.SCHEMA ? "" : "; charset=utf-8");
    }

    /** Serves a large file for browsers, which all accept gzip, without keeping or sending the uncompressed form. */
    static Route alwaysCompressed(byte[] content, Media media, String... commonHeaders) {
        Representation compressed = compress(content, contentType(media), HeaderBlock.of(commonHeaders));
        return (request, responder) -> responder.respond(compressed.response(request));
    }

    private static Representation compress(byte[] content, String contentType, HeaderBlock common) {
        return Representation.of(gzip(content), common, "Content-Type", contentType, "Content-Encoding", "gzip");
    }

    /**
     * Reads a resource from the jar.
     *
     * @param name the resource's name, relative to this class
     * @throws IllegalStateException if the resource does not exist
     */
    static byte[] readResource(String name) {
        try (InputStream in = StaticResource.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException(name + " is not in the jar");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(name + " cannot be read from the jar", e);
        }
    }

    /**
     * Returns the sorted names of the resources in a directory of the jar or, during development, of the class path.
     *
     * @param directory relative to this class, with a trailing slash
     */
    static List<String> listResources(String directory) {
        URL url = Objects.requireNonNull(StaticResource.class.getResource(directory), directory + " is not in the jar");
        try {
            if (url.openConnection() instanceof JarURLConnection jar) {
                String prefix = jar.getEntryName();
                return jar.getJarFile().stream()
                        .filter(entry -> !entry.isDirectory() && entry.getName().startsWith(prefix))
                        .map(entry -> entry.getName().substring(prefix.length()))
                        .sorted()
                        .toList();
            }
            return Arrays.stream(new File(url.toURI()).list()).sorted().toList();
        } catch (IOException | URISyntaxException e) {
            throw new IllegalStateException(url + " cannot be listed", e);
        }
    }

    /** Reads a file of a browser library, which the build has copied from its WebJar: {@code uplot/LICENSE}. */
    static byte[] readLibrary(String path) {
        return readResource("/dev/likewise/webjars/" + path);
    }

    /**
     * Returns the headers for a page and its files, which may load nothing inline and nothing from another origin.
     *
     * @param imageSources the value of the policy's {@code img-src}
     */
    static String[] pageHeaders(String cacheControl, String imageSources) {
        String policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src " + imageSources
                + "; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        return new String[] {
            "Cache-Control",
            cacheControl,
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "no-referrer",
            "Content-Security-Policy",
            policy
        };
    }

    @Override
    public void handle(Request request, Responder responder) {
        responder.respond((acceptsGzip(request) ? compressed : plain).response(request));
    }

    /** Returns whether the client accepts gzip with a quality value above 0. */
    private static boolean acceptsGzip(Request request) {
        return request.headers(HttpHeaderNames.ACCEPT_ENCODING).stream()
                .flatMap(field -> Arrays.stream(field.toLowerCase(Locale.ROOT).split(",", -1)))
                .map(coding -> coding.replace(" ", ""))
                .anyMatch(coding -> coding.equals("gzip") || coding.matches("gzip;q=(1|0\\.0*[1-9])[0-9.]*"));
    }

    static byte[] gzip(byte[] content) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
            gzip.write(content);
        } catch (IOException e) {
            throw new UncheckedIOException("gzip failed in memory", e);
        }
        return compressed.toByteArray();
    }

    private static RouteSpec clientParts() {
        Map<String, Route> files = CLIENT_FILES.stream()
                .collect(Collectors.toUnmodifiableMap(
                        name -> name,
                        name -> publicFile("likewise/" + name, Media.JAVASCRIPT).route()));
        return RouteSpec.get("/likewise/{module}", Media.JAVASCRIPT, (request, responder) -> {
            Route file = files.get(request.pathText("module"));
            if (file == null) {
                throw ServiceException.field(
                        "module", "module: another value (expected: " + String.join(", ", CLIENT_FILES) + ")");
            }
            file.handle(request, responder);
        });
    }

    private static RouteSpec publicFile(String name, Media media) {
        // Browsers pick up a changed file within five minutes.
        return route("/" + name, media, readResource(name), "Cache-Control", "public, max-age=300");
    }
}
