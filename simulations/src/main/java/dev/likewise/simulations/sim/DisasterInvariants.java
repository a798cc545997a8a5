package dev.likewise.simulations.sim;

import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.DeltaReader;
import dev.likewise.replication.wire.Message;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The invariants for schedules in which disks are lost, rolled back, restored and copied. Two disks may then hold
 * different logs of one origin, so the logs cannot serve as a reference, and only what users and operators observe is
 * checked.
 *
 * <p>A replica's own counter entries always equal the sum of its own credits. After convergence, all nodes hold the
 * same likes and counts, each count equals the number of elements, and the last acknowledged tap of each key takes
 * effect unless every disk that held it was destroyed, or recovery has withheld it.
 */
final class DisasterInvariants implements World.Checker {
    private final World world;
    private final Workload workload;

    /** Keys whose newest tap existed only on lost disks. */
    private final Set<RegisterKey> lostKeys = new HashSet<>();

    /** For each attempt, how many disks or whole regions were destroyed after its step. */
    private final Map<Attempt, Integer> losses = new HashMap<>();

    /**
     * For each key, the newest write that recovery has withheld, or the newest removal that it has redated. A like that
     * is not newer may end up absent.
     */
    private final Map<RegisterKey, LwwRegister> excused = new HashMap<>();

    /** The writes that recovery has left to the operator, by time, because an earlier recovery changes the replica. */
    private final Set<Map.Entry<RegisterKey, HybridTimestamp>> withheld = new HashSet<>();

    /** For each key, the newest tombstone that any node has purged. */
    private final Map<RegisterKey, StoredRegister> purged = new HashMap<>();

    /** For each replica, those from which it received its first snapshots. */
    private final Map<ReplicaId, Set<ReplicaId>> donors = new HashMap<>();

    /**
     * The subjects whose rows a scenario with one shard has damaged, each with the count that must not change, if any.
     * Their entries must equal their credits again after convergence.
     */
    final Map<Subject, OptionalLong> damaged = new TreeMap<>();

    /** For each replica, the newest tombstone of each key that it has purged, or the one that it was rebuilt from. */
    private final Map<ReplicaId, Map<RegisterKey, LwwRegister>> purgedBy = new HashMap<>();

    /** The replicas that an operator has forced to join. */
    private final Set<ReplicaId> forced = new HashSet<>();

    private long commits;
    private long lastLossMillis = -1;

    DisasterInvariants(World world, Workload workload) {
        this.world = world;
        this.workload = workload;
    }

    // ---- at all times ----

    @Override
    public void stepped(SimNode node, int shard, Now now, List<Input> inputs, StepOutcome outcome) {
        for (StepOutcome.WriteReply reply : outcome.replies()) {
            if (reply.write() instanceof Attempt attempt) {
                attempt.stepped(reply.result(), outcome.view().includedUntil(), HybridTimestamp.ZERO);
                losses.put(attempt, 0);
                world.trace.log(node.index, shard, () -> "executes " + attempt.execution());
            }
        }
        for (Input input : inputs) {
            if (input instanceof Input.Received received
                    && received.message() instanceof Message.SnapshotPart
                    && node.isJoining()) {
                donors.computeIfAbsent(node.id, first -> new HashSet<>()).add(received.from());
            }
        }
        KindInvariants.stepped(world, node, outcome);
    }

    @Override
    public void committed(SimNode node, StepOutcome outcome) {
        outcome.commit().filter(any -> !node.isForeign()).ifPresent(commit -> {
            int shard = commit.shard();
            commits++;
            commit.deltas()
                    .forEach(delta -> world.trace.log(
                            node.index,
                            shard,
                            () -> "commits " + EventTrace.delta(delta.origin(), delta.seq(), DeltaReader.read(delta))));
            Set<Subject> touched = new HashSet<>();
            for (RegisterWrite write : commit.registers()) {
                touched.add(write.key().subject());
                if (write.after().isNone()) {
                    world.counters.increment(Counter.PURGES);
                    recordPurge(node, write);
                    world.trace.log(
                            node.index,
                            shard,
                            () -> "purges " + EventTrace.key(write.key()) + " " + EventTrace.register(write.before()));
                }
            }
            damaged.forEach((subject, count) -> {
                touched.remove(subject);
                long found = node.store().shard(shard).counterEntries(subject).raw();
                if (found != count.orElse(found)) {
                    throw new InvariantViolation(
                            "a lost register never makes a correct count wrong",
                            node,
                            shard,
                            subject + " counts " + found);
                }
            });
            commit.registers().forEach(write -> requireStillRemoved(node, shard, write));
            touched.forEach(subject -> RowInvariants.audit(node, shard, subject));
            world.erasures.committed(node, outcome);
        });
    }

