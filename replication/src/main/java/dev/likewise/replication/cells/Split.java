package dev.likewise.replication.cells;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.CellAssignment;
import dev.likewise.crdt.CellMap.CellStage;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.link.CellReport;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.CausalBarrier;
import dev.likewise.replication.stability.Stability;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Takes one node through the splits of its cell, without a leader (ADR 0038). Not thread-safe: it runs on the thread of
 * its {@link Gossip}.
 *
 * <p>All durable state is the {@link CellState}, on which each shard acts by itself. One rule advances it: once every
 * member has confirmed that it has acted on the current state, and everything that they had written by then has reached
 * every member, any member takes the next step.
 *
 * <pre>
 * state          each member confirms that it              next step
 * handing over   accepts no writes for the other half,     commit the new cell, which is the cutover
 *                and has had the same registers as it
 * aborting       has stored the request, so never commits  return the users to the old cell
 * dropping       has deleted the other half's registers    count from the counter entries again
 * </pre>
 *
 * <p>Requests throw {@link IllegalStateException} if they conflict with the state of the cell, with a message that
 * includes the remedy.
 */
public final class Split {
    private static final long MILLIS_PER_SECOND = 1_000;

    private final ReplicaId self;
    private final Gossip gossip;

    /** The wait for the next step, or {@code null} while any member has yet to confirm. */
    private Round round;

    private List<Object> lastActivity = List.of();
    private long lastActivityTicks;

    public Split(Gossip gossip) {
        this.self = gossip.stability().self();
        this.gossip = gossip;
    }

    // Requests of operators.

    /**
     * Lists a new cell in the map without any users, so that gateways can connect to it in advance.
     *
     * @throws IllegalArgumentException if the name or a URL is invalid
     */
    public void announce(Now now, String into, List<String> urls) {
        CellAssignment entry = CellAssignment.announced(into, state().held().middle(), urls);
        if (mayBegin(into)) {
            change(now, state().map().with(entry));
        }
    }

    /** Assigns the upper half of the users to a new cell, whose nodes must have joined. Idempotent. */
    public void begin(Now now, String into, List<String> urls) {
        if (mayBegin(into)) {
            change(now, state().map().propose(into, state().held().middle(), urls));
        }
    }

    /** Rejects a split after which the users of the new cell could not write. */
    public void requireSecondCopy(String into, Durability acks) {
        MemberTable members = gossip.members();
        long nodes = members.active().stream()
                .filter(member -> members.get(member).cell().equals(into))
                .count();
        require(
                !acks.isStrict() || nodes != 1 || state().isSplitting(),
                "cell " + into + " could not accept writes, because acks is " + acks.label() + " and it has only one"
                        + " node; start another one with --cell " + into);
    }

    /** Asks all members to abort the split, which succeeds unless one of them has already cut over. Idempotent. */
    public void abort(Now now) {
        CellState state = state();
        new CellIdentity(self, gossip.members()).requireCurrent();
        Optional<CellAssignment> receiver = state.receiver();
        require(
                receiver.isPresent(),
                state.isDropping()
                        ? "the halves have already cut over; the split must run to completion"
                        : "no split is running");
        if (receiver.get().stage() != CellStage.ABORTING) {
            change(now, state.map().abort(state.nameOf(receiver.get().name())));
        }
    }

    /** Returns false if this split is already running, and throws if it cannot start. */
    private boolean mayBegin(String into) {
        CellState state = state();
        require(
                !state.isNone(),
                "this cluster has no cell map; start a gateway, and send all clients through it first");
        new CellIdentity(self, gossip.members()).requireCurrent();
        if (state.isSplitting()) {
            String running = halves(state).into();
            require(
                    running.equals(into),
                    "the cell is splitting" + (running.isEmpty() ? "" : " into " + running)
                            + "; wait for it to finish");
            return false;
        }
        require(state.map().rangeOf(into).isEmpty(), "cell " + into + " has users already; see 'likewise cells list'");
        requireNewNodes(gossip.stability(), state.name(), into);
        return true;
    }

