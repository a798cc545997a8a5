package dev.likewise.simulations.sim;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.feed.ClusterPosition;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.feed.ClusterReader.GoneException;
import dev.likewise.replication.feed.ClusterReader.WrongClusterException;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.simulations.sim.Counters.Counter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * A consumer of the cluster's change feed (ADR 0035). It requests each page from any node, and maintains either the
 * registers of a slice or all counts. After convergence it must match the nodes, whatever has happened to their disks.
 */
final class FeedMirror {
    private static final int PAUSE_MAX_MICROS = 200_000;
    private static final int LIMIT_MAX = 12;
    private static final int HOP_PERCENT = 20;
    private static final int ALL = 1_000;

    private final World world;
    private final boolean ofCounts;
    private final ShardSlice slice;
    private final Map<RegisterKey, LwwRegister> registers = new TreeMap<>();
    private final Map<Subject, Long> counts = new TreeMap<>();

    /** The ids of the events since the last export. */
    private final Set<String> seen = new HashSet<>();

    /** The last cursor as a node has encoded it. Null before the first one. */
    private byte[] cursor;

    /** The cluster whose data the consumer has. Only the invariants and the operator know it. */
    private ClusterId source = ClusterId.NONE;

    /** Null before the first page of an export. */
    private ClusterPosition at;

    /** The last cursor of the change feed, which an export must not precede. Null before the first one. */
    private ClusterPosition notBefore;

    /** For each shard, what the node had applied when the last export began. */
    private List<VersionVector> exported = List.of();

    /** The same for the export from which {@link #notBefore} descends. */
    private List<VersionVector> exportedBefore = List.of();

    /** The shard that is being exported, or the number of shards once the export is complete. */
    private int exportShard;

    private Optional<RegisterKey> lastKey = Optional.empty();
    private Optional<Subject> lastSubject = Optional.empty();
    private SimNode node;

    FeedMirror(World world, boolean ofCounts, ShardSlice slice) {
        this.slice = slice;
        this.world = world;
        this.ofCounts = ofCounts;
        this.node = world.node(0);
    }

    void start(SeededRandom random) {
        world.time.after(random.between(1, PAUSE_MAX_MICROS), () -> {
            if (random.chance(HOP_PERCENT)) {
                visitForeignNodes();
                node = random.pick(world.nodes);
            }
            if (canServe(node)) {
                read(random.between(1, LIMIT_MAX));
            }
            start(random);
        });
    }

    /** Fails over to addresses that lead to other clusters by mistake. */
    private void visitForeignNodes() {
        for (SimNode foreign : world.foreignNodes) {
            node = foreign;
            if (canServe(node) && isAtAnotherCluster()) {
                read(1);
            }
        }
    }

    /** The reader of a node that can serve the feed now. A real node responds when all that it has read is durable. */
    static Optional<ClusterReader> readerAt(World world, SimNode node) {
        SimProcess process = node.process();
        if (process == null || !process.storeHealthy() || process.isJoining()) {
            return Optional.empty();
        }
        List<ShardReader> shards = new ArrayList<>();
        List<ShardView> views = new ArrayList<>();
        for (int shard = 0; shard < world.shards(); shard++) {
            ShardReader store = node.store().shard(shard);
            if (process.view(shard) == null) {
                return Optional.empty();
            }
            ShardView view = world.mutation.viewForConsumers(process.view(shard), store.state());
            if (!view.applied().covers(store.state().applied())) {
                return Optional.empty();
            }
            shards.add(store);
            views.add(view);
        }
        return Optional.of(
                new ClusterReader(node.id, world.mutation.membersForConsumers(process.members()), shards, views));
    }

    private boolean canServe(SimNode candidate) {
        return readerAt(world, candidate).isPresent();
    }

    /** Sends the following requests to another node. */
    void moveTo(SimNode other) {
        node = other;
    }

    /** Reads the remaining pages of the current export, but no changes. */
    void finishExport() {
        while (exportShard < world.shards()) {
            read(ALL);
        }
    }

    /** Reads until the node has nothing more. */
    void catchUp() {
        boolean more = true;
        while (more) {
            more = read(ALL);
        }
    }

