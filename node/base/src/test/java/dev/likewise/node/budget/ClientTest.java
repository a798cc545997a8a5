package dev.likewise.node.budget;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.common.AddressBlock;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientTest {
    private static Client client(String address) {
        return Client.of(AddressBlock.address(address));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "::ffff:192.0.2.33",
                "::ffff:0:c000:221",
                "::192.0.2.33",
                "64:ff9b::192.0.2.33",
                "64:ff9b:1::c000:221",
                "64:ff9b:1:fffe:0:1:c000:221",
                "64:ff9b:1:344:c0:2:2100:0",
                "64:ff9b:1:3c0:0:221::",
                "64:ff9b:1:c000:2:2100::",
                "2002:c000:221::1",
                "2002:c000:221:ffff:1:2:3:4",
                "2001:0:4136:e378:8000:63bf:3fff:fdde",
                "2001:0:102:304:0:1:3fff:fdde"
            })
    void ipv6AddressThatStandsForAnIpv4ClientIsThatClient(String address) {
        assertThat(client(address)).isEqualTo(client("192.0.2.33")).hasToString("192.0.2.33");
        assertThat(client(address).network()).isEqualTo(client("192.0.2.7").network());
    }

    @ParameterizedTest
    @CsvSource({
        "2001:db8:1:2:0:5efe:c000:221, 2001:db8:1:2::/64",
        "2001:db8:1:2:0:ffff:c000:221, 2001:db8:1:2::/64",
        "2001:db8:1:2:64:ff9b:c000:221, 2001:db8:1:2::/64",
        "2001:db8::c000:221, 2001:db8::/64",
        "2001:1::3fff:fdde, 2001:1::/64",
        "2003:c000:221::1, 2003:c000:221::/64",
        "64:ff9b:2::c000:221, 64:ff9b:2::/64",
        "64:ff9b::1:c000:221, 64:ff9b::/64",
        "::1, ::/64"
    })
    void ownerOfAPrefixCannotPoseAsIpv4Clients(String address, String expected) throws UnknownHostException {
        Client client = client(address);

        assertThat(client).hasToString(expected);
        assertThat(Client.of(InetAddress.getByAddress(client.address())))
                .as("after forwarding to another node")
                .isEqualTo(client);
    }
}
