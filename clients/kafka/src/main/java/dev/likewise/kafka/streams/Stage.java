package dev.likewise.kafka.streams;

import dev.likewise.kafka.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;

/** A processor of {@link LikesTopology}. Kafka Streams calls each instance from one thread at a time. */
abstract class Stage<V> extends ContextualProcessor<String, V, String, Emitted> {
    /** Declares a store in RocksDB that is backed by a changelog topic. */
    static <T> StoreBuilder<KeyValueStore<String, T>> store(String name, Class<T> type) {
        return Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(name), Serdes.String(), Json.serde(type));
    }

    /** Declares a store in the heap that is backed by a changelog topic. */
    static <T> StoreBuilder<KeyValueStore<String, T>> smallStore(String name, Class<T> type) {
        return Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore(name), Serdes.String(), Json.serde(type));
    }

    /** Reads a few entries into memory, so that the caller can modify their store, and closes the iterator. */
    static <K, T> List<KeyValue<K, T>> take(KeyValueIterator<K, T> entries, int limit) {
        try (entries) {
            List<KeyValue<K, T>> taken = new ArrayList<>();
            while (taken.size() < limit && entries.hasNext()) {
                taken.add(entries.next());
            }
            return taken;
        }
    }

    /** Adds to a stored sum and returns the result. A sum of 0 is deleted, so that no erased id remains. */
    static long add(KeyValueStore<String, Long> sums, String key, long delta) {
        long sum = Objects.requireNonNullElse(sums.get(key), 0L) + delta;
        sums.put(key, sum == 0 ? null : sum);
        return sum;
    }

    final void emit(String key, Emitted value) {
        context().forward(new Record<>(key, value, now()));
    }

    final long now() {
        return context().currentSystemTimeMs();
    }

    final void every(Duration interval, Runnable task) {
        context().schedule(interval, PunctuationType.WALL_CLOCK_TIME, time -> task.run());
    }
}
