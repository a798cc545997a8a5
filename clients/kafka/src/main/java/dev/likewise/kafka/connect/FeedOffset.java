package dev.likewise.kafka.connect;

import dev.likewise.client.ChangeFeed;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.crdt.UserRange;
import dev.likewise.kafka.FeedPartition;
import dev.likewise.kafka.Topic;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * How far a partition of the change feed has been read. Empty strings stand for missing values.
 *
 * @param export the id of the latest export
 * @param exportCursor where an unfinished export continues
 * @param cursor where the changes continue. Before and during an export, that export must not be older than this.
 * @param isIncomplete whether the export lacks unreadable rows, so that the absence of a register proves nothing
 */
record FeedOffset(Phase phase, String export, String exportCursor, String cursor, boolean isIncomplete) {
    enum Phase {
        NEEDS_EXPORT,
        EXPORTING,
        FOLLOWING
    }

    static FeedOffset needingExport(String notBefore) {
        return new FeedOffset(Phase.NEEDS_EXPORT, "", "", notBefore, false);
    }

    /** Returns the offset after a page that was read at this one. */
    FeedOffset after(ChangeFeed.FeedPage page) {
        String id = phase == Phase.NEEDS_EXPORT ? Long.toHexString(new SecureRandom().nextLong()) : export;
        boolean lacksRows = isIncomplete || page.unreadableRows() > 0;
        return phase == Phase.FOLLOWING || !page.more()
                ? new FeedOffset(Phase.FOLLOWING, id, "", page.cursor(), lacksRows)
                : new FeedOffset(Phase.EXPORTING, id, page.cursor(), cursor, lacksRows);
    }

    /** Returns the key under which Kafka Connect stores the offset of a partition. */
    static Map<String, String> key(ConnectorSettings settings, FeedPartition partition) {
        // A single entry, because Connect compares the serialized keys, and so the order of the entries.
        return Map.of("partition", settings.topic(Topic.CHANGES) + ":" + partition);
    }

    /** Returns the stored form, with the settings for which it is valid. */
    Map<String, String> value(ConnectorSettings settings) {
        return Map.of(
                "phase",
                phase.name(),
                "export",
                export,
                "export_cursor",
                exportCursor,
                "cursor",
                cursor,
                "incomplete",
                Boolean.toString(isIncomplete),
                "settings",
                fingerprint(settings));
    }

    private static String fingerprint(ConnectorSettings settings) {
        return settings.partitions() + " " + settings.included();
    }

    /**
     * Returns the stored offset of a partition. A new half of a split cell has none, and needs an export that includes
     * what has been read from the whole cell. Blocks.
     *
     * @param ranges the current ranges of all cells
     */
    static FeedOffset load(
            OffsetStorageReader storage, ConnectorSettings settings, FeedPartition partition, List<UserRange> ranges) {
        UserRange own = partition.users();
        List<Map<String, String>> narrowestFirst = ranges.stream()
                .filter(first -> first.from() <= own.from())
                .flatMap(first -> ranges.stream()
                        .filter(last -> last.to() >= own.to())
                        .map(last -> new UserRange(first.from(), last.to())))
                .sorted(Comparator.comparingLong(users -> users.to() - users.from()))
                .map(users -> key(settings, new FeedPartition(users, partition.slice())))
                .toList();
        Map<Map<String, String>, Map<String, Object>> stored = storage.offsets(narrowestFirst);
        for (Map<String, String> key : narrowestFirst) {
            if (stored.get(key) != null) {
                FeedOffset offset = parse(stored.get(key), settings);
                return key.equals(key(settings, partition)) ? offset : needingExport(offset.cursor);
            }
        }
        return needingExport("");
    }

    /**
     * Divides a range as far as its halves have been read. Returning to a whole range, which a gateway with an old map
     * may list, could retract likes that the halves' cursors have already passed. Blocks.
     */
    static Stream<UserRange> divide(OffsetStorageReader storage, ConnectorSettings settings, UserRange users) {
        int slices = settings.getInt(ConnectorSettings.SLICES);
        List<UserRange> halves = List.of(users.halfWith(users.from()), users.halfWith(users.middle()));
        List<Map<String, String>> keys = halves.stream()
                .flatMap(half -> IntStream.range(0, slices)
                        .mapToObj(index -> key(settings, new FeedPartition(half, new ShardSlice(index, slices)))))
                .toList();
        return storage.offsets(keys).values().stream().anyMatch(Objects::nonNull)
                ? halves.stream().flatMap(half -> divide(storage, settings, half))
                : Stream.of(users);
    }

    private static FeedOffset parse(Map<String, Object> value, ConnectorSettings settings) {
        FeedOffset offset = new FeedOffset(
                Phase.valueOf((String) value.get("phase")),
                (String) value.get("export"),
                (String) value.get("export_cursor"),
                (String) value.get("cursor"),
                value.get("incomplete").equals("true"));
        return value.get("settings").equals(fingerprint(settings)) ? offset : needingExport(offset.cursor);
    }
}
