package dev.likewise.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GatewayConfigTest {

    private final GatewayConfig config = GatewayConfig.of("us");

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "data", "gossip", "chaos", "acks", "comment-edit-time", "rate-views"})
    void nodeOnlySettingIsRejected(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GatewayConfig.parse(Map.of("region", List.of("us"), name, List.of("1")), Map.of()))
                .withMessageStartingWith("setting '" + name + "' in --" + name + " is not known");
        assertThat(config.effective()).doesNotContainKey(name);
    }

    @Test
    void nonLoopbackAddressesRequireAuthentication() {
        GatewayConfig withTokens = config.with("admin-credentials-file", "t");

        assertThat(withTokens.with("admin", "0.0.0.0:7080").api().ports().insecure())
                .isFalse();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config.with("admin", "0.0.0.0:7080"))
                .withMessageStartingWith("admin: ");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> withTokens.with("http", "0.0.0.0:8080"))
                .withMessageStartingWith("http: ");
    }

    @Test
    void visitorsRequireAKeyFile() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config.with("auth", "visitor"))
                .withMessageStartingWith("auth: visitor (expected: with visitor-key-file");
    }
}
