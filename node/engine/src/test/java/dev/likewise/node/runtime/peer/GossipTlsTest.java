package dev.likewise.node.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.runtime.peer.PeerSettings.CertifiedRegion;
import dev.likewise.node.runtime.peer.PeerSettings.GossipTlsFiles;
import dev.likewise.node.security.TestAuthority;
import dev.likewise.node.security.TestAuthority.Issued;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.security.TlsFiles.PemFile;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.proto.Frame;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import io.netty.util.LeakPresenceDetector;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links with mutual TLS: which peers are accepted, and which errors the others get. */
@Slow
class GossipTlsTest {
    private static final String CLUSTER = "test";
    private static final long OFTEN_MILLIS = 20;

    private static TestAuthority authority;
    private static String ours;
    private static String untrustedCaCertificate;
    private static Issued eu;
    private static Issued us;
    private static Issued usElsewhere;
    private static Issued usFromUntrustedCa;

    @TempDir
    Path directory;

    private final List<TestNode> nodes = new ArrayList<>();

    @BeforeAll
    static void certify() {
        authority = new TestAuthority("authority");
        TestAuthority untrustedCa = new TestAuthority("stranger");
        ours = authority.certificate();
        untrustedCaCertificate = untrustedCa.certificate();
        eu = authority.issue("spiffe://test/eu");
        us = authority.issue("spiffe://test/us");
        usElsewhere = authority.issue("spiffe://other/us");
        usFromUntrustedCa = untrustedCa.issue("spiffe://test/us");
    }

    @AfterEach
    void stop() {
        nodes.forEach(TestNode::close);
        LeakPresenceDetector.check();
    }

    /** Writes a node's TLS files to their configured paths. */
    private GossipTlsFiles files(String name, Issued own, String authorities, CertifiedRegion self) {
        GossipTlsFiles files = new GossipTlsFiles(
                new TlsFiles(
                        new PemFile("gossip-tls-cert-file", directory.resolve(name + "-cert.pem")),
                        new PemFile("gossip-tls-key-file", directory.resolve(name + "-key.pem")),
                        OFTEN_MILLIS),
                new PemFile("gossip-tls-ca-file", directory.resolve(name + "-ca.pem")),
                self);
        write(files, own, authorities);
        return files;
    }

    private GossipTlsFiles files(String region, Issued own, String authorities) {
        return files(region, own, authorities, new CertifiedRegion(CLUSTER, region));
    }

    private static void write(GossipTlsFiles files, Issued own, String authorities) {
        TestAuthority.write(files.own().certificates().path(), own.certificate());
        TestAuthority.write(files.own().key().path(), own.key());
        TestAuthority.write(files.authorities().path(), authorities);
    }

    private TestNode start(String replica, Optional<GossipTlsFiles> tls, String... peers) {
        return start(replica, tls, TestNode.TIMEOUT_MILLIS, peers);
    }

    private TestNode start(String replica, Optional<GossipTlsFiles> tls, int handshakeMillis, String... peers) {
        TestNode node = TestNode.start(replica, TestNode.HASTY, TestNode.settings(2, tls, handshakeMillis), peers);
        nodes.add(node);
        return node;
    }

    private TestNode startEu() {
        return start("eu/eu-1/a", Optional.of(files("eu", eu, ours)));
    }

    private static void awaitRejection(TestNode node, String... parts) {
        await().untilAsserted(() -> assertThat(node.notes)
                .filteredOn(note ->
                        note.kind() == LinkEvent.Kind.REJECTED || note.kind() == LinkEvent.Kind.REJECTED_BY_PEER)
                .anySatisfy(note -> assertThat(note.detail()).contains(parts)));
    }

    /** The reason that the node's operator sees for the link being down. */
    private static void awaitReason(TestNode node, String... parts) {
        await().untilAsserted(() -> assertThat(node.links.status()).anySatisfy(peer -> {
            assertThat(peer.reason()).contains(parts);
            assertThat(peer.state()).isEqualTo("rejected");
        }));
    }

