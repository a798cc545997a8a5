package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.EventLog;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.runtime.engine.DiskReads.Waiter;
import dev.likewise.node.runtime.engine.StoreRecovery.Generation;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReadSnapshot.SubjectCounter;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Serves reads on the caller's thread, without involving the writers. Counts come from memory if possible, and
 * registers from the store. Delta logs are read only up to the position that the published views report as durable.
 * Thread-safe.
 */
public final class NodeReads implements Reads, EventLog, IdempotencyRecords {
    private static final Duration SYNC_WAIT = Duration.ofSeconds(5);
    private static final Duration SYNC_POLL = Duration.ofMillis(1);
    private static final int COUNTERS_PER_READ = 64;

    private final ReplicaId self;
    private final ShardPlacement placement;
    private final StoreRecovery recovery;
    private final ShardViews views;
    private final Consumer<CountWatch> setWatch;
    private final EngineCounters counters;

    /** {@code null} if there is none. */
    private volatile DerivedCounter derived;

    NodeReads(
            ReplicaId self,
            ShardPlacement placement,
            StoreRecovery recovery,
            ShardViews views,
            Consumer<CountWatch> setWatch,
            EngineCounters counters) {
        this.self = self;
        this.placement = placement;
        this.recovery = recovery;
        this.views = views;
        this.setWatch = setWatch;
        this.counters = counters;
    }

    @Override
    public void watch(CountWatch watch) {
        // This comes last, so that the derived counter has learned of the change before a listener reads it.
        setWatch.accept(watch.and(new CountWatch() {
            @Override
            public void changed(Subject subject) {
                DerivedCounter counter = derived;
                if (counter != null && counter.dependsOn(subject.relation())) {
                    watch.changed(new Subject(counter.relation(), subject.ownerId()));
                }
            }

            @Override
            public void changedAll() {}
        }));
    }

    @Override
    public void derive(DerivedCounter counter) {
        derived = counter;
    }

    @Override
    public PnVector counterEntries(Subject subject) {
        return published(subject, true);
    }

    @Override
    public PnVector publishedEntries(Subject subject) {
        return published(subject, false);
    }

    private PnVector published(Subject subject, boolean mayBlock) {
        DerivedCounter counter = derived;
        if (counter != null && counter.relation() == subject.relation()) {
            return counter.entries(subject, mayBlock);
        }
        Generation generation = recovery.current();
        PnVector sum = PnVector.EMPTY;
        for (int shard : placement.shardsOf(subject)) {
            PnVector entries = generation
                    .counts()
                    .get(shard, subject, () -> generation.read(store -> stored(store.shard(shard), subject, mayBlock)));
            if (entries == null) {
                return null;
            }
            // Add rather than merge, because the shards hold disjoint elements and so each has part of a replica's
            // entry.
            sum = PnVector.sum(sum, entries);
        }
        return sum;
    }

    private PnVector stored(ShardReader shard, Subject subject, boolean mayBlock) {
        PnVector cached = shard.counterEntriesInMemory(subject);
        if (cached == null && !mayBlock) {
            return null;
        }
        counters.countLookups.increment();
        if (cached != null) {
            return cached;
        }
        prefetch(List.of(subject));
        return shard.counterEntries(subject);
    }

    /** Each row may cost a disk read, so this loads only the counts that are certain to be read. */
    @Override
    public void prefetch(List<String> posts, Relation... relations) {
        if (!relations[0].isFlag()) {
            prefetch(posts.stream().map(post -> new Subject(relations[0], post)).toList());
        }
    }

    private void prefetch(List<Subject> subjects) {
        Prefetch rows = new Prefetch(self, recovery.current().store(), counters);
        for (Subject subject : subjects) {
            for (int shard : placement.shardsOf(subject)) {
                rows.addCounter(shard, subject);
            }
        }
        rows.run(Waiter.READ);
    }

    @Override
    public void prefetchRegisters(List<String> posts, String user, Relation... relations) {
        for (Relation relation : relations) {
            registers(posts.stream()
                    .map(post -> new RegisterKey(new Subject(relation, post), user))
                    .toList());
        }
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        return recovery.current()
                .read(store -> store.diskReads()
                        .loadAll(
                                Waiter.READ,
                                keys,
                                key -> shardOf(store, key).registerInMemory(key),
                                key -> shardOf(store, key).register(key)));
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        return recovery.current().read(store -> {
            StoredRegister[] found = new StoredRegister[keys.size()];
            Arrays.setAll(found, i -> shardOf(store, keys.get(i)).registerInMemory(keys.get(i)));
            return Arrays.asList(found);
        });
    }

    private ShardReader shardOf(EngineStore store, RegisterKey key) {
        return store.shard(placement.shardOf(key));
    }

    @Override
    public List<String> possibleElements(Subject subject, List<String> elements) {
        return recovery.current().read(store -> store.possibleElements(subject, elements));
    }

    @Override
    public List<PresentElement> elementsAfter(Subject subject, String after, int max) {
        return merged(subject, shard -> shard.presentElements(subject, after, max), Ids.UTF8_ORDER, max);
    }

