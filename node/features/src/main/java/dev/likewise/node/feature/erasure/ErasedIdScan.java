package dev.likewise.node.feature.erasure;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.node.runtime.engine.EngineStore;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.work.UnreadableRows;
import dev.likewise.replication.proto.IdempotencyPageFrame;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.UnreadableRow;
import dev.likewise.replication.store.UnreadableRowException;
import dev.likewise.replication.wire.DeltaReader;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Scans a store for the ids that match some erasure proofs. Because the node no longer has these ids, it hashes every
 * id in the store. An instance serves one scan on one thread; all methods block on disk reads.
 *
 * <p>The purge queue is not scanned, and a row of the element index counts only if it has outlived its register.
 */
final class ErasedIdScan {
    private static final int LOG_CHUNK_BYTES = 256 << 10;
    private static final int PAGE = 1_000;

    /** The matches for one id. */
    static final class Matches {
        long rows;
        long likes;

        /** Whether one of the rows is an open erasure request. */
        boolean requestOpen;
    }

    /** Identifies the counter entries of a subject in one shard. */
    record CounterEntries(int shard, Subject subject) {}

    private final EngineStore store;
    private final ShardPlacement placement;
    private final Set<String> proofs;
    private final Map<String, Matches> found = new HashMap<>();
    private final UnreadableRows unreadable;
    private long unsearchable;

    ErasedIdScan(RocksNodeStore store, Set<String> proofs, UnreadableRows unreadable) {
        this.unreadable = unreadable;
        this.store = store;
        this.placement = store.identity().placement();
        this.proofs = proofs;
    }

    /** Returns the counter entries that belong to one of the ids and all have a net value of zero. */
    List<CounterEntries> zeroEntries() {
        List<CounterEntries> zero = new ArrayList<>();
        for (int number = 0; number < store.shards(); number++) {
            int shard = number;
            store.shard(shard).skipping(row -> {}).forEachCounter((subject, entries) -> {
                if (entries.withNonZeroNet().isEmpty()) {
                    match(Erasure.namedBy(subject), matches -> zero.add(new CounterEntries(shard, subject)));
                }
            });
        }
        return zero;
    }

    /**
     * Scans all rows and returns the matches by proof.
     *
     * @throws IllegalStateException while a snapshot is being received, because its chunks may contain any id
     */
    Map<String, Matches> scanAll() {
        for (int number = 0; number < store.shards(); number++) {
            ShardReader shard = store.shard(number).skipping(this::onUnreadable);
            if (shard.staged().isPresent()) {
                throw new IllegalStateException("this node is receiving a snapshot; try again when it has caught up");
            }
            shard.forEachRegister((key, stored) -> register(key, stored.register()));
            shard.forEachCounter((subject, entries) -> row(Erasure.namedBy(subject)));
            // Scan the logs after the registers, because settling a tombstone moves its id into the log.
            shard.state().applied().asMap().keySet().forEach(origin -> scanLog(shard, origin));
        }
        scanElementIndex();
        scanIdempotencyRecords();
        return found;
    }

    /** Returns the number of unreadable rows that {@link #scanAll} encountered and that could contain any id. */
    long unsearchable() {
        return unsearchable;
    }

    private void onUnreadable(UnreadableRow row) {
        row.subject()
                .ifPresent(subject -> row(row.key().map(Erasure::namedBy).orElseGet(() -> Erasure.namedBy(subject))));
        if (row.subject().map(subject -> subject.relation().holdsComments()).orElse(true)) {
            unsearchable++;
        }
    }

    private void register(RegisterKey key, LwwRegister register) {
        Relation relation = key.subject().relation();
        match(Erasure.namedBy(key, register), matches -> {
            matches.rows++;
            matches.likes += relation.isLike() ? register.weight() : 0;
            matches.requestOpen |= relation == Relation.ERASURE && register.present();
        });
    }

    /** Overwriting an unreadable register leaves its rows behind, until an audit repairs them. */
    private void scanElementIndex() {
        List<ElementRow> page = store.elementRows(Optional.empty(), PAGE);
        while (!page.isEmpty()) {
            for (ElementRow row : page) {
                List<Erasure> named = Erasure.namedBy(row.key());
                if (row.isDerived()) {
                    named.addAll(Erasure.namedBy(new RegisterKey(row.subject(), row.element())));
                }
                match(named, matches -> matches.rows += isStray(row) ? 1 : 0);
            }
            page = store.elementRows(Optional.of(page.get(page.size() - 1)), PAGE);
        }
    }

    private boolean isStray(ElementRow row) {
        try {
            return !row.matches(store.shard(placement.shardOf(row.key())).register(row.key()));
        } catch (UnreadableRowException reported) {
            return true;
        }
    }

    private void scanLog(ShardReader shard, ReplicaId origin) {
        long end = shard.state().applied().seq(origin);
        long after = 0;
        while (after < end) {
            // The log may be trimmed during the scan.
            long first = shard.logExtent(origin).firstSeq();
            after = first == 0 ? end : Math.max(after, first - 1);
            for (StoredDelta delta : shard.deltas(origin, after, LOG_CHUNK_BYTES)) {
                try {
                    delta(DeltaReader.read(delta));
                } catch (IllegalArgumentException e) {
                    unreadable.addDelta(delta);
                    unsearchable++;
                }
                after = delta.seq();
            }
        }
    }

    private void delta(DecodedDelta delta) {
        delta.registers().forEach(tap -> row(Erasure.namedBy(tap.key(), tap.register())));
        delta.counterEntries().keySet().forEach(subject -> row(Erasure.namedBy(subject)));
        delta.idempotencyRecords().forEach(stored -> matchUser(stored.user()));
    }

    /** Scans the idempotency records. */
    private void scanIdempotencyRecords() {
        ByteString from = ByteString.EMPTY;
        do {
            IdempotencyPageFrame.Builder page = store.idempotencyRecords(from, PAGE);
            page.getIdempotencyRecordsList().forEach(stored -> matchUser(stored.getUser()));
            from = page.getNext();
        } while (!from.isEmpty());
    }

    private void matchUser(String id) {
        row(List.of(new Erasure(Erasure.Kind.USER, id)));
    }

    private void row(List<Erasure> named) {
        match(named, matches -> matches.rows++);
    }

    private void match(List<Erasure> named, Consumer<Matches> hit) {
        for (Erasure erasure : named) {
            String proof = erasure.proof();
            if (proofs.contains(proof)) {
                hit.accept(found.computeIfAbsent(proof, first -> new Matches()));
            }
        }
    }
}
