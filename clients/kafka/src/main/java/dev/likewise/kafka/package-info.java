/** The records and settings that the source connector and the Streams application share (ADR 0054). */
package dev.likewise.kafka;
