/**
 * A node's view of its own cell, which is a cluster that owns only a range of the users (ADR 0037).
 * {@link dev.likewise.node.cells.local.LocalCell} follows the cell state and tells the engine whose writes to accept, and
 * {@link dev.likewise.node.cells.local.LocalSplit} drives the splits. During a split,
 * {@code RegisterCounts} and {@code CellReads} count and list only this node's half.
 */
package dev.likewise.node.cells.local;
