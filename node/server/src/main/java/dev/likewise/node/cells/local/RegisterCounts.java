package dev.likewise.node.cells.local;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReadSnapshot.SubjectCounter;
import dev.likewise.replication.store.StoreException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the present registers of one user range during a split, while the counter entries still include both halves.
 * Thread-safe.
 *
 * <p>The first read of a subject scans its registers in a snapshot of the shard. The snapshot has the number of its
 * last commit, and each later commit adjusts the count, so every write is counted exactly once even if it arrives
 * during the scan. A background thread counts large subjects in advance, so that few readers wait for a long scan.
 */
final class RegisterCounts implements AutoCloseable {
    /**
     * The maximum number of counts in memory, at about 300 bytes each. At the limit, small subjects are evicted first.
     */
    static final int COUNTS_MAX = 100_000;
    /** A subject with this many elements in a shard is large. A smaller one is scanned in about a millisecond. */
    static final int LARGE_ELEMENTS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(RegisterCounts.class);
    private static final int PAGE_SIZE = 1_000;

    /** Comparable, so that hash collisions do not slow down the map. */
    private record Key(int shard, Subject subject) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::subject).thenComparingInt(Key::shard);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    /** The count of a subject in one shard. */
    private static final class Count {
        final CompletableFuture<Void> scanned = new CompletableFuture<>();
        /** The number of the last commit that the scan includes. Until its snapshot is opened, it will include all. */
        volatile long scannedCommit = Long.MAX_VALUE;

        volatile boolean large;
        volatile PnVector counterEntries = PnVector.EMPTY;

        boolean isReady() {
            return scanned.isDone() && !scanned.isCompletedExceptionally();
        }
    }

    private final UserRange range;
    private final ShardPlacement placement;
    private final Engine engine;
    private final Map<Key, Count> counts = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** The caller must {@link #apply} every subsequent commit. */
    RegisterCounts(UserRange range, ShardPlacement placement, Engine engine) {
        this.range = range;
        this.placement = placement;
        this.engine = engine;
    }

    /** Counts the large subjects in the background. Call it once commits are being passed to {@link #apply}. */
    void precountLarge(Worker worker) {
        worker.execute(this::countLarge);
    }

    UserRange range() {
        return range;
    }

    /**
     * Returns the count in the form of this replica's counter entries, one per kind. Unlike real entries, they are not
     * monotonic. Blocks.
     */
    PnVector counterEntries(Subject subject) {
        PnVector sum = PnVector.EMPTY;
        for (int shard : placement.shardsOf(subject)) {
            sum = PnVector.sum(sum, count(new Key(shard, subject)).counterEntries);
        }
        return sum;
    }

    /** Like {@link #counterEntries}, but returns {@code null} if the count is not in memory. Never blocks. */
    PnVector entriesInMemory(Subject subject) {
        PnVector sum = PnVector.EMPTY;
        for (int shard : placement.shardsOf(subject)) {
            Count count = counts.get(new Key(shard, subject));
            if (count == null || !count.isReady() || closed) {
                return null;
            }
            sum = PnVector.sum(sum, count.counterEntries);
        }
        return sum;
    }

    private Count count(Key key) {
        if (counts.size() >= COUNTS_MAX) {
            evict();
        }
        Count created = new Count();
        // A closed instance receives no commits, so it must not cache anything.
        Count found = closed ? null : counts.putIfAbsent(key, created);
        if (found == null) {
            try {
                engine.withSnapshot(
                        key.shard(), number -> created.scannedCommit = number, view -> scan(view, key, created));
                created.scanned.complete(null);
            } catch (RuntimeException | Error e) {
                counts.remove(key, created);
                created.scanned.completeExceptionally(e);
                throw e;
            }
            return created;
        }
        try {
            found.scanned.join();
            return found;
        } catch (CompletionException e) {
            throw new StoreException("the registers cannot be counted", e.getCause());
        }
    }

    private synchronized void evict() {
        if (counts.size() >= COUNTS_MAX) {
            counts.values().removeIf(count -> count.isReady() && !count.large);
            if (counts.size() > COUNTS_MAX / 4 * 3) {
                counts.values().removeIf(count -> count.isReady() && counts.size() > COUNTS_MAX / 2);
            }
        }
    }

    private Count scan(ShardReadSnapshot view, Key key, Count count) {
        long[] byKind = new long[LwwRegister.KINDS];
        long elements = 0;
        List<KeyedRegister> page = view.registers(key.subject(), "", PAGE_SIZE);
        while (!page.isEmpty()) {
            for (KeyedRegister one : page) {
                LwwRegister register = one.stored().register();
                if (register.present() && range.contains(one.key())) {
                    byKind[register.kind()] += register.weight();
                }
            }
            elements += page.size();
            page = page.size() < PAGE_SIZE
                    ? List.of()
                    : view.registers(
                            key.subject(), page.get(page.size() - 1).key().element(), PAGE_SIZE);
        }
        count.large = elements >= LARGE_ELEMENTS;
        synchronized (count) {
            for (int kind = 0; kind < byKind.length; kind++) {
                count.counterEntries = plus(count.counterEntries, kind, byKind[kind]);
            }
        }
        return count;
    }

    private PnVector plus(PnVector entries, int kind, long more) {
        return more == 0
                ? entries
                : entries.with(engine.self().forKind(kind), CounterEntry.ofNet(entries.raw(kind) + more));
    }

    /** Adjusts the counts for a durable commit, and then notifies the listener. Called only by the group commit. */
    void apply(long number, Commit commit, CountWatch watch) {
        Set<Subject> changed = new HashSet<>();
        for (RegisterWrite write : commit.registers()) {
            LwwRegister before = write.before().register();
            LwwRegister after = write.after().register();
            if ((before.weight() == after.weight() && before.kind() == after.kind()) || !range.contains(write.key())) {
                continue;
            }
            changed.add(write.key().subject());
            Count count = counts.get(new Key(commit.shard(), write.key().subject()));
            if (count != null && number > count.scannedCommit) {
                synchronized (count) {
                    count.counterEntries = plus(
                            plus(count.counterEntries, before.kind(), -before.weight()), after.kind(), after.weight());
                }
            }
        }
        // The engine reports only changed counter entries, but a peer's register can win here without changing one.
        changed.forEach(watch::changed);
    }

    /** Discards all counts, because commits may have been missed. */
    void invalidateAll() {
        counts.clear();
    }

    private void countLarge() {
        try {
            for (int shard = 0; shard < placement.shards(); shard++) {
                List<SubjectCounter> page = subjects(shard, Optional.empty());
                while (!page.isEmpty()) {
                    for (SubjectCounter one : page) {
                        if (closed || counts.size() > COUNTS_MAX / 2) {
                            return;
                        }
                        if (one.counterEntries().raw() >= LARGE_ELEMENTS
                                && one.subject().relation().placement() == Relation.Placement.BY_ELEMENT) {
                            count(new Key(shard, one.subject()));
                        }
                    }
                    page = subjects(shard, Optional.of(page.get(page.size() - 1).subject()));
                }
            }
        } catch (StoreException | IllegalStateException e) {
            LOG.debug("Large posts will be counted on their first read, because the store is closed", e);
        }
    }

    private List<SubjectCounter> subjects(int shard, Optional<Subject> after) {
        return engine.withSnapshot(shard, number -> {}, view -> view.counterEntries(after, PAGE_SIZE));
    }

    /** Frees the memory. A reader that still holds this instance scans on every read. */
    @Override
    public void close() {
        closed = true;
        counts.clear();
    }
}
