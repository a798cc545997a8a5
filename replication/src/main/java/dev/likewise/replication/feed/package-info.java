/**
 * The change feed of one replica: the own logs of its shards, as events of likes. This package only reads, and has no
 * clock. The caller says how much of each log is durable. {@code docs/counting.md}, "Events", says how the deltas add
 * up.
 */
package dev.likewise.replication.feed;
