package dev.likewise.node.http.server;

import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Accepts the connections of one port, and charges each to the budget. It runs on a separate thread, so busy event loops
 * cannot leave new clients waiting in the backlog, and a flood of rejected connections never reaches the event loops.
 */
public final class Acceptor extends ChannelInboundHandlerAdapter {
    private static final int BACKLOG = 4_096;
    private static final AttributeKey<MeteredSocket> SOCKET = AttributeKey.valueOf(Acceptor.class, "socket");

    /** What a port does with its connections. No method may block. */
    public interface Protocol {
        /** Returns the client that pays for a connection from this address. Called on the acceptor's thread. */
        Client clientOf(InetAddress peer);

        /**
         * Builds the pipeline. Called on the channel's event loop.
         *
         * @param socket already the first handler
         */
        void accepted(SocketChannel channel, MeteredSocket socket);

        /** May write a short explanation before the channel is closed. Called on the acceptor's thread. */
        default void rejected(SocketChannel channel, Rejection rejection) {}
    }

    private final HttpServer server;
    private final Protocol protocol;

    Acceptor(HttpServer server, Protocol protocol) {
        this.server = server;
        this.protocol = protocol;
    }

    /** Opens the port. Blocks until the result is known. */
    ChannelFuture bind(InetSocketAddress address, EventLoopGroup own, EventLoopGroup connections) {
        return new ServerBootstrap()
                .group(own, connections)
                .channel(Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .handler(this)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, HttpServer.WATER_MARK)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        MeteredSocket socket = channel.attr(SOCKET).get();
                        channel.pipeline().addLast(socket);
                        protocol.accepted(channel, socket);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        SocketChannel channel = (SocketChannel) accepted;
        Client client = protocol.clientOf(channel.remoteAddress().getAddress());
        MeteredSocket socket = new MeteredSocket(server, channel, client);
        Optional<Rejection> rejection = socket.admit();
        if (rejection.isPresent()) {
            ctx.channel().eventLoop().register(channel).addListener(registered -> {
                protocol.rejected(channel, rejection.get());
                channel.close();
            });
            return;
        }
        channel.attr(SOCKET).set(socket);
        ctx.fireChannelRead(channel);
    }
}
