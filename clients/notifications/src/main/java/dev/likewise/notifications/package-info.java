/**
 * Aggregates likes, comments and follows into notifications. {@code likewise notify} and the Kafka Streams application supply the store and
 * deliver the results.
 */
package dev.likewise.notifications;
