package dev.likewise.node.testing;

import static dev.likewise.node.testing.MemoryNode.OTHER;
import static dev.likewise.node.testing.MemoryNode.SELF;
import static dev.likewise.node.testing.MemoryNode.SHARDS;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.EventLog;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Writes;
import dev.likewise.node.runtime.engine.NodeReads;
import dev.likewise.node.runtime.engine.SynchronousEngine;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The data of a {@link MemoryNode}, or of one of its cells: a {@link SynchronousEngine} behind the ports of {@code
 * node.api}, which adds the faults that the test has set on the node. Thread-safe; the node's lock orders all steps.
 */
public final class MemoryReplica implements Writes, Reads, IdempotencyRecords, EventLog {
    /** The production settings without retention, so that a tick trims all acknowledged deltas. */
    private static final ReplicaSettings SETTINGS = withoutRetention(ReplicaSettings.STANDARD);

    private final MemoryNode node;
    private final UserRange range;
    private final SynchronousEngine engine;
    private final NodeReads reads;

    /** The replica of the other region, which receives nothing from this one. Created on first use. */
    private SynchronousEngine remote;

    MemoryReplica(MemoryNode node, UserRange range) {
        this.node = node;
        this.range = range;
        engine = new SynchronousEngine(SELF, node.members(), node.placement(), SETTINGS);
        reads = engine.reads();
    }

    private static ReplicaSettings withoutRetention(ReplicaSettings usual) {
        return new ReplicaSettings(
                usual.maxClockDriftMicros(),
                usual.windowBytes(),
                usual.pullBytes(),
                usual.relayGraceMillis(),
                usual.resendMillis(),
                usual.deltaBytes(),
                new RetentionSettings(0, 0, 0, 0, 1),
                usual.purge(),
                usual.snapshots(),
                usual.lane(),
                usual.digestMillis());
    }

    private StepOutcome step(int shard, Input input) {
        synchronized (node) {
            return engine.step(node.nextStep(), shard, input);
        }
    }

    @Override
    public SubmitResult submit(PendingWrite write) {
        if (!write.fits(range)) {
            return SubmitResult.MISDIRECTED;
        }
        SubmitResult accepted = node.accepted;
        if (accepted != SubmitResult.ACCEPTED) {
            node.rejectedTaps.incrementAndGet();
        } else if (node.failing) {
            node.deliver(write, () -> write.fail("the store failed"));
        } else {
            WriteResult result = node.registersFull && write.writes() ? registerFull(write.key()) : apply(write);
            node.deliver(write, () -> write.complete(result, Durability.NODE));
        }
        return accepted;
    }

    private WriteResult registerFull(RegisterKey key) {
        LwwRegister register = register(key);
        return new WriteResult(WriteResult.Kind.REGISTER_FULL, register, register, reads.counterEntries(key.subject()));
    }

    WriteResult apply(PendingWrite write) {
        WriteResult result = step(node.placement().shardOf(write.key()), write)
                .replies()
                .get(0)
                .result();
        requireDeclaredPayload(write.key().subject().relation(), result.register());
        return result;
    }

    /** Fails the tests of a route that stores something that an export would lose. */
    private static void requireDeclaredPayload(Relation relation, LwwRegister register) {
        boolean kindFits =
                register.kind() == 0 || relation.payload() == Relation.Payload.KIND || relation.holdsComments();
        boolean bodyFits = register.body().isNone() || relation.payload() == Relation.Payload.BODY;
        if (register.present() && !(kindFits && bodyFits)) {
            throw new IllegalStateException("the row of " + relation.label() + " does not declare this kind or body");
        }
    }

    /** Applies a write in the other region, and then its deltas here. */
    void applyRemotely(PendingWrite write) {
        synchronized (node) {
            if (remote == null) {
                remote = new SynchronousEngine(OTHER, node.members(), node.placement(), SETTINGS);
            }
            int shard = node.placement().shardOf(write.key());
            StepOutcome outcome = remote.step(node.nextStep(), shard, write);
            receive(shard, Message.Deltas.of(outcome.commit().orElseThrow().deltas()));
        }
    }

