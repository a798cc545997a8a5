package dev.likewise.kafka.streams;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.kafka.FeedPartition;
import dev.likewise.kafka.FeedRecord;
import dev.likewise.kafka.Register;
import dev.likewise.kafka.Topic;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the registers of one partition of {@link Topic#CHANGES}, and emits each real {@link Transition} (ADR 0054).
 *
 * <p>Normally the greater version wins, which makes duplicates and reordering harmless. The cluster can lose a write
 * with a disk, however, so an export overrules what was known before it. Each export starts a new <i>generation</i>,
 * and a row that has not been confirmed since then is <i>stale</i>: any version from that export or its changes replaces
 * the row, and once the export is complete, a sweep removes it.
 */
final class MergeStage extends Stage<byte[]> {
    /** How long a tombstone is kept. It must win over an older like that arrives late. */
    static final Duration TOMBSTONE_RETENTION = Duration.ofDays(8);

    /** A sweep proceeds in steps, because a whole scan would exceed the transaction timeout. */
    static final int SWEEP_ROWS = 2_000;

    static final Duration SWEEP_STEP = Duration.ofMillis(500);

    /** The store of the rows, whose changelog {@link RegisterDump} reads. */
    static final String REGISTERS = "registers";

    /** Precedes a {@link FeedPartition} in the key of a row without a register. It sorts after all register ids. */
    static final String EXPORTED = "exported\t";

    private static final Logger LOG = LoggerFactory.getLogger(MergeStage.class);
    private static final Duration SWEEP_INTERVAL = Duration.ofDays(1);
    private static final int DEAD_LETTER_CHARS = 32_000;
    private static final String GENERATIONS = "generations";
    private static final String SWEEP = "sweep";

    /**
     * @param register {@code null} in the rows under {@link #EXPORTED}, which record the latest complete exports. They
     *     share the changelog with the registers, so that its reader can tell whether it has them all.
     * @param generation the latest one at the time when this version was last received, or that of the export
     */
    record Row(Register register, long generation, long receivedMillis) {}

    record CompletedExport(FeedPartition covered, long generation) {
        boolean lacks(Row row) {
            // A proof is permanent, even if one cell or a restored cluster does not have it.
            return row.generation() < generation
                    && covered.contains(row.register())
                    && !row.register().key().subject().equals(Subject.erasureProofs());
        }
    }

    /**
     * The progress of the scan that removes stale rows and expired tombstones.
     *
     * @param from the next key, or {@code null} between scans
     * @param applying the exports that were complete when this scan began
     * @param waiting the exports for the next scan
     */
    record Sweep(String from, long beganMillis, List<CompletedExport> applying, List<CompletedExport> waiting) {}

    record DeadLetter(int partition, long offset, String error, String key, String value) {}

    private final boolean notifies;
    private final int partitions;

    /** Event ids need not be repeatable, because only one attempt to process a record is committed. */
    private final String eventIdPrefix = Long.toHexString(new SecureRandom().nextLong()) + "-";

    private long transitions;
    private KeyValueStore<String, Row> rows;
    private KeyValueStore<String, Long> generationsByExport;
    private KeyValueStore<String, Sweep> sweeps;

    // Copies of stored state. Kafka Streams calls init again after it has aborted a transaction.
    private final Map<String, Long> generations = new HashMap<>();
    private Sweep sweep;

    MergeStage(StreamsSettings settings) {
        notifies = settings.notifies();
        partitions = settings.partitions();
    }

    static List<StoreBuilder<?>> stores() {
        return List.of(
                store(REGISTERS, Row.class), smallStore(GENERATIONS, Long.class), smallStore(SWEEP, Sweep.class));
    }

    @Override
    public void init(ProcessorContext<String, Emitted> context) {
        super.init(context);
        rows = context.getStateStore(REGISTERS);
        generationsByExport = context.getStateStore(GENERATIONS);
        sweeps = context.getStateStore(SWEEP);
        generations.clear();
        take(generationsByExport.all(), Integer.MAX_VALUE).forEach(entry -> generations.put(entry.key, entry.value));
        sweep = Objects.requireNonNullElse(sweeps.get(SWEEP), new Sweep(null, 0, List.of(), List.of()));
        every(SWEEP_STEP, this::continueSweep);
    }

    @Override
    public void process(Record<String, byte[]> input) {
        FeedRecord record;
        try {
            record = FeedRecord.parse(input.value(), partitions);
        } catch (RuntimeException e) {
            reject(input, e);
            return;
        }
        switch (record.type()) {
            case EXPORTED -> merge(record.register(), generationOf(record.export()), "export");
            case CHANGED -> merge(record.register(), generationOf(record.export()), "write");
            case EXPORT_END -> {
                List<CompletedExport> waiting = new ArrayList<>(sweep.waiting());
                waiting.add(new CompletedExport(record.covered(), generationOf(record.export())));
                save(new Sweep(sweep.from(), sweep.beganMillis(), sweep.applying(), waiting));
                rows.put(EXPORTED + record.covered(), new Row(null, generationOf(record.export()), now()));
                if (FeedPartition.coverEverything(exportedParts())) {
                    emit("", new Emitted.Loaded(context().taskId().partition()));
                }
            }
            case HEARTBEAT -> {}
        }
    }

    private List<FeedPartition> exportedParts() {
        return take(rows.range(EXPORTED, null), Integer.MAX_VALUE).stream()
                .map(entry -> FeedPartition.parse(entry.key.substring(EXPORTED.length())))
                .toList();
    }

    /** Numbers the exports from 1 in the order of their first records, so that no clock is involved. */
    private long generationOf(String export) {
        if (generations.putIfAbsent(export, generations.size() + 1L) == null) {
            generationsByExport.put(export, generations.get(export));
        }
        return generations.get(export);
    }

    private void merge(Register received, long generation, String cause) {
        String id = received.id();
        Row row = rows.get(id);
        if (row == null
                || row.generation() < generation
                || Register.PRECEDENCE.compare(received, row.register()) >= 0) {
            Register before = row == null ? received.removed() : row.register();
            // The row remembers who has been told of it. For a comment, each new status decides that again.
            boolean hasNewStatus = Relation.of(received.relation()).holdsComments() && before.kind() != received.kind();
            Register stored = before.weight() > 0 && !hasNewStatus ? received.withContext(before.context()) : received;
            rows.put(id, new Row(stored, generations.size(), now()));
            publish(before, received, cause);
        }
    }

    private void publish(Register before, Register after, String cause) {
        if (!before.equals(after)) {
            new Transition(before, after, cause).emit(eventIdPrefix + transitions++, notifies, this::emit);
        }
    }

    private void continueSweep() {
        if (sweep.from() == null) {
            if (sweep.waiting().isEmpty() && now() - sweep.beganMillis() < SWEEP_INTERVAL.toMillis()) {
                return;
            }
            sweep = new Sweep("", now(), sweep.waiting(), List.of());
        }
        List<KeyValue<String, Row>> entries = take(rows.range(sweep.from(), EXPORTED), SWEEP_ROWS);
        for (KeyValue<String, Row> entry : entries) {
            Row row = entry.value;
            Context context = row.register().context();
            boolean hasExpired =
                    row.register().weight() == 0 && now() - row.receivedMillis() > TOMBSTONE_RETENTION.toMillis();
            if (hasExpired || sweep.applying().stream().anyMatch(export -> export.lacks(row))) {
                rows.put(entry.key, null);
                publish(row.register(), row.register().removed(), "missing");
            } else if (!context.equals(Context.NONE)
                    && now() - row.register().sinceMillis() > TOMBSTONE_RETENTION.toMillis()) {
                // Notifications no longer need the authors, whose erasure would not touch this row.
                Register anonymous = row.register().withContext(Context.NONE);
                rows.put(entry.key, new Row(anonymous, row.generation(), row.receivedMillis()));
            }
        }
        String next = entries.size() < SWEEP_ROWS ? null : entries.get(SWEEP_ROWS - 1).key;
        save(new Sweep(next, sweep.beganMillis(), sweep.applying(), sweep.waiting()));
    }

    private void save(Sweep next) {
        sweep = next;
        sweeps.put(SWEEP, next);
    }

    private void reject(Record<String, byte[]> input, RuntimeException error) {
        RecordMetadata source = context().recordMetadata().orElseThrow();
        LOG.warn(
                "Sending the malformed record at offset {} of {}-{} to the dead-letter topic",
                source.offset(),
                source.topic(),
                source.partition());
        String value = input.value() == null ? null : new String(input.value(), UTF_8);
        emit(
                null,
                new Emitted.Output(
                        Topic.DEAD_LETTERS,
                        new DeadLetter(
                                source.partition(),
                                source.offset(),
                                shorten(error.getMessage()),
                                shorten(input.key()),
                                shorten(value))));
    }

    /** A dead letter that is too large for Kafka would stop the application. */
    private static String shorten(String text) {
        return text == null ? null : text.substring(0, Math.min(text.length(), DEAD_LETTER_CHARS));
    }
}
