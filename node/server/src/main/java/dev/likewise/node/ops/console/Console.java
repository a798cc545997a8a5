package dev.likewise.node.ops.console;

import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.RouteSpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the console, which is a page and its static files. The files contain no data: the page reads everything from
 * the API on its own port, and its content security policy forbids all other sources.
 */
public enum Console {
    /** All nodes of this process, with faults and scenarios. */
    DEVELOPMENT,
    /** The gateways of this process, and the cells behind them. */
    CELLS,
    /** The node that owns this admin port. */
    OPERATOR,
    /** The gateway that owns this admin port. */
    GATEWAY;

    private static final String[] HEADERS = StaticResource.pageHeaders("no-cache", "'self'");
    private static final String BASE = "/console/";
    /** The placeholder for the mode in the page. */
    private static final String MODE = "data-mode=\"\"";
    /**
     * The runbooks, to which health issues link, and the guides that they need in an emergency. The names are relative
     * to {@code docs/how-to/operate} in the source tree, and have no extension.
     */
    private static final List<String> RUNBOOKS = List.of(
            "access",
            "backup-restore",
            "certificates",
            "scaling",
            "upgrade",
            "runbooks/README",
            "runbooks/archive",
            "runbooks/cells",
            "runbooks/consumers",
            "runbooks/disks",
            "runbooks/integrity",
            "runbooks/keys",
            "runbooks/load",
            "runbooks/nodes",
            "runbooks/membership",
            "runbooks/recovery",
            "runbooks/replication");

    /** All files except the page itself. */
    public static final List<String> FILES = StaticResource.listResources("console/").stream()
            .filter(file -> !file.equals("index.html"))
            .toList();

    /** The files of the browser libraries, each with its directory. */
    public static final Map<String, String> LIBRARY_FILES = Map.of(
            "marked.esm.js", "marked/lib/",
            "uPlot.iife.min.js", "uplot/dist/",
            "uPlot.min.css", "uplot/dist/");

    /**
     * The runbooks at {@code /docs/runbooks}, for the public port. Alerts link to them, because an admin port is rarely
     * reachable from the phone of whoever is on call.
     */
    public static final List<RouteSpec> PUBLIC_RUNBOOKS = runbooksAndFiles(
            "/docs/", List.of("console.css", "dom.js", "icon.svg", "main.js", "net.js", "runbooks.js"));

    /** Cached for all nodes of the process, because compressing the files is slow. */
    private static final Map<Console, List<RouteSpec>> ROUTES = new ConcurrentHashMap<>();

    /** Returns the routes for the page at {@code /} and its files under {@code /console/}. */
    public List<RouteSpec> routes() {
        return ROUTES.computeIfAbsent(this, Console::load);
    }

    private List<RouteSpec> load() {
        List<RouteSpec> routes = new ArrayList<>();
        routes.add(route("/", Media.HTML, page(BASE, name().toLowerCase(Locale.ROOT), "")));
        routes.addAll(runbooksAndFiles(BASE, FILES));
        return List.copyOf(routes);
    }

    private static List<RouteSpec> runbooksAndFiles(String base, List<String> files) {
        List<RouteSpec> routes = new ArrayList<>();
        byte[] runbookPage = page(base, "runbooks", " data-pages=\"" + String.join(" ", RUNBOOKS) + "\"");
        routes.add(route(base + "runbooks", Media.HTML, runbookPage));
        for (String name : RUNBOOKS) {
            byte[] markdown = StaticResource.readResource("how-to/operate/" + name + ".md");
            routes.add(route(base + "operate/" + name, Media.HTML, runbookPage));
            routes.add(route(base + "operate/" + name + ".md", Media.TEXT, markdown));
        }
        files.forEach(
                file -> routes.add(route(base + file, media(file), StaticResource.readResource("console/" + file))));
        LIBRARY_FILES.forEach((file, directory) ->
                routes.add(route(base + file, media(file), StaticResource.readLibrary(directory + file))));
        return List.copyOf(routes);
    }

    private static byte[] page(String base, String mode, String moreAttributes) {
        return new String(StaticResource.readResource("console/index.html"), StandardCharsets.UTF_8)
                .replace(BASE, base)
                .replace(MODE, "data-mode=\"" + mode + "\"" + moreAttributes)
                .getBytes(StandardCharsets.UTF_8);
    }

    private static RouteSpec route(String path, Media media, byte[] content) {
        return StaticResource.route(path, media, content, HEADERS);
    }

    private static Media media(String file) {
        String extension = file.substring(file.lastIndexOf('.') + 1);
        return switch (extension) {
            case "css" -> Media.CSS;
            case "js" -> Media.JAVASCRIPT;
            case "svg" -> Media.SVG;
            default -> throw new IllegalArgumentException(file + ": unknown media type");
        };
    }
}
