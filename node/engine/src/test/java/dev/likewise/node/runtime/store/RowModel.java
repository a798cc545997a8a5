package dev.likewise.node.runtime.store;

import dev.likewise.node.runtime.store.Database.RowVisitor;
import dev.likewise.node.runtime.store.Keys.Family;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The model of a {@link Database}: sorted maps, and random batches that change them. */
final class RowModel {
    static final List<Family> FAMILIES = List.of(Family.REGISTERS, Family.COUNTERS, Family.LOG);

    /** Few bytes, so that keys collide and are prefixes of each other. They include the extremes of both signs. */
    private static final byte[] ALPHABET = {0, 127, -128, -1};

    private static final int[] PREFIX_BYTES = {0, 3, 7};

    private final Map<Family, NavigableMap<byte[], byte[]>> families = new EnumMap<>(Family.class);

    RowModel() {
        FAMILIES.forEach(family -> families.put(family, new TreeMap<>(Arrays::compareUnsigned)));
    }

    RowModel copy() {
        RowModel copy = new RowModel();
        families.forEach((family, rows) -> copy.of(family).putAll(rows));
        return copy;
    }

    NavigableMap<byte[], byte[]> of(Family family) {
        return families.get(family);
    }

    static Family family(SplittableRandom random) {
        return FAMILIES.get(random.nextInt(FAMILIES.size()));
    }

    static byte[] key(SplittableRandom random) {
        int prefix = PREFIX_BYTES[random.nextInt(PREFIX_BYTES.length)];
        byte[] key = new byte[prefix + random.nextInt(1, 4)];
        for (int i = prefix; i < key.length; i++) {
            key[i] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return key;
    }

    /** Returns two keys in ascending order, which may be equal. */
    static byte[][] bounds(SplittableRandom random) {
        byte[][] bounds = {key(random), key(random)};
        Arrays.sort(bounds, Arrays::compareUnsigned);
        return bounds;
    }

    /** Applies some random changes, and returns the batch that makes the same changes. */
    Batch change(SplittableRandom random) {
        Batch batch = new Batch();
        for (int changes = random.nextInt(1, 20); changes > 0; changes--) {
            Family family = family(random);
            int kind = random.nextInt(100);
            if (kind < 2) {
                byte[][] bounds = bounds(random);
                batch.key().raw(bounds[0]);
                batch.value().raw(bounds[1]);
                batch.deleteRange(family);
                of(family).subMap(bounds[0], bounds[1]).clear();
            } else if (kind < 25) {
                byte[] key = key(random);
                batch.key().raw(key);
                batch.delete(family);
                of(family).remove(key);
            } else {
                byte[] key = key(random);
                byte[] value = new byte[random.nextInt(30)];
                random.nextBytes(value);
                batch.key().raw(key);
                batch.put(family, value);
                of(family).put(key, value);
            }
        }
        return batch;
    }

    /** Returns all rows in the form of {@link #allOf}. */
    List<String> all() {
        return FAMILIES.stream().flatMap(family -> text(of(family)).stream()).toList();
    }

    /** Returns all rows that a database has in the families of the model. */
    static List<String> allOf(Database database) {
        List<String> rows = new ArrayList<>();
        for (Family family : FAMILIES) {
            rows.addAll(scanned(
                    Integer.MAX_VALUE,
                    visitor -> database.scan(family, new byte[0], StoreFiles.BEYOND, true, visitor)));
        }
        return rows;
    }

    /** Runs a scan, and stops it after a number of rows. */
    static List<String> scanned(int limit, Consumer<RowVisitor> scan) {
        List<String> rows = new ArrayList<>();
        scan.accept((key, value) -> rows.add(text(key, value)) && rows.size() < limit);
        return rows;
    }

    static List<String> text(Map<byte[], byte[]> rows) {
        return rows.entrySet().stream()
                .map(row -> text(row.getKey(), row.getValue()))
                .toList();
    }

    private static String text(byte[] key, byte[] value) {
        return HexFormat.of().formatHex(key) + "=" + HexFormat.of().formatHex(value);
    }
}
