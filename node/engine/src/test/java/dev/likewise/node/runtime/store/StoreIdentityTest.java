package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.ShardPlacement;
import org.junit.jupiter.api.Test;

class StoreIdentityTest {
    @Test
    void clusterHasAName() {
        assertThatThrownBy(() -> new StoreIdentity("", new ShardPlacement(1, 1), StoreFiles.A))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
