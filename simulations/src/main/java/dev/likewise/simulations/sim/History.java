package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordReader;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The log of each origin in each shard, as the origin's own disk holds it. The laws judge by it. */
final class History {

    /** A record and its content. */
    record Entry(StoredRecord record, DecodedRecord decoded) {}

    private final List<Map<ReplicaId, Log>> shards = new ArrayList<>();

    History(int shards) {
        for (int i = 0; i < shards; i++) {
            this.shards.add(new LinkedHashMap<>());
        }
    }

    Log log(int shard, ReplicaId origin) {
        return shards.get(shard).computeIfAbsent(origin, Log::new);
    }

    Collection<Log> logs(int shard) {
        return shards.get(shard).values();
    }

    /** The number of records in the longest shard. */
    long records() {
        return shards.stream()
                .mapToLong(logs -> logs.values().stream().mapToLong(Log::length).sum())
                .max()
                .orElse(0);
    }

    /** One origin's log in one shard, and the taps in it. */
    static final class Log {
        private final ReplicaId origin;
        private final List<Entry> entries = new ArrayList<>();
        private final List<Attempt> taps = new ArrayList<>();
        private HybridTimestamp promised = HybridTimestamp.ZERO;

        private Log(ReplicaId origin) {
            this.origin = origin;
        }

        ReplicaId origin() {
            return origin;
        }

        long length() {
            return entries.size();
        }

        Entry entry(long seq) {
            return entries.get((int) seq - 1);
        }

        boolean has(StoredRecord record) {
            return record.seq() <= length() && entry(record.seq()).record().equals(record);
        }

        /** Whether the log reaches this position and has its chain there. */
        boolean has(LogPosition position) {
            return position.seq() == 0
                    || (position.seq() <= length()
                            && entry(position.seq()).record().position().equals(position));
        }

        /** Adds a record that the origin has committed. */
        Entry append(StoredRecord record) {
            Entry entry = new Entry(record, RecordReader.read(record));
            entries.add(entry);
            return entry;
        }

        void tap(Attempt attempt) {
            taps.add(attempt);
        }

        List<Attempt> taps() {
            return taps;
        }

        /** The taps behind a record, newest first. */
        List<Attempt> tapsAfter(long seq) {
            List<Attempt> after = new ArrayList<>();
            for (int i = taps.size() - 1; i >= 0 && taps.get(i).seq() > seq; i--) {
                after.add(taps.get(i));
            }
            return after;
        }

        /** The origin has told others that all later taps get larger stamps than this. */
        HybridTimestamp promised() {
            return promised;
        }

        void promise(HybridTimestamp until) {
            promised = HybridTimestamp.max(promised, until);
        }

        /** A crash took the records behind this one. */
        void truncate(long length) {
            if (length == length()) {
                return;
            }
            taps.removeIf(attempt -> attempt.seq() > length);
            entries.subList((int) length, entries.size()).clear();
        }
    }
}
