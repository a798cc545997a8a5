/**
 * The change feed: this replica's own log as events, by pages or as a stream. {@code EventFeed} reads the pages, and
 * {@code EventCursors} encodes positions. The node keeps only a cursor for each follower.
 */
package dev.likewise.node.http.events;
