package dev.likewise.kafka.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.client.ChangeFeed.FeedPage;
import dev.likewise.crdt.UserRange;
import dev.likewise.kafka.FeedPartition;
import dev.likewise.kafka.connect.FeedOffset.Phase;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.junit.jupiter.api.Test;

class FeedOffsetTest implements OffsetStorageReader {
    private static final List<UserRange> CELLS = Stream.of(
                    "00000000-3fffffff", "40000000-7fffffff", "80000000-ffffffff")
            .map(UserRange::parse)
            .toList();
    private static final ConnectorSettings USUAL = settings("tasks.max", "1");

    private final Map<Map<String, ?>, Map<String, Object>> stored = new HashMap<>();

    private static ConnectorSettings settings(String name, String value) {
        return new ConnectorSettings(Map.of("likewise.urls", "http://127.0.0.1:1", name, value));
    }

    private FeedOffset store(String partition, String cursor) {
        FeedOffset offset = new FeedOffset(Phase.FOLLOWING, "export", "", cursor, false);
        stored.put(FeedOffset.key(USUAL, FeedPartition.parse(partition)), Map.copyOf(offset.value(USUAL)));
        return offset;
    }

    private FeedOffset load(ConnectorSettings settings) {
        return FeedOffset.load(this, settings, FeedPartition.parse("40000000-7fffffff:1/4"), CELLS);
    }

    @Test
    void halfOfASplitCellExportsAfterItsParentsCursor() {
        assertThat(load(USUAL)).isEqualTo(FeedOffset.needingExport(""));
        store("00000000-ffffffff:1/4", "grandparent");
        store("00000000-7fffffff:1/4", "parent");
        store("00000000-3fffffff:1/4", "sibling");

        assertThat(load(USUAL)).isEqualTo(FeedOffset.needingExport("parent"));
    }

    @Test
    void oldCellMapDoesNotUndoASplit() {
        store("80000000-ffffffff:3/4", "half");
        store("00000000-3fffffff:1/4", "quarter");

        assertThat(FeedOffset.divide(this, USUAL, UserRange.ALL)).isEqualTo(CELLS);
    }

    @Test
    void offsetIsResumedOnlyWithTheSameSettings() {
        FeedOffset own = store("40000000-7fffffff:1/4", "own");

        assertThat(load(settings("tasks.max", "3"))).isEqualTo(own);
        assertThat(load(settings("likewise.include", ""))).isEqualTo(FeedOffset.needingExport("own"));
        assertThat(load(settings("likewise.topic.prefix", "new"))).isEqualTo(FeedOffset.needingExport(""));
        assertThat(load(settings("likewise.topic.partitions", "13"))).isEqualTo(FeedOffset.needingExport("own"));
    }

    @Test
    void exportRemembersUnreadableRowsAndTheLastCursor() {
        FeedPage intact = new FeedPage(List.of(), List.of(), "next", true, false, List.of(), 0);

        FeedOffset offset = FeedOffset.needingExport("last")
                .after(new FeedPage(List.of(), List.of(), "first", true, false, List.of(), 1))
                .after(intact);

        assertThat(offset.isIncomplete()).isTrue();
        assertThat(offset.cursor()).isEqualTo("last");
    }

    @Override
    public <T> Map<String, Object> offset(Map<String, T> partition) {
        return stored.get(partition);
    }

    @Override
    public <T> Map<Map<String, T>, Map<String, Object>> offsets(Collection<Map<String, T>> partitions) {
        return partitions.stream().filter(stored::containsKey).collect(Collectors.toMap(key -> key, this::offset));
    }
}