    @Override
    public List<PresentElement> elementsBefore(Subject subject, String before, int max) {
        return merged(
                subject, shard -> shard.presentElementsBefore(subject, before, max), Ids.UTF8_ORDER.reversed(), max);
    }

    private List<PresentElement> merged(
            Subject subject, Function<ShardReader, List<PresentElement>> page, Comparator<String> order, int max) {
        return fromShardsOf(subject, page)
                .flatMap(List::stream)
                // The base count sorts last, so removing it never leaves a gap in a page of likers.
                .filter(present -> !present.element().equals(Relation.UNKNOWN_LIKERS))
                .sorted(Comparator.comparing(PresentElement::element, order))
                .limit(max)
                .toList();
    }

    @Override
    public PnVector storedEntries(Subject subject) {
        return fromShardsOf(subject, shard -> shard.counterEntries(subject)).reduce(PnVector.EMPTY, PnVector::sum);
    }

    @Override
    public Map<Subject, PnVector> storedEntriesUnder(Relation relation, String post) {
        Subject start = Subject.ofComment(relation, post, Ids.FIRST);
        return fromShardsOf(start, shard -> countersAfter(start, shard))
                .flatMap(List::stream)
                .collect(Collectors.toMap(SubjectCounter::subject, SubjectCounter::counterEntries, PnVector::sum));
    }

    /** Returns the counters whose subjects have the same relation and post as the given one. */
    private static List<SubjectCounter> countersAfter(Subject start, ShardReader shard) {
        List<SubjectCounter> found = new ArrayList<>();
        try (ShardReadSnapshot snapshot = shard.readSnapshot()) {
            List<SubjectCounter> page;
            do {
                Subject last =
                        found.isEmpty() ? start : found.get(found.size() - 1).subject();
                page = snapshot.counterEntries(Optional.of(last), COUNTERS_PER_READ).stream()
                        .takeWhile(row -> row.subject().relation() == start.relation()
                                && row.subject().ownerId().equals(start.ownerId()))
                        .toList();
                found.addAll(page);
            } while (page.size() == COUNTERS_PER_READ);
        }
        return found;
    }

    private <T> Stream<T> fromShardsOf(Subject subject, Function<ShardReader, T> reader) {
        Generation generation = recovery.current();
        return Arrays.stream(placement.shardsOf(subject))
                .mapToObj(shard -> generation.read(store -> reader.apply(store.shard(shard))));
    }

    @Override
    public List<ElementRow> rowsOf(String element, Relation relation, Optional<ElementRow> after, int max) {
        return recovery.current().read(store -> store.elementRows(element, relation, after, max));
    }

    /**
     * Returns a page of one shard's registers in key order, including tombstones. It is as fresh as {@link #elementsAfter}.
     *
     * @param after the last key of the previous page, or empty for the first page
     * @param max the page size; only the last page is shorter
     */
    public List<KeyedRegister> registersOf(int shard, Optional<RegisterKey> after, int max) {
        return recovery.current().read(store -> {
            try (ShardReadSnapshot snapshot = store.shard(shard).readSnapshot()) {
                return snapshot.registers(after, max);
            }
        });
    }

    @Override
    public long progress() {
        return views.all().stream()
                .flatMap(view -> view.applied().asMap().values().stream())
                .mapToLong(LogPosition::seq)
                .sum();
    }

    private ClusterReader clusterReader(EngineStore store) {
        return new ClusterReader(self, recovery.members(), shards(store), views.all());
    }

    private static List<ShardReader> shards(EngineStore store) {
        return IntStream.range(0, store.shards()).mapToObj(store::shard).toList();
    }

    @Override
    public <T> T readClusterUnsynced(Function<ClusterReader, T> reader) {
        return recovery.current().read(store -> reader.apply(clusterReader(store)));
    }

    @Override
    public <T> T readCluster(Function<ClusterReader, T> reader) {
        Generation generation = recovery.current();
        T result = generation.read(store -> reader.apply(clusterReader(store)));
        List<VersionVector> seen = generation.read(store ->
                shards(store).stream().map(shard -> shard.state().applied()).toList());
        long deadline = System.nanoTime() + SYNC_WAIT.toNanos();
        while (!views.all().stream().allMatch(view -> view.applied().covers(seen.get(view.shard())))) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                throw new StoreException(
                        "the disk has not completed a sync within " + SYNC_WAIT.toSeconds() + " s", null);
            }
            LockSupport.parkNanos(SYNC_POLL.toNanos());
        }
        // After a failure, the views describe a store that may have lost what was read.
        generation.throwIfFailed();
        return result;
    }

    @Override
    public Optional<IdempotencyRecord> find(String user, IdempotencyKey key) {
        Generation generation = recovery.current();
        Optional<IdempotencyRecord> found = generation.read(store -> store.idempotencyRecord(user, key));
        // After a failure, the record may have been written without being durable.
        generation.throwIfFailed();
        return found;
    }

    @Override
    public boolean isKnownAbsent(String user, IdempotencyKey key) {
        Generation generation = recovery.current();
        try {
            // After a failure, the next generation may recover a record from the WAL that this one never exposed.
            return generation.read(store -> store.lacksIdempotencyRecord(user, key)) && !generation.failed();
        } catch (StoreException unknown) {
            return false;
        }
    }
}
