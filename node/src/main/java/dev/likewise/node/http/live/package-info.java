/**
 * Pushes counts as they change. {@link dev.likewise.node.http.live.LiveHub} reads the changed counts and hands them to
 * the clients' event loops: the first change of a quiet post at once, further ones once a tick. The cost depends on the
 * number of posts and clients, not on the number of taps.
 */
package dev.likewise.node.http.live;
