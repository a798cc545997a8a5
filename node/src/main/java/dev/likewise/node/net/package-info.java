/** Outgoing connections and the causes of their failures, for nodes, gateways and the command line. */
package dev.likewise.node.net;
