package dev.likewise.replication.feed;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.feed.ClusterPosition.Mark;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.store.UnreadableRow;
import dev.likewise.replication.store.UnreadableRowException;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads the writes of the whole cluster at one node: the logs of all origins, and the exports from which a consumer
 * begins (ADR 0035). A consumer merges the writes as a replica does, so it ends with the registers of the cluster.
 *
 * <p>An instance serves one request. Calls block on the disk, and throw like those of {@link ShardReader}.
 */
public final class ClusterReader {
    /** A page of changes ends when its records have this many bytes. */
    private static final long PAGE_BYTES = 4 << 20;

    /** About how many bytes of records are in memory at once, for all logs together. */
    private static final int HELD_BYTES = 1 << 20;

    /** A page of an export ends when the bodies of its registers have this many bytes. */
    private static final int BODY_BYTES_MAX = 4 << 20;

    /** How many registers one read of an export fetches. */
    private static final int READ_ROWS = 500;

    private final ReplicaId self;
    private final MemberTable members;
    private final List<ShardReader> shards;
    private final List<ShardView> durable;
    private final Set<UnreadableRow> skipped = new HashSet<>();

    /** The retired replicas whose columns all shards have derived. */
    private final SortedSet<ReplicaId> retired;

    /**
     * @param shards the readers of the node's store, by shard number
     * @param durable the published views of these shards; later records are not read
     */
    public ClusterReader(ReplicaId self, MemberTable members, List<ShardReader> shards, List<ShardView> durable) {
        this.self = self;
        this.members = members;
        this.shards = shards.stream().map(shard -> shard.skipping(skipped::add)).toList();
        this.durable = List.copyOf(durable);
        retired = new TreeSet<>(members.retired());
        retired.remove(self);
        for (int shard = 0; shard < shards.size() && !retired.isEmpty(); shard++) {
            retired.retainAll(shards.get(shard).state().derived());
        }
    }

    /**
     * The place of a write in its origin's log. It is the same at every node, and never changes.
     *
     * @param seq the number of the record, from 1
     * @param row the index among the record's writes, from 0
     */
    public record Place(int shard, long seq, int row) {
        /** The {@code event_id} of the write at this place of an origin's log. */
        public String id(ReplicaId origin) {
            return origin + ":" + shard + "." + seq + "." + row;
        }
    }

    /**
     * One write of a register.
     *
     * @param place in the log of the register's writer
     */
    public record Write(Place place, RegisterKey key, Register register) {}

    /**
     * The content of some records.
     *
     * @param writes in the order of each log
     * @param subjects all subjects whose counts these records may have changed
     * @param more whether this node has more records now
     */
    public record Page(List<Write> writes, Set<Subject> subjects, ClusterPosition next, boolean more) {}

    /** This node cannot go on from a position. Another node may; if none can, the consumer needs an export. */
    public static final class GoneException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient Optional<StoredRecord> unreadable;

        GoneException(String why) {
            super(why, null, false, false);
            this.unreadable = Optional.empty();
        }

        GoneException(StoredRecord unreadable, int shard) {
            super("record " + unreadable.seq() + " of shard " + shard + " is damaged at this node", null, false, false);
            this.unreadable = Optional.of(unreadable);
        }

