package dev.likewise.node.http;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import java.util.Optional;

/** The cell "main". It takes each map. */
final class FakeCell implements OwnCell {
    private final Reads reads;
    private volatile CellMap map = CellMap.EMPTY;

    FakeCell(Reads reads) {
        this.reads = reads;
    }

    @Override
    public String name() {
        return "main";
    }

    @Override
    public CellMap map() {
        return map;
    }

    @Override
    public UserRange range() {
        return map.rangeOf(name());
    }

    @Override
    public boolean hasData() {
        return false;
    }

    @Override
    public boolean isDividing() {
        return false;
    }

    @Override
    public synchronized void learn(CellMap heard) {
        map = CellMap.merge(map, heard);
    }

    @Override
    public Optional<Reads> reads(UserRange range) {
        return range.equals(range()) ? Optional.of(reads) : Optional.empty();
    }
}
