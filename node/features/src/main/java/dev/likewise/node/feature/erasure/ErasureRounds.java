package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.feature.erasure.DataRemover.PassResult;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.CausalBarrier;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.NodeStore;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Decides what this node writes for the open erasure requests, and when each of them is complete (ADR 0048). It reads
 * the store, but has no threads or clocks and does not write, so the simulator runs it too. Not thread-safe.
 *
 * <p>A <i>round</i> is a pass over the data of all requests, followed by a {@link CausalBarrier}. After each round, all
 * members have the request and the removals so far, and this node has whatever they wrote without knowing of them. A
 * request therefore needs at least two rounds: one that announces it, and one that removes what was still elsewhere and
 * writes the proof. Comments need more, because members reply to them and report them until they see the deletion.
 *
 * <p>Progress is kept only in memory. It is always safe to start over, as a successor or a restarted node does.
 */
public final class ErasureRounds {
    /** Bounds the memory of a round. The data of further requests is removed too, but they complete later. */
    private static final int ROUND_REQUESTS_MAX = 50_000;

    /** How far a peer whose clock is ahead can move the timestamps of removals and proofs. */
    private static final long AHEAD_MAX_MICROS = TimeUnit.HOURS.toMicros(1);

    /**
     * How long a hidden count or a blocked user stays hidden at least. No barrier includes the other cells, the
     * gateways' caches or the consumers of the feed, which would reveal the likes and comments that they still have.
     */
    private static final long HIDDEN_MIN_MICROS = TimeUnit.SECONDS.toMicros(10);

    /**
     * The state of the node at the start of a pass.
     *
     * @param range the users of this node's cell
     * @param splitting whether the cell is splitting. The node then removes only the registers of its own half and
     *     completes nothing, because the other half must still find the requests open after the split
     * @param wallMicros the wall clock, in microseconds since the epoch
     */
    public record PassContext(Stability stability, UserRange range, boolean splitting, long wallMicros) {
        /**
         * Returns the member that processes the requests that a replica wrote. If all did, each would remove the same
         * likes, and counts would briefly be far too low. During a split, each half needs its own. The half
         * without the writer prefers the writer's region, because any other may be unreachable.
         */
        Optional<ReplicaId> workerFor(ReplicaId writer) {
            MemberTable members = stability.members();
            String cell = members.get(stability.self()).cell();
            ReplicaId first = members.successorOf(writer);
            Stream<ReplicaId> others = members.active().stream()
                    .sorted(Comparator.comparing(member -> !member.region().equals(first.region())));
            return Stream.concat(Stream.of(first), others)
                    .filter(member -> !splitting || members.get(member).cell().equals(cell))
                    .findFirst();
        }

        /** Follows the peers' clocks, because a proof must cover their writes even if the local clock is behind. */
        private HybridTimestamp now() {
            long latest = stability.views().stream()
                    .flatMap(shard -> shard.receivedUntil().values().stream())
                    .mapToLong(HybridTimestamp::micros)
                    .max()
                    .orElse(wallMicros);
            return HybridTimestamp.ofMicros(Math.max(wallMicros, Math.min(latest, wallMicros + AHEAD_MAX_MICROS)));
        }
    }

    /** A request as it was written. One that is repeated has a new stamp, and starts over. */
    private record Request(Erasure erasure, Stamp stamp) {}

    /** A change of any of these can reveal data that earlier rounds have not seen, so all requests start over. */
    private record Epoch(UserRange range, Set<ReplicaId> retired, List<ForkTips> forks) {
        static Epoch of(PassContext node) {
            return new Epoch(
                    node.range(),
                    node.stability().members().retired(),
                    node.stability().views().stream().map(ShardView::forks).toList());
        }
    }

    private final NodeStore store;
    private final ShardPlacement placement;

    /** The result of the current round's pass for each request that it includes. */
    private final Map<Request, PassResult> round = new HashMap<>();

    /** The barrier that ends the current round; {@code null} if the next pass starts a round without waiting. */
    private CausalBarrier barrier;

    private Epoch epoch;
    private boolean writing;

    /** @param store the node's store; if it is reopened, the caller must create a new instance */
    public ErasureRounds(NodeStore store, ShardPlacement placement) {
        this.store = store;
        this.placement = placement;
    }

    /** Emits the writes that open requests. It uses no state of the rounds, so any thread may call it. */
    public void request(List<Erasure> erasures, PassContext node, Consumer<PendingWrite> writes) {
        DataRemover remover = new DataRemover(scan(node), node.now(), writes);
        erasures.forEach(erasure -> remover.put(erasure.requestKey()));
    }

