package dev.likewise.simulations.sim;

import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.feed.ClusterPosition;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.feed.ClusterReader.GoneException;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A consumer of the changes of the whole cluster (ADR 0035). It asks any node for each page, and keeps either all
 * registers or all counts. At rest it must have what the nodes have, whatever happened to their disks.
 */
final class FeedMirror {
    private static final int PAUSE_MAX_MICROS = 200_000;
    private static final int LIMIT_MAX = 12;
    private static final int HOP_PERCENT = 20;
    private static final int ALL = 1_000;

    private final World world;
    private final boolean ofCounts;
    private final Map<RegisterKey, Register> registers = new TreeMap<>();
    private final Map<Subject, Long> counts = new TreeMap<>();

    /** The ids of the events since the last export. */
    private final Set<String> seen = new HashSet<>();

    /** Null before the first page of an export. */
    private ClusterPosition at;

    /** The shard that the export reads; the number of shards after the export. */
    private int exportShard;

    private Optional<RegisterKey> lastKey = Optional.empty();
    private Optional<Subject> lastSubject = Optional.empty();
    private SimNode node;

    FeedMirror(World world, boolean ofCounts) {
        this.world = world;
        this.ofCounts = ofCounts;
        this.node = world.node(0);
    }

    void start(Seeded random) {
        world.time.after(random.between(1, PAUSE_MAX_MICROS), () -> {
            if (random.chance(HOP_PERCENT)) {
                node = random.pick(world.nodes);
            }
            if (answers(node)) {
                read(random.between(1, LIMIT_MAX));
            }
            start(random);
        });
    }

    /** The reader of a node that can serve the feed now. A real node responds when all that it has read is durable. */
    static Optional<ClusterReader> readerAt(World world, SimNode node) {
        SimProcess process = node.process();
        if (process == null || !process.storeWorks() || process.isJoining()) {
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

    private boolean answers(SimNode asked) {
        return readerAt(world, asked).isPresent();
    }

    /** Reads one page. Returns whether more follows now. */
    private boolean read(int limit) {
        ClusterReader reader = readerAt(world, node).orElseThrow();
        try {
            if (exportShard < world.shards()) {
                return !reader.isPending() && export(reader, limit);
            }
            return follow(reader, limit);
        } catch (GoneException gone) {
            at = null;
            exportShard = 0;
            return true;
        }
    }

    private boolean export(ClusterReader reader, int limit) {
        if (at == null) {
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
            List<KeyedRegister> rows = reader.registers(exportShard, lastKey, limit);
            rows.forEach(row -> registers.put(row.key(), row.stored().register()));
            lastKey = rows.stream().map(KeyedRegister::key).reduce((first, second) -> second);
            exportShard += rows.isEmpty() ? 1 : 0;
        }
        return true;
    }

    private boolean follow(ClusterReader reader, int limit) {
        ClusterReader.Page page = reader.page(at, limit);
        if (ofCounts) {
            readCounts(page.subjects());
            at = world.mutation.afterCounts(page.next(), reader.end());
            return page.more();
        }
        for (ClusterReader.Write write : page.writes()) {
            String id = write.place().id(write.register().stamp().replica());
            require(seen.add(id), "a change is told once, whichever nodes are asked", id);
            registers.merge(write.key(), write.register(), Register::merge);
        }
        at = page.next();
        return page.more();
    }

    private void readCounts(Collection<Subject> subjects) {
        subjects.forEach(subject -> counts.put(subject, count(subject)));
    }

    private long count(Subject subject) {
        return Arrays.stream(world.plan.placement().shardsOf(subject))
                .mapToLong(shard -> node.store().shard(shard).columns(subject).raw())
                .sum();
    }

    /** Reads to the end at one node of a cluster at rest, and compares. */
    void finish() {
        node = answers(node)
                ? node
                : world.nodes.stream().filter(this::answers).findFirst().orElse(null);
        if (node == null) {
            return;
        }
        boolean more = true;
        while (more) {
            more = read(ALL);
        }
        Map<RegisterKey, Register> present = new TreeMap<>();
        Map<Subject, Long> counted = new TreeMap<>();
        for (int shard = 0; shard < world.shards(); shard++) {
            node.store().shard(shard).forEachRegister((key, stored) -> present.put(key, stored.register()));
            node.store().shard(shard).forEachColumns((subject, columns) -> counted.put(subject, count(subject)));
        }
        if (ofCounts) {
            List.of(counts, counted).forEach(all -> all.values().removeIf(count -> count == 0));
            require(
                    counts.equals(counted),
                    "at rest a consumer has the counts of the cluster",
                    counts + " and " + counted);
        } else {
            List.of(registers, present).forEach(all -> all.values().removeIf(register -> !register.present()));
            Set<RegisterKey> keys = new HashSet<>(registers.keySet());
            keys.addAll(present.keySet());
            for (RegisterKey key : keys) {
                Register held = registers.getOrDefault(key, Register.NEVER);
                Register right = present.getOrDefault(key, Register.NEVER);
                require(
                        held.equals(right),
                        "at rest a consumer has the registers of the cluster",
                        key + ": " + held + " and " + right);
            }
        }
    }

    private void require(boolean holds, String law, String detail) {
        if (!holds) {
            throw new LawBroken(law, node, LawBroken.ANY, detail);
        }
    }
}
