package dev.likewise.cli.consumer.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.cli.consumer.Ledger;
import dev.likewise.cli.consumer.Ledger.Cause;
import dev.likewise.cli.consumer.Ledger.Move;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.Change;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.json.JsonText;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;

/** The keys, values and partitions of the records that readers see. docs/kafka.md describes them. */
final class Records {
    /**
     * A header of a state record: the partition of this user's events, if it is not that of the post. The ledger has the
     * same in a row of the sink.
     */
    private static final String OWN_PARTITION = "events-partition";

    private final Topics topics;
    private final int eventPartitions;
    private final int statePartitions;
    private final int countPartitions;
    private final long spreadAbove;

    /** @param spreadAbove the count of a post above which its new users get partitions of their own */
    Records(Topics topics, int eventPartitions, Checkpoint checkpoint, long spreadAbove) {
        this.topics = topics;
        this.eventPartitions = eventPartitions;
        this.statePartitions = checkpoint.statePartitions();
        this.countPartitions = checkpoint.countPartitions();
        this.spreadAbove = spreadAbove;
    }

    /**
     * The records of one move.
     *
     * @param event {@code null} if the count has not changed
     */
    record OfMove(ProducerRecord<byte[], byte[]> state, ProducerRecord<byte[], byte[]> event) {}

    /** @param id for the event. The feed's id would not be unique: a tap can come again after mending has taken it back */
    OfMove of(Move move, String id, Ledger.Batch batch) {
        RegisterKey like = move.change().key();
        byte[] key = stateKey(like);
        byte[] own = batch.get(key);
        // Only a new user: the events of a known user would overtake the earlier ones in the post's partition.
        if (move.isNew() && move.count() > spreadAbove) {
            own = Ids.utf8(Integer.toString(partition(key, eventPartitions)));
            batch.put(key, own);
        }
        boolean dropped = move.cause() == Cause.DROPPED;
        ProducerRecord<byte[], byte[]> state = new ProducerRecord<>(
                topics.state(), partition(key, statePartitions), key, dropped ? null : line(move.change()));
        if (own != null && dropped) {
            batch.delete(key);
        } else if (own != null) {
            state.headers().add(OWN_PARTITION, own);
        }
        if (move.delta() == 0) {
            return new OfMove(state, null);
        }
        byte[] post = Ids.utf8(like.subject().id());
        // The remainder matters only if the topic was created again with fewer partitions.
        int partition = own == null
                ? partition(post, eventPartitions)
                : Integer.parseInt(new String(own, UTF_8)) % eventPartitions;
        return new OfMove(state, new ProducerRecord<>(topics.events(), partition, post, event(move, id)));
    }

    /** Puts a record of the state's topic into the ledger. */
    static void restore(ConsumerRecord<byte[], byte[]> state, Ledger.Batch batch) {
        if (state.value() == null) {
            JsonObject key = JsonObject.read(state.key());
            String post = key.text("post");
            batch.restoreDropped(key.has("user") ? RegisterKey.like(post, key.text("user")) : RegisterKey.base(post));
        } else {
            batch.restore(Change.decode(state.value()).get(0));
        }
        Header own = state.headers().lastHeader(OWN_PARTITION);
        if (own != null) {
            batch.put(state.key(), own.value());
        } else if (batch.get(state.key()) != null) {
            batch.delete(state.key());
        }
    }

    /** A count of 0 is a tombstone, so that the name of a forgotten post leaves the topic. */
    ProducerRecord<byte[], byte[]> count(String post, long count) {
        byte[] key = Ids.utf8(post);
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("post", post);
        value.put("count", count);
        return new ProducerRecord<>(
                topics.counts(), partition(key, countPartitions), key, count == 0 ? null : json(value));
    }

    /** A record of the cursor's topic. */
    ProducerRecord<byte[], byte[]> note(String key, Object value) {
        return new ProducerRecord<>(topics.cursor().topic(), topics.cursor().partition(), Ids.utf8(key), json(value));
    }

    /** What an event says of its cause. Each cause but {@code tap} is the first start, or mending. */
    static String name(Cause cause) {
        return switch (cause) {
            case TAP -> "tap";
            case EXPORT -> "export";
            case DROPPED -> "missing";
        };
    }

    private static byte[] event(Move move, String id) {
        Change change = move.change();
        Map<String, Object> event = new LinkedHashMap<>();
        event.put("event_id", id);
        event.put(
                "type",
                change.key().isBase() ? "base_count_changed" : move.delta() > 0 ? "like_created" : "like_removed");
        event.putAll(names(change.key()));
        if (!change.author().isEmpty()) {
            event.put("post_author", change.author());
        }
        event.put("at", change.at());
        event.put("delta", move.delta());
        event.put("region", change.version().replica().region());
        event.put("version", change.version().toString());
        event.put("cause", name(move.cause()));
        return json(event);
    }

    /** Compaction compares the bytes of keys, so they must never change. */
    private static byte[] stateKey(RegisterKey like) {
        return json(names(like));
    }

    private static Map<String, Object> names(RegisterKey like) {
        Map<String, Object> names = new LinkedHashMap<>();
        names.put("post", like.subject().id());
        if (!like.isBase()) {
            names.put("user", like.member());
        }
        return names;
    }

    /** A line of the feed, without its line break. */
    private static byte[] line(Change change) {
        byte[] line = Change.encode(List.of(change));
        return Arrays.copyOf(line, line.length - 1);
    }

    private static byte[] json(Object value) {
        return Ids.utf8(JsonText.of(value));
    }

    /** As Kafka's own producer does it. So a reader can join these topics with its own that are keyed by post. */
    private static int partition(byte[] key, int partitions) {
        return Utils.toPositive(Utils.murmur2(key)) % partitions;
    }
}
