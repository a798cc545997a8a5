package dev.likewise.node.net;

import dev.likewise.common.ConnectionFailure;
import dev.likewise.node.work.Supervisor;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Connects to a host by trying all its addresses in turn. Each dial resolves the name again and rotates the starting
 * address, so that an address which accepts connections but never responds cannot hide the others. Thread-safe.
 *
 * <p>Names are resolved on separate threads, because the system resolver blocks for seconds if DNS is unreachable.
 */
public final class Dialer implements AutoCloseable {
    /** Looks up the addresses of a host. Blocks. */
    @FunctionalInterface
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private final Resolver resolver;
    private final ExecutorService lookups;
    private final Map<String, Integer> dials = new ConcurrentHashMap<>();

    /** The caller must have at most one dial in progress for each host and port, which bounds the threads. */
    public Dialer(Supervisor supervisor) {
        this(supervisor, InetAddress::getAllByName);
    }

    Dialer(Supervisor supervisor, Resolver resolver) {
        this.resolver = resolver;
        this.lookups = supervisor.elasticPool("dns");
    }

    /**
     * Opens a connection. Never blocks. Exactly one of the callbacks runs, on the loop, unless the loop or this dialer
     * is shut down.
     *
     * @param options a new bootstrap for one address, with a channel type and a connect timeout, but no group or handler
     * @param connected runs before the channel reports that it is active, and must set up its pipeline
     * @param failed receives the cause for each address, in words for an operator
     */
    public void dial(
            String host,
            int port,
            EventLoop loop,
            Function<InetAddress, Bootstrap> options,
            Consumer<Channel> connected,
            Consumer<String> failed) {
        Dial dial = new Dial(port, loop, options, connected, failed);
        execute(lookups, () -> {
            try {
                List<InetAddress> addresses = new ArrayList<>(List.of(resolver.resolve(host)));
                Collections.rotate(addresses, 1 - dials.merge(host + ":" + port, 1, Integer::sum));
                execute(loop, () -> dial.connect(addresses.iterator()));
            } catch (UnknownHostException | RuntimeException e) {
                execute(loop, () -> failed.accept(ConnectionFailure.of(e).reason()));
            }
        });
    }

    private static void execute(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException shutDown) {
            // Nobody is waiting for the connection any more.
        }
    }

    @Override
    public void close() {
        lookups.shutdownNow();
    }

    /** One pass over the addresses of a host. Event loop only. */
    private static final class Dial {
        private final int port;
        private final EventLoop loop;
        private final Function<InetAddress, Bootstrap> options;
        private final Consumer<Channel> connected;
        private final Consumer<String> failed;

        /** Sorted, so that the same failures always produce the same message, which is logged only once. */
        private final SortedMap<String, String> failures = new TreeMap<>();

        Dial(
                int port,
                EventLoop loop,
                Function<InetAddress, Bootstrap> options,
                Consumer<Channel> connected,
                Consumer<String> failed) {
            this.port = port;
            this.loop = loop;
            this.options = options;
            this.connected = connected;
            this.failed = failed;
        }

        void connect(Iterator<InetAddress> addresses) {
            InetAddress address = addresses.next();
            ChannelFuture attempt = options.apply(address)
                    .group(loop)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(address, port);
            attempt.addListener(done -> {
                if (done.isSuccess()) {
                    connected.accept(attempt.channel());
                    return;
                }
                failures.put(
                        address.getHostAddress(),
                        ConnectionFailure.of(done.cause()).reason());
                if (addresses.hasNext()) {
                    connect(addresses);
                } else {
                    failed.accept(summary());
                }
            });
        }

        private String summary() {
            if (Set.copyOf(failures.values()).size() == 1) {
                return failures.get(failures.firstKey());
            }
            return failures.entrySet().stream()
                    .map(failure -> failure.getValue() + " at " + failure.getKey())
                    .collect(Collectors.joining("; "));
        }
    }
}
