/**
 * The gateway: the public API of a node over the cells, without any data (docs/cells.md, ADR 0037).
 *
 * <p>{@link dev.likewise.node.gateway.Gateway} gives the routes of {@code node.http} a remote {@code node.api}:
 * {@code RemoteTaps} and {@code RemoteReads}. Both ask {@code Cells}, which chooses a {@code CellLink} by the map of
 * the {@code MapKeeper}. {@code Parts} keeps the cells' parts of counts, and {@code Following} has them pushed.
 */
package dev.likewise.node.gateway;
