package dev.likewise.node.service;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoredRegister;
import java.util.List;
import java.util.Optional;

/** A view of {@link Reads} for event loops, which throws {@link NotInMemory} instead of blocking. Thread-safe. */
final class MemoryOnlyReads implements Reads {
    /** Abandons a read. It has no stack trace, so all threads can share one instance. */
    static final class NotInMemory extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private NotInMemory() {
            super(null, null, false, false);
        }
    }

    private final Reads reads;
    private final NotInMemory notInMemory = new NotInMemory();

    MemoryOnlyReads(Reads reads) {
        this.reads = reads;
    }

    @Override
    public PnVector counterEntries(Subject subject) {
        PnVector entries = publishedEntries(subject);
        if (entries == null) {
            throw notInMemory;
        }
        return entries;
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        List<StoredRegister> found = registersInMemory(keys);
        if (found.contains(null)) {
            throw notInMemory;
        }
        return found;
    }

    @Override
    public PnVector storedEntries(Subject subject) {
        throw notInMemory;
    }

    @Override
    public List<PresentElement> elementsAfter(Subject subject, String after, int max) {
        throw notInMemory;
    }

    @Override
    public List<PresentElement> elementsBefore(Subject subject, String before, int max) {
        throw notInMemory;
    }

    @Override
    public List<ElementRow> rowsOf(String element, Relation relation, Optional<ElementRow> after, int max) {
        throw notInMemory;
    }

    @Override
    public PnVector publishedEntries(Subject subject) {
        return reads.publishedEntries(subject);
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        return reads.registersInMemory(keys);
    }

    @Override
    public void follow(Watched topic, String id, boolean subscribe) {
        reads.follow(topic, id, subscribe);
    }

    @Override
    public void watch(CountWatch watch) {
        reads.watch(watch);
    }
}