    @Override
    public void released(SimNode node, StepOutcome outcome) {
        int shard = outcome.view().shard();
        outcome.counts()
                .forEach((subject, entries) -> CountInvariants.requireNotNegative(node, shard, subject, entries));
        for (StepOutcome.ReplicaFault fault : outcome.faults()) {
            world.trace.log(node.index, shard, () -> "reports " + EventTrace.fault(fault));
            if (fault.kind().requiresQuarantine() && !node.isCopy && !isSuspect(node)) {
                throw new InvariantViolation(
                        "a member with an intact disk never has to re-bootstrap", node, shard, EventTrace.fault(fault));
            }
        }
    }

    @Override
    public void membersChanged(SimNode node, MemberTable table) {
        if (!node.isForeign()) {
            table.retired().stream().filter(retired -> !retired.equals(node.id)).forEach(world.dismissed::add);
        }
        if (table.isRetired(node.id) && node.damage.isIntact() && !node.isCopy && !isSuspect(node)) {
            throw new InvariantViolation(
                    "a member with an intact disk never has to re-bootstrap",
                    node,
                    InvariantViolation.ANY,
                    "it retires itself");
        }
    }

    /** Whether a node may differ from what the members believe that it has. */
    boolean isSuspect(SimNode node) {
        return node.isInAccidentalCluster() || sourcesOf(node.id).stream().anyMatch(this::isSuspect);
    }

    /** Whether a node may lack a purged removal. A retired replica that continues as the last copy keeps its gaps. */
    boolean mayBeOutdated(SimNode node) {
        return sourcesOf(node.id).stream()
                .anyMatch(source -> isSuspect(source) || world.identity.lastCopies.contains(source));
    }

    /** Returns a replica, its donors and theirs, whose gaps it inherits. */
    private Set<ReplicaId> sourcesOf(ReplicaId replica) {
        Set<ReplicaId> sources = new HashSet<>(Set.of(replica));
        boolean grown = true;
        while (grown) {
            grown = sources.addAll(sources.stream()
                    .flatMap(source -> donors.getOrDefault(source, Set.of()).stream())
                    .toList());
        }
        return sources;
    }

    /** Whether a replica's data, and a snapshot of it, may lack what the cluster has purged. */
    private boolean isSuspect(ReplicaId replica) {
        return world.duplicated.contains(replica) || world.dismissed.contains(replica);
    }

    /** A purge in a cluster that was founded by accident may destroy the only copy of an unlike. */
    private void recordPurge(SimNode node, RegisterWrite write) {
        if (node.isInAccidentalCluster()) {
            lostKeys.add(write.key());
        } else {
            purged.merge(write.key(), write.before(), DisasterInvariants::newer);
            purgedBy.computeIfAbsent(node.id, first -> new HashMap<>())
                    .merge(write.key(), write.before().register(), ExpectedShard::newer);
        }
    }

    /**
     * Notes that a node has a new store. An operator may have let it undo removals, and a rolled-back disk has
     * forgotten some.
     */
    void rebuilds(SimNode node, ReplicaId old) {
        boolean remembers = !world.duplicated.contains(old) && !forced.contains(old);
        purgedBy.put(node.id, new HashMap<>(remembers ? purgedBy.getOrDefault(old, Map.of()) : Map.of()));
    }

