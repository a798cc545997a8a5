package dev.likewise.crdt.invariants;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * A model cluster: {@link ModelReplica}s, the messages between them, and a wall clock that each reads with its own
 * skew. It runs the {@link Step}s of a history and checks {@link CountingInvariants} after each one. It then delivers
 * all state to all replicas and checks convergence.
 *
 * <p>Steps refer to replicas, keys and messages by index modulo their number, so that a history remains valid when
 * shrinking removes steps.
 */
public final class ModelCluster {
    /** How many replicas there are at first. */
    public static final int REPLICAS = 4;

    private static final List<RegisterKey> KEYS = List.of(
            RegisterKey.like("p", "u"),
            RegisterKey.like("p", "v"),
            RegisterKey.like("q", "u"),
            RegisterKey.like("q", "v"));
    private static final List<Subject> SUBJECTS = List.of(Subject.post("p"), Subject.post("q"));

    /** How many keys there are, half of them of one subject, half of another. */
    public static final int KEY_COUNT = KEYS.size();

    private static final int REPLICAS_MAX = 6;
    private static final int MESSAGES_MAX = 64;

    /** The situations that a history has covered, which shows that histories are not trivial. */
    public enum Situation {
        /** A tap was written. */
        TAP,
        /** A late tap was superseded. */
        SUPERSEDED,
        /** Merging a remote register changed the receiver's own counter entry. */
        CORRECTION,
        /** The sum of a subject's counter entries was below zero somewhere. */
        BELOW_ZERO,
        /** A replica was lost. */
        LOSS,
        /** Two replicas wrote one key at one time. */
        TIE
    }

    private record Message(ModelReplica to, BiConsumer<ModelReplica, Long> content) {}

    private final Rule rule;
    private final CountingInvariants invariants = new CountingInvariants();
    private final List<ModelReplica> replicas = new ArrayList<>();
    private final SortedSet<ReplicaId> lost = new TreeSet<>();
    private final Map<ReplicaId, Long> skewMicros = new HashMap<>();
    private final Set<List<ReplicaId>> partitions = new HashSet<>();
    private final List<Message> inFlight = new ArrayList<>();
    private final Map<Situation, Integer> seen = new EnumMap<>(Situation.class);
    private long wallMicros = 1_000;

    private ModelCluster(Rule rule) {
        this.rule = rule;
        for (int i = 0; i < REPLICAS; i++) {
            replicas.add(new ModelReplica(ReplicaId.of("r" + i, "n1", "a"), rule));
        }
    }

    /**
     * Runs a history until it has converged.
     *
     * @return how often each situation occurred
     * @throws AssertionError if an invariant does not hold
     */
    public static Map<Situation, Integer> run(Rule rule, List<Step> history) {
        ModelCluster cluster = new ModelCluster(rule);
        history.forEach(step -> step.run(cluster));
        cluster.converge();
        return cluster.seen;
    }

    void tap(int replica, int key, boolean present, long ageMicros) {
        ModelReplica at = replica(replica);
        if (isLost(at)) {
            return;
        }
        RegisterKey tapped = key(key);
        LwwRegister old = at.register(tapped);
        long before = at.counterEntries(tapped.subject()).raw();
        Stamp stamp = at.stamp(tapped, wall(at), ageMicros);
        if (at.tap(tapped, present, stamp)) {
            count(Situation.TAP);
            int ties = invariants.written(tapped, Body.UNRANKED, stamp, present);
            count(Situation.TIE, ties);
            invariants.checkTap(at, tapped, old, present, before);
        } else {
            count(Situation.SUPERSEDED);
        }
        check(at);
    }

    void change(int replica, int key, RegisterMutator change) {
        ModelReplica at = replica(replica);
        if (isLost(at)) {
            return;
        }
        RegisterKey changed = key(key);
        LwwRegister old = at.register(changed);
        PnVector before = at.counterEntries(changed.subject());
        change.apply(old, at.stamp(changed, wall(at), 0)).ifPresent(made -> {
            at.replace(changed, old, made);
            invariants.written(changed, made.body().rank(), made.stamp(), made.present());
            invariants.checkChange(at, changed, old, before);
        });
        check(at);
    }

    void sendRegister(int from, int to, int key) {
        RegisterKey sent = key(key);
        LwwRegister register = replica(from).register(sent);
        if (!register.isNever()) {
            send(from, to, (receiver, wall) -> receiver.merge(sent, register, wall));
        }
    }

    void sendEntries(int from, int to, int key) {
        Subject subject = key(key).subject();
        PnVector entries = replica(from).counterEntries(subject);
        send(from, to, (receiver, wall) -> receiver.merge(subject, entries));
    }

