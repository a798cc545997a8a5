/**
 * The Redis protocol, for trusted back ends: a key is a post, and a member is a user. See {@code docs/redis.md}.
 *
 * <pre>
 * socket - CommandQueue - RedisConnection - Writes, Queries, Handshake or Subscriber - Replies - socket
 * </pre>
 */
package dev.likewise.node.redis;
