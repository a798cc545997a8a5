package dev.likewise.kafka.streams;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.kafka.FeedPartition;
import dev.likewise.kafka.Json;
import dev.likewise.kafka.Register;
import dev.likewise.kafka.streams.MergeStage.CompletedExport;
import dev.likewise.kafka.streams.MergeStage.Row;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Writes the present registers from the changelog of {@link MergeStage} to a file that {@code likewise import} reads.
 * Unlike the topics for readers, the changelog has every relation and every field. It is compacted on disk first,
 * because it may not fit in memory. Not thread-safe.
 */
public final class RegisterDump {
    private static final Logger LOG = LoggerFactory.getLogger(RegisterDump.class);

    /** The key of a row → its topic partition as an int, and the row. */
    private final RocksDB rows;

    private final WriteOptions unlogged;

    // By topic partition, because each one numbers the exports itself.
    private final Map<Integer, Map<FeedPartition, CompletedExport>> exports = new HashMap<>();

    private long lines;
    private long newestMillis;

    /** Passes on the committed records of the changelog, in order within each partition. */
    @FunctionalInterface
    interface Changelog {
        /** Returns the number of partitions. */
        int read(Consumer<ConsumerRecord<byte[], byte[]>> records) throws InterruptedException;
    }

    private RegisterDump(RocksDB rows, WriteOptions unlogged) {
        this.rows = rows;
        this.unlogged = unlogged;
    }

    /**
     * Blocks, and returns a summary. The file appears only when it is complete.
     *
     * @throws KafkaException with a message for the operator, for example if the topics lack a part of the cluster
     */
    public static String write(StreamsSettings settings, Path file) throws InterruptedException {
        return write(records -> ChangelogReader.read(settings, records), file);
    }

    static String write(Changelog changelog, Path file) throws InterruptedException {
        if (Files.exists(file)) {
            throw new ConfigException(file + " exists: specify another name");
        }
        try {
            Path scratch = Files.createTempDirectory(file.toAbsolutePath().getParent(), file.getFileName() + ".");
            Runnable delete = () ->
                    Utils.swallow(LOG, Level.WARN, "Cannot delete " + scratch, () -> Utils.delete(scratch.toFile()));
            // The directory has personal data, so it must not outlast an interrupt either.
            Runtime.getRuntime().addShutdownHook(new Thread(delete));
            RocksDB.loadLibrary();
            try (RocksDB rows = RocksDB.open(scratch.resolve("rows").toString());
                    WriteOptions unlogged = new WriteOptions().setDisableWAL(true)) {
                RegisterDump dump = new RegisterDump(rows, unlogged);
                dump.requireComplete(changelog.read(dump::apply));
                dump.writeTo(scratch.resolve("partial"));
                Files.move(scratch.resolve("partial"), file);
                return "Wrote " + dump.lines + " records to " + file
                        + (dump.lines == 0 ? "" : "; the newest is from " + Instant.ofEpochMilli(dump.newestMillis));
            } finally {
                delete.run();
            }
        } catch (IOException | RocksDBException e) {
            throw new KafkaException("Cannot write " + file + " (expected: a directory with free space): " + e);
        }
    }

    private void apply(ConsumerRecord<byte[], byte[]> record) {
        String key = new String(record.key(), UTF_8);
        try {
            if (record.value() == null) {
                rows.delete(unlogged, record.key());
            } else if (key.startsWith(MergeStage.EXPORTED)) {
                FeedPartition covered = FeedPartition.parse(key.substring(MergeStage.EXPORTED.length()));
                exports.computeIfAbsent(record.partition(), first -> new HashMap<>())
                        .put(
                                covered,
                                new CompletedExport(
                                        covered,
                                        Json.read(record.value(), Row.class).generation()));
            } else {
                byte[] value = ByteBuffer.allocate(Integer.BYTES + record.value().length)
                        .putInt(record.partition())
                        .put(record.value())
                        .array();
                rows.put(unlogged, record.key(), value);
            }
        } catch (RocksDBException e) {
            throw new KafkaException("Cannot write beside the output (expected: a directory with free space): " + e);
        }
    }

