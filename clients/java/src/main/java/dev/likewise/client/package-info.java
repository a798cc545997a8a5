/**
 * The Java client of Likewise. Start with {@link dev.likewise.client.Likewise}.
 *
 * <p>Unless they say otherwise, all types are thread-safe, and no method returns or accepts {@code null}. Ids are 1 to
 * 128 bytes of UTF-8 without control characters.
 *
 * <p>A method that calls the cluster blocks, and throws a {@link dev.likewise.client.LikewiseException} if the call
 * fails. Likes, lookups, batches, relations and the change feed also have methods with the suffix {@code Async}, which
 * return immediately, and whose futures fail with the same exception. Canceling such a future ends the retries, but
 * does not undo a write.
 *
 * <p>{@code Likewise} and the types that its methods use are the stable API. A minor release may add methods, enum
 * constants and record components, so construct and deconstruct its records only in tests. {@link
 * dev.likewise.client.AdminClient}, {@link dev.likewise.client.NodeClient} and their values are for operators' tools,
 * and may change in a minor release. Whatever this Javadoc omits is internal.
 */
package dev.likewise.client;
