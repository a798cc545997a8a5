package dev.likewise.kafka.streams;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.kafka.Json;
import dev.likewise.kafka.Topic;
import dev.likewise.kafka.streams.Emitted.CountChanged;
import dev.likewise.kafka.streams.Emitted.Output;
import dev.likewise.kafka.streams.Emitted.PostDelta;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;

/** Keeps each post's count and its likes per hour, and credits the count to the post's current author. */
final class PostStage extends Stage<PostDelta> {
    private static final String POSTS = "posts";
    private static final String HOURS = "hours";

    /** @param authors the version of each present author register */
    record Post(long count, Map<String, String> authors) {
        static final Post NONE = new Post(0, Map.of());

        /** As on a node, the newest register wins. */
        Optional<String> author() {
            return authors.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
        }
    }

    record PostCount(String post, long count) {}

    record HourKey(String post, String hour) {}

    record HourCount(String post, String hour, long count) {}

    private KeyValueStore<String, Post> posts;
    private KeyValueStore<String, Long> hours;

    static List<StoreBuilder<?>> stores() {
        return List.of(
                store(POSTS, Post.class).withCachingEnabled(),
                store(HOURS, Long.class).withCachingEnabled());
    }

    @Override
    public void init(ProcessorContext<String, Emitted> context) {
        super.init(context);
        posts = context.getStateStore(POSTS);
        hours = context.getStateStore(HOURS);
    }

    @Override
    public void process(Record<String, PostDelta> input) {
        String id = input.key();
        PostDelta delta = input.value();
        Post before = Objects.requireNonNullElse(posts.get(id), Post.NONE);
        Map<String, String> authors = new TreeMap<>(before.authors());
        authors.putAll(delta.authors());
        authors.values().removeIf(String::isEmpty);
        Post after = new Post(before.count() + delta.count(), authors);
        posts.put(id, after.equals(Post.NONE) ? null : after);

        if (delta.count() != 0) {
            emit(id, new Output(Topic.COUNTS, after.count() == 0 ? null : new PostCount(id, after.count())));
        }
        delta.hours().forEach((hour, likes) -> addToHour(id, hour, likes));
        if (before.author().equals(after.author())) {
            credit(after, new CountChanged(id, before.count(), after.count(), delta.newestMillis()));
        } else {
            credit(before, new CountChanged(id, before.count(), 0, 0));
            credit(after, new CountChanged(id, 0, after.count(), 0));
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
