package dev.likewise.node.runtime.store;

import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.node.runtime.store.Tables.NativeStack;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionOptionsUniversal;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Filter;
import org.rocksdb.HistogramType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Statistics;
import org.rocksdb.util.StdErrLogger;

/** RocksDB options. */
final class Tuning {
    /**
     * Three quarters of these are compactions. Each tiered family can be in a long compaction, and then needs further
     * threads for its new runs, or writes stop until that compaction ends. RocksDB runs only one compaction at a time
     * until runs pile up, so the other threads are usually idle.
     */
    private static final int BACKGROUND_JOBS = 12;

    private static final double FILTER_BITS_PER_KEY = 10;
    /** The filter's share of a memtable. Measured: reading a missing key takes 1 µs instead of 4 µs. */
    private static final double MEMTABLE_FILTER_RATIO = 0.1;

    /** The number of sorted runs at which a tiered family is compacted. */
    private static final int SORTED_RUNS = 12;

    private static final int MERGED_RUNS_MIN = 4;
    private static final long LEVELED_FILE_BYTES = 8L << 20;
    private static final int ZSTD_LEVEL = 1;
    private static final int METADATA_BLOCK_BYTES = 4 << 10;

    /**
     * The share of the block cache in which indexes, filters and blocks that were hit are safe from blocks that are read
     * only once. Without their index and filters, a lookup needs several reads instead of one.
     */
    private static final double METADATA_CACHE_SHARE = 0.7;

    private static final long INFO_LOG_BYTES = 8L << 20;
    private static final int INFO_LOG_FILES = 4;
    private static final long BYTES_PER_BACKGROUND_SYNC = 1L << 20;

    private final NativeStack natives;
    private final StoreSettings options;
    private final Cache cache;
    private final Filter filter;
    private final Statistics statistics;

    /** @param natives owns the native objects that this class creates */
    Tuning(NativeStack natives, StoreSettings options) {
        this.natives = natives;
        this.options = options;
        this.cache = natives.add(new LRUCache(options.blockCacheBytes(), -1, false, METADATA_CACHE_SHARE));
        this.statistics = natives.add(new Statistics(EnumSet.allOf(HistogramType.class)));
        this.filter = natives.add(new BloomFilter(FILTER_BITS_PER_KEY));
    }

    Statistics statistics() {
        return statistics;
    }

    DBOptions database(boolean create) {
        return natives.add(manifestOptions())
                .setStatistics(statistics)
                .setCreateIfMissing(create)
                .setCreateMissingColumnFamilies(create)
                .setDbWriteBufferSize(options.writeBufferBytes())
                // The files of all families must contain the same write-backs; see Database.
                .setAtomicFlush(true)
                .setAvoidFlushDuringShutdown(true)
                .setMaxOpenFiles(StoreSettings.OPEN_FILES_MAX)
                // The default starts 16 threads for each family, however few files it has.
                .setMaxFileOpeningThreads(2)
                .setMaxBackgroundJobs(BACKGROUND_JOBS)
                // Reserving more than a file needs can take the last free space from the files that are written next.
                .setAllowFAllocate(false)
                .setBytesPerSync(BYTES_PER_BACKGROUND_SYNC)
                // At the default level, a scrub logs keys, whose ids would then survive a later erasure.
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(INFO_LOG_FILES);
    }

    DBOptions readOnlyDatabase() {
        // Without a logger, even a read-only RocksDB creates a new LOG file in the directory.
        return database(false).setLogger(natives.add(new StdErrLogger(InfoLogLevel.FATAL_LEVEL)));
    }

    /**
     * The manifest holds the first and last key of each table file, including deleted files, and these keys contain IDs
     * that may have to be erased. Every change to the set of files therefore starts a new manifest. It also holds the
     * checksum of each {@link TableFile}. The Java API has no setters for these options.
     */
    private static DBOptions manifestOptions() {
        Properties manifest = new Properties();
        manifest.setProperty("max_manifest_file_size", "1");
        manifest.setProperty("max_manifest_space_amp_pct", "0");
        manifest.setProperty("file_checksum_gen_factory", "FileChecksumGenCrc32cFactory");
        return Objects.requireNonNull(DBOptions.getDBOptionsFromProps(manifest));
    }

    ColumnFamilyOptions family(Family family) {
        ColumnFamilyOptions made = natives.add(forSortedWrites())
                .setWriteBufferSize(Math.max(options.writeBufferBytes() / 2, 1 << 20))
                .setLevel0SlowdownWritesTrigger(3 * SORTED_RUNS)
                .setLevel0StopWritesTrigger(5 * SORTED_RUNS)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(table());
        if (family.isReadByKey()) {
            made.setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_RATIO).setMemtableWholeKeyFiltering(true);
        }
        return switch (family) {
            case REGISTERS, ELEMENTS ->
                tiered(made)
                        .setBottommostCompressionType(CompressionType.ZSTD_COMPRESSION)
                        .setBottommostCompressionOptions(natives.add(new CompressionOptions())
                                .setEnabled(true)
                                .setLevel(ZSTD_LEVEL));
            // Counters are few, and each post of a page reads one. Zstandard would take a quarter of that time.
            case COUNTERS -> tiered(made);
            case LOG, TOMBSTONES, STAGE, IDEMPOTENCY_RECORDS, META -> leveled(made);
        };
    }

    /** As {@link #family}, but slower to write, because new files get the compression of the last level. */
    ColumnFamilyOptions compact(Family family) {
        return family(family)
                .setCompressionType(CompressionType.ZSTD_COMPRESSION)
                .setCompressionOptions(natives.add(new CompressionOptions()).setLevel(ZSTD_LEVEL));
    }

    /**
     * For rows that arrive in random order and are mostly kept. Leveled compaction would rewrite a whole level for each
     * few flushes, whereas universal compaction merges only runs of similar size. Reads suffer little from the greater
     * number of runs, because {@link RegisterFilter} and {@link RowCache} resolve most of them.
     */
    private ColumnFamilyOptions tiered(ColumnFamilyOptions family) {
        return family.setCompactionStyle(CompactionStyle.UNIVERSAL)
                .setCompactionOptionsUniversal(
                        natives.add(new CompactionOptionsUniversal()).setMinMergeWidth(MERGED_RUNS_MIN))
                .setLevel0FileNumCompactionTrigger(SORTED_RUNS);
    }

    /**
     * For rows that are appended to a few key ranges and later deleted, whose space must be freed promptly. Small files
     * and a small first level limit a compaction to the ends of those ranges.
     */
    private static ColumnFamilyOptions leveled(ColumnFamilyOptions family) {
        return family.setTargetFileSizeBase(LEVELED_FILE_BYTES).setMaxBytesForLevelBase(4 * LEVELED_FILE_BYTES);
    }

    /**
     * A write-back inserts its rows in key order, so the memtable can start each search at the previous row
     * instead of at the head. The Java API has no setter for this option.
     */
    private static ColumnFamilyOptions forSortedWrites() {
        Properties hint = new Properties();
        hint.setProperty("memtable_insert_with_hint_prefix_extractor", "rocksdb.FixedPrefix.0");
        return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hint));
    }

    private BlockBasedTableConfig table() {
        // Indexes and filters are in the cache, so that the cache bounds the memory of a store of any size. They are
        // split into parts of a few KiB. A whole file's filter is larger than a shard of the cache, so every get would
        // read it from the file again.
        return new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setFilterPolicy(filter)
                .setWholeKeyFiltering(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setMetadataBlockSize(METADATA_BLOCK_BYTES)
                .setPinTopLevelIndexAndFilter(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }
}
