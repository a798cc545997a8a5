package dev.likewise.node.gateway;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.LookCall;
import dev.likewise.replication.proto.SubjectPart;
import dev.likewise.replication.wire.CellFrames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * The cells' parts of counts and flags, as a gateway keeps them. Safe for all threads; never blocks.
 *
 * <p>A part is fresh for the setting {@code count-cache}, or for as long as its cell pushes it. All readers that miss a
 * part share one call. A part belongs to a range, not to a cell, so a new map never finds a part of the old one.
 */
final class Parts {
    /** A part takes about 400 bytes. So all parts take at most a quarter of the heap; the least used ones go first. */
    private static final long PARTS_MAX = Runtime.getRuntime().maxMemory() / 1_600;

    /**
     * What one range of users adds to a subject.
     *
     * @param flag the subject's register, if the subject is a flag
     * @param number see {@code SubjectPart}; numbers of different links cannot be compared
     * @param isPushed whether each change is pushed for as long as the link is up
     */
    record Part(PnVector columns, Register flag, CellLink link, long number, long atNanos, BooleanSupplier isPushed) {}

    /** Comparable, so that colliding ids do not make the maps slow. */
    private record Key(UserRange range, Subject subject) implements Comparable<Key> {
        private static final Comparator<Key> ORDER = Comparator.comparing(Key::subject)
                .thenComparingLong(key -> key.range.from())
                .thenComparingLong(key -> key.range.to());

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    private final Cells cells;
    private final long freshNanos;
    private final Cache<Key, Part> kept =
            Caffeine.newBuilder().maximumSize(PARTS_MAX).build();
    private final Map<Key, CompletableFuture<Part>> asked = new ConcurrentHashMap<>();

    /** Subjects that memory had, and parts that were asked for. */
    final LongAdder hits = new LongAdder();

    final LongAdder misses = new LongAdder();

    Parts(Cells cells, long freshMillis) {
        this.cells = cells;
        this.freshNanos = TimeUnit.MILLISECONDS.toNanos(freshMillis);
    }

    /** Whether parts are kept at all. */
    boolean keeps() {
        return freshNanos > 0;
    }

    /** All parts of a subject; {@code null} if one is not fresh. */
    List<Part> inMemory(Subject subject) {
        List<Part> parts = new ArrayList<>();
        for (Cell cell : cells.map().cells()) {
            if (cell.range().hasPartOf(subject)) {
                parts.add(fresh(new Key(cell.range(), subject)));
            }
        }
        if (parts.isEmpty() || parts.contains(null)) {
            return null;
        }
        hits.increment();
        return parts;
    }

    private Part fresh(Key key) {
        Part part = kept.getIfPresent(key);
        return keeps()
                        && part != null
                        && (System.nanoTime() - part.atNanos() < freshNanos
                                || (part.link().isUp() && part.isPushed().getAsBoolean()))
                ? part
                : null;
    }

    /** All parts of a subject. If no node of a cell serves, the last known part of that cell stands in. */
    CompletableFuture<List<Part>> read(Subject subject) {
        return cells.byMap(map -> read(map, List.of(subject), UserRange.NONE));
    }

    /** Gets the parts of some subjects with at most one call for each cell, but not for the cell with this range. */
    CompletableFuture<List<Part>> read(CellMap map, List<Subject> subjects, UserRange leftOut) {
        List<CompletableFuture<Part>> parts = new ArrayList<>();
        for (Cell cell : map.cells()) {
            Map<Key, CompletableFuture<Part>> missing = new LinkedHashMap<>();
            for (Subject subject : subjects) {
                boolean hasPart = cell.range().hasPartOf(subject);
                if (hasPart
                        && !(cell.range().equals(leftOut) && UserRange.placed(subject) == UserRange.Placed.BY_MEMBER)) {
                    parts.add(part(new Key(cell.range(), subject), missing));
                }
            }
            if (!missing.isEmpty()) {
                ask(cell, missing);
            }
        }
        return Answers.all(parts);
    }

