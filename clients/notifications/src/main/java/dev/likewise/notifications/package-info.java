/**
 * Aggregates likes, comments and follows into notifications. {@code likewise notify} and the Kafka Streams application supply the store and
 * deliver the results, and the tests of the former cover the rules.
 */
package dev.likewise.notifications;
