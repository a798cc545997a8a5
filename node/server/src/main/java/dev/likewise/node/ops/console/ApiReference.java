package dev.likewise.node.ops.console;

import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.RouteSpec;
import java.util.List;

/**
 * The browsable API reference at {@code /docs}: Swagger UI, which renders {@code /openapi.yaml}. The build copies the
 * library's files from its WebJar.
 */
public final class ApiReference {
    /** Swagger UI's style sheet embeds its icons as data URLs. */
    private static final String[] HEADERS = StaticResource.pageHeaders("public, max-age=300", "'self' data:");

    private static final String NOTICES = "swagger-ui-bundle.js.LICENSE.txt";

    /** The page and its files. The OpenAPI document does not describe them. */
    public static final List<RouteSpec> ROUTES = List.of(
            StaticResource.route("/docs", Media.HTML, read("index.html"), HEADERS),
            file("logo.svg", Media.SVG),
            file("reference.css", Media.CSS),
            file("reference.js", Media.JAVASCRIPT),
            library("swagger-ui.css", Media.CSS),
            library("swagger-ui-bundle.js", Media.JAVASCRIPT),
            StaticResource.route("/docs/" + NOTICES, Media.TEXT, readLibrary(NOTICES), HEADERS));

    private ApiReference() {}

    private static RouteSpec file(String name, Media media) {
        return StaticResource.route("/docs/" + name, media, read(name), HEADERS);
    }

    /** Anyone may request these files, and uncompressed they would take half of an address's response budget. */
    private static RouteSpec library(String name, Media media) {
        return RouteSpec.get(
                "/docs/" + name, media, StaticResource.alwaysCompressed(readLibrary(name), media, HEADERS));
    }

    private static byte[] read(String name) {
        return StaticResource.readResource("docs/" + name);
    }

    private static byte[] readLibrary(String name) {
        return StaticResource.readLibrary("swagger-ui/" + name);
    }
}