    private static void assertNeverConnected(TestNode one, TestNode other) {
        assertThat(one.noted(LinkEvent.Kind.UP)).isZero();
        assertThat(other.noted(LinkEvent.Kind.UP)).isZero();
    }

    @Test
    void nodesWithCertificatesFromOneCaConnect() {
        TestNode there = startEu();
        TestNode here = start("us/us-1/b", Optional.of(files("us", us, ours)), there.address);

        await().until(() -> here.isUpTo(there) && there.isUpTo(here));
        there.sendDeltas(here, 100_000, 1, 2, 3);
        here.sendDeltas(there, 1_000, 1);
        await().untilAsserted(() -> assertThat(here.received()).containsExactly(1L, 2L, 3L));
        await().untilAsserted(() -> assertThat(there.received()).containsExactly(1L));
    }

    @Test
    void certificateOfAnotherClusterIsRejectedOnBothSides() {
        TestNode there = startEu();
        TestNode here = start(
                "us/us-1/b",
                Optional.of(files("us", usElsewhere, ours, new CertifiedRegion("other", "us"))),
                there.address);

        awaitRejection(here, "the other side has a certificate for [spiffe://test/eu]", "spiffe://other/");
        awaitReason(here, "spiffe://test/eu");
        assertNeverConnected(here, there);
    }

    @Test
    void dialerWithACertificateOfAnotherClusterGetsTheReason() throws Exception {
        TestNode there = startEu();
        try (SSLSocket socket = dial(there, usElsewhere)) {
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("a certificate for [spiffe://other/us]")
                    .contains("expected: spiffe://test/");
        }
        awaitRejection(there, "a certificate for [spiffe://other/us]");
    }

    @Test
    void regionCannotImpersonateAnother() {
        TestNode there = startEu();
        TestNode here = start("ap/ap-1/b", Optional.of(files("us", us, ours)), there.address);

        awaitRejection(there, "a certificate for spiffe://test/us presented by ap/ap-1/b");
        awaitRejection(here, "a certificate for spiffe://test/us presented by ap/ap-1/b");
        assertNeverConnected(here, there);
    }

    @Test
    void certificateFromAnUntrustedCaIsRejectedOnBothSides() {
        TestNode there = startEu();
        TestNode here = start(
                "us/us-1/b", Optional.of(files("us", usFromUntrustedCa, ours + untrustedCaCertificate)), there.address);

        awaitRejection(there, "the other side presented no certificate from a CA in gossip-tls-ca-file");
        awaitRejection(here, "the other side does not accept our certificate");
        awaitReason(here, "does not accept our certificate");
        assertNeverConnected(here, there);
    }

    @Test
    void ownCertificateFromAnotherCaIsUnusable() {
        assertThatThrownBy(() -> GossipTls.requireUsable(files("us", usFromUntrustedCa, ours)))
                .hasMessageContaining("us-cert.pem is not from a CA in");
    }

    @Test
    void expiredCertificateIsReportedAsExpiredOnBothSides() {
        TestNode there = startEu();
        TestNode here = start(
                "us/us-1/b", Optional.of(files("us", authority.issueExpired("spiffe://test/us"), ours)), there.address);

        awaitRejection(there, "the other side's certificate has expired");
        awaitRejection(here, "this node's certificate expired at", "gossip-tls-cert-file");
    }

    @Test
    void abortedHandshakeIsReportedAsATimeout() throws Exception {
        TestNode there = startEu();
        SSLEngine client = context(us).createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer sent = ByteBuffer.allocate(1 << 16);
        client.wrap(ByteBuffer.allocate(0), sent);
        // It has not seen the server's response, so it has no keys for the alerts.
        client.closeOutbound();
        while (!client.isOutboundDone()) {
            client.wrap(ByteBuffer.allocate(0), sent);
        }

        try (RawPeer peer = new RawPeer(there)) {
            peer.write(Arrays.copyOf(sent.array(), sent.position()));
            awaitRejection(there, "aborted the TLS handshake", "timeout");
        }
        assertThat(there.notes).noneMatch(note -> note.detail().contains("certificate"));
    }

