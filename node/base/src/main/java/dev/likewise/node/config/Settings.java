package dev.likewise.node.config;

import static dev.likewise.node.config.Agreement.HANDSHAKE;
import static dev.likewise.node.config.Agreement.LOCAL;
import static dev.likewise.node.config.Agreement.VALUE;

import dev.likewise.common.HostPort;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.security.TlsFiles.PemFile;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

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

        AuditSettings audit,
        ReplicationSettings replication,
        LogSettings log) {

    /** The node's place in its cluster, its directories and its gossip addresses. */
    public record NodeSettings(
            @Setting(
                    name = "cluster",
                    agree = HANDSHAKE,
                    pattern = Setting.ID,
                    help = "The name of the cluster. Connections from nodes of other clusters are rejected."
                            + " Cannot change once the data directory exists.")
            String cluster,

            @Setting(
                    name = "cell",
                    agree = LOCAL,
                    value = "main",
                    pattern = Setting.ID,
                    help = "The name of this node's cell. The cell map assigns a range of users to each cell;"
                            + " without a map, the node owns all users.")
            String cell,

            IdentitySettings identity,

            @Setting(
                    name = "data",
                    agree = LOCAL,
                    expected = "a directory",
                    help = "The directory in which this node stores all its data. It is created if it does not"
                            + " exist, and must not be shared with another node.")
            Path data,

            @Setting(
                    name = "shards",
                    agree = HANDSHAKE,
                    value = "16",
                    range = "1 to 1024",
                    help = "The number of shards. Must be the same on all nodes, and cannot change once the data"
                            + " directory exists.")
            int shards,

            @Setting(
                    name = "spread",
                    agree = HANDSHAKE,
                    value = "1",
                    range = "1 to 1024",
                    help = "The number of shards over which the likes of one post are distributed, at most"
                            + " shards. Must be the same on all nodes, and cannot change once the data directory"
                            + " exists.")
            int spread,

            @Setting(
                    name = "gossip",
                    agree = LOCAL,
                    value = "127.0.0.1:9080",
                    help = "The listen address for other nodes. Unless it is a wildcard, it is also the source"
                            + " address of outgoing connections.")
            InetSocketAddress gossip,

            @Setting(
                    name = "peer",
                    agree = LOCAL,
                    help = "The gossip address of a node, from which the others are discovered. List one in every"
                            + " region. This node's own address is ignored, so all nodes can have the same list.")
            List<HostPort> peers,

            @Setting(
                    name = "advertise-gossip",
                    agree = LOCAL,
                    help = "The address at which other nodes reach the gossip port, if it differs from the"
                            + " gossip address.")
            Optional<HostPort> advertiseGossip,

            @Setting(
                    name = "backup-age-limit",
                    agree = LOCAL,
                    value = "0ms",
                    range = "0ms to 366d",
                    help =
                            "The node warns if no backup has reached its destination for this long, even if there has never"
                                    + " been one. Set it to 1.5 times the interval of your backups; 0ms disables the warning.")
            long backupAgeLimitMillis,

            @Setting(
                    name = "disk-free-percent-min",
                    agree = LOCAL,
                    value = "10",
                    range = "0 to 100",
                    help = "The percentage of the data directory's disk that must be free. With less, or with"
                            + " hardly enough to rebuild the store, the node's health and the Prometheus rules report"
                            + " LikewiseDiskNearFull; 0 disables that alert.")
            int diskFreePercentMin,

            @Setting(
                    name = "chaos",
                    agree = LOCAL,
                    value = "false",
                    help = "Allow link, clock and disk faults to be injected through the admin port.")
            boolean chaos) {}

    /**
     * The certificates of the gossip port. The files are reloaded when they change.
     *
     * @param keysDir has already supplied the defaults of the other settings
     */
    public record GossipTlsSettings(
            @Setting(
                    name = "keys-dir",
                    agree = LOCAL,
                    expected = "a directory",
                    help = "Protects all ports of a node with TLS, and the admin port with tokens. The directory has"
                            + " ca.pem, node.pem and node.key from 'likewise certificates', and admin.credentials."
                            + " The public port uses public.pem and public.key if they exist at startup, and otherwise"
                            + " node.pem. A setting for a single file takes precedence.")
            Optional<Path> keysDir,

            @Setting(
                    name = "gossip-tls-cert-file",
                    agree = LOCAL,
                    help = "A PEM certificate chain that starts with this node's certificate, which must have"
                            + " the URI spiffe://CLUSTER/REGION. Enables mutual TLS on all links. Requires"
                            + " gossip-tls-key-file and gossip-tls-ca-file.")
            Optional<Path> certFile,

            @Setting(
                    name = "gossip-tls-key-file",
                    agree = LOCAL,
                    help = "The private key of the gossip port's certificate.")
            Optional<Path> keyFile,

            @Setting(
                    name = "gossip-tls-ca-file",
                    agree = LOCAL,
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

    /**
     * The writer threads.
     *
     * @param stepInputs the most writes, and the most messages from peers, in one step
     * @param storeRetryMillis the interval between attempts to recover from a disk failure
     */
    public record EngineSettings(
            @Setting(
                    name = "writers",
                    agree = LOCAL,
                    value = "half of the processors",
                    range = "1 to 256",
                    help = "The number of writer threads. Each owns some of the shards, so writers beyond the"
                            + " number of shards are not used.")
            int writers,

            @Setting(name = "mailbox-writes", agree = LOCAL, value = "16384", range = "2 to 1048576", fixed = true)
            int mailboxWrites,

            @Setting(name = "step-inputs", agree = LOCAL, value = "1024", range = "1 to 1048576", fixed = true)
            int stepInputs,

            @Setting(name = "catch-up-percent", agree = LOCAL, value = "30", range = "1 to 100", fixed = true)
            int catchUpPercent,

            @Setting(name = "sync-backlog", agree = LOCAL, value = "16", range = "1 to 1024", fixed = true)
            int syncBacklogSteps,

            @Setting(name = "store-retry", agree = LOCAL, value = "1s", range = "1ms to 1h", fixed = true)
            long storeRetryMillis) {}

    /**
     * The store's {@linkplain MemoryShares shares of memory}. All values may change between restarts.
     *
     * @param blockCacheBytes RocksDB's blocks, including indexes and filters
     * @param countCacheBytes cached counters, on the heap
     * @param filterBytesMin the size of the filter for absent registers in an empty store, on the heap
     * @param filterBytesMax the size up to which that filter grows
     * @param writeBufferBytes RocksDB's memtables, which may use twice as much during a flush; it also sizes the
     *     store's overlays, which are on the heap
     * @param walBytesMax the approximate size of the write-ahead log, which is replayed after a crash
     */
    public record StoreSettings(
            long blockCacheBytes,
            long countCacheBytes,
            long filterBytesMin,
            long filterBytesMax,
            long writeBufferBytes,
            long walBytesMax) {
        public static final int OPEN_FILES_MAX = 4_096;

        /** The default values, for tools that open a store without a node. */
        public static final StoreSettings DEFAULT = MemoryShares.ofProcess().store();
    }

    /** The schedule of background audits and scrubs. */
    public record AuditSettings(
            @Setting(
                    name = "audit-interval",
                    agree = LOCAL,
                    value = "1d",
                    range = "0ms to 366d",
                    help = "The period in which the background audit checks every shard once, not counting the time"
                            + " that it reads; 0ms disables it and the regular verification of checksums.")
            long intervalMillis,

            @Setting(
                    name = "scrub-interval",
                    agree = LOCAL,
                    value = "7d",
                    range = "1s to 366d",
                    help = "How often the node rewrites its files while they may still contain an erased user or"
                            + " post. A scrub reads and writes the whole store once.")
            long scrubMillis) {}

    /** The links to other nodes, and the retention of the data that they may need. */
    public record ReplicationSettings(
            @Setting(
                    name = "acks",
                    agree = VALUE,
                    value = "region",
                    help = "When a write is acknowledged: node, once it is durable on this node; region, once it is"
                            + " also durable on the available nodes of the region; two-nodes, only once it is durable"
                            + " on a second node; two-regions, only once it is durable in a second region. With the"
                            + " last two, a node rejects writes while it has no such peer.")
            Durability acks,

            @Setting(
                    name = "acks-timeout",
                    agree = LOCAL,
                    range = "10ms to 1min",
                    help = "How long a response waits for other nodes. With acks region, the default is 250ms, after"
                            + " which the response is sent with durability node. With two-nodes and two-regions, the"
                            + " default is 2500ms, after which the write fails with an unknown outcome.")
            Optional<Long> acksTimeoutMillis,

            @Setting(
                    name = "forward-timeout",
                    agree = LOCAL,
                    value = "150ms",
                    range = "10ms to 1min",
                    help = "How long a forwarded request waits for its user's home node before it fails over to"
                            + " the next node of the region.")
            long forwardTimeoutMillis,

            @Setting(
                    name = "max-clock-drift",
                    agree = LOCAL,
                    value = "500ms",
                    range = "0ms to 1h",
                    help = "How far ahead of its own wall clock this node's logical clock may follow those of"
                            + " other nodes.")
            long maxClockDriftMillis,

            @Setting(name = "heartbeat", agree = LOCAL, value = "1s", range = "10ms to 1min", fixed = true)
            long heartbeatMillis,

            @Setting(
                    name = "link-timeout",
                    agree = LOCAL,
                    value = "5s",
                    range = "20ms to 1h",
                    help = "How long a link may receive nothing before it is closed. Must be greater than"
                            + " the heartbeat interval of 1s.")
            long linkTimeoutMillis,

            @Setting(name = "relay-grace", agree = LOCAL, value = "2s", range = "1ms to 1h", fixed = true)
            long relayGraceMillis,

            @Setting(name = "window-bytes", agree = LOCAL, value = "512KiB", range = "1 to 64MiB", fixed = true)
            int windowBytes,

            @Setting(
                    name = "log-retention-bytes",
                    agree = LOCAL,
                    value = "1GiB",
                    range = "0 to 1024GiB",
                    help = "How much of each node's delta log is retained for the change feed and for lagging"
                            + " nodes, summed over all shards. A node that is further behind, or by more than 3 days,"
                            + " catches up from a snapshot. This node's own deltas are always retained until another"
                            + " node has them.")
            long logRetentionBytes,

            @Setting(
                    name = "events-retention",
                    agree = LOCAL,
                    value = "7d",
                    range = "0ms to 365d",
                    help = "How long a delta is retained for consumers of the change feed, unless"
                            + " log-retention-bytes is reached first.")
            long eventsRetentionMillis,

            @Setting(
                    name = "tap-age-limit",
                    agree = VALUE,
                    value = "1d",
                    range = "0ms to 1d",
                    help = "The maximum age of a delayed tap. The tombstone of an unlike is garbage-collected"
                            + " once it is older than this and all nodes have it. Must be the same on all nodes.")
            long tapAgeLimitMillis,

            @Setting(name = "purge-interval", agree = LOCAL, value = "1min", range = "1ms to 1d", fixed = true)
            long purgeMillis,

            @Setting(name = "snapshot-chunk-rows", agree = LOCAL, value = "1000", range = "1 to 10000", fixed = true)
            int snapshotChunkRows,

            @Setting(
                    name = "anti-entropy-interval",
                    agree = LOCAL,
                    value = "1h",
                    range = "1ms to 7d",
                    help = "The pause between two passes in which a shard compares itself with its peers. Keep it"
                            + " below tap-age-limit, so that tombstones wait for a pass.")
            long antiEntropyMillis) {

        /** The default values. */
        public static final ReplicationSettings DEFAULT = SettingValues.defaults(ReplicationSettings.class);

        /** How long a delta is retained for lagging nodes. */
        public static final long LOG_RETENTION_MILLIS = TimeUnit.DAYS.toMillis(3);

        private static final int PULL_BYTES = 16 << 10;
        private static final long TRIM_MILLIS = 10_000;
        private static final long MICROS = 1_000;

        /** Shorter than an attempt of the Java client, which therefore sees the node's own error. */
        private static final long STRICT_ACKS_TIMEOUT_MILLIS = 2_500;

        long acksTimeoutOrDefault() {
            return acksTimeoutMillis.orElse(
                    acks.isStrict() ? STRICT_ACKS_TIMEOUT_MILLIS : Region.Settings.STANDARD.acksTimeoutMillis());
        }

        /** Returns the settings of one shard's replica. The retention sizes are split evenly among the shards. */
        ReplicaSettings replica(int shards) {
            ReplicaSettings standard = ReplicaSettings.STANDARD;
            SnapshotSettings snapshots = SnapshotSettings.STANDARD;
            return new ReplicaSettings(
                    maxClockDriftMillis * MICROS,
                    windowBytes,
                    Math.min(windowBytes, PULL_BYTES),
                    // A hung bridgehead must be bypassed before the writes that wait for it fail.
                    acks.isStrict() ? Math.min(relayGraceMillis, acksTimeoutOrDefault() / 2) : relayGraceMillis,
                    standard.resendMillis(),
                    standard.deltaBytes(),
                    new RetentionSettings(
                            logRetentionBytes / shards,
                            LOG_RETENTION_MILLIS,
                            logRetentionBytes / shards,
                            eventsRetentionMillis,
                            Math.min(purgeMillis, TRIM_MILLIS)),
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
                    agree = LOCAL,
                    value = "text",
                    pattern = "text|json",
                    help = "The log format: text for people, or json for one object per line.")
            String format,

            @Setting(
                    name = "log-level",
                    agree = LOCAL,
                    value = "info",
                    pattern = "error|warn|info|debug",
                    help = "The least severe level that is logged. It affects neither the audit log nor the access"
                            + " log. At debug, the log can contain user ids.")
            String level,

            @Setting(
                    name = "access-log",
                    agree = LOCAL,
                    value = "false",
                    help = "Log each HTTP request with its id, client address, route, status and duration.")
            boolean access) {}
}
