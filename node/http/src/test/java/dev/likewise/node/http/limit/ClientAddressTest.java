package dev.likewise.node.http.limit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.common.AddressBlock;
import dev.likewise.node.config.NodeConfig;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientAddressTest {
    private static final InetAddress PROXY = AddressBlock.address("10.0.0.1");

    private static final List<AddressBlock> TRUSTED = blocks("10.0.0.0/8", "fd00::/16", "192.0.2.7");

    private static InetAddress clientOf(List<String> values) {
        return ClientAddress.of(PROXY, new DefaultHttpHeaders().add("X-Forwarded-For", values), TRUSTED)
                .address();
    }

    private static List<AddressBlock> blocks(String... blocks) {
        return NodeConfig.of("c", "eu", "eu-1", Path.of("d"))
                .with("insecure", "true")
                .with("trusted-proxies", blocks)
                .api()
                .rates()
                .trustedProxies();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    203.0.113.5 | 203.0.113.5
                    198.51.100.1, 203.0.113.5 | 203.0.113.5
                    198.51.100.1, 203.0.113.5, 10.9.9.9 | 203.0.113.5
                    198.51.100.1,203.0.113.5,192.0.2.7 , 10.9.9.9 | 203.0.113.5
                    203.0.113.5, 192.0.2.8 | 192.0.2.8
                    10.1.1.1, 10.2.2.2 | 10.1.1.1
                    203.0.113.5:4711 | 203.0.113.5
                    [2001:db8::1]:4711, fd00::2 | 2001:db8:0:0:0:0:0:1
                    2001:db8::1 | 2001:db8:0:0:0:0:0:1
                    ::ffff:203.0.113.5, ::ffff:10.0.0.2 | 203.0.113.5
                    2001:db8:1:2:3:4:5:6:4711 | 2001:db8:1:2:3:4:5:6
                    2001:db8::1:54321 | 2001:db8:0:0:0:0:0:1
                    2001:db8::a:b:c:d:4711 | 2001:db8:0:0:a:b:c:d
                    2001:db8:1::a:b:c:d:4711 | 2001:db8:1:0:a:b:c:d
                    2001:db8:1:2:::4711 | 2001:db8:1:2:0:0:0:0
                    2001:db8::1:4711 | 2001:db8:0:0:0:0:1:4711
                    2001:db8:1:2:3:4:5:4711 | 2001:db8:1:2:3:4:5:4711
                    64:ff9b::c000:221:4711 | 64:ff9b:0:0:0:0:c000:221
                    64:ff9b:1::c000:221:4711 | 64:ff9b:1:0:0:0:c000:221
                    64:ff9b::c000:221 | 64:ff9b:0:0:0:0:c000:221
                    64:ff9b:1::c000:221 | 64:ff9b:1:0:0:0:c000:221
                    ::ffff:203.0.113.5:4711 | 203.0.113.5
                    ::ffff:cb00:7105:4711 | 203.0.113.5
                    [::ffff:203.0.113.5] | 203.0.113.5
                    fe80::1%eth0 | fe80:0:0:0:0:0:0:1
                    fe80::1%12:54321 | fe80:0:0:0:0:0:0:1
                    [fe80::1%eth0]:4711 | fe80:0:0:0:0:0:0:1
                    for=203.0.113.5;proto=https | 203.0.113.5
                    For="[2001:db8::1]:4711" | 2001:db8:0:0:0:0:0:1
                    203.0.113.5, fd00::2:54321 | 203.0.113.5
                    203.0.113.5, 64:ff9b::10.0.0.2 | 64:ff9b:0:0:0:0:a00:2
                    203.0.113.5, unix: | 10.0.0.1
                    203.0.113.5, _hidden | 10.0.0.1
                    203.0.113.5 198.51.100.1 | 10.0.0.1
                    203.0.113.5, unknown, 10.2.2.2 | 10.2.2.2
                    203.0.113.5, | 10.0.0.1
                    203.0.113.5,,10.2.2.2 | 10.2.2.2
                    localhost | 10.0.0.1
                    "" | 10.0.0.1
                    , | 10.0.0.1
                    203.0.113.999 | 10.0.0.1
                    """)
    void clientIsTheLastUntrustedAddress(String header, String client) {
        assertThat(clientOf(List.of(header)).getHostAddress()).isEqualTo(client);
    }

    @Test
    void severalHeadersAreOneList() {
        assertThat(clientOf(List.of("198.51.100.1", "203.0.113.5, 10.1.1.1", "10.2.2.2")))
                .isEqualTo(AddressBlock.address("203.0.113.5"));
        assertThat(clientOf(List.of())).isEqualTo(PROXY);
    }

    @Test
    void numberOfHopsIsBounded() {
        String list = "203.0.113.5, " + String.join(", ", Collections.nCopies(1_000, "10.1.1.1"));

        assertThat(clientOf(List.of(list)).getHostAddress()).isEqualTo("10.1.1.1");
    }

    @Test
    void addressBlockMatchesByPrefix() {
        AddressBlock twelve = blocks("172.16.0.0/12").get(0);
        assertThat(twelve.contains(AddressBlock.address("172.31.255.255"))).isTrue();
        assertThat(twelve.contains(AddressBlock.address("172.32.0.0"))).isFalse();
        assertThat(twelve.contains(AddressBlock.address("172.15.255.255"))).isFalse();
        assertThat(twelve.contains(AddressBlock.address("::ac10:1"))).isFalse();
        assertThat(blocks("0.0.0.0/0").get(0).contains(AddressBlock.address("255.1.2.3")))
                .isTrue();
        assertThat(blocks("2001:db8::/33").get(0).contains(AddressBlock.address("2001:db8:8000::")))
                .isFalse();
        assertThat(blocks("::1", "10.0.0.0/8"))
                .extracting(Object::toString)
                .containsExactly("0:0:0:0:0:0:0:1", "10.0.0.0/8");
    }
}
