package dev.likewise.replication.feed;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.feed.FeedEvent.Topic;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Reads a replica's feed: the own logs of all its shards. Events of one shard are always in order. Across shards the
 * available records are merged by time, but only to help human readers. A {@link FeedPosition} has a place in each log,
 * so no shard waits for an idle one.
 *
 * <p>Calls block on the disk. Thread-safe if the shard readers are.
 */
public final class FeedReader {
    /** One page reads about this many bytes at most. So a page ends even if few records have events. */
    static final long PAGE_BYTES = 4 << 20;

    /** About how many bytes of records are in memory at once, for all shards together. */
    static final int HELD_BYTES = 1 << 20;

    private final ReplicaId self;
    private final List<ShardReader> shards;
    private final Set<Topic> topics;

    /** A reader of the likes of posts. */
    public FeedReader(ReplicaId self, List<ShardReader> shards) {
        this(self, shards, Set.of(Topic.LIKES));
    }

    /**
     * @param shards the readers of this replica's store, by shard number
     * @param topics which events to return. A position is valid for all topics.
     */
    public FeedReader(ReplicaId self, List<ShardReader> shards, Set<Topic> topics) {
        this.topics = Set.copyOf(topics);
        this.self = self;
        this.shards = List.copyOf(shards);
    }

    /**
     * Reads the events after a position.
     *
     * @param end the durable end of the logs; later events are not returned
     * @param limit the most events to return, at least 1
     * @throws TrimmedException if the first of these events are trimmed
     * @throws StoreException if the store cannot be read
     */
    public FeedPage page(FeedPosition after, FeedPosition end, int limit) {
        List<ShardLog> unseen = new ArrayList<>();
        for (int shard = 0; shard < shards.size(); shard++) {
            if (after.seq(shard) < end.seq(shard)) {
                unseen.add(new ShardLog(self, shards.get(shard), shard, after.seq(shard), end.seq(shard)));
            }
        }
        unseen.forEach(log -> log.holdAtMost(HELD_BYTES / unseen.size()));
        return new PageWalk(after, end, limit, topics, unseen).page();
    }

    /** The position before the oldest event that is kept. */
    public FeedPosition oldest(FeedPosition end) {
        List<Long> seqs = new ArrayList<>();
        for (int shard = 0; shard < shards.size(); shard++) {
            long first = shards.get(shard).logExtent(self).firstSeq();
            // The store may have records after the end, but they are not durable yet.
            long kept = first == 0 ? end.seq(shard) : first - 1;
            seqs.add(Math.min(kept, end.seq(shard)));
        }
        return FeedPosition.behind(seqs);
    }

    /** Builds one page from the logs that have unseen records. */
    private static final class PageWalk {
        private final FeedPosition after;
        private final FeedPosition end;
        private final int limit;
        private final Set<Topic> topics;
        private final PriorityQueue<ShardLog> byTime;
        private final List<FeedPage.Entry> entries = new ArrayList<>();
        private FeedPosition at;
        private long bytes;

        PageWalk(FeedPosition after, FeedPosition end, int limit, Set<Topic> topics, List<ShardLog> unseen) {
            this.after = after;
            this.end = end;
            this.limit = limit;
            this.topics = topics;
            this.at = after;
            // A partly seen record comes first, because a position can be inside only one record.
            byTime = new PriorityQueue<>(
                    Math.max(1, unseen.size()),
                    Comparator.<ShardLog, Boolean>comparing(log -> !isBegun(log))
                            .thenComparing(ShardLog::committedAt)
                            .thenComparing(ShardLog::shard));
            for (ShardLog log : unseen) {
                if (log.advance()) {
                    byTime.add(log);
                }
            }
        }

        private boolean isBegun(ShardLog log) {
            return after.rows(log.shard()) > 0 && log.seq() == after.seq(log.shard()) + 1;
        }

        FeedPage page() {
            while (!byTime.isEmpty() && entries.size() < limit && bytes < FeedReader.PAGE_BYTES) {
                ShardLog log = byTime.poll();
                bytes += log.bytes();
                if (!take(log) || !goOn(log)) {
                    break;
                }
            }
            return new FeedPage(entries, at, at.isBefore(end));
        }

        /** Adds the events of a record. Returns false if the page has no room for all of them. */
        private boolean take(ShardLog log) {
            int seen = isBegun(log) ? after.rows(log.shard()) : 0;
            List<FeedEvent> events = FeedEvent.allOf(log.shard(), log.stored(), log.record(), topics).stream()
                    .filter(event -> event.place().row() >= seen)
                    .toList();
            FeedPosition past = at.past(log.shard(), log.seq());
            for (int i = 0; i < events.size(); i++) {
                if (entries.size() == limit) {
                    return false;
                }
                FeedEvent event = events.get(i);
                at = i == events.size() - 1 ? past : at.within(event.place());
                entries.add(new FeedPage.Entry(event, at));
            }
            at = past;
            return true;
        }

        /** Queues the log's next record. Returns false if it was trimmed meanwhile; the next page reports that. */
        private boolean goOn(ShardLog log) {
            try {
                if (log.advance()) {
                    byTime.add(log);
                }
                return true;
            } catch (TrimmedException e) {
                return false;
            }
        }
    }

    /** The events after a position are trimmed. This is an expected answer, so it has no stack trace. */
    public static final class TrimmedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        TrimmedException(int shard, long seq) {
            super("record " + seq + " of shard " + shard + " is not kept any more", null, false, false);
        }
    }
}
