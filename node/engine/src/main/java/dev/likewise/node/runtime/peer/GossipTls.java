package dev.likewise.node.runtime.peer;

import dev.likewise.node.runtime.peer.PeerSettings.CertifiedRegion;
import dev.likewise.node.runtime.peer.PeerSettings.GossipTlsFiles;
import dev.likewise.node.security.CertificateValidity;
import dev.likewise.node.security.TlsKeyPair;
import dev.likewise.node.security.WatchedFiles;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Mutual TLS 1.3 between nodes. Both sides need a certificate from the same authorities. Changed files apply to new
 * connections. Thread-safe.
 */
final class GossipTls implements Monitored, AutoCloseable {
    /**
     * Longer than a session ticket may live (RFC 8446, 4.6.1), so the JDK issues no tickets. Thus each connection
     * presents a certificate, and no session is resumed after its certificate has expired.
     */
    private static final long NO_TICKETS_SECONDS = 7 * 24 * 3_600 + 1L;

    /** A node both accepts and initiates handshakes, so it needs two contexts. */
    private record Contexts(SslContext server, SslContext client, CertificateValidity term) {}

    private final GossipTlsFiles files;
    private final WatchedFiles<Contexts> contexts;
    private final Worker watch;

    /**
     * Reads the files and starts watching them. Blocks.
     *
     * @throws IOException if a file is unusable; the message names the file and the reason
     */
    GossipTls(GossipTlsFiles files, Supervisor supervisor) throws IOException {
        this.files = files;
        this.contexts = new WatchedFiles<>(files.paths(), () -> read(files));
        this.watch = supervisor.worker("gossip-tls-files");
        watch.repeat(Duration.ofMillis(files.own().checkMillis()), contexts::poll);
    }

    /**
     * Checks the files without watching them. Blocks.
     *
     * @throws IOException if a file is unusable
     */
    static void requireUsable(GossipTlsFiles files) throws IOException {
        read(files);
    }

    private static Contexts read(GossipTlsFiles files) throws IOException {
        TlsKeyPair pair = TlsKeyPair.read(files.own());
        X509Certificate own = pair.chain()[0];
        if (!files.self().regionOf(own).equals(Optional.of(files.self().region()))) {
            throw files.own()
                    .certificates()
                    .invalid(
                            "is a certificate for " + CertifiedRegion.uris(own),
                            "the URI " + files.self().uri()
                                    + " among its subject alternative names, and of no other region",
                            null);
        }
        X509Certificate[] authorities = files.authorities().certificates("certificates of authorities in PEM");
        // Open links would hide this mistake until the next restart of any node.
        if (Stream.of(pair.chain()).noneMatch(certificate -> isSignedByAny(certificate, authorities))) {
            throw files.own()
                    .certificates()
                    .invalid(
                            "is not from a CA in " + files.authorities().path(),
                            "a certificate from the cluster's CA; to replace the CA, add the new one there first",
                            null);
        }
        try {
            return new Contexts(
                    builder(SslContextBuilder.forServer(pair.key(), pair.chain()), authorities)
                            .clientAuth(ClientAuth.REQUIRE)
                            .build(),
                    builder(SslContextBuilder.forClient().keyManager(pair.key(), pair.chain()), authorities)
                            .build(),
                    pair.term());
        } catch (SSLException e) {
            throw files.own().certificates().invalid("cannot be used", "a usable certificate", e);
        }
    }

    /** Ignores dates, because a node with an expired certificate can still serve its own region. */
    private static boolean isSignedByAny(X509Certificate certificate, X509Certificate[] authorities) {
        return Stream.of(authorities).anyMatch(authority -> {
            try {
                certificate.verify(authority.getPublicKey());
                return true;
            } catch (GeneralSecurityException e) {
                return certificate.equals(authority);
            }
        });
    }

    private static SslContextBuilder builder(SslContextBuilder begun, X509Certificate[] authorities) {
        return begun.sslProvider(SslProvider.JDK)
                .protocols("TLSv1.3")
                .trustManager(authorities)
                .sessionTimeout(NO_TICKETS_SECONDS)
                // CertificateCheck identifies the peer by region, not by host name.
                .endpointIdentificationAlgorithm(null);
    }

    CertifiedRegion self() {
        return files.self();
    }

    /** The first handler of a connection that this side has dialed. */
    SslHandler client(Channel channel) {
        return contexts.current().client().newHandler(channel.alloc());
    }

    /**
     * The first handler of an accepted connection. Reports a peer without TLS, so that the peer gets a readable
     * rejection.
     */
    ChannelHandler server() {
        return new OptionalSslHandler(contexts.current().server()) {
            @Override
            protected ChannelHandler newNonSslHandler(ChannelHandlerContext ctx) {
                ctx.fireUserEventTriggered(CertificateCheck.WITHOUT_TLS);
                return null;
            }
        };
    }

    /** The validity of the current certificate. */
    CertificateValidity term() {
        return contexts.current().term();
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        term().writeMetrics(out);
        contexts.writeMetrics(out);
    }

    @Override
    public void checkHealth(HealthCheck check) {
        term().checkHealth(check);
        contexts.checkHealth(check);
    }

    /** Stops watching the files. */
    @Override
    public void close() {
        watch.cancel();
    }
}
