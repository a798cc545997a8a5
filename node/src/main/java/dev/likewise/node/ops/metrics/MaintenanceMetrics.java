package dev.likewise.node.ops.metrics;

import dev.likewise.node.api.Audits;
import dev.likewise.node.ops.metrics.NodeMetrics.MetricSources;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.runtime.engine.Availability.Cause;
import dev.likewise.node.runtime.store.RocksNodeStore.StoreLoad;
import dev.likewise.node.security.TlsKeyPair.CertificateValidity;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Metrics of audits, the store, the disk, certificates and backups. A value that cannot currently be read is omitted.
 */
final class MaintenanceMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceMetrics.class);
    private static final double MILLIS = Duration.ofSeconds(1).toMillis();

    private final MetricSources sources;
    private final Instant startedAt;

    MaintenanceMetrics(MetricSources sources) {
        this.sources = sources;
        this.startedAt = sources.clock().instant();
    }

    void write(MetricWriter out) {
        Instant now = sources.clock().instant();
        audits(out, now);
        antiEntropy(out, now);
        out.gauge(
                        "likewise_split_idle_seconds",
                        "Time since any member made progress in this cell's split; 0 if no split is running.")
                .is(sources.splits().progress().idleSeconds());
        store(out);
        damage(out);
        workers(out, sources.supervisor());
        keys(out, now, sources.certificates().get(), sources.unusableFiles().getAsInt());
        out.gauge("likewise_backup_failed", "1 if the last backup failed, was rejected or was interrupted, else 0.")
                .is(sources.backupFailed().getAsBoolean() ? 1 : 0);
        sources.lastBackupAt()
                .get()
                .ifPresent(at -> out.gauge(
                                "likewise_backup_age_seconds",
                                "Age of this node's newest backup; absent before the first.")
                        .is(seconds(at, now)));
    }

    /** Writes the metrics of background work. Gateways export them too. */
    static void workers(MetricWriter out, Supervisor supervisor) {
        MetricWriter.Counter failures =
                out.counter("likewise_worker_failures_total", "Unexpected failures of background work.");
        MetricWriter.Gauge failing =
                out.gauge("likewise_worker_failing", "1 if a worker has failed within the last five minutes, else 0.");
        MetricWriter.Gauge stopped = out.gauge(
                "likewise_worker_stopped", "1 if a worker has stopped until the process is restarted, else 0.");
        for (Supervisor.WorkerStatus status : supervisor.statuses()) {
            failures.is(status.failures(), "worker", status.worker());
            failing.is(status.state() == Supervisor.WorkerState.FAILING ? 1 : 0, "worker", status.worker());
            stopped.is(status.state() == Supervisor.WorkerState.STOPPED ? 1 : 0, "worker", status.worker());
        }
    }

    private void damage(MetricWriter out) {
        out.gauge(
                        "likewise_unreadable_rows",
                        "Distinct rows that this node could not read since startup, up to 1,000 per table.")
                .is(sources.supervisor().unreadableRows().counts().values().stream()
                        .mapToInt(Integer::intValue)
                        .sum());
        out.gauge("likewise_store_damaged", "1 if a file of the store is missing or corrupt, otherwise 0.")
                .is(sources.engine().availability().has(Cause.DAMAGED) ? 1 : 0);
        out.gauge("likewise_quarantined_damaged_stores", "Damaged stores that were replaced and are not removed yet.")
                .is(new DataFiles(sources.dir()).damagedStores().size());
        out.gauge(
                        "likewise_verification_age_seconds",
                        "Time since all table files last matched their checksums, or since startup.")
                .is(sources.verifier().age().toSeconds());
        out.gauge(
                        "likewise_verification_interval_seconds",
                        "The longest normal time between two verifications at the store's size; 0 if disabled.")
                .is(sources.verifier().expectedInterval().toSeconds());
        out.gauge(
                        "likewise_incomplete_recoveries",
                        "Quarantined stores whose recovery is failing or has skipped writes.")
                .is(sources.incompleteRecoveries().getAsInt());
        out.gauge("likewise_cluster_conflicts", "Peers that are in another cluster, or in a diverged part of this one.")
                .is(sources.view().standing().conflicts().stream()
                        .filter(conflict ->
                                conflict.concerns(sources.view().members().cluster()))
                        .count());
    }

    /** Writes the metrics of certificates and key files. Gateways export them too. */
    static void keys(MetricWriter out, Instant now, List<CertificateValidity> certificates, int unusableFiles) {
        out.gauge(
                        "likewise_unusable_files",
                        "Changed sets of key or certificate files that cannot be loaded. The old ones stay in use.")
                .is(unusableFiles);
        if (certificates.isEmpty()) {
            return;
        }
        MetricWriter.Gauge remaining = out.gauge(
                "likewise_certificate_remaining_seconds",
                "Time until a certificate of this node expires; negative after that.");
        MetricWriter.Gauge lifetime = out.gauge(
                "likewise_certificate_lifetime_seconds", "Total validity period of a certificate of this node.");
        for (CertificateValidity certificate : certificates) {
            String setting = certificate.file().setting();
            remaining.is(seconds(now, certificate.until()), "setting", setting);
            lifetime.is(seconds(certificate.from(), certificate.until()), "setting", setting);
        }
    }

    private void audits(MetricWriter out, Instant now) {
        Audits.Summary summary = sources.audits().summary();
        out.counter("likewise_audit_rows_total", "Rows that audits have read.")
                .is(sources.audits().rowsRead());
        out.gauge("likewise_count_drift_posts", "Posts with unrepaired drift at their last audit.")
                .is(summary.driftPosts());
        out.gauge(
                        "likewise_audit_age_seconds",
                        "Time since the last full audit, or since startup if there has been none.")
                .is(seconds(summary.checkedAt().orElse(startedAt), now));
        out.gauge("likewise_audit_interval_seconds", "Interval between full audits, as set by audit-interval.")
                .is(sources.auditIntervalMillis() / MILLIS);
    }

    private void antiEntropy(MetricWriter out, Instant now) {
        out.counter("likewise_anti_entropy_rows_total", "Registers that anti-entropy has hashed.")
                .is(sources.engine().counters().hashedRegisters());
        out.gauge(
                        "likewise_anti_entropy_age_seconds",
                        "Longest time for which a shard has not completed a comparison with its peers.")
                .is(Math.max(0, seconds(sources.engine().counters().comparedAt().orElse(now), now)));
        out.gauge(
                        "likewise_anti_entropy_interval_seconds",
                        "Interval between comparisons of a shard, as set by anti-entropy-interval.")
                .is(sources.antiEntropyIntervalMillis() / MILLIS);
    }

    private void store(MetricWriter out) {
        out.gauge(
                        "likewise_log_limit_bytes",
                        "Size limit of all delta logs. Above it, deltas are deleted even if a peer still needs them.")
                .is(sources.logBytesMax().getAsLong());
        disk(out);
        try {
            rocksDb(out, sources.store().get().load());
        } catch (StoreException | IllegalStateException e) {
            // The store is being reopened. The next scrape tries again.
            LOG.debug("Cannot read the store metrics", e);
        }
    }

    private void disk(MetricWriter out) {
        try {
            FileStore disk = Files.getFileStore(sources.dir());
            out.gauge("likewise_disk_free_bytes", "Free space on the disk of the data directory.")
                    .is(disk.getUsableSpace());
            out.gauge("likewise_disk_size_bytes", "Size of the disk of the data directory.")
                    .is(disk.getTotalSpace());
            out.gauge("likewise_disk_free_min_bytes", "Free space below which the disk counts as nearly full.")
                    .is(disk.getTotalSpace() / 100 * sources.diskFreePercentMin());
        } catch (IOException e) {
            LOG.debug("Cannot read the disk metrics", e);
        }
    }

    private static void rocksDb(MetricWriter out, StoreLoad load) {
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
                        "likewise_rocksdb_written_rows_total",
                        "Rows written or deleted, including those that await their write-back.")
                .is(load.writtenRows());
        out.gauge("likewise_anti_entropy_pass_seconds", "Time allowed for comparing a store of this size.")
                .is(load.antiEntropyPass().toSeconds());
        out.gauge("likewise_audit_pass_seconds", "Time allowed for the background audit of a store of this size.")
                .is(load.auditPass().toSeconds());
        MetricWriter.Gauge tables =
                out.gauge("likewise_rocksdb_table_bytes", "Size of the table files in use, by column family.");
        MetricWriter.Gauge rows = out.gauge("likewise_rocksdb_rows", "Approximate number of rows, by column family.");
        load.families().forEach((name, family) -> {
            tables.is(family.tableBytes(), "family", name);
            rows.is(family.rows(), "family", name);
        });
    }

    private static double seconds(Instant from, Instant to) {
        return Duration.between(from, to).toMillis() / MILLIS;
    }
}
