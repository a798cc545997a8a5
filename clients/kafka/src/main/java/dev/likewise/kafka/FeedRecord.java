package dev.likewise.kafka;

import dev.likewise.crdt.Ids;
import java.util.Objects;

/**
 * A record of {@link Topic#CHANGES}.
 *
 * @param export the unique id of the export that this record is part of, or that it follows
 * @param partitions how many partitions the connector assumes the topic to have
 * @param register only for {@link Type#EXPORTED} and {@link Type#CHANGED}
 * @param covered only for {@link Type#EXPORT_END}
 */
public record FeedRecord(Type type, String export, int partitions, Register register, FeedPartition covered) {
    /** What a record says. */
    public enum Type {
        /** The export contains a register. */
        EXPORTED,
        /** The export has no further registers. This record is sent to every partition of the topic. */
        EXPORT_END,
        /** A register was written after the export began. */
        CHANGED,
        /** Nothing. Kafka Connect stores a cursor only together with a record. */
        HEARTBEAT
    }

    /**
     * Parses and validates a record's value, which may be {@code null}.
     *
     * @throws RuntimeException if it is malformed
     */
    public static FeedRecord parse(byte[] value, int topicPartitions) {
        FeedRecord record = Objects.requireNonNull(Json.read(value, FeedRecord.class), "the record has no value");
        Ids.check("export", Objects.requireNonNull(record.export, "export: missing"));
        if (record.partitions != topicPartitions) {
            // A like would count in two partitions.
            throw new IllegalArgumentException(
                    "set " + CommonSettings.PARTITIONS + " to " + topicPartitions + " in the connector");
        }
        switch (Objects.requireNonNull(record.type, "type: missing")) {
            case EXPORTED, CHANGED ->
                Objects.requireNonNull(record.register, "register: missing").validate();
            case EXPORT_END -> Objects.requireNonNull(record.covered, "covered: missing");
            case HEARTBEAT -> {}
        }
        return record;
    }
}
