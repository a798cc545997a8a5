package dev.likewise.replication.replica;

import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordBuilder;

/**
 * Limits of one shard's replica.
 *
 * @param maxClockDriftMicros how far ahead of the wall clock others are followed
 * @param windowBytes how many bytes of records may be on their way to one peer, not yet acknowledged; one record is always
 *     allowed
 * @param pullBytes how many bytes one pull is answered with
 * @param relayGraceMillis how long an origin may fail to deliver before its records are pulled from another
 * @param resendMillis after which records that were not acknowledged are sent again; doubles up to sixteen times
 * @param recordBytes where a log record is ended and the next one begun; below {@code StoredRecord.MAX_BYTES} by the
 *     size of one more row
 * @param retention how long the log is kept
 * @param purge when tombstones go
 * @param snapshots how snapshots are sent and taken
 * @param lane the count lane
 * @param digestMillis the pause between two digests with one peer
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

    /** The rest as in production. */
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
     * How long one shard's log is kept beyond what all peers have.
     *
     * @param logBytes how much of one origin's log is kept for peers that do not have it; those come later by snapshot
     * @param logMillis how long
     * @param eventBytes how much of the own log is kept for consumers of events, whatever the peers need
     * @param eventMillis how long, unless there is more than {@code eventBytes}
     * @param everyMillis the pause between two trims
     */
    public record RetentionSettings(long logBytes, long logMillis, long eventBytes, long eventMillis, long everyMillis) {
        private static final long DAY_MILLIS = 86_400_000;

        /** 64 MiB and 3 days for peers, 64 MiB and 7 days for events; of sixteen shards, 1 GiB each. */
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
     * @param ageMicros how far the clock has to be past a tombstone, in microseconds: the oldest that a late tap may be
     * @param everyMillis the pause between two sweeps of the purge queue
     * @param rows how many rows of the queue one step looks at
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
     * How snapshots are sent and taken.
     *
     * @param chunkRows how many rows one chunk has at the most, which is also what one step merges
     * @param windowChunks how many chunks may be asked for and not be there yet
     * @param retryMillis after which chunks that did not come are asked for again, then after pauses that double
     * @param giveUpMillis how long a source may be silent before the snapshot is asked of another; as long a source keeps a
     *     snapshot that nobody asks for
     * @param viewsMax how many snapshots of one shard are served at once; more are refused, and asked for again later
     */
    public record SnapshotSettings(int chunkRows, int windowChunks, long retryMillis, long giveUpMillis, int viewsMax) {
        /** Where a chunk ends, whatever its rows, in bytes; about. */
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
     * The count lane.
     *
     * @param everyMillis the least pause between two frames to one peer
     * @param frameSubjects how many subjects one frame has at the most
     * @param subjectsMax how many subjects are remembered for each peer that is behind or gone, and as many of each peer that
     *     sends; beyond that the lane leaves some out, and their counts come with the records
     * @param pieceBytes how many bytes of records are looked through at once for what a peer lacks
     */
    public record CountLaneSettings(long everyMillis, int frameSubjects, int subjectsMax, int pieceBytes) {
        /** About what a subject and its column take in a frame. */
        public static final int ROW_BYTES = 40;

        /** 100 ms, 2,000 subjects a frame, 50,000 remembered, 32 KiB a piece. */
        public static final CountLaneSettings STANDARD = new CountLaneSettings(100, 2_000, 50_000, 32 << 10);

        public CountLaneSettings {
            LeastValues.require("lane pause, ms", everyMillis, 1);
            LeastValues.require("lane frame, subjects", frameSubjects, 1);
            LeastValues.require("lane, subjects", subjectsMax, 1);
            LeastValues.require("lane piece, bytes", pieceBytes, 1);
        }
    }

    /**
     * Checks that settings are not too small. A class of its own, as the settings in {@link ReplicaSettings} would otherwise
     * need that class to be initialized, which needs theirs.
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
