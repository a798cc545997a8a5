package dev.likewise.node.config;

import static dev.likewise.node.config.Agreement.LOCAL;

import com.google.re2j.PatternSyntaxException;
import dev.likewise.common.HostPort;
import dev.likewise.common.HttpUrl;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.security.TlsFiles.PemFile;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings of the HTTP servers and of the features behind them. Nodes and gateways share this record. */
public record ApiSettings(
        PortSettings ports,
        FeatureSettings features,
        AuthSettings auth,
        RateSettings rates,
        TlsSettings tls,
        Limits limits,
        Limits.Timeouts timeouts,
        ServingSettings serving,
        LiveSettings live,
        CommentSettings comments,
        RelationSettings relations,
        ViewerSettings viewers,

        @Setting(
                name = "memory-budget",
                agree = LOCAL,
                value = "a third of the heap, at least 1GiB",
                range = "32KiB to 1024GiB",
                help = "The approximate memory for caches and buffers, on and off the heap. Each gets a fixed share,"
                        + " or less if that would not fit the heap or the memory of the machine or container.")
        MemoryShares memory) {

    /** The default values: loopback addresses, no authentication and no rate limits. */
    public static final ApiSettings DEFAULT = SettingValues.defaults(ApiSettings.class);

    /**
     * Validates the constraints between these settings.
     *
     * @param values the values from which this record was created
     * @throws IllegalArgumentException if a constraint is violated
     */
    void validate(SettingValues values) {
        values.requireTogether("tls-cert-file", "tls-key-file");
        values.requireTogether("admin-tls-cert-file", "admin-tls-key-file");
        values.requireDifferentPorts("admin", "http");
        validateAuth(values);
        validateAdmission(values);
        relations.validate(values);
        requireProtected(values, "http", ports.http(), auth.needsTokens(), "auth jwt or auth visitor");
        requireProtected(
                values, "admin", ports.admin(), values.has("admin-credentials-file"), "admin-credentials-file");
        ports.redis().ifPresent(redis -> {
            values.requireDifferentPorts("redis", "http");
            values.requireDifferentPorts("redis", "admin");
            boolean isProtected = auth.jwt().isPresent() && values.has("tls-cert-file");
            requireProtected(values, "redis", redis, isProtected, "auth jwt and tls-cert-file");
        });
    }

    private void validateAuth(SettingValues values) {
        values.jwtSetting()
                .ifPresent(name -> values.require(auth.jwt().isPresent(), "auth", "jwt, because " + name + " is set"));
        auth.jwt().ifPresent(jwt -> validateJwt(values, jwt));
        values.require(
                !auth.privateReads() || auth.mode().equals("jwt"),
                "auth",
                "jwt alone, because private-reads is set and every other mode gives anyone an identity");
        values.require(
                auth.visitors().isPresent() || !values.has("visitor-key-file"),
                "auth",
                "visitor or jwt,visitor, because visitor-key-file is set");
        values.require(
                ports.redis().isEmpty() || !auth.mode().equals("visitor"),
                "auth",
                "jwt,visitor, because clients of the redis port need a token with a scope");
        values.require(
                rates.trustedProxies().isEmpty() || auth.needsTokens() || ports.insecure(),
                "trusted-proxies",
                "with auth jwt, auth visitor or --insecure, because under auth none every client of the proxy can act"
                        + " as any user");
    }

    private void validateJwt(SettingValues values, JwtSettings jwt) {
        Stream.concat(jwt.providerSetting().stream(), jwt.jwksFile().map(file -> "jwt-jwks-file").stream())
                .forEach(name -> values.require(
                        values.has("jwt-audience"),
                        name,
                        "with jwt-audience, because an identity provider signs the tokens of other applications with"
                                + " the same keys"));
        if (jwt.providerSetting().isEmpty()
                && jwt.jwksFile().isEmpty()
                && jwt.secretFile().isEmpty()) {
            values.require(
                    values.has("jwt-issuer"), "auth", "with jwt-issuer and jwt-audience, or with jwt-secret-file");
            values.require(values.has("jwt-audience"), "jwt-issuer", "with jwt-audience, the aud claim of your tokens");
            values.require(jwt.jwksUrl().isEmpty(), "jwt-jwks-url", "with jwt-secret-file or jwt-jwks-file");
            values.require(false, "jwt-issuer", "a URL that begins with https://, or with jwt-jwks-url");
        }
        jwt.providerSetting().ifPresent(name -> {
            values.require(
                    values.has("jwt-issuer"),
                    name,
                    "with jwt-issuer, because some identity providers sign the tokens of all their customers with the"
                            + " same keys");
            String url = values.effective().get(name);
            values.require(name, () -> HttpUrl.forLibrary(url, "an https URL"));
            values.require(
                    JwtSettings.isProtected(URI.create(url)) || ports.insecure(),
                    name,
                    "an https URL, because anyone on the way could replace the keys; http needs a private address, a"
                            + " host name without dots, or one that ends in .svc, .local or .internal");
        });
        values.require(
                jwt.providerSetting().isPresent() || jwt.caFile().isEmpty(),
                "jwt-ca-file",
                "with jwt-jwks-url, or with jwt-audience and a URL as jwt-issuer");
        values.require(values.has("jwt-user-claim"), "jwt-user-claim", "at least one claim, such as sub");
        values.require(
                !auth.privateReads() || !jwt.claims().allowsAnonymous(),
                "jwt-allow-anonymous",
                "false, because private-reads is set and anyone can sign in anonymously");
    }

    private void validateAdmission(SettingValues values) {
        try {
            rates.newPosts().compiledPattern();
        } catch (PatternSyntaxException e) {
            values.require(false, "new-post-pattern", "a regular expression in RE2 syntax; " + e.getDescription());
        }
        comments.validate(values);
    }

    /** Enforces the secure default that a port which other machines can reach must authenticate its clients. */
    void requireProtected(
            SettingValues values, String name, InetSocketAddress address, boolean isProtected, String protection) {
        values.require(
                isProtected || ports.insecure() || address.getAddress().isLoopbackAddress(),
                name,
                "a loopback address; others need " + protection + ", or --insecure");
    }

    /** The listen addresses for clients and operators. Port 0 selects a free port. */
    public record PortSettings(
            @Setting(name = "http", agree = LOCAL, value = "127.0.0.1:8080", help = "The listen address for clients.")
            InetSocketAddress http,

            @Setting(
                    name = "admin",
                    agree = LOCAL,
                    value = "127.0.0.1:7080",
                    help = "The listen address for operators. With keys-dir, the default is port 7080 of the gossip"
                            + " host.")
            InetSocketAddress admin,

            @Setting(
                    name = "redis",
                    agree = LOCAL,
                    help = "The listen address for back ends that use the Redis protocol; disabled without it."
                            + " It shares the tokens and the certificate of the public port, and requires both"
                            + " unless it is a loopback address.")
            Optional<InetSocketAddress> redis,

            @Setting(
                    name = "advertise-http",
                    agree = LOCAL,
                    pattern = HostPort.BASE_URL,
                    expected = "like https://eu.example",
                    help = "The base URL at which clients reach this process, which no other region may share. A node's"
                            + " default is the http address. With TLS, its host is the certificate's only name, or the"
                            + " one that begins with the region, as in eu.likes.example. If that leaves it unknown, as"
                            + " with a wildcard, the node warns and advertises no URL.")
            Optional<String> advertiseHttp,

            @Setting(
                    name = "cors-origins",
                    agree = LOCAL,
                    expected = "*, localhost, or an origin like https://app.example or capacitor://localhost"
                            + " without a path or wildcard; if a host with non-ASCII letters is rejected, write it"
                            + " in Punycode",
                    help = "The web origins whose pages may call the public port from a browser. localhost"
                            + " stands for every origin on the browser's own machine. Case, a default port and a"
                            + " trailing slash are ignored.")
            List<CorsOrigin> corsOrigins,

            @Setting(
                    name = "insecure",
                    agree = LOCAL,
                    value = "false",
                    help = "Allow non-loopback addresses without the protection that they normally require and,"
                            + " with auth none, any Host header and trusted-proxies. Anyone who can reach the ports"
                            + " then has full access.")
            boolean insecure) {}

    /**
     * The certificates of the public port and the admin port.
     *
     * @param checkMillis how often the files are checked for changes
     */
    public record TlsSettings(
            @Setting(
                    name = "tls-cert-file",
                    agree = LOCAL,
                    help = "A PEM certificate chain that starts with the server's certificate. The public port"
                            + " then accepts only TLS. Requires tls-key-file.")
            Optional<Path> certFile,

            @Setting(
                    name = "tls-key-file",
                    agree = LOCAL,
                    help = "The private key of that certificate, unencrypted and in PEM.")
            Optional<Path> keyFile,

            @Setting(
                    name = "admin-tls-cert-file",
                    agree = LOCAL,
                    help = "Like tls-cert-file, but for the admin port. Requires admin-tls-key-file.")
            Optional<Path> adminCertFile,

            @Setting(
                    name = "admin-tls-key-file",
                    agree = LOCAL,
                    help = "The private key of the admin port's certificate.")
            Optional<Path> adminKeyFile,

            @Setting(
                    name = "tls-check-interval",
                    agree = LOCAL,
                    value = TlsFiles.CHECK_MILLIS + "ms",
                    range = "1ms to 1h",
                    fixed = true)
            long checkMillis) {

        /** Returns the certificate and key of the public port, or empty for plain HTTP. */
        public Optional<TlsFiles> http() {
            return files("tls", certFile, keyFile);
        }

        /** Returns the certificate and key of the admin port, or empty for plain HTTP. */
        public Optional<TlsFiles> admin() {
            return files("admin-tls", adminCertFile, adminKeyFile);
        }

        private Optional<TlsFiles> files(String prefix, Optional<Path> certificate, Optional<Path> key) {
            return certificate.map(file -> new TlsFiles(
                    new PemFile(prefix + "-cert-file", file),
                    new PemFile(prefix + "-key-file", key.orElseThrow()),
                    checkMillis));
        }
    }

    /**
     * Threads, concurrency limits and graceful shutdown.
     *
     * @param eventLoops the network threads, which both ports share
     * @param readQueueMax how many reads may wait for a read thread; further ones get 503
     */
    public record ServingSettings(
            @Setting(
                    name = "event-loops",
                    agree = LOCAL,
                    value = "as many as processors",
                    range = "1 to 256",
                    fixed = true)
            int eventLoops,

            @Setting(
                    name = "read-threads",
                    agree = LOCAL,
                    value = "twice as many as processors, at least 16",
                    range = "1 to 256",
                    fixed = true)
            int readThreads,

            @Setting(name = "read-queue-max", agree = LOCAL, value = "1024", range = "1 to 1000000", fixed = true)
            int readQueueMax,

            @Setting(name = "events-followers-max", agree = LOCAL, value = "100", range = "0 to 10000", fixed = true)
            int eventsFollowersMax,

            @Setting(
                    name = "pause-threshold",
                    agree = LOCAL,
                    value = "1s",
                    range = "1s to 1h",
                    help = "How long the process may be suspended before it rejects, with 503, the writes that may"
                            + " have waited in their sockets meanwhile. After a shorter pause, such a write can"
                            + " overwrite a newer one that its user has made in another region.")
            long pauseThresholdMillis,

            @Setting(
                    name = "drain-notice",
                    agree = LOCAL,
                    value = "2s",
                    range = "0ms to 1h",
                    help = "How long a process that is shutting down reports that it is not ready while it still"
                            + " serves requests, so that load balancers can remove it. A node waits only if another"
                            + " node of its region is connected.")
            long drainNoticeMillis,

            @Setting(
                    name = "drain-timeout",
                    agree = LOCAL,
                    value = "10s",
                    range = "0ms to 1h",
                    help = "How long a process that is shutting down waits for pending requests. A node then"
                            + " waits up to half as long until a connected peer has its last deltas.")
            long drainMillis) {

        /** Returns how long a node that has drained its requests continues to send deltas that no peer has yet. */
        public long shutdownSyncMillis() {
            return drainMillis / 2;
        }
    }

    /** How counts are pushed to clients over server-sent events and WebSocket. */
    public record LiveSettings(
            @Setting(
                    name = "live-tick",
                    agree = LOCAL,
                    value = "1s",
                    range = "100ms to 1min",
                    help = "How often a client receives the count of a post that keeps changing. The first"
                            + " change to an idle post is sent immediately.")
            long tickMillis,

            @Setting(name = "live-heartbeat", agree = LOCAL, value = "15s", range = "100ms to 5min", fixed = true)
            long heartbeatMillis,

            @Setting(name = "live-posts-max", agree = LOCAL, value = "500", range = "1 to 1000000", fixed = true)
            int postsMax) {

        /** Returns how many posts one socket with the scope {@code live:gateway} may watch. */
        public int gatewayPostsMax() {
            return 100 * postsMax;
        }
    }
}