    void sendState(int from, int to) {
        ModelReplica state = replica(from).copy();
        send(from, to, (receiver, wall) -> receiver.mergeAll(state, wall));
    }

    private void send(int from, int to, BiConsumer<ModelReplica, Long> content) {
        ModelReplica sender = replica(from);
        ModelReplica receiver = replica(to);
        boolean isPartitioned = partitions.contains(List.of(sender.id(), receiver.id()));
        if (!isPartitioned
                && !isLost(sender)
                && !isLost(receiver)
                && sender != receiver
                && inFlight.size() < MESSAGES_MAX) {
            inFlight.add(new Message(receiver, content));
        }
    }

    /** Delivers one message of any age, which may be delivered again later. */
    void deliver(int message, boolean again) {
        if (!inFlight.isEmpty()) {
            int at = place(message);
            deliver(again ? inFlight.get(at) : inFlight.remove(at));
        }
    }

    private void deliver(Message message) {
        ModelReplica receiver = message.to();
        if (isLost(receiver)) {
            return;
        }
        long own = own(receiver);
        message.content().accept(receiver, wall(receiver));
        count(Situation.CORRECTION, own == own(receiver) ? 0 : 1);
        check(receiver);
    }

    void drop(int message) {
        if (!inFlight.isEmpty()) {
            inFlight.remove(place(message));
        }
    }

    /** Counted back from the newest, so that a low number is a short delay. */
    private int place(int message) {
        return inFlight.size() - 1 - message % inFlight.size();
    }

    void pass(long micros) {
        wallMicros += micros;
    }

    void skew(int replica, long micros) {
        skewMicros.put(replica(replica).id(), micros);
    }

    /** Partitions one direction of a link. Messages in flight are still delivered. */
    void partition(int from, int to) {
        partitions.add(List.of(replica(from).id(), replica(to).id()));
    }

    void heal() {
        partitions.clear();
    }

    /** Permanently loses a disk, including all data that only it had. The other replicas do not know yet. */
    void lose(int replica) {
        ModelReplica gone = replica(replica);
        if (survivors().size() > 2 && !isLost(gone)) {
            count(Situation.LOSS);
            lost.add(gone.id());
            invariants.lost(gone.id());
        }
    }

    /** Notifies a replica of the lost replicas. */
    void learn(int replica) {
        ModelReplica at = replica(replica);
        lost.forEach(at::retire);
        invariants.resetBaseline(at);
        check(at);
    }

    void join(int donor) {
        ModelReplica from = replica(donor);
        if (replicas.size() < REPLICAS_MAX && !isLost(from)) {
            ModelReplica newcomer = new ModelReplica(ReplicaId.of("r" + replicas.size(), "n1", "a"), rule, from);
            replicas.add(newcomer);
            check(newcomer);
        }
    }

    /** Announces all losses and delivers all messages and state. Registers go first, because they change counters. */
    private void converge() {
        for (int i = 0; i < replicas.size(); i++) {
            learn(i);
        }
        List.copyOf(inFlight).forEach(this::deliver);
        for (int round = 0; round < 2; round++) {
            for (ModelReplica from : survivors()) {
                survivors().forEach(to -> deliver(new Message(to, (receiver, wall) -> receiver.mergeAll(from, wall))));
            }
        }
        invariants.checkConverged(survivors());
    }

    private void check(ModelReplica replica) {
        if (!isLost(replica)) {
            invariants.check(replica);
            count(
                    Situation.BELOW_ZERO,
                    SUBJECTS.stream()
                                    .anyMatch(subject ->
                                            replica.counterEntries(subject).raw() < 0)
                            ? 1
                            : 0);
        }
    }

    private static long own(ModelReplica replica) {
        return SUBJECTS.stream()
                .mapToLong(subject -> replica.counterEntries(subject)
                        .counterEntry(replica.id())
                        .net())
                .sum();
    }

    private void count(Situation what) {
        count(what, 1);
    }

    private void count(Situation what, int times) {
        seen.merge(what, times, Integer::sum);
    }

    private long wall(ModelReplica replica) {
        return wallMicros + skewMicros.getOrDefault(replica.id(), 0L);
    }

    private List<ModelReplica> survivors() {
        return replicas.stream().filter(replica -> !isLost(replica)).toList();
    }

    private boolean isLost(ModelReplica replica) {
        return lost.contains(replica.id());
    }

    private ModelReplica replica(int number) {
        return replicas.get(number % replicas.size());
    }

    private static RegisterKey key(int number) {
        return KEYS.get(number % KEY_COUNT);
    }
}
