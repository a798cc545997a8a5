package dev.likewise.node.cell;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * What a cluster has stored about cells: the map, and its own place in it.
 *
 * <p>Each change is one register with the whole value, so a node never sees a part of a map. The key is a hash of the
 * value, so no change replaces another one. A node merges all these registers.
 *
 * @param holder the cell that this cluster is; while it divides, the cell that it was before
 * @param held the users whose registers this cluster has. It shrinks when a division ends, and never grows.
 */
record StoredMap(CellMap map, String holder, UserRange held) {
    static final Subject SUBJECT = new Subject(Relation.CELLS, "map");
    /** A cluster that is no cell. */
    static final StoredMap NONE = new StoredMap(CellMap.EMPTY, "", UserRange.ALL);

    private static final int FORMAT = 1;
    private static final Comparator<StoredMap> LATEST_FIRST = Comparator.comparing(StoredMap::isNone)
            .thenComparingLong(stored -> stored.held.to() - stored.held.from())
            .thenComparingLong(stored -> stored.held.from())
            .thenComparing(StoredMap::holder);

    boolean isNone() {
        return holder.isEmpty();
    }

    StoredMap merge(StoredMap other) {
        StoredMap latest = LATEST_FIRST.compare(this, other) <= 0 ? this : other;
        return new StoredMap(CellMap.merge(map, other.map), latest.holder, latest.held);
    }

    StoredMap with(CellMap more) {
        return new StoredMap(CellMap.merge(map, more), holder, held);
    }

    /**
     * The users of a node in this cluster. A node whose cell has none of this cluster's users is a guest: it has joined
     * to become a new cell. It serves what its host serves. While the host divides into other cells, a guest belongs
     * to neither half, and serves nobody.
     */
    UserRange rangeOf(String cell) {
        UserRange named = map.rangeOf(cell);
        if (!named.isEmpty() && held.from() <= named.from() && named.to() <= held.to()) {
            return named;
        }
        return map.rangeOf(holder).equals(held) ? held : UserRange.NONE;
    }

    RegisterKey key() {
        String all = holder + " " + held + " " + map.entries();
        return new RegisterKey(
                SUBJECT, UUID.nameUUIDFromBytes(all.getBytes(UTF_8)).toString());
    }

    /** @throws IllegalArgumentException if the map does not fit into a register */
    Body body() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(new DeflaterOutputStream(bytes))) {
            out.writeByte(FORMAT);
            out.writeUTF(holder);
            out.writeLong(held.from());
            out.writeLong(held.to());
            out.writeShort(map.entries().size());
            for (CellMap.Entry entry : map.entries()) {
                out.writeUTF(entry.name());
                out.writeLong(entry.version());
                out.writeLong(entry.from());
                out.writeUTF(String.join(" ", entry.urls()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (bytes.size() > Body.BYTES_MAX) {
            throw new IllegalArgumentException("map: " + bytes.size() + " bytes when compressed (expected: at most "
                    + Body.BYTES_MAX + "; use fewer or shorter URLs)");
        }
        return Body.of(Body.UNRANKED, bytes.toByteArray());
    }

    /** @throws IllegalArgumentException if the bytes are no map that this version can read */
    static StoredMap of(Body body) {
        try (DataInputStream in =
                new DataInputStream(new InflaterInputStream(new ByteArrayInputStream(body.bytes())))) {
            int format = in.readByte();
            if (format != FORMAT) {
                throw new IllegalArgumentException("map of cells: format " + format + " (expected: " + FORMAT + ")");
            }
            String holder = in.readUTF();
            UserRange held = new UserRange(in.readLong(), in.readLong());
            List<CellMap.Entry> entries = new ArrayList<>();
            for (int left = in.readShort(); left > 0; left--) {
                entries.add(new CellMap.Entry(in.readUTF(), in.readLong(), in.readLong(), urls(in.readUTF())));
            }
            return new StoredMap(CellMap.of(entries), holder, held);
        } catch (IOException e) {
            throw new IllegalArgumentException("map of cells: damaged", e);
        }
    }

    private static List<String> urls(String joined) {
        return joined.isEmpty() ? List.of() : List.of(joined.split(" "));
    }
}
