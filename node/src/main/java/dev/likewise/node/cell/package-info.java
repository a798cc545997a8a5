/**
 * A node's side of being a cell: a cluster that has only some of the users (ADR 0037). {@link
 * dev.likewise.node.cell.LocalCell} keeps the map, and tells the engine whose taps to take. While the cell divides,
 * {@code RegisterCounts} and {@code CellReads} count and list only the own half.
 */
package dev.likewise.node.cell;
