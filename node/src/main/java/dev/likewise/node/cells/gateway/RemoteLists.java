package dev.likewise.node.cells.gateway;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.Placement;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Reads;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.ElementsCall;
import dev.likewise.replication.proto.RowsCall;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.wire.CellFrames;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads pages of lists on a gateway, by merging the lists of the cells. Thread-safe, and never blocks. */
final class RemoteLists {
    /**
     * The first page of a list is cached like a count if it has this size, which is that of the sample shown with a
     * count.
     */
    private static final int SAMPLE_ROWS = 3;

    private static final int SAMPLES_MAX = 10_000;

    private final Cells cells;
    private final boolean cachesSamples;
    private final AsyncCache<Subject, List<PresentElement>> samples;

    RemoteLists(Cells cells, long freshMillis) {
        this.cells = cells;
        this.cachesSamples = freshMillis > 0;
        this.samples = Caffeine.newBuilder()
                .maximumSize(SAMPLES_MAX)
                .expireAfterWrite(Duration.ofMillis(freshMillis))
                .buildAsync();
    }

    /** See {@link Reads#elementsAfter}. */
    CompletableFuture<List<PresentElement>> elementsAfter(Subject subject, String after, int max) {
        if (!after.isEmpty() || max != SAMPLE_ROWS || !cachesSamples) {
            return elementPage(subject, after, max, false);
        }
        // Caffeine logs every failed future, so map a failure to null, and retry below.
        return samples.get(
                        subject,
                        (first, unused) ->
                                elementPage(subject, after, max, false).exceptionally(failure -> null))
                .thenCompose(sample ->
                        sample == null ? sampleOfReachableCells(subject) : CompletableFuture.completedFuture(sample));
    }

    /** A count is still shown while a cell is unreachable if its last part is known, so the sample must not fail. */
    private CompletableFuture<List<PresentElement>> sampleOfReachableCells(Subject subject) {
        return elementPage(subject, "", SAMPLE_ROWS, false, cell -> cells.nearest(cell) != null);
    }

    /** Invalidates the sample of a subject, if a write to this register may have changed it. */
    void invalidateSample(RegisterKey key) {
        CompletableFuture<List<PresentElement>> cached = samples.getIfPresent(key.subject());
        List<PresentElement> sample = cached == null ? null : cached.getNow(null);
        if (cached != null
                && (sample == null
                        || sample.size() < SAMPLE_ROWS
                        || Ids.UTF8_ORDER.compare(
                                        key.element(),
                                        sample.get(SAMPLE_ROWS - 1).element())
                                <= 0)) {
            samples.asMap().remove(key.subject(), cached);
        }
    }

    /** See {@link Reads#elementsBefore}. */
    CompletableFuture<List<PresentElement>> elementsBefore(Subject subject, String before, int max) {
        return elementPage(subject, before, max, true);
    }

    private CompletableFuture<List<PresentElement>> elementPage(
            Subject subject, String from, int max, boolean backwards) {
        return elementPage(subject, from, max, backwards, cell -> true);
    }

    private CompletableFuture<List<PresentElement>> elementPage(
            Subject subject, String from, int max, boolean backwards, Predicate<Cell> selected) {
        Call call = Call.newBuilder()
                .setElements(ElementsCall.newBuilder()
                        .setSubject(CellFrames.name(subject))
                        .setAfter(from)
                        .setMax(max)
                        .setBackwards(backwards))
                .build();
        return merged(
                cell -> cell.range().hasPartOf(subject) && selected.test(cell),
                subject.relation().placement() == Placement.BY_SUBJECT ? subject.id() : null,
                call,
                RemoteLists::elementsIn,
                Comparator.comparing(PresentElement::element, backwards ? Ids.UTF8_ORDER.reversed() : Ids.UTF8_ORDER),
                max);
    }

    /** See {@link Reads#elementsAmong}. */
    CompletableFuture<List<PresentElement>> elementsAmong(Subject subject, List<String> elements) {
        Call call = Call.newBuilder()
                .setElements(ElementsCall.newBuilder()
                        .setSubject(CellFrames.name(subject))
                        .addAllAmong(elements))
                .build();
        return merged(
                cell -> cell.range().hasPartOf(subject),
                subject.id(),
                call,
                RemoteLists::elementsIn,
                Comparator.comparing(PresentElement::element),
                elements.size());
    }

    private static Stream<PresentElement> elementsIn(CallReply reply) {
        return IntStream.range(0, reply.getElementsCount())
                .mapToObj(i -> new PresentElement(reply.getElements(i), CellFrames.register(reply.getRegisters(i))));
    }

    /** See {@link Reads#rowsOf}. */
    CompletableFuture<List<ElementRow>> rowsOf(String element, Relation relation, Optional<ElementRow> after, int max) {
        RowsCall.Builder rows = RowsCall.newBuilder()
                .setElement(element)
                .setRelation(relation.id())
                .setRelationName(relation.name())
                .setMax(max);
        after.map(CellFrames::row).ifPresent(rows::setAfter);
        long position = UserRange.positionOf(new RegisterKey(new Subject(relation, element), element));

        return merged(
                cell -> cell.range().contains(position),
                element,
                Call.newBuilder().setRows(rows).build(),
                reply -> reply.getRowsList().stream().map(row -> CellFrames.row(element, row)),
                ElementRow::compareTo,
                max);
    }

    /** Merges the lists of the selected cells, and returns the first {@code max} rows. */
    private <T> CompletableFuture<List<T>> merged(
            Predicate<Cell> selected,
            String user,
            Call call,
            Function<CallReply, Stream<T>> rows,
            Comparator<T> order,
            int max) {
        return cells.withMap(map -> CellResponses.all(map.cells().stream()
                        .filter(selected)
                        .map(cell -> cells.callCell(cell, user, call))
                        .toList()))
                .thenApply(replies -> replies.stream()
                        .flatMap(replied -> rows.apply(replied.reply()))
                        .sorted(order)
                        .limit(max)
                        .toList());
    }
}
