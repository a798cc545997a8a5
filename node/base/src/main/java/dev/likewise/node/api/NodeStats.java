package dev.likewise.node.api;

import java.util.Optional;

/**
 * The few metrics that {@code likewise status} shows: the response of {@code /v1/admin/stats}. A value is empty if the
 * node has not measured it or cannot currently read it.
 *
 * @param commitSeconds the mean duration of a commit since startup
 * @param syncSeconds the mean duration of a sync since startup
 * @param logBytes the approximate size of all delta logs
 * @param diskFreeBytes the free space on the disk of the data directory
 * @param liveSockets the number of open WebSockets
 */
public record NodeStats(
        Optional<Double> commitSeconds,
        Optional<Double> syncSeconds,
        Optional<Long> logBytes,
        Optional<Long> diskFreeBytes,
        Optional<Long> liveSockets) {
    public static final NodeStats EMPTY =
            new NodeStats(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
}
