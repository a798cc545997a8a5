package dev.likewise.node.http.server;

import dev.likewise.node.security.CertificateValidity;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.security.TlsKeyPair;
import dev.likewise.node.security.WatchedFiles;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.security.interfaces.EdECKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's TLS configuration: TLS 1.2 and 1.3, with ALPN for HTTP/2 and HTTP/1.1. Certificates are short-lived, so
 * the files are reloaded when they change. Thread-safe.
 */
public final class Tls implements Monitored, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Tls.class);

    private record Current(SslContext context, CertificateValidity term) {}

    private final WatchedFiles<Current> current;
    private final Worker watch;

    /** Guarded by this. Holds native memory until it and all its connections are released; {@code null} once closed. */
    private SslContext active;

    private Tls(TlsFiles files, Supervisor supervisor) throws IOException {
        this.current = new WatchedFiles<>(files.paths(), () -> read(files));
        this.active = context();
        LOG.info("Serving TLS with {}", active instanceof JdkSslContext ? "the JDK" : OpenSsl.versionString());
        this.watch = supervisor.worker("tls-files");
    }

    /**
     * Reads the files and starts to watch them.
     *
     * @throws IOException if they cannot be used
     */
    public static Tls open(TlsFiles files, Supervisor supervisor) throws IOException {
        Tls tls = new Tls(files, supervisor);
        tls.watch.repeat(Duration.ofMillis(files.checkMillis()), tls::reload);
        return tls;
    }

    /** Reads the files like {@link #open}, but keeps nothing. */
    public static void requireUsable(TlsFiles files) throws IOException {
        ReferenceCountUtil.release(read(files).context());
    }

    private void reload() {
        current.poll();
        synchronized (this) {
            if (active != null && !active.equals(context())) {
                ReferenceCountUtil.release(active);
                active = context();
            }
        }
    }

    /**
     * Returns the handler for a new connection, which must be added to a pipeline.
     *
     * @throws PrematureChannelClosureException after {@link #close}
     */
    public synchronized SslHandler newHandler(ByteBufAllocator allocator) {
        if (active == null) {
            throw new PrematureChannelClosureException("the port has been closed");
        }
        return active.newHandler(allocator);
    }

    /** A reload may release the result at any time, so only {@link #newHandler} can safely create handlers. */
    SslContext context() {
        return current.current().context();
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        current.current().term().writeMetrics(out);
        current.writeMetrics(out);
    }

    @Override
    public void checkHealth(HealthCheck check) {
        current.current().term().checkHealth(check);
        current.checkHealth(check);
    }

    /** Returns why clients reject the current certificate at this time, or empty if its dates are valid. */
    public Optional<String> whyInvalid(Instant now) {
        return current.current().term().whyInvalid(now);
    }

    /** Why the current files cannot be used; empty if they can. */
    public Optional<String> issue() {
        return current.issue();
    }

    private static Current read(TlsFiles files) throws IOException {
        TlsKeyPair pair = TlsKeyPair.read(files);
        try {
            SslContext context = SslContextBuilder.forServer(pair.key(), pair.chain())
                    .sslProvider(providerFor(pair))
                    .protocols("TLSv1.3", "TLSv1.2")
                    .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            ApplicationProtocolConfig.Protocol.ALPN,
                            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                            ApplicationProtocolNames.HTTP_2,
                            ApplicationProtocolNames.HTTP_1_1))
                    .build();
            return new Current(context, pair.term());
        } catch (SSLException e) {
            throw files.certificates().invalid("cannot be used", "a usable certificate", e);
        }
    }

    /**
     * Prefers BoringSSL, whose handshakes are several times cheaper (ADR 0040). Its library is bundled only for Linux,
     * and Netty cannot use it with EdDSA keys.
     */
    private static SslProvider providerFor(TlsKeyPair pair) {
        boolean isNative = OpenSsl.isAvailable() && !(pair.key() instanceof EdECKey);
        return isNative ? SslProvider.OPENSSL_REFCNT : SslProvider.JDK;
    }

    /** Stops watching the files. Open connections remain usable. Blocks until a running reload has ended. */
    @Override
    public void close() {
        // A reload that ended later would leave a context that nobody releases.
        watch.close();
        synchronized (this) {
            ReferenceCountUtil.release(active);
            active = null;
        }
    }
}