        /** The record that cannot be decoded, if that is the reason. */
        public Optional<StoredRecord> unreadable() {
            return unreadable;
        }
    }

    /** The position after all durable records. An export that begins now is followed by the changes from here. */
    public ClusterPosition end() {
        SortedMap<Long, List<Mark>> open = new TreeMap<>();
        for (ReplicaId origin : origins()) {
            if (!retired.contains(origin)) {
                open.put(
                        ClusterPosition.hash(origin),
                        durable.stream()
                                .map(view -> Mark.of(view.applied().of(origin)))
                                .toList());
            }
        }
        SortedSet<Long> closed = new TreeSet<>();
        long digest = 0;
        for (ReplicaId origin : retired) {
            closed.add(ClusterPosition.hash(origin));
            // Late records and other branches of a retired replica change registers too.
            for (ShardView view : durable) {
                digest = digest(digest, view.applied().of(origin));
                for (LogPosition tip : view.forks().of(origin)) {
                    digest = digest(digest, tip);
                }
            }
        }
        return new ClusterPosition(open, closed, digest);
    }

    private static long digest(long digest, LogPosition position) {
        return SubjectHash.mix(31 * digest + position.chain());
    }

    private SortedSet<ReplicaId> origins() {
        SortedSet<ReplicaId> origins = new TreeSet<>();
        durable.forEach(view -> origins.addAll(view.applied().asMap().keySet()));
        return origins;
    }

    /**
     * Reads whole records after a position, merged by their times. The position may be ahead of this node in some logs.
     *
     * @param limit the page ends with the record that brings it to this many writes and subjects
     * @throws GoneException if records after the position are not here. Also if a replica was retired since the
     *     consumer's export, once its records are read: the consumer may have writes that were lost with that replica.
     */
    public Page page(ClusterPosition after, int limit) {
        if (isOfLostData(after)) {
            throw new GoneException(
                    "a cursor of data that this node does not have: of an older disk, or of another cluster");
        }
        List<ShardLog> unseen = unseen(after);
        if (!after.hasClosedLogsOf(end()) && unseen.stream().noneMatch(log -> retired.contains(log.origin()))) {
            throw new GoneException("a replica was retired, and may have lost changes that were read before");
        }
        PriorityQueue<ShardLog> byTime = new PriorityQueue<>(Comparator.comparing(ShardLog::committedAt));
        List<Write> writes = new ArrayList<>();
        Set<Subject> subjects = new LinkedHashSet<>();
        ClusterPosition at = after;
        unseen.stream().filter(ShardLog::advance).forEach(byTime::add);
        long bytes = 0;
        while (!byTime.isEmpty() && Math.max(writes.size(), subjects.size()) < limit && bytes < PAGE_BYTES) {
            ShardLog log = byTime.poll();
            DecodedRecord record = log.record();
            for (int row = 0; row < record.taps().size(); row++) {
                DecodedRecord.Tap tap = record.taps().get(row);
                writes.add(new Write(new Place(log.shard(), log.seq(), row), tap.key(), tap.register()));
                // A tap can move the column of a retired replica, which is in no record.
                subjects.add(tap.key().subject());
            }
            subjects.addAll(record.columns().keySet());
            bytes += log.bytes();
            at = at.after(log.stored(), log.shard(), shards.size());
            if (log.advance()) {
                byTime.add(log);
            }
        }
        writes.removeIf(write -> isTakenBack(write, after));
        return new Page(writes, subjects, at, !byTime.isEmpty());
    }

    /**
     * Whether this node lacks records, or a retirement, that a consumer at this position has read, and can still get them.
     * An export of this node would then take likes back for a while.
     */
    public boolean isBehind(ClusterPosition position) {
        return (position.isAheadOf(end()) || lacksRetirement(position)) && !isOfLostData(position);
    }

    private boolean lacksRetirement(ClusterPosition position) {
        return members.asMap().keySet().stream()
                .anyMatch(origin -> !origin.equals(self)
                        && !retired.contains(origin)
                        && position.closed().contains(ClusterPosition.hash(origin)));
    }

    /** Whether a position is in a log that an older disk has replaced, or in an earlier cluster of this name. */
    private boolean isOfLostData(ClusterPosition after) {
        List<ReplicaId> known =
                members.asMap().keySet().stream().filter(after::isOpen).toList();
        return (known.isEmpty() && !after.open().isEmpty())
                || known.stream()
                        .anyMatch(origin -> durable.stream().anyMatch(view -> isReplaced(after, origin, view)));
    }

    /** A record that is trimmed, or that has not arrived yet, cannot be compared. */
    private boolean isReplaced(ClusterPosition after, ReplicaId origin, ShardView view) {
        Mark seen = after.mark(origin, view.shard());
        Mark end = Mark.of(view.applied().of(origin));
        if (seen.seq() > end.seq()) {
            return origin.equals(self);
        }
        if (seen.seq() == 0 || seen.seq() == end.seq()) {
            return seen.seq() > 0 && !seen.equals(end);
        }
        return shards.get(view.shard()).records(origin, seen.seq() - 1, 1).stream()
                .anyMatch(record -> !Mark.of(record.position()).equals(seen));
    }

    private List<ShardLog> unseen(ClusterPosition after) {
        List<ShardLog> unseen = new ArrayList<>();
        for (ShardView view : durable) {
            view.applied().asMap().forEach((origin, end) -> {
                long seen = after.mark(origin, view.shard()).seq();
                if (seen < end.seq()) {
                    unseen.add(new ShardLog(origin, shards.get(view.shard()), view.shard(), seen, end.seq()));
                }
            });
        }
        unseen.forEach(log -> log.holdAtMost(HELD_BYTES / unseen.size()));
        return unseen;
    }

    /**
     * Whether a present register has lost to a tombstone that the consumer will not get after this position. The
     * consumer may not know that tombstone: an export lacks the purged ones.
     */
    private boolean isTakenBack(Write write, ClusterPosition after) {
        if (!write.register().present()) {
            return false;
        }
        int shard = write.place().shard();
        StoredRegister now;
        try {
            now = shards.get(shard).register(write.key());
        } catch (UnreadableRowException e) {
            // The record is the best that this node still knows of the register.
            return false;
        }
        Register winner = now.register();
        return winner.isNever()
                || (winner.isTombstone()
                        && now.tombstoneSeq()
                                <= after.mark(winner.stamp().replica(), shard).seq());
    }

    /**
     * Checks that this node can go on with an export. Else a page could lack a write that no later change brings.
     *
     * @param start the {@link #end} of the export's first node
     * @throws GoneException if this node lacks records up to there, or a replica was retired since
     */
    public void requireAllUpTo(ClusterPosition start) {
        ClusterPosition end = end();
        if (!start.hasClosedLogsOf(end) || start.isAheadOf(end)) {
            throw new GoneException("this node is behind the export's first node, or a replica was retired");
        }
    }

    /**
     * The next registers of one shard, with tombstones, in the order of their keys.
     *
     * @param limit the most registers to return, about; large bodies end a page sooner
     * @return empty at the end
     */
    public List<ShardMoment.KeyedRegister> registers(int shard, Optional<RegisterKey> after, int limit) {
        List<ShardMoment.KeyedRegister> rows = new ArrayList<>();
        try (ShardMoment moment = shards.get(shard).moment()) {
            Optional<RegisterKey> last = after;
            long bytes = 0;
            while (rows.size() < limit && bytes < BODY_BYTES_MAX) {
                List<ShardMoment.KeyedRegister> more = moment.registers(last, Math.min(READ_ROWS, limit - rows.size()));
                if (more.isEmpty()) {
                    break;
                }
                rows.addAll(more);
                bytes += more.stream()
                        .mapToLong(row -> row.stored().register().body().size())
                        .sum();
                last = Optional.of(more.get(more.size() - 1).key());
            }
        }
        return rows;
    }

    /**
     * The next subjects that have columns in any shard, in their order.
     *
     * @return fewer than {@code limit} only at the end
     */
    public List<Subject> subjects(Optional<Subject> after, int limit) {
        SortedSet<Subject> subjects = new TreeSet<>();
        for (ShardReader shard : shards) {
            try (ShardMoment moment = shard.moment()) {
                moment.columns(after, limit).forEach(row -> subjects.add(row.subject()));
            }
            while (subjects.size() > limit) {
                subjects.remove(subjects.last());
            }
        }
        return List.copyOf(subjects);
    }

    /** The unreadable rows that this reader has left out of its results so far. */
    public Set<UnreadableRow> skipped() {
        return Set.copyOf(skipped);
    }

    /** Whether a shard merges a snapshot. Its registers are then no state of any log, so they must not be exported. */
    public boolean isPending() {
        return durable.stream().anyMatch(ShardView::pending);
    }
}
