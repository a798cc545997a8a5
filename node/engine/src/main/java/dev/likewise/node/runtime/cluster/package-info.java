/** Connects a node's engine to its links, and reports the node's place in the cluster. Start at {@code Replicator}. */
package dev.likewise.node.runtime.cluster;
