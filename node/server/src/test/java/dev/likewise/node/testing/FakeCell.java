package dev.likewise.node.testing;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.replication.cells.CellIdentity.Offer;
import java.util.Optional;

/** A cell that accepts any map. */
public final class FakeCell implements OwnCell {
    private final String name;
    private final Reads reads;
    private volatile CellMap map = CellMap.EMPTY;

    FakeCell(Reads reads) {
        this("main", reads);
    }

    FakeCell(String name, Reads reads) {
        this.name = name;
        this.reads = reads;
    }

    @Override
    public String name() {
        return name;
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
    public Optional<String> outsideInstallation() {
        return Optional.empty();
    }

    @Override
    public Optional<String> whyOutdated() {
        return Optional.empty();
    }

    @Override
    public boolean hasData() {
        return false;
    }

    @Override
    public boolean isSplitting() {
        return false;
    }

    @Override
    public synchronized void mergeMap(Offer offer) {
        CellMap received = offer.map();
        map = CellMap.merge(map, received);
    }

    @Override
    public Optional<Reads> reads(UserRange range) {
        return range.equals(range()) ? Optional.of(reads) : Optional.empty();
    }
}
