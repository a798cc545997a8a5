package dev.likewise.kafka.streams;

import dev.likewise.crdt.Relation;
import dev.likewise.kafka.Json;
import dev.likewise.kafka.Topic;
import dev.likewise.kafka.streams.Emitted.ForAuthor;
import dev.likewise.kafka.streams.Emitted.ForPost;
import dev.likewise.kafka.streams.Emitted.Loaded;
import dev.likewise.kafka.streams.Emitted.Output;
import dev.likewise.kafka.streams.Emitted.RegisterChanged;
import dev.likewise.notifications.OptOuts;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.AutoOffsetReset;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.state.StoreBuilder;

/**
 * Connects the stages.
 *
 * <pre>
 * keyed by register   MergeStage, CombineStage   events, state, dead letters
 * keyed by post       PostStage                  counts, hourly
 * keyed by author     AuthorStage                authors, notifications
 * </pre>
 */
final class LikesTopology {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final Map<Topic, String> topics = new EnumMap<>(Topic.class);

    private LikesTopology() {}

    /** @param startedAt the start of the application; if it enables notifications, they cover activities from then on */
    static Topology build(StreamsSettings settings, Instant startedAt) {
        return new LikesTopology().connect(settings, startedAt);
    }

    private Topology connect(StreamsSettings settings, Instant startedAt) {
        Stream.of(Topic.values()).forEach(topic -> topics.put(topic, settings.topic(topic)));
        Supplier<OptOuts> optOuts = settings.optOuts();
        // Skipping records that the retention has deleted would leave the counts wrong without any sign.
        KStream<String, byte[]> changes = builder.stream(
                topics.get(Topic.CHANGES),
                Consumed.with(Serdes.String(), Serdes.ByteArray()).withOffsetResetPolicy(AutoOffsetReset.none()));

        KStream<String, Emitted> merged = run("merge", changes, () -> new MergeStage(settings), MergeStage.stores());
        KStream<String, Emitted> combined =
                run("combine", only(ForPost.class, merged), CombineStage::new, CombineStage.stores());
        KStream<String, Emitted> posts = run(
                "post", shuffle("by-post", ForPost.class, combined), () -> new PostStage(settings), PostStage.stores());
        // Two topics, because merging the streams first would join the stages above into one task.
        KStream<String, ForAuthor> byAuthor = shuffle("counts-by-author", ForAuthor.class, posts)
                .merge(shuffle("registers-by-author", ForAuthor.class, merged));
        KStream<String, Emitted> authors =
                run("author", byAuthor, () -> new AuthorStage(settings, optOuts, startedAt), AuthorStage.stores());

        Serde<Output> values = Serdes.serdeFrom(
                (topic, output) -> Json.write(output.value()),
                Json.serde(Output.class).deserializer());
        for (KStream<String, Emitted> stream : List.of(merged, posts, authors)) {
            only(Output.class, stream)
                    .to((key, output, context) -> topics.get(output.topic()), Produced.with(Serdes.String(), values));
        }
        return builder.build();
    }

    private <V> KStream<String, Emitted> run(
            String name,
            KStream<String, V> input,
            ProcessorSupplier<String, V, String, Emitted> stage,
            List<StoreBuilder<?>> stores) {
        stores.forEach(builder::addStateStore);
        return input.process(
                stage, Named.as(name), stores.stream().map(StoreBuilder::name).toArray(String[]::new));
    }

    @SuppressWarnings("removal") // The only abstract method of StreamPartitioner is deprecated.
    private static <T> KStream<String, T> shuffle(String name, Class<T> type, KStream<String, Emitted> stream) {
        return only(type, stream)
                .repartition(Repartitioned.with(Serdes.String(), Json.serde(type))
                        .withName(name)
                        .withStreamPartitioner((topic, key, value, count) -> partitions(value, count)));
    }

    /** {@link Loaded} goes to all partitions. So do blocks and bans, which concern any recipient. */
    private static Optional<Set<Integer>> partitions(Object value, int count) {
        return value instanceof Loaded
                        || (value instanceof RegisterChanged change
                                && (change.register().relation() == Relation.BLOCKS.id()
                                        || change.register().relation() == Relation.BAN.id()))
                ? Optional.of(IntStream.range(0, count).boxed().collect(Collectors.toSet()))
                : Optional.empty();
    }

    private static <T> KStream<String, T> only(Class<T> type, KStream<String, Emitted> stream) {
        return stream.flatMapValues(value -> type.isInstance(value) ? List.of(type.cast(value)) : List.of());
    }
}