    @Test
    void resetAndTimeoutOfAHandshakeAreFailedDialsAndNoRejections() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + server.getLocalPort();
            TestNode here = start("us/us-1/b", Optional.of(files("us", us, ours)), address);
            try (Socket first = server.accept()) {
                assertThat(first.getInputStream().read()).isPositive();
                first.setSoLinger(true, 0);
            }

            await().untilAsserted(() -> assertThat(here.failedDials).contains(address + " connection reset by peer"));
            assertThat(here.notes).isEmpty();

            TestNode hasty = start("eu/eu-1/a", Optional.of(files("eu", eu, ours)), 1_000, address);
            await().untilAsserted(() ->
                    assertThat(hasty.failedDials).contains(address + " the TLS handshake timed out after 1000 ms"));
            assertThat(hasty.notes).isEmpty();
        }
    }

    @Test
    void dialedPeerNeedsAValidCertificateToo() {
        TestNode there = start("eu/eu-1/a", Optional.of(files("eu", eu, ours)));
        TestNode here =
                start("us/us-1/b", Optional.of(files("us", usFromUntrustedCa, untrustedCaCertificate)), there.address);

        awaitRejection(here, "the other side's certificate is not trusted");
        assertNeverConnected(here, there);
    }

    @Test
    void peerWithoutACertificateIsRejected() throws Exception {
        TestNode there = startEu();
        try (SSLSocket socket = dial(there, context(null))) {
            assertThatThrownBy(() -> {
                        socket.startHandshake();
                        socket.getInputStream().readAllBytes();
                    })
                    .isInstanceOf(SSLException.class)
                    .hasMessageContaining("certificate");
        }
        awaitRejection(there, "presented no certificate");
    }

    /** TLS 1.2 would allow repeated renegotiation. */
    @Test
    void olderTlsVersionIsRejected() throws Exception {
        TestNode there = startEu();
        try (SSLSocket socket = dial(there, us)) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            assertThatThrownBy(socket::startHandshake)
                    .isInstanceOf(SSLException.class)
                    .hasMessageContaining("protocol_version");
        }
    }

    @Test
    void plaintextPeerGetsTheReason() throws IOException {
        TestNode there = startEu();
        try (RawPeer peer = new RawPeer(there)) {
            peer.hello("us/us-1/b");
            Frame response = peer.read().orElseThrow();
            assertThat(response.getRejection().getReason()).contains("without TLS", "gossip-tls-cert-file");
            assertThat(peer.read()).isEmpty();
        }
        TestNode here = start("us/us-1/b", Optional.empty(), there.address);
        awaitRejection(here, "without TLS");
        assertNeverConnected(here, there);
    }

    @Test
    void browserGetsAnExplanation() throws IOException {
        TestNode there = startEu();
        try (RawPeer peer = new RawPeer(there)) {
            peer.write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(peer.socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 400 ")
                    .contains("gossip port");
        }
    }

    @Test
    void tlsOnAPlaintextPortIsReported() {
        TestNode there = start("eu/eu-1/a", Optional.empty());
        TestNode here = start("us/us-1/b", Optional.of(files("us", us, ours)), there.address);

        awaitRejection(here, "the other side does not speak TLS", "gossip-tls-cert-file");
        awaitReason(here, "does not speak TLS");
        awaitRejection(there, "received a TLS handshake on a plaintext gossip port", "gossip-tls-cert-file");
        assertNeverConnected(here, there);
    }

    @Test
    void newCertificateIsLoadedWithoutARestart() {
        TestNode there = startEu();
        GossipTlsFiles files = files("us", usFromUntrustedCa, ours + untrustedCaCertificate);
        TestNode here = start("us/us-1/b", Optional.of(files), there.address);
        awaitRejection(here, "does not accept our certificate");

        write(files, us, ours);

        await().until(() -> here.isUpTo(there) && there.isUpTo(here));
    }

    @Test
    void aFileThatIsDamagedLeavesTheOldOneInPlace() throws IOException {
        GossipTlsFiles files = files("eu", eu, ours);
        TestNode there = start("eu/eu-1/a", Optional.of(files));
        Files.writeString(files.own().certificates().path(), "nonsense");

        TestNode here = start("us/us-1/b", Optional.of(files("us", us, ours)), there.address);

        await().until(() -> here.isUpTo(there));
    }

    @Test
    void aNodeDoesNotStartWithACertificateOfAnotherRegion() {
        GossipTlsFiles files = files("eu", us, ours);

        assertThatThrownBy(() -> start("eu/eu-1/a", Optional.of(files)))
                .hasRootCauseInstanceOf(IOException.class)
                .hasMessageContaining("gossip-tls-cert-file: ")
                .hasMessageContaining("[spiffe://test/us] (expected: the URI spiffe://test/eu");
    }

    /** Repeated, because it depends on a race whether the event loop would close them by itself. */
    @RepeatedTest(10)
    void silentConnectionsAreLimitedAndClosedAtShutdown() throws IOException {
        TestNode there = startEu();
        try (RawPeer one = new RawPeer(there);
                RawPeer two = new RawPeer(there);
                RawPeer three = new RawPeer(there)) {
            // The limit is two connections, so the third is closed without waiting for the handshake timeout.
            assertThat(three.socket.getInputStream().read()).isEqualTo(-1);
            assertThat(there.notes).isEmpty();

            there.close();
            assertThat(one.read()).isEmpty();
            assertThat(two.read()).isEmpty();
        }
    }

    @Test
    void silentConnectionsTimeOut() throws IOException {
        TestNode there = start("eu/eu-1/a", Optional.of(files("eu", eu, ours)), 1_000);

        try (RawPeer one = new RawPeer(there);
                RawPeer two = new RawPeer(there)) {
            assertThat(one.socket.getInputStream().read()).isEqualTo(-1);
            assertThat(two.socket.getInputStream().read()).isEqualTo(-1);
        }
        awaitRejection(there, "the TLS handshake timed out after");
        TestNode here = start("us/us-1/b", Optional.of(files("us", us, ours)), there.address);
        await().until(() -> here.isUpTo(there));
    }

    @Test
    void certificateForSeveralRegionsIsRejected() throws Exception {
        Issued both = authority.issue("spiffe://test/eu", "spiffe://test/us");
        GossipTlsFiles files = files("eu", both, ours);
        assertThatThrownBy(() -> start("eu/eu-1/a", Optional.of(files)))
                .hasMessageContaining("[spiffe://test/eu, spiffe://test/us] (expected: the URI spiffe://test/eu")
                .hasMessageContaining("and of no other region");

        TestNode there = startEu();
        try (SSLSocket socket = dial(there, both)) {
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("a certificate for [spiffe://test/eu, spiffe://test/us]");
        }
    }

    /** Otherwise a session ticket could stand in for a certificate, even one that has since expired. */
    @Test
    void noSessionOutlivesItsConnection() throws Exception {
        TestNode there = startEu();
        SSLContext context = context(us);

        // A resumed session keeps its original creation time.
        assertThat(sessionMadeAt(there, context)).isLessThan(sessionMadeAt(there, context));
    }

    private static long sessionMadeAt(TestNode node, SSLContext context) throws IOException {
        try (SSLSocket socket = dial(node, context)) {
            socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
            assertThat(socket.getSession().getProtocol()).isEqualTo("TLSv1.3");
            return socket.getSession().getCreationTime();
        }
    }

    private SSLSocket dial(TestNode node, Issued own) throws GeneralSecurityException, IOException {
        return dial(node, context(own));
    }

    private SSLContext context(Issued own) throws GeneralSecurityException, IOException {
        CertificateFactory certificates = CertificateFactory.getInstance("X.509");
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry(
                "authority",
                certificates.generateCertificate(new ByteArrayInputStream(ours.getBytes(StandardCharsets.US_ASCII))));
        TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                own == null ? null : TestKeys.managers(own, directory),
                managers.getTrustManagers(),
                new SecureRandom());
        return context;
    }

    private static SSLSocket dial(TestNode node, SSLContext context) throws IOException {
        var address = node.socketAddress();
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(address.getAddress(), address.getPort());
        socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
        return socket;
    }
}
