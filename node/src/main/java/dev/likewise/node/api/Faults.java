package dev.likewise.node.api;

import java.util.List;
import java.util.Map;

/** Faults that are injected into this node, in development and chaos modes only. Safe for all threads. */
public interface Faults {
    /**
     * Puts a fault on the link to a peer. It replaces the earlier fault in that direction.
     *
     * @param peer a replica id, {@code region/node}, a node name, or a region for all its nodes
     * @throws IllegalArgumentException if this names no peer, or peers of several regions
     */
    void putLinkFault(String peer, LinkFault fault);

    /** Removes all faults from a link. */
    void healLink(String peer);

    /** The active faults, by replica id or {@code region/node}. */
    Map<String, List<LinkFault>> linkFaults();

    /** Moves this node's wall clock away from the true time; 0 corrects it. */
    void setClockOffsetMillis(long offset);

    long clockOffsetMillis();

    /** Puts a fault on this node's disk. It replaces the earlier one. */
    void putDiskFault(DiskFault fault);

    /** The active fault, or {@link DiskFault#NONE}. */
    DiskFault diskFault();

    /**
     * A fault on writes to a node's disk; reads work normally.
     *
     * @param fsyncDelayMillis added to each sync, from 0 to {@link #DELAY_MILLIS_MAX}
     * @param fail whether every write and every sync fails, as on a broken disk that is not full
     */
    record DiskFault(long fsyncDelayMillis, boolean fail) {
        /** A working disk. */
        public static final DiskFault NONE = new DiskFault(0, false);

        /** With a longer delay, a stopping node would give up waiting for its last sync. */
        public static final long DELAY_MILLIS_MAX = 5_000;

        public DiskFault {
            if (fsyncDelayMillis < 0 || fsyncDelayMillis > DELAY_MILLIS_MAX) {
                throw new IllegalArgumentException(
                        "fsync_delay_ms: " + fsyncDelayMillis + " (expected: 0 to " + DELAY_MILLIS_MAX + ")");
            }
        }
    }

    /**
     * A fault that is injected into a link, in development and chaos modes.
     *
     * @param direction seen from this node
     * @param cut whether all frames are lost
     * @param delayMillis added to each frame
     * @param jitterMillis largest random delay on top; frames keep their order
     * @param loss the share of frames that is dropped, 0 to 1
     * @param bytesPerSecond limit of the rate; 0 for none
     * @param forMillis the fault ends after this time; 0 for never
     */
    record LinkFault(
            Direction direction,
            boolean cut,
            long delayMillis,
            long jitterMillis,
            double loss,
            long bytesPerSecond,
            long forMillis) {
        /** The direction of the affected frames. */
        public enum Direction {
            IN,
            OUT,
            BOTH
        }

        public LinkFault {
            requireAtLeastZero("delay_ms", delayMillis);
            requireAtLeastZero("jitter_ms", jitterMillis);
            requireAtLeastZero("bytes_per_second", bytesPerSecond);
            requireAtLeastZero("for_ms", forMillis);
            if (!(loss >= 0 && loss <= 1)) {
                throw new IllegalArgumentException("loss: " + loss + " (expected: 0 to 1)");
            }
        }

        private static void requireAtLeastZero(String name, long value) {
            if (value < 0) {
                throw new IllegalArgumentException(name + ": " + value + " (expected: >= 0)");
            }
        }
    }
}
