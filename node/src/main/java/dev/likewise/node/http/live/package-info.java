/**
 * Pushes counts as they change. Once a tick, {@link dev.likewise.node.http.live.LiveHub} reads the changed counts and
 * hands them to the clients' event loops. The cost depends on the number of posts and clients, not on the number of
 * taps.
 */
package dev.likewise.node.http.live;
