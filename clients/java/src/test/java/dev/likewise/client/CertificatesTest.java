package dev.likewise.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.testing.TestCertificate;
import dev.likewise.testkit.Waits;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import java.net.http.HttpClient;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls to a node whose certificate the client cannot accept. */
class CertificatesTest {
    private static final TestCertificate UNTRUSTED = TestCertificate.make(Algorithm.ecp256);

    private final ScriptedNode node = new ScriptedNode(Optional.of(UNTRUSTED.serving()));

    @AfterEach
    void stop() {
        node.close();
    }

    private static Likewise.Builder client(ScriptedNode first, SSLContext trusting) {
        return Likewise.builder()
                .seed(first.url())
                .httpClient(HttpClient.newBuilder().sslContext(trusting).build())
                .timeout(Waits.TIMEOUT)
                .attemptTimeout(Waits.TIMEOUT);
    }

    @Test
    void callFailsAfterOneAttemptAtEachUntrustedNode() {
        SSLContext trusting = TestCertificate.make(Algorithm.ecp256).trusting();
        try (ScriptedNode other = new ScriptedNode(Optional.of(UNTRUSTED.serving()));
                Likewise likes = client(node, trusting).seed(other.url()).build()) {
            assertThatThrownBy(() -> likes.as("ann").like("p"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContainingAll("after 2 attempt(s)", "untrusted certificate", "trust store");
        }
    }

    @Test
    void wrongHostNameFailsAtOnceWithItsOwnRemedy() throws Exception {
        X509Bundle bundle = new CertificateBuilder()
                .subject("CN=likewise")
                .addSanDnsName("likes.example")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                bundle.toKeyManagerFactory().getKeyManagers(),
                bundle.toTrustManagerFactory().getTrustManagers(),
                null);
        try (ScriptedNode misnamed = new ScriptedNode(Optional.of(context));
                Likewise likes = client(misnamed, context).build()) {
            assertThatThrownBy(() -> likes.as("ann").like("p"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContainingAll("after 1 attempt(s)", "use a name that the certificate lists");
        }
    }

    @Test
    void callFailsOverToATrustedNodeAndRetriesThere() {
        TestCertificate trusted = TestCertificate.make(Algorithm.ecp256);
        try (ScriptedNode other = new ScriptedNode(Optional.of(trusted.serving()));
                Likewise likes =
                        client(node, trusted.trusting()).seed(other.url()).build()) {
            other.play(ScriptedNode.hangUp(), ScriptedNode.problem(503, "overloaded"));

            assertThat(likes.as("ann").like("p").liked()).isTrue();
            assertThat(other.received).hasSize(3);
        }
    }
}
