package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** One replica of one shard on a store in memory: a driver that commits and syncs each step before its effects. */
final class TestReplica {
    final ReplicaId id;
    final ReplicaSettings settings;

    /** The state that it includes in its reports. */
    boolean hasMetAll = true;

    /** How many registers it has read of its store so far. */
    long registersRead;

    /** How often it has read the purge queue. */
    long queueReads;

    /** The sequence number at which it last began to read the purge queue. */
    long queueStart;

    /** Alters each delta that it reads from its log, as a damaged disk does. */
    UnaryOperator<StoredDelta> logDamage = UnaryOperator.identity();

    private final Rules rules;
    private MemoryNodeStore store = MemoryNodeStore.create(1);
    private final StartMode beginning;
    private Replica replica;
    private ShardView view;

    /** The entries received on the count lane, accumulated from the step outcomes as a driver does. */
    private final NavigableMap<Subject, PnVector> ahead = new TreeMap<>();

    TestReplica(ReplicaId id, ReplicaSettings settings, Rules rules) {
        this(id, settings, rules, StartMode.INITIALIZED);
    }

    private TestReplica(ReplicaId id, ReplicaSettings settings, Rules rules, StartMode beginning) {
        this.id = id;
        this.settings = settings;
        this.rules = rules;
        this.beginning = beginning;
        start();
    }

    /** Creates a joining replica, which waits for its first snapshot. */
    static TestReplica newcomer(ReplicaId id, ReplicaSettings settings) {
        return new TestReplica(id, settings, new Rules(), StartMode.JOINING);
    }

    /** A replica whose id's region is this name. */
    static TestReplica of(String name) {
        return new TestReplica(id(name), ReplicaSettings.STANDARD, new Rules());
    }

    static ReplicaId id(String name) {
        return ReplicaId.of(name, "n", "1");
    }

    private void start() {
        replica = new Replica(settings, id, 0, store.members(), counted(store.shard(0)), beginning, rules);
        view = replica.view();
        ahead.clear();
    }

    private ShardReader counted(ShardReader reader) {
        return (ShardReader) Proxy.newProxyInstance(
                ShardReader.class.getClassLoader(), new Class<?>[] {ShardReader.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("registers")) {
                        registersRead += ((List<?>) arguments[0]).size();
                    }
                    if (method.getName().equals("tombstones")) {
                        queueReads++;
                        queueStart = (long) arguments[2];
                    }
                    if (method.getName().equals("deltas")) {
                        return reader.deltas((ReplicaId) arguments[0], (long) arguments[1], (int) arguments[2]).stream()
                                .map(logDamage)
                                .toList();
                    }
                    try {
                        return method.getName().equals("skipping") ? proxy : method.invoke(reader, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    StepOutcome step(Now now, Input... inputs) {
        for (Input input : inputs) {
            if (input instanceof Input.MembersUpdate update) {
                store.saveMembers(update.table());
            }
        }
        StepOutcome outcome = replica.step(now, List.of(inputs));
        outcome.commit().ifPresent(commit -> store.commit(List.of(commit)));
        store.sync();
        view = outcome.view();
        ahead.putAll(outcome.laneEntries());
        ahead.values().removeIf(PnVector::isEmpty);
        return outcome;
    }

    /** Restarts the replica from its store. */
    void restart() {
        store = store.reopen();
        start();
    }

    /** Rolls the disk back to the time when a copy was taken. */
    void restore(MemoryNodeStore copy) {
        store.close();
        store = copy;
        start();
    }

    /** Modifies the store directly. The replica sees the change after {@link #restart}. */
    CommitBuilder draft() {
        return CommitBuilder.of(store, 0);
    }

    NavigableSet<ElementRow> elementRows() {
        return store.elementRows(0);
    }

    MemoryNodeStore copy() {
        return store.copy();
    }

    /** Its last published, durable view. */
    ShardView view() {
        return view;
    }

    /** The same view, as peers receive it in a report. */
    PeerView peerView() {
        return new PeerView(
                view.applied(),
                view.purged(),
                view.includedUntil(),
                view.pending(),
                VersionVector.EMPTY,
                ForkTips.NONE,
                store.members().retired(),
                hasMetAll,
                view.forwardsTo(),
                view.receivedUntil());
    }

    ShardReader reader() {
        return store.shard(0);
    }

    LwwRegister register(RegisterKey key) {
        return reader().registers(List.of(key)).get(0).register();
    }

    /** The counter entries that are shown beside the stored ones, by subject. */
    NavigableMap<Subject, PnVector> laneEntries() {
        return ahead;
    }

    /** The counter entries of a post as they are shown. */
    PnVector shown(String post) {
        return PnVector.merge(counterEntries(post), ahead.getOrDefault(Subject.post(post), PnVector.EMPTY));
    }

    PnVector counterEntries(String post) {
        return reader().counterEntries(Subject.post(post));
    }

    NavigableMap<RegisterKey, StoredRegister> storedRegisters() {
        NavigableMap<RegisterKey, StoredRegister> registers = new TreeMap<>();
        reader().forEachRegister(registers::put);
        return registers;
    }

    /** The registers without the log positions of tombstones, which a snapshot only approximates. */
    NavigableMap<RegisterKey, LwwRegister> registers() {
        NavigableMap<RegisterKey, LwwRegister> registers = new TreeMap<>();
        reader().forEachRegister((key, stored) -> registers.put(key, stored.register()));
        return registers;
    }

    /** The audit invariant: each local counter entry is the sum of the local credits over its registers. */
    void audit() {
        assertCredited(id);
    }

    /** The same for the counter entries of any replica. */
    void assertCredited(ReplicaId owner) {
        NavigableMap<String, Long> credits = new TreeMap<>();
        reader().forEachRegister((key, stored) -> stored.register()
                .credits()
                .forEach((entry, amount) -> credits.merge(
                        key.subject() + " " + entry, entry.owner().equals(owner) ? amount : 0L, Long::sum)));
        NavigableMap<String, Long> entries = new TreeMap<>();
        reader().forEachCounter((subject, vector) -> vector.ownedBy(owner)
                .withNonZeroNet()
                .forEach((entry, value) -> entries.put(subject + " " + entry, value.net())));
        credits.values().removeIf(sum -> sum == 0);
        assertThat(entries)
                .as("net counter entries of %s against its credits, at %s", owner, id)
                .isEqualTo(credits);
    }

    /** How far this replica has applied one origin's log. */
    long applied(ReplicaId origin) {
        return reader().state().applied().seq(origin);
    }

    CounterEntry counterEntry(String post, ReplicaId replica) {
        return counterEntries(post).counterEntry(replica);
    }
}
