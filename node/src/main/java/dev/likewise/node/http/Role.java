package dev.likewise.node.http;

import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.http.likes.LikesApi;
import dev.likewise.node.http.likes.WarmRoute;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.RouteSpec;
import java.util.List;

/**
 * What a node and a gateway serve in different ways. Both serve likes and live counts by the same code, over
 * {@link dev.likewise.node.api}. A node serves the rest from its own data; a gateway asks the cells for it.
 */
public interface Role extends AutoCloseable {
    /** The public port's routes for comments, views and the feeds. */
    List<RouteSpec> routes();

    /** The routes that only the requests of gateways find. */
    List<RouteSpec> routesForGateways();

    /** All routes of the admin port. */
    List<RouteSpec> adminRoutes();

    /** Writes the comments of a post in a feed. */
    LikesApi.Previews previews();

    /** The number of each post's viewers. Blocks. */
    long[] viewers(List<String> posts);

    /** Warms all that lies behind this process's own reads, and says how many nodes that were. Blocks. */
    WarmRoute.Warmed warm(WarmRoute.Order order);

    /**
     * Starts the threads, once the ports are open.
     *
     * @return must be told of each change of a count
     */
    CountWatch start(HttpServer publicPort);

    /** Writes all that waits in memory, while taps are still taken. Blocks for at most this long. */
    void finish(long millis) throws InterruptedException;

    /** Also works without {@link #start}. */
    @Override
    void close();
}
