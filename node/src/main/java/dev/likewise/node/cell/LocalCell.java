package dev.likewise.node.cell;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.DatedTaps.NotWrittenException;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.engine.Engine;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's cell. It follows the {@link StoredMap} in the registers, whoever has written it. The commit that brings a
 * new map also moves the engine's fence, before any tap of that commit is answered. Safe for all threads.
 */
public final class LocalCell implements OwnCell, Engine.CommitWatch, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalCell.class);

    /** @param half counts the range while the node also has other registers; otherwise {@code null} */
    private record State(StoredMap stored, UserRange range, RegisterCounts half) {}

    private final String name;
    private final ShardPlacement placement;
    private final Engine engine;
    private final Worker counting;
    private volatile State state = new State(StoredMap.NONE, UserRange.ALL, null);

    /** Give it to {@link Engine#watchCommits}, and call {@link #load} before the first tap. */
    public LocalCell(String name, ShardPlacement placement, Engine engine, Supervisor supervisor) {
        this.counting = supervisor.worker("split-counts");
        this.name = name;
        this.placement = placement;
        this.engine = engine;
    }

    /** Reads the map from the store. Blocks. */
    public void load() {
        StoredMap[] all = {StoredMap.NONE};
        for (int shard : placement.shardsOf(StoredMap.SUBJECT)) {
            engine.store()
                    .shard(shard)
                    .forEachRegisterOf(
                            StoredMap.SUBJECT, (key, stored) -> all[0] = all[0].merge(mapIn(stored.register())));
        }
        take(all[0]);
    }

    private static StoredMap mapIn(Register register) {
        return register.present() ? StoredMap.of(register.body()) : StoredMap.NONE;
    }

    @Override
    public void durable(long number, Commit commit, CountWatch counts) {
        RegisterCounts half = state.half();
        if (half != null) {
            half.apply(number, commit, counts);
        }
        StoredMap found = StoredMap.NONE;
        for (RegisterWrite write : commit.registers()) {
            if (write.key().subject().equals(StoredMap.SUBJECT)) {
                found = found.merge(mapIn(write.after().register()));
            }
        }
        if (!found.isNone() && take(found)) {
            counts.changedAll();
        }
    }

    @Override
    public void reopened() {
        RegisterCounts half = state.half();
        if (half != null) {
            half.forgetAll();
        }
        load();
    }

    /** Merges a durable map; true if this node counts in another way now. */
    private synchronized boolean take(StoredMap found) {
        State before = state;
        StoredMap stored = before.stored().merge(found);
        UserRange range = stored.rangeOf(name);
        boolean dividing = !range.equals(stored.held());
        if (range.equals(before.range()) && dividing == (before.half() != null)) {
            state = new State(stored, range, before.half());
            return false;
        }
        // The map comes first: whoever is refused by the fence asks for it.
        state = new State(stored, range, dividing ? new RegisterCounts(range, placement, engine) : null);
        engine.takeOnly(range, dividing);
        if (before.half() != null) {
            before.half().close();
        }
        if (dividing) {
            state.half().countAhead(counting);
        }
        LOG.info("cell {} has {}{}; the map is {}", name, range, dividing ? ", and divides" : "", stored.map());
        return true;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public CellMap map() {
        return state.stored().map();
    }

    @Override
    public UserRange range() {
        return state.range();
    }

    /** The users whose registers this node has. While the cell divides, these are the users of both halves. */
    public UserRange held() {
        return state.stored().held();
    }

    @Override
    public boolean isDividing() {
        return state.half() != null;
    }

    @Override
    public void learn(CellMap heard) {
        State now = state;
        StoredMap next = now.stored().with(heard);
        if (next.equals(now.stored())) {
            return;
        }
        if (!next.map().isComplete()) {
            throw new IllegalArgumentException("map: " + next.map() + " (expected: a cell for each user)");
        }
        if (now.stored().isNone()) {
            write(first(heard));
        } else if (next.rangeOf(name).equals(now.range()) && hasSameCells(now.stored(), next)) {
            write(next);
        } else {
            // A division needs more than the map, and only the cell's own records bring all of it.
            throw new IllegalArgumentException("map: " + heard + " changes the users of cell " + name + ", which has "
                    + now.range() + " (expected: news of the own division comes from the cell's own nodes)");
        }
    }

    private boolean hasSameCells(StoredMap before, StoredMap after) {
        long own = before.rangeOf(name).from();
        return own == UserRange.POSITIONS
                || before.map()
                        .cellOf(own)
                        .name()
                        .equals(after.map().cellOf(own).name());
    }

    private StoredMap first(CellMap heard) {
        UserRange range = heard.rangeOf(name);
        if (range.isEmpty()) {
            throw new IllegalArgumentException(
                    "map: " + heard + " (expected: a map with this node's cell, " + name + "; see the setting cell)");
        }
        engine.refusal().ifPresent(why -> {
            // A node that still joins may look empty.
            throw new NotWrittenException(why);
        });
        if (!range.isAll() && hasData()) {
            throw new IllegalArgumentException("map: " + heard + ", but cell " + name
                    + " has data already (expected: a first map that gives it all users; then divide it)");
        }
        return new StoredMap(heard, name, range);
    }

    /** Likes have the lowest relation, so the first register of a shard is a like if it has one. */
    @Override
    public boolean hasData() {
        return IntStream.range(0, placement.shards())
                .mapToObj(shard -> engine.reads().registersOf(shard, Optional.empty(), 1))
                .anyMatch(first ->
                        !first.isEmpty() && first.get(0).key().subject().relation() != Relation.CELLS);
    }

    /**
     * Merges a map into the own one, also if that changes the own range: it begins a division, or gives one up. Blocks.
     *
     * @throws NotWrittenException if the node takes no writes now
     */
    public void change(CellMap map) {
        StoredMap now = state.stored();
        write(now.isNone() ? new StoredMap(map, map.cellOf(0).name(), UserRange.ALL) : now.with(map));
    }

    /**
     * Ends a division: all nodes of this half go back to their columns. Call this only when the links to the other half
     * are cut, and the columns of each node count only this half. Blocks.
     *
     * @param half the own range in that division. Another node may have ended it and begun the next one meanwhile.
     * @throws NotWrittenException if the node takes no writes now
     */
    void divided(UserRange half) {
        write(new StoredMap(state.stored().map(), name, half));
    }

    StoredMap stored() {
        return state.stored();
    }

    private void write(StoredMap stored) {
        try {
            DatedTaps.change(engine, Map.of(stored.key(), CountingRule.put(0, stored.body())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotWrittenException("the node stops");
        }
    }

    @Override
    public Optional<Reads> reads(UserRange range) {
        State now = state;
        if (range.equals(now.range())) {
            return Optional.of(now.half() == null ? engine.reads() : new CellReads(engine.reads(), now::half));
        }
        return Optional.empty();
    }

    /** Reads of the own range, whatever it is at the time of each call. */
    public Reads ownReads() {
        return new CellReads(engine.reads(), () -> state.half());
    }

    @Override
    public synchronized void close() {
        counting.cancel();
        if (state.half() != null) {
            state.half().close();
        }
    }
}
