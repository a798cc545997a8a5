package dev.likewise.node.store;

import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.store.Database.NativeStack;
import dev.likewise.node.store.Keys.Family;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Filter;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.WALRecoveryMode;

/** RocksDB's settings. None is part of the format. */
final class Tuning {
    private static final double FILTER_BITS_PER_KEY = 10;
    /** The filter's share of a memtable. Measured: reading a missing key takes 1 µs instead of 4 µs. */
    private static final double MEMTABLE_FILTER_RATIO = 0.1;

    private static final int METADATA_BLOCK_BYTES = 4 << 10;
    private static final long INFO_LOG_BYTES = 8L << 20;
    private static final int INFO_LOG_FILES = 4;
    private static final long BYTES_PER_BACKGROUND_SYNC = 1L << 20;

    private final NativeStack natives;
    private final StoreSettings options;
    private final Cache cache;
    private final Filter filter;

    /** @param natives owns the native objects that this class creates */
    Tuning(NativeStack natives, StoreSettings options) {
        this.natives = natives;
        this.options = options;
        this.cache = natives.add(new LRUCache(options.blockCacheBytes()));
        this.filter = natives.add(new BloomFilter(FILTER_BITS_PER_KEY));
    }

    DBOptions database(boolean create) {
        return natives.add(withShortManifest())
                .setCreateIfMissing(create)
                .setCreateMissingColumnFamilies(create)
                .setDbWriteBufferSize(options.writeBufferBytes())
                // Recovery stops at the first hole, so it keeps a prefix of the commits in all families.
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                .setMaxTotalWalSize(options.walBytesMax())
                .setMaxOpenFiles(options.openFilesMax())
                .setMaxBackgroundJobs(options.backgroundJobs())
                .setBytesPerSync(BYTES_PER_BACKGROUND_SYNC)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(INFO_LOG_FILES);
    }

    /**
     * The manifest has the first and the last key of each table file, also of deleted files. These keys hold names that
     * may be forgotten. So each change of the files begins a new manifest. The Java API has no setter for one option.
     */
    private static DBOptions withShortManifest() {
        Properties manifest = new Properties();
        manifest.setProperty("max_manifest_file_size", "1");
        manifest.setProperty("max_manifest_space_amp_pct", "0");
        return Objects.requireNonNull(DBOptions.getDBOptionsFromProps(manifest));
    }

    ColumnFamilyOptions family(Family family) {
        ColumnFamilyOptions made = natives.add(family == Family.MEMBERS ? forSortedWrites() : new ColumnFamilyOptions())
                .setLevel0FileNumCompactionTrigger(level0Files(family))
                .setWriteBufferSize(Math.max(options.writeBufferBytes() / 2, 1 << 20))
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setBottommostCompressionType(CompressionType.ZSTD_COMPRESSION)
                .setTableFormatConfig(table());
        return family.isReadByKey()
                ? made.setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_RATIO).setMemtableWholeKeyFiltering(true)
                : made;
    }

    /**
     * {@link MemberLists} writes its rows in order. So the memtable starts each search at the row before, and not at its
     * top. The Java API has no setter for this option.
     */
    private static ColumnFamilyOptions forSortedWrites() {
        Properties hint = new Properties();
        hint.setProperty("memtable_insert_with_hint_prefix_extractor", "rocksdb.FixedPrefix.0");
        return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hint));
    }

    /**
     * How many flushed files start a compaction. The keys of likes are random, so each compaction rewrites the whole
     * next level, and twice the files halve that work. Reads pay little, because {@link RegisterFilter} answers most.
     */
    private static int level0Files(Family family) {
        return family == Family.EDGES || family == Family.MEMBERS ? 8 : 4;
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
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setMetadataBlockSize(METADATA_BLOCK_BYTES)
                .setPinTopLevelIndexAndFilter(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }
}
