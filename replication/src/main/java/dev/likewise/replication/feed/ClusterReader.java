package dev.likewise.replication.feed;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.feed.ClusterPosition.OriginPosition;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.store.UnreadableRow;
import dev.likewise.replication.store.UnreadableRowException;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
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
 * Reads the writes of the whole cluster at one node, either from the delta logs of all origins or as the export from
 * which a consumer starts (ADR 0035). A consumer merges the writes like a replica, so it converges to the registers of
 * the cluster.
 *
 * <p>An instance serves one request, whose cursor must come from {@link #checkpoint}. Methods block on disk I/O,
 * and throw like those of {@link ShardReader}.
 */
public final class ClusterReader {
    /** A page of changes ends once its deltas reach this many bytes. */
    private static final long PAGE_BYTES = 4 << 20;

    /** The approximate size of the deltas that are buffered at once, across all logs. */
    private static final int BUFFER_BYTES = 1 << 20;

    /** A page of an export ends once its register bodies reach this many bytes. */
    private static final int BODY_BYTES_MAX = 4 << 20;

    /** How many registers one read of an export fetches. */
    private static final int READ_ROWS = 500;

    private final ReplicaId self;
    private final MemberTable members;
    private final List<ShardReader> shards;
    private final List<ShardView> durable;
    private final CursorVerifier verifier;
    private final Set<UnreadableRow> skipped = new HashSet<>();

    /** All members, and the origins of all applied deltas. */
    private final SortedSet<ReplicaId> known;

    /** The retired replicas whose counter entries have been derived in all shards. */
    private final SortedSet<ReplicaId> retired;

    /**
     * @param shards the readers of the node's store, by shard number
     * @param durable the published views of these shards; later deltas are not read
     */
    public ClusterReader(ReplicaId self, MemberTable members, List<ShardReader> shards, List<ShardView> durable) {
        this.self = self;
        this.members = members;
        this.shards = shards.stream().map(shard -> shard.skipping(skipped::add)).toList();
        this.durable = List.copyOf(durable);
        // A relayed delta can arrive before the member table that names its origin.
        known = origins();
        known.addAll(members.asMap().keySet());
        verifier = new CursorVerifier(self, known, this.shards, this.durable);
        retired = new TreeSet<>(members.retired());
        retired.remove(self);
        for (int shard = 0; shard < shards.size() && !retired.isEmpty(); shard++) {
            retired.retainAll(shards.get(shard).state().derived());
        }
    }

    /**
     * The position of a write in its origin's log. It is the same at every node and never changes.
     *
     * @param seq the sequence number of the delta, from 1
     * @param row the index among the delta's writes, from 0
     */
    public record WritePosition(int shard, long seq, int row) {
        /** Returns the {@code event_id} of the write at this position in an origin's log. */
        public String id(ReplicaId origin) {
            return origin + ":" + shard + "." + seq + "." + row;
        }
    }

    /**
     * One write of a register.
     *
     * @param position its position in the log of the register's writer
     */
    public record RegisterChange(WritePosition position, RegisterKey key, LwwRegister register) {}

    /**
     * The content of a batch of deltas.
     *
     * @param writes in the order of each log
     * @param subjects all subjects whose counts these deltas may have changed
     * @param more whether the consumer has not caught up with this node, which has further deltas or will require an
     *     export
     */
    public record ChangeBatch(List<RegisterChange> writes, Set<Subject> subjects, ClusterPosition next, boolean more) {}

    /** Thrown if this node cannot resume from a position. If no other node can either, the consumer needs an export. */
    public static final class GoneException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient Optional<StoredDelta> unreadable;

        GoneException(String reason) {
            super(reason, null, false, false);
            this.unreadable = Optional.empty();
        }

        GoneException(StoredDelta unreadable, int shard) {
            super("delta " + unreadable.seq() + " of shard " + shard + " is damaged at this node", null, false, false);
            this.unreadable = Optional.of(unreadable);
        }

        /** Returns the delta that cannot be decoded, if that is the cause. */
        public Optional<StoredDelta> unreadable() {
            return unreadable;
        }
    }

    /** Thrown for a cursor of another cluster. An export from this one would replace the consumer's data. */
    public static final class WrongClusterException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        WrongClusterException(ClusterId issuer, MemberTable members) {
            super(
                    "the cursor belongs to cluster " + issuer + ", but this is cluster " + members.cluster()
                            + (members.founderOf(issuer).isPresent() ? ", which was restored from a backup of it" : ""),
                    null,
                    false,
                    false);
        }
    }

    /** Encodes a position as a cursor that only this cluster accepts. */
    public byte[] encode(ClusterPosition position) {
        byte[] bytes = position.toBytes();
        return ByteBuffer.allocate(Long.BYTES + bytes.length)
                .putLong(members.cluster().value())
                .put(bytes)
                .array();
    }

    /**
     * Reads what {@link #encode} wrote, and leaves the rest of the buffer unread.
     *
     * @throws WrongClusterException if another cluster has issued the cursor, whatever its number of shards
     * @throws IllegalArgumentException if the bytes are not a cursor
     */
    public ClusterPosition decode(ByteBuffer cursor) {
        if (cursor.remaining() < Long.BYTES) {
            throw new IllegalArgumentException("truncated cursor");
        }
        ClusterId issuer = new ClusterId(cursor.getLong());
        if (!issuer.isNone() && !issuer.equals(members.cluster())) {
            throw new WrongClusterException(issuer, members);
        }
        return ClusterPosition.readFrom(cursor, shards.size());
    }

    /** Returns the position after all durable deltas, from which changes follow an export that starts now. */
    public ClusterPosition end() {
        SortedMap<Long, List<OriginPosition>> open = new TreeMap<>();
        for (ReplicaId origin : origins()) {
            if (!retired.contains(origin)) {
                open.put(
                        ClusterPosition.hash(origin),
                        durable.stream()
                                .map(view -> OriginPosition.of(view.applied().of(origin)))
                                .toList());
            }
        }
        SortedSet<Long> closed = new TreeSet<>();
        retired.forEach(origin -> closed.add(ClusterPosition.hash(origin)));
        HybridTimestamp closedAt = closed.isEmpty()
                ? HybridTimestamp.ZERO
                : durable.stream().map(ShardView::includedUntil).reduce(HybridTimestamp.ZERO, HybridTimestamp::max);
        return new ClusterPosition(open, closed, digestOf(retired), closedAt, HighWaterMarks.NONE);
    }

    /** Digests the ends of retired logs, because late deltas and other branches of them also change registers. */
    private long digestOf(Collection<ReplicaId> origins) {
        long digest = 0;
        for (ReplicaId origin : origins) {
            for (ShardView view : durable) {
                digest = digest(digest, view.applied().of(origin));
                for (LogPosition tip : view.forks().of(origin)) {
                    digest = digest(digest, tip);
                }
            }
        }
        return digest;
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
     * Reads whole deltas after a position, merged by commit time. The position may be ahead of this node in some logs.
     *
     * @param limit the page ends with the delta that brings it to this many writes or subjects
     * @throws GoneException if the deltas after the position are not available here. It is also thrown if a replica has
     *     been retired since the consumer's export, once its deltas have been read, because the consumer may hold
     *     writes that were lost with that replica.
     */
    public ChangeBatch page(ClusterPosition after, int limit) {
        return page(after, limit, ShardSlice.ALL);
    }

    /** Like {@link #page(ClusterPosition, int)}, but reads and advances only the logs of some shards. */
    public ChangeBatch page(ClusterPosition after, int limit, ShardSlice slice) {
        if (verifier.hasLostPosition(after)) {
            throw CursorVerifier.lostData();
        }
        if (after.marks().expired()) {
            throw new GoneException("deltas that were written during the export are not kept any more");
        }
        List<ShardLog> unseen = unseen(after, slice);
        boolean needsExport = !after.hasClosedLogsOf(end());
        if (needsExport && unseen.stream().noneMatch(log -> retired.contains(log.origin()))) {
            throw new GoneException("a replica was retired, and may have lost changes that were read before");
        }
        PriorityQueue<ShardLog> byTime = new PriorityQueue<>(Comparator.comparing(ShardLog::committedAt));
        List<RegisterChange> writes = new ArrayList<>();
        Set<Subject> subjects = new LinkedHashSet<>();
        ClusterPosition at = after;
        unseen.stream().filter(ShardLog::advance).forEach(byTime::add);
        long bytes = 0;
        while (!byTime.isEmpty() && Math.max(writes.size(), subjects.size()) < limit && bytes < PAGE_BYTES) {
            ShardLog log = byTime.poll();
            DecodedDelta delta = log.delta();
            for (int row = 0; row < delta.registers().size(); row++) {
                DecodedDelta.Register tap = delta.registers().get(row);
                writes.add(
                        new RegisterChange(new WritePosition(log.shard(), log.seq(), row), tap.key(), tap.register()));
                // A write can change the counter entry of a retired replica, which no delta carries.
                subjects.add(tap.key().subject());
            }
            subjects.addAll(delta.counterEntries().keySet());
            bytes += log.bytes();
            at = at.after(log.stored(), log.shard(), shards.size());
            if (log.advance()) {
                byTime.add(log);
            }
        }
        writes.removeIf(write -> isSupersededByTombstone(write, after));
        return new ChangeBatch(writes, subjects, at, needsExport || !byTime.isEmpty());
    }

    /**
     * Returns the cursor to give to a consumer that resumes at a position. It also records how far the response may
     * reach into this node's own logs, so call this after everything in the response has been read.
     *
     * @throws GoneException if a disk rollback has erased writes that the consumer may have read earlier
     */
    public ClusterPosition checkpoint(ClusterPosition next) {
        return checkpoint(next, ShardSlice.ALL);
    }

    /** Like {@link #checkpoint(ClusterPosition)}, for a consumer of some shards. */
    public ClusterPosition checkpoint(ClusterPosition next, ShardSlice slice) {
        return new ClusterPosition(
                next.open(), next.closed(), next.closedDigest(), next.closedAt(), verifier.update(next.marks(), slice));
    }

    /** Whether a consumer at this position may have read writes that this node has not received. */
    public boolean lacksWritesOf(ClusterPosition position) {
        return position.isAheadOf(end()) || verifier.awaits(position.marks());
    }

    /**
     * Returns what this node must wait for before it exports to a consumer at this position, or empty if it need not
     * wait. An earlier export would temporarily revert likes that the consumer has read.
     *
     * <p>An active log reaches the position eventually. A retired log may never do so, and neither may any log after a
     * rollback. The node then waits only until no member can have more of the log than it has itself (ADR 0048).
     */
    public Optional<String> awaitedBeforeExport(ClusterPosition position, Stability stability) {
        boolean isRolledBack = verifier.hasLostPosition(position) || verifier.hasLostMark(position.marks());
        Optional<String> inTransit = isRolledBack ? Optional.empty() : inTransit(position, stability);
        if (inTransit.isPresent()) {
            return inTransit;
        }
        List<ReplicaId> open = known.stream().filter(position::isOpen).toList();
        List<ReplicaId> closed = known.stream().filter(position::isClosed).toList();
        List<ReplicaId> doubtful = new ArrayList<>(open);
        doubtful.removeIf(origin -> !isAhead(position, origin) && !mayBeOnAnotherBranch(position, origin));
        // A cursor has only a digest of the closed logs, which does not show who has more of them.
        if (digestOf(closed) != position.closedDigest()) {
            doubtful.addAll(closed);
        }
        boolean hasUnknownOrigin = open.size() < position.open().size()
                || closed.size() < position.closed().size();
        SortedSet<String> awaited = new TreeSet<>(hasUnknownOrigin ? stability.mayKnowOtherMembers() : Set.of());
        if (hasUnknownOrigin || !doubtful.isEmpty()) {
            stability.mayHaveMoreOf(doubtful).forEach(member -> awaited.add(member.toString()));
        }
        return awaited.isEmpty()
                ? Optional.empty()
                : Optional.of(String.join(", ", awaited) + ", which may still have them");
    }

    /** Describes something in the position that has yet to arrive here, and will unless its origin is retired. */
    private Optional<String> inTransit(ClusterPosition position, Stability stability) {
        for (ReplicaId origin : known) {
            if (!members.isRetired(origin) && isAhead(position, origin)) {
                return Optional.of("the writes of " + origin);
            }
            // A retirement that no member knows was lost with a disk, or with one side of a conflict.
            boolean mayBeRetired = members.isRetired(origin)
                    || !stability.unreachable().isEmpty()
                    || !hasHeardFromAllSince(position.closedAt());
            if (position.isClosed(origin) && !origin.equals(self) && !retired.contains(origin) && mayBeRetired) {
                return Optional.of("the retirement of " + origin);
            }
        }
        // A member that only retired replicas have met may never become known here.
        List<ReplicaId> open = known.stream().filter(position::isOpen).toList();
        return open.size() < position.open().size() && open.stream().anyMatch(members::isActive)
                ? Optional.of("the writes of a member that it has not met")
                : Optional.empty();
    }

    /** A member's last report may be older than what it has told a consumer. */
    private boolean hasHeardFromAllSince(HybridTimestamp time) {
        return members.active().stream()
                .allMatch(member -> member.equals(self)
                        || durable.stream()
                                .anyMatch(view -> view.receivedUntil()
                                                .getOrDefault(member, HybridTimestamp.ZERO)
                                                .compareTo(time)
                                        > 0));
    }

    private boolean mayBeOnAnotherBranch(ClusterPosition position, ReplicaId origin) {
        return verifier.isReplaced(position, origin)
                || durable.stream().anyMatch(view -> view.forks().isForked(origin));
    }

    private boolean isAhead(ClusterPosition position, ReplicaId origin) {
        return position.isOpen(origin)
                && durable.stream()
                        .anyMatch(view ->
                                position.positionIn(origin, view.shard()).seq()
                                        > view.applied().seq(origin));
    }

    private List<ShardLog> unseen(ClusterPosition after, ShardSlice slice) {
        List<ShardLog> unseen = new ArrayList<>();
        for (ShardView view : durable) {
            view.applied().asMap().forEach((origin, end) -> {
                long seen = after.positionIn(origin, view.shard()).seq();
                if (seen < end.seq() && slice.contains(view.shard())) {
                    unseen.add(new ShardLog(origin, shards.get(view.shard()), view.shard(), seen, end.seq()));
                }
            });
        }
        unseen.forEach(log -> log.setBufferBytes(BUFFER_BYTES / unseen.size()));
        return unseen;
    }

    /**
     * Whether a present register has lost to a tombstone that the consumer will not receive after this position. The
     * consumer may never have seen that tombstone, because an export omits purged ones.
     */
    private boolean isSupersededByTombstone(RegisterChange write, ClusterPosition after) {
        if (!write.register().present()) {
            return false;
        }
        int shard = write.position().shard();
        StoredRegister now;
        try {
            now = shards.get(shard).register(write.key());
        } catch (UnreadableRowException e) {
            // The delta is the best information that this node still has about the register.
            return false;
        }
        LwwRegister winner = now.register();
        return winner.isNever()
                || (winner.isTombstone()
                        && now.tombstoneSeq()
                                <= after.positionIn(winner.stamp().replica(), shard)
                                        .seq());
    }

    /**
     * Checks that this node can continue an export. Otherwise a page could miss a write that no later change delivers.
     *
     * @param start the {@link #end} of the node at which the export started
     * @throws GoneException if this node lacks deltas up to that position, or a replica has been retired since
     */
    public void requireAllUpTo(ClusterPosition start) {
        ClusterPosition end = end();
        if (!start.hasClosedLogsOf(end) || start.isAheadOf(end)) {
            throw new GoneException("this node is behind the export's first node, or a replica was retired");
        }
    }

    /**
     * Returns the next registers of one shard in key order, including tombstones.
     *
     * @param limit the approximate maximum number of registers; large bodies end a page sooner
     * @return empty at the end
     */
    public List<ShardReadSnapshot.KeyedRegister> registers(int shard, Optional<RegisterKey> after, int limit) {
        List<ShardReadSnapshot.KeyedRegister> rows = new ArrayList<>();
        try (ShardReadSnapshot readSnapshot = shards.get(shard).readSnapshot()) {
            Optional<RegisterKey> last = after;
            long bytes = 0;
            while (rows.size() < limit && bytes < BODY_BYTES_MAX) {
                List<ShardReadSnapshot.KeyedRegister> more =
                        readSnapshot.registers(last, Math.min(READ_ROWS, limit - rows.size()));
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
     * Returns the next subjects that have counter entries in any shard, in order.
     *
     * @return fewer than {@code limit} only at the end
     */
    public List<Subject> subjects(Optional<Subject> after, int limit) {
        SortedSet<Subject> subjects = new TreeSet<>();
        for (ShardReader shard : shards) {
            try (ShardReadSnapshot readSnapshot = shard.readSnapshot()) {
                readSnapshot.counterEntries(after, limit).forEach(row -> subjects.add(row.subject()));
            }
            while (subjects.size() > limit) {
                subjects.remove(subjects.last());
            }
        }
        return List.copyOf(subjects);
    }

    /** Returns the unreadable rows that this reader has skipped so far. */
    public Set<UnreadableRow> skipped() {
        return Set.copyOf(skipped);
    }

    /** Whether any shard is receiving a snapshot. Its registers then match no log position and must not be exported. */
    public boolean isPending() {
        return durable.stream().anyMatch(ShardView::pending);
    }
}
