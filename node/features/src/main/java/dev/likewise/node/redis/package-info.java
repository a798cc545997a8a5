/**
 * The Redis protocol, for trusted back ends: a key is a post, and the members of its set are users. See
 * {@code docs/how-to/integrate/redis.md}.
 *
 * <pre>
 * socket - CommandQueue - RedisConnection - RedisWrites, Queries, Handshake or Subscriber - Replies - socket
 * </pre>
 */
package dev.likewise.node.redis;
