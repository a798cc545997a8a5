package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.CellAssignment;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.replication.cells.CellIdentity;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.StepOutcome.ReplicaFault;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The invariants of schedules with cells. The central one is that an acknowledged like survives as long as a copy of it
 * does: it may disappear only because the operator has destroyed every disk that would have kept it.
 */
final class CellInvariants implements World.Checker {
    /** A post that gets all its likes before the first fault, so that its count must be exact at all times. */
    static final Subject QUIET = Subject.post("quiet");

    private static final String SURVIVES = "an acknowledged like survives as long as a copy of it does";

    private final World world;

    /** The acknowledged likes that must survive. An unlike, or the loss of all copies, removes a like from here. */
    private final SortedSet<RegisterKey> promised = new TreeSet<>();

    private final Set<RegisterKey> unliked = new HashSet<>();

    /** The region that first executed a tap with each key. A client retries at the same gateway. */
    private final Map<IdempotencyKey, String> keyRegions = new HashMap<>();

    /** The likes that each machine has durably stored. */
    private final Map<SimNode, Set<RegisterKey>> durable = new HashMap<>();

    /** The cutovers that have been checked, by their voters and cell. */
    private final Set<List<?>> cutovers = new HashSet<>();

    /** The count of {@link #QUIET}; empty before it is complete, and once one of its likes may be lost. */
    private OptionalLong quietCount = OptionalLong.empty();

    /** Whether the operator has mishandled any disk or member, after which replicas may legitimately diverge. */
    private boolean disturbed;

    CellInvariants(World world) {
        this.world = world;
    }

    static List<KeyedRegister> registersIn(NodeStore store) {
        List<KeyedRegister> all = new ArrayList<>();
        for (int shard = 0; shard < store.shards(); shard++) {
            try (ShardReadSnapshot snapshot = store.shard(shard).readSnapshot()) {
                all.addAll(snapshot.registers(Optional.empty(), Integer.MAX_VALUE / 2));
            }
        }
        return all;
    }

