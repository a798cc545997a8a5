package dev.likewise.simulations.chaos;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/** The nodes of all regions, as processes or containers. Closing stops the nodes and frees their resources. */
public interface Cluster extends AutoCloseable {
    /** Returns the nodes and gateways that have been started, all of which are subject to faults. */
    List<? extends Site> sites();

    /** Returns the sites to which clients send their requests. */
    default List<? extends Site> endpoints() {
        return sites();
    }

    /** Returns the nodes of each cell, which must converge to the same state. A cluster without cells is one group. */
    default List<? extends List<? extends Site>> replicaGroups() {
        return List.of(sites());
    }

    /** Partitions a site's region from all other regions, but not from its clients, until {@link #heal}. */
    void isolate(Site site) throws Exception;

    /** Ends all link faults. */
    void heal() throws Exception;

    @Override
    void close() throws IOException;

    /** One node or gateway. Node faults do not overlap, so only one thread at a time stops or starts it. */
    interface Site {
        static <S extends Site> S any(List<S> sites, SplittableRandom random) {
            return sites.get(random.nextInt(sites.size()));
        }

        String region();

        /** Returns the node's name in the history: the region, or {@code us/us-1} if the region has several nodes. */
        default String name() {
            return region();
        }

        /** Returns the URL of the public API, which may change when the node restarts. */
        String url();

        /** Returns the URL of the admin API. */
        String adminUrl();

        /** Restarts the node on its disk after {@link #stop} or {@link #kill}, and waits until it accepts writes. */
        void start() throws Exception;

        /** Throws {@link IllegalStateException} with the available diagnostics if the node is not running. */
        void requireAlive();

        /** Sends SIGTERM and waits for the node to exit. */
        void stop() throws Exception;

        /** Sends SIGKILL. */
        void kill() throws Exception;

        /** Freezes all threads of the node. */
        void pause() throws Exception;

        /** Ends a {@link #pause}. */
        void resume() throws Exception;
    }
}
