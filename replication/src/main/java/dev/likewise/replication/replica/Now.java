package dev.likewise.replication.replica;

/**
 * The time of a step.
 *
 * @param wallMicros the wall clock, in microseconds since the Unix epoch; it may jump
 * @param ticks a monotonic clock for timeouts, in milliseconds from any start
 */
public record Now(long wallMicros, long ticks) {}
