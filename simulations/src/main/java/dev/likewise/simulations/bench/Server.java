package dev.likewise.simulations.bench;

import dev.likewise.simulations.bench.Generator.Load;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/** What takes a load: nodes of Likewise, or a peer. The {@link Lab} ends its processes. */
interface Server {
    String HOST = NetUtil.LOCALHOST4.getHostAddress();

    static InetSocketAddress address(int port) {
        return new InetSocketAddress(NetUtil.LOCALHOST4, port);
    }

    String name();

    /** The version, and the settings that matter. */
    String about();

    /** How this server takes a single tap that answers with the count. */
    Protocol taps();

    /** Where the server speaks this protocol. */
    List<InetSocketAddress> addresses(Protocol protocol);

    /** The ids of the processes whose CPU time counts, by name. */
    Map<String, Long> pids();

    /** Waits until the server has passed on all that it acknowledged. */
    default void settle() {}

    /** Whether the server's counts agree with the taps that it acknowledged. */
    boolean hasCounted(Traffic traffic) throws IOException;

    /** A load in which each connection sends its next request when it has an answer. */
    default Load load(Protocol protocol, Traffic traffic, int connections) {
        return new Load(addresses(protocol), protocol, traffic, connections, 1, 0);
    }
}
