package dev.likewise.simulations.bench;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/**
 * Sends requests and times their answers, all on one thread. Several loads may run at once.
 *
 * <p>At a fixed rate, a latency starts when the request was due, also if no connection was free then. So a server that
 * stands still cannot hide it by holding the generator up ("coordinated omission").
 */
final class Generator implements AutoCloseable {
    /** An answer that takes longer belongs to a stall. Slow answers that overlap are one stall. */
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** At a fixed rate, the generator wakes up at most so often. A request may leave so much too late. */
    private static final long TICK_NANOS = TimeUnit.MICROSECONDS.toNanos(250);
    /** A run fails if it gets no answer for so long. */
    private static final int SILENCE_SECONDS_MAX = 60;

    private static final int ERROR_BYTES_MAX = 600;

    /**
     * What to send.
     *
     * @param addresses the connections are divided among these
     * @param depth the most requests that wait for an answer on one connection
     * @param rate requests a second; with 0, each answer sends the next request
     */
    record Load(
            List<InetSocketAddress> addresses,
            Protocol protocol,
            Traffic traffic,
            int connections,
            int depth,
            double rate) {
        Load withDepth(int requests) {
            return new Load(addresses, protocol, traffic, connections, requests, rate);
        }

        Load withRate(double perSecond) {
            return new Load(addresses, protocol, traffic, connections, depth, perSecond);
        }
    }

    /**
     * What a run saw.
     *
     * @param acknowledged taps or reads with a good answer
     * @param errors all other taps or reads
     * @param latencyNanos of the requests with a good answer
     * @param stalls only at a fixed rate, because at full load a slow answer may just mean a long queue
     * @param cpuNanos of the generator's thread, for all loads of that time
     */
    record Sample(
            long acknowledged, long errors, long nanos, Histogram latencyNanos, OptionalInt stalls, long cpuNanos) {
        double perSecond() {
            return acknowledged * 1e9 / nanos;
        }

        double millisAt(double percentile) {
            return acknowledged == 0 ? Double.NaN : latencyNanos.getValueAtPercentile(percentile) / 1e6;
        }
    }

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    private final Consumer<String> notes;

    /** @param notes gets the first bad answer of each run */
    Generator(Consumer<String> notes) {
        this.notes = notes;
    }

    /** Sends for so long, and waits for the last answer. */
    Sample run(Load load, double seconds) throws IOException {
        Run run = start(load, Long.MAX_VALUE);
        loop.schedule(run::sendNoMore, (long) (seconds * 1e9), TimeUnit.NANOSECONDS);
        return run.await();
    }

    /** Connects, and begins to send so many requests. */
    Run start(Load load, long requests) throws IOException {
        Run run = new Run(load, requests);
        loop.execute(run::connect);
        join(CompletableFuture.anyOf(run.begun, run.ended));
        return run;
    }

