package dev.likewise.testkit;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Detects a decoder that allocates for a length that its input merely claims. */
public final class Allocations {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static final long FIXED_BYTES = 256 << 10;
    /** Generous, because it includes the assertions of a fuzz target and the hooks of Jazzer. */
    private static final long BYTES_PER_INPUT_BYTE = 2 << 10;

    private Allocations() {}

    /**
     * Runs work, and fails if the current thread allocates out of proportion to the input.
     *
     * @param work runs a second time if it exceeds the bound, because the first run may have loaded classes
     */
    public static void requireProportionalTo(byte[] input, Runnable work) {
        long bound = FIXED_BYTES + BYTES_PER_INPUT_BYTE * input.length;
        if (allocatedBy(work) > bound) {
            long bytes = allocatedBy(work);
            if (bytes > bound) {
                throw new AssertionError(input.length + " bytes of input allocate " + bytes + " bytes");
            }
        }
    }

    private static long allocatedBy(Runnable work) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        work.run();
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
