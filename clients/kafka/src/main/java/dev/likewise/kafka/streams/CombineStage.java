package dev.likewise.kafka.streams;

import dev.likewise.kafka.streams.Emitted.ForPost;
import dev.likewise.kafka.streams.Emitted.PostDelta;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;

/**
 * Adds up a hot post's deltas before they are repartitioned, so that its partition receives about two records per
 * second from each merge task instead of one per like. A post's first delta in each second is not delayed, and
 * neither are its settings.
 */
final class CombineStage extends Stage<ForPost> {
    static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final String PENDING = "pending-deltas";

    /** An import can spread a post's likes over so many hours that the sum would be slow to update. */
    private static final int ENTRIES_MAX = 16;

    /** The posts that have had a delta in this interval, including all that are in {@link #pending}. */
    private final Set<String> seen = new HashSet<>();

    private KeyValueStore<String, PostDelta> pending;

    static List<StoreBuilder<?>> stores() {
        return List.of(smallStore(PENDING, PostDelta.class).withCachingEnabled());
    }

    @Override
    public void init(ProcessorContext<String, Emitted> context) {
        super.init(context);
        pending = context.getStateStore(PENDING);
        take(pending.all(), Integer.MAX_VALUE).forEach(entry -> seen.add(entry.key));
        every(INTERVAL, () -> {
            take(pending.all(), Integer.MAX_VALUE).forEach(entry -> flush(entry.key, entry.value));
            seen.clear();
        });
    }

    @Override
    public void process(Record<String, ForPost> input) {
        if (!(input.value() instanceof PostDelta delta) || seen.add(input.key())) {
            emit(input.key(), input.value());
            return;
        }
        PostDelta earlier = pending.get(input.key());
        PostDelta sum = earlier == null ? delta : earlier.followedBy(delta);
        if (sum.hours().size() < ENTRIES_MAX) {
            pending.put(input.key(), sum);
        } else {
            flush(input.key(), sum);
        }
    }

    private void flush(String post, PostDelta sum) {
        pending.put(post, null);
        emit(post, sum);
    }
}
