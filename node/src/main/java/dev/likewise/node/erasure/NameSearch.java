package dev.likewise.node.erasure;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.engine.EngineStore;
import dev.likewise.node.work.UnreadableRows;
import dev.likewise.replication.proto.ReceiptsPage;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.store.UnreadableRow;
import dev.likewise.replication.wire.RecordReader;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Searches a store for the names behind some receipts. The node no longer knows these names, so it hashes each name in
 * the store. For one thread and one search; all methods block for the disk.
 *
 * <p>Users' lists and the purge queue are derived from the registers, so the search leaves them out.
 */
final class NameSearch {
    private static final int LOG_PIECE_BYTES = 256 << 10;
    private static final int ANSWERS_PAGE = 1_000;

    /** What the search has found of one name. */
    static final class Found {
        long rows;
        long likes;

        /** Whether one of the rows is an open order. */
        boolean ordered;
    }

    /** The columns of a subject in one shard. */
    record Columns(int shard, Subject subject) {}

    private final EngineStore store;
    private final Set<String> receipts;
    private final Map<String, Found> found = new HashMap<>();
    private final UnreadableRows unreadable;
    private long unsearchable;

    NameSearch(EngineStore store, Set<String> receipts, UnreadableRows unreadable) {
        this.unreadable = unreadable;
        this.store = store;
        this.receipts = receipts;
    }

    /** The columns that hold one of the names, and count nothing. */
    List<Columns> idleColumns() {
        List<Columns> idle = new ArrayList<>();
        for (int number = 0; number < store.shards(); number++) {
            int shard = number;
            store.shard(shard).skipping(row -> {}).forEachColumns((subject, columns) -> {
                if (columns.counting().isEmpty()) {
                    match(Erasure.namedBy(subject), traces -> idle.add(new Columns(shard, subject)));
                }
            });
        }
        return idle;
    }

    /**
     * Searches all rows, and returns what it has found, by receipt.
     *
     * @throws IllegalStateException while a snapshot arrives, because its chunks may hold any name
     */
    Map<String, Found> everywhere() {
        for (int number = 0; number < store.shards(); number++) {
            ShardReader shard = store.shard(number).skipping(this::skipped);
            if (shard.staged().isPresent()) {
                throw new IllegalStateException("this node fetches a snapshot: try again when it has caught up");
            }
            shard.forEachRegister((key, stored) -> register(key, stored.register()));
            shard.forEachColumns((subject, columns) -> row(Erasure.namedBy(subject)));
            // After the registers: settling moves a name from there into the log.
            shard.state().applied().asMap().keySet().forEach(origin -> log(shard, origin));
        }
        storedAnswers();
        return found;
    }

    /** The unreadable rows that {@link #everywhere} has met, and that may hold any name. */
    long unsearchable() {
        return unsearchable;
    }

    private void skipped(UnreadableRow row) {
        row.subject()
                .ifPresent(subject -> row(row.key().map(Erasure::namedBy).orElseGet(() -> Erasure.namedBy(subject))));
        if (row.subject()
                .map(subject -> Relation.holdsComments(subject.relation()))
                .orElse(true)) {
            unsearchable++;
        }
    }

    private void register(RegisterKey key, Register register) {
        int relation = key.subject().relation();
        match(Erasure.namedBy(key, register), traces -> {
            traces.rows++;
            traces.likes += relation == Relation.LIKE ? register.weight() : 0;
            traces.ordered |= relation == Relation.ERASURE && register.present();
        });
    }

    private void log(ShardReader shard, ReplicaId origin) {
        long end = shard.state().applied().seq(origin);
        long after = 0;
        while (after < end) {
            // The log may be trimmed during the search.
            long first = shard.logExtent(origin).firstSeq();
            after = first == 0 ? end : Math.max(after, first - 1);
            for (StoredRecord record : shard.records(origin, after, LOG_PIECE_BYTES)) {
                try {
                    record(RecordReader.read(record));
                } catch (IllegalArgumentException e) {
                    unreadable.addLogRecord(record);
                    unsearchable++;
                }
                after = record.seq();
            }
        }
    }

    private void record(DecodedRecord record) {
        record.taps().forEach(tap -> row(Erasure.namedBy(tap.key(), tap.register())));
        record.columns().keySet().forEach(subject -> row(Erasure.namedBy(subject)));
        record.receipts().forEach(answer -> user(answer.user()));
    }

    /** The answers to taps with an idempotency key. */
    private void storedAnswers() {
        ByteString from = ByteString.EMPTY;
        do {
            ReceiptsPage.Builder page = store.receipts(from, ANSWERS_PAGE);
            page.getReceiptsList().forEach(answer -> user(answer.getUser()));
            from = page.getNext();
        } while (!from.isEmpty());
    }

    private void user(String id) {
        row(List.of(new Erasure(Erasure.Kind.USER, id)));
    }

    private void row(List<Erasure> named) {
        match(named, traces -> traces.rows++);
    }

    private void match(List<Erasure> named, Consumer<Found> hit) {
        for (Erasure erasure : named) {
            String receipt = erasure.receipt();
            if (receipts.contains(receipt)) {
                hit.accept(found.computeIfAbsent(receipt, first -> new Found()));
            }
        }
    }
}
