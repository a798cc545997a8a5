/**
 * Erases users and posts ({@code docs/how-to/operate/erasure.md}, ADR 0028).
 * {@link dev.likewise.node.feature.erasure.ErasureRounds} removes their registers. Tombstone garbage collection and log
 * trimming then delete the rows, as for any unlike, and {@code Scrubber} finally rewrites the files.
 */
package dev.likewise.node.feature.erasure;