    private static <T> T join(CompletableFuture<T> future) throws IOException {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        }
    }

    private static long threadCpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /** One load under way. Only the generator's thread touches its state. */
    final class Run {
        private final Load load;
        private final CompletableFuture<Void> begun = new CompletableFuture<>();
        private final CompletableFuture<Sample> ended = new CompletableFuture<>();
        private final List<Connection> connections = new ArrayList<>();
        /** The connections that have room for a request. */
        private final Deque<Connection> free = new ArrayDeque<>();

        private final Histogram latencyNanos = new Histogram(3);
        private long requests;
        private long sent;
        private long answered;
        private long answeredAtLastCheck;
        private long acknowledged;
        private long errors;
        private long startNanos;
        private long startCpuNanos;
        private int stalls;
        private long stallEndNanos = -1;

        private Run(Load load, long requests) {
            this.load = load;
            this.requests = requests;
        }

        /** Waits for the last answer. Throws if a connection broke, or if the server was silent for too long. */
        Sample await() throws IOException {
            return join(ended);
        }

        /** Ends the run early. Requests that are due are still sent. */
        Sample stop() throws IOException {
            loop.execute(this::sendNoMore);
            return await();
        }

        private void connect() {
            repeat(this::requireAnswers, TimeUnit.SECONDS.toNanos(SILENCE_SECONDS_MAX));
            ended.whenComplete((sample, failure) -> connections.forEach(connection -> connection.channel.close()));
            connectNext();
        }

        /** Connects one at a time, so that the server's backlog never overflows. The clock starts after the last. */
        private void connectNext() {
            if (connections.size() == load.connections()) {
                begin();
                return;
            }
            new Bootstrap()
                    .group(loop)
                    .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                    .handler(new Connection())
                    .connect(load.addresses()
                            .get(connections.size() % load.addresses().size()))
                    .addListener(connected -> {
                        if (!connected.isSuccess()) {
                            ended.completeExceptionally(connected.cause());
                        }
                    });
        }

        private void begin() {
            free.addAll(connections);
            startCpuNanos = threadCpuNanos();
            startNanos = System.nanoTime();
            if (load.rate() > 0) {
                repeat(this::proceed, Math.max(TICK_NANOS, (long) Math.ceil(1e9 / load.rate())));
            }
            begun.complete(null);
            proceed();
        }

        private void repeat(Runnable task, long nanos) {
            Future<?> timer = loop.scheduleAtFixedRate(task, nanos, nanos, TimeUnit.NANOSECONDS);
            ended.whenComplete((sample, failure) -> timer.cancel(false));
        }

        private void requireAnswers() {
            if (answered == answeredAtLastCheck) {
                fail("the server did not answer for " + SILENCE_SECONDS_MAX + " s");
            }
            answeredAtLastCheck = answered;
        }

        private void fail(String reason) {
            ended.completeExceptionally(new IOException(reason));
        }

        private long elapsedNanos() {
            return System.nanoTime() - startNanos;
        }

        /** How many requests may have been sent by now. */
        private long due() {
            return load.rate() > 0 ? Math.min(requests, 1 + (long) (elapsedNanos() * load.rate() / 1e9)) : requests;
        }

        private void sendNoMore() {
            requests = load.rate() > 0 ? due() : sent;
            proceed();
        }

        private void proceed() {
            long due = due();
            while (sent < due && !free.isEmpty()) {
                free.remove().send(due);
            }
            if (answered == requests) {
                long cpuNanos = threadCpuNanos() - startCpuNanos;
                OptionalInt seen = load.rate() > 0 ? OptionalInt.of(stalls) : OptionalInt.empty();
                ended.complete(new Sample(acknowledged, errors, elapsedNanos(), latencyNanos, seen, cpuNanos));
            }
        }

        private void count(int good, long dueNanos, long nowNanos) {
            int bad = load.protocol().operations() - good;
            answered++;
            acknowledged += good;
            errors += bad;
            load.traffic().fail(bad);
            if (good > 0) {
                latencyNanos.recordValue(nowNanos - dueNanos);
            }
            if (nowNanos - dueNanos > STALL_NANOS) {
                stalls += dueNanos > stallEndNanos ? 1 : 0;
                stallEndNanos = nowNanos;
            }
        }

        /** Takes each answer for that of the oldest request. Only a WebSocket may answer in another order. */
        private final class Connection extends ByteToMessageDecoder {
            private final Traffic.Tap tap = new Traffic.Tap();
            /** A ring with the times of the requests that wait for an answer. */
            private final long[] dueNanos = new long[load.depth()];

            private int oldest;
            private int waiting;
            private Channel channel;

            @Override
            public void channelActive(ChannelHandlerContext context) {
                channel = context.channel();
                connections.add(this);
                if (load.protocol().greeting().isEmpty()) {
                    loop.execute(Run.this::connectNext);
                    return;
                }
                tap.user = load.traffic().newUser();
                ByteBuf out = channel.alloc().ioBuffer();
                load.protocol().greeting().write(out, load.traffic(), tap);
                channel.writeAndFlush(out, channel.voidPromise());
            }

            void send(long due) {
                ByteBuf out = channel.alloc().ioBuffer();
                long now = elapsedNanos();
                for (; waiting < dueNanos.length && sent < due; waiting++, sent++) {
                    long time = load.rate() > 0 ? (long) (sent * 1e9 / load.rate()) : now;
                    dueNanos[(oldest + waiting) % dueNanos.length] = time;
                    load.protocol().write(out, load.traffic(), tap);
                }
                channel.writeAndFlush(out, channel.voidPromise());
                if (waiting < dueNanos.length) {
                    free.add(this);
                }
            }

            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
                long now = elapsedNanos();
                while (in.isReadable()) {
                    int start = in.readerIndex();
                    int good = load.protocol().wire().read(in, channel);
                    if (good == Wire.INCOMPLETE) {
                        break;
                    }
                    if (good == Wire.NO_ANSWER) {
                        continue;
                    }
                    if (good < load.protocol().operations() && errors == 0) {
                        int length = Math.min(in.readerIndex() - start, ERROR_BYTES_MAX);
                        String text = in.toString(start, length, StandardCharsets.US_ASCII);
                        notes.accept("first error: " + text.replaceAll("\\P{Print}+", " "));
                    }
                    take(good, now);
                }
                proceed();
            }

            private void take(int good, long now) {
                if (waiting > 0) {
                    if (waiting-- == dueNanos.length) {
                        free.add(this);
                    }
                    count(good, dueNanos[oldest], now);
                    oldest = (oldest + 1) % dueNanos.length;
                } else if (good > 0 && !begun.isDone()) {
                    connectNext();
                } else {
                    fail("the server refused a connection, or answered without a request");
                }
            }

            @Override
            public void channelInactive(ChannelHandlerContext context) {
                fail("the server closed a connection");
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                ended.completeExceptionally(cause);
            }
        }
    }
}
