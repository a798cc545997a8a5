package dev.likewise.node.cells.local;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Restricts counts and lists to this node's half of a cell that is splitting. Thread-safe. */
final class CellReads implements Reads {
    private final Reads all;
    private final Supplier<RegisterCounts> half;

    /**
     * @param half supplies {@code null} while the node holds only its own registers, in which case reads are not
     *     filtered
     */
    CellReads(Reads all, Supplier<RegisterCounts> half) {
        this.all = all;
        this.half = half;
    }

    @Override
    public PnVector counterEntries(Subject subject) {
        return counterEntries(subject, Reads::counterEntries, RegisterCounts::counterEntries);
    }

    @Override
    public PnVector publishedEntries(Subject subject) {
        return counterEntries(subject, Reads::publishedEntries, RegisterCounts::entriesInMemory);
    }

    @Override
    public PnVector storedEntries(Subject subject) {
        return counterEntries(subject, Reads::storedEntries, RegisterCounts::counterEntries);
    }

    private PnVector counterEntries(
            Subject subject,
            BiFunction<Reads, Subject, PnVector> plain,
            BiFunction<RegisterCounts, Subject, PnVector> counted) {
        RegisterCounts counts = half.get();
        if (counts != null && isPartitioned(subject)) {
            return counted.apply(counts, subject);
        }
        return counts == null || counts.range().hasPartOf(subject) ? plain.apply(all, subject) : PnVector.EMPTY;
    }

    /**
     * Returns whether a subject's elements are partitioned over all cells. Any other subject lies entirely in one cell.
     */
    private static boolean isPartitioned(Subject subject) {
        return subject.relation().placement() == Relation.Placement.BY_ELEMENT;
    }

    @Override
    public void prefetch(List<String> posts, Relation... relations) {
        all.prefetch(posts, relations);
    }

    @Override
    public void prefetchRegisters(List<String> posts, String user, Relation... relations) {
        all.prefetchRegisters(posts, user, relations);
    }

    @Override
    public Map<Subject, PnVector> storedEntriesUnder(Relation relation, String post) {
        return all.storedEntriesUnder(relation, post);
    }

    @Override
    public void derive(DerivedCounter counter) {
        all.derive(counter);
    }

    @Override
    public void watch(CountWatch watch) {
        all.watch(watch);
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        return all.registers(keys);
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        return all.registersInMemory(keys);
    }

    @Override
    public List<String> possibleElements(Subject subject, List<String> elements) {
        return all.possibleElements(subject, elements);
    }

    @Override
    public List<PresentElement> elementsAfter(Subject subject, String after, int max) {
        return elementPage(subject, after, max, from -> all.elementsAfter(subject, from, max));
    }

    @Override
    public List<PresentElement> elementsBefore(Subject subject, String before, int max) {
        return elementPage(subject, before, max, from -> all.elementsBefore(subject, from, max));
    }

    private List<PresentElement> elementPage(
            Subject subject, String from, int max, Function<String, List<PresentElement>> pages) {
        RegisterCounts counts = half.get();
        if (counts != null && !counts.range().hasPartOf(subject)) {
            return List.of();
        }
        return own(
                max,
                pages.apply(from),
                last -> pages.apply(last.element()),
                one -> new RegisterKey(subject, one.element()));
    }

    @Override
    public List<ElementRow> rowsOf(String element, Relation relation, Optional<ElementRow> after, int max) {
        return own(
                max,
                all.rowsOf(element, relation, after, max),
                last -> all.rowsOf(element, relation, Optional.of(last), max),
                ElementRow::key);
    }

    /**
     * Reads pages until it has {@code max} items of this half, because a shorter list would signal the end to the
     * caller.
     */
    private <T> List<T> own(int max, List<T> first, Function<T, List<T>> pageAfter, Function<T, RegisterKey> keyOf) {
        RegisterCounts counts = half.get();
        if (counts == null) {
            return first;
        }
        List<T> own = new ArrayList<>();
        List<T> page = first;
        while (true) {
            for (T item : page) {
                if (own.size() < max && counts.range().contains(keyOf.apply(item))) {
                    own.add(item);
                }
            }
            if (own.size() == max || page.size() < max) {
                return own;
            }
            page = pageAfter.apply(page.get(page.size() - 1));
        }
    }
}