    private void requireNewNodes(Stability now, String from, String into) {
        MemberTable members = now.members();
        List<ReplicaId> newNodes = members.active().stream()
                .filter(member -> members.get(member).cell().equals(into))
                .toList();
        Set<String> regions = new TreeSet<>();
        members.active().forEach(member -> regions.add(member.region()));
        newNodes.forEach(member -> regions.remove(member.region()));
        require(
                regions.isEmpty(),
                "cell " + into + " has no node in " + String.join(", ", regions) + "; start one in each region with"
                        + " --cell " + into + " and a --peer of cell " + from);
        List<String> outsiders = describeOutsiders(members, from, into);
        require(outsiders.isEmpty(), String.join("; ", outsiders));
        require(
                newNodes.contains(self) || newNodes.stream().anyMatch(now.reports()::containsKey),
                "this node cannot reach any node of cell " + into + "; start them, or repair the network");
        now.reports()
                .forEach((member, report) -> require(
                        !newNodes.contains(member) || report.shards().stream().noneMatch(PeerView::pending),
                        member + " has not completed its initial sync yet; wait for it"));
    }

    /** Describes the members of any third cell, for which both halves would wait after the cutover. */
    private static List<String> describeOutsiders(MemberTable members, String from, String into) {
        return members.active().stream()
                .filter(member ->
                        !List.of(from, into).contains(members.get(member).cell()))
                .map(member -> member + " is in cell " + members.get(member).cell()
                        + ", which is neither half; stop that node, and retire it")
                .toList();
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalStateException(message);
        }
    }

    private CellState state() {
        return gossip.members().cell();
    }

    private void change(Now now, CellMap map) {
        gossip.merge(now, gossip.members().withMap(map, self));
    }

    // Steps.

    /**
     * Takes the next step if it can. Call it several times per heartbeat while it reports a running split, and whenever
     * the cell state has changed.
     *
     * @param recovering whether this node is still recovering the writes of a previous incarnation, which may belong to
     *     the other half
     */
    public SplitProgress poll(Now now, boolean recovering) {
        return poll(now, gossip.stability(), recovering);
    }

    /** Like {@link #poll(Now, boolean)}, with the result of {@link Gossip#stability}, which mutation tests distort. */
    public SplitProgress poll(Now now, Stability stability, boolean recovering) {
        CellState state = state();
        if (!state.isSplitting()
                || state.hasMissedCutover()
                || !gossip.members().ownsCell()) {
            round = null;
            lastActivity = List.of();
            return SplitProgress.NONE;
        }
        List<String> waitsFor = new ArrayList<>(
                describeOwnWork(state, stability.views(), recovering).stream().toList());
        // A new member causes more work, so a confirmation may have to be withdrawn.
        gossip.confirm(waitsFor.isEmpty() ? state : CellState.NONE);
        Map<ReplicaId, CellReport> peers = gossip.cellsOfPeers();
        waitsFor.addAll(describeUnconfirmed(stability.members(), peers));
        if (state.isHandingOver()) {
            waitsFor.addAll(describeObstacles(stability.members()));
        }
        if (!waitsFor.isEmpty()) {
            round = null;
        } else if (round == null || !round.members.equals(stability.members())) {
            round = new Round(stability);
        }
        if (round != null) {
            round.awaited(stability).forEach(member -> waitsFor.add(member + " is exchanging its last writes"));
            stability
                    .mayKnowOtherMembers()
                    .forEach(name ->
                            waitsFor.add(name + " may lead to an unknown member; see 'likewise cluster peers'"));
        }
        if (waitsFor.isEmpty()) {
            takeNextStep(now, state);
            return poll(now, recovering);
        }
        return progress(now, state, stability.views(), peers, waitsFor);
    }

    private static Optional<String> describeOwnWork(CellState state, List<ShardView> views, boolean recovering) {
        if (!views.stream().allMatch(view -> view.cell().state().equals(state))) {
            return Optional.of("this node is storing the cell map");
        }
        if (views.stream().anyMatch(view -> view.cell().busy())) {
            return Optional.of(
                    state.isDropping()
                            ? "this node is dropping the registers of the other half"
                            : "this node is comparing its registers with those of the other half");
        }
        return recovering && state.isHandingOver()
                ? Optional.of("this node is recovering the writes of its previous incarnation")
                : Optional.empty();
    }

    private List<String> describeUnconfirmed(MemberTable members, Map<ReplicaId, CellReport> peers) {
        List<String> messages = new ArrayList<>();
        for (ReplicaId member : members.active()) {
            CellReport report = peers.get(member);
            if (report == null && !member.equals(self)) {
                messages.add(member + " is not connected");
            } else if (report != null && !(report.confirmed() && report.state().equals(members.cell()))) {
                messages.add(member
                        + (report.state().isDropping()
                                ? " is dropping the registers of the other half"
                                : " has not confirmed this step yet"));
            }
        }
        return messages;
    }

    private List<String> describeObstacles(MemberTable members) {
        Halves halves = halves(members.cell());
        List<String> obstacles = new ArrayList<>(describeOutsiders(members, halves.from(), halves.into()));
        // Without members, the other half has the only copy of a half's likes, and must not drop them.
        String missing = "cell %s has no member; start new nodes for it, or abort the split";
        if (members.active().stream()
                .noneMatch(member -> members.get(member).cell().equals(halves.from()))) {
            obstacles.add(missing.formatted(halves.from()));
        }
        if (!members.hasNodeOfNewCell(halves.into())) {
            obstacles.add(missing.formatted(halves.into()));
        }
        return obstacles;
    }

    private void takeNextStep(Now now, CellState state) {
        if (state.isDropping()) {
            gossip.merge(now, gossip.members().with(state.withSplitEnded()));
        } else if (state.isHandingOver()) {
            change(
                    now,
                    state.map()
                            .commit(
                                    state.nameOf(halves(state).into()),
                                    gossip.members().active(),
                                    now.wallMicros()));
        } else {
            // Also reverts the loser of two concurrent splits, which would otherwise receive the users next.
            change(now, state.map().withoutSplitsOf(state.held()));
        }
    }

    private SplitProgress progress(
            Now now, CellState state, List<ShardView> views, Map<ReplicaId, CellReport> peers, List<String> waitsFor) {
        List<Long> scanned = new ArrayList<>(List.of(ShardView.scanned(views)));
        peers.values().forEach(report -> scanned.add(report.scanned()));
        List<Object> activity =
                List.of(state, scanned.stream().mapToLong(Long::longValue).sum());
        if (!activity.equals(lastActivity)) {
            lastActivity = activity;
            lastActivityTicks = now.ticks();
        }
        String step;
        if (state.isDropping()) {
            step = round == null ? "dropping" : "ending";
        } else {
            step = state.isHandingOver() ? "handing-over" : "aborting";
        }
        Halves halves = halves(state);
        return new SplitProgress(
                step,
                halves.from(),
                halves.into(),
                waitsFor,
                scanned.stream().reduce(0L, Math::max),
                (now.ticks() - lastActivityTicks) / MILLIS_PER_SECOND);
    }

    /** The cells of a split. {@code into} is empty while a recovered cell drops the users of the others. */
    private record Halves(String from, String into) {}

    private Halves halves(CellState state) {
        if (!state.isDropping()) {
            return new Halves(
                    state.name(), state.receiver().map(CellAssignment::name).orElse(""));
        }
        UserRange before = state.counted();
        String upper = state.map().cellOf(before.middle()).name();
        boolean hasVoted = state.map().entry(upper).orElseThrow().voters().stream()
                .map(ReplicaId::parse)
                .anyMatch(gossip.members()::isActive);
        return hasVoted && before.halfWith(state.held().from()).equals(state.held())
                ? new Halves(state.map().cellOf(before.from()).name(), upper)
                : new Halves(state.name(), "");
    }

    /**
     * Waits until everything that the members had written when they confirmed has reached all of them. The first barrier
     * brings those writes to this node, and the second takes them to the others. Any change of the members starts a new
     * round.
     */
    private static final class Round {
        final MemberTable members;
        private final CausalBarrier collect;
        private CausalBarrier distribute;

        Round(Stability now) {
            members = now.members();
            collect = new CausalBarrier(now.views());
        }

        SortedSet<ReplicaId> awaited(Stability now) {
            if (distribute == null) {
                SortedSet<ReplicaId> awaited = collect.awaited(now);
                if (!awaited.isEmpty()) {
                    return awaited;
                }
                distribute = new CausalBarrier(now.views());
            }
            return distribute.awaited(now);
        }
    }
}