    /** A fresh part, or one that is asked for already. Otherwise adds the part to those that the caller asks for. */
    private CompletableFuture<Part> part(Key key, Map<Key, CompletableFuture<Part>> missing) {
        Part fresh = fresh(key);
        if (fresh != null) {
            return CompletableFuture.completedFuture(fresh);
        }
        CompletableFuture<Part> mine = new CompletableFuture<>();
        CompletableFuture<Part> other = keeps() ? asked.putIfAbsent(key, mine) : missing.get(key);
        if (other != null) {
            return other;
        }
        missing.put(key, mine);
        return mine;
    }

    private void ask(Cell cell, Map<Key, CompletableFuture<Part>> missing) {
        misses.add(missing.size());
        LookCall.Builder look = LookCall.newBuilder();
        missing.keySet().forEach(key -> look.addSubjects(CellFrames.name(key.subject())));
        cells.ask(cell, null, Call.newBuilder().setLook(look).build())
                .thenApply(this::keep)
                .whenComplete((parts, failure) -> {
                    int at = 0;
                    for (Map.Entry<Key, CompletableFuture<Part>> one : missing.entrySet()) {
                        asked.remove(one.getKey(), one.getValue());
                        Part part = failure == null ? parts.get(at++) : lastKnown(cell, one.getKey(), failure);
                        if (part == null) {
                            one.getValue().completeExceptionally(failure);
                        } else {
                            one.getValue().complete(part);
                        }
                    }
                });
    }

    /**
     * An answer with an old part says so: while no node of a cell serves, {@code as_of} promises nothing. An old flag
     * could show a count that is hidden by now. So a flag stands in only if it was fresh when its cell went away.
     */
    private Part lastKnown(Cell cell, Key key, Throwable failure) {
        boolean isAway = Answers.is(failure, ProblemType.NOT_READABLE) && cells.nearest(cell) == null;
        Part part = isAway ? kept.getIfPresent(key) : null;
        if (part == null || !Relation.isFlag(key.subject().relation())) {
            return part;
        }
        long knownNanos = part.isPushed().getAsBoolean() ? part.link().heardNanos() : part.atNanos();
        return cells.servedNanos(cell) - knownNanos < freshNanos ? part : null;
    }

    /** Keeps the parts of a reply. Returns the newest known part in place of each. */
    List<Part> keep(Cells.Replied replied) {
        return replied.reply().getPartsList().stream()
                .map(part -> keep(replied.cell().range(), replied.link(), part, () -> false))
                .toList();
    }

    /** Keeps a part, unless the same link has brought a newer one. Returns the newer part. */
    Part keep(UserRange range, CellLink link, SubjectPart sent, BooleanSupplier isPushed) {
        PnVector columns = sent.getColumns().isEmpty()
                ? PnVector.EMPTY
                : Canonical.PN_VECTOR.decode(sent.getColumns().toByteArray());
        Part part = new Part(
                columns, CellFrames.register(sent.getFlag()), link, sent.getNumber(), System.nanoTime(), isPushed);
        return kept.asMap().merge(new Key(range, CellFrames.subject(sent.getSubject())), part, (old, added) -> {
            if (!old.link().equals(link)) {
                return added;
            }
            Part newer = old.number() > added.number() ? old : added;
            return new Part(
                    newer.columns(),
                    newer.flag(),
                    link,
                    newer.number(),
                    newer.atNanos(),
                    isPushed.getAsBoolean() ? isPushed : old.isPushed());
        });
    }

    /** The columns of all cells together. Cells have different users, so this is a sum and no merge. */
    static PnVector sum(List<Part> parts) {
        PnVector sum = PnVector.EMPTY;
        for (Part part : parts) {
            sum = PnVector.sum(sum, part.columns());
        }
        return sum;
    }
}
