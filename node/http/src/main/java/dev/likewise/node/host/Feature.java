package dev.likewise.node.host;

import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.http.server.Dispatcher.Mount;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.telemetry.Monitored;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * One slice of the product: its routes, metrics, health and background work. A node and a gateway each run a list of
 * features in a {@link FeatureHost}, which collects the routes, opens the ports, and then starts the features in order.
 *
 * <p>A {@linkplain Services#ifEnabled disabled} feature is created too, so a constructor must not start any work.
 */
public interface Feature extends Monitored, AutoCloseable {
    /** Returns its routes on the public port. */
    default List<RouteSpec> routes() {
        return List.of();
    }

    /** Returns its routes on the admin port, each with its {@linkplain RouteSpec#allow roles}. */
    default List<RouteSpec> adminRoutes() {
        return List.of();
    }

    /** Returns the routes that only gateways can call, over their links. */
    default List<RouteSpec> gatewayRoutes() {
        return List.of();
    }

    /**
     * Returns the mount that passes some paths of the public port to other servers. At most one feature may have one.
     */
    default Optional<Mount> mount() {
        return Optional.empty();
    }

    /** Returns the listener that is notified of every changed count, from before the ports open. */
    default Optional<CountWatch> countWatch() {
        return Optional.empty();
    }

    /**
     * Starts its background work. Both ports are already open.
     *
     * @throws IOException if it cannot start; the host then closes all features
     */
    default void start(HttpServer publicPort) throws IOException {}

    /** Stops accepting work and finishes what is pending, while writes are still accepted. Blocks up to the timeout. */
    default void drain(long timeoutMillis) throws InterruptedException {}

    /** Stops immediately. Must also work if {@link #start} was never called. */
    @Override
    default void close() {}
}
