/**
 * Forgets users and posts ({@code docs/forgetting.md}, ADR 0028). {@link dev.likewise.node.erasure.Eraser} removes the
 * likes. Purging and trimming then delete the rows, as they do for every unlike. {@code Scrubber} finally rewrites the
 * files.
 */
package dev.likewise.node.erasure;
