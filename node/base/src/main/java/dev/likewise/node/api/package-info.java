/**
 * The ports through which features and protocols use a node or a gateway, and the values that pass through them.
 * Nothing in this package depends on HTTP or Redis.
 *
 * <p>Start at {@link dev.likewise.node.api.Writes} and {@link dev.likewise.node.api.Reads}, which the engine implements
 * on a node and the cell client implements on a gateway. Errors are reported as a
 * {@link dev.likewise.node.api.ServiceException}. The records that describe responses of the admin API are serialized
 * to JSON by the node and parsed by the command line, so their component names are part of that API.
 */
package dev.likewise.node.api;
