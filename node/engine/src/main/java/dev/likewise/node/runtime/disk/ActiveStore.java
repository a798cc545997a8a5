package dev.likewise.node.runtime.disk;

import dev.likewise.crdt.MemberTable;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.engine.EngineListener;
import dev.likewise.node.runtime.engine.EngineStore;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.RocksNodeStore.StoreLoad;
import dev.likewise.node.runtime.store.StoreDamagedException;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The store that a running node has open. It is replaced when the engine reopens it after a failure. Thread-safe. */
public final class ActiveStore implements EngineStore.Source, EngineListener, Monitored {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveStore.class);

    /** The alert fires while the store can still grow by a tenth before a rebuild would no longer fit. */
    private static final double REBUILD_MARGIN = 1.1;

    private final DataHome home;
    private final int freePercentMin;
    private final Supervisor supervisor;
    private final CompletableFuture<String> damage = new CompletableFuture<>();
    private volatile RocksNodeStore current;
    private volatile StartMode startMode;
    private MemberTable membersAtStart;

    private ActiveStore(NodeConfig config, Supervisor supervisor) {
        this.home = new DataHome(config);
        this.freePercentMin = config.settings().node().diskFreePercentMin();
        this.supervisor = supervisor;
    }

    /** Opens the node's store, which the caller must close. Blocks and fails as {@link DataHome#open(Optional)} does. */
    public static ActiveStore open(NodeConfig config, Optional<String> unusable, Supervisor supervisor) {
        ActiveStore store = new ActiveStore(config, supervisor);
        store.adopt(store.home.open(unusable));
        store.startMode = store.home.startMode();
        try {
            store.beginRun();
        } catch (RuntimeException e) {
            store.current.close();
            throw e instanceof StoreException && store.damage.isDone()
                    ? new StoreDamagedException(store.damage.join(), e)
                    : e;
        }
        return store;
    }

    /** Comes before any other write, so that a start which fails cannot make an old copy look recent. */
    private void beginRun() {
        membersAtStart = Gossip.withNewRun(current, current.identity().replica(), new SecureRandom().nextLong());
        if (!damage.isDone()) {
            current.saveMembers(membersAtStart);
        }
    }

    /** Returns the member table with which this run has begun. A damaged store has not saved it. */
    public MemberTable membersAtStart() {
        return membersAtStart;
    }

    private void adopt(RocksNodeStore opened) {
        opened.damage().thenAccept(damage::complete);
        current = opened.supervisedBy(supervisor);
    }

    @Override
    public RocksNodeStore current() {
        return current;
    }

    @Override
    public RocksNodeStore reopen() {
        try {
            adopt(home.reopen());
            return current;
        } catch (StoreDamagedException e) {
            damage.complete(e.getMessage());
            throw e;
        }
    }

    public DataHome home() {
        return home;
    }

    /** Returns the first damage that was found, in words for the operator. */
    public Optional<String> damage() {
        return Optional.ofNullable(damage.getNow(null));
    }

    /** Passes the first damage to an action, either now or on the thread that finds it. The action must not block. */
    public void onDamage(Consumer<String> action) {
        damage.thenAccept(action);
    }

    /**
     * Returns how much more free disk space the node needs to rebuild its store beside the present one, or 0 if it has
     * enough. On a stand-in, this refers to the store that does not open. Lists a directory, but reads no file.
     */
    public long bytesMissingForRebuild() {
        return Math.max(0, bytesForRebuild() - home.files().dir().toFile().getUsableSpace());
    }

    private long bytesForRebuild() {
        return RocksNodeStore.bytesForRebuild(home.files().dir(), home.options());
    }

    /** Returns how an empty shard is to be interpreted. Never blocks. */
    public StartMode startMode() {
        return startMode;
    }

    /** Returns why this store needs an initial sync, in words for clients, or empty if it does not. */
    public Optional<String> whyJoining() {
        return startMode == StartMode.JOINING
                ? Optional.of(home.isOnStandIn() ? "the store is damaged" : "joining: the initial sync is in progress")
                : Optional.empty();
    }

    @Override
    public void onInitialSyncComplete() {
        home.files().markJoined();
        startMode = StartMode.INITIALIZED;
    }

    @Override
    public void checkHealth(HealthCheck check) {
        double required = check.metrics().value("likewise_disk_free_min_bytes").orElse(0);
        double free = check.metrics().value("likewise_disk_free_bytes").orElse(required);
        if (free < required) {
            check.raise(
                    Alert.DISK_NEAR_FULL,
                    "It should have " + Formats.binaryPrefixed(required) + "B free. Rebuilding its store would take "
                            + Formats.binaryPrefixed((double) bytesForRebuild()) + "B.",
                    List.of(check.diskSpaceStep()),
                    check.node(),
                    Formats.binaryPrefixed(free));
        }
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.gauge("likewise_store_damaged", "1 if a file of the store is missing or corrupt, otherwise 0.")
                .is(damage.isDone() ? 1 : 0);
        writeDisk(out);
        try {
            writeRocksDb(out, current.load());
        } catch (StoreException | IllegalStateException e) {
            // The store is being reopened. The next scrape tries again.
            LOG.debug("Cannot read the store metrics", e);
        }
    }

    private void writeDisk(MetricWriter out) {
        try {
            FileStore disk = Files.getFileStore(home.files().dir());
            out.gauge("likewise_disk_free_bytes", "Free space on the disk of the data directory.")
                    .is(disk.getUsableSpace());
            out.gauge("likewise_disk_size_bytes", "Size of the disk of the data directory.")
                    .is(disk.getTotalSpace());
            long required =
                    Math.max(disk.getTotalSpace() / 100 * freePercentMin, (long) (REBUILD_MARGIN * bytesForRebuild()));
            out.gauge(
                            "likewise_disk_free_min_bytes",
                            "Free space below which the disk counts as nearly full: disk-free-percent-min, or a tenth more than a rebuild of the store needs.")
                    .is(freePercentMin == 0 ? 0 : required);
        } catch (IOException e) {
            LOG.debug("Cannot read the disk metrics", e);
        }
    }

    private static void writeRocksDb(MetricWriter out, StoreLoad load) {
        out.gauge(
                        "likewise_log_bytes",
                        "Approximate size of all delta logs on disk and in memory, including deleted deltas until compaction.")
                .is(load.logBytes());
        out.gauge("likewise_rocksdb_memtable_bytes", "Written data that is not in table files yet.")
                .is(load.memtableBytes());
        out.gauge("likewise_rocksdb_block_cache_bytes", "Size of the data in the block cache.")
                .is(load.blockCacheBytes());
        out.gauge(
                        "likewise_rocksdb_pending_compaction_bytes",
                        "Approximate size of the data that compaction must rewrite.")
                .is(load.pendingCompactionBytes());
        out.gauge("likewise_rocksdb_running_compactions", "Running compactions.")
                .is(load.runningCompactions());
        out.gauge("likewise_rocksdb_running_flushes", "Running flushes.").is(load.runningFlushes());
        out.gauge(
                        "likewise_rocksdb_write_stopped",
                        "1 if RocksDB has stopped writes until compaction catches up, else 0.")
                .is(load.writeStopped() ? 1 : 0);
        out.counter("likewise_rocksdb_reads_total", "Lookups and scans that reached RocksDB.")
                .is(load.reads());
        out.counter(
                        "likewise_rocksdb_file_reads_total",
                        "Reads from table files, including those of compactions and those that the page cache serves.")
                .is(load.fileReads());
        out.cache("blocks", load.blockHits(), load.blockMisses());
        out.counter(
                        "likewise_rocksdb_written_rows_total",
                        "Rows written or deleted, including those that await their write-back.")
                .is(load.writtenRows());
        out.gauge("likewise_anti_entropy_pass_seconds", "Time allowed for comparing a store of this size.")
                .is(load.antiEntropyPass().toSeconds());
        out.gauge("likewise_audit_pass_seconds", "Time allowed for the background audit of a store of this size.")
                .is(load.auditPass().toSeconds());
        MetricWriter.Metric tables =
                out.gauge("likewise_rocksdb_table_bytes", "Size of the table files in use, by column family.");
        MetricWriter.Metric rows = out.gauge("likewise_rocksdb_rows", "Approximate number of rows, by column family.");
        load.families().forEach((name, family) -> {
            tables.is(family.tableBytes(), "family", name);
            rows.is(family.rows(), "family", name);
        });
    }
}
