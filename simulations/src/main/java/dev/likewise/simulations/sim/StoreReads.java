package dev.likewise.simulations.sim;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoredRegister;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lets the production code of a feature read a simulated node's store. It has no cache and reports no changes. */
record StoreReads(NodeStore store, ShardPlacement placement) implements Reads {
    private static final Comparator<PresentElement> BY_ID =
            Comparator.comparing(PresentElement::element, Ids.UTF8_ORDER);

    @Override
    public PnVector counterEntries(Subject subject) {
        return storedEntries(subject);
    }

    @Override
    public PnVector publishedEntries(Subject subject) {
        return storedEntries(subject);
    }

    @Override
    public PnVector storedEntries(Subject subject) {
        return shardsOf(subject).map(shard -> shard.counterEntries(subject)).reduce(PnVector.EMPTY, PnVector::sum);
    }

    @Override
    public void watch(CountWatch watch) {
        throw new UnsupportedOperationException("the simulator has no live counts");
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        return keys.stream()
                .map(key -> store.shard(placement.shardOf(key)).register(key))
                .toList();
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        return registers(keys);
    }

    @Override
    public List<PresentElement> elementsAfter(Subject subject, String after, int max) {
        return shardsOf(subject)
                .flatMap(shard -> shard.presentElements(subject, after, max).stream())
                .sorted(BY_ID)
                .limit(max)
                .toList();
    }

    @Override
    public List<PresentElement> elementsBefore(Subject subject, String before, int max) {
        return shardsOf(subject)
                .flatMap(shard -> shard.presentElementsBefore(subject, before, max).stream())
                .sorted(BY_ID.reversed())
                .limit(max)
                .toList();
    }

    @Override
    public List<ElementRow> rowsOf(String element, Relation relation, Optional<ElementRow> after, int max) {
        return store.elementRows(element, relation, after, max);
    }

    private Stream<ShardReader> shardsOf(Subject subject) {
        return Arrays.stream(placement.shardsOf(subject)).mapToObj(store::shard);
    }
}
