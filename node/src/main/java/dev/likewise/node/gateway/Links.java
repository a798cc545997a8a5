package dev.likewise.node.gateway;

import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.http.auth.AdminTokens;
import dev.likewise.node.net.Dialer;
import dev.likewise.node.security.TlsFiles.PemFile;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one {@link CellLink} to each URL, and dials again when a link ends. Safe for all threads. */
final class Links implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    /** The mean pause between two attempts. It varies, so that many gateways do not dial a new node at once. */
    private static final long REDIAL_MILLIS = 400;

    private static final long STOP_MILLIS = 5_000;

    private final GatewayConfig.GatewaySettings settings;
    private final long timeoutMillis;

    /** A mistake in the map must not send the admin token in clear text, if the operator has chosen TLS. */
    private final boolean onlyTls;

    private final CellLink.Listener listener;
    private final EventLoopGroup loops;

    /** Reads the token and the authorities for each dial, so that changed files apply. */
    private final Worker preparing;

    private final Dialer dialer;

    private final Map<String, CellLink> links = new ConcurrentSkipListMap<>();

    /** Why the last link to a URL has ended, until one is up again. */
    private final Map<String, String> troubles = new ConcurrentHashMap<>();

    private final Map<String, Long> redialNanos = new ConcurrentHashMap<>();

    /** @throws IOException if a file of the settings cannot be used */
    Links(GatewayConfig config, int threads, CellLink.Listener listener, Supervisor supervisor) throws IOException {
        this.settings = config.own();
        this.timeoutMillis = config.shared().settings().replication().linkTimeoutMillis();
        this.onlyTls =
                config.urlsByCell().values().stream().flatMap(List::stream).allMatch(url -> url.startsWith("https:"));
        this.listener = listener;
        handshake();
        if (settings.cellCaFile().isPresent()) {
            tls();
        }
        loops = supervisor.eventLoops("cells", threads, NioIoHandler.newFactory());
        preparing = supervisor.worker("dial");
        dialer = new Dialer(supervisor);
    }

    /** The newest link to each URL, in any state. */
    Collection<CellLink> all() {
        return links.values();
    }

    /** Why there is no link to a URL; empty if there is one, or if the first attempt has not ended. */
    Optional<String> trouble(String url) {
        return Optional.ofNullable(troubles.get(url));
    }

    /** Whether the first attempt to dial a URL has not ended yet. */
    boolean isFirstDialled(String url) {
        CellLink link = links.get(url);
        return trouble(url).isEmpty() && (link == null || link.heard() == null);
    }

    /** Why a node does not serve reads of a cell, for operators; empty if it does. */
    String trouble(String cell, CellLink link) {
        if (!link.isUp()) {
            return trouble(link.url()).orElse("not dialled yet");
        }
        return link.cell().equals(cell)
                ? link.heard().status().getNotReadable()
                : "the node's setting cell is " + link.cell();
    }

    /** Why no node of a cell serves, for operators. It names URLs, so clients must not see it. */
    String whyAway(String cell, Collection<String> urls) {
        return all().stream()
                .filter(link -> urls.contains(link.url()))
                .map(link -> link.url() + ": "
                        + (link.isUp() && link.cell().equals(cell)
                                ? link.heard().status().getNotReady()
                                : trouble(cell, link)))
                .collect(Collectors.joining("; ", "no node of cell " + cell + " serves (", ")"));
    }

    /** Dials the URLs that need it, and ends the links to all others. Call it several times a second. */
    synchronized void keep(Set<String> urls) {
        for (CellLink link : List.copyOf(links.values())) {
            String url = link.url();
            if (!urls.contains(url)) {
                links.remove(url);
                troubles.remove(url);
                redialNanos.remove(url);
                link.end("the map no longer has this URL");
            } else if (link.whyEnded() != null) {
                redialLater(link);
            } else if (link.isUp() && troubles.remove(url) != null) {
                LOG.info("{} is back", url);
            }
            link.check();
        }
        urls.stream().filter(url -> !links.containsKey(url)).forEach(this::dial);
    }

    private void redialLater(CellLink ended) {
        String url = ended.url();
        if (!ended.whyEnded().equals(troubles.put(url, ended.whyEnded()))) {
            LOG.warn("no link to {}: {}", url, ended.whyEnded());
        }
        long pause = ThreadLocalRandom.current().nextLong(REDIAL_MILLIS / 2, REDIAL_MILLIS * 3 / 2);
        long due = redialNanos.computeIfAbsent(url, first -> System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pause));
        if (System.nanoTime() - due >= 0) {
            redialNanos.remove(url);
            dial(url);
        }
    }

    private void dial(String url) {
        CellLink link = new CellLink(url, timeoutMillis, listener);
        links.put(url, link);
        preparing.execute(() -> {
            try {
                connect(link);

            } catch (IOException | RuntimeException e) {
                link.end(String.valueOf(e.getMessage()));
            }
        });
    }

    private void connect(CellLink link) throws IOException {
        URL url = URI.create(link.url()).toURL();
        if (onlyTls && !url.getProtocol().equals("https")) {
            throw new IOException("the URL has no TLS, but each cell-url has (expected: https)");
        }
        int port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();

        Optional<SslContext> tls = url.getProtocol().equals("https") ? Optional.of(tls()) : Optional.empty();
        HttpHeaders handshake = handshake();
        dialer.dial(
                url.getHost(),
                port,
                loops.next(),
                address -> options(),
                channel -> {
                    tls.ifPresent(context ->
                            channel.pipeline().addLast(context.newHandler(channel.alloc(), url.getHost(), port)));
                    link.attach(channel, handshake);
                },
                link::end);
    }

    private Bootstrap options() {
        return new Bootstrap()
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(timeoutMillis, Integer.MAX_VALUE));
    }

    private SslContext tls() throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient().endpointIdentificationAlgorithm("HTTPS");
        if (settings.cellCaFile().isPresent()) {
            builder.trustManager(
                    new PemFile("cell-ca-file", settings.cellCaFile().get()).certificates("certificates in PEM"));
        }
        return builder.build();
    }

    private HttpHeaders handshake() throws IOException {
        HttpHeaders headers = new DefaultHttpHeaders();
        if (settings.cellTokenFile().isPresent()) {
            headers.set(
                    HttpHeaderNames.AUTHORIZATION,
                    "Bearer "
                            + AdminTokens.read(
                                            "cell-token-file",
                                            settings.cellTokenFile().get())
                                    .first());
        }
        return headers;
    }

    /** Ends all links, and waits for their threads. */
    @Override
    public void close() {
        preparing.cancel();
        dialer.close();
        loops.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(2 * STOP_MILLIS);
    }
}
