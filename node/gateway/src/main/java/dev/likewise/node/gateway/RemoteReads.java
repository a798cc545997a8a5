package dev.likewise.node.gateway;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.TapRequest;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.IdempotencyEntry;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.IdempotencyEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Implements {@link Reads} on a gateway. A count is the sum of the cells' parts, a register is read from the cell that
 * owns it, and a list is merged from the lists of the cells. The methods that block on the disk on a node block on the
 * cells here, so the requests of end users go through {@link ResumableReads} instead.
 */
final class RemoteReads implements Reads, IdempotencyRecords {
    private final Cells cells;
    private final PartialCounts parts;
    private final RemoteLists lists;
    private final CellSubscriptions subscriptions;
    private final FetchedValues.Missing missing = new FetchedValues.Missing();

    RemoteReads(Cells cells, PartialCounts parts, CellSubscriptions subscriptions) {
        this.cells = cells;
        this.parts = parts;
        this.lists = new RemoteLists(cells);
        this.subscriptions = subscriptions;
    }

    RemoteLists lists() {
        return lists;
    }

    FetchedValues.Missing missing() {
        return missing;
    }

    /** See {@link FetchedValues#FetchedValues}. */
    FetchedValues newValues(boolean cachesAll) {
        return new FetchedValues(this, cells, parts, cachesAll);
    }

    /** Runs a read on this thread, which waits for the cells. */
    <T> T blocking(Function<Reads, T> read) {
        FetchedValues values = newValues(true);
        while (true) {
            try {
                return read.apply(values);
            } catch (FetchedValues.Missing e) {
                values.resume(values.fetch());
            }
        }
    }

    @Override
    public PnVector counterEntries(Subject subject) {
        return blocking(values -> values.counterEntries(subject));
    }

    @Override
    public PnVector publishedEntries(Subject subject) {
        Total known = parts.inMemory(subject);
        return known == null ? null : known.counterEntries();
    }

    @Override
    public PnVector storedEntries(Subject subject) {
        return counterEntries(subject);
    }

    @Override
    public void prefetch(List<String> posts, Relation... relations) {
        if (parts.isEnabled()) {
            // The subsequent reads wait for these calls and handle their failures.
            FetchedValues values = newValues(true);
            values.prefetch(posts, relations);
            values.fetch(cells.map(), UserRange.NONE);
        }
    }

    /**
     * Caches what the response to a tap shows, except for the part of the count that the tap's own cell returns.
     *
     * @param own the range of that cell
     */
    CompletableFuture<Void> prefetchForTap(Subject subject, UserRange own) {
        FetchedValues values = newValues(true);
        values.prefetch(List.of(subject.id()), subject.relation(), Relation.HIDES_COUNT);
        return values.fetch(cells.map(), own);
    }

    @Override
    public void follow(Watched topic, String id, boolean subscribe) {
        subscriptions.follow(topic, id, subscribe);
    }

    @Override
    public void watch(CountWatch watch) {
        subscriptions.watch(watch);
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        return blocking(values -> values.registers(keys));
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        List<StoredRegister> found = new ArrayList<>();
        for (RegisterKey key : keys) {
            Total known = key.subject().relation().isFlag() ? parts.inMemory(key.subject()) : null;
            found.add(known == null ? null : stored(known.flag()));
        }
        return found;
    }

    /** The log position is a placeholder, because only a replica needs that of a tombstone. */
    static StoredRegister stored(LwwRegister register) {
        return StoredRegister.of(register, 1);
    }

    @Override
    public List<PresentElement> elementsAfter(Subject subject, String after, int max) {
        return CellResponses.await(lists.elementPage(subject, after, max, false));
    }

    @Override
    public List<PresentElement> elementsBefore(Subject subject, String before, int max) {
        return CellResponses.await(lists.elementPage(subject, before, max, true));
    }

    @Override
    public List<ElementRow> rowsOf(String element, Relation relation, Optional<ElementRow> after, int max) {
        return CellResponses.await(lists.rowsOf(element, relation, after, max));
    }

    @Override
    public Optional<IdempotencyRecord> find(String user, IdempotencyKey key) {
        return find(user, key, true);
    }

    @Override
    public Optional<IdempotencyRecord> find(TapRequest tap) {
        return find(tap.user(), tap.idempotencyKey().orElseThrow(), tap.dependsOnKey());
    }

    private Optional<IdempotencyRecord> find(String user, IdempotencyKey key, boolean dependsOnKey) {
        Call call = Call.newBuilder()
                .setIdempotencyRecord(IdempotencyEntry.newBuilder()
                        .setUser(user)
                        .setKeyHigh(key.high())
                        .setKeyLow(key.low()))
                .build();
        CallReply reply = CellResponses.await(cells.withMap(
                        map -> cells.callCell(map.cellOf(UserRange.positionOf(user)), user, call, dependsOnKey)))
                .reply();
        return reply.hasIdempotencyRecord()
                ? Optional.of(IdempotencyEntries.idempotencyRecord(reply.getIdempotencyRecord()))
                : Optional.empty();
    }
}
