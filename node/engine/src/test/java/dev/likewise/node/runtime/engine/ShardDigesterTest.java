package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.NodeView.ShardDigest;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardDigesterTest {
    @Test
    void digestCoversRegistersInKeyOrder() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            EngineFixture.responded(List.of(node.like("p1", "b"), node.like("p1", "a")));
            RegisterKey a = RegisterKey.like("p1", "a");
            RegisterKey b = RegisterKey.like("p1", "b");
            ShardDigest digest = node.engine.digests().get(node.placement.shardOf(a));

            MessageDigest expected = MessageDigest.getInstance("SHA-256");
            for (RegisterKey key : List.of(a, b)) {
                LwwRegister register =
                        node.engine.reads().registers(List.of(key)).get(0).register();
                expected.update(Canonical.REGISTER_KEY.encode(key));
                expected.update(Canonical.REGISTER.encode(register));
            }
            assertThat(digest.registersDigest()).isEqualTo(HexFormat.of().formatHex(expected.digest()));
            assertThat(digest.registers()).isEqualTo(2);
            assertThat(digest.vector().seq(EngineFixture.SELF)).isPositive();
        }
    }

    @Test
    void digestIsCachedUntilTheShardChanges() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            EngineFixture.responded(List.of(node.like("p1", "a")));
            List<ShardDigest> first = node.engine.digests();
            List<ShardDigest> second = node.engine.digests();
            int shard = node.placement.shardOf(RegisterKey.like("p1", "a"));
            assertThat(second.get(shard)).isSameAs(first.get(shard));

            EngineFixture.responded(List.of(node.like("p1", "b")));
            ShardDigest third = node.engine.digests().get(shard);
            assertThat(third.registers()).isNotEqualTo(first.get(shard).registers());
            assertThat(third.counterEntriesDigest())
                    .isNotEqualTo(first.get(shard).counterEntriesDigest());
        }
    }
}
