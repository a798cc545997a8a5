/**
 * Cold storage ({@code docs/cold-storage.md}). {@link dev.likewise.cli.consumer.archive.Archiver} writes exports and
 * changes into an {@link dev.likewise.cli.consumer.archive.Archive}, and {@link dev.likewise.cli.consumer.archive.Rebuild}
 * makes the lines of an import from them.
 */
package dev.likewise.cli.consumer.archive;
