package dev.likewise.node.config;

import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.security.TlsFiles.PemFile;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * All settings of a node, in sections that its components use directly. {@link NodeConfig} parses and validates
 * them. The sections that a gateway also has are in {@link ApiSettings}, {@link IdentitySettings} and
 * {@link LogSettings}.
 */
public record Settings(
        NodeSettings node,
        ApiSettings api,
        GossipTlsSettings gossipTls,
        EngineSettings engine,
        StoreSettings store,
        AuditSettings audit,
        ReplicationSettings replication,
        LogSettings log) {

    /** The node's place in its cluster, its directories and its gossip addresses. */
    public record NodeSettings(
            @Setting(
                    name = "cluster",
                    pattern = Setting.ID,
                    expected = Setting.ID_EXPECTED,
                    help = "The name of the cluster. Connections from nodes of other clusters are rejected."
                            + " Cannot change once the data directory exists.")
            String cluster,

            @Setting(
                    name = "cell",
                    value = "main",
                    pattern = Setting.ID,
                    expected = Setting.ID_EXPECTED,
                    help = "The name of this node's cell. The cell map assigns a range of users to each cell;"
                            + " without a map, the node owns all users.")
            String cell,

            IdentitySettings identity,

            @Setting(
                    name = "data",
                    expected = "a directory",
                    help = "The directory in which this node stores all its data. It is created if it does not"
                            + " exist, and must not be shared with another node.")
            Path data,

            @Setting(
                    name = "bootstrap",
                    value = "false",
                    help = "Start a new cluster if the data directory is empty. A node with peers joins the first"
                            + " one that has data, and starts a cluster only after it has met all of them. Ignored if"
                            + " the directory contains data.")
            boolean bootstrap,

            @Setting(
                    name = "shards",
                    value = "16",
                    range = "1 to 1024",
                    help = "The number of shards. Must be the same on all nodes, and cannot change once the data"
                            + " directory exists.")
            int shards,

            @Setting(
                    name = "spread",
                    value = "1",
                    range = "1 to 1024",
                    help = "The number of shards over which the likes of one post are distributed, at most"
                            + " shards. Must be the same on all nodes, and cannot change once the data directory"
                            + " exists.")
            int spread,

            @Setting(
                    name = "gossip",
                    value = "127.0.0.1:9080",
                    expected = HostPort.LISTEN_EXPECTED,
                    help = "The listen address for other nodes. Unless it is a wildcard, it is also the source"
                            + " address of outgoing connections.")
            InetSocketAddress gossip,

            @Setting(
                    name = "peer",
                    expected = HostPort.REMOTE_EXPECTED,
                    help = "The gossip address of another node. One peer is enough to discover all nodes. This"
                            + " node's own address is ignored.")
            List<HostPort> peers,

            @Setting(
                    name = "advertise-gossip",
                    expected = HostPort.REMOTE_EXPECTED,
                    help = "The address at which other nodes reach the gossip port, if it differs from the"
                            + " gossip address.")
            Optional<HostPort> advertiseGossip,

            @Setting(
                    name = "backup-dir",
                    expected = "a directory",
                    help = "The directory for backups, which holds one subdirectory per backup and is created if"
                            + " it does not exist. It must be outside data, preferably on another disk. Backups are"
                            + " disabled without it.")
            Optional<Path> backupDir,

            @Setting(
                    name = "disk-free-percent-min",
                    value = "10",
                    range = "0 to 100",
                    help = "The percentage of the data directory's disk that must be free. With less, the node's"
                            + " health and the Prometheus rules report LikewiseDiskNearFull; 0 disables that alert.")
            int diskFreePercentMin,

            @Setting(
                    name = "chaos",
                    value = "false",
                    help = "Allow link, clock and disk faults to be injected through the admin port.")
            boolean chaos) {}

    /** The certificates of the gossip port. The files are reloaded when they change. */
    public record GossipTlsSettings(
            @Setting(
                    name = "gossip-tls-cert-file",
                    expected = "a file",
                    help = "A PEM certificate chain that starts with this node's certificate, which must have"
                            + " the URI spiffe://CLUSTER/REGION. Enables mutual TLS on all links. Requires"
                            + " gossip-tls-key-file and gossip-tls-ca-file.")
            Optional<Path> certFile,

            @Setting(
                    name = "gossip-tls-key-file",
                    expected = "a file",
                    help = "The private key of the gossip port's certificate.")
            Optional<Path> keyFile,

            @Setting(
                    name = "gossip-tls-ca-file",
                    expected = "a file",
                    help = "The PEM certificates of the CAs that sign the nodes' certificates. To rotate a CA,"
                            + " add the new one to this file on all nodes before any node uses it.")
            Optional<Path> caFile) {

        /** Returns the certificate and key, or empty if links are not encrypted. */
        public Optional<TlsFiles> files() {
            return certFile.map(file -> new TlsFiles(
                    new PemFile("gossip-tls-cert-file", file),
                    new PemFile("gossip-tls-key-file", keyFile.orElseThrow()),
                    TlsFiles.CHECK_MILLIS));
        }

        /** Returns the CA certificates, or empty if links are not encrypted. */
        public Optional<PemFile> authorities() {
            return caFile.map(file -> new PemFile("gossip-tls-ca-file", file));
        }
    }

    /** The writer threads. */
    public record EngineSettings(
            @Setting(
                    name = "writers",
                    value = "half of the processors",
                    range = "1 to 256",
                    help = "The number of writer threads. Each owns some of the shards, so writers beyond the"
                            + " number of shards are not used.")
            int writers,

            @Setting(name = "mailbox-writes", value = "16384", range = "2 to 1048576", fixed = true)
            int mailboxWrites,

            @Setting(name = "step-writes", value = "1024", range = "1 to 1048576", fixed = true)
            int stepWrites,

            @Setting(name = "step-peer-inputs", value = "1024", range = "1 to 1048576", fixed = true)
            int stepPeerInputs,

            @Setting(name = "step-peer-bytes", value = "16KiB", range = "1 to 64MiB", fixed = true)
            int stepPeerBytes,

            @Setting(name = "catch-up-percent", value = "30", range = "1 to 100", fixed = true)
            int catchUpPercent,

            @Setting(
                    name = "split-percent",
                    value = "15",
                    range = "1 to 90",
                    help = "The percentage of time that a busy node spends deleting the other half's likes during a"
                            + " cell split. A node with spare capacity also uses part of its idle time. A"
                            + " higher value finishes the split sooner, but slows down writes in the meantime.")
            int splitPercent,

            @Setting(name = "sync-backlog", value = "16", range = "1 to 1024", fixed = true)
            int syncBacklogSteps,

            @Setting(name = "tick", value = "500ms", range = "1ms to 1s", fixed = true)
            long tickMillis,

            @Setting(
                    name = "store-retry",
                    value = "1s",
                    range = "1ms to 1h",
                    help = "The interval between attempts to recover from a disk failure. Until one succeeds,"
                            + " the node serves reads and rejects writes with 503.")
            long storeRetryMillis) {}

    /** The memory and disk usage of the store. All values may change between restarts. */
    public record StoreSettings(
            @Setting(
                    name = "block-cache-bytes",
                    value = "35 % of the memory outside the heap and the JVM, at most 256MiB",
                    range = "1MiB to 1024GiB",
                    help = "The memory for blocks read from disk.")
            long blockCacheBytes,

            @Setting(
                    name = "count-cache-bytes",
                    value = "16 % of the heap, at most 128MiB",
                    range = "0 to 1024GiB",
                    help = "The approximate memory for cached counts of posts.")
            long countCacheBytes,

            @Setting(
                    name = "register-filter-bytes",
                    value = "8 % of the heap, at most 8GiB",
                    range = "1KiB to 8GiB",
                    help = "The maximum heap memory for the filter that avoids disk reads for likes that do not exist."
                            + " Each start allocates two bytes per stored like, and at least 32MiB, and the filter"
                            + " then grows with the store. With less than one"
                            + " byte per like, new likes and page reads become slower.")
            long registerFilterBytes,

            @Setting(
                    name = "write-buffer-bytes",
                    value = "8 % of the memory outside the heap and the JVM, at most 48MiB",
                    range = "1MiB to 1024GiB",
                    help = "The memory for rows that have not been flushed to table files yet. Up to as much"
                            + " again is used on the heap. After the disk has been full,"
                            + " writes are accepted again once about this much space is free.")
            long writeBufferBytes,

            @Setting(
                    name = "wal-bytes",
                    value = "128MiB",
                    range = "1MiB to 1024GiB",
                    help = "The approximate maximum size of the write-ahead log, which is replayed after a crash.")
            long walBytesMax,

            @Setting(name = "open-files", value = "4096", range = "64 to 1048576", fixed = true)
            int openFilesMax,

            @Setting(name = "background-jobs", value = "4", range = "2 to 256", fixed = true)
            int backgroundJobs,

            @Setting(
                    name = "idempotency-ttl",
                    value = "1d",
                    range = "0ms to 30d",
                    help = "The minimum time for which the response to a write with an idempotency key is"
                            + " retained. Idempotency records are deleted a whole day at a time, when the first"
                            + " record of a later day is stored.")
            long idempotencyTtlMillis) {

        /** The default values, for tools that open a store without a node. */
        public static final StoreSettings DEFAULT = SettingValues.defaults(StoreSettings.class);
    }

    /** The schedule of background audits and scrubs. */
    public record AuditSettings(
            @Setting(
                    name = "audit-interval",
                    value = "1d",
                    range = "0ms to 366d",
                    help = "The period in which the background audit checks every shard once, not counting the time"
                            + " that it reads; 0ms disables it and the regular verification of checksums.")
            long intervalMillis,

            @Setting(
                    name = "scrub-interval",
                    value = "7d",
                    range = "1s to 366d",
                    help = "How often the node rewrites its files while they may still contain an erased user or"
                            + " post. A scrub reads and writes the whole store once.")
            long scrubMillis) {}

    /** The links to other nodes, and the retention of the data that they may need. */
    public record ReplicationSettings(
            @Setting(
                    name = "acks",
                    value = "region",
                    pattern = "region|node",
                    help = "When a write is acknowledged: region, once it is also durable on the other nodes of"
                            + " the region; node, once it is durable on this node.")
            String acks,

            @Setting(
                    name = "acks-timeout",
                    value = "250ms",
                    range = "10ms to 1min",
                    help = "How long a response waits for the other nodes of the region. After that it is sent"
                            + " with durability node.")
            long acksTimeoutMillis,

            @Setting(
                    name = "forward-timeout",
                    value = "150ms",
                    range = "10ms to 1min",
                    help = "How long a forwarded request waits for its user's home node before it fails over to"
                            + " the next node of the region.")
            long forwardTimeoutMillis,

            @Setting(
                    name = "max-clock-drift",
                    value = "500ms",
                    range = "0ms to 1h",
                    help = "How far ahead of its own wall clock this node's logical clock may follow those of"
                            + " other nodes.")
            long maxClockDriftMillis,

            @Setting(
                    name = "heartbeat",
                    value = "1s",
                    range = "10ms to 1min",
                    help = "How often this node reports its progress to each peer.")
            long heartbeatMillis,

            @Setting(
                    name = "link-timeout",
                    value = "5s",
                    range = "20ms to 1h",
                    help = "How long a link may receive nothing before it is closed. Must be greater than"
                            + " heartbeat.")
            long linkTimeoutMillis,

            @Setting(name = "redial-min", value = "100ms", range = "1ms to 1h", fixed = true)
            long redialMinMillis,

            @Setting(name = "redial-max", value = "1s", range = "1ms to 1h", fixed = true)
            long redialMaxMillis,

            @Setting(name = "relay-grace", value = "2s", range = "1ms to 1h", fixed = true)
            long relayGraceMillis,

            @Setting(
                    name = "window-bytes",
                    value = "512KiB",
                    range = "1 to 64MiB",
                    help = "The maximum size of unacknowledged deltas, per shard and peer.")
            int windowBytes,

            @Setting(name = "pull-bytes", value = "16KiB", range = "1 to 4MiB", fixed = true)
            int pullBytes,

            @Setting(
                    name = "log-retention-bytes",
                    value = "1GiB",
                    range = "0 to 1024GiB",
                    help = "How much of each node's delta log is retained for lagging nodes, summed over all"
                            + " shards. A node that is further behind catches up from a snapshot. This node's own"
                            + " deltas are always retained until another node has them.")
            long logRetentionBytes,

            @Setting(
                    name = "log-retention",
                    value = "3d",
                    range = "0ms to 365d",
                    help = "How long a delta is retained for lagging nodes, unless log-retention-bytes is"
                            + " reached first.")
            long logRetentionMillis,

            @Setting(
                    name = "events-retention-bytes",
                    value = "1GiB",
                    range = "0 to 1024GiB",
                    help = "How much of each node's delta log is retained for consumers of the change feed,"
                            + " summed over all shards.")
            long eventsRetentionBytes,

            @Setting(
                    name = "events-retention",
                    value = "7d",
                    range = "0ms to 365d",
                    help = "How long a delta is retained for consumers of the change feed, unless"
                            + " events-retention-bytes is reached first.")
            long eventsRetentionMillis,

            @Setting(name = "trim-interval", value = "10s", range = "1ms to 1h", fixed = true)
            long trimMillis,

            @Setting(
                    name = "tap-age-limit",
                    value = "1d",
                    range = "0ms to 1d",
                    help = "The maximum age of a delayed tap. The tombstone of an unlike is garbage-collected"
                            + " once it is older than this and all nodes have it. Must be the same on all nodes.")
            long tapAgeLimitMillis,

            @Setting(name = "purge-interval", value = "1min", range = "1ms to 1d", fixed = true)
            long purgeMillis,

            @Setting(name = "snapshot-chunk-rows", value = "1000", range = "1 to 10000", fixed = true)
            int snapshotChunkRows,

            @Setting(
                    name = "anti-entropy-interval",
                    value = "1h",
                    range = "1ms to 7d",
                    help = "The pause between two passes in which a shard compares itself with its peers. Keep it"
                            + " below tap-age-limit, so that tombstones wait for a pass.")
            long antiEntropyMillis,

            @Setting(
                    name = "shutdown-sync-timeout",
                    value = "5s",
                    range = "0ms to 1h",
                    help = "How long a node that is shutting down, after draining its requests, continues to"
                            + " send deltas that no peer has yet. Applies only if a peer is connected.")
            long shutdownSyncMillis) {

        /** The default values. */
        public static final ReplicationSettings DEFAULT = SettingValues.defaults(ReplicationSettings.class);

        private static final long MICROS = 1_000;

        /** Returns the settings of one shard's replica. The retention sizes are split evenly among the shards. */
        ReplicaSettings replica(int shards) {
            ReplicaSettings standard = ReplicaSettings.STANDARD;
            SnapshotSettings snapshots = SnapshotSettings.STANDARD;
            return new ReplicaSettings(
                    maxClockDriftMillis * MICROS,
                    windowBytes,
                    pullBytes,
                    relayGraceMillis,
                    standard.resendMillis(),
                    standard.deltaBytes(),
                    new RetentionSettings(
                            logRetentionBytes / shards,
                            logRetentionMillis,
                            eventsRetentionBytes / shards,
                            eventsRetentionMillis,
                            trimMillis),
                    new PurgeSettings(tapAgeLimitMillis * MICROS, purgeMillis, PurgeSettings.STANDARD.rows()),
                    new SnapshotSettings(
                            snapshotChunkRows,
                            snapshots.windowChunks(),
                            snapshots.retryMillis(),
                            snapshots.timeoutMillis(),
                            snapshots.servedMax()),
                    CountLaneSettings.STANDARD,
                    antiEntropyMillis);
        }
    }

    /** How the process logs to standard error. The program that starts the node or gateway applies these. */
    public record LogSettings(
            @Setting(
                    name = "log-format",
                    value = "text",
                    pattern = "text|json",
                    help = "The log format: text for people, or json for one object per line.")
            String format,

            @Setting(
                    name = "log-repeats-max",
                    value = "10",
                    range = "0 to 1000000",
                    help = "The maximum number of lines with the same message in 10 s; 0 for no limit. An"
                            + " additional line reports how many were suppressed.")
            int repeatsMax) {

        /** The default values. */
        public static final LogSettings DEFAULT = SettingValues.defaults(LogSettings.class);
    }
}
