package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.Placement;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.ServiceException;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoredRegister;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The values that one read on a gateway has obtained so far. It never blocks: a method that lacks a value notes it and
 * throws {@link Missing}. The owner then calls {@link #fetch}, which requests everything that was noted or
 * {@linkplain #prefetch announced} with one call per cell, and runs the read again. Counts, registers and lists are
 * kept until the read ends, so each run gets further than the last.
 *
 * <p>An unreachable cell does not fail a fetch. Only a method that needs one of its values throws, so that the read can
 * continue without that value.
 *
 * <p>Not thread-safe, and must not be used while a fetch is in progress.
 */
public final class FetchedValues implements Reads {
    /** Suspends a read. It has no stack trace, so all threads can share one instance. */
    static final class Missing extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Missing() {
            super(null, null, false, false);
        }
    }

    /** The approximate memory of a subject, a register or a row. */
    private static final int VALUE_BYTES = 200;

    /** The approximate memory that each cell adds to a subject. */
    private static final int PART_BYTES = 100;

    /** Holds a typical feed page without growing. */
    private static final int INITIAL_CAPACITY = 64;

    private record ElementPage(Subject subject, String from, int max, boolean backwards) {}

    private record ElementsAmong(Subject subject, List<String> elements) {}

    private record RowPage(String element, Relation relation, Optional<ElementRow> after, int max) {}

    private final RemoteReads shared;
    private final Cells cells;
    private final PartialCounts cache;
    private final Predicate<Subject> admits;
    private final Map<Subject, Total> totals = new HashMap<>(INITIAL_CAPACITY);

    /** The value is {@code null} if the register's cell is unreachable. */
    private final Map<RegisterKey, LwwRegister> registers = new HashMap<>(INITIAL_CAPACITY);

    private final Map<Object, Object> results = new HashMap<>();
    private long resultBytes;
    private boolean isPartial;
    private boolean allowsOutdated;
    private long oldestPartMicros = Long.MAX_VALUE;
    private long runBeganNanos = System.nanoTime();

    // What the next fetch must get. It reads the registers of one element in one cell, like those of wantedKey.
    private final List<Total> wanted = new ArrayList<>(INITIAL_CAPACITY);
    private RegisterKey wantedKey;
    private Supplier<CompletableFuture<?>> wantedCall;
    private long wantedCallBytes;

    /**
     * @param cachesAll whether to cache every subject, instead of only those that the {@link Doorkeeper} admits
     */
    FetchedValues(RemoteReads shared, Cells cells, PartialCounts cache, boolean cachesAll) {
        this.shared = shared;
        this.cells = cells;
        this.cache = cache;
        this.admits = subject -> cachesAll || cache.admits(subject, runBeganNanos);
    }

    /**
     * Returns the values that {@link ResumableReads} has passed to a read, so that the read can use {@link #await}.
     *
     * @throws ClassCastException for any other argument
     */
    public static FetchedValues of(Reads reads) {
        return (FetchedValues) reads;
    }

    @Override
    public PnVector counterEntries(Subject subject) {
        Total total = wantAllParts(subject);
        if (total.needsAllParts) {
            throw shared.missing();
        }
        for (Part part : available(total).parts) {
            // The gateway's own as_of covers a part whose changes are pushed.
            if (part.asOfMicros() < oldestPartMicros && !part.isPushed().getAsBoolean()) {
                oldestPartMicros = part.asOfMicros();
            }
        }
        return total.counterEntries();
    }

    private Total available(Total total) {
        for (int i = 0; i < total.parts.length; i++) {
            if (total.parts[i].isUnavailable() || (total.parts[i].isOutdated() && !allowsOutdated)) {
                throw unreachable(total.map.cells().get(i));
            }
        }
        return total;
    }

    private ServiceException unreachable(Cell cell) {
        markPartial();
        return CellResponses.noNode(false, cell);
    }

    /** Records that the result lacks the contribution of a cell. May be called by a fetch. */
    public void markPartial() {
        isPartial = true;
    }

    @Override
    public boolean isPartial() {
        return isPartial;
    }

    @Override
    public void allowOutdatedCounts() {
        allowsOutdated = true;
    }

    @Override
    public Freshness freshness(Freshness before) {
        return oldestPartMicros >= before.asOfTimestamp().micros()
                ? before
                : new Freshness(
                        Instant.EPOCH.plus(oldestPartMicros, ChronoUnit.MICROS),
                        before.behind(),
                        before.stalenessMillis());
    }

    @Override
    public PnVector storedEntries(Subject subject) {
        return counterEntries(subject);
    }

    @Override
    public void prefetch(List<String> posts, Relation... relations) {
        for (String post : posts) {
            for (Relation relation : relations) {
                wantAllParts(new Subject(relation, post));
            }
        }
    }

    @Override
    public void prefetchRegisters(List<String> posts, String user, Relation... relations) {
        for (String post : posts) {
            for (Relation relation : relations) {
                register(new RegisterKey(new Subject(relation, post), user));
            }
        }
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        List<StoredRegister> found = new ArrayList<>(keys.size());
        for (RegisterKey key : keys) {
            LwwRegister register = key.subject().relation().isFlag() ? flag(key.subject()) : register(key);
            if (register != null) {
                found.add(RemoteReads.stored(register));
            } else if (registers.containsKey(key)) {
                throw unreachable(cells.map().cellOf(UserRange.positionOf(key)));
            }
        }
        if (found.size() < keys.size()) {
            throw shared.missing();
        }
        return found;
    }

    private LwwRegister flag(Subject subject) {
        Total total = wantAllParts(subject);
        return total.needsAllParts ? null : available(total).flag();
    }

    private LwwRegister register(RegisterKey key) {
        LwwRegister register = registers.get(key);
        if (register != null || registers.containsKey(key)) {
            return register;
        }
        if (wantedKey == null) {
            wantedKey = key;
            wantOwnPart(key.subject());
            if (isOfUser(key)) {
                wantOwnPart(RegisterKey.hideAllCounts(key.element()).subject());
            }
        } else if (isOfUser(key) && isOfUser(wantedKey) && key.element().equals(wantedKey.element())) {
            wantOwnPart(key.subject());
        }
        return null;
    }

    /** Returns whether a register is stored in the cell of its element, who is then a user. */
    private static boolean isOfUser(RegisterKey key) {
        return key.subject().relation().placement() == Placement.BY_ELEMENT && !key.isBase();
    }

    private Total wantAllParts(Subject subject) {
        Total total = total(subject);
        if (!total.isComplete()) {
            addToWanted(total);
            total.needsAllParts = true;
        }
        return total;
    }

    private void wantOwnPart(Subject subject) {
        Total total = total(subject);
        addToWanted(total);
        total.needsOwnPart = true;
    }

    private void addToWanted(Total total) {
        if (!total.needsAllParts && !total.needsOwnPart) {
            wanted.add(total);
        }
    }

    private Total total(Subject subject) {
        Total total = totals.get(subject);
        if (total == null) {
            total = new Total(subject);
            cache.fill(total, cells.map(), runBeganNanos, admits);
            totals.put(subject, total);
        }
        return total;
    }

    @Override
    public List<PresentElement> elementsAfter(Subject subject, String after, int max) {
        return awaitPage(
                new ElementPage(subject, after, max, false),
                max,
                () -> shared.lists().elementPage(subject, after, max, false));
    }

    @Override
    public List<PresentElement> elementsBefore(Subject subject, String before, int max) {
        return awaitPage(
                new ElementPage(subject, before, max, true),
                max,
                () -> shared.lists().elementPage(subject, before, max, true));
    }

    @Override
    public List<ElementRow> rowsOf(String element, Relation relation, Optional<ElementRow> after, int max) {
        return awaitPage(
                new RowPage(element, relation, after, max),
                max,
                () -> shared.lists().rowsOf(element, relation, after, max));
    }

    @Override
    public List<PresentElement> elementsAmong(Subject subject, List<String> elements) {
        return awaitPage(
                new ElementsAmong(subject, elements),
                elements.size(),
                () -> shared.lists().elementsAmong(subject, elements));
    }

    private <T> List<T> awaitPage(Object key, int max, Supplier<CompletableFuture<List<T>>> call) {
        return await(key, (long) max * VALUE_BYTES, rows -> (long) rows.size() * VALUE_BYTES, call);
    }

    /**
     * Returns the result of any other call to the cells.
     *
     * @param key identifies the call within this read, so that it is made only once
     * @param replyBytes the approximate memory of the replies, which is charged until they have all arrived
     * @param sizeOf the approximate memory of the result, which is charged from then on
     * @param call must not block, and its result must not be {@code null}
     */
    @SuppressWarnings("unchecked") // equal keys stand for the same call
    public <T> T await(Object key, long replyBytes, ToLongFunction<T> sizeOf, Supplier<CompletableFuture<T>> call) {
        Object known = results.get(key);
        if (known == null) {
            wantedCallBytes = replyBytes;
            wantedCall = () -> call.get().handle((result, failure) -> {
                if (failure == null) {
                    resultBytes += sizeOf.applyAsLong(result);
                } else if (!CellResponses.is(failure, ErrorCode.NOT_READABLE)) {
                    throw new CompletionException(CellResponses.cause(failure));
                }
                return results.put(key, failure == null ? result : CellResponses.cause(failure));
            });
            throw shared.missing();
        }
        if (known instanceof ServiceException unreachable) {
            markPartial();
            throw unreachable;
        }
        return (T) known;
    }

    @Override
    public PnVector publishedEntries(Subject subject) {
        return shared.publishedEntries(subject);
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        return shared.registersInMemory(keys);
    }

    @Override
    public void follow(Watched topic, String id, boolean subscribe) {
        shared.follow(topic, id, subscribe);
    }

    @Override
    public void watch(CountWatch watch) {
        shared.watch(watch);
    }

    /** Estimates the memory that these values will occupy during the next fetch. */
    long bytes() {
        long subjectBytes = VALUE_BYTES + (long) cells.map().cells().size() * PART_BYTES;
        return totals.size() * subjectBytes + (long) registers.size() * VALUE_BYTES + resultBytes + wantedCallBytes;
    }

    /** Fetches the missing values. Call {@link #resume} once the future has completed. */
    CompletableFuture<?> fetch() {
        if (wanted.isEmpty()) {
            return wantedCall.get();
        }
        CompletableFuture<Void> parts = cells.withMap(map -> fetch(map, UserRange.NONE));
        return wantedCall == null ? parts : CompletableFuture.allOf(parts, wantedCall.get());
    }

    /**
     * Fetches the missing parts and registers under one map.
     *
     * @param skipped the range of a cell whose parts of counts are not needed
     */
    CompletableFuture<Void> fetch(CellMap map, UserRange skipped) {
        for (Total total : wanted) {
            if (!total.map.equals(map)) {
                cache.fill(total, map, System.nanoTime(), admits);
            }
        }
        int own = wantedKey == null ? -1 : map.cells().indexOf(map.cellOf(UserRange.positionOf(wantedKey)));
        List<CompletableFuture<?>> pending = new ArrayList<>();
        for (int i = 0; i < map.cells().size(); i++) {
            Cell cell = map.cells().get(i);
            boolean skipsCounts = cell.range().equals(skipped);
            CellRead read = new CellRead(cache, cell, i);
            for (Total total : wanted) {
                if (total.needsOwnPart && i == own) {
                    read.addOwn(total, wantedKey.element());
                } else if (total.needsAllParts
                        && total.parts[i] == null
                        && (!skipsCounts || total.subject.relation().placement() != Placement.BY_ELEMENT)) {
                    read.addMissing(total);
                }
            }
            read.send(cells, i == own && isOfUser(wantedKey) ? wantedKey.element() : null, registers, pending);
        }
        return CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new));
    }

    /**
     * Prepares the next run of the read.
     *
     * @param fetched the result of {@link #fetch}; this method blocks until it is complete
     * @throws ServiceException if the fetch has failed
     */
    void resume(CompletableFuture<?> fetched) {
        CellResponses.await(fetched);
        long now = System.nanoTime();
        if (cache.isLongWait(now - runBeganNanos)
                && wanted.stream().anyMatch(total -> !total.subject.relation().isFlag())) {
            // A count that has arrived late may have been hidden in the meantime.
            totals.keySet().removeIf(subject -> subject.relation().equals(Relation.HIDES_COUNT));
        }
        for (Total total : wanted) {
            total.needsAllParts = false;
            total.needsOwnPart = false;
        }
        wanted.clear();
        wantedKey = null;
        wantedCall = null;
        wantedCallBytes = 0;
        runBeganNanos = now;
    }
}
