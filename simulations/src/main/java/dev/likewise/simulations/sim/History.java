package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.feed.FeedEvent;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordReader;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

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
        return shards.get(shard).computeIfAbsent(origin, first -> new Log(shard, origin));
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

    /** One origin's log in one shard, the taps in it, and the sums that a consumer of its change feed has. */
    static final class Log {
        private final int shard;
        private final ReplicaId origin;
        private final List<Entry> entries = new ArrayList<>();
        private final List<Attempt> taps = new ArrayList<>();
        private final List<FeedEvent> events = new ArrayList<>();
        private final Map<Subject, Long> sums = new HashMap<>();
        private final NavigableMap<RegisterKey, Integer> sumsByKey = new TreeMap<>();
        private final Map<Subject, Map<Integer, Long>> kindSums = new HashMap<>();
        private HybridTimestamp promised = HybridTimestamp.ZERO;

        private Log(int shard, ReplicaId origin) {
            this.shard = shard;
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
            append(entry);
            return entry;
        }

        private void append(Entry entry) {
            entries.add(entry);
            for (FeedEvent event : FeedEvent.allOf(shard, entry.record(), entry.decoded())) {
                events.add(event);
                sums.merge(event.key().subject(), (long) event.delta(), Long::sum);
                sumsByKey.merge(event.key(), event.delta(), Integer::sum);
            }
            for (DecodedRecord.KindChange change : entry.decoded().kindChanges()) {
                kindSums.computeIfAbsent(change.key().subject(), first -> new HashMap<>())
                        .merge(change.kind(), (long) change.delta(), Long::sum);
            }
        }

        /** All events that consumers must see. */
        List<FeedEvent> events() {
            return events;
        }

        /** The sum of all deltas of a subject. */
        long sumOf(Subject subject) {
            return sums.getOrDefault(subject, 0L);
        }

        /** The sum of all changes of one kind of a subject. */
        long sumOf(Subject subject, int kind) {
            return kindSums.getOrDefault(subject, Map.of()).getOrDefault(kind, 0L);
        }

        /** The sum of all deltas of each key. */
        NavigableMap<RegisterKey, Integer> sumsByKey() {
            return sumsByKey;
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
            List<Entry> kept = List.copyOf(entries.subList(0, (int) length));
            entries.clear();
            events.clear();
            sums.clear();
            sumsByKey.clear();
            kindSums.clear();
            kept.forEach(this::append);
        }
    }
}
