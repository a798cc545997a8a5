package dev.likewise.cli.consumer.kafka;

import dev.likewise.cli.consumer.Ledger;
import dev.likewise.crdt.Ids;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.json.JsonText;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The record that each transaction writes to the cursor's topic. With the state's topic, it is all that a sink needs to
 * go on.
 *
 * @param history a random name that the first sink has given to these topics
 * @param stateId Kafka's id of the state's topic
 * @param statePartitions how many partitions of the state's topic are used. It never changes: compaction works within
 *     one partition, so a key must not move
 * @param countPartitions the same for the counts
 * @param number of the transaction
 * @param cursor of the feed; empty at first, and during an export
 * @param owedLists how many records of this topic, from {@link #owedKey owedKey(0)} on, name posts whose newest count
 *     is not in Kafka yet
 */
record Checkpoint(
        String history,
        String stateId,
        int statePartitions,
        int countPartitions,
        long number,
        String cursor,
        int owedLists) {
    static final String KEY = "cursor";

    static Checkpoint first(Topics.Found topics) {
        String history = Long.toHexString(UUID.randomUUID().getLeastSignificantBits());
        return new Checkpoint(history, topics.stateId(), topics.statePartitions(), topics.countPartitions(), 0, "", 0);
    }

    static String owedKey(int list) {
        return "owed." + list;
    }

    Checkpoint next(String newCursor, int newOwedLists) {
        return new Checkpoint(history, stateId, statePartitions, countPartitions, number + 1, newCursor, newOwedLists);
    }

    /**
     * The ledger's own note of how much of the state's topic it has.
     *
     * @param history that of the checkpoints
     * @param offsets for each partition, the next record to read
     * @param completeMillis the ledger has all tombstones that were written before this time
     */
    record Bookmark(String history, List<Long> offsets, long completeMillis) {
        private static final byte[] ROW = {'b'};

        static Optional<Bookmark> of(Ledger.Batch batch) {
            return Optional.ofNullable(batch.get(ROW))
                    .map(row -> JsonObject.read(row).as(Bookmark.class));
        }

        void writeTo(Ledger.Batch batch) {
            batch.put(ROW, Ids.utf8(JsonText.of(this)));
        }
    }
}
