package dev.likewise.node.gateway;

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
    private final Cells cells;

    RemoteLists(Cells cells) {
        this.cells = cells;
    }

    /** See {@link Reads#elementsAfter} and {@link Reads#elementsBefore}. */
    CompletableFuture<List<PresentElement>> elementPage(Subject subject, String from, int max, boolean backwards) {
        Call call = Call.newBuilder()
                .setElements(ElementsCall.newBuilder()
                        .setSubject(CellFrames.name(subject))
                        .setAfter(from)
                        .setMax(max)
                        .setBackwards(backwards))
                .build();
        return merged(
                cell -> cell.range().hasPartOf(subject),
                subject.relation().isOfUser() ? subject.id() : null,
                call,
                RemoteLists::elementsIn,
                Comparator.comparing(PresentElement::element, backwards ? Ids.UTF8_ORDER.reversed() : Ids.UTF8_ORDER),
                max);
    }

    /** See {@link Reads#elementsAmong}. */
    CompletableFuture<List<PresentElement>> elementsAmong(Subject subject, List<String> elements) {
        List<RegisterKey> keys = elements.stream()
                .map(element -> new RegisterKey(subject, element))
                .toList();
        return cells.withMap(map -> RemoteRegisters.inCell(
                        cells, map.cellOf(UserRange.positionOf(keys.get(0))), subject.id(), keys))
                .thenApply(found -> keys.stream()
                        .filter(key -> found.get(key).present())
                        .map(key -> new PresentElement(key.element(), found.get(key)))
                        .toList());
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
        long position =
                relation.placement() == Placement.BY_ELEMENT ? UserRange.positionOf(element) : UserRange.ANYWHERE;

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
