package dev.likewise.node.api;

import java.time.Instant;
import java.util.Map;
import java.util.SortedSet;

/**
 * The age of this node's data.
 *
 * @param asOf every region's acknowledged taps before this time are included, as far as this node knows
 * @param behind regions that this node heard nothing from for 5 s
 * @param lagMillis age of the data of each other region
 */
public record Freshness(Instant asOf, SortedSet<String> behind, Map<String, Long> lagMillis) {}
