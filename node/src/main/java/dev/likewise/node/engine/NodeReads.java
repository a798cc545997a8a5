package dev.likewise.node.engine;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.PresentMember;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads counts from memory first, registers from the store, each key in its shard. */
final class NodeReads implements Reads {
    private final ShardPlacement placement;
    private final Supplier<Generation> generation;
    private final PublishedCounts counts;
    private final Consumer<CountWatch> watches;
    private final EngineCounters counters;

    NodeReads(
            ShardPlacement placement,
            Supplier<Generation> generation,
            PublishedCounts counts,
            Consumer<CountWatch> watches,
            EngineCounters counters) {
        this.placement = placement;
        this.generation = generation;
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
        Generation now = generation.get();
        PnVector sum = PnVector.EMPTY;
        for (int shard : placement.shardsOf(subject)) {
            PnVector columns = counts.getIfPresent(now.number(), shard, subject);
            if (columns == null) {
                columns = counts.get(now.number(), shard, subject, () -> load(now, shard, subject));
            } else {
                counters.countHits.increment();
            }
            // A sum, not a merge: the shards of a subject hold different members, so each has a part of a replica's column.
            sum = PnVector.sum(sum, columns);
        }
        return sum;
    }

    @Override
    public PnVector publishedColumns(Subject subject) {
        int number = generation.get().number();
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

    private PnVector load(Generation now, int shard, Subject subject) {
        counters.countMisses.increment();
        return read(now, shard, store -> store.columns(subject));
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        return registers(keys, (shard, key) -> shard.registers(List.of(key)).get(0));
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        return registers(keys, ShardReader::registerInMemory);
    }

    private List<StoredRegister> registers(
            List<RegisterKey> keys, BiFunction<ShardReader, RegisterKey, StoredRegister> reading) {
        return read(generation.get(), store -> {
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
        Generation now = generation.get();
        return Arrays.stream(placement.shardsOf(subject))
                .mapToObj(shard -> read(now, shard, store -> store.presentMembers(subject, after, max)))
                .flatMap(List::stream)
                .sorted(Comparator.comparing(PresentMember::member, Ids.UTF8_ORDER))
                .limit(max)
                .toList();
    }

    @Override
    public List<MemberRow> likesOf(String user, Optional<MemberRow> after, int max) {
        return read(generation.get(), store -> store.memberRows(user, Relation.LIKE, after, max));
    }

    private static <T> T read(Generation now, int shard, Function<ShardReader, T> reading) {
        return read(now, store -> reading.apply(store.shard(shard)));
    }

    static <T> T read(Generation now, Function<LedgerStore, T> reading) {
        try {
            return reading.apply(now.store());
        } catch (IllegalStateException e) {
            // Readers throw this only when the store is closed: the node stops, or the recovery opens the store again.
            throw new StoreException("the store is closed for the moment; try again", e);
        }
    }
}
