package dev.likewise.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.security.TestAuthority;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublicUrlTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("ca");

    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            likes.example                                   | 0.0.0.0  | 8443 | https://likes.example:8443
            likes.example eu.likes.example us.likes.example | 0.0.0.0  | 443  | https://us.likes.example
            *.likes.example US.likes.example 10.0.0.1       | 10.0.0.1 | 443  | https://US.likes.example
            localhost 10.0.0.1                              | 10.0.0.1 | 443  | https://10.0.0.1
            *.likes.example                                 | 0.0.0.0  | 443  |
            likes.example *.likes.example                   | 10.0.0.1 | 443  |
            users.example likes.us ohio.example             | 0.0.0.0  | 443  |
            us.likes.example us.internal                    | 0.0.0.0  | 443  |
            """)
    void nodeAdvertisesOnlyACertifiedHostOfItsRegion(String hosts, String address, int port, String expected)
            throws IOException {
        TestAuthority.Issued issued = AUTHORITY.issueForHosts(hosts.split(" "));
        Path pem = Files.writeString(dir.resolve("public.pem"), issued.certificate() + issued.key());
        Path file = Files.writeString(dir.resolve("settings"), "tls-cert-file=%1$s\ntls-key-file=%1$s".formatted(pem));
        NodeConfig config = NodeConfig.of("c", "us", "us-1", dir).with("config", file.toString());
        InetSocketAddress http = new InetSocketAddress(address, port);

        assertThat(config.publicUrl(http)).isEqualTo(Optional.ofNullable(expected));
        assertThat(config.with("advertise-http", "https://ohio.example").publicUrl(http))
                .contains("https://ohio.example");
    }
}
