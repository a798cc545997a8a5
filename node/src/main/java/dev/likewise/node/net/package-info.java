/** Outgoing connections and the causes of their failures, for links between nodes and from gateways to cells. */
package dev.likewise.node.net;