    /** Reads one page, and returns whether more is available. */
    boolean read(int limit) {
        ClusterReader reader = readerAt(world, node).orElseThrow();
        try {
            if (cursor != null) {
                reader.decode(ByteBuffer.wrap(cursor));
            }
            require(!isAtAnotherCluster(), "a consumer reads only its own cluster", "it has the data of " + source);
            if (exportShard < world.shards()) {
                return !reader.isPending() && export(reader, limit);
            }
            return follow(reader, limit);
        } catch (GoneException gone) {
            at = null;
            exportShard = 0;
            return true;
        } catch (WrongClusterException rejection) {
            require(isAtAnotherCluster(), "a cluster accepts its own cursors", rejection.getMessage());
            return false;
        }
    }

    private boolean isAtAnotherCluster() {
        return source.conflictsWith(node.process().members().cluster());
    }

    /** Does what an operator must do to switch the consumer to another cluster. */
    private void discardCursor() {
        cursor = null;
        source = ClusterId.NONE;
        at = null;
        notBefore = null;
        exportedBefore = List.of();
        exportShard = 0;
    }

    private boolean export(ClusterReader reader, int limit) {
        if (at == null) {
            if (notBefore != null
                    && reader.awaitedBeforeExport(notBefore, node.process().stability())
                            .isPresent()) {
                world.counters.increment(Counter.EXPORTS_DEFERRED);
                return false;
            }
            exported = node.process().views().stream().map(ShardView::applied).toList();
            requireNotOlder();
            world.counters.add(Counter.EXPORTS, 1);
            at = reader.end();
            registers.clear();
            counts.clear();
            seen.clear();
            lastKey = Optional.empty();
            lastSubject = Optional.empty();
        }
        reader.requireAllUpTo(at);
        if (ofCounts) {
            List<Subject> subjects = reader.subjects(lastSubject, limit);
            readCounts(subjects);
            lastSubject = subjects.stream().reduce((first, second) -> second);
            exportShard = subjects.size() < limit ? world.shards() : 0;
        } else {
            List<KeyedRegister> rows =
                    slice.contains(exportShard) ? reader.registers(exportShard, lastKey, limit) : List.of();
            rows.forEach(row -> registers.put(row.key(), row.stored().register()));
            lastKey = rows.stream().map(KeyedRegister::key).reduce((first, second) -> second);
            exportShard += rows.isEmpty() ? 1 : 0;
        }
        at = checkpoint(reader, at);
        return true;
    }

    private boolean follow(ClusterReader reader, int limit) {
        ClusterReader.ChangeBatch page = world.mutation.changesOfSlice(reader, at, limit, slice);
        boolean more = world.mutation.hasMore(page, reader.end());
        if (ofCounts) {
            readCounts(page.subjects());
            at = checkpoint(reader, world.mutation.afterCounts(page.next(), reader.end()));
        } else {
            at = checkpoint(reader, page.next());
            page.writes().forEach(this::merge);
        }
        notBefore = at;
        exportedBefore = exported;
        if (!more) {
            requireResumable(reader, at);
        }
        return more;
    }

    /** Returns how much of a log the consumer had read. Of a closed log, that is what its last export included. */
    private long readUpTo(ReplicaId origin, int shard) {
        long seq = notBefore.positionIn(origin, shard).seq();
        return notBefore.isOpen(origin)
                ? seq
                : Math.min(seq, exportedBefore.get(shard).seq(origin));
    }

    /** Checks that the export has each delta that the consumer has read and that another member still has. */
    private void requireNotOlder() {
        MemberTable members = node.process().members();
        for (SimNode other : world.nodes) {
            boolean isIntact = !other.isAbsent() && members.isActive(other.id) && !world.duplicated.contains(other.id);
            for (int shard = 0; shard < exportedBefore.size() && isIntact; shard++) {
                VersionVector kept = other.store().shard(shard).state().applied();
                for (ReplicaId origin : kept.asMap().keySet()) {
                    long due = Math.min(readUpTo(origin, shard), kept.seq(origin));
                    // A position is ambiguous in a log that two disks have written. After any rollback, a node cannot
                    // wait for a position in an active log either, because that log may never reach it again.
                    boolean isComparable =
                            members.isRetired(origin) ? !world.duplicated.contains(origin) : world.duplicated.isEmpty();
                    require(
                            !isComparable || exported.get(shard).seq(origin) >= due,
                            "an export includes every surviving write that its consumer has read",
                            "it ends at #" + exported.get(shard).seq(origin) + " of " + origin + " in shard " + shard
                                    + ", but the consumer and " + other.id + " have #" + due);
                }
            }
        }
    }

