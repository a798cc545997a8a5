package dev.likewise.replication.replica;

import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaBuilder;

/**
 * The limits of one shard's replica.
 *
 * @param maxClockDriftMicros how far ahead of the wall clock the replica follows other clocks
 * @param windowBytes the maximum unacknowledged bytes of deltas per peer; one delta is always allowed
 * @param pullBytes the maximum bytes of deltas in one message, pushed or pulled
 * @param relayGraceMillis how long to wait for an origin before pulling its deltas from another peer
 * @param resendMillis the retransmission timeout for deltas, which doubles up to 16 times this value
 * @param deltaBytes the size at which a delta is sealed; one more row must fit into {@code StoredDelta.MAX_BYTES}
 * @param retention how long the log is kept
 * @param purge when tombstones are purged
 * @param snapshots how snapshots are served and fetched
 * @param lane the limits of the count lane
 * @param digestMillis the interval between anti-entropy passes
 */
public record ReplicaSettings(
        long maxClockDriftMicros,
        int windowBytes,
        int pullBytes,
        long relayGraceMillis,
        long resendMillis,
        int deltaBytes,
        RetentionSettings retention,
        PurgeSettings purge,
        SnapshotSettings snapshots,
        CountLaneSettings lane,
        long digestMillis) {
    private static final long DIGEST_MILLIS = 3_600_000;

    /** The production defaults. */
    public static final ReplicaSettings STANDARD =
            new ReplicaSettings(500_000, 512 << 10, 256 << 10, 2_000, 3_000, 256 << 10);

    private static final int DELTA_BYTES_MAX = StoredDelta.MAX_BYTES - DeltaBuilder.ROW_BYTES_MAX;

    /** Uses the standard values for all other settings. */
    public ReplicaSettings(
            long maxClockDriftMicros,
            int windowBytes,
            int pullBytes,
            long relayGraceMillis,
            long resendMillis,
            int deltaBytes) {
        this(
                maxClockDriftMicros,
                windowBytes,
                pullBytes,
                relayGraceMillis,
                resendMillis,
                deltaBytes,
                RetentionSettings.STANDARD,
                PurgeSettings.STANDARD,
                SnapshotSettings.STANDARD,
                CountLaneSettings.STANDARD,
                DIGEST_MILLIS);
    }

    public ReplicaSettings {
        LowerBounds.require("max clock drift, µs", maxClockDriftMicros, 0);
        LowerBounds.require("window, bytes", windowBytes, 1);
        LowerBounds.require("pull, bytes", pullBytes, 1);
        LowerBounds.require("relay grace, ms", relayGraceMillis, 1);
        LowerBounds.require("resend, ms", resendMillis, 1);
        LowerBounds.require("delta, bytes", deltaBytes, 1);
        if (deltaBytes > DELTA_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "delta, bytes: " + deltaBytes + " (expected: <= " + DELTA_BYTES_MAX + ")");
        }
        LowerBounds.require("anti-entropy interval, ms", digestMillis, 1);
    }

    /**
     * How long one shard retains its delta logs.
     *
     * @param logBytes how much of each origin's log is kept for peers that lack it; beyond that they need a snapshot
     * @param logMillis how long deltas are kept for such peers
     * @param eventBytes how much of each origin's log is kept for event consumers, even if all peers have it
     * @param eventMillis how long deltas are kept for consumers, within {@code eventBytes}
     * @param intervalMillis the interval between trims
     */
    public record RetentionSettings(
            long logBytes, long logMillis, long eventBytes, long eventMillis, long intervalMillis) {
        private static final long DAY_MILLIS = 86_400_000;

        /** 64 MiB and 3 days for peers, 64 MiB and 7 days for events. With 16 shards, each limit is 1 GiB. */
        public static final RetentionSettings STANDARD =
                new RetentionSettings(64 << 20, 3 * DAY_MILLIS, 64 << 20, 7 * DAY_MILLIS, 10_000);

        public RetentionSettings {
            LowerBounds.require("log retention, bytes", logBytes, 0);
            LowerBounds.require("log retention, ms", logMillis, 0);
            LowerBounds.require("events retention, bytes", eventBytes, 0);
            LowerBounds.require("events retention, ms", eventMillis, 0);
            LowerBounds.require("trim interval, ms", intervalMillis, 1);
        }
    }

    /**
     * When tombstones are purged.
     *
     * @param ageMicros the minimum age of a tombstone, which equals the maximum age of a late tap
     * @param intervalMillis the interval between sweeps of the purge queue
     * @param rows how many rows of the queue one step reads
     */
    public record PurgeSettings(long ageMicros, long intervalMillis, int rows) {
        /** A minimum age of 24 hours, one sweep per minute, and 500 rows per step. */
        public static final PurgeSettings STANDARD = new PurgeSettings(86_400_000_000L, 60_000, 500);

        public PurgeSettings {
            LowerBounds.require("tap age limit, µs", ageMicros, 0);
            LowerBounds.require("purge interval, ms", intervalMillis, 1);
            LowerBounds.require("purge rows", rows, 1);
        }
    }

    /**
     * How snapshots are served and fetched.
     *
     * @param chunkRows the maximum number of rows in a chunk; a step merges one chunk
     * @param windowChunks the maximum number of outstanding chunk requests
     * @param retryMillis when to request a missing chunk again; the delay then doubles
     * @param timeoutMillis how long each side waits for an unresponsive peer before it aborts the snapshot
     * @param servedMax how many snapshots a shard serves at once; further peers are rejected and retry later
     */
    public record SnapshotSettings(
            int chunkRows, int windowChunks, long retryMillis, long timeoutMillis, int servedMax) {
        /** A chunk ends at about this size, even if it could have more rows. */
        public static final int CHUNK_BYTES = 256 << 10;

        /** 1,000 rows per chunk, a window of 8 chunks, retry after 2 s, timeout after 30 s, and 4 snapshots at once. */
        public static final SnapshotSettings STANDARD = new SnapshotSettings(1_000, 8, 2_000, 30_000, 4);

        public SnapshotSettings {
            LowerBounds.require("snapshot chunk, rows", chunkRows, 1);
            LowerBounds.require("snapshot window, chunks", windowChunks, 1);
            LowerBounds.require("snapshot retry, ms", retryMillis, 1);
            LowerBounds.require("snapshot timeout, ms", timeoutMillis, 1);
            LowerBounds.require("snapshots served", servedMax, 1);
        }
    }

    /**
     * The limits of the count lane.
     *
     * @param intervalMillis the minimum interval between messages to one peer
     * @param frameSubjects the maximum number of subjects in one message
     * @param subjectsMax the maximum number of subjects that sender and receiver track per peer; the counts of further
     *     subjects arrive with the deltas
     * @param scanBytes how many bytes of deltas one step scans for changed subjects
     */
    public record CountLaneSettings(long intervalMillis, int frameSubjects, int subjectsMax, int scanBytes) {
        /** The estimated size of a subject and its counter entry in a frame. */
        public static final int ROW_BYTES = 40;

        /**
         * 100 ms, 2,000 subjects per frame, 50,000 tracked subjects, and 256 KiB per scan batch. After a network
         * partition, each shard rereads a window of deltas. A step scans one batch, and steps are slow while they apply
         * the deltas of other shards.
         */
        public static final CountLaneSettings STANDARD = new CountLaneSettings(100, 2_000, 50_000, 256 << 10);

        public CountLaneSettings {
            LowerBounds.require("lane interval, ms", intervalMillis, 1);
            LowerBounds.require("lane frame, subjects", frameSubjects, 1);
            LowerBounds.require("lane, subjects", subjectsMax, 1);
            LowerBounds.require("lane scan, bytes", scanBytes, 1);
        }
    }

    /**
     * Checks lower bounds. It is a separate class to avoid a cycle: the nested settings must not initialize
     * {@link ReplicaSettings}, whose constant needs theirs.
     */
    private static final class LowerBounds {
        private LowerBounds() {}

        static void require(String name, long value, long minimum) {
            if (value < minimum) {
                throw new IllegalArgumentException(name + ": " + value + " (expected: >= " + minimum + ")");
            }
        }
    }
}
