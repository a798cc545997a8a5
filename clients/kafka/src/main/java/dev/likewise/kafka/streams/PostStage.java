package dev.likewise.kafka.streams;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.crdt.Relation;
import dev.likewise.kafka.Json;
import dev.likewise.kafka.Register;
import dev.likewise.kafka.Topic;
import dev.likewise.kafka.streams.Emitted.CountChanged;
import dev.likewise.kafka.streams.Emitted.ForPost;
import dev.likewise.kafka.streams.Emitted.Loaded;
import dev.likewise.kafka.streams.Emitted.Output;
import dev.likewise.kafka.streams.Emitted.PostDelta;
import dev.likewise.kafka.streams.Emitted.PostSetting;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;

/**
 * Keeps each post's count, settings and likes per hour, and credits the count to the post's current author.
 *
 * <p>A post's likes and the flag that hides its count arrive through different partitions, hours apart in a large
 * export. Every count is therefore published as hidden until all partitions are {@link Loaded}. A scan then publishes
 * them again.
 */
final class PostStage extends Stage<ForPost> {
    private static final String POSTS = "posts";
    private static final String HOURS = "hours";
    private static final String LOAD = "initial-load";

    /** @param authors the version of each present author register */
    record Post(long count, boolean hidden, Map<String, String> authors) {
        static final Post NONE = new Post(0, false, Map.of());

        /** As on a node, the newest register wins. */
        Optional<String> author() {
            return authors.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
        }

        Post with(Register setting) {
            if (setting.relation() == Relation.HIDES_COUNT.id()) {
                return new Post(count, setting.weight() > 0, authors);
            }
            Map<String, String> changed = new TreeMap<>(authors);
            changed.compute(setting.element(), (author, old) -> setting.weight() > 0 ? setting.version() : null);
            return new Post(count, hidden, changed);
        }
    }

    /**
     * The progress of the initial load.
     *
     * @param loaded the partitions that have reported
     * @param from the next post to publish again once all have, or {@code null} after the last
     */
    record Load(SortedSet<Integer> loaded, String from) {}

    record PostCount(String post, long count, boolean hidden, String author) {}

    record HourKey(String post, String hour) {}

    record HourCount(String post, String hour, long count) {}

    private final int partitions;

    private KeyValueStore<String, Post> posts;
    private KeyValueStore<String, Long> hours;
    private KeyValueStore<String, Load> loads;

    /** A copy of the only entry of {@link #loads}. */
    private Load load;

    PostStage(StreamsSettings settings) {
        partitions = settings.partitions();
    }

    static List<StoreBuilder<?>> stores() {
        return List.of(
                store(POSTS, Post.class).withCachingEnabled(),
                store(HOURS, Long.class).withCachingEnabled(),
                smallStore(LOAD, Load.class));
    }

    @Override
    public void init(ProcessorContext<String, Emitted> context) {
        super.init(context);
        posts = context.getStateStore(POSTS);
        hours = context.getStateStore(HOURS);
        loads = context.getStateStore(LOAD);
        load = Objects.requireNonNullElse(loads.get(LOAD), new Load(new TreeSet<>(), ""));
        every(MergeStage.SWEEP_STEP, this::continuePublishing);
    }

    @Override
    public void process(Record<String, ForPost> input) {
        String id = input.key();
        if (input.value() instanceof PostDelta delta) {
            update(
                    id,
                    post -> new Post(post.count() + delta.count(), post.hidden(), post.authors()),
                    delta.newestMillis());
            delta.hours().forEach((hour, likes) -> addToHour(id, hour, likes));
        } else if (input.value() instanceof PostSetting setting) {
            update(id, post -> post.with(setting.register()), 0);
        } else if (input.value() instanceof Loaded report && load.loaded().add(report.partition())) {
            loads.put(LOAD, load);
        }
    }

    private void update(String id, UnaryOperator<Post> change, long newestMillis) {
        Post before = Objects.requireNonNullElse(posts.get(id), Post.NONE);
        Post after = change.apply(before);
        posts.put(id, after.equals(Post.NONE) ? null : after);

        Optional<PostCount> count = countOf(id, after);
        if (!count.equals(countOf(id, before))) {
            emit(id, new Output(Topic.COUNTS, count.orElse(null)));
        }
        if (before.author().equals(after.author())) {
            credit(after, new CountChanged(id, before.count(), after.count(), newestMillis));
        } else {
            credit(before, new CountChanged(id, before.count(), 0, 0));
            credit(after, new CountChanged(id, 0, after.count(), 0));
        }
    }

    /** A hidden count of 0 has a record, because a tombstone would reveal it. */
    private Optional<PostCount> countOf(String id, Post post) {
        if (post.count() == 0 && !post.hidden()) {
            return Optional.empty();
        }
        return Optional.of(
                isLoaded()
                        ? new PostCount(
                                id, post.count(), post.hidden(), post.author().orElse(null))
                        : new PostCount(id, post.count(), true, null));
    }

    private boolean isLoaded() {
        return load.loaded().size() == partitions;
    }

    private void continuePublishing() {
        if (isLoaded() && load.from() != null) {
            List<KeyValue<String, Post>> entries = take(posts.range(load.from(), null), MergeStage.SWEEP_ROWS);
            for (KeyValue<String, Post> entry : entries) {
                countOf(entry.key, entry.value).ifPresent(count -> emit(entry.key, new Output(Topic.COUNTS, count)));
            }
            String next = entries.size() < MergeStage.SWEEP_ROWS ? null : entries.get(entries.size() - 1).key;
            load = new Load(load.loaded(), next);
            loads.put(LOAD, load);
        }
    }

    private void addToHour(String post, long hour, long delta) {
        if (delta != 0) {
            long count = add(hours, hour + "\t" + post, delta);
            String start = Instant.EPOCH.plus(Duration.ofHours(hour)).toString();
            emit(
                    new String(Json.write(new HourKey(post, start)), UTF_8),
                    new Output(Topic.HOURLY, count == 0 ? null : new HourCount(post, start, count)));
        }
    }

    private void credit(Post post, CountChanged change) {
        if (change.before() != change.after()) {
            post.author().ifPresent(author -> emit(author, change));
        }
    }
}
