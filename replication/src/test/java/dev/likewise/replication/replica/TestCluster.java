package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.Frames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Some replicas and the network between them, in one thread and in an order that never varies: what is sent first
 * arrives first, each message in a step of its own. All that is sent passes through its frame's bytes.
 */
final class TestCluster {
    /** The start time of every scenario, 2027-01-15. */
    static final long START_MICROS = 1_800_000_000_000_000L;

    private static final int STEPS_MAX = 100_000;

    /** One frame in flight. */
    record Message(ReplicaId from, ReplicaId to, Frame frame) {}

    /** Observes events, in order. */
    interface Listener {
        void sent(Message message);

        void fault(ReplicaId at, StepOutcome.ReplicaFault fault);
    }

    private record Pair(ReplicaId from, ReplicaId to) implements Comparable<Pair> {
        @Override
        public int compareTo(Pair other) {
            int first = from.compareTo(other.from);
            return first != 0 ? first : to.compareTo(other.to);
        }
    }

    private final NavigableMap<ReplicaId, TestReplica> replicas = new TreeMap<>();
    private final NavigableMap<ReplicaId, Long> clockOffsets = new TreeMap<>();
    private final TreeSet<Pair> links = new TreeSet<>();
    private final List<Message> inFlight = new ArrayList<>();
    private final TreeSet<ReplicaId> unfinished = new TreeSet<>();
    private final TreeSet<ReplicaId> frozen = new TreeSet<>();
    private final Listener listener;
    private MemberTable members = MemberTable.EMPTY;
    private long ticks;

    TestCluster(Listener listener) {
        this.listener = listener;
    }

    void add(TestReplica replica) {
        replicas.put(replica.id, replica);
    }

    TestReplica get(ReplicaId id) {
        TestReplica found = replicas.get(id);
        assertThat(found).as("replica %s", id).isNotNull();
        return found;
    }

    Collection<TestReplica> all() {
        return replicas.values();
    }

    Now now(ReplicaId at) {
        return new Now(START_MICROS + 1_000 * ticks + clockOffsets.getOrDefault(at, 0L), ticks);
    }

    void offsetClock(ReplicaId at, long micros) {
        clockOffsets.put(at, micros);
    }

    /** Runs one step of one replica, a millisecond after the previous one, and lets its background work proceed. */
    StepOutcome step(ReplicaId at, Input... inputs) {
        ticks++;
        Input[] all = Arrays.copyOf(inputs, inputs.length + 1);
        all[inputs.length] = new Input.Proceed();
        StepOutcome outcome = get(at).step(now(at), all);
        outcome.faults().forEach(fault -> listener.fault(at, fault));
        for (StepOutcome.Send send : outcome.sends()) {
            Message message = new Message(at, send.to(), Frames.of(0, send.message()));
            if (links.contains(new Pair(at, send.to()))) {
                inFlight.add(message);
                listener.sent(message);
            }
        }
        if (outcome.unfinished()) {
            unfinished.add(at);
        }
        return outcome;
    }

    /** Notifies one replica that another is retired. */
    void retire(ReplicaId at, ReplicaId retired) {
        members = members.with(retired, ClusterMember.UNKNOWN.asRetired());
        step(at, new Input.MembersUpdate(members));
    }

    /** Permanently removes a replica, including all data that only its disk had. */
    void remove(ReplicaId gone) {
        peers(gone).forEach(peer -> partition(gone, peer));
        replicas.remove(gone);
        unfinished.remove(gone);
    }

    /** A replica keeps its links, but takes no messages and sends no reports, as with a failed disk. */
    void freeze(ReplicaId at) {
        frozen.add(at);
    }

    void thaw(ReplicaId at) {
        frozen.remove(at);
    }

    void link(ReplicaId a, ReplicaId b) {
        links.add(new Pair(a, b));
        links.add(new Pair(b, a));
        replicas.keySet().forEach(id -> members = members.with(id, ClusterMember.UNKNOWN));
        for (ReplicaId end : List.of(a, b)) {
            step(end, new Input.MembersUpdate(members), new Input.AllPeersContacted());
        }
        PeerView ofA = get(a).peerView();
        PeerView ofB = get(b).peerView();
        step(a, new Input.PeerUp(b, ofB));
        step(b, new Input.PeerUp(a, ofA));
    }

