package dev.likewise.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.streams.KeyValue;

/** What readers compute from the application's topics. */
public final class Readers {
    private final Function<Topic, List<KeyValue<String, String>>> records;

    /** @param records returns all committed records of a topic, in order for each key */
    public Readers(Function<Topic, List<KeyValue<String, String>>> records) {
        this.records = records;
    }

    public static JsonNode json(String text) {
        return Json.read(text.getBytes(UTF_8), JsonNode.class);
    }

    public List<JsonNode> values(Topic topic) {
        return records.apply(topic).stream().map(record -> json(record.value)).toList();
    }

    /** Returns some fields of each record, separated by spaces. */
    public List<String> fields(Topic topic, String... names) {
        return values(topic).stream()
                .map(value -> Stream.of(names)
                        .map(name -> value.path(name).asText())
                        .collect(Collectors.joining(" "))
                        .strip())
                .toList();
    }

    /** Returns what remains of a topic after compaction. */
    public Map<String, JsonNode> table(Topic topic) {
        Map<String, JsonNode> table = new TreeMap<>();
        records.apply(topic)
                .forEach(record ->
                        table.compute(record.key, (key, old) -> record.value == null ? null : json(record.value)));
        return table;
    }

    /** Adds up the counts of a compacted topic by a field. */
    public Map<String, Long> counts(Topic topic, String field) {
        return table(topic).values().stream()
                .collect(Collectors.groupingBy(
                        value -> value.get(field).asText(),
                        Collectors.summingLong(value -> value.get("count").asLong())));
    }

    /**
     * Asserts that the events, the state, the counts and the hourly counts all describe exactly these likes, and that the
     * deltas of each like alternate.
     *
     * @param likes a post and a user each, separated by a space
     */
    public void assertLikes(Set<String> likes) {
        Map<String, Long> counts =
                likes.stream().collect(Collectors.groupingBy(like -> like.split(" ")[0], Collectors.counting()));
        assertThat(counts(Topic.COUNTS, "post")).isEqualTo(counts);
        assertThat(counts(Topic.HOURLY, "post")).isEqualTo(counts);
        assertThat(table(Topic.STATE).values().stream().map(Readers::like).collect(Collectors.toSet()))
                .isEqualTo(likes);
        Set<String> replayed = new HashSet<>();
        Set<String> ids = new HashSet<>();
        for (JsonNode event : values(Topic.EVENTS)) {
            boolean isPossible = switch (event.get("delta").asInt()) {
                case 1 -> replayed.add(like(event));
                case -1 -> replayed.remove(like(event));
                default -> false;
            };
            assertThat(isPossible && ids.add(event.get("event_id").asText()))
                    .as("%s is new", event)
                    .isTrue();
        }
        assertThat(replayed).isEqualTo(likes);
    }

    public static String like(JsonNode value) {
        return value.get("post").asText() + " " + value.get("user").asText();
    }
}
