package dev.likewise.node.http;

import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.RouteSpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the console: a page and its static files. The files hold no data. The page reads everything from the API of
 * its own port, and {@link #POLICY} forbids all other sources.
 */
enum Console {
    /** All nodes of this process, with faults and scenarios. */
    DEVELOPMENT("development"),
    /** The gateways of this process, and the cells behind them. */
    CELLS("cells"),
    /** The one node whose admin port this is. */
    OPERATOR("operator");

    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
    /** The placeholder for the mode in the page. */
    private static final String MODE = "data-mode=\"\"";
    /** {@code docs/operations.md} in the sources. The console serves it because its alerts link to it. */
    private static final String RUNBOOKS = "operations.md";

    /** All files except the page itself. */
    static final List<String> FILES = List.of(
            "cells.js",
            "columns.js",
            "comments.js",
            "console.css",
            "control.js",
            "development.js",
            "dom.js",
            "explain.js",
            "faults.js",
            "health.js",
            "hot.js",
            "icon.svg",
            "links.js",
            "look.js",
            "main.js",
            "members.js",
            "metrics.js",
            "moderation.js",
            "net.js",
            "operator.js",
            "play.js",
            "rain.js",
            "replication.js",
            "retire.js",
            "runbooks.js",
            "scenarios.js",
            "stage.js",
            "state.js",
            "tabs.js",
            "taps.js",
            "timeline.js",
            "token.js",
            "verdict.js",
            "wires.js",
            "words.js");

    /** All nodes of a process share the routes, because compressing the files is slow. */
    private static final Map<Console, List<RouteSpec>> ROUTES = new ConcurrentHashMap<>();

    private final String mode;

    Console(String mode) {
        this.mode = mode;
    }

    /** The page under {@code /}, its files under {@code /console/}, and on the admin port the moderators' page. */
    List<RouteSpec> routes() {
        return ROUTES.computeIfAbsent(this, Console::load);
    }

    private List<RouteSpec> load() {
        List<RouteSpec> routes = new ArrayList<>();
        routes.add(route("/", Media.HTML, page(mode)));
        if (this == OPERATOR) {
            routes.add(route("/moderation", Media.HTML, page("moderation")));
        }
        routes.add(route("/console/runbooks", Media.HTML, page("runbooks")));
        routes.add(route("/console/" + RUNBOOKS, Media.TEXT, StaticResource.inJar(RUNBOOKS)));
        FILES.forEach(
                file -> routes.add(route("/console/" + file, media(file), StaticResource.inJar("console/" + file))));
        return List.copyOf(routes);
    }

    private static byte[] page(String mode) {
        return new String(StaticResource.inJar("console/index.html"), StandardCharsets.UTF_8)
                .replace(MODE, "data-mode=\"" + mode + "\"")
                .getBytes(StandardCharsets.UTF_8);
    }

    private static RouteSpec route(String path, Media media, byte[] content) {
        return RouteSpec.get(
                path,
                media,
                new StaticResource(
                        content,
                        media.type() + "; charset=utf-8",
                        "Cache-Control",
                        "no-cache",
                        "X-Content-Type-Options",
                        "nosniff",
                        "Referrer-Policy",
                        "no-referrer",
                        "Content-Security-Policy",
                        POLICY));
    }

    private static Media media(String file) {
        String ending = file.substring(file.lastIndexOf('.') + 1);
        return switch (ending) {
            case "css" -> Media.CSS;
            case "js" -> Media.JAVASCRIPT;
            case "svg" -> Media.SVG;
            default -> throw new IllegalArgumentException(file + ": of no known type");
        };
    }
}
