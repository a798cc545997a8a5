/**
 * A gateway's client for the cells, which lets a process without any data serve the public API
 * (docs/internals/cells.md, ADR 0037). Start at {@link dev.likewise.node.gateway.CellClient}.
 *
 * <p>{@code RemoteWrites} and {@code RemoteReads} implement the ports of {@code node.api}. Both call {@code Cells},
 * which selects a {@code CellLink} according to the map in the {@code CellMapTracker}. {@code PartialCounts} caches
 * each cell's part of a count, and {@code CellSubscriptions} has the cells push changes to those parts.
 */
package dev.likewise.node.gateway;
