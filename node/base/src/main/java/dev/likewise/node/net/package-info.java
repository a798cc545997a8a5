/** Outgoing connections of nodes and gateways. */
package dev.likewise.node.net;
