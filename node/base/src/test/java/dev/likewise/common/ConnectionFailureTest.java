package dev.likewise.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import org.junit.jupiter.api.Test;

/** The causes that cannot be provoked on loopback. The tests of the commands provoke the others. */
class ConnectionFailureTest {
    @Test
    void aFailedLookupIsNotReportedAsARefusedConnection() {
        Throwable ofHttpClient = new ConnectException().initCause(new UnresolvedAddressException());

        assertThat(ConnectionFailure.of(ofHttpClient).kind()).isEqualTo(ConnectionFailure.Kind.DNS);
        assertThat(ConnectionFailure.of(new IOException(new UnknownHostException("s3.invalid")))
                        .describe("S3"))
                .isEqualTo(
                        "could not reach S3 (DNS lookup failed: s3.invalid): check the host name and this machine's DNS");
    }

    @Test
    void aConnectTimeoutIsATimeout() {
        assertThat(ConnectionFailure.of(new ConnectException("Connection timed out"))
                        .kind())
                .isEqualTo(ConnectionFailure.Kind.TIMEOUT);
    }

    @Test
    void aMalformedResponseIsNotQuoted() {
        assertThat(ConnectionFailure.of(new ProtocolException("Invalid status line: a comment"))
                        .reason())
                .isEqualTo("the response is not valid HTTP");
    }
}
