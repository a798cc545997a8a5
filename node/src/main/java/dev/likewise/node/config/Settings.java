package dev.likewise.node.config;

import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.security.TlsFiles.PemFile;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * All settings of a node: one record for each part of it, which that part takes as it is. {@link NodeConfig} reads
 * them. {@code docs/configuration.md} explains them in this order.
 */
@SuppressWarnings("UnusedVariable") // Error Prone misses the constants' uses in annotations of record components.
public record Settings(
        NodeSettings node,
        AccessSettings access,
        JwtSettings jwt,
        VisitorSettings visitors,
        NewPostSettings newPosts,
        CommentSettings comments,
        AudienceSettings audience,
        TlsSettings tls,
        EngineSettings engine,
        StoreSettings store,
        AuditSettings audit,
        ReplicationSettings replication,
        ServingSettings serving,
        LiveSettings live,
        LogSettings log) {
    private static final String ID = "[a-z0-9-]{1,32}";
    private static final String ID_EXPECTED = "1 to 32 of the characters a-z, 0-9 and '-'";
    private static final String LISTEN = "host:port, the host known here, the port 0 to 65535";
    private static final String ADDRESS = "host:port, the port 1 to 65535";
    private static final String WORD = "\\S{1,255}";
    private static final String WORD_EXPECTED = "1 to 255 characters without spaces";
    private static final String FILE = "a file";
    private static final String DIRECTORY = "a directory";

    /** Which node this is, and its addresses. */
    public record NodeSettings(
            @Setting(
                    name = "cluster",
                    pattern = ID,
                    expected = ID_EXPECTED,
                    help = "The cluster's name. Nodes of other clusters are refused. Fixed with the data directory.")
            String cluster,

            @Setting(
                    name = "cell",
                    value = "main",
                    pattern = ID,
                    expected = ID_EXPECTED,
                    help = "The name of this node's cell. The map of the cells says which users that cell has."
                            + " Without a map, the node has all users.")
            String cell,

            @Setting(
                    name = "region",
                    pattern = ID,
                    expected = ID_EXPECTED,
                    help = "The region that this node serves. Fixed with the data directory.")
            String region,

            @Setting(
                    name = "name",
                    pattern = ID,
                    expected = ID_EXPECTED,
                    help = "This node's name in its region. Fixed with the data directory.")
            String name,

            @Setting(
                    name = "data",
                    expected = DIRECTORY,
                    help = "Where this node keeps all its data. It is made if it is missing. Each node needs its"
                            + " own.")
            Path data,

            @Setting(
                    name = "found",
                    value = "false",
                    help = "For an empty data directory: this is one of the cluster's first nodes. A node with"
                            + " peers first waits for one of them, and joins it if that peer has data. No effect on a"
                            + " directory with data.")
            boolean found,

            @Setting(
                    name = "shards",
                    value = "16",
                    range = "1 to 1024",
                    help = "The number of shards. The same on all nodes. Fixed with the data directory.")
            int shards,

            @Setting(
                    name = "spread",
                    value = "1",
                    range = "1 to 1024",
                    help = "The number of shards that share the likes of one post, at most shards. The same on"
                            + " all nodes. Fixed with the data directory.")
            int spread,

            @Setting(name = "http", value = "127.0.0.1:8080", expected = LISTEN, help = "The address for clients.")
            InetSocketAddress http,

            @Setting(name = "admin", value = "127.0.0.1:7080", expected = LISTEN, help = "The address for operators.")
            InetSocketAddress admin,

            @Setting(
                    name = "redis",
                    expected = LISTEN,
                    help = "The address for back ends that speak the Redis protocol; off without it. It uses the"
                            + " tokens and the certificate of the public port, and needs both unless it is loopback.")
            Optional<InetSocketAddress> redis,

            @Setting(
                    name = "gossip",
                    value = "127.0.0.1:9080",
                    expected = LISTEN,
                    help = "The address for other nodes. This node also dials from it, unless it is a wildcard.")
            InetSocketAddress gossip,

            @Setting(
                    name = "peer",
                    expected = ADDRESS,
                    help = "The gossip address of another node. One peer is enough to find all nodes. This node's"
                            + " own address is ignored.")
            List<HostPort> peers,

            @Setting(
                    name = "advertise-gossip",
                    expected = ADDRESS,
                    help = "The address at which other nodes reach the gossip port, if it is not the gossip address.")
            Optional<HostPort> advertiseGossip,

            @Setting(
                    name = "advertise-http",
                    pattern = HostPort.BASE_URL,
                    expected = "like https://eu.example",
                    help = "The base URL at which clients reach this node, if it is not the http address.")
            Optional<String> advertiseHttp,

            @Setting(
                    name = "backup-dir",
                    expected = DIRECTORY,
                    help = "Where backups are made, each in a directory with the backup's name. It is made if it"
                            + " is missing. It must not be in data, and is better on another disk. Without it this"
                            + " node makes no backups.")
            Optional<Path> backupDir) {}

    /** Who may do what, and how often. */
    public record AccessSettings(
            @Setting(
                    name = "auth",
                    value = "none",
                    pattern = "none|jwt|visitor|(none|jwt),visitor|visitor,(none|jwt)",
                    expected = "none or jwt or visitor or jwt,visitor or none,visitor",
                    help = "How users are identified. none believes the user that a client names, for"
                            + " development. jwt accepts signed tokens only. visitor gives browsers without an account a"
                            + " token of their own.")
            String auth,

            @Setting(
                    name = "likers-visibility",
                    value = "users",
                    pattern = "everyone|users|scope",
                    help = "Who may see who likes a post: everyone, users with an account, or tokens with the scope"
                            + " likers:read. Only scope also hides the sample of three users beside a count.")
            String likersVisibility,

            @Setting(
                    name = "admin-token-file",
                    expected = FILE,
                    help = "A file with the token for the admin port: 16 to 1024 printable characters without"
                            + " spaces. During a rotation, a second line holds another valid token. Read again when"
                            + " it changes.")
            Optional<Path> adminTokenFile,

            @Setting(
                    name = "rate-user",
                    value = "20",
                    range = "0 to 1000000",
                    help = "Requests a second that one user may make; 0 for no limit. The default under auth none"
                            + " is 0.")
            int userPerSecond,

            @Setting(
                    name = "rate-user-burst",
                    value = "40",
                    range = "1 to 1000000",
                    help = "Requests that one user may make at once after a pause.")
            int userBurst,

            @Setting(
                    name = "rate-address",
                    value = "200",
                    range = "0 to 1000000",
                    help = "Requests a second that one address, or one /64 of IPv6, may make; 0 for no limit. The"
                            + " default under auth none is 0.")
            int addressPerSecond,

            @Setting(
                    name = "rate-address-burst",
                    value = "400",
                    range = "1 to 1000000",
                    help = "Requests that one address may make at once after a pause.")
            int addressBurst,

            @Setting(
                    name = "trusted-proxies",
                    expected = "an address, or a block like 10.0.0.0/8",
                    help = "Proxies whose X-Forwarded-For is believed. The client's address is the last one in it"
                            + " that is no trusted proxy. Under auth none this needs insecure.")
            List<AddressBlock> trustedProxies,

            @Setting(
                    name = "cors-origins",
                    expected = "*, localhost, or an origin like https://app.example without a path or wildcard;"
                            + " if a host with non-ASCII letters is refused, write it in Punycode",
                    help = "Web origins whose pages may call the public port from a browser. localhost means"
                            + " every origin on the browser's own machine. Case, a default port and a trailing slash do not"
                            + " matter.")
            List<CorsOrigin> corsOrigins,

            @Setting(
                    name = "insecure",
                    value = "false",
                    help = "Listen on addresses other than loopback without the protection that they need,"
                            + " and under auth none accept any Host and trusted-proxies. Everyone who reaches the"
                            + " ports can then do everything.")
            boolean insecure,

            @Setting(name = "chaos", value = "false", help = "Let the admin port put faults on links, clock and disk.")
            boolean chaos) {
        /** Whether tokens of an identity provider name accounts. */
        public boolean isJwt() {
            return auth.contains("jwt");
        }

        /** Whether browsers can become visitors. */
        public boolean hasVisitors() {
            return auth.contains("visitor");
        }

        /** Whether the node believes the user that a client names. */
        public boolean believesNames() {
            return auth.contains("none");
        }
    }

    /** How the signed tokens of {@code auth jwt} are checked. At least one of the two files is given then. */
    public record JwtSettings(
            @Setting(
                    name = "jwt-secret-file",
                    expected = FILE,
                    help = "A file with the secret of HS256 tokens: at least 32 bytes, without white space at the"
                            + " end. Read again when it changes.")
            Optional<Path> secretFile,

            @Setting(
                    name = "jwt-jwks-file",
                    expected = FILE,
                    help = "A JWK set with the keys of tokens: RSA of 2048 bits or more for RS256, P-256 for"
                            + " ES256, oct for HS256. Needs jwt-audience. Read again when it changes.")
            Optional<Path> jwksFile,

            @Setting(
                    name = "jwt-issuer",
                    pattern = WORD,
                    expected = WORD_EXPECTED,
                    help = "The value that iss must have.")
            Optional<String> issuer,

            @Setting(
                    name = "jwt-audience",
                    pattern = "[^\\s,]{1,255}",
                    expected = "one name of 1 to 255 characters without spaces or commas",
                    help = "The value that aud must have, or contain. Without it, tokens that have aud are refused.")
            Optional<String> audience,

            @Setting(
                    name = "jwt-leeway",
                    value = "30s",
                    range = "0ms to 10min",
                    help = "How far the clock of the tokens' issuer may be off.")
            long leewayMillis,

            @Setting(name = "auth-threads", value = "half of the processors", range = "1 to 256", fixed = true)
            int threads,

            @Setting(name = "auth-queue-max", value = "256", range = "1 to 1000000", fixed = true)
            int queueMax) {}

    /** How browsers without an account get an identity under {@code auth visitor}. */
    public record VisitorSettings(
            @Setting(
                    name = "visitor-key-file",
                    expected = FILE,
                    help = "A file with the keys of visitors' tokens, the same on all nodes: 1 to 4 lines of at least"
                            + " 32 characters. The first line signs. Read again when it changes. Without it, a node"
                            + " without peers makes visitor.key in its data directory.")
            Optional<Path> keyFile,

            @Setting(
                    name = "visitor-ttl",
                    value = "365d",
                    range = "1min to 3650d",
                    help = "How long a visitor's token is valid. A browser that comes back in time renews it.")
            long ttlMillis,

            @Setting(
                    name = "visitor-work-bits",
                    value = "0",
                    range = "0 to 24",
                    help = "The proof of work for a new visitor, in zero bits of a SHA-256; 0 for no proof. Each"
                            + " further bit doubles the work.")
            int workBits,

            @Setting(
                    name = "rate-visitors",
                    value = "60",
                    range = "0 to 1000000",
                    help = "New visitors an hour that one address, or one /64 of IPv6, may get; 0 for no limit. A /24"
                            + " of IPv4 or a /48 of IPv6 may get four times as many. The default under auth none is"
                            + " 0.")
            int perHour,

            @Setting(
                    name = "rate-visitors-burst",
                    value = "300",
                    range = "1 to 1000000",
                    help = "New visitors that one address may get at once after a pause; a /24 or /48 four times as"
                            + " many.")
            int burst) {
        /** The name of the key file that a node makes in its data directory. */
        public static final String OWN_KEY = "visitor.key";
    }

    /** The certificates of the three ports. All files are read again when they change. */
    public record TlsSettings(
            @Setting(
                    name = CERT,
                    expected = FILE,
                    help = "Certificates in PEM, this node's own first. The public port then speaks TLS only."
                            + " Needs tls-key-file.")
            Optional<Path> certFile,

            @Setting(
                    name = KEY,
                    expected = FILE,
                    help = "The private key of that certificate in PEM: PKCS#8, not encrypted.")
            Optional<Path> keyFile,

            @Setting(
                    name = ADMIN_CERT,
                    expected = FILE,
                    help = "The same for the admin port. Needs admin-tls-key-file.")
            Optional<Path> adminCertFile,

            @Setting(name = ADMIN_KEY, expected = FILE, help = "The private key of the admin port's certificate.")
            Optional<Path> adminKeyFile,

            @Setting(
                    name = GOSSIP_CERT,
                    expected = FILE,
                    help = "Certificates in PEM, this node's own first, with the URI spiffe://CLUSTER/REGION. All"
                            + " links then speak TLS, with certificates on both sides. Needs gossip-tls-key-file and"
                            + " gossip-tls-ca-file.")
            Optional<Path> gossipCertFile,

            @Setting(name = GOSSIP_KEY, expected = FILE, help = "The private key of the gossip port's certificate.")
            Optional<Path> gossipKeyFile,

            @Setting(
                    name = GOSSIP_CA,
                    expected = FILE,
                    help = "The certificates in PEM of the authorities that sign nodes' certificates. To replace"
                            + " an authority, add the new one here on all nodes before the first node uses it.")
            Optional<Path> gossipCaFile) {
        private static final String CERT = "tls-cert-file";
        private static final String KEY = "tls-key-file";
        private static final String ADMIN_CERT = "admin-tls-cert-file";
        private static final String ADMIN_KEY = "admin-tls-key-file";
        private static final String GOSSIP_CERT = "gossip-tls-cert-file";
        private static final String GOSSIP_KEY = "gossip-tls-key-file";
        private static final String GOSSIP_CA = "gossip-tls-ca-file";

        /** Certificate and key of the public port; empty if it speaks plain HTTP. */
        public Optional<TlsFiles> http() {
            return files(CERT, certFile, KEY, keyFile);
        }

        /** Certificate and key of the admin port; empty if it speaks plain HTTP. */
        public Optional<TlsFiles> admin() {
            return files(ADMIN_CERT, adminCertFile, ADMIN_KEY, adminKeyFile);
        }

        /** Certificate and key of the gossip port; empty if links are not encrypted. */
        public Optional<TlsFiles> gossip() {
            return files(GOSSIP_CERT, gossipCertFile, GOSSIP_KEY, gossipKeyFile);
        }

        /** The authorities' certificates; empty if links are not encrypted. */
        public Optional<PemFile> gossipAuthorities() {
            return gossipCaFile.map(file -> new PemFile(GOSSIP_CA, file));
        }

        private static Optional<TlsFiles> files(
                String cert, Optional<Path> certFile, String key, Optional<Path> keyFile) {
            return certFile.map(file -> new TlsFiles(
                    new PemFile(cert, file), new PemFile(key, keyFile.orElseThrow()), TlsFiles.CHECK_MILLIS));
        }
    }

    /** How taps are written, and how much of the counts is kept in memory. */
    public record EngineSettings(
            @Setting(
                    name = "writers",
                    value = "half of the processors",
                    range = "1 to 256",
                    help = "Threads that write taps. Each owns some of the shards, so more writers than shards"
                            + " are not used.")
            int writers,

            @Setting(name = "mailbox-taps", value = "16384", range = "2 to 1048576", fixed = true)
            int mailboxTaps,

            @Setting(name = "turn-inputs", value = "1024", range = "1 to 1048576", fixed = true)
            int stepTaps,

            @Setting(name = "turn-peer-inputs", value = "1024", range = "1 to 1048576", fixed = true)
            int stepPeerInputs,

            @Setting(name = "turn-bytes", value = "16KiB", range = "1 to 64MiB", fixed = true)
            int stepPeerBytes,

            @Setting(name = "catch-up-percent", value = "30", range = "1 to 100", fixed = true)
            int catchUpPercent,

            @Setting(
                    name = "division-percent",
                    value = "15",
                    range = "1 to 90",
                    help = "The share of the time in which a node that divides drops the other half's likes. More"
                            + " ends a division sooner, and makes taps slower meanwhile.")
            int divisionPercent,

            @Setting(name = "sync-backlog", value = "16", range = "1 to 1024", fixed = true)
            int syncBacklogSteps,

            @Setting(name = "tick", value = "500ms", range = "1ms to 1s", fixed = true)
            long tickMillis,

            @Setting(
                    name = "count-cache-bytes",
                    value = "a quarter of the heap, at most 128MiB",
                    range = "0 to 1024GiB",
                    help = "Memory for the counts of posts, about.")
            long countCacheBytes,

            @Setting(
                    name = "store-retry",
                    value = "1s",
                    range = "1ms to 1h",
                    help = "The pause between attempts to use a failed disk again. Until then the node serves"
                            + " reads and answers taps with 503.")
            long storeRetryMillis) {}

    /** How RocksDB uses memory and disk. All of it can change from start to start. */
    public record StoreSettings(
            @Setting(
                    name = "block-cache-bytes",
                    value = "35 % of the memory beside heap and JVM, at most 256MiB",
                    range = "1MiB to 1024GiB",
                    help = "Memory for blocks read from disk.")
            long blockCacheBytes,

            @Setting(
                    name = "register-filter-bytes",
                    value = "4 % of the heap, at most 32MiB",
                    range = "1KiB to 8GiB",
                    help = "Memory in the heap that knows which likes do not exist. With less than one byte for each"
                            + " stored like, new likes and pages get slower.")
            long registerFilterBytes,

            @Setting(
                    name = "write-buffer-bytes",
                    value = "8 % of the memory beside heap and JVM, at most 48MiB",
                    range = "1MiB to 1024GiB",
                    help = "Memory for rows that are not in table files yet. After a full disk, taps are taken"
                            + " again when about this much is free.")
            long writeBufferBytes,

            @Setting(
                    name = "wal-bytes",
                    value = "256MiB",
                    range = "1MiB to 1024GiB",
                    help = "The largest size of the write-ahead log, which a start after a crash reads again.")
            long walBytesMax,

            @Setting(name = "open-files", value = "4096", range = "64 to 1048576", fixed = true)
            int openFilesMax,

            @Setting(name = "background-jobs", value = "2", range = "2 to 256", fixed = true)
            int backgroundJobs,

            @Setting(
                    name = "receipt-ttl",
                    value = "1d",
                    range = "0ms to 30d",
                    help = "How long the answer to a tap with an idempotency key is kept at least. Answers are"
                            + " removed a whole day at a time, when the first one of a later day is stored.")
            long receiptTtlMillis) {
        /** The defaults, for short work on a store without a node. */
        public static final StoreSettings DEFAULT = NodeConfig.defaults(StoreSettings.class);
    }

    /** How often and how fast the store is audited. */
    public record AuditSettings(
            @Setting(
                    name = "audit-rows-per-second",
                    value = "20000",
                    range = "1 to 10000000",
                    help = "Rows that an audit reads in a second at most, so that it does not slow down requests.")
            long rowsPerSecond,

            @Setting(
                    name = "audit-every",
                    value = "1d",
                    range = "0ms to 366d",
                    help = "The time in which the background audit checks all shards once; 0ms for no background"
                            + " audit.")
            long everyMillis,

            @Setting(
                    name = "scrub-every",
                    value = "7d",
                    range = "1s to 366d",
                    help = "How often the node rewrites its files while a forgotten user or post may be in them. That"
                            + " reads and writes the whole store once.")
            long scrubMillis) {}

    /** Links to other nodes, and how long a node keeps what others may need. */
    public record ReplicationSettings(
            @Setting(
                    name = "acks",
                    value = "region",
                    pattern = "region|node",
                    help = "When a tap is answered. region: when the other nodes of the region have it on disk too."
                            + " node: when this node has it on disk.")
            String acks,

            @Setting(
                    name = "acks-timeout",
                    value = "250ms",
                    range = "10ms to 1min",
                    help = "How long an answer waits for the other nodes of the region. After that it says"
                            + " durability node.")
            long acksTimeoutMillis,

            @Setting(
                    name = "forward-timeout",
                    value = "150ms",
                    range = "10ms to 1min",
                    help = "How long a request waits for its user's home node. After that the next node of the"
                            + " region takes it.")
            long forwardTimeoutMillis,

            @Setting(
                    name = "max-clock-drift",
                    value = "500ms",
                    range = "0ms to 1h",
                    help = "How far this node follows other nodes' clocks ahead of its own wall clock.")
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
                    help = "A link on which nothing arrives for this time is closed. More than heartbeat.")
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
                    help = "Bytes of one shard's records that one peer may not have acknowledged yet.")
            int windowBytes,

            @Setting(name = "pull-bytes", value = "16KiB", range = "1 to 4MiB", fixed = true)
            int pullBytes,

            @Setting(
                    name = "log-retention-bytes",
                    value = "1GiB",
                    range = "0 to 1024GiB",
                    help = "How much of each node's log is kept for nodes that do not have it yet, all shards"
                            + " together. A node that lacks more catches up by snapshot. Own records that no other"
                            + " node has always stay.")
            long logRetentionBytes,

            @Setting(
                    name = "log-retention",
                    value = "3d",
                    range = "0ms to 365d",
                    help = "How long a record is kept for nodes that do not have it yet, unless"
                            + " log-retention-bytes ends this sooner.")
            long logRetentionMillis,

            @Setting(
                    name = "events-retention-bytes",
                    value = "1GiB",
                    range = "0 to 1024GiB",
                    help = "How much of each node's log is kept for consumers of events, all shards together.")
            long eventsRetentionBytes,

            @Setting(
                    name = "events-retention",
                    value = "7d",
                    range = "0ms to 365d",
                    help = "How long a record is kept for consumers of events, unless events-retention-bytes"
                            + " ends this sooner.")
            long eventsRetentionMillis,

            @Setting(name = "trim-every", value = "10s", range = "1ms to 1h", fixed = true)
            long trimMillis,

            @Setting(
                    name = "tap-age-limit",
                    value = "1d",
                    range = "0ms to 1d",
                    help = "The greatest age of a late tap. An unlike that all nodes have is removed when it is"
                            + " older. The same on all nodes.")
            long tapAgeLimitMillis,

            @Setting(name = "purge-every", value = "1min", range = "1ms to 1d", fixed = true)
            long purgeMillis,

            @Setting(name = "snapshot-chunk-rows", value = "1000", range = "1 to 10000", fixed = true)
            int snapshotChunkRows,

            @Setting(
                    name = "digest-every",
                    value = "5min",
                    range = "1ms to 7d",
                    help = "How often two nodes with the same records compare their registers.")
            long digestMillis) {
        private static final long MICROS = 1_000;

        /** The limits of one shard's replica. Each shard gets an equal part of the bytes that the node keeps. */
        ReplicaSettings replica(int shards) {
            ReplicaSettings standard = ReplicaSettings.STANDARD;
            SnapshotSettings snapshots = SnapshotSettings.STANDARD;
            return new ReplicaSettings(
                    maxClockDriftMillis * MICROS,
                    windowBytes,
                    pullBytes,
                    relayGraceMillis,
                    standard.resendMillis(),
                    standard.recordBytes(),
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
                            snapshots.giveUpMillis(),
                            snapshots.viewsMax()),
                    CountLaneSettings.STANDARD,
                    digestMillis);
        }
    }

    /** How HTTP clients are served, and how long a stop waits. */
    public record ServingSettings(
            @Setting(
                    name = "connections-max",
                    value = "one for each 32 KiB of heap, at most 16,384",
                    range = "1 to 1000000",
                    help = "Connections that clients may have open together. With tls-cert-file, the default is one"
                            + " for each 128 KiB of heap.")
            int connectionsMax,

            @Setting(
                    name = "http-idle-timeout",
                    value = "11min",
                    range = "10ms to 1h",
                    help = "How long a connection without requests stays open; an eighth of that while more than"
                            + " half of connections-max are open. Proxies and load balancers must close their"
                            + " connections sooner. Otherwise a request may arrive while the node closes, and the"
                            + " proxy answers 502.")
            long idleMillis,

            @Setting(
                    name = "bodies-bytes-max",
                    value = "a twelfth of the heap, from 12MiB to 64MiB",
                    range = "1MiB to 1024GiB",
                    help = "Memory for the bodies of all pending requests, both as sent and decompressed.")
            long bodiesBytesMax,

            @Setting(
                    name = "requests-bytes-max",
                    value = "a tenth of the heap, at most half of the memory for network buffers",
                    range = "1MiB to 1024GiB",
                    help = "Memory for incomplete messages and for the headers of all pending requests. An open"
                            + " WebSocket or event stream holds about 3 KiB of it.")
            long requestsBytesMax,

            @Setting(
                    name = "responses-bytes-max",
                    value = "a sixteenth of the heap, at most a third of the memory for network buffers",
                    range = "1MiB to 1024GiB",
                    help = "Memory for the responses that clients have not read yet.")
            long responsesBytesMax,

            @Setting(
                    name = "address-share",
                    value = "25",
                    range = "0 to 100",
                    help = "The percentage of a budget's unused part that one address, or one /64 of IPv6, may"
                            + " hold; 0 for no limit. The default is 0 if rate-address is 0.")
            int addressSharePercent,

            @Setting(
                    name = "read-threads",
                    value = "as many as processors, at least 4",
                    range = "1 to 256",
                    help = "Threads for reads that wait for the disk.")
            int readThreads,

            @Setting(
                    name = "events-followers-max",
                    value = "100",
                    range = "0 to 10000",
                    help = "Clients that may stream /v1/changes at the same time. Further ones get 503. Pages of"
                            + " changes do not count.")
            int eventsFollowersMax,

            @Setting(
                    name = "drain-notice",
                    value = "2s",
                    range = "0ms to 1h",
                    help = "How long a node that stops says that it is not ready, and still answers. A load balancer"
                            + " must notice within this time. Only if another node of the region is connected.")
            long drainNoticeMillis,

            @Setting(
                    name = "drain-timeout",
                    value = "10s",
                    range = "0ms to 1h",
                    help = "How long a node that stops waits for its unanswered requests.")
            long drainMillis,

            @Setting(
                    name = "stop-ship-timeout",
                    value = "5s",
                    range = "0ms to 1h",
                    help = "How long a node that stops then sends records that no peer has yet, if a peer is"
                            + " connected.")
            long stopShipMillis) {}

    /** How counts are pushed to clients by event streams and sockets. */
    public record LiveSettings(
            @Setting(
                    name = "live-tick",
                    value = "1s",
                    range = "100ms to 1min",
                    help = "How often a client gets the count of a post that keeps changing. The first change of a"
                            + " quiet post goes out at once.")
            long tickMillis,

            @Setting(
                    name = "live-beat",
                    value = "15s",
                    range = "100ms to 5min",
                    help = "How often a client is sent something although no count changed. A proxy must wait"
                            + " longer than this for the next piece of an answer.")
            long beatMillis,

            @Setting(
                    name = "live-watched-max",
                    value = "one for each 8 KiB of heap, at most 1,000,000",
                    range = "0 to 100000000",
                    help = "Posts that all clients together may watch. A post with two watchers counts twice."
                            + " Further clients get 503.")
            int watchedMax,

            @Setting(name = "live-posts-max", value = "500", range = "1 to 1000000", fixed = true)
            int postsMax,

            @Setting(name = "live-gateway-posts-max", value = "50000", range = "1 to 1000000", fixed = true)
            int gatewayPostsMax,

            @Setting(name = "live-message-bytes-max", value = "65536", range = "1024 to 1048576", fixed = true)
            int messageBytesMax,

            @Setting(name = "live-taps-max", value = "64", range = "1 to 10000", fixed = true)
            int tapsMax) {
        /** The defaults. */
        public static final LiveSettings DEFAULT = NodeConfig.defaults(LiveSettings.class);
    }

    /** How the node's process logs to standard error. The program that starts the node applies this. */
    public record LogSettings(
            @Setting(
                    name = "log-format",
                    value = "text",
                    pattern = "text|json",
                    help = "The form of a line: text for people, json for one object a line.")
            String format,

            @Setting(
                    name = "log-repeats-max",
                    value = "10",
                    range = "0 to 1000000",
                    help = "Lines of one kind that are logged in 10 s; 0 for no limit. One more line says how"
                            + " many were left out.")
            int repeatsMax) {
        /** The defaults. */
        public static final LogSettings DEFAULT = NodeConfig.defaults(LogSettings.class);
    }

    /**
     * Declares a component of a settings record. {@link NodeConfig} reads, checks and prints the setting from this, and
     * {@code docs/configuration.md} is made of it. A component of type {@code List} can be given several times; one of
     * type {@code Optional} has no default.
     */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Setting {
        /** The name on the command line, without dashes. */
        String name();

        /** The default as text, or in words where it depends on the machine. Empty if there is none. */
        String value() default "";

        /**
         * For a number: the least and the greatest value. Their units say what the number is: a count, a size or a
         * duration.
         */
        String range() default "";

        /** For a text: the regular expression that it must match, or its words, separated by bars. */
        String pattern() default "";

        /** The allowed values in words, where type, range or pattern do not tell them. */
        String expected() default "";

        /** Whether only tests can change the value, with {@link NodeConfig#with}. Operators cannot give the name. */
        boolean fixed() default false;

        /** One or two sentences for operators. */
        String help() default "";
    }
}