    /** A real consumer keeps only the bytes of its cursor. */
    private ClusterPosition checkpoint(ClusterReader reader, ClusterPosition next) {
        cursor = reader.encode(world.mutation.checkpoint(reader, next, slice));
        source = node.process().members().cluster();
        return reader.decode(ByteBuffer.wrap(cursor));
    }

    private void merge(ClusterReader.RegisterChange write) {
        String id = write.position().id(write.register().stamp().replica());
        require(seen.add(id), "a change is delivered once, whichever nodes serve the feed", id);
        registers.merge(write.key(), write.register(), LwwRegister::merge);
    }

    private void requireResumable(ClusterReader reader, ClusterPosition position) {
        try {
            checkpoint(reader, reader.page(position, 1, slice).next());
        } catch (GoneException gone) {
            require(false, "a consumer that has caught up needs no export", gone.getMessage());
        }
    }

    private void readCounts(Collection<Subject> subjects) {
        subjects.forEach(subject -> counts.put(subject, count(subject)));
    }

    private long count(Subject subject) {
        return Arrays.stream(world.plan.placement().shardsOf(subject))
                .mapToLong(shard ->
                        node.store().shard(shard).counterEntries(subject).raw())
                .sum();
    }

    /**
     * Reads to the end of the feed at one node of a converged cluster, and compares the result with that node. If the
     * node reports that it is behind the cursor, the missing writes are lost, which it must discover in bounded time.
     *
     * @param runFor advances virtual time by some milliseconds
     */
    void finish(LongConsumer runFor) {
        node = canServe(node)
                ? node
                : world.nodes.stream().filter(this::canServe).findFirst().orElse(null);
        if (node == null) {
            return;
        }
        if (isAtAnotherCluster()) {
            discardCursor();
        }
        // The origin's clock may have been set back, and must first pass the time of the lost writes.
        long deadline = world.time.millis()
                + world.plan.healMillis(0)
                + 2 * world.plan.faults().skewMicros() / 1_000;
        while (!hasCaughtUpWithoutBeingAhead()) {
            require(
                    world.time.millis() < deadline,
                    "a node does not stay behind the cursor of a consumer",
                    "it neither receives the consumer's writes nor rejects the cursor");
            runFor.accept(PAUSE_MAX_MICROS / 1_000);
        }
        Map<RegisterKey, LwwRegister> present = new TreeMap<>();
        Map<Subject, Long> counted = new TreeMap<>();
        for (int shard = slice.index(); shard < world.shards(); shard += slice.count()) {
            node.store().shard(shard).forEachRegister((key, stored) -> present.put(key, stored.register()));
            node.store().shard(shard).forEachCounter((subject, entries) -> counted.put(subject, count(subject)));
        }
        if (ofCounts) {
            List.of(counts, counted).forEach(all -> all.values().removeIf(count -> count == 0));
            require(
                    counts.equals(counted),
                    "after convergence a consumer has the counts of the cluster",
                    "the feed consumer has " + counts + ", but the node has " + counted);
        } else {
            List.of(registers, present).forEach(all -> all.values().removeIf(register -> !register.present()));
            Set<RegisterKey> keys = new HashSet<>(registers.keySet());
            keys.addAll(present.keySet());
            for (RegisterKey key : keys) {
                LwwRegister held = registers.getOrDefault(key, LwwRegister.NEVER);
                LwwRegister expected = present.getOrDefault(key, LwwRegister.NEVER);
                require(
                        held.equals(expected),
                        "after convergence a consumer has the registers of the cluster",
                        EventTrace.key(key) + ": apart from tombstones, the feed consumer has "
                                + EventTrace.register(held) + ", but the node has " + EventTrace.register(expected));
            }
        }
    }

    private boolean hasCaughtUpWithoutBeingAhead() {
        if (!canServe(node)) {
            return false;
        }
        catchUp();
        return exportShard == world.shards()
                && !readerAt(world, node).orElseThrow().lacksWritesOf(at);
    }

    private void require(boolean holds, String invariant, String detail) {
        if (!holds) {
            throw new InvariantViolation(invariant, node, InvariantViolation.ANY, detail);
        }
    }
}
