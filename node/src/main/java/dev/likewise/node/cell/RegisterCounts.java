package dev.likewise.node.cell;

import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.engine.Engine;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardMoment.SubjectColumns;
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
 * Counts the present registers of one range, while the columns count more. Safe for all threads.
 *
 * <p>The first read of a subject scans its registers in a frozen view of the shard. The view has the number of its last
 * commit, and each later commit moves the count. So each write counts exactly once, also if it comes during the scan. A
 * thread counts the large subjects ahead, so that few readers wait for a long scan.
 */
final class RegisterCounts implements AutoCloseable {
    /** The most counts in memory, each about 300 bytes. When they are full, the small subjects are forgotten. */
    static final int COUNTS_MAX = 100_000;
    /** A subject with this many members in a shard is large. A smaller one is scanned in about a millisecond. */
    static final int LARGE_MEMBERS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(RegisterCounts.class);
    private static final int PAGE = 1_000;

    /** Comparable, so that colliding ids do not make the map slow. */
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
        /** The scan includes the commits up to this number. Until its view is open, it will include all. */
        volatile long scannedCommit = Long.MAX_VALUE;

        volatile boolean large;
        volatile PnVector columns = PnVector.EMPTY;

        boolean isReady() {
            return scanned.isDone() && !scanned.isCompletedExceptionally();
        }
    }

    private final UserRange range;
    private final ShardPlacement placement;
    private final Engine engine;
    private final Map<Key, Count> counts = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** The caller must {@link #apply} each commit from now on. */
    RegisterCounts(UserRange range, ShardPlacement placement, Engine engine) {
        this.range = range;
        this.placement = placement;
        this.engine = engine;
    }

    /** Counts the large subjects in the background. Call this once commits reach {@link #apply}. */
    void countAhead(Worker worker) {
        worker.execute(this::countLarge);
    }

    UserRange range() {
        return range;
    }

    /** The count as columns of this replica, one for each kind. Unlike real columns, they can fall. Blocks. */
    PnVector columns(Subject subject) {
        PnVector sum = PnVector.EMPTY;
        for (int shard : placement.shardsOf(subject)) {
            sum = PnVector.sum(sum, count(new Key(shard, subject)).columns);
        }
        return sum;
    }

    /** The same from memory only; {@code null} if memory does not have it. Never blocks. */
    PnVector columnsInMemory(Subject subject) {
        PnVector sum = PnVector.EMPTY;
        for (int shard : placement.shardsOf(subject)) {
            Count count = counts.get(new Key(shard, subject));
            if (count == null || !count.isReady() || closed) {
                return null;
            }
            sum = PnVector.sum(sum, count.columns);
        }
        return sum;
    }

    private Count count(Key key) {
        if (counts.size() >= COUNTS_MAX) {
            makeRoom();
        }
        Count made = new Count();
        // No commit reaches a closed instance, so it must keep nothing.
        Count found = closed ? null : counts.putIfAbsent(key, made);
        if (found == null) {
            try {
                engine.moment(key.shard(), number -> made.scannedCommit = number, view -> scan(view, key, made));
                made.scanned.complete(null);
            } catch (RuntimeException | Error e) {
                counts.remove(key, made);
                made.scanned.completeExceptionally(e);
                throw e;
            }
            return made;
        }
        try {
            found.scanned.join();
            return found;
        } catch (CompletionException e) {
            throw new StoreException("the registers cannot be counted", e.getCause());
        }
    }

    private synchronized void makeRoom() {
        if (counts.size() >= COUNTS_MAX) {
            counts.values().removeIf(count -> count.isReady() && !count.large);
            if (counts.size() > COUNTS_MAX / 4 * 3) {
                counts.values().removeIf(count -> count.isReady() && counts.size() > COUNTS_MAX / 2);
            }
        }
    }

    private Count scan(ShardMoment view, Key key, Count count) {
        long[] byKind = new long[Register.KINDS];
        long members = 0;
        List<KeyedRegister> page = view.registers(key.subject(), "", PAGE);
        while (!page.isEmpty()) {
            for (KeyedRegister one : page) {
                Register register = one.stored().register();
                if (register.present() && range.has(one.key())) {
                    byKind[register.kind()] += register.weight();
                }
            }
            members += page.size();
            page = page.size() < PAGE
                    ? List.of()
                    : view.registers(
                            key.subject(), page.get(page.size() - 1).key().member(), PAGE);
        }
        count.large = members >= LARGE_MEMBERS;
        synchronized (count) {
            for (int kind = 0; kind < byKind.length; kind++) {
                count.columns = plus(count.columns, kind, byKind[kind]);
            }
        }
        return count;
    }

    private PnVector plus(PnVector columns, int kind, long more) {
        return more == 0
                ? columns
                : columns.with(engine.self().forKind(kind), PnCounter.ofNet(columns.raw(kind) + more));
    }

    /** Moves the counts by a durable commit, and then tells the watch. Only the sync stage calls this. */
    void apply(long number, Commit commit, CountWatch watch) {
        Set<Subject> changed = new HashSet<>();
        for (RegisterWrite write : commit.registers()) {
            Register before = write.before().register();
            Register after = write.after().register();
            if ((before.weight() == after.weight() && before.kind() == after.kind()) || !range.has(write.key())) {
                continue;
            }
            changed.add(write.key().subject());
            Count count = counts.get(new Key(commit.shard(), write.key().subject()));
            if (count != null && number > count.scannedCommit) {
                synchronized (count) {
                    count.columns =
                            plus(plus(count.columns, before.kind(), -before.weight()), after.kind(), after.weight());
                }
            }
        }
        // The engine reports moved columns only. A peer's register can win here without moving one.
        changed.forEach(watch::changed);
    }

    /** Forgets all counts, because commits may have been missed. */
    void forgetAll() {
        counts.clear();
    }

    private void countLarge() {
        try {
            for (int shard = 0; shard < placement.shards(); shard++) {
                List<SubjectColumns> page = subjects(shard, Optional.empty());
                while (!page.isEmpty()) {
                    for (SubjectColumns one : page) {
                        if (closed || counts.size() > COUNTS_MAX / 2) {
                            return;
                        }
                        if (one.columns().raw() >= LARGE_MEMBERS
                                && UserRange.placed(one.subject()) == UserRange.Placed.BY_MEMBER) {
                            count(new Key(shard, one.subject()));
                        }
                    }
                    page = subjects(shard, Optional.of(page.get(page.size() - 1).subject()));
                }
            }
        } catch (StoreException | IllegalStateException e) {
            LOG.debug("Large posts are counted at their first read, because the store is closed", e);
        }
    }

    private List<SubjectColumns> subjects(int shard, Optional<Subject> after) {
        return engine.moment(shard, number -> {}, view -> view.columns(after, PAGE));
    }

    /** Frees the memory. A reader that still has this instance scans for each read. */
    @Override
    public void close() {
        closed = true;
        counts.clear();
    }
}
