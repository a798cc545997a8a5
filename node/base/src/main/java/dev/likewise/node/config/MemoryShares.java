package dev.likewise.node.config;

import com.sun.management.OperatingSystemMXBean;
import dev.likewise.node.config.Settings.StoreSettings;
import java.lang.management.ManagementFactory;
import java.util.stream.LongStream;

/**
 * The sizes of caches and buffers, in bytes. Each is a share of {@code memory-budget}, reduced if necessary so that
 * together with the Java heap and the JVM itself, they use 90 % of the process's memory limit. In a container that is
 * the container's limit, above which the kernel kills the process.
 *
 * @param samples cached samples of likers
 * @param views views that have not been written yet
 * @param bodies the bodies of pending requests, both as sent and decompressed
 * @param requests incomplete messages, and the headers of pending requests
 * @param responses responses that clients have not read yet
 * @param subscriptions the number of subscriptions to live counts
 * @param direct network buffers
 */
public record MemoryShares(
        StoreSettings store,
        long samples,
        long views,
        long bodies,
        long requests,
        long responses,
        long subscriptions,
        long direct) {
    /** The maximum heap size of this process. */
    public static final long HEAP = Runtime.getRuntime().maxMemory();

    private static final long MIB = 1L << 20;
    /** An estimate for classes, compiled code, the garbage collector's tables and thread stacks. */
    static final long JVM = 160 * MIB;
    /** The minimum off-heap memory that a node needs. */
    private static final long OFF_HEAP_MIN = 64 * MIB;

    private static final long LIMIT =
            ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();

    /** Returns the shares of this process with the default budget. */
    public static MemoryShares ofProcess() {
        return of(defaultBudget(HEAP));
    }

    static long defaultBudget(long heap) {
        return Math.max(1_024 * MIB, heap / 3 / MIB * MIB);
    }

    static MemoryShares of(long budget) {
        return of(budget, LIMIT, HEAP);
    }

    /**
     * @param limit the memory limit of the process, in bytes
     * @param heap the maximum heap size, in bytes
     */
    static MemoryShares of(long budget, long limit, long heap) {
        // The shares leave a reserve for fragmentation in malloc.
        long offHeap = Math.max(OFF_HEAP_MIN, limit / 10 * 9 - heap - JVM);
        long direct = Math.min(heap, percent(30, offHeap));
        long samples = smallest(budget / 4, heap / 16);
        long views = Math.min(budget / 64, heap / 32);
        // The largest batch must fit.
        long bodies = Math.max(12 * MIB, smallest(budget / 16, heap / 12));
        // These three hold memory only for connected clients, so they come on top of the budget.
        long requests = smallest(budget, heap / 10, direct / 2);
        long responses = smallest(budget, heap / 16, direct / 3);
        long subscriptions = heap / (8 << 10);
        return new MemoryShares(
                ofStore(budget, heap, offHeap), samples, views, bodies, requests, responses, subscriptions, direct);
    }

    private static StoreSettings ofStore(long budget, long heap, long offHeap) {
        long blockCache = smallest(budget / 4, percent(35, offHeap));
        long countCache = Math.min(budget / 8, percent(16, heap));
        long filterMin = smallest(budget / 32, 32 * MIB);
        long filterMax = smallest(budget / 4, percent(8, heap), 8_192 * MIB);
        long writeBuffer = smallest(budget / 8, percent(8, offHeap), 48 * MIB);
        long wal = smallest(budget / 2, 128 * MIB);
        return new StoreSettings(blockCache, countCache, filterMin, filterMax, writeBuffer, wal);
    }

    /** Returns the default of {@code connections-max}. TLS needs several times the memory of a plain connection. */
    static int connections(boolean tls) {
        return (int) Math.min(16_384, HEAP / (tls ? 128 << 10 : 32 << 10));
    }

    /** Returns the smallest size, rounded down to whole mebibytes, but at least one. */
    private static long smallest(long... bytes) {
        return Math.max(MIB, LongStream.of(bytes).min().orElseThrow() / MIB * MIB);
    }

    private static long percent(int share, long bytes) {
        return bytes * share / 100 / MIB * MIB;
    }
}
