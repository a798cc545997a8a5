package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.NodeView.ShardDigest;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.Chain;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Computes the digests of shards on the caller's thread. A digest is cached until the shard's applied vector or its set
 * of derived replicas changes, because registers and counter entries cannot change otherwise. Thread-safe.
 *
 * <p>Registers and counter entries are read in two separate scans. They are consistent with each other if the state of
 * the shard is the same before and after, and only then is the digest cached. If a busy shard changes during three
 * attempts, the last digest is returned with the vector from before its scans.
 */
final class ShardDigester {
    private static final int ATTEMPTS = 3;

    /** A digest, and the replicas whose counter entries had been derived when it was computed. */
    private record CachedDigest(Set<ReplicaId> derived, ShardDigest digest) {
        boolean matches(ShardState state) {
            return digest.vector().equals(state.applied()) && derived.equals(state.derived());
        }
    }

    private final AtomicReferenceArray<CachedDigest> cache;

    ShardDigester(int shards) {
        cache = new AtomicReferenceArray<>(shards);
    }

    /** Returns the digests of all shards, indexed by shard. Blocks, and may read the whole store. */
    List<ShardDigest> of(NodeStore store) {
        List<ShardDigest> all = new ArrayList<>(cache.length());
        for (int shard = 0; shard < cache.length(); shard++) {
            all.add(of(shard, store.shard(shard)));
        }
        return all;
    }

    private ShardDigest of(int shard, ShardReader store) {
        ShardState state = store.state();
        CachedDigest last = cache.get(shard);
        if (last != null && last.matches(state)) {
            return last.digest();
        }
        for (int i = 1; ; i++) {
            CachedDigest read = new CachedDigest(state.derived(), read(shard, state.applied(), store));
            ShardState after = store.state();
            if (read.matches(after)) {
                cache.set(shard, read);
                return read.digest();
            }
            if (i == ATTEMPTS) {
                return read.digest();
            }
            state = after;
        }
    }

    private static ShardDigest read(int shard, VersionVector applied, ShardReader store) {
        MessageDigest registers = Chain.sha256();
        long[] count = new long[1];
        store.forEachRegister((key, stored) -> {
            if (isIncluded(stored)) {
                registers.update(Canonical.REGISTER_KEY.encode(key));
                registers.update(Canonical.REGISTER.encode(stored.register()));
                count[0]++;
            }
        });
        MessageDigest entries = Chain.sha256();
        store.forEachCounter((subject, vector) -> {
            // Ignore entries that add up to zero, because nodes purge those of erased subjects at different times.
            PnVector nonZero = vector.withNonZeroNet();
            if (!nonZero.isEmpty()) {
                entries.update(Canonical.REGISTER_KEY.encode(new RegisterKey(subject, "")));
                entries.update(Canonical.PN_VECTOR.encode(nonZero));
            }
        });
        return new ShardDigest(shard, applied, hex(registers), hex(entries), count[0]);
    }

    /** Excludes tombstones without credits, because nodes purge them at different times. */
    private static boolean isIncluded(StoredRegister stored) {
        return stored.register().present() || !stored.register().credits().isEmpty();
    }

    private static String hex(MessageDigest digest) {
        return HexFormat.of().formatHex(digest.digest());
    }
}
