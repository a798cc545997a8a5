package dev.likewise.node.config;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Map;

/**
 * The default sizes of caches and buffers, in bytes. With the Java heap and the JVM itself they take nine tenths of the
 * process's memory limit. In a container that is the container's limit, and the kernel kills a process that takes more.
 *
 * @param countCache published counts, in the heap
 * @param registerFilter the filter of absent registers, in the heap
 * @param blockCache RocksDB's blocks, with indexes and filters
 * @param writeBuffer RocksDB's memtables; while they are flushed there may be as much again
 * @param direct network buffers
 * @param heap the largest size of the Java heap, from which the budgets of clients are derived
 */
public record MemoryShares(
        long countCache, long registerFilter, long blockCache, long writeBuffer, long direct, long heap) {
    private static final long MIB = 1L << 20;
    /** An estimate for classes, compiled code, the collector's tables and stacks. */
    static final long JVM = 160 * MIB;
    /** The least memory outside the heap with which a node works. */
    private static final long OUTSIDE_LEAST = 64 * MIB;

    private static final MemoryShares HERE = of(
            ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize(),
            Runtime.getRuntime().maxMemory());

    /** The shares of this process. */
    public static MemoryShares here() {
        return HERE;
    }

    /**
     * @param limit the memory limit of the process, in bytes
     * @param heap the largest size of the Java heap, in bytes
     */
    static MemoryShares of(long limit, long heap) {
        long outside = Math.max(OUTSIDE_LEAST, limit / 10 * 9 - heap - JVM);
        // The shares leave a reserve for fragmentation in malloc.
        return new MemoryShares(
                Math.min(128 * MIB, percent(25, heap)),
                Math.min(32 * MIB, Math.max(MIB, percent(4, heap))),
                Math.min(256 * MIB, percent(35, outside)),
                Math.min(48 * MIB, percent(8, outside)),
                Math.min(heap, percent(30, outside)),
                heap);
    }

    /** The default of {@code connections-max}. TLS needs several times the memory of a plain connection. */
    int connections(boolean tls) {
        return (int) Math.min(16_384, heap / (tls ? 128 << 10 : 32 << 10));
    }

    /** The defaults of the settings that depend on memory, by name. */
    Map<String, Long> defaults() {
        return Map.of(
                "count-cache-bytes",
                countCache,
                "register-filter-bytes",
                registerFilter,
                "block-cache-bytes",
                blockCache,
                "write-buffer-bytes",
                writeBuffer,
                "connections-max",
                (long) connections(false),
                // The largest batch must fit.
                "bodies-bytes-max",
                wholeMib(Math.max(12 * MIB, Math.min(64 * MIB, heap / 12))),
                "requests-bytes-max",
                wholeMib(Math.min(heap / 10, direct / 2)),
                "responses-bytes-max",
                wholeMib(Math.min(heap / 16, direct / 3)),
                "views-memory-bytes",
                wholeMib(Math.min(16 * MIB, heap / 32)),
                "live-watched-max",
                Math.min(1_000_000, heap / (8 << 10)));
    }

    private static long wholeMib(long bytes) {
        return Math.max(MIB, bytes / MIB * MIB);
    }

    private static long percent(int share, long bytes) {
        return bytes * share / 100 / MIB * MIB;
    }
}
