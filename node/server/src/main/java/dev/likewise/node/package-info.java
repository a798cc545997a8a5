/**
 * The server around the state machines of {@code replication}. {@link dev.likewise.node.Node} and
 * {@link dev.likewise.node.Gateway} start and stop the two kinds of process, {@link dev.likewise.node.NodeInstance}
 * assembles a node's components, and {@link dev.likewise.node.Features} lists the features that each runs.
 * {@code ARCHITECTURE.md} shows the modules that it assembles.
 */
package dev.likewise.node;
