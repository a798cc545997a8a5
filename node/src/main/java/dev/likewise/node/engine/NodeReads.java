package dev.likewise.node.engine;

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
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Receipts;
import dev.likewise.node.engine.StoreRecovery.Generation;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardMoment.SubjectColumns;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.PresentMember;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads counts from memory first, and registers from the store. Reads the logs up to the end that the published
 * views show as durable. Safe for all threads.
 */
final class NodeReads implements Reads, EventLog, Receipts {
    /** How many more subjects each miss loads. A million posts are in memory after 8,000 misses. */
    private static final int READ_AHEAD_SUBJECTS = 128;

    private static final Duration SYNC_WAIT = Duration.ofSeconds(5);
    private static final Duration SYNC_POLL = Duration.ofMillis(1);

    private final ReplicaId self;
    private final ShardPlacement placement;
    private final StoreRecovery recovery;
    private final ShardViews views;
    private final PublishedCounts counts;
    private final Consumer<CountWatch> watches;
    private final EngineCounters counters;

    NodeReads(
            ReplicaId self,
            ShardPlacement placement,
            StoreRecovery recovery,
            ShardViews views,
            PublishedCounts counts,
            Consumer<CountWatch> watches,
            EngineCounters counters) {
        this.self = self;
        this.placement = placement;
        this.recovery = recovery;
        this.views = views;
        this.counts = counts;
        this.watches = watches;
        this.counters = counters;
    }

    @Override
    public void watch(CountWatch by) {
        watches.accept(by);
    }

    @Override
    public PnVector columns(Subject subject) {
        Generation now = recovery.current();
        PnVector sum = PnVector.EMPTY;
        for (int shard : placement.shardsOf(subject)) {
            PnVector columns = counts.getIfPresent(now.number(), shard, subject);
            if (columns == null) {
                columns = counts.get(now.number(), shard, subject, () -> load(now, shard, subject));
                counts.readAhead(now.number(), shard, after -> columnsAfter(now, shard, after));
            } else {
                counters.countHits.increment();
            }
            // A sum, not a merge: the shards of a subject hold different members, so each has a part of a replica's
            // column.
            sum = PnVector.sum(sum, columns);
        }
        return sum;
    }

    @Override
    public PnVector publishedColumns(Subject subject) {
        int number = recovery.current().number();
        PnVector sum = PnVector.EMPTY;
        for (int shard : placement.shardsOf(subject)) {
            PnVector columns = counts.getIfPresent(number, shard, subject);
            if (columns == null) {
                // The read from the store, which follows, counts the miss.
                return null;
            }
            counters.countHits.increment();
            sum = PnVector.sum(sum, columns);
        }
        return sum;
    }

    private static List<SubjectColumns> columnsAfter(Generation now, int shard, Optional<Subject> after) {
        return now.read(store -> {
            // An unreadable subject must fail its own reads only. The store has reported it.
            try (ShardMoment moment = store.shard(shard).skipping(row -> {}).moment()) {
                return moment.columns(after, READ_AHEAD_SUBJECTS);
            }
        });
    }

    private PnVector load(Generation now, int shard, Subject subject) {
        counters.countMisses.increment();
        return now.read(store -> store.shard(shard).columns(subject));
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        return registers(keys, ShardReader::register);
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        return registers(keys, ShardReader::registerInMemory);
    }

    private List<StoredRegister> registers(
            List<RegisterKey> keys, BiFunction<ShardReader, RegisterKey, StoredRegister> reading) {
        return recovery.current().read(store -> {
            StoredRegister[] found = new StoredRegister[keys.size()];
            for (int i = 0; i < found.length; i++) {
                RegisterKey key = keys.get(i);
                found[i] = reading.apply(store.shard(placement.shardOf(key)), key);
            }
            return Arrays.asList(found);
        });
    }

    @Override
    public List<PresentMember> members(Subject subject, String after, int max) {
        return merged(subject, shard -> shard.presentMembers(subject, after, max), Ids.UTF8_ORDER, max);
    }

    @Override
    public List<PresentMember> membersBefore(Subject subject, String before, int max) {
        return merged(
                subject, shard -> shard.presentMembersBefore(subject, before, max), Ids.UTF8_ORDER.reversed(), max);
    }

    private List<PresentMember> merged(
            Subject subject, Function<ShardReader, List<PresentMember>> page, Comparator<String> order, int max) {
        return fromShardsOf(subject, page)
                .flatMap(List::stream)
                // The base count sorts last, so no page of likers is too short because of it.
                .filter(present -> !present.member().equals(Relation.UNKNOWN_LIKERS))
                .sorted(Comparator.comparing(PresentMember::member, order))
                .limit(max)
                .toList();
    }

    @Override
    public PnVector storedColumns(Subject subject) {
        return fromShardsOf(subject, shard -> shard.columns(subject)).reduce(PnVector.EMPTY, PnVector::sum);
    }

    private <T> Stream<T> fromShardsOf(Subject subject, Function<ShardReader, T> reading) {
        Generation now = recovery.current();
        return Arrays.stream(placement.shardsOf(subject))
                .mapToObj(shard -> now.read(store -> reading.apply(store.shard(shard))));
    }

    @Override
    public List<MemberRow> rowsOf(String member, int relation, Optional<MemberRow> after, int max) {
        return recovery.current().read(store -> store.memberRows(member, relation, after, max));
    }

    @Override
    public List<KeyedRegister> registersOf(int shard, Optional<RegisterKey> after, int max) {
        return recovery.current().read(store -> {
            try (ShardMoment moment = store.shard(shard).moment()) {
                return moment.registers(after, max);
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
    public <T> T readClusterUnsynced(Function<ClusterReader, T> reading) {
        return recovery.current().read(store -> reading.apply(clusterReader(store)));
    }

    @Override
    public <T> T readCluster(Function<ClusterReader, T> reading) {
        Generation now = recovery.current();
        T result = now.read(store -> reading.apply(clusterReader(store)));
        List<VersionVector> seen = now.read(store ->
                shards(store).stream().map(shard -> shard.state().applied()).toList());
        long deadline = System.nanoTime() + SYNC_WAIT.toNanos();
        while (!views.all().stream().allMatch(view -> view.applied().covers(seen.get(view.shard())))) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                throw new StoreException("the disk has not synced for " + SYNC_WAIT.toSeconds() + " s", null);
            }
            LockSupport.parkNanos(SYNC_POLL.toNanos());
        }
        // After a failure, the views are those of a store that may have lost what was read.
        now.requireWorking();
        return result;
    }

    @Override
    public Optional<Receipt> find(String user, ReceiptKey key) {
        Generation now = recovery.current();
        Optional<Receipt> found = now.read(store -> store.receipt(user, key));
        // After a failure, the receipt may be written but not durable.
        now.requireWorking();
        return found;
    }

    @Override
    public boolean isSurelyAbsent(String user, ReceiptKey key) {
        Generation now = recovery.current();
        try {
            // After a failure, the next generation may find a receipt in the WAL that this one never showed.
            return now.read(store -> store.lacksReceipt(user, key)) && !now.failed();
        } catch (StoreException unknown) {
            return false;
        }
    }
}
