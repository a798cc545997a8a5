package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.api.BackdatedWrites.NotWrittenException;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.NodeView.ShardDigest;
import dev.likewise.node.api.PauseWatch;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.Settings.EngineSettings;
import dev.likewise.node.runtime.engine.Lifecycle.Fault;
import dev.likewise.node.runtime.engine.Lifecycle.Phase;
import dev.likewise.node.runtime.engine.StoreRecovery.Generation;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.driver.ReplicaDriver;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.StepOutcome.ReplicaFault;
import dev.likewise.replication.replica.Stepper;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the replicas of all shards on writer threads, over one store. Clients enter through {@link #writes} and
 * {@link #reads}, peers enter through {@link #deliver}, and all output leaves through {@link EngineListener}s. The
 * package documentation describes the path of a write.
 *
 * <p>It accepts writes while its {@link #lifecycle} permits. Thread-safe, except that the engine must be started and
 * stopped only once, and on the same thread.
 */
public final class Engine implements Monitored {
    private static final Logger LOG = LoggerFactory.getLogger(Engine.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final ReplicaId self;
    private final SystemClock clock;
    private final Lifecycle lifecycle = new Lifecycle();
    private final PauseWatch pauses;
    private final EngineCounters counters;
    private final FaultLog faults;
    private final ShardViews views;
    private final ShardDigester digester;
    private final StoreRecovery recovery;
    private final GroupCommit groupCommit;
    private final Supervisor supervisor;
    private final Worker pauseWorker;
    private final Worker stallWorker;
    private final Worker writerWorker;
    private final List<Writer> writers = new ArrayList<>();

    private final NodeReads reads;
    private final LocalWrites writes;
    private final List<EngineListener> listeners = new CopyOnWriteArrayList<>();
    private final AtomicReference<String> quarantine = new AtomicReference<>();
    private final OwnedRange ownedRange = new OwnedRange();

    /**
     * Creates an engine, which rejects writes until it is started and {@link Phase#STARTING} is complete.
     *
     * @param pauseThresholdMillis see {@link PauseWatch}
     * @param placement maps keys to shards
     * @param replicas creates the state machine of each shard
     * @param stores has an open store whose content is durable; {@link #stop} closes it
     */
    public Engine(
            EngineSettings settings,
            long pauseThresholdMillis,
            ShardPlacement placement,
            ReplicaId self,
            SystemClock clock,
            Stepper.Factory replicas,
            EngineStore.Source stores,
            Supervisor supervisor) {
        this.supervisor = supervisor;
        this.self = self;
        this.clock = clock;
        pauses = new PauseWatch(clock::nanos, pauseThresholdMillis);
        counters = new EngineCounters(placement.shards());

        faults = new FaultLog(clock);
        views = new ShardViews(placement.shards());
        digester = new ShardDigester(placement.shards());
        recovery =
                new StoreRecovery(stores, lifecycle, settings.storeRetryMillis(), supervisor.worker("store-recovery"));

        groupCommit = new GroupCommit(views, counters, ownedRange, lifecycle, listeners);
        pauseWorker = supervisor.worker("pauses");
        stallWorker = supervisor.worker("stall-watch");
        Supplier<Prefetch> newPrefetch =
                () -> new Prefetch(self, recovery.current().store(), counters);
        Writer.Context context = new Writer.Context(
                settings, self, clock, pauses, recovery, views, groupCommit, ownedRange, newPrefetch);
        int writerCount = Math.min(settings.writers(), placement.shards());
        for (int i = 0; i < writerCount; i++) {
            int first = i;
            List<Integer> shards = IntStream.range(0, placement.shards())
                    .filter(shard -> shard % writerCount == first)
                    .boxed()
                    .toList();
            writers.add(new Writer(context, new ReplicaDriver(shards, replicas)));
        }
        writerWorker = supervisor.worker("writer", writerCount);
        reads = new NodeReads(self, placement, recovery, views, groupCommit::watch, counters);
        writes = new LocalWrites(
                placement,
                writers,
                lifecycle,
                ownedRange,
                pauses,
                counters,
                newPrefetch,
                new WaitingWrites(clock::nanos));
    }

    /**
     * Runs a function on a read snapshot of a shard. Blocks.
     *
     * @param commitNumberReceiver receives the number of the last commit in the snapshot, before any later commit is
     *     written; must not block
     */
    public <T> T withSnapshot(int shard, LongConsumer commitNumberReceiver, Function<ShardReadSnapshot, T> reader) {
        return recovery.current().read(store -> {
            try (ShardReadSnapshot snapshot = writerOf(shard).readSnapshot(store.shard(shard), commitNumberReceiver)) {
                return reader.apply(snapshot);
            }
        });
    }

    private Writer writerOf(int shard) {
        return writers.get(shard % writers.size());
    }

    /**
     * Starts the threads, and returns once the replicas of all shards are loaded.
     *
     * @param toNotify are called in this order
     * @throws StoreException if the store cannot be read
     */
    public void start(EngineListener... toNotify) {
        listeners.add(new FaultReporter());
        listeners.addAll(List.of(toNotify));
        recovery.start(new RecoveryHooks());
        quarantineIfRetired();
        pauses.start(pauseWorker);
        writers.forEach(writer -> writerWorker.runCritical(() -> runWriter(writer)));
        Generation first = recovery.current();
        while (!views.complete()) {
            first.throwIfFailed();
            LockSupport.parkNanos(POLL_NANOS);
        }
        stallWorker.repeat(StallWatch.INTERVAL, new StallWatch(this::longestDiskWait, lifecycle)::check);
    }

    private Duration longestDiskWait() {
        return Stream.concat(
                        Stream.of(recovery.current().store().oldestRead()),
                        writers.stream().map(Writer::busyTime))
                .max(Duration::compareTo)
                .orElseThrow();
    }

    /** Adds a listener after {@link #start}. It is notified of later events only, after the other listeners. */
    public void addListener(EngineListener listener) {
        listeners.add(listener);
    }

    /** A writer handles its own errors, but if it dies anyway, the generation fails so that no write waits for it. */
    private void runWriter(Writer writer) {
        try {
            writer.run();
        } catch (RuntimeException | Error e) {
            recovery.current().fail(Generation.Cause.BROKEN, e);
            throw e;
        }
    }

    /** Completes writes that were delayed by {@link EngineListener#holdResponses}. Never blocks. */
    public void respond(List<StepOutcome.WriteReply> replies, Durability durability) {
        replies.forEach(reply -> ((PendingWrite) reply.write()).markReleased());
        groupCommit.respond(replies, durability);
    }

    /** Fails writes that were delayed by {@link EngineListener#holdResponses}. Never blocks. */
    public void fail(List<StepOutcome.WriteReply> replies, ServiceException problem) {
        groupCommit.fail(replies.stream().map(StepOutcome.WriteReply::write).toList(), problem);
    }

    /**
     * Rejects all further writes, because this replica must not continue and the node has to re-bootstrap. Only the
     * first call has an effect.
     */
    private void quarantine(String reason) {
        if (quarantine.compareAndSet(null, reason)) {
            lifecycle.raise(Fault.REBOOTSTRAPPING, "re-bootstrapping: " + reason);
            listeners.forEach(listener -> listener.quarantined(reason));
        }
    }

    /** Stops all replicas for good, so that nothing more is written to a damaged store or sent from it. Reads continue. */
    public void halt(String reason) {
        recovery.halt(reason);
        writers.forEach(Writer::wake);
    }

    /** Queues an input other than a write, such as a message from a peer, for a shard. Never blocks. */
    public void deliver(int shard, Input input) {
        writerOf(shard).put(shard, input);
    }

    /** Returns the size of the deltas from peers that are waiting for a writer. */
    public long waitingDeltaBytes() {
        return writers.stream().mapToLong(Writer::waitingDeltaBytes).sum();
    }

    /** Returns the number of inputs in all mailboxes. */
    int waitingInputs() {
        return writers.stream().mapToInt(Writer::waitingInputs).sum();
    }

    /** Makes a member table durable and then delivers it to all shards. Blocks on the disk. */
    public void membersChanged(MemberTable table) {
        MemberTable before = recovery.members();
        // If the store has failed, the recovery saves the table later and passes it to the new replicas.
        if (recovery.saveMembers(table)) {
            MemberTable saved = recovery.members();
            saved.retired().stream()
                    .filter(replica -> !before.isRetired(replica))
                    .forEach(replica -> LOG.warn(
                            "{} is retired: its counter entries are derived from the local registers", replica));
            onMembersSaved();
            for (int shard = 0; shard < views.size(); shard++) {
                deliver(shard, new Input.MembersUpdate(saved));
            }
        }
    }

    private void onMembersSaved() {
        MemberTable saved = recovery.members();
        listeners.forEach(listener -> listener.membersSaved(saved, groupCommit.watch()));
        quarantineIfRetired();
    }

    private void quarantineIfRetired() {
        if (recovery.members().isRetired(self)) {
            // A retired replica must not accept writes, because its peers would reject its deltas.
            quarantine("this replica, " + self + ", is retired");
        }
    }

    /** Rejects all further writes, and waits until those in flight have completed. Returns false on timeout. */
    public boolean drain(long timeoutMillis) {
        lifecycle.shutDownTo(Phase.DRAINING);
        return await(counters::allWritesCompleted, timeoutMillis);
    }

    /** Waits until each delta of this node has reached at least one peer. Returns false on timeout. */
    public boolean awaitSent(long timeoutMillis) {
        return await(() -> views.all().stream().allMatch(view -> view.unsentDeltas() == 0), timeoutMillis);
    }

    /** Polls until a condition holds. Returns false on timeout. */
    public boolean await(BooleanSupplier condition, long timeoutMillis) {
        long end = clock.ticks() + timeoutMillis;
        while (!condition.getAsBoolean()) {
            if (clock.ticks() - end >= 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }

    /** Stops the writers and closes the store. May be called without {@link #start}. */
    public void stop() {
        lifecycle.shutDownTo(Phase.STOPPED);
        recovery.stop(STOP_TIMEOUT);
        pauseWorker.cancel();
        stallWorker.cancel();
        writers.forEach(Writer::stop);
        if (!writerWorker.shutdownAndAwait(STOP_TIMEOUT)) {
            LOG.error("The store is left open because a thread is still blocked in it");
        } else {
            writers.forEach(Writer::closeReplicas);
            recovery.current().store().close();
        }
    }

    /** Handles the faults of peers that a step has found. */
    private final class FaultReporter implements EngineListener {
        @Override
        public void stepDurable(StepOutcome outcome) {
            outcome.faults().forEach(fault -> report(outcome.view().shard(), fault));
        }
    }

    private void report(int shard, ReplicaFault fault) {
        faults.report(shard, fault);
        if (fault.kind() == ReplicaFault.Kind.FORKED) {
            listeners.forEach(listener -> listener.forked(fault.origin()));
        }
        if (fault.kind().requiresQuarantine()) {
            quarantine(fault.from() + " reports for shard " + shard + ": " + fault.detail());
        }
    }

    private final class RecoveryHooks implements StoreRecovery.Hooks {
        @Override
        public boolean isQuiescent(Generation failed) {
            boolean writersIdle = true;
            for (Writer writer : writers) {
                if (!writer.hasAbandoned(failed)) {
                    writer.wake();
                    writersIdle = false;
                }
            }
            return writersIdle;
        }

        @Override
        public void broken(Throwable thrown) {
            supervisor.stopped("engine", thrown);
        }

        @Override
        public void membersSaved() {
            onMembersSaved();
        }

        @Override
        public void resumed() {
            try {
                listeners.forEach(EngineListener::reopened);
            } catch (RuntimeException | Error e) {
                recovery.current().fail(Generation.Cause.BROKEN, e);
            }
            groupCommit.watch().changedAll();
            writers.forEach(Writer::wake);
        }
    }

    public LocalWrites writes() {
        return writes;
    }

    /** {@link Phase#JOINING} must be required before {@link #start}, and the engine completes it. */
    public Lifecycle lifecycle() {
        return lifecycle;
    }

    public NodeReads reads() {
        return reads;
    }

    /**
     * Runs a function on the store, concurrently with the writers, and then syncs, so that everything that the function
     * has read or written is durable. Blocks.
     *
     * @throws StoreException if the store fails
     */
    public <T> T runDurably(Function<EngineStore, T> work) {
        Generation generation = recovery.current();
        generation.throwIfFailed();
        T result = generation.read(store -> {
            Generation.Cause cause = Generation.Cause.WRITE;
            try {
                T done = work.apply(store);
                cause = Generation.Cause.SYNC;
                store.sync();
                return done;
            } catch (StoreException e) {
                generation.fail(cause, e);
                throw e;
            }
        });
        generation.throwIfFailed();
        return result;
    }

    public ReplicaId self() {
        return self;
    }

    public SystemClock clock() {
        return clock;
    }

    /** Returns the current store, for reading. After a disk failure, it may be closed and replaced. */
    public NodeStore store() {
        return recovery.current().store();
    }

    /**
     * Rethrows an exception that a background job has caught, so that the job's worker reports it. Does nothing if a
     * write was rejected or the node is rejecting writes, because the health report already covers that and the job
     * will retry.
     */
    public void rethrowIfUnreported(RuntimeException caught) {
        if (!(caught instanceof NotWrittenException) && writes.rejection().isEmpty()) {
            throw caught;
        }
    }

    /** Returns why this node must not be a home node or receive traffic from load balancers, or empty if it may. */
    public Optional<String> notReady() {
        Lifecycle.Status status = lifecycle.status();
        return status.phase() == Phase.LEAVING
                ? status.reason()
                : status.forWrites().or(supervisor::stopReason);
    }

    /** Returns whether the node is ready, or lacks only a peer for the second copy of its writes. */
    public boolean isOperational() {
        Lifecycle.Status status = lifecycle.status();
        return status.phase() == Phase.SERVING
                && status.fault().orElse(Fault.NO_SECOND_COPY) == Fault.NO_SECOND_COPY
                && supervisor.stopReason().isEmpty();
    }

    /**
     * Returns why reads should go to another node, or empty if this node serves them. A disk that fails only on writes
     * does not affect reads.
     */
    public Optional<String> readRejection() {
        return recovery.current().isReadable()
                ? lifecycle.status().forReads()
                : Optional.of("the store has failed and is closed until it can be reopened");
    }

    EngineCounters counters() {
        return counters;
    }

    /** Returns the durable member table. */
    public MemberTable members() {
        return recovery.members();
    }

    /** Returns the durable views of all shards, indexed by shard. */
    public List<ShardView> views() {
        return views.all();
    }

    public Freshness freshness() {
        return views.freshness(self, recovery.members(), clock);
    }

    /** Returns the digests of all shards, indexed by shard. Blocks, and may read the whole store. */
    public List<ShardDigest> digests() {
        return digester.of(store());
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.gauge("likewise_writable", "1 if this node accepts writes, as reported by /readyz?for=writes, else 0.")
                .is(notReady().isEmpty() ? 1 : 0);
        out.gauge("likewise_mailbox_inputs", "Writes and peer messages that are waiting for a writer thread.")
                .is(waitingInputs());
        out.gauge(
                        "likewise_disk_wait_oldest_seconds",
                        "Age of the oldest read from the disk, or step of a writer thread, that has not ended.")
                .is(MetricWriter.seconds(longestDiskWait()));
        counters.writeMetrics(out);
        recovery.current().store().diskReads().writeMetrics(out);
        views.writeMetrics(out);
        faults.writeMetrics(out);
    }

    @Override
    public void checkHealth(HealthCheck check) {
        faults.checkHealth(check);
        counters.checkHealth(check);
    }
}
