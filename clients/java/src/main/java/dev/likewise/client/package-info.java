/**
 * The Java client of Likewise. Start with {@link dev.likewise.client.Likewise}.
 *
 * <p>All types are thread-safe, and no method returns {@code null} or, unless it says so, accepts it. Ids are 1 to 128
 * bytes of UTF-8 without control characters.
 *
 * <p>A method that calls the cluster blocks, and throws a {@link dev.likewise.client.LikewiseException} if the call
 * fails. Its counterpart with the suffix {@code Async} returns immediately, and its future fails with the same
 * exception. Canceling that future ends the retries, but does not undo a write.
 */
package dev.likewise.client;
