/**
 * Pushes counts to clients as they change, over WebSocket and server-sent events.
 * {@link dev.likewise.node.feature.live.LiveHub} reads the changed counts and hands them to the clients' event loops.
 * The first change of an idle post is pushed immediately, and further changes once per tick, so the cost depends on the
 * number of posts and clients rather than on the number of taps.
 */
package dev.likewise.node.feature.live;
