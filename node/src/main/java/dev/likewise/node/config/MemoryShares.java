package dev.likewise.node.config;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Map;

/**
 * The default sizes of caches and buffers, in bytes. Together with the Java heap and the JVM itself, they use 90 % of
 * the process's memory limit. In a container that is the container's limit, above which the kernel kills the process.
 *
 * @param countCache cached counters, on the heap
 * @param registerFilter the filter for absent registers, on the heap
 * @param blockCache RocksDB's blocks, including indexes and filters
 * @param writeBuffer RocksDB's memtables, which may use twice as much during a flush; it also sizes the store's
 *     overlays, which are on the heap
 * @param direct network buffers
 * @param heap the maximum heap size, from which the budgets for clients are derived
 */
public record MemoryShares(
        long countCache, long registerFilter, long blockCache, long writeBuffer, long direct, long heap) {
    private static final long MIB = 1L << 20;
    /** An estimate for classes, compiled code, the garbage collector's tables and thread stacks. */
    static final long JVM = 160 * MIB;
    /** The minimum off-heap memory that a node needs. */
    private static final long OFF_HEAP_MIN = 64 * MIB;

    private static final MemoryShares OF_PROCESS = of(
            ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize(),
            Runtime.getRuntime().maxMemory());

    /** Returns the shares for this process. */
    public static MemoryShares ofProcess() {
        return OF_PROCESS;
    }

    /**
     * @param limit the memory limit of the process, in bytes
     * @param heap the maximum heap size, in bytes
     */
    static MemoryShares of(long limit, long heap) {
        long offHeap = Math.max(OFF_HEAP_MIN, limit / 10 * 9 - heap - JVM);
        // The shares leave a reserve for fragmentation in malloc.
        return new MemoryShares(
                Math.min(128 * MIB, percent(16, heap)),
                Math.min(8_192 * MIB, Math.max(MIB, percent(8, heap))),
                Math.min(256 * MIB, percent(35, offHeap)),
                Math.min(48 * MIB, percent(8, offHeap)),
                Math.min(heap, percent(30, offHeap)),
                heap);
    }

    /** Returns the default of {@code connections-max}. TLS needs several times the memory of a plain connection. */
    int connections(boolean tls) {
        return (int) Math.min(16_384, heap / (tls ? 128 << 10 : 32 << 10));
    }

    /** Returns the defaults of the settings that depend on memory, by name. */
    Map<String, Long> defaults() {
        return Map.ofEntries(
                Map.entry("count-cache-bytes", countCache),
                Map.entry("register-filter-bytes", registerFilter),
                Map.entry("block-cache-bytes", blockCache),
                Map.entry("write-buffer-bytes", writeBuffer),
                Map.entry("connections-max", (long) connections(false)),
                // The largest batch must fit.
                Map.entry("bodies-bytes-max", wholeMib(Math.max(12 * MIB, Math.min(64 * MIB, heap / 12)))),
                Map.entry("requests-bytes-max", wholeMib(Math.min(heap / 10, direct / 2))),
                Map.entry("responses-bytes-max", wholeMib(Math.min(heap / 16, direct / 3))),
                Map.entry("views-memory-bytes", wholeMib(Math.min(16 * MIB, heap / 32))),
                Map.entry("sample-cache-bytes", wholeMib(Math.min(256 * MIB, heap / 16))),
                Map.entry("live-watched-max", Math.min(1_000_000, heap / (8 << 10))),
                Map.entry("rate-buckets-max", Math.min(100_000, heap / (32 << 10))));
    }

    private static long wholeMib(long bytes) {
        return Math.max(MIB, bytes / MIB * MIB);
    }

    private static long percent(int share, long bytes) {
        return bytes * share / 100 / MIB * MIB;
    }
}