    /** Checks a register of a first snapshot. Later ones may come from a recovery, which has its own invariant. */
    private void requireStillRemoved(SimNode node, int shard, RegisterWrite write) {
        LwwRegister tombstone = purgedBy.getOrDefault(node.id, Map.of()).get(write.key());
        LwwRegister register = write.after().register();
        if (node.isJoining() && tombstone != null && register.present() && ExpectedShard.beats(tombstone, register)) {
            throw new InvariantViolation(
                    "no rebuild undoes an unlike or an erasure",
                    node,
                    shard,
                    EventTrace.key(write.key()) + " is " + EventTrace.register(register) + " again, after the purge of "
                            + EventTrace.register(tombstone));
        }
    }

    private static StoredRegister newer(StoredRegister a, StoredRegister b) {
        return ExpectedShard.beats(b.register(), a.register()) ? b : a;
    }

    /** Returns the number of commits, which approximates the number of deltas. */
    long commits() {
        return commits;
    }

    // ---- lost taps ----

    /** Runs an action that destroys disks, and records which taps existed only on those disks. */
    void destroy(Runnable destruction) {
        Map<RegisterKey, StoredRegister> before = newest();
        destruction.run();
        lastLossMillis = world.time.millis();
        losses.replaceAll((attempt, disks) -> disks + 1);
        Map<RegisterKey, StoredRegister> after = newest();
        before.forEach((key, stored) -> {
            StoredRegister left = after.getOrDefault(key, StoredRegister.NONE);
            boolean lost = ExpectedShard.beats(stored.register(), left.register());
            if (lost && !(left.isNone() && isPurged(key, stored))) {
                lostKeys.add(key);
            }
        });
    }

    /** Runs an action that {@linkplain #destroy destroys} the disks of one region, which counts as a single loss. */
    void destroyTogether(Runnable destruction) {
        Map<Attempt, Integer> before = new HashMap<>(losses);
        destruction.run();
        before.forEach((attempt, earlier) -> losses.put(attempt, earlier + 1));
    }

    long lastLossMillis() {
        return lastLossMillis;
    }

    /** Notes that an operator has forced a node to join, although some member still has what the node has removed. */
    void giveUpPurges(SimNode node) {
        forced.add(node.id);
        // For a removal that it has purged, this destroys a copy, just as the loss of its disk would.
        losses.replaceAll((attempt, disks) -> hasPurged(node, attempt) ? disks + 1 : disks);
        List<RegisterKey> keys = purged.keySet().stream()
                .filter(key ->
                        node.store().shard(world.shardOf(key)).register(key).isNone())
                .filter(newest()::containsKey)
                .toList();
        lostKeys.addAll(keys);
        keys.forEach(purged::remove);
    }

    private boolean hasPurged(SimNode node, Attempt attempt) {
        LwwRegister tombstone = purgedBy.getOrDefault(node.id, Map.of()).get(attempt.key());
        return tombstone != null
                && attempt.isWritten()
                && !ExpectedShard.beats(attempt.result().register(), tombstone);
    }

    /** Whether a remaining node has held this tombstone, and may have purged it. */
    private boolean isPurged(RegisterKey key, StoredRegister stored) {
        Stamp stamp = stored.register().stamp();
        return ConvergenceInvariants.isSettledTombstone(stored.register())
                && members().stream()
                        .map(node ->
                                node.store().copy().shard(world.shardOf(key)).state())
                        .anyMatch(state -> state.horizon().compareTo(stamp.time()) >= 0
                                && state.applied().seq(stamp.replica()) >= stored.tombstoneSeq());
    }

    /** The newest register of each key on any disk. */
    private Map<RegisterKey, StoredRegister> newest() {
        Map<RegisterKey, StoredRegister> newest = new HashMap<>();
        for (SimNode node : members()) {
            newest(node.store(), newest);
            node.quarantinedStores().forEach(quarantined -> newest(quarantined.store(), newest));
        }
        return newest;
    }

    private static void newest(MemoryNodeStore store, Map<RegisterKey, StoredRegister> newest) {
        // The store may be closed, but a copy of it is open.
        MemoryNodeStore copy = store.copy();
        for (int shard = 0; shard < copy.shards(); shard++) {
            copy.shard(shard).forEachRegister((key, stored) -> newest.merge(key, stored, DisasterInvariants::newer));
        }
    }

