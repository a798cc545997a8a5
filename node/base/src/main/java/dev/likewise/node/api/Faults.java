package dev.likewise.node.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;

/** Injects faults into this node, in development and chaos modes only. Thread-safe. */
public interface Faults {
    /**
     * Injects a fault into the link to a peer, replacing any earlier fault in the same direction.
     *
     * @param peer a replica id, {@code region/node}, a node name, or a region for all of its nodes
     * @throws IllegalArgumentException if {@code peer} matches no peer, or matches peers in several regions
     */
    void putLinkFault(String peer, LinkFault fault);

    /** Removes all faults from a link. */
    void healLink(String peer);

    /** Returns the active faults, keyed by replica id or {@code region/node}. */
    Map<String, List<LinkFault>> linkFaults();

    /** Offsets this node's wall clock from the true time; 0 removes the offset. */
    void setClockOffsetMillis(long offset);

    long clockOffsetMillis();

    /** Injects a fault into this node's disk, replacing any earlier one. */
    void putDiskFault(DiskFault fault);

    /** Returns the active disk fault, or {@link DiskFault#NONE}. */
    DiskFault diskFault();

    /**
     * A fault that affects writes to a node's disk, but not reads.
     *
     * @param fsyncDelayMillis the delay added to each sync, from 0 to {@link #DELAY_MILLIS_MAX}
     * @param fail whether every write and sync fails, as on a disk that is faulty rather than full
     */
    record DiskFault(long fsyncDelayMillis, boolean fail) {
        /** A working disk. */
        public static final DiskFault NONE = new DiskFault(0, false);

        /** With a longer delay, a node that is shutting down would time out waiting for its last sync. */
        public static final long DELAY_MILLIS_MAX = 5_000;

        public DiskFault {
            if (fsyncDelayMillis < 0 || fsyncDelayMillis > DELAY_MILLIS_MAX) {
                throw new IllegalArgumentException(
                        "fsync_delay_ms: " + fsyncDelayMillis + " (expected: 0 to " + DELAY_MILLIS_MAX + ")");
            }
        }
    }

    /**
     * A fault that affects a link.
     *
     * @param direction the affected direction, relative to this node
     * @param delayMillis the delay added to each frame
     * @param jitterMillis the maximum additional random delay; frames are not reordered
     * @param loss the fraction of frames that are dropped, from 0 to 1
     * @param bytesPerSecond the bandwidth limit, or 0 for none
     * @param forMillis the duration of the fault, or 0 for unlimited
     */
    record LinkFault(
            @JsonProperty(defaultValue = "both") Direction direction,
            @JsonProperty(defaultValue = "open") State state,
            long delayMillis,
            long jitterMillis,
            double loss,
            long bytesPerSecond,
            long forMillis) {
        /** Drops all frames in both directions until the link is healed. */
        public static final LinkFault PARTITION = new LinkFault(Direction.BOTH, State.PARTITIONED, 0, 0, 0, 0, 0);

        /** The direction of the affected frames. */
        public enum Direction {
            IN,
            OUT,
            BOTH
        }

        /** Whether frames pass, or are all lost as in a network partition. */
        public enum State {
            OPEN,
            PARTITIONED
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

        public boolean partitioned() {
            return state == State.PARTITIONED;
        }

        private static void requireAtLeastZero(String name, long value) {
            if (value < 0) {
                throw new IllegalArgumentException(name + ": " + value + " (expected: >= 0)");
            }
        }
    }
}
