package dev.likewise.node.api;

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
public record LinkFault(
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