    /**
     * Checks a recovered tap. It keeps its time, or gets the next free one if another tap has that time. Only a removal
     * of a key without a register gets a later time, if it is at or below the horizon.
     */
    void recovered(SimNode node, LostWrites.LostWrite tap, WriteResult result) {
        if (result.kind() == WriteResult.Kind.SUPERSEDED) {
            return;
        }
        int shard = world.shardOf(tap.key());
        StoredRegister tombstone = purged.getOrDefault(tap.key(), StoredRegister.NONE);
        if (!mayBeRedated(tap)
                && ExpectedShard.beats(tombstone.register(), tap.register())
                && !hasDivergedBefore(node, shard, tombstone)) {
            throw new InvariantViolation(
                    "recovery never revives a write that a purged tombstone has removed",
                    node,
                    shard,
                    describe(tap) + " is older than " + EventTrace.register(tombstone.register()));
        }
        HybridTimestamp time = result.register().stamp().time();
        boolean tied = tap.stamp().isAfter(result.before().stamp())
                && time.equals(CountingRule.lastTime(result.before()).next());
        if (time.equals(tap.stamp().time()) || tied) {
            return;
        }
        if (!mayBeRedated(tap)
                || !result.before().isNever()
                || isAboveHorizon(node, tap, tap.stamp().time())) {
            throw new InvariantViolation(
                    "a recovered tap keeps its time, unless it removes nothing and is below the horizon",
                    node,
                    shard,
                    describe(tap) + " became " + EventTrace.register(result.register()));
        }
        excused.merge(tap.key(), result.register(), ExpectedShard::newer);
    }

    /** Such a node never received the removal, which must still take effect once the two sides have been merged. */
    private boolean hasDivergedBefore(SimNode node, int shard, StoredRegister tombstone) {
        ReplicaId origin = tombstone.register().stamp().replica();
        return mayBeOutdated(node)
                && node.store().shard(shard).state().applied().seq(origin) < tombstone.tombstoneSeq();
    }

    /** Checks a tap that recovery has reported instead of applying it. A comment counts from its creation. */
    void withheld(SimNode node, LostWrites.LostWrite tap) {
        LwwRegister register = tap.register();
        HybridTimestamp time = register.body().isRanked()
                ? HybridTimestamp.min(register.since(), tap.stamp().time())
                : tap.stamp().time();
        if (mayBeRedated(tap) || isAboveHorizon(node, tap, time)) {
            throw new InvariantViolation(
                    "recovery withholds neither a removal nor a write above the horizon",
                    node,
                    world.shardOf(tap.key()),
                    describe(tap));
        }
        excused.merge(tap.key(), register, ExpectedShard::newer);
        withheld.add(Map.entry(tap.key(), tap.stamp().time()));
    }

    /** Removals cannot revive anything. Neither can an erasure's registers. */
    private static boolean mayBeRedated(LostWrites.LostWrite tap) {
        Relation relation = tap.key().subject().relation();
        return !tap.present() || tap.register().body().isFinal() || relation == Relation.ERASURE;
    }

    private boolean isAboveHorizon(SimNode node, LostWrites.LostWrite tap, HybridTimestamp time) {
        return time.compareTo(
                        node.store().shard(world.shardOf(tap.key())).state().horizon())
                > 0;
    }

    private static String describe(LostWrites.LostWrite tap) {
        return EventTrace.key(tap.key()) + " " + EventTrace.register(tap.register());
    }

    // ---- after convergence ----

    private List<SimNode> members() {
        return world.nodes.stream().filter(node -> !node.isAbsent()).toList();
    }

