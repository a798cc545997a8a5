package dev.likewise.node.gateway;

import dev.likewise.common.HttpUrl;
import dev.likewise.crdt.CellMap;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.GatewayConfig.CellSettings;
import dev.likewise.node.http.auth.AdminCredentials;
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

/** Maintains one {@link CellLink} to each URL, and reconnects when a link closes. Thread-safe. */
public final class LinkPool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkPool.class);

    /** The mean delay between two attempts. It is jittered, so that gateways do not all connect to a node at once. */
    private static final long REDIAL_MILLIS = 400;

    private static final long STOP_MILLIS = 5_000;

    private final GatewayConfig.CellSettings settings;
    private final long timeoutMillis;

    /** If the operator has configured TLS, a wrong URL in the map must not expose the gateway's token in clear text. */
    private final boolean onlyTls;

    private final CellLink.Listener listener;
    private final EventLoopGroup loops;

    /** Rereads the token and the CA certificates for each connection, so that changes to the files take effect. */
    private final Worker dialWorker;

    private final Dialer dialer;

    private final Map<String, CellLink> links = new ConcurrentSkipListMap<>();

    /** Why the last link to each URL was closed. An entry is removed once a link is up again. */
    private final Map<String, String> issues = new ConcurrentHashMap<>();

    private final Set<String> refused = ConcurrentHashMap.newKeySet();

    private final Map<String, Long> redialNanos = new ConcurrentHashMap<>();

    /**
     * @throws IOException if a file that is named in the settings cannot be used
     */
    LinkPool(GatewayConfig config, int threads, CellLink.Listener listener, Supervisor supervisor) throws IOException {
        this.settings = config.cells();
        this.timeoutMillis = settings.linkTimeoutMillis();
        this.onlyTls =
                config.urlsByCell().values().stream().flatMap(List::stream).allMatch(url -> url.startsWith("https:"));
        this.listener = listener;
        requireUsableFiles(settings);
        loops = supervisor.eventLoops("cells", threads, NioIoHandler.newFactory());
        dialWorker = supervisor.worker("dial");
        dialer = new Dialer(supervisor);
    }

    /** Reads the token and the certificates that the settings name, without connecting. Blocks. */
    public static void requireUsableFiles(CellSettings settings) throws IOException {
        handshake(settings);
        if (settings.cellCaFile().isPresent()) {
            tls(settings);
        }
    }

    /** Returns the latest link to each URL, in any state. */
    Collection<CellLink> all() {
        return links.values();
    }

    /** Returns why there is no link to a URL, or empty if there is one or the first attempt is still in progress. */
    Optional<String> issue(String url) {
        return Optional.ofNullable(issues.get(url));
    }

    /** Returns whether the first attempt to connect to a URL is still in progress. */
    boolean isOnFirstAttempt(String url) {
        CellLink link = links.get(url);
        return issue(url).isEmpty() && (link == null || link.nodeState() == null);
    }

    /** Returns whether a link to this URL has ever been {@linkplain CellLink#isRefused refused}. */
    boolean wasRefused(String url) {
        return refused.contains(url);
    }

    /** Tells operators why a node does not serve reads for a cell. Returns an empty string if it does. */
    String issue(CellMap map, String cell, CellLink link) {
        if (!link.isUp()) {
            return issue(link.url()).orElse("not dialed yet");
        }
        if (!link.cell().equals(cell)) {
            return "the node's cell setting is " + link.cell();
        }
        return link.isReady(false)
                ? link.nodeState().node().mismatch(map).orElse("")
                : link.nodeState().status().getNotReadable();
    }

    /** Tells operators why no node of a cell is available. The message contains URLs, so clients must not see it. */
    String describeOutage(CellMap map, String cell, Collection<String> urls) {
        return all().stream()
                .filter(link -> urls.contains(link.url()))
                .map(link -> {
                    String issue = issue(map, cell, link);
                    return link.url() + ": "
                            + (issue.isEmpty() ? link.nodeState().status().getNotReady() : issue);
                })
                .collect(Collectors.joining("; ", "no node of cell " + cell + " is available (", ")"));
    }

    /**
     * Connects to the URLs that have no link, and closes the links to all other URLs. Call it several times a second.
     */
    synchronized void reconcile(Set<String> urls) {
        for (CellLink link : List.copyOf(links.values())) {
            String url = link.url();
            if (!urls.contains(url)) {
                links.remove(url);
                issues.remove(url);
                redialNanos.remove(url);
                link.close("this URL is no longer in the cell map");
            } else if (link.closeReason() != null) {
                redialLater(link);
            } else if (link.isUp() && issues.remove(url) != null) {
                LOG.info("The link to {} is up again", url);
            }
            link.checkTimeouts();
        }
        urls.stream().filter(url -> !links.containsKey(url)).forEach(this::dial);
    }

    private void redialLater(CellLink ended) {
        String url = ended.url();
        if (ended.isRefused()) {
            refused.add(url);
        }
        if (!ended.closeReason().equals(issues.put(url, ended.closeReason()))) {
            LOG.warn("No link to {}: {}", url, ended.closeReason());
        }
        long delay = ThreadLocalRandom.current().nextLong(REDIAL_MILLIS / 2, REDIAL_MILLIS * 3 / 2);
        long due = redialNanos.computeIfAbsent(url, first -> System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delay));
        if (System.nanoTime() - due >= 0) {
            redialNanos.remove(url);
            dial(url);
        }
    }

    private void dial(String url) {
        CellLink link = new CellLink(url, timeoutMillis, listener);
        links.put(url, link);
        dialWorker.execute(() -> {
            try {
                connect(link);

            } catch (IOException | RuntimeException e) {
                link.close(String.valueOf(e.getMessage()));
            }
        });
    }

    private void connect(CellLink link) throws IOException {
        HttpUrl url = HttpUrl.parse(link.url());
        if (onlyTls && !url.tls()) {
            throw new IOException("the URL has no TLS, but every cell-url uses it (expected: https)");
        }
        Optional<SslContext> tls = url.tls() ? Optional.of(tls(settings)) : Optional.empty();
        // Netty would derive this header from URI.getHost, which is null for a name with an underscore.
        HttpHeaders handshake =
                handshake(settings).set(HttpHeaderNames.HOST, url.uri().getRawAuthority());
        dialer.dial(
                url.host(),
                url.port(),
                loops.next(),
                address -> options(),
                channel -> {
                    tls.ifPresent(context ->
                            channel.pipeline().addLast(context.newHandler(channel.alloc(), url.host(), url.port())));
                    link.attach(channel, handshake);
                },
                link::close);
    }

    private Bootstrap options() {
        return new Bootstrap()
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(timeoutMillis, Integer.MAX_VALUE));
    }

    private static SslContext tls(CellSettings settings) throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient().endpointIdentificationAlgorithm("HTTPS");
        if (settings.cellCaFile().isPresent()) {
            builder.trustManager(
                    new PemFile("cell-ca-file", settings.cellCaFile().get()).certificates("certificates in PEM"));
        }
        return builder.build();
    }

    private static HttpHeaders handshake(CellSettings settings) throws IOException {
        HttpHeaders headers = new DefaultHttpHeaders();
        if (settings.cellTokenFile().isPresent()) {
            headers.set(
                    HttpHeaderNames.AUTHORIZATION,
                    "Bearer "
                            + AdminCredentials.readToken(
                                    "cell-token-file", settings.cellTokenFile().get()));
        }
        return headers;
    }

    /** Closes all links, and waits for their threads to exit. */
    @Override
    public void close() {
        dialWorker.cancel();
        dialer.close();
        loops.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(2 * STOP_MILLIS);
    }
}
