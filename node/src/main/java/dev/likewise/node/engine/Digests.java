package dev.likewise.node.engine;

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
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Computes the digests of shards on the caller's thread, and keeps them while the applied vector is unchanged:
 * registers and columns change only with a log, or when a retired replica's column is derived. Safe for all threads.
 *
 * <p>The store reads registers and columns at different moments. If the applied vector is the same before and after
 * both reads, they fit together and the digest is kept. After three tries in a busy shard, the digest has the vector
 * from before the reads.
 */
final class Digests {
    private static final int TRIES = 3;

    /** A digest and the derived replicas at its time. */
    private record Kept(Set<ReplicaId> derived, ShardDigest digest) {
        boolean fits(ShardState state) {
            return digest.vector().equals(state.applied()) && derived.equals(state.derived());
        }
    }

    private final AtomicReferenceArray<Kept> kept;

    Digests(int shards) {
        kept = new AtomicReferenceArray<>(shards);
    }

    /** The digests of all shards, by number; blocks for reading all of a store. */
    List<ShardDigest> of(NodeStore store) {
        List<ShardDigest> all = new ArrayList<>(kept.length());
        for (int shard = 0; shard < kept.length(); shard++) {
            all.add(of(shard, store.shard(shard)));
        }
        return all;
    }

    private ShardDigest of(int shard, ShardReader store) {
        ShardState state = store.state();
        Kept last = kept.get(shard);
        if (last != null && last.fits(state)) {
            return last.digest();
        }
        for (int i = 1; ; i++) {
            Kept read = new Kept(state.derived(), read(shard, state.applied(), store));
            ShardState after = store.state();
            if (read.fits(after)) {
                kept.set(shard, read);
                return read.digest();
            }
            if (i == TRIES) {
                return read.digest();
            }
            state = after;
        }
    }

    private static ShardDigest read(int shard, VersionVector applied, ShardReader store) {
        MessageDigest registers = sha256();
        long[] count = new long[1];
        store.forEachRegister((key, stored) -> {
            if (counts(stored)) {
                registers.update(Canonical.EDGE_KEY.encode(key));
                registers.update(Canonical.EDGE.encode(stored.register()));
                count[0]++;
            }
        });
        MessageDigest columns = sha256();
        store.forEachColumns((subject, vector) -> {
            // Nodes purge the columns of forgotten subjects at different times.
            PnVector counting = vector.counting();
            if (!counting.isEmpty()) {
                columns.update(Canonical.EDGE_KEY.encode(new RegisterKey(subject, "")));
                columns.update(Canonical.PN_VECTOR.encode(counting));
            }
        });
        return new ShardDigest(shard, applied, hex(registers), hex(columns), count[0]);
    }

    /** Leaves out tombstones without credits, because nodes purge them at different times. */
    private static boolean counts(StoredRegister stored) {
        return stored.register().present() || !stored.register().credits().isEmpty();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    private static String hex(MessageDigest digest) {
        return HexFormat.of().formatHex(digest.digest());
    }
}
