package dev.likewise.replication.replica;

import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordBuilder;

/**
 * The limits of one shard's replica.
 *
 * @param maxClockDriftMicros how far ahead of the wall clock the replica follows other clocks
 * @param windowBytes the most unacknowledged bytes of records for one peer; one record is always allowed
 * @param pullBytes the most bytes of records in one message, pushed or pulled
 * @param relayGraceMillis how long to wait for an origin before pulling its records from another peer
 * @param resendMillis when to send unacknowledged records again; the pause doubles, up to 16 times this value
 * @param recordBytes the size at which a record is sealed; one more row must fit into {@code StoredRecord.MAX_BYTES}
 * @param retention how long the log is kept
 * @param purge when tombstones are purged
 * @param snapshots how snapshots are served and fetched
 * @param lane the limits of the count lane
 * @param digestMillis the pause between two comparisons
 */
public record ReplicaSettings(
        long maxClockDriftMicros,
        int windowBytes,
        int pullBytes,
        long relayGraceMillis,
        long resendMillis,
        int recordBytes,
        RetentionSettings retention,
        PurgeSettings purge,
        SnapshotSettings snapshots,
        CountLaneSettings lane,
        long digestMillis) {
    private static final long DIGEST_MILLIS = 300_000;

    /** The settings in production. */
    public static final ReplicaSettings STANDARD =
            new ReplicaSettings(500_000, 512 << 10, 256 << 10, 2_000, 3_000, 256 << 10);

    private static final int RECORD_BYTES_MAX = StoredRecord.MAX_BYTES - RecordBuilder.ROW_BYTES_MAX;

    /** Uses the standard values for all other settings. */
    public ReplicaSettings(
            long maxClockDriftMicros,
            int windowBytes,
            int pullBytes,
            long relayGraceMillis,
            long resendMillis,
            int recordBytes) {
        this(
                maxClockDriftMicros,
                windowBytes,
                pullBytes,
                relayGraceMillis,
                resendMillis,
                recordBytes,
                RetentionSettings.STANDARD,
                PurgeSettings.STANDARD,
                SnapshotSettings.STANDARD,
                CountLaneSettings.STANDARD,
                DIGEST_MILLIS);
    }

    public ReplicaSettings {
        LeastValues.require("max clock drift, µs", maxClockDriftMicros, 0);
        LeastValues.require("window, bytes", windowBytes, 1);
        LeastValues.require("pull, bytes", pullBytes, 1);
        LeastValues.require("relay grace, ms", relayGraceMillis, 1);
        LeastValues.require("resend, ms", resendMillis, 1);
        LeastValues.require("record, bytes", recordBytes, 1);
        if (recordBytes > RECORD_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "record, bytes: " + recordBytes + " (expected: <= " + RECORD_BYTES_MAX + ")");
        }
        LeastValues.require("digest pause, ms", digestMillis, 1);
    }

    /**
     * How long one shard keeps its logs.
     *
     * @param logBytes how much of each origin's log is kept for peers that lack it; beyond that they need a snapshot
     * @param logMillis how long records are kept for such peers
     * @param eventBytes how much of the own log is kept for consumers of events, even if all peers have it
     * @param eventMillis how long records are kept for consumers, within {@code eventBytes}
     * @param everyMillis the pause between two trims
     */
    public record RetentionSettings(
            long logBytes, long logMillis, long eventBytes, long eventMillis, long everyMillis) {
        private static final long DAY_MILLIS = 86_400_000;

        /** 64 MiB and 3 days for peers, 64 MiB and 7 days for events. With 16 shards, each limit is 1 GiB. */
        public static final RetentionSettings STANDARD =
                new RetentionSettings(64 << 20, 3 * DAY_MILLIS, 64 << 20, 7 * DAY_MILLIS, 10_000);

        public RetentionSettings {
            LeastValues.require("log retention, bytes", logBytes, 0);
            LeastValues.require("log retention, ms", logMillis, 0);
            LeastValues.require("events retention, bytes", eventBytes, 0);
            LeastValues.require("events retention, ms", eventMillis, 0);
            LeastValues.require("trim pause, ms", everyMillis, 1);
        }
    }

    /**
     * When tombstones are purged.
     *
     * @param ageMicros the least age of a tombstone, which is the largest age of a late tap
     * @param everyMillis the pause between two sweeps of the purge queue
     * @param rows how many rows of the queue one step reads
     */
    public record PurgeSettings(long ageMicros, long everyMillis, int rows) {
        /** 24 hours, a sweep a minute, 500 rows a step. */
        public static final PurgeSettings STANDARD = new PurgeSettings(86_400_000_000L, 60_000, 500);

        public PurgeSettings {
            LeastValues.require("tap age limit, µs", ageMicros, 0);
            LeastValues.require("purge pause, ms", everyMillis, 1);
            LeastValues.require("purge rows", rows, 1);
        }
    }

    /**
     * How snapshots are served and fetched.
     *
     * @param chunkRows the most rows in a chunk; a step merges one chunk
     * @param windowChunks the most open requests for chunks
     * @param retryMillis when to ask again for a missing chunk; the pause then doubles
     * @param giveUpMillis how long each side waits for a silent peer before it gives the snapshot up
     * @param viewsMax how many snapshots a shard serves at once; it refuses further peers, and they ask again later
     */
    public record SnapshotSettings(int chunkRows, int windowChunks, long retryMillis, long giveUpMillis, int viewsMax) {
        /** A chunk ends at about this size, even if it could have more rows. */
        public static final int CHUNK_BYTES = 256 << 10;

        /** 1,000 rows, 8 chunks, 2 seconds, 30 seconds, 4 at once. */
        public static final SnapshotSettings STANDARD = new SnapshotSettings(1_000, 8, 2_000, 30_000, 4);

        public SnapshotSettings {
            LeastValues.require("snapshot chunk, rows", chunkRows, 1);
            LeastValues.require("snapshot window, chunks", windowChunks, 1);
            LeastValues.require("snapshot retry, ms", retryMillis, 1);
            LeastValues.require("snapshot give up, ms", giveUpMillis, 1);
            LeastValues.require("snapshots served", viewsMax, 1);
        }
    }

    /**
     * The limits of the count lane.
     *
     * @param everyMillis the shortest pause between two messages to one peer
     * @param frameSubjects the most subjects in one message
     * @param subjectsMax the most subjects that sender and receiver remember for each peer; the counts of further
     *     subjects arrive with the records
     * @param pieceBytes how many bytes of records one step scans for changed subjects
     */
    public record CountLaneSettings(long everyMillis, int frameSubjects, int subjectsMax, int pieceBytes) {
        /** The estimated size of a subject and its column in a frame. */
        public static final int ROW_BYTES = 40;

        /**
         * 100 ms, 2,000 subjects a frame, 50,000 remembered, 256 KiB a piece. After a cut, each shard reads a window of
         * records again. A step reads one piece, and steps are slow while they apply the records of other shards.
         */
        public static final CountLaneSettings STANDARD = new CountLaneSettings(100, 2_000, 50_000, 256 << 10);

        public CountLaneSettings {
            LeastValues.require("lane pause, ms", everyMillis, 1);
            LeastValues.require("lane frame, subjects", frameSubjects, 1);
            LeastValues.require("lane, subjects", subjectsMax, 1);
            LeastValues.require("lane piece, bytes", pieceBytes, 1);
        }
    }

    /**
     * Checks lower bounds. It is a separate class to avoid a cycle: the nested settings must not initialize
     * {@link ReplicaSettings}, whose constant needs theirs.
     */
    private static final class LeastValues {
        private LeastValues() {}

        static void require(String name, long value, long least) {
            if (value < least) {
                throw new IllegalArgumentException(name + ": " + value + " (expected: >= " + least + ")");
            }
        }
    }
}