    static SortedSet<RegisterKey> likesIn(NodeStore store) {
        return registersIn(store).stream()
                .filter(row -> row.stored().register().present())
                .map(KeyedRegister::key)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean has(NodeStore store, RegisterKey key) {
        return store.shard(world.shardOf(key)).register(key).register().present();
    }

    private Stream<SimNode> machines() {
        return world.nodes.stream().filter(node -> !node.isAbsent());
    }

    boolean isPromised(RegisterKey key) {
        return promised.contains(key);
    }

    // ---- writes ----

    void write(SimProcess process, RegisterKey key, boolean like) {
        write(process, TapRequest.plain(key, like, TapRequest.Age.now()));
    }

    /** Executes a tap that a gateway has sent. Only the shard checks whether the node owns the user. */
    void write(SimProcess process, TapRequest tap) {
        if (!process.cell.servesGateways()) {
            return;
        }
        if (tap.idempotencyKey()
                .flatMap(key -> process.node.idempotencyRecords.find(key, process.views()))
                .isPresent()) {
            world.counters.increment(Counter.REPLAYS);
            return;
        }
        if (!tap.like()) {
            mayBeRemoved(tap.key());
        }
        process.deliver(PendingWrite.of(tap)
                .withIdempotencyRecord(result -> tap.idempotencyRecord(tap.outcome(result, result.counterEntries())))
                .onCompletion(
                        Runnable::run, (result, durability) -> acknowledged(process.node, tap, result), reason -> {}));
    }

    /** Notes that an unlike or an erasure may remove a like. */
    void mayBeRemoved(RegisterKey key) {
        unliked.add(key);
        promised.remove(key);
    }

    /** Replacing or retiring members may move the key region, but faults and splits may not. */
    private void checkKeyRegion(SimNode node, IdempotencyKey key) {
        String first = keyRegions.computeIfAbsent(key, unused -> node.id.region());
        require(
                node,
                "a tap that depends on its idempotency key is executed in only one region",
                disturbed || first.equals(node.id.region()),
                "an earlier attempt was executed in " + first);
    }

    private void acknowledged(SimNode node, TapRequest tap, WriteResult result) {
        RegisterKey key = tap.key();
        if (result.kind() == WriteResult.Kind.CHANGED || result.kind() == WriteResult.Kind.UNCHANGED) {
            tap.idempotencyKey().ifPresent(used -> checkKeyRegion(node, used));
            world.counters.increment(Counter.RESPONDED);
            world.trace.log(
                    node.index,
                    () -> "acknowledges " + EventTrace.key(key) + " " + EventTrace.register(result.register()));
            promise(key);
        }
    }

    /** Requires an acknowledged register to survive, unless it may be removed. */
    void promise(RegisterKey key) {
        if (!unliked.contains(key)) {
            promised.add(key);
        }
    }

    /** Returns whether a register is durable on every machine that holds a position, or may be about to. */
    boolean isOnAllHolders(RegisterKey key, long position) {
        return machines()
                .filter(node -> CellOperator.stateOf(node).isNone()
                        || CellOperator.stateOf(node).held().contains(position))
                .allMatch(node -> durable.getOrDefault(node, Set.of()).contains(key));
    }

    /** A like that a recovery reports instead of applying it survives in the quarantined store, for the operator. */
    void recovered(LostWrites.LostWrite lost, WriteResult result) {
        boolean isReported = result.kind() == WriteResult.Kind.MISDIRECTED || lost.isWithheld(result);
        if (isReported && machines().noneMatch(node -> keeps(node, lost.key()))) {
            release(lost.key());
        }
    }

    /** Starts to check the count of {@link #QUIET}, whose likes all nodes of their cells must have by now. */
    void fixQuietCount() {
        quietCount = OptionalLong.of(
                promised.stream().filter(key -> key.subject().equals(QUIET)).count());
    }

    // ---- the operator ----

    boolean isDisturbed() {
        return disturbed;
    }

    void disturbed() {
        disturbed = true;
    }

    /** Runs an action that deletes or replaces a node's data, and releases the likes of which no useful copy is left. */
    void destroy(SimNode node, Runnable action) {
        disturbed = true;
        SortedSet<RegisterKey> had = node.isAbsent() ? new TreeSet<>() : likesIn(node.store());
        node.quarantinedStores().forEach(image -> had.addAll(likesIn(image.store())));
        action.run();
        durable.remove(node);
        had.retainAll(promised);
        had.stream()
                .filter(key -> machines().noneMatch(other -> keeps(other, key)))
                .forEach(this::release);
    }

    /** Notes that a node's store is quarantined, and that the node will recover what only that store has. */
    void quarantined(SimNode node, String reason) {
        // A node that joins at the moment of a cutover has not voted, and cannot prove that it has nothing to lose.
        boolean isLate = CellOperator.stateOf(node).hasMissedCutover()
                && world.cells.latestMap().entries().stream()
                        .noneMatch(entry -> entry.voters().contains(node.id.toString()));
        require(node, "no node that has voted re-bootstraps because of a split", disturbed || isLate, reason);
        durable.remove(node);
    }

    /** Releases the likes that a recovery saves for the operator before it drops them, unless their own cell has them. */
    void savedByRecovery(SimNode node, CellIdentity before) {
        CellState after = node.process().members().cell();
        registersIn(node.store()).stream()
                .filter(row -> !after.held().contains(row.key())
                        && world.mutation.savesDroppedWrite(
                                before.mayBeOnlyHere(row.stored().register().stamp(), after.map())))
                .map(KeyedRegister::key)
                .filter(key -> machines().noneMatch(other -> keeps(other, key)))
                .forEach(this::release);
    }

    /** Notes that a cell continues with older data, or none. */
    void replacedCell() {
        quietCount = OptionalLong.empty();
    }

    private void release(RegisterKey key) {
        if (promised.remove(key)) {
            world.trace.log(InvariantViolation.ANY, () -> "no useful copy is left of " + EventTrace.key(key));
            if (key.subject().equals(QUIET)) {
                quietCount = OptionalLong.empty();
            }
        }
    }

    /** Whether a node durably has a like, and neither has missed a cutover nor is about to drop it. */
    private boolean keeps(SimNode node, RegisterKey key) {
        CellState state = node.store().members().cell();
        if (state.isNone() || !durable.getOrDefault(node, Set.of()).contains(key)) {
            return false;
        }
        CellMap committed = CellMap.merge(world.cells.latestMap(), state.map()).committed();
        CellMap.Cell owner = committed.cellOf(UserRange.positionOf(key));
        return owner.range().equals(state.held())
                || (owner.name().equals(node.cell)
                        && committed.entries().stream()
                                .anyMatch(entry -> entry.voters().contains(node.id.toString())
                                        && state.receiver()
                                                .map(CellAssignment::name)
                                                .equals(Optional.of(entry.name()))));
    }

    // ---- events ----

    /** Called when a node has stored a member table. */
    void stored(SimNode node, MemberTable table) {
        if (world.cells.isInProduction(node)) {
            checkNoRehearsal(table.cell().map(), node.id.toString());
        }
        for (CellAssignment entry : table.cell().map().entries()) {
            if (entry.voters().contains(node.id.toString()) && cutovers.add(List.of(entry.name(), entry.voters()))) {
                checkCutover(entry, table.cell());
            }
        }
    }

    private void checkNoRehearsal(CellMap map, String holder) {
        for (CellAssignment entry : map.entries()) {
            if (world.cells.hasRehearsed(entry.cluster())) {
                throw new InvariantViolation(
                        "a rehearsed recovery never replaces a cell in production",
                        holder + " gives cell " + entry.name() + " to the copy " + entry.cluster());
            }
        }
    }

    /** Disks that the operator has destroyed since they voted may take the last useful copy of a like with them. */
    private void checkCutover(CellAssignment receiver, CellState state) {
        world.counters.increment(Counter.CUTOVERS);
        List<SimNode> voters = machines()
                .filter(node -> receiver.voters().contains(node.id.toString()) && !world.duplicated.contains(node.id))
                .toList();
        for (RegisterKey key : List.copyOf(promised)) {
            if (!state.counted().contains(key)) {
                continue;
            }
            boolean moves = UserRange.positionOf(key) >= receiver.from();
            Map<Boolean, List<SimNode>> byOwnership = voters.stream()
                    .collect(Collectors.partitioningBy(node -> node.cell.equals(receiver.name()) == moves));
            Optional<SimNode> lacking = byOwnership.get(true).stream()
                    .filter(node -> !has(node.store(), key))
                    .findFirst();
            boolean isHandedOver = byOwnership.get(false).stream().anyMatch(node -> hasWritten(node, key));
            if (lacking.isPresent() && isHandedOver) {
                throw new InvariantViolation(
                        "at the cutover, each member has all writes that the other half has accepted for its users",
                        lacking.get(),
                        world.shardOf(key),
                        "it lacks " + EventTrace.key(key));
            }
            if (byOwnership.get(true).isEmpty()
                    || (disturbed
                            && lacking.isPresent()
                            && machines()
                                    .noneMatch(node ->
                                            keeps(node, key) || (!voters.contains(node) && has(node.store(), key))))) {
                release(key);
            }
        }
    }

    private boolean hasWritten(SimNode node, RegisterKey key) {
        LwwRegister register = node.register(key);
        return register.present() && register.stamp().replica().equals(node.id);
    }

    @Override
    public void stepped(SimNode node, int shard, Now now, List<Input> inputs, StepOutcome outcome) {
        outcome.faults().stream()
                .filter(fault -> !disturbed && fault.kind() != ReplicaFault.Kind.CLOCK_AHEAD)
                .findFirst()
                .ifPresent(fault -> {
                    throw new InvariantViolation(
                            "a split alone makes no replica look damaged", node, shard, fault.toString());
                });
    }

    @Override
    public void committed(SimNode node, StepOutcome outcome) {
        for (RegisterWrite write : registersOf(outcome)) {
            if (write.before().register().present() && write.after().isNone()) {
                if (promised.contains(write.key()) && !hasCopy(write.key())) {
                    throw new InvariantViolation(
                            SURVIVES,
                            node,
                            outcome.view().shard(),
                            "it has dropped the last copy of " + EventTrace.key(write.key()));
                }
            }
        }
    }

    private static List<RegisterWrite> registersOf(StepOutcome outcome) {
        return outcome.commit().map(commit -> commit.registers()).orElse(List.of());
    }

    private boolean hasCopy(RegisterKey key) {
        return machines()
                .anyMatch(node -> has(node.store(), key)
                        || node.quarantinedStores().stream().anyMatch(image -> has(image.store(), key)));
    }

    @Override
    public void released(SimNode node, StepOutcome outcome) {
        Set<RegisterKey> likes = durable.computeIfAbsent(node, first -> new HashSet<>());
        for (RegisterWrite write : registersOf(outcome)) {
            if (write.after().register().present()) {
                likes.add(write.key());
            } else {
                likes.remove(write.key());
            }
        }
    }

    /** Checks a change of a gateway's map. */
    static void checkMapChange(CellMap before, CellMap after) {
        for (CellAssignment entry : before.committed().entries()) {
            if (after.committed().entry(entry.name()).isEmpty()) {
                throw new InvariantViolation(
                        "a split that has cut over is never aborted", "a gateway's map " + before + " became " + after);
            }
        }
    }

    /** Checks a gateway that has just read the status of all nodes. */
    void checkGateway(SimGateway gateway) {
        checkNoRehearsal(gateway.map(), "a gateway");
        if (gateway.map().isComplete() && !world.cells.hasFounded(gateway.map().installation())) {
            throw new InvariantViolation(
                    "a gateway serves only an installation that an operator has founded",
                    "its map is " + gateway.map());
        }
        OptionalLong count = gateway.count(QUIET);
        if (gateway.isHealthy() && count.isEmpty()) {
            throw new InvariantViolation(
                    "a gateway that cannot serve is not reported healthy", "its map is " + gateway.map());
        }
        if (count.isPresent()
                && quietCount.isPresent()
                && !count.equals(quietCount)
                && world.cells.isOfInstallation(gateway.map())) {
            throw new InvariantViolation(
                    "the count of a post without taps is exact at all times",
                    "a gateway with the map " + gateway.map() + " counts " + count.getAsLong() + " instead of "
                            + quietCount.getAsLong());
        }
    }

    // ---- convergence ----

    /** Checks the nodes of one cell, all of which have applied the same deltas and finished their splits. */
    void checkConverged(CellMap.Cell cell, List<SimNode> nodes) {
        SortedSet<RegisterKey> expected = likesIn(nodes.get(0).store());
        for (SimNode node : nodes) {
            SortedSet<RegisterKey> likes = likesIn(node.store());
            require(
                    node,
                    "the nodes of a cell have the same likes",
                    likes.equals(expected),
                    likes + " and " + expected);
            for (KeyedRegister row : registersIn(node.store())) {
                require(
                        node,
                        "a cell holds only its own users after a split",
                        cell.range().contains(row.key()),
                        "it has " + EventTrace.key(row.key()));
            }
            for (Subject post : CellSimulation.POSTS) {
                long count = node.process().cell.count(post);
                long likers =
                        likes.stream().filter(key -> key.subject().equals(post)).count();
                require(
                        node,
                        "the counter entries of a cell count its likers",
                        count == likers,
                        post + " has " + count + " for " + likers);
            }
        }
        for (RegisterKey key : promised) {
            require(
                    nodes.get(0),
                    SURVIVES,
                    !cell.range().contains(key) || expected.contains(key),
                    "cell " + cell.name() + " lacks " + EventTrace.key(key));
        }
    }

    private static void require(SimNode node, String invariant, boolean holds, String detail) {
        if (!holds) {
            throw new InvariantViolation(invariant, node, InvariantViolation.ANY, detail);
        }
    }
}
