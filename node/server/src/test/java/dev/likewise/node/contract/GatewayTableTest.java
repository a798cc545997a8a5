package dev.likewise.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.node.Gateway;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.FeatureHost;
import dev.likewise.node.testing.RunningNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client must not notice whether it talks to a node or to a gateway. */
class GatewayTableTest {
    @Test
    void gatewayHasThePublicRoutesOfANode() throws Exception {
        GatewayConfig config = GatewayConfig.of("us")
                .with("http", "127.0.0.1:0")
                .with("admin", "127.0.0.1:0")
                .with("drain-notice", "0ms")
                .with("cell-url", "a=http://127.0.0.1:1");
        try (RunningNode node = new RunningNode();
                Gateway gateway = Gateway.start(config)) {
            assertThat(table(gateway.http())).containsExactlyInAnyOrderElementsOf(table(node.http));
        }
    }

    private static List<String> table(FeatureHost http) {
        return http.routes(Feature::routes)
                .map(spec -> spec.method() + " " + spec.template() + " " + spec.body() + " " + spec.media() + " "
                        + spec.route().alternatives())
                .toList();
    }
}