    boolean hasConverged() {
        List<SimNode> members = members();
        boolean work = members.stream()
                .allMatch(node -> node.process() != null && node.process().storeHealthy() && node.damage.isIntact());
        if (!work
                || !world.disasters.isStable()
                || !workload.isIdle()
                || members.stream().anyMatch(world.erasures::isOpenAt)) {
            return false;
        }
        for (int shard = 0; shard < world.shards(); shard++) {
            ShardView first = members.get(0).process().view(shard);
            for (SimNode node : members) {
                ShardView view = node.process().view(shard);
                boolean same =
                        view.applied().equals(first.applied()) && view.forks().equals(first.forks());
                boolean sent = members.size() == 1 || view.unsentDeltas() == 0;
                if (!same || !sent || view.pending() || !isSettled(node, shard, view)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean isSettled(SimNode node, int shard, ShardView view) {
        ShardState state = node.store().shard(shard).state();
        Set<ReplicaId> retired = new HashSet<>(node.process().members().retired());
        retired.remove(node.id);
        return state.applied().equals(view.applied())
                && state.derived().containsAll(retired)
                && state.unproven().origins().isEmpty();
    }

    void checkConverged() {
        List<SimNode> members = members();
        for (int shard = 0; shard < world.shards(); shard++) {
            ConvergenceInvariants.requireEqualRows(members, shard);
            for (SimNode node : members) {
                int audited = shard;
                node.store()
                        .shard(shard)
                        .forEachCounter((subject, entries) -> RowInvariants.audit(node, audited, subject));
            }
        }
        ConvergenceInvariants.requireCounts(members);
        members.forEach(world.erasures::checkConverged);
        members.forEach(node -> world.discussions.check(node, true));
        world.discussions.checkBans(members);
        requireLastTaps(
                members.get(0),
                "no tap with a second copy is lost with one disk, or with one region if it is in two",
                attempt -> attempt.durability() != Durability.NODE && losses.get(attempt) <= 1);
        requireLastTaps(
                members.get(0),
                "the last acknowledged tap of each key takes effect",
                attempt -> attempt.state() == Attempt.State.RESPONDED && !lostKeys.contains(attempt.key()));
    }

    /**
     * Checks that the last safe tap of each key, or a later tap, has taken effect. Taps with the same stamp are
     * concurrent writes on the branches of a forked log, and each of them counts as the last.
     */
    private void requireLastTaps(SimNode node, String invariant, Predicate<Attempt> safe) {
        Map<RegisterKey, Attempt> last =
                Workload.winners(workload.attempts().stream().filter(safe).filter(attempt -> !isWithheld(attempt)));
        KindInvariants.requireDeleted(world, node, workload.attempts().stream().filter(safe));
        last.forEach((key, winner) -> {
            LwwRegister held = node.register(key);
            boolean explained = hasSameValue(held, winner)
                    || (!winner.result().register().present() && isRedatedDeletion(key, held))
                    || (!held.present()
                            && !ExpectedShard.beats(
                                    winner.result().register(), excused.getOrDefault(key, LwwRegister.NEVER)))
                    || workload.attempts().stream()
                            .anyMatch(other -> other.key().equals(key)
                                    && other.isWritten()
                                    && hasSameValue(held, other)
                                    && !ExpectedShard.beats(
                                            winner.result().register(),
                                            other.result().register()));
            if (!explained) {
                throw new InvariantViolation(
                        invariant, key + " is " + EventTrace.register(held) + ", last tap: " + winner);
            }
        });
    }

    private boolean isWithheld(Attempt attempt) {
        return withheld.contains(
                Map.entry(attempt.key(), attempt.result().register().stamp().time()));
    }

    /** Recovery cannot tell whether a deleted comment was purged, and keeps its placeholder, which has no text (ADR 0046). */
    private boolean isRedatedDeletion(RegisterKey key, LwwRegister held) {
        return held.body().isFinal()
                && held.stamp()
                        .equals(excused.getOrDefault(key, LwwRegister.NEVER).stamp());
    }

    /** Ignores the stamp and the credits, because recovery changes them. */
    private static boolean hasSameValue(LwwRegister held, Attempt attempt) {
        LwwRegister written = attempt.result().register();
        return held.present() == written.present()
                && held.kind() == written.kind()
                && (!held.present() || held.body().equals(written.body()));
    }
}
