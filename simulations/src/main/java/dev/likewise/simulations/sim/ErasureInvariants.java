package dev.likewise.simulations.sim;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReportedText;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The invariants of erasure. When any node completes a request, every member has the proof and none has any data of the
 * id, and this is still true after convergence. An erasure changes nothing else, and always completes.
 *
 * <p>Which data belongs to an id is decided here, from what {@link FeatureWorkload} has written, and not by the
 * production code.
 */
final class ErasureInvariants {
    private final World world;
    private final DisasterInvariants disasters;
    private final Set<Erasure> requested = new LinkedHashSet<>();
    private final Set<Erasure> completed = new LinkedHashSet<>();

    /** For each machine, the requests that it has ever had. */
    private final Map<SimNode, Set<Erasure>> known = new HashMap<>();

    /** For each user, the comments that any node has stored with that author. */
    private final Map<String, Set<RegisterKey>> written = new HashMap<>();

    /** For each machine, the members that it knew during its last pass. */
    private final Map<SimNode, MemberTable> membersAtPass = new HashMap<>();

    private final Map<Erasure, MemberTable> membersAtCompletion = new HashMap<>();
    private final Set<RegisterKey> recovered = new HashSet<>();

    ErasureInvariants(World world, DisasterInvariants disasters) {
        this.world = world;
        this.disasters = disasters;
    }

    void requested(Erasure erasure) {
        requested.add(erasure);
    }

    boolean isRequested(Erasure erasure) {
        return requested.contains(erasure);
    }

    boolean isCompleted(Erasure erasure) {
        return completed.contains(erasure);
    }

    /** Whether a machine has had a request, or has the proof because it has joined since. */
    boolean knows(SimNode node, Erasure erasure) {
        return known.getOrDefault(node, Set.of()).contains(erasure)
                || node.register(Erasure.proofKey(erasure.proof())).present();
    }

    // ---- at all times ----

    /** Checks the writes of a pass before they are submitted. */
    void emitted(SimNode node, List<PendingWrite> writes) {
        membersAtPass.put(node, node.process().members());
        for (PendingWrite write : writes) {
            RegisterKey key = write.key();
            LwwRegister held = node.register(key);
            world.trace.log(node.index, world.shardOf(key), () -> "erasure writes " + EventTrace.key(key));
            if (key.subject().relation() != Relation.ERASURE
                    && requested.stream().noneMatch(erasure -> mayChange(erasure, key, held))) {
                throw new InvariantViolation(
                        "an erasure changes only the data of its id", node, world.shardOf(key), describe(key, held));
            }
        }
    }

    void committed(SimNode node, StepOutcome outcome) {
        for (RegisterWrite write : outcome.commit().orElseThrow().registers()) {
            if (write.key().subject().relation().holdsComments()) {
                Comment.undeleted(write.after().register())
                        .ifPresent(comment -> written.computeIfAbsent(comment.author(), first -> new LinkedHashSet<>())
                                .add(write.key()));
            }
            requested.stream()
                    .filter(erasure -> erasure.requestKey().equals(write.key()))
                    .forEach(known.computeIfAbsent(node, first -> new HashSet<>())::add);
        }
        for (StepOutcome.WriteReply reply : outcome.replies()) {
            RegisterKey key = reply.write().key();
            if (reply.write().recovered().isPresent()) {
                recovered.add(key);
            } else if (reply.result().before().present()
                    && !reply.result().register().present()) {
                requested.stream()
                        .filter(erasure -> erasure.requestKey().equals(key))
                        .forEach(erasure -> completes(node, erasure));
            }
        }
    }