    /** Delivers a message from the other region. */
    void receive(int shard, Message message) {
        step(shard, new Input.Received(OTHER, message));
    }

    /** Lets the other region acknowledge all deltas, and each shard trim them. */
    void trimLogs() {
        for (int shard = 0; shard < SHARDS; shard++) {
            VersionVector applied = step(shard, new Input.Proceed()).view().applied();
            receive(shard, new Message.Ack(applied));
            step(shard, new Input.Tick());
        }
    }

    /** Reads a register, whatever faults are set. */
    LwwRegister register(RegisterKey key) {
        return reads.registers(List.of(key)).get(0).register();
    }

    @Override
    public UserRange range() {
        return range;
    }

    @Override
    public boolean isBusy() {
        return node.busy;
    }

    @Override
    public boolean isAgeKnown(TapRequest.Age age) {
        return true;
    }

    @Override
    public Optional<String> rejection() {
        return node.accepted == SubmitResult.NOT_WRITABLE ? Optional.of("the disk is full") : Optional.empty();
    }

    @Override
    public Map<Subject, PnVector> storedEntriesUnder(Relation relation, String post) {
        return disk().storedEntriesUnder(relation, post);
    }

    @Override
    public void derive(DerivedCounter counter) {
        reads.derive(counter);
    }

    @Override
    public void watch(CountWatch watch) {
        reads.watch(watch);
    }

    @Override
    public PnVector publishedEntries(Subject subject) {
        PnVector found = node.published ? reads.publishedEntries(subject) : null;
        node.afterMemoryRead.getAndSet(() -> {}).run();
        return found;
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        List<StoredRegister> found = reads.registersInMemory(keys);
        for (int i = 0; i < keys.size(); i++) {
            RegisterKey key = keys.get(i);
            if ((!node.likesInMemory && key.subject().relation() == Relation.LIKE) || key.equals(node.unreadable)) {
                found.set(i, null);
            }
        }
        return found;
    }

    @Override
    public PnVector counterEntries(Subject subject) {
        return disk().counterEntries(subject);
    }

    @Override
    public PnVector storedEntries(Subject subject) {
        return disk().storedEntries(subject);
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        List<StoredRegister> found = disk().registers(keys);
        if (keys.stream().anyMatch(key -> key.equals(node.unreadable))) {
            throw new StoreException("the row is unreadable", null);
        }
        node.afterRegisters.run();
        return found;
    }

    @Override
    public List<PresentElement> elementsAfter(Subject subject, String after, int max) {
        node.memberScans.incrementAndGet();
        return disk().elementsAfter(subject, after, max);
    }

    @Override
    public List<PresentElement> elementsBefore(Subject subject, String before, int max) {
        node.memberScans.incrementAndGet();
        return disk().elementsBefore(subject, before, max);
    }

    @Override
    public List<ElementRow> rowsOf(String element, Relation relation, Optional<ElementRow> after, int max) {
        return disk().rowsOf(element, relation, after, max);
    }

    @Override
    public Optional<IdempotencyRecord> find(String user, IdempotencyKey key) {
        return disk().find(user, key);
    }

    @Override
    public long progress() {
        return reads.progress();
    }

    @Override
    public <T> T readClusterUnsynced(Function<ClusterReader, T> reader) {
        return readCluster(reader);
    }

    @Override
    public <T> T readCluster(Function<ClusterReader, T> reader) {
        node.beforeLogRead();
        synchronized (node) {
            return reads.readCluster(reader);
        }
    }

    /** Returns the reads for a call that may need the disk, and therefore block or fail. */
    private NodeReads disk() {
        node.failIfInjected();
        return reads;
    }
}
