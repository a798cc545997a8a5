package dev.likewise.node.runtime.peer;

import dev.likewise.common.HostPort;
import dev.likewise.common.HostPort.ListenException;
import dev.likewise.node.net.Dialer;
import dev.likewise.node.work.Supervisor;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Owns the gossip event loop, listens and dials. Uses epoll where available, else NIO. */
final class Sockets {
    private static final int BACKLOG = 128;

    private final EventLoopGroup group;
    private final EventLoop loop;
    private final PeerSettings settings;
    private final WriteBufferWaterMark waterMark;
    private final Dialer dialer;

    /** An event loop that shuts down does not reliably close its channels, such as those in a TLS handshake. */
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    Sockets(PeerSettings settings, Supervisor supervisor) {
        this.group = supervisor.eventLoops(
                "gossip", 1, Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        this.loop = group.next();
        this.settings = settings;
        this.waterMark = new WriteBufferWaterMark(settings.writeBytesMax() / 2, settings.writeBytesMax());
        this.dialer = new Dialer(supervisor);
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
                .childHandler(initializer(accepted.andThen(connections::add)))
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
        HostPort target;
        try {
            target = HostPort.parse(address, 1);
        } catch (IllegalArgumentException e) {
            loop.execute(() -> failed.accept("'" + address + "' (expected: " + HostPort.REMOTE_EXPECTED + ")"));
            return;
        }
        Consumer<Channel> install = connection::install;
        dialer.dial(target.host(), target.port(), loop, this::options, install.andThen(connections::add), failed);
    }

    private Bootstrap options(InetAddress peer) {
        Bootstrap dialing = new Bootstrap()
                .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, settings.connectMillis())
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark);
        // Dial from the listening address, so that packet filters can tell the nodes of one machine apart.
        InetAddress own = settings.bind().getAddress();
        if (reaches(own, peer)) {
            dialing.localAddress(new InetSocketAddress(own, 0));
        }
        return dialing;
    }

    /** Whether {@code own} can be the source address for a peer. If not, the system chooses the source. */
    static boolean reaches(InetAddress own, InetAddress peer) {
        return !own.isAnyLocalAddress()
                && own.getClass() == peer.getClass()
                && own.isLoopbackAddress() == peer.isLoopbackAddress();
    }

    /** Closes the remaining connections, and ends the event loop and the resolvers. Blocks. */
    void stop(long timeoutMillis) {
        connections.close();
        group.shutdownGracefully(0, timeoutMillis, TimeUnit.MILLISECONDS).awaitUninterruptibly();
        dialer.close();
    }
}