    private void requireComplete(int partitions) {
        for (int partition = 0; partition < partitions; partition++) {
            if (!FeedPartition.coverEverything(
                    exports.getOrDefault(partition, Map.of()).keySet())) {
                throw new KafkaException(
                        "The topics have only a part of the cluster, because no export has completed"
                                + " since they were created: let the connector export the cluster, or restore a backup or an archive if it is lost");
            }
        }
    }

    private void writeTo(Path file) throws IOException, RocksDBException {
        boolean isExporting = false;
        try (OutputStream out = new BufferedOutputStream(new GZIPOutputStream(Files.newOutputStream(file)));
                RocksIterator at = rows.newIterator()) {
            out.write(Ids.utf8(RegisterChange.KAFKA_DUMP_HEADER + "\n"));
            for (at.seekToFirst(); at.isValid(); at.next()) {
                byte[] value = at.value();
                Collection<CompletedExport> completed =
                        exports.get(ByteBuffer.wrap(value).getInt()).values();
                Row row = Json.read(Arrays.copyOfRange(value, Integer.BYTES, value.length), Row.class);
                isExporting |= completed.stream().allMatch(export -> export.generation() < row.generation());
                Register register = row.register().weight() > 0 ? row.register() : missingProof(row.register());
                // The sweep may not have reached a row that an export has retracted.
                if (register != null && completed.stream().noneMatch(export -> export.lacks(row))) {
                    out.write(Json.write(line(register)));
                    out.write('\n');
                    lines++;
                    newestMillis = Math.max(
                            newestMillis, Stamp.parse(register.version()).time().millis());
                }
            }
            at.status();
        }
        if (isExporting) {
            LOG.warn("The latest export did not complete, so the file lacks any writes that only it would have added");
        }
    }

    /**
     * Returns the proof that a tombstone implies, or {@code null}. A node writes the proof of an erasure just before it
     * removes the request, but the connector may have read only the shard of the request.
     */
    private Register missingProof(Register removed) throws RocksDBException {
        Subject subject = removed.key().subject();
        if (subject.relation() != Relation.ERASURE || subject.equals(Subject.erasureProofs())) {
            return null;
        }
        Register proof = new Register(
                removed.relation(),
                Subject.erasureProofs().id(),
                Ids.pseudonym(subject.id(), removed.element()),
                1,
                0,
                0,
                null,
                null,
                null,
                removed.sinceMicros(),
                removed.version(),
                removed.shard());
        return rows.get(Ids.utf8(proof.id())) == null ? proof : null;
    }

    /** Returns the fields of a line of the change feed. */
    private static ObjectNode line(Register register) {
        Subject subject = register.key().subject();
        Relation relation = subject.relation();
        ObjectNode line = JsonNodeFactory.instance.objectNode();
        if (relation == Relation.LIKE && register.key().isBase()) {
            line.put("post", subject.id()).put("base_count", register.weight());
        } else if (relation == Relation.LIKE) {
            line.put("post", subject.id()).put("user", register.element());
            line.put("liked", true).put("reaction_kind", register.kind());
        } else if (relation.isNamed()) {
            line.put("relation", relation.name())
                    .put("target_type", relation.subject().name().toLowerCase(Locale.ROOT));
            line.put("target", subject.id()).put("user", register.element()).put("active", true);
        } else {
            line.put("relation_id", relation.id()).put("post", subject.isOfComment() ? subject.ownerId() : null);
            line.put("subject", subject.localId()).put("element", register.element());
            line.put("present", true).put("kind", register.kind()).put("rank", Long.toString(register.rank()));
            line.put("author", register.author()).set("value", register.value());
            line.properties().removeIf(field -> field.getValue().isNull());
        }
        return line.put("date_us", register.sinceMicros())
                .put("version", register.version())
                .put("region", Stamp.parse(register.version()).replica().region())
                .put("shard", register.shard());
    }
}
