package dev.likewise.node.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A dialing node can be identified by its source address, which is the one that it listens on. */
class SocketsTest {
    /** Returns the source address of a node that listens at {@code own} and dials a peer at {@code at}. */
    private static String seenBy(String at, String own) throws IOException {
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getByName(at));
                TestNode node = TestNode.start(
                        "us/us-1/a",
                        TestNode.HASTY,
                        TestNode.settings(InetAddress.getByName(own)),
                        at + ":" + peer.getLocalPort());
                Socket dialed = peer.accept()) {
            assertThat(node.self.region()).isEqualTo("us");
            return dialed.getInetAddress().getHostAddress();
        }
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 127.0.0.2", "127.0.0.3, 127.0.0.2"})
    void nodeDialsFromItsListenAddress(String at, String own) throws IOException {
        assertThat(seenBy(at, own)).isEqualTo(own);
    }

    /** The kernel would fail to bind or route, which would prevent an otherwise possible link. */
    @ParameterizedTest
    @CsvSource({
        "127.0.0.2, 127.0.0.1, true",
        "10.0.0.1, 10.0.0.2, true",
        "10.0.0.1, 127.0.0.1, false",
        "127.0.0.1, 10.0.0.2, false",
        "10.0.0.1, fd00::2, false",
        "fd00::1, 10.0.0.2, false",
        "0.0.0.0, 10.0.0.2, false",
        "::, fd00::2, false"
    })
    void incompatibleListenAddressIsNotUsedAsTheSource(String own, String peer, boolean reaches) throws IOException {
        assertThat(Sockets.reaches(InetAddress.getByName(own), InetAddress.getByName(peer)))
                .isEqualTo(reaches);
    }

    @Test
    void wildcardListenAddressLetsTheSystemChoose() throws IOException {
        assertThat(seenBy("127.0.0.1", "0.0.0.0")).isEqualTo("127.0.0.1");
    }
}
