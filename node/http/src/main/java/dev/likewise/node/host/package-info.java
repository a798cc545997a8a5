/**
 * Runs a list of {@link dev.likewise.node.host.Feature}s behind the public port and the admin port. This package
 * depends on no particular feature; {@code node.Features} has the lists for a node and for a gateway.
 */
package dev.likewise.node.host;
