/** Encodes and decodes log records, snapshots and messages. The formats are in {@code src/main/protobuf}. */
package dev.likewise.replication.wire;
