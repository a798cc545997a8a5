/**
 * The rules for cells, without I/O. {@link dev.likewise.replication.cells.Split} takes a node through a split,
 * {@link dev.likewise.replication.cells.CellIdentity} decides which maps a node accepts, and
 * {@link dev.likewise.replication.cells.CellNode} decides which nodes a gateway trusts. See
 * {@code docs/internals/cells.md}.
 */
package dev.likewise.replication.cells;
