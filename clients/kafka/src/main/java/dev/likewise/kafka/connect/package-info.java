/** The Kafka Connect source connector, which copies the change feed to a topic. */
package dev.likewise.kafka.connect;
