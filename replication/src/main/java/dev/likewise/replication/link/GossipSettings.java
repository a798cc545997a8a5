package dev.likewise.replication.link;

import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.wire.Build;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings of a node's links.
 *
 * @param build this node's software; both sides of a link must have a protocol version in common
 * @param cluster the cluster's name; both sides of a link must agree
 * @param placement shards and spread; both sides must agree
 * @param declarations further settings by name, such as relations; if both sides have one, they must agree. A
 *     value may list alternatives, separated by {@code " or "}, of which one in common is enough
 * @param peers the seed addresses, each {@code host:port}; one address of one node is enough
 * @param heartbeatMillis the interval between reports on a link
 * @param linkTimeoutMillis a link closes after this time without a frame, or without a completed handshake
 * @param redialMinMillis the backoff after the first failed dial; it doubles with each failure, with jitter
 * @param redialMaxMillis the maximum backoff
 */
public record GossipSettings(
        Build build,
        String cluster,
        ShardPlacement placement,
        SortedMap<String, String> declarations,
        List<String> peers,
        long heartbeatMillis,
        long linkTimeoutMillis,
        long redialMinMillis,
        long redialMaxMillis) {
    public GossipSettings {
        declarations = Collections.unmodifiableSortedMap(new TreeMap<>(declarations));
        peers = List.copyOf(peers);
        if (heartbeatMillis < 1 || linkTimeoutMillis <= heartbeatMillis) {
            throw new IllegalArgumentException("link timeout: " + linkTimeoutMillis
                    + " ms (expected: more than the heartbeat, " + heartbeatMillis + " ms)");
        }
        if (redialMinMillis < 1 || redialMaxMillis < redialMinMillis) {
            throw new IllegalArgumentException(
                    "redial: " + redialMinMillis + " to " + redialMaxMillis + " ms (expected: 1 <= min <= max)");
        }
    }
}
