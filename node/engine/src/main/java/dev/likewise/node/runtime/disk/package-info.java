/**
 * A node's data directory and everything in it besides the store: marker files, re-bootstrapping as a new replica,
 * backups, restores, quarantined stores and the recovery of their writes.
 *
 * <p>{@link dev.likewise.node.runtime.disk.DataHome} opens the directory for a running node.
 * {@link dev.likewise.node.runtime.disk.Restore} and {@link dev.likewise.node.runtime.disk.QuarantinedStore} work
 * offline.
 */
package dev.likewise.node.runtime.disk;