    /**
     * Returns the members that the current round is waiting for, which is none if the next pass will start a new one.
     * Call it about once per heartbeat, or more often.
     */
    public Set<ReplicaId> awaited(PassContext node) {
        if (writing || node.splitting() || !Epoch.of(node).equals(epoch)) {
            writing = false;
            round.clear();
            barrier = null;
        }
        return barrier == null ? Set.of() : barrier.awaited(node.stability());
    }

    /** Whether a round has started and has not been abandoned, as of the last call of {@link #awaited}. */
    public boolean hasRound() {
        return barrier != null;
    }

    /**
     * Makes a pass over the data of the requests that this node processes. While a round is waiting, a pass only
     * removes what has arrived since. Call {@link #passIsDurable} when all writes have succeeded; otherwise all
     * requests start over.
     *
     * @return the number of requests that the writes complete
     */
    public int pass(PassContext node, Consumer<PendingWrite> writes) {
        boolean startsRound = awaited(node).isEmpty();
        epoch = Epoch.of(node);
        writing = true;
        if (startsRound) {
            return startRound(node, writes);
        }
        forEachOwnRequest(node, writes, (request, remover) -> {
            if (remover.removeData(request.erasure()) == PassResult.UNFINISHED) {
                round.remove(request);
            }
        });
        return 0;
    }

    private int startRound(PassContext node, Consumer<PendingWrite> writes) {
        Map<Request, PassResult> last = new HashMap<>(round);
        round.clear();
        barrier = null;
        int[] completed = {0};
        forEachOwnRequest(node, writes, (request, remover) -> {
            PassResult previous = last.remove(request);
            PassResult result = remover.removeData(request.erasure());
            List<RegisterKey> copies = remover.keptCopies();
            if (!copies.isEmpty()) {
                // All members have had the deletions for a round, so this pass has found all reports.
                if (previous != null && result == PassResult.CLEAN) {
                    copies.forEach(remover::remove);
                }
                result = PassResult.UNFINISHED;
            }
            List<RegisterKey> hiding = remover.hidingRegisters(request.erasure());
            if (!hiding.isEmpty()) {
                result = PassResult.UNFINISHED;
                // The absolute value keeps a wrong clock from delaying the erasure for longer.
                if (previous != null
                        && Math.abs(node.wallMicros() - request.stamp().time().micros()) >= HIDDEN_MIN_MICROS) {
                    hiding.forEach(remover::remove);
                }
            }
            if (previous == PassResult.CLEAN && result == PassResult.CLEAN) {
                writes.accept(completion(request));
                completed[0]++;
                return;
            }
            if (previous == null) {
                result = PassResult.UNFINISHED;
            } else if (result == PassResult.CLEAN) {
                // All members must have the proof before any loses the request, because one of them must stop imports.
                remover.put(Erasure.proofKey(request.erasure().proof()));
            }
            if (round.size() + last.size() < ROUND_REQUESTS_MAX) {
                round.put(request, result);
            }
        });
        if (node.stability().views().stream().anyMatch(ShardView::pending)) {
            // The pass may have seen rows of a snapshot, which no barrier would include yet.
            round.replaceAll((request, result) -> PassResult.UNFINISHED);
        }
        return completed[0];
    }

    /** Does not use the current time, because a request that is being repeated must stay open. */
    private static PendingWrite completion(Request request) {
        return PendingWrite.of(new BackdatedWrite(
                request.erasure().requestKey(), 0, request.stamp().time().next()));
    }

    /** Reports that all writes of the last pass are durable. */
    public void passIsDurable() {
        writing = false;
        if (barrier == null && !round.isEmpty()) {
            barrier = new CausalBarrier(store);
        }
    }

    /** Visits the requests that this node processes. */
    private void forEachOwnRequest(
            PassContext node, Consumer<PendingWrite> writes, BiConsumer<Request, DataRemover> visitor) {
        DataRemover remover = new DataRemover(scan(node), node.now(), writes);
        Optional<ReplicaId> self = Optional.of(node.stability().self());
        for (Erasure.Kind kind : Erasure.Kind.values()) {
            scan(node).forEachElement(kind.requests(), open -> {
                Stamp stamp = open.register().stamp();
                if (node.workerFor(stamp.replica()).equals(self)) {
                    visitor.accept(new Request(new Erasure(kind, open.element()), stamp), remover);
                }
            });
        }
    }

    private RegisterScan scan(PassContext node) {
        return new RegisterScan(store, placement, node.range());
    }
}
