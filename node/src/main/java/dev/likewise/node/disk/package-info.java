/**
 * The data directory of a node, and everything beside the store in it: marker files, starting over as another replica,
 * backups, restores, stores that were set aside and the recovery of their taps.
 *
 * <p>{@link dev.likewise.node.disk.DataHome} opens the directory for a running node. {@link
 * dev.likewise.node.disk.Restore}, {@link dev.likewise.node.disk.SetAside} and {@link
 * dev.likewise.node.disk.DataInspection} work without a node.
 */
package dev.likewise.node.disk;