    private void completes(SimNode worker, Erasure erasure) {
        world.trace.log(worker.index, () -> "completes the erasure of " + erasure.id());
        world.counters.increment(Counter.ERASURES);
        completed.add(erasure);
        membersAtCompletion.put(erasure, worker.process().members());
        for (SimNode node : world.nodes) {
            if (!node.isAbsent()
                    && !disasters.isSuspect(node)
                    && !node.cluster().conflictsWith(worker.cluster())) {
                requireNoData("when an erasure completes, no member has data of its id", node, erasure);
                // A joining node that the worker did not know when it decided may still be waiting for its snapshots.
                if (membersAtPass
                                .getOrDefault(worker, worker.process().members())
                                .isActive(node.id)
                        && !node.register(Erasure.proofKey(erasure.proof())).present()) {
                    throw new InvariantViolation(
                            "when an erasure completes, every member has its proof",
                            node,
                            InvariantViolation.ANY,
                            erasure.id());
                }
            }
        }
    }

    // ---- after convergence ----

    /** Whether a node has a request that is not completed. */
    boolean isOpenAt(SimNode node) {
        return requested.stream()
                .anyMatch(erasure -> node.register(erasure.requestKey()).present());
    }

    void checkConverged(SimNode node) {
        completed.forEach(erasure -> requireNoData("erased data never returns", node, erasure));
    }

    // ---- the data of an id ----

    private void requireNoData(String invariant, SimNode node, Erasure erasure) {
        HybridTimestamp provenAt =
                node.register(Erasure.proofKey(erasure.proof())).stamp().time();
        for (int shard = 0; shard < world.shards(); shard++) {
            node.store().shard(shard).forEachRegister((key, stored) -> {
                LwwRegister held = stored.register();
                // A retired node may accept writes after the completion, and nothing distinguishes them from new ones.
                HybridTimestamp time =
                        key.subject().relation() == Relation.REPORTED_TEXT && erasure.kind() == Erasure.Kind.USER
                                ? Comment.timeIn(key.subject().localId())
                                : held.stamp().time();
                boolean isNew =
                        (recovered.contains(key) || isFromOtherSide(erasure, held)) && time.compareTo(provenAt) > 0;
                if (held.present() && isDataOf(erasure, key, held) && !isNew) {
                    throw new InvariantViolation(
                            invariant, node, world.shardOf(key), erasure.id() + ": " + describe(key, held));
                }
            });
        }
    }

    /** Whether a write is of a replica that the erasure did not wait for, and whose side of a conflict has been kept. */
    private boolean isFromOtherSide(Erasure erasure, LwwRegister write) {
        MemberTable members = membersAtCompletion.get(erasure);
        return !members.isActive(write.stamp().replica()) && world.dismissed.containsAll(members.active());
    }

    private boolean isDataOf(Erasure erasure, RegisterKey key, LwwRegister register) {
        String id = erasure.id();
        Relation relation = key.subject().relation();
        if (relation == Relation.ERASURE) {
            return false;
        }
        if (key.subject().id().equals(id) || key.element().equals(id)) {
            return true;
        }
        if (erasure.kind() == Erasure.Kind.POST) {
            return key.comment()
                    .map(world.discussions::postOf)
                    .filter(id::equals)
                    .isPresent();
        }
        return relation.holdsComments()
                ? Comment.undeleted(register)
                        .filter(comment -> comment.author().equals(id))
                        .isPresent()
                : relation == Relation.REPORTED_TEXT
                        && ReportedText.in(register.body())
                                .filter(copy -> copy.author().equals(id))
                                .isPresent();
    }

    /** The reports and the pin of an erased user's comment are removed too, although they do not name the user. */
    private boolean mayChange(Erasure erasure, RegisterKey key, LwwRegister register) {
        Relation relation = key.subject().relation();
        return isDataOf(erasure, key, register)
                || ((relation == Relation.REPORT || relation == Relation.PINNED)
                        && commentsOf(erasure)
                                .contains(world.discussions.keyOf(key.comment().orElseThrow())));
    }

    private Set<RegisterKey> commentsOf(Erasure user) {
        return written.getOrDefault(user.id(), Set.of());
    }

    private static String describe(RegisterKey key, LwwRegister register) {
        return EventTrace.key(key) + " " + EventTrace.register(register);
    }
}
