package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.replica.Replica.Beginning;
import dev.likewise.replication.store.CommitDraft;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRegister;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;

/** One replica of one shard on a store in memory: a driver that commits and syncs each step before its effects. */
final class TestReplica {
    final ReplicaId id;
    final ReplicaSettings settings;

    /** What it says of itself in reports. */
    boolean hasMetAll = true;

    /** How many registers it has read of its store so far. */
    long registersRead;

    /** How often it has read the purge queue. */
    long queueReads;

    private final Rules rules;
    private MemoryNodeStore store = MemoryNodeStore.create(1);
    private final Beginning beginning;
    private Replica replica;
    private ShardView view;

    /** What the count lane has brought ahead, put together from the outcomes as a driver does. */
    private final NavigableMap<Subject, PnVector> ahead = new TreeMap<>();

    TestReplica(ReplicaId id, ReplicaSettings settings, Rules rules) {
        this(id, settings, rules, Beginning.SETTLED);
    }

    private TestReplica(ReplicaId id, ReplicaSettings settings, Rules rules, Beginning beginning) {
        this.id = id;
        this.settings = settings;
        this.rules = rules;
        this.beginning = beginning;
        start();
    }

    /** One that takes nothing before its first snapshot. */
    static TestReplica newcomer(ReplicaId id, ReplicaSettings settings) {
        return new TestReplica(id, settings, new Rules(), Beginning.JOINING);
    }

    /** One that was told to be one of the first. */
    static TestReplica founder(ReplicaId id, ReplicaSettings settings) {
        return new TestReplica(id, settings, new Rules(), Beginning.FOUNDING);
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
                    queueReads += method.getName().equals("tombstones") ? 1 : 0;
                    try {
                        return method.invoke(reader, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    Outcome step(Now now, Input... inputs) {
        for (Input input : inputs) {
            if (input instanceof Input.Members heard) {
                store.saveMembers(heard.table());
            }
        }
        Outcome outcome = replica.step(now, List.of(inputs));
        outcome.commit().ifPresent(commit -> store.commit(List.of(commit)));
        store.sync();
        view = outcome.view();
        ahead.putAll(outcome.ahead());
        ahead.values().removeIf(PnVector::isEmpty);
        return outcome;
    }

    /** Stops, and goes on with what the store holds. */
    void restart() {
        store = store.reopen();
        start();
    }

    /** Takes back everything since a copy was taken: an older disk is put in. */
    void restore(MemoryNodeStore copy) {
        store.close();
        store = copy;
        start();
    }

    /** A change of the store behind the replica's back; it sees it after {@link #restart}. */
    CommitDraft draft() {
        return CommitDraft.of(store, 0);
    }

    NavigableSet<MemberRow> memberRows() {
        return store.memberRows(0);
    }

    MemoryNodeStore copy() {
        return store.copy();
    }

    /** What it last let others know, durable. */
    ShardView view() {
        return view;
    }

    /** The same as others get it in a report. */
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
                view.passesTo());
    }

    ShardReader reader() {
        return store.shard(0);
    }

    Register register(RegisterKey key) {
        return reader().registers(List.of(key)).get(0).register();
    }

    /** The columns that are shown beside the stored ones, by subject. */
    NavigableMap<Subject, PnVector> ahead() {
        return ahead;
    }

    /** The columns of a post as they are shown. */
    PnVector shown(String post) {
        return PnVector.merge(columns(post), ahead.getOrDefault(Subject.post(post), PnVector.EMPTY));
    }

    PnVector columns(String post) {
        return reader().columns(Subject.post(post));
    }

    NavigableMap<RegisterKey, StoredRegister> storedRegisters() {
        NavigableMap<RegisterKey, StoredRegister> registers = new TreeMap<>();
        reader().forEachRegister(registers::put);
        return registers;
    }

    /** The registers without where their tombstones came from, which a snapshot tells less exactly. */
    NavigableMap<RegisterKey, Register> registers() {
        NavigableMap<RegisterKey, Register> registers = new TreeMap<>();
        reader().forEachRegister((key, stored) -> registers.put(key, stored.register()));
        return registers;
    }

    /** The audit law: the own column of each subject and kind is the sum of the own credits over its registers. */
    void audit() {
        assertCredited(id);
    }

    /** The same for the columns of any replica. */
    void assertCredited(ReplicaId owner) {
        NavigableMap<String, Long> credits = new TreeMap<>();
        reader().forEachRegister((key, stored) -> stored.register()
                .credits()
                .forEach((column, amount) -> credits.merge(
                        key.subject() + " " + column, column.owner().equals(owner) ? amount : 0L, Long::sum)));
        NavigableMap<String, Long> columns = new TreeMap<>();
        reader().forEachColumns((subject, vector) -> vector.ownedBy(owner)
                .counting()
                .forEach((column, value) -> columns.put(subject + " " + column, value.net())));
        credits.values().removeIf(sum -> sum == 0);
        assertThat(columns)
                .as("net columns of %s against its credits, at %s", owner, id)
                .isEqualTo(credits);
    }

    /** How far this replica has applied one origin's log. */
    long applied(ReplicaId origin) {
        return reader().state().applied().seq(origin);
    }

    PnCounter column(String post, ReplicaId replica) {
        return columns(post).column(replica);
    }
}
