package dev.likewise.node.gateway;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Simulates many people who watch one post through server-sent events. Ten of them share an HTTP/2 connection, as they
 * would behind a load balancer, because the process would otherwise need more open files than most systems allow.
 */
final class Viewers implements AutoCloseable {
    private static final int PER_CONNECTION = 10;
    /** likewise.js makes its first retry after a random delay of up to this time. */
    private static final int RETRY_MILLIS = 250;

    private static final Pattern COUNT = Pattern.compile("\"count\":([0-9]+),");

    /** How often a viewer's stream has ended. */
    final AtomicInteger ended = new AtomicInteger();
    /** How often a stream has shown a lower count than before. */
    final AtomicInteger fell = new AtomicInteger();
    /** The longest time between two counts of one stream. */
    final AtomicLong pauseNanos = new AtomicLong();

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<AtomicLong> shown = new ArrayList<>();
    private final String post;
    private final InetSocketAddress spare;

    /**
     * @param number a multiple of ten
     * @param spare the gateway to which viewers fail over when they lose their connection
     */
    Viewers(int number, String post, InetSocketAddress first, InetSocketAddress spare) {
        this.post = post;
        this.spare = spare;
        for (int i = 0; i < number; i++) {
            shown.add(new AtomicLong(-1));
        }
        for (int i = 0; i < number; i += PER_CONNECTION) {
            connect(first, shown.subList(i, i + PER_CONNECTION));
        }
    }

    /** How many viewers see this count now. */
    long seeing(long count) {
        return shown.stream().filter(one -> one.get() == count).count();
    }

    /** How many viewers have an open stream that has shown a count. */
    long watching() {
        return shown.size() - seeing(-1);
    }

    private void connect(InetSocketAddress gateway, List<AtomicLong> some) {
        Channel connection = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(Http2FrameCodecBuilder.forClient().build())
                                .addLast(new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()))
                                .addLast(new Opener(some));
                    }
                })
                .connect(gateway)
                .channel();
        connection.closeFuture().addListener(closed -> {
            if (!loop.isShuttingDown()) {
                int wait = ThreadLocalRandom.current().nextInt(RETRY_MILLIS);
                loop.schedule(() -> connect(spare, some), wait, TimeUnit.MILLISECONDS);
            }
        });
    }

    /** Opens the streams of a connection. */
    private final class Opener extends ChannelInboundHandlerAdapter {
        private final List<AtomicLong> some;

        Opener(List<AtomicLong> some) {
            this.some = some;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            for (AtomicLong one : some) {
                Http2Headers request = new DefaultHttp2Headers()
                        .method("GET")
                        .scheme("http")
                        .authority("localhost")
                        .path("/v1/posts/" + post + "/likes/stream");
                new Http2StreamChannelBootstrap(context.channel())
                        .handler(new Stream(one))
                        .open()
                        .addListener(open -> ((Http2StreamChannel) open.getNow())
                                .writeAndFlush(new DefaultHttp2HeadersFrame(request, true)));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable lost) {
            context.close();
        }
    }

    /** One viewer's stream. */
    private final class Stream extends SimpleChannelInboundHandler<Http2DataFrame> {
        private final AtomicLong count;
        private String rest = "";
        private long receivedAt;

        Stream(AtomicLong count) {
            this.count = count;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Http2DataFrame frame) {
            String text = rest + frame.content().toString(StandardCharsets.UTF_8);
            int whole = text.lastIndexOf('\n') + 1;
            rest = text.substring(whole);
            for (Matcher found = COUNT.matcher(text).region(0, whole); found.find(); ) {
                long now = Long.parseLong(found.group(1));
                long before = count.getAndSet(now);
                if (now < before) {
                    fell.incrementAndGet();
                }
                if (before >= 0) {
                    pauseNanos.accumulateAndGet(System.nanoTime() - receivedAt, Math::max);
                }
                receivedAt = System.nanoTime();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            count.set(-1);
            ended.incrementAndGet();
        }
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 30, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