    void partition(ReplicaId a, ReplicaId b) {
        links.remove(new Pair(a, b));
        links.remove(new Pair(b, a));
        inFlight.removeIf(message ->
                List.of(a, b).contains(message.from()) && List.of(a, b).contains(message.to()));
        step(a, new Input.PeerDown(b));
        step(b, new Input.PeerDown(a));
    }

    /** Stops a replica and starts it again from its store; its links go down and reconnect. */
    void restart(ReplicaId at, Runnable whileDown) {
        List<ReplicaId> peers = peers(at);
        peers.forEach(peer -> partition(at, peer));
        whileDown.run();
        peers.forEach(peer -> link(at, peer));
    }

    List<ReplicaId> peers(ReplicaId at) {
        return links.stream()
                .filter(pair -> pair.from().equals(at))
                .map(Pair::to)
                .toList();
    }

    /** Delivers all messages, including those that they cause. */
    void deliverAll() {
        for (int i = 0; !inFlight.isEmpty() || !unfinished.isEmpty(); i++) {
            assertThat(i).as("steps until the network is idle").isLessThan(STEPS_MAX);
            if (!unfinished.isEmpty()) {
                step(unfinished.pollFirst());
            } else {
                deliver(inFlight.remove(0));
            }
        }
    }

    /** Delivers the given number of messages, oldest first. */
    void deliverSome(int messages) {
        for (int i = 0; i < messages && !inFlight.isEmpty(); i++) {
            deliver(inFlight.remove(0));
        }
    }

    /** Takes the next message of one direction off the network. */
    Optional<Message> take(ReplicaId from, ReplicaId to) {
        for (Iterator<Message> all = inFlight.iterator(); all.hasNext(); ) {
            Message message = all.next();
            if (message.from().equals(from) && message.to().equals(to)) {
                all.remove();
                return Optional.of(message);
            }
        }
        return Optional.empty();
    }

    void deliver(Message message) {
        if (!frozen.contains(message.to())) {
            step(message.to(), input(message));
        }
    }

    private static Input input(Message message) {
        return new Input.Received(
                message.from(),
                Frames.forShard(message.frame(), message.from()).orElseThrow().message());
    }

    /** Advances time in heartbeats of one second, each with a report on every link and a tick for every replica. */
    void pass(long millis) {
        for (long left = millis; left > 0; left -= 1_000) {
            ticks += Math.min(left, 1_000);
            for (Pair pair : List.copyOf(links)) {
                if (!frozen.contains(pair.from()) && !frozen.contains(pair.to())) {
                    step(
                            pair.to(),
                            new Input.PeerReport(pair.from(), get(pair.from()).peerView()));
                }
            }
            List.copyOf(replicas.keySet()).stream()
                    .filter(id -> !frozen.contains(id))
                    .forEach(id -> step(id, new Input.Tick()));
        }
    }

    /** Asserts convergence: equal registers, vectors and counters, exact counts, and the audit invariant. */
    void assertAgreement() {
        TestReplica first = replicas.firstEntry().getValue();
        NavigableMap<RegisterKey, StoredRegister> registers = first.storedRegisters();
        for (TestReplica replica : replicas.values()) {
            replica.audit();
            assertThat(replica.laneEntries())
                    .as("count lane entries ahead of their deltas at %s", replica.id)
                    .isEmpty();
            assertThat(replica.storedRegisters())
                    .as("registers of %s", replica.id)
                    .isEqualTo(registers);
            assertThat(replica.reader().state().applied())
                    .isEqualTo(first.reader().state().applied());
            replica.reader()
                    .forEachCounter((subject, entries) -> assertThat(entries.raw())
                            .as("count of %s at %s", subject, replica.id)
                            .isEqualTo(registers.entrySet().stream()
                                    .filter(entry -> entry.getKey().subject().equals(subject))
                                    .filter(entry -> entry.getValue().register().present())
                                    .count()));
        }
    }
}
