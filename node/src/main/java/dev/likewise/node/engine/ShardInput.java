package dev.likewise.node.engine;

import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Message;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;

/** An input on its way to a shard. */
record ShardInput(int shard, Input input) {
    boolean isLane() {
        return input instanceof Input.Received received && received.message() instanceof Message.CountLane;
    }

    /** The size of its records or chunk; an estimate for count lane messages. */
    int recordBytes() {
        return input instanceof Input.Received received ? recordBytes(received.message()) : 0;
    }

    private static int recordBytes(Message message) {
        if (message instanceof Message.Records records) {
            return records.records().stream().mapToInt(one -> one.length).sum();
        }
        if (message instanceof Message.CountLane lane) {
            return CountLaneSettings.ROW_BYTES * lane.columns().size();
        }
        if (message instanceof Message.DigestRows rows) {
            return rows.content().length;
        }
        return message instanceof Message.SnapshotPart part ? part.content().length : 0;
    }
}
