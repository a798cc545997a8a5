/**
 * The change feed: the logs of all origins as writes of registers, and the exports from which a consumer starts. This
 * package only reads, and has no clock. The caller says how much of each log is durable. See {@code docs/events.md}.
 */
package dev.likewise.replication.feed;
