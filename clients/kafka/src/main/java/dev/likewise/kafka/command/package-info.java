/** The {@code likewise-kafka} command. */
package dev.likewise.kafka.command;
