/** The Kafka Streams application, which turns the connector's registers into events, state and totals. */
package dev.likewise.kafka.streams;
