package dev.likewise.node.testing;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Writes;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoredRegister;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * One of two cells over a {@link FakeNode}. It accepts and exposes only the registers of its own users, so a gateway
 * that queries the wrong cell, or omits one, returns a wrong result.
 */
public final class FakeNodeRange implements Writes, Reads {
    private final FakeNode node;
    private final UserRange range;

    FakeNodeRange(FakeNode node, UserRange range) {
        this.node = node;
        this.range = range;
    }

    @Override
    public SubmitResult submit(PendingWrite tap) {
        return range.contains(tap.key()) ? node.submit(tap, range) : SubmitResult.MISDIRECTED;
    }

    @Override
    public UserRange range() {
        return range;
    }

    @Override
    public boolean isBusy() {
        return node.isBusy();
    }

    @Override
    public boolean isAgeKnown(TapRequest.Age age) {
        return node.isAgeKnown(age);
    }

    @Override
    public Optional<String> rejection() {
        return node.rejection();
    }

    @Override
    public PnVector counterEntries(Subject subject) {
        return node.counterEntries(subject, range);
    }

    @Override
    public PnVector publishedEntries(Subject subject) {
        return node.publishedEntries(subject, range);
    }

    @Override
    public PnVector storedEntries(Subject subject) {
        return counterEntries(subject);
    }

    @Override
    public void watch(CountWatch watch) {
        node.watch(watch, range);
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        return own(keys, node.registers(keys));
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        return own(keys, node.registersInMemory(keys));
    }

    private List<StoredRegister> own(List<RegisterKey> keys, List<StoredRegister> found) {
        return IntStream.range(0, keys.size())
                .mapToObj(i -> range.contains(keys.get(i)) ? found.get(i) : StoredRegister.of(LwwRegister.NEVER, 1))
                .toList();
    }

    @Override
    public List<PresentElement> elementsAfter(Subject subject, String after, int max) {
        return own(subject, node.elementsAfter(subject, after, Integer.MAX_VALUE), max);
    }

    @Override
    public List<PresentElement> elementsBefore(Subject subject, String before, int max) {
        return own(subject, node.elementsBefore(subject, before, Integer.MAX_VALUE), max);
    }

    private List<PresentElement> own(Subject subject, List<PresentElement> all, int max) {
        return all.stream()
                .filter(one -> range.contains(new RegisterKey(subject, one.element())))
                .limit(max)
                .toList();
    }

    @Override
    public List<ElementRow> rowsOf(String element, Relation relation, Optional<ElementRow> after, int max) {
        return node.rowsOf(element, relation, after, Integer.MAX_VALUE).stream()
                .filter(row -> range.contains(new RegisterKey(row.subject(), element)))
                .limit(max)
                .toList();
    }
}
