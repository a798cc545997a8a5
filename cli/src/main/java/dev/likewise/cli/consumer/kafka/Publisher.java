package dev.likewise.cli.consumer.kafka;

import dev.likewise.cli.consumer.Ledger;
import dev.likewise.cli.consumer.Ledger.Move;
import dev.likewise.cli.consumer.kafka.Checkpoint.Bookmark;
import dev.likewise.cli.shell.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * Writes each batch of the ledger to Kafka in one transaction: events, state, counts and the cursor. The ledger commits
 * after Kafka, so it is never ahead of Kafka.
 *
 * <p>After an exception nobody knows whether Kafka has committed. The publisher and its producer must not be used again;
 * a {@link Takeover} finds out.
 */
final class Publisher {
    private static final Duration COUNTS_EVERY = Duration.ofSeconds(1);

    /** So that a list of the longest ids stays far below Kafka's usual limit of 1 MiB for a record. */
    private static final int LIST_POSTS_MAX = 1_000;

    private final Producer<byte[], byte[]> producer;
    private final Records records;
    private final Time time;
    private final List<Long> stateOffsets;

    /**
     * The posts whose newest count is not in Kafka. Each transaction writes its additions to the cursor's topic. So the
     * next sink writes these counts, also if the post never gets a like again.
     */
    private final Set<String> owed;

    private Checkpoint checkpoint;
    private long countedNanos;

    Publisher(Producer<byte[], byte[]> producer, Records records, Takeover.Start start, Time time) {
        this.producer = producer;
        this.records = records;
        this.time = time;
        stateOffsets = new ArrayList<>(start.stateOffsets());
        owed = new HashSet<>(start.owed());
        checkpoint = start.checkpoint();
        // The sink before may have written counts a moment ago.
        countedNanos = time.nanos();
    }

    /** Returns false if there was nothing to write. */
    boolean publish(List<Move> moves, Ledger.Batch batch) {
        boolean countsAreDue = time.nanos() - countedNanos >= COUNTS_EVERY.toNanos();
        // A cursor without moves can wait: to read those changes again would make no move either.
        if (moves.isEmpty()
                && (!countsAreDue || (owed.isEmpty() && batch.cursor().equals(checkpoint.cursor())))) {
            return false;
        }
        long startMillis = System.currentTimeMillis();
        producer.beginTransaction();
        Map<Integer, Future<RecordMetadata>> lastStates = new HashMap<>();
        List<String> newlyOwed = new ArrayList<>();
        String idPrefix = checkpoint.history() + "." + (checkpoint.number() + 1) + ".";
        for (int i = 0; i < moves.size(); i++) {
            Records.OfMove made = records.of(moves.get(i), idPrefix + i, batch);
            lastStates.put(made.state().partition(), producer.send(made.state()));
            if (made.event() != null) {
                producer.send(made.event());
                String post = moves.get(i).change().key().subject().id();
                if (owed.add(post)) {
                    newlyOwed.add(post);
                }
            }
        }
        checkpoint = checkpoint.next(batch.cursor(), countsAreDue ? sendCounts(batch) : sendOwed(newlyOwed));
        producer.send(records.note(Checkpoint.KEY, checkpoint));
        producer.commitTransaction();

        if (countsAreDue) {
            countedNanos = time.nanos();
        }
        lastStates.forEach((partition, last) ->
                stateOffsets.set(partition, Topics.await(last).offset() + 1));
        new Bookmark(checkpoint.history(), stateOffsets, startMillis).writeTo(batch);
        return true;
    }

    /** Returns how many lists of owed posts there are now: none. */
    private int sendCounts(Ledger.Batch batch) {
        owed.forEach(post -> producer.send(records.count(post, batch.count(post))));
        owed.clear();
        return 0;
    }

    /** Returns how many lists of owed posts there are now. */
    private int sendOwed(List<String> posts) {
        int lists = checkpoint.owedLists();
        for (int from = 0; from < posts.size(); from += LIST_POSTS_MAX) {
            List<String> list = posts.subList(from, Math.min(posts.size(), from + LIST_POSTS_MAX));
            producer.send(records.note(Checkpoint.owedKey(lists++), Map.of("posts", list)));
        }
        return lists;
    }
}
