package dev.likewise.node.ops.console;

import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.Dispatcher.Mount;
import dev.likewise.node.http.server.RouteSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The features that only serve files. These contain no data, and a browser has no token until a page asks for it. */
public record StaticFiles(List<RouteSpec> routes, List<RouteSpec> adminRoutes, Optional<Mount> mount)
        implements Feature {
    public StaticFiles {
        routes = routes.stream().map(RouteSpec::allowAnyone).toList();
        adminRoutes = adminRoutes.stream().map(RouteSpec::allowAnyone).toList();
    }

    /** Serves the API documents, the API reference, the runbooks and the browser client on the public port. */
    public static Feature forClients() {
        List<RouteSpec> routes = new ArrayList<>(List.of(
                StaticResource.OPEN_API,
                StaticResource.LIVE_SCHEMA,
                StaticResource.CLIENT_MODULE,
                StaticResource.CLIENT_PARTS));
        routes.addAll(ApiReference.ROUTES);
        routes.addAll(Console.PUBLIC_RUNBOOKS);
        return new StaticFiles(routes, List.of(), Optional.empty());
    }

    /** Serves the operator console and the API document on a node's admin port. */
    public static Feature forOperators() {
        return new StaticFiles(
                List.of(),
                Stream.concat(Stream.of(StaticResource.OPEN_API), Console.OPERATOR.routes().stream())
                        .toList(),
                Optional.empty());
    }

    /** Serves the operator page on a gateway's admin port. */
    public static Feature forGatewayOperators() {
        return new StaticFiles(List.of(), Console.GATEWAY.routes(), Optional.empty());
    }

    /**
     * Serves a console, an example page and all servers of this process on one public port, for {@code likewise dev}.
     */
    public static Feature forDevelopment(Console console, LocalServers localServers) {
        RegionsMount mount = new RegionsMount(localServers);
        List<RouteSpec> routes = new ArrayList<>(console.routes());
        routes.add(RouteSpec.get(RegionsMount.ROOT, mount::list));
        routes.add(StaticResource.EXAMPLE_PAGE);
        return new StaticFiles(routes, List.of(), Optional.of(mount));
    }
}
