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
 * Sends requests and measures their latencies on a single thread. Several loads may run concurrently.
 *
 * <p>At a fixed rate, latency is measured from the time when the request was due, even if no connection was free. A
 * stalled server therefore cannot hide the stall by delaying the generator ("coordinated omission").
 */
final class Generator implements AutoCloseable {
    /** A response that takes longer is part of a stall. Overlapping slow responses count as one stall. */
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** At a fixed rate, the minimum interval between wake-ups. A request may be sent late by this much. */
    private static final long TICK_NANOS = TimeUnit.MICROSECONDS.toNanos(250);
    /** A run fails if it receives no response for this long. */
    private static final int SILENCE_SECONDS_MAX = 60;

    private static final int ERROR_BYTES_MAX = 600;

    /**
     * The load to generate.
     *
     * @param addresses the connections are distributed over these addresses
     * @param depth the maximum number of outstanding requests on one connection
     * @param rate requests per second; with 0, each response triggers the next request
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
     * The measurements of a run.
     *
     * @param acknowledged the number of successful taps or reads
     * @param errors the number of all other taps or reads
     * @param unavailable how many of the errors had the status 503
     * @param latencyNanos the latencies of the successful requests
     * @param stalls present only at a fixed rate, because at full load a slow response may just mean a long queue
     * @param cpuNanos the CPU time of the generator's thread, for all loads that ran at the time
     */
    record Sample(
            long acknowledged,
            long errors,
            long unavailable,
            long nanos,
            Histogram latencyNanos,
            OptionalInt stalls,
            long cpuNanos) {
        double perSecond() {
            return acknowledged * 1e9 / nanos;
        }

        double millisAt(double percentile) {
            return acknowledged == 0 ? Double.NaN : latencyNanos.getValueAtPercentile(percentile) / 1e6;
        }
    }

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    private final Consumer<String> log;

    /**
     * @param log receives the first error response of each run
     */
    Generator(Consumer<String> log) {
        this.log = log;
    }

    /** Sends requests for the given time, and waits for the last response. */
    Sample run(Load load, double seconds) throws IOException {
        Run run = start(load, Long.MAX_VALUE);
        loop.schedule(run::stopSending, (long) (seconds * 1e9), TimeUnit.NANOSECONDS);
        return run.await();
    }

    /** Connects, and starts to send the given number of requests. */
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

    /** One load in progress. Only the generator's thread accesses its state. */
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
        private long responded;
        private long respondedAtLastCheck;
        private long acknowledged;
        private long errors;
        private long unavailable;
        private long startNanos;
        private long startCpuNanos;
        private int stalls;
        private long stallEndNanos = -1;

        private Run(Load load, long requests) {
            this.load = load;
            this.requests = requests;
        }

        /** Waits for the last response. Throws if a connection broke, or if the server was silent for too long. */
        Sample await() throws IOException {
            return join(ended);
        }

        /** Ends the run early. Requests that are due are still sent. */
        Sample stop() throws IOException {
            loop.execute(this::stopSending);
            return await();
        }

        private void connect() {
            repeat(this::requireResponses, TimeUnit.SECONDS.toNanos(SILENCE_SECONDS_MAX));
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

        private void requireResponses() {
            if (responded == respondedAtLastCheck) {
                fail("the server did not respond for " + SILENCE_SECONDS_MAX + " s");
            }
            respondedAtLastCheck = responded;
        }

        private void fail(String reason) {
            ended.completeExceptionally(new IOException(reason));
        }

        private long elapsedNanos() {
            return System.nanoTime() - startNanos;
        }

        /** Returns how many requests are due by now. */
        private long due() {
            return load.rate() > 0 ? Math.min(requests, 1 + (long) (elapsedNanos() * load.rate() / 1e9)) : requests;
        }

        private void stopSending() {
            requests = load.rate() > 0 ? due() : sent;
            proceed();
        }

        private void proceed() {
            long due = due();
            while (sent < due && !free.isEmpty()) {
                free.remove().send(due);
            }
            if (responded == requests) {
                long cpuNanos = threadCpuNanos() - startCpuNanos;
                OptionalInt seen = load.rate() > 0 ? OptionalInt.of(stalls) : OptionalInt.empty();
                ended.complete(
                        new Sample(acknowledged, errors, unavailable, elapsedNanos(), latencyNanos, seen, cpuNanos));
            }
        }

        private void count(int outcome, long dueNanos, long nowNanos) {
            int succeeded = Math.max(0, outcome);
            int failed = load.protocol().operations() - succeeded;
            responded++;
            acknowledged += succeeded;
            errors += failed;
            unavailable += outcome == Wire.UNAVAILABLE ? failed : 0;
            load.traffic().fail(failed);
            if (succeeded > 0) {
                latencyNanos.recordValue(nowNanos - dueNanos);
            }
            if (nowNanos - dueNanos > STALL_NANOS) {
                stalls += dueNanos > stallEndNanos ? 1 : 0;
                stallEndNanos = nowNanos;
            }
        }

        /** Attributes each response to the oldest request. */
        private final class Connection extends ByteToMessageDecoder {
            private final Traffic.Tap tap = new Traffic.Tap();
            /** A ring buffer with the due times of the outstanding requests. */
            private final long[] dueNanos = new long[load.depth()];

            private int oldest;
            private int waiting;
            private Channel channel;

            @Override
            public void channelActive(ChannelHandlerContext context) {
                channel = context.channel();
                connections.add(this);
                if (load.protocol().handshake().isEmpty()) {
                    loop.execute(Run.this::connectNext);
                    return;
                }
                ByteBuf out = channel.alloc().ioBuffer();
                load.protocol().handshake().write(out, load.traffic(), tap);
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
                    int outcome = load.protocol().wire().read(in);
                    if (outcome == Wire.INCOMPLETE) {
                        break;
                    }
                    if (outcome < load.protocol().operations() && errors == 0) {
                        int length = Math.min(in.readerIndex() - start, ERROR_BYTES_MAX);
                        String text = in.toString(start, length, StandardCharsets.US_ASCII);
                        log.accept("first error: " + text.replaceAll("\\P{Print}+", " "));
                    }
                    onResponse(outcome, now);
                }
                proceed();
            }

            private void onResponse(int outcome, long now) {
                if (waiting > 0) {
                    if (waiting-- == dueNanos.length) {
                        free.add(this);
                    }
                    count(outcome, dueNanos[oldest], now);
                    oldest = (oldest + 1) % dueNanos.length;
                } else if (outcome > 0 && !begun.isDone()) {
                    connectNext();
                } else {
                    fail("the server refused a connection, or responded without a request");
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
