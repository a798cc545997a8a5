package dev.likewise.node.peer;

import dev.likewise.node.config.HostPort.ListenException;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the gossip event loop, listens and dials. Uses epoll where available, else NIO.
 *
 * <p>Separate threads resolve host names. The system's resolver blocks for seconds if a name server is cut off, and on
 * the event loop that would stall all links.
 */
final class Sockets {
    private static final int BACKLOG = 128;
    private static final int RESOLVERS = 4;
    private static final long IDLE_SECONDS = 10;

    private static final Logger log = LoggerFactory.getLogger(Sockets.class);

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(
            1,
            new DefaultThreadFactory("likewise-gossip", true),
            Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private final PeerSettings settings;
    private final WriteBufferWaterMark waterMark;
    private final ThreadPoolExecutor resolvers;

    Sockets(PeerSettings settings) {
        this.settings = settings;
        this.waterMark = new WriteBufferWaterMark(settings.writeBytesMax() / 2, settings.writeBytesMax());
        // The queue is bounded, because the protocol has at most one dial per address in progress.
        this.resolvers = new ThreadPoolExecutor(
                RESOLVERS,
                RESOLVERS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("likewise-resolve", true));
        this.resolvers.allowCoreThreadTimeOut(true);
    }

    EventLoop loop() {
        return loop;
    }

    /** Binds the gossip address. Blocks. The channel accepts no connection until its auto-read is switched on. */
    Channel listen(Consumer<Channel> accepted) throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(group)
                .channel(Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark)
                .childHandler(initializer(accepted))
                .bind(settings.bind())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new ListenException("gossip", settings.bind(), bound.cause());
        }
        return bound.channel();
    }

    private static ChannelInitializer<Channel> initializer(Consumer<Channel> install) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                install.accept(channel);
            }
        };
    }

    /**
     * Opens a connection. The connection itself reports success.
     *
     * @param address {@code host:port}, resolved at each dial
     * @param failed receives the reason of a failure, in a later task of the event loop
     */
    void dial(Connection connection, String address, Consumer<String> failed) {
        resolvers.execute(() -> {
            try {
                InetSocketAddress resolved = Addresses.resolve(address);
                later(() -> connect(connection, resolved, failed));
            } catch (UnknownHostException e) {
                later(() -> failed.accept("no such host: " + e.getMessage()));
            }
        });
    }

    private void later(Runnable work) {
        try {
            loop.execute(work);
        } catch (RejectedExecutionException e) {
            log.trace("stopped", e);
        }
    }

    private void connect(Connection connection, InetSocketAddress address, Consumer<String> failed) {
        if (connection.isClosing()) {
            return;
        }
        Bootstrap dialling = new Bootstrap()
                .group(group)
                .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, settings.connectMillis())
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark)
                .handler(initializer(connection::install));
        // Dial from the listening address, so that packet filters can tell the nodes of one machine apart.
        InetAddress own = settings.bind().getAddress();
        if (reaches(own, address.getAddress())) {
            dialling.localAddress(new InetSocketAddress(own, 0));
        }
        dialling.connect(address).addListener(connected -> {
            if (!connected.isSuccess()) {
                failed.accept(reason(connected.cause()));
            }
        });
    }

    /** Whether {@code own} can be the source address for a peer. If not, the system chooses the source. */
    static boolean reaches(InetAddress own, InetAddress peer) {
        return !own.isAnyLocalAddress()
                && own.getClass() == peer.getClass()
                && own.isLoopbackAddress() == peer.isLoopbackAddress();
    }

    /** A short reason such as {@code connection refused}, without Netty's system call, error number and address. */
    private static String reason(Throwable cause) {
        String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        return message.replaceFirst("^.*failed with error\\(-?[0-9]+\\): ", "").replaceFirst(": [^ ]*/[^ ]*$", "");
    }

    /** Ends the event loop and the resolvers. Blocks. */
    void stop(long timeoutMillis) {
        group.shutdownGracefully(0, timeoutMillis, TimeUnit.MILLISECONDS).awaitUninterruptibly();
        resolvers.shutdownNow();
    }
}
