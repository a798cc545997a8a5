/**
 * The HTTP side of a node. {@link dev.likewise.node.http.NodeHttp} starts and stops the public port and the admin port.
 *
 * <p>{@code server} speaks HTTP, and {@code auth} and {@code limit} admit callers. {@code likes} is the public API,
 * {@code live} and {@code events} push changes, and {@code admin} serves operators. They know the node only through
 * {@code node.api}.
 */
package dev.likewise.node.http;
