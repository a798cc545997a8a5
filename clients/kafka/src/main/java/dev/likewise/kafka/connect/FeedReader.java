package dev.likewise.kafka.connect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.client.Change;
import dev.likewise.client.ChangeFeed;
import dev.likewise.client.ChangeFeed.FeedPage;
import dev.likewise.client.Likewise;
import dev.likewise.client.RejectedException;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.Subject;
import dev.likewise.kafka.FeedPartition;
import dev.likewise.kafka.FeedRecord;
import dev.likewise.kafka.Json;
import dev.likewise.kafka.Register;
import dev.likewise.kafka.Topic;
import dev.likewise.kafka.connect.FeedOffset.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns one partition of the change feed into records: an export, then the changes, and another export whenever the
 * cursor expires. It never blocks, and is confined to the task's thread except for {@link #lagSeconds}.
 */
final class FeedReader {
    private static final Logger LOG = LoggerFactory.getLogger(FeedReader.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(10);
    private static final Duration INCOMPLETE_EXPORT_INTERVAL = Duration.ofHours(1);

    private final ChangeFeed feed;
    private final ConnectorSettings settings;
    private final FeedPartition partition;
    private final Map<String, String> offsetKey;
    private final String topic;
    private final int topicPartitions;

    private FeedOffset offset;

    /** The request in flight, or {@code null} until {@link #requestAtNanos}. */
    private CompletableFuture<FeedPage> request;

    private long requestAtNanos = System.nanoTime();
    private long heartbeatAtNanos = System.nanoTime();
    private long exportedNanos = System.nanoTime();
    private int heartbeatPartition;
    private volatile long caughtUpNanos = System.nanoTime();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Addressed(int topicPartition, byte[] key, FeedRecord value) {}

    FeedReader(Likewise client, ConnectorSettings settings, FeedPartition partition, FeedOffset offset) {
        this.settings = settings;
        this.partition = partition;
        this.offset = offset;
        feed = client.changeFeed(ChangeFeed.Content.EVERYTHING)
                .users(partition.users().toString())
                .slice(partition.slice().index(), partition.slice().count());
        offsetKey = FeedOffset.key(settings, partition);
        topic = settings.topic(Topic.CHANGES);
        topicPartitions = settings.partitions();
    }

    /**
     * Returns the records of the next page if it has arrived.
     *
     * @param onResponse is called on another thread when the next call has something to process
     * @throws ConnectException if the cluster rejects the request, and repeating it cannot help
     */
    List<SourceRecord> poll(Runnable onResponse) {
        List<SourceRecord> records = List.of();
        if (request != null && request.isDone()) {
            try {
                records = accept(request.join());
            } catch (CompletionException e) {
                failed(e.getCause());
            }
            request = null;
        }
        if (request == null && System.nanoTime() - requestAtNanos >= 0) {
            if (offset.isIncomplete()
                    && offset.phase() == Phase.FOLLOWING
                    && System.nanoTime() - exportedNanos > INCOMPLETE_EXPORT_INTERVAL.toNanos()) {
                offset = FeedOffset.needingExport(offset.cursor());
            }
            request = switch (offset.phase()) {
                case NEEDS_EXPORT ->
                    feed.exportAsync(Optional.of(offset.cursor()).filter(cursor -> !cursor.isEmpty()));
                case EXPORTING -> feed.continueExportAsync(offset.exportCursor());
                case FOLLOWING -> feed.changesAsync(offset.cursor());
            };
            request.whenComplete((page, failure) -> onResponse.run());
        }
        return records;
    }

    private void failed(Throwable failure) {
        requestAtNanos = System.nanoTime() + RETRY_INTERVAL.toNanos();
        boolean isInvalid = failure instanceof RejectedException rejected
                && rejected.problem().status() == 400;
        // An export cannot continue at a gateway if it began at a node.
        if (ChangeFeed.hasExpired(failure)
                || (isInvalid && !offset.exportCursor().isEmpty())) {
            LOG.warn(
                    "{} needs a new export, which retracts whatever the cluster no longer has: {}",
                    partition,
                    failure.getMessage());
            offset = FeedOffset.needingExport(offset.cursor());
        } else if (isDenied(failure)) {
            throw new ConnectException(
                    "Renew " + ConnectorSettings.TOKEN + " and restart the task: " + failure.getMessage(), failure);
        } else if (isInvalid) {
            throw new ConnectException(
                    "The stored cursor is not valid at this address. Check " + ConnectorSettings.URLS
                            + ", or delete the connector's offsets: " + failure.getMessage(),
                    failure);
        } else {
            LOG.warn("Cannot read {}; retrying: {}", partition, explain(failure));
        }
    }

    static String explain(Throwable failure) {
        return ChangeFeed.isWrongCluster(failure)
                ? failure.getMessage() + ". Check " + ConnectorSettings.URLS + ". To switch, which retracts whatever"
                        + " that cluster lacks, stop the connector, delete its offsets and resume it"
                : failure.getMessage();
    }

    static boolean isDenied(Throwable failure) {
        return failure instanceof RejectedException rejected
                && Set.of(401, 403).contains(rejected.problem().status());
    }

    private List<SourceRecord> accept(FeedPage page) {
        long now = System.nanoTime();
        boolean isExport = offset.phase() != Phase.FOLLOWING;
        FeedOffset next = offset.after(page);
        List<Addressed> records = new ArrayList<>();
        for (Change change : page.changes()) {
            Register register = register(change);
            if (settings.includes(register.key().subject().relation())) {
                byte[] key = Ids.utf8(register.id());
                records.add(new Addressed(
                        Utils.toPositive(Utils.murmur2(key)) % topicPartitions,
                        key,
                        new FeedRecord(
                                isExport ? FeedRecord.Type.EXPORTED : FeedRecord.Type.CHANGED,
                                next.export(),
                                topicPartitions,
                                register,
                                null)));
            }
        }
        if (isExport && !page.more()) {
            records.addAll(exportEnd(next.export(), next.isIncomplete()));
            exportedNanos = now;
        } else if (!page.more()) {
            requestAtNanos = now + POLL_INTERVAL.toNanos();
            if (page.missingCells().isEmpty() && !next.isIncomplete()) {
                caughtUpNanos = now;
            }
        }
        if (now - heartbeatAtNanos >= 0) {
            // Visiting all partitions also keeps the Streams application's offsets within the topic's retention.
            heartbeatPartition = (heartbeatPartition + 1) % topicPartitions;
            heartbeatAtNanos = now + HEARTBEAT_INTERVAL.toNanos();
            records.add(new Addressed(
                    heartbeatPartition,
                    null,
                    new FeedRecord(FeedRecord.Type.HEARTBEAT, next.export(), topicPartitions, null, null)));
        }
        return advance(records, next);
    }

    private List<Addressed> exportEnd(String export, boolean isIncomplete) {
        if (isIncomplete) {
            LOG.error(
                    "The export of {} lacks unreadable rows, and will be repeated; run 'likewise cluster audit'",
                    partition);
            return List.of();
        }
        LOG.info("The export of {} is complete", partition);
        FeedRecord end = new FeedRecord(FeedRecord.Type.EXPORT_END, export, topicPartitions, null, partition);
        return IntStream.range(0, topicPartitions)
                .mapToObj(number -> new Addressed(number, null, end))
                .toList();
    }

    /** Only a page's last record has the new offset, because Connect may commit after any record. */
    private List<SourceRecord> advance(List<Addressed> records, FeedOffset next) {
        Map<String, String> before = offset.value(settings);
        List<SourceRecord> result = new ArrayList<>(records.size());
        for (Addressed record : records) {
            result.add(new SourceRecord(
                    offsetKey,
                    result.size() == records.size() - 1 ? next.value(settings) : before,
                    topic,
                    record.topicPartition(),
                    Schema.OPTIONAL_BYTES_SCHEMA,
                    record.key(),
                    Schema.BYTES_SCHEMA,
                    Json.write(record.value())));
        }
        offset = next;
        return result;
    }

    private static Register register(Change line) {
        RegisterChange change = line.toRegister();
        Subject subject = change.key().subject();
        Content content = change.content();
        return new Register(
                subject.relation().id(),
                subject.qualifiedId(),
                change.key().element(),
                change.weight(),
                change.kind(),
                content.rank(),
                content.author().isEmpty() ? null : content.author(),
                content.value().isEmpty() ? null : Json.read(Ids.utf8(content.value()), ObjectNode.class),
                change.context(),
                change.since().micros(),
                change.version().toString(),
                change.shard());
    }

    /** Returns the time since the reader last had all changes. Thread-safe. */
    double lagSeconds() {
        return (System.nanoTime() - caughtUpNanos) / 1e9;
    }

    void cancel() {
        if (request != null) {
            request.cancel(false);
        }
    }
}
