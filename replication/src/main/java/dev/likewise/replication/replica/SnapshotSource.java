package dev.likewise.replication.replica;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.wire.ChunkBuilder;
import dev.likewise.replication.wire.SnapshotHeads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Serves snapshots. For each peer it keeps the moment of the store at the first request. The peer asks for each chunk,
 * so it sets the pace and can repeat a request. A step reads at most one chunk.
 *
 * <p>A chunk may hold data that is not durable yet. Like every effect, it leaves only after the sync.
 */
final class SnapshotSource {
    /** 22 of the largest bodies fill a chunk. Rows that are read beyond its end must be read again. */
    private static final int READ_AT_ONCE = 64;

    /** Where a chunk begins. */
    private record Cursor(boolean inRegisters, Optional<Subject> subject, Optional<RegisterKey> key) {
        private static final Cursor START = new Cursor(false, Optional.empty(), Optional.empty());
        private static final Cursor REGISTERS = new Cursor(true, Optional.empty(), Optional.empty());
    }

    private record Wanted(ReplicaId peer, long id, int chunk) {}

    /** One open snapshot. {@code starts} holds the beginnings of chunks 2, 3, …, as far as they are known. */
    private static final class Serving {
        private final long id;
        private final ShardMoment moment;
        private final List<Cursor> starts = new ArrayList<>(List.of(Cursor.START));
        private long askedAt;
        /** Whether the last chunk was sent. */
        private boolean whole;

        private Serving(long id, ShardMoment moment) {
            this.id = id;
            this.moment = moment;
        }
    }

    private final SnapshotSettings settings;
    private final ShardReader store;
    private final NavigableMap<ReplicaId, Serving> serving = new TreeMap<>();
    /** The id of the last snapshot begun for each peer. Not stored. */
    private final Map<ReplicaId, Long> begun = new HashMap<>();

    private final Deque<Wanted> wanted = new ArrayDeque<>();

    SnapshotSource(SnapshotSettings settings, ShardReader store) {
        this.settings = settings;
        this.store = store;
    }

    /**
     * Queues a request for a chunk. An open snapshot is served to its end even if this shard becomes pending, because
     * its moment is from before that.
     *
     * @param member whether the peer is active in the durable member table
     * @param pending whether this shard waits for a snapshot itself; it then begins no new one
     */
    void pull(StepState step, ReplicaId from, Message.SnapshotPull pull, boolean member, boolean pending) {
        Serving known = serving.get(from);
        // A peer's ids rise. A delayed request must not open a second moment with an old id.
        boolean begins = pull.chunk() == 1 && pull.id() > begun.getOrDefault(from, 0L);
        if (begins && member && !pending) {
            close(from);
            if (serving.size() < settings.viewsMax()) {
                known = new Serving(pull.id(), store.moment());
                serving.put(from, known);
                begun.put(from, pull.id());
            }
        }
        boolean served = known != null && known.id == pull.id() && serving.containsKey(from);
        if (!served || !member) {
            step.send(from, new Message.SnapshotGone(pull.id()));
            return;
        }
        known.askedAt = step.now.ticks();
        Wanted chunk = new Wanted(from, pull.id(), pull.chunk());
        if (wanted.size() < settings.viewsMax() * settings.windowChunks() && !wanted.contains(chunk)) {
            wanted.addLast(chunk);
        }
    }

    /** Whether requests are queued. */
    boolean hasWork() {
        return !wanted.isEmpty();
    }

    /** Answers the next request, if there is one. */
    void serve(StepState step) {
        while (!wanted.isEmpty()) {
            Wanted next = wanted.removeFirst();
            Serving known = serving.get(next.peer());
            // A request out of order is dropped, because the chunk's start is unknown. The peer will ask again.
            if (known != null && known.id == next.id() && next.chunk() <= known.starts.size() + 1) {
                Message.SnapshotPart part = chunk(step, known, next.chunk());
                step.served += part.last() ? 1 : 0;
                known.whole |= part.last();
                step.send(next.peer(), part);
                break;
            }
        }
    }

    private Message.SnapshotPart chunk(StepState step, Serving known, int number) {
        if (number == 1) {
            byte[] head = SnapshotHeads.write(step.members, known.moment.state());
            return new Message.SnapshotPart(known.id, 1, false, head);
        }
        ChunkBuilder builder = new ChunkBuilder();
        Cursor start = known.starts.get(number - 2);
        Optional<Cursor> next = start.inRegisters() ? registers(known, start, builder) : columns(known, start, builder);
        if (next.isPresent() && known.starts.size() == number - 1) {
            known.starts.add(next.get());
        }
        return new Message.SnapshotPart(known.id, number, next.isEmpty(), builder.build());
    }

    private Optional<Cursor> columns(Serving known, Cursor start, ChunkBuilder builder) {
        List<ShardMoment.SubjectColumns> rows = known.moment.columns(start.subject(), settings.chunkRows());
        for (ShardMoment.SubjectColumns row : rows) {
            builder.columns(row.subject(), row.columns());
            if (builder.bytes() >= SnapshotSettings.CHUNK_BYTES) {
                return Optional.of(new Cursor(false, Optional.of(row.subject()), Optional.empty()));
            }
        }
        return rows.size() < settings.chunkRows()
                ? Optional.of(Cursor.REGISTERS)
                : Optional.of(
                        new Cursor(false, Optional.of(rows.get(rows.size() - 1).subject()), Optional.empty()));
    }

    /** Fills a chunk with registers. Returns the start of the next chunk, or empty after the last. */
    private Optional<Cursor> registers(Serving known, Cursor start, ChunkBuilder builder) {
        Optional<RegisterKey> last = start.key();
        for (int left = settings.chunkRows(); left > 0; left -= READ_AT_ONCE) {
            int wantedRows = Math.min(left, READ_AT_ONCE);
            List<ShardMoment.KeyedRegister> rows = known.moment.registers(last, wantedRows);
            for (ShardMoment.KeyedRegister row : rows) {
                builder.register(row.key(), row.stored().register());
                last = Optional.of(row.key());
                if (builder.bytes() >= SnapshotSettings.CHUNK_BYTES) {
                    return Optional.of(new Cursor(true, Optional.empty(), last));
                }
            }
            if (rows.size() < wantedRows) {
                return Optional.empty();
            }
        }
        return Optional.of(new Cursor(true, Optional.empty(), last));
    }

    /** Closes the snapshots whose peer has stopped asking. */
    void tick(StepState step) {
        List.copyOf(serving.keySet()).stream()
                .filter(peer -> step.now.ticks() - serving.get(peer).askedAt >= settings.giveUpMillis())
                .forEach(peer -> {
                    step.leftServing += serving.get(peer).whole ? 0 : 1;
                    close(peer);
                });
    }

    private void close(ReplicaId peer) {
        Serving ended = serving.remove(peer);
        if (ended != null) {
            ended.moment.close();
        }
    }

    void closeAll() {
        List.copyOf(serving.keySet()).forEach(this::close);
    }
}
