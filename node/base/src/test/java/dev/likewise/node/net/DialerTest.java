package dev.likewise.node.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.work.Supervisor;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DialerTest {
    private final Supervisor supervisor = new Supervisor();
    private final EventLoopGroup loops = supervisor.eventLoops("test", 1, NioIoHandler.newFactory());

    @AfterEach
    void stop() {
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private Dialer resolvingTo(String first, String second) {
        return new Dialer(
                supervisor, host -> new InetAddress[] {InetAddress.getByName(first), InetAddress.getByName(second)});
    }

    /** The address that was reached, or the failure. */
    private String dial(Dialer dialer, int port, Function<InetAddress, Bootstrap> options) {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        dialer.dial(
                "peer",
                port,
                loops.next(),
                options,
                channel -> outcome.complete(((InetSocketAddress) channel.remoteAddress())
                        .getAddress()
                        .getHostAddress()),
                outcome::complete);
        return outcome.join();
    }

    private static Bootstrap plain(InetAddress unused) {
        return new Bootstrap().channel(NioSocketChannel.class);
    }

    private static ServerSocket listen(String address, int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getByName(address));
    }

    @Test
    void liveAddressIsReachedAfterADeadOne() throws IOException {
        try (ServerSocket live = listen("127.0.0.3", 0);
                Dialer dialer = resolvingTo("127.0.0.2", "127.0.0.3")) {
            assertThat(dial(dialer, live.getLocalPort(), DialerTest::plain)).isEqualTo("127.0.0.3");
        }
    }

    @Test
    void nextDialStartsAtTheNextAddress() throws IOException {
        try (ServerSocket silent = listen("127.0.0.2", 0);
                ServerSocket live = listen("127.0.0.3", silent.getLocalPort());
                Dialer dialer = resolvingTo("127.0.0.2", "127.0.0.3")) {
            assertThat(dial(dialer, live.getLocalPort(), DialerTest::plain)).isEqualTo("127.0.0.2");
            assertThat(dial(dialer, live.getLocalPort(), DialerTest::plain)).isEqualTo("127.0.0.3");
        }
    }

    @Test
    void differentFailuresAreNamedWithTheirAddresses() throws IOException {
        try (ServerSocket taken = listen("127.0.0.1", 0);
                Dialer dialer = resolvingTo("127.0.0.2", "127.0.0.3")) {
            assertThat(dial(dialer, taken.getLocalPort(), DialerTest::plain)).isEqualTo("connection refused");
            assertThat(dial(
                            dialer,
                            taken.getLocalPort(),
                            address -> address.getHostAddress().equals("127.0.0.2")
                                    ? plain(address)
                                    : plain(address).localAddress(taken.getLocalSocketAddress())))
                    .isEqualTo("connection refused at 127.0.0.2; address already in use at 127.0.0.3");
        }
    }

    @Test
    void dnsFailureKeepsTheReasonOfTheResolver() {
        try (Dialer dialer = new Dialer(supervisor, host -> {
            throw new UnknownHostException(host + ": Temporary failure in name resolution");
        })) {
            assertThat(dial(dialer, 1, DialerTest::plain))
                    .isEqualTo("DNS lookup failed: peer: Temporary failure in name resolution");
        }
    }
}
