package dev.likewise.node.engine;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.api.EventLog;
import dev.likewise.node.api.HotPosts;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.NodeView.ShardDigest;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Receipts;
import dev.likewise.node.api.Taps;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.config.Settings.EngineSettings;
import dev.likewise.node.engine.EngineCounters.StepObserver;
import dev.likewise.replication.driver.Effects.ShardSend;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.Outcome.Fault;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.Stepper;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All shards of a node on their threads, with a store below. Knows nothing of sockets: {@link #deliver} takes what peers send,
 * and {@link #sendTo} says where messages go. Safe for all threads; start and stop it once, on one thread.
 */
public final class Engine {
    private static final Logger LOG = LoggerFactory.getLogger(Engine.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long STOP_MILLIS = 10_000;

    private final ReplicaId self;
    private final SystemClock clock;
    private final TapGate gate = new TapGate();
    private final PauseWatch pauses;
    private final EngineCounters counters;
    private final PostHeat heat;
    private final FaultLog faults;
    private final MemberBook members;
    private final ShardViews views;
    private final PublishedCounts counts;
    private final FreshnessGauge freshness;
    private final Digests digests;
    private final StoreRecovery recovery;
    private final SyncStage sync;
    private final Thread syncThread;
    private final List<Writer> writers = new ArrayList<>();
    private final List<Thread> writerThreads = new ArrayList<>();
    private final NodeTaps taps;
    private final Reads reads;
    private final Receipts receipts;
    private final EventLog events;
    private final AtomicReference<String> doubt = new AtomicReference<>();
    private volatile Consumer<List<ShardSend>> links = sends -> {};
    private volatile Consumer<String> whenDoubted = why -> {};
    private volatile Consumer<ReplicaId> whenForked = origin -> {};

    /**
     * Creates an engine that does not run yet and refuses taps.
     *
     * @param placement the shards of all keys
     * @param replicas creates the state machines of the shards
     * @param store open, with durable content; {@link #stop} closes it
     * @param reopen opens the store again after a failure, or throws {@link StoreException}
     */
    public Engine(
            EngineSettings settings,
            ShardPlacement placement,
            ReplicaId self,
            SystemClock clock,
            Stepper.Factory replicas,
            LedgerStore store,
            Supplier<LedgerStore> reopen) {
        this.self = self;
        this.clock = clock;
        gate.close(TapGate.Reason.STARTING, "the node starts");
        pauses = new PauseWatch(clock::nanos);
        counters = new EngineCounters(placement.shards());
        heat = new PostHeat(clock::ticks);
        faults = new FaultLog(clock);
        members = new MemberBook(store.members());
        views = new ShardViews(placement.shards());
        counts = new PublishedCounts(placement.shards(), settings.countCacheBytes());
        freshness = new FreshnessGauge(self, clock, members, views);
        digests = new Digests(placement.shards());
        recovery = new StoreRecovery(store, reopen, members, gate, settings.storeRetryMillis(), new RecoveryHooks());
        Replies replies = new Replies(counters);
        sync = new SyncStage(counts, views, replies, counters, new DurableSteps());
        syncThread = new Thread(sync, "likewise-sync");
        Writer.Context context = new Writer.Context(
                settings, placement.spread() > 1, clock, pauses, recovery::current, replicas, members, views, replies, sync, counters);
        int n = Math.min(settings.writers(), placement.shards());
        for (int i = 0; i < n; i++) {
            int first = i;
            Writer writer = new Writer(
                    context,
                    IntStream.range(0, placement.shards())
                            .filter(shard -> shard % n == first)
                            .boxed()
                            .toList());
            writers.add(writer);
            writerThreads.add(new Thread(writer, "likewise-writer-" + i));
        }
        taps = new NodeTaps(gate, placement, writers, counters);
        reads = new NodeReads(placement, recovery::current, counts, sync::watch, counters);
        events = new NodeEvents(self, views, members::durable, recovery::current);
        receipts = new NodeReceipts(
                recovery::current, () -> TimeUnit.MICROSECONDS.toMillis(clock.now().wallMicros()));
    }

    /**
     * Starts the threads and returns when every shard has its replica. Taps are refused until {@link #open}.
     *
     * @throws StoreException if the store cannot be read
     */
    public void start() {
        pauses.start();
        syncThread.start();
        writerThreads.forEach(Thread::start);
        Generation first = recovery.current();
        while (!views.complete()) {
            if (first.failed()) {
                throw new StoreException(first.failure().reason(), null);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Takes taps, unless there is another reason to refuse them. */
    public void open() {
        gate.open(TapGate.Reason.STARTING);
    }

    /** Sets the target of messages to peers; earlier messages are lost. The target must not block. */
    public void sendTo(Consumer<List<ShardSend>> target) {
        links = target;
    }

    /**
     * Refuses taps until each shard has its first snapshot, or knows that no peer has one. Call it before the links start.
     *
     * @param why a sentence for refused clients
     * @param joined called once, before taps are taken
     */
    public void joinFirst(String why, Runnable joined) {
        gate.close(TapGate.Reason.JOINING, why);
        views.whenJoined(() -> {
            joined.run();
            gate.open(TapGate.Reason.JOINING);
        });
    }

    /**
     * Sets the receiver of the reason why this replica must not continue: its disk has lost data that peers know, or the replica
     * is retired. Called at most once, on any thread; taps are refused then. Call this before {@link #start}.
     */
    public void whenDoubted(Consumer<String> told) {
        whenDoubted = told;
    }

    /** Sets who retires a replica whose log has forked. Called on any thread, perhaps many times for one replica. */
    public void whenForked(Consumer<ReplicaId> told) {
        whenForked = told;
    }

    /** Ends this replica: it must not continue. Any thread; the first reason counts. */
    public void doubt(String why) {
        if (doubt.compareAndSet(null, why)) {
            gate.close(TapGate.Reason.STARTING_OVER, "starting over: " + why);
            whenDoubted.accept(why);
        }
    }

    /** Refuses taps for good, because the data directory is gone. Any thread. */
    public void diskGone(String sentence) {
        gate.close(TapGate.Reason.DISK_GONE, sentence);
    }

    /** Refuses taps while peers agree that this node's clock is wrong; empty when the clock is right again. Any thread. */
    public void clockJudged(Optional<String> wrong) {
        wrong.ifPresentOrElse(
                sentence -> gate.close(TapGate.Reason.CLOCK_WRONG, sentence),
                () -> gate.open(TapGate.Reason.CLOCK_WRONG));
    }

    /** Takes a recovered tap, even while other taps are refused; false if there is no room. */
    public boolean takeAgain(PendingTap tap) {
        return taps.take(tap);
    }

    /** Puts an input that is not a tap into a shard's mailbox; never blocks. */
    public void deliver(int shard, Input input) {
        writers.get(shard % writers.size()).put(shard, input);
    }

    /** The size of peers' records that wait for a writer. */
    public long waitingRecordBytes() {
        return writers.stream().mapToLong(Writer::waitingRecordBytes).sum();
    }

    /** The number of inputs in all mailboxes. */
    public int waitingInputs() {
        return writers.stream().mapToInt(Writer::waiting).sum();
    }

    /** Makes a member table durable, then gives it to all shards; blocks for the disk. */
    public void membersChanged(MemberTable table) {
        MemberTable before = members.durable();
        // If the store has failed, the recovery saves the table and creates the replicas with it.
        if (members.save(recovery.current(), table)) {
            MemberTable saved = members.durable();
            saved.retired().stream()
                    .filter(replica -> !before.isRetired(replica))
                    .forEach(replica -> LOG.warn("{} is retired: its column is derived from the likes here", replica));
            doubtIfRetired();
            for (int shard = 0; shard < views.size(); shard++) {
                deliver(shard, new Input.Members(saved));
            }
        }
    }

    /** A retired replica must not take taps, because no peer would accept its records. */
    private void doubtIfRetired() {
        if (members.durable().isRetired(self)) {
            doubt("this replica, " + self + ", is retired");
        }
    }

    /** Refuses taps for good, then waits until all taps under way are answered; false if that took too long. */
    public boolean drain(long timeoutMillis) {
        gate.close(TapGate.Reason.STOPPING, "the node stops");
        return await(counters::allAnswered, timeoutMillis);
    }

    /** Waits until some peer has every own record; false if that took too long. */
    public boolean awaitSent(long timeoutMillis) {
        return await(() -> views.all().stream().allMatch(view -> view.unsentRecords() == 0), timeoutMillis);
    }

    private boolean await(BooleanSupplier condition, long timeoutMillis) {
        long end = clock.ticks() + timeoutMillis;
        while (!condition.getAsBoolean()) {
            if (clock.ticks() - end >= 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }

    /** Ends the threads, the writers first, and closes the store. Also without {@link #start}. */
    public void stop() {
        gate.close(TapGate.Reason.STOPPING, "the node stops");
        recovery.stop(STOP_MILLIS);
        pauses.stop();
        writers.forEach(Writer::stop);
        writerThreads.forEach(thread -> join(thread, STOP_MILLIS));
        sync.stop();
        join(syncThread, STOP_MILLIS);
        if (syncThread.isAlive() || writerThreads.stream().anyMatch(Thread::isAlive)) {
            LOG.error("The store is left open: a thread is stuck in it");
        } else {
            writers.forEach(Writer::closeReplicas);
            recovery.current().store().close();
        }
    }

    /**
     * Waits for a thread to end, at most this long. An interrupt does not shorten the wait, because the store must not close
     * under a running thread; the interrupt is restored afterwards.
     */
    static void join(Thread thread, long timeoutMillis) {
        boolean interrupted = Thread.interrupted();
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        long left = timeoutMillis;
        while (thread.isAlive() && left > 0) {
            try {
                thread.join(left);
            } catch (InterruptedException e) {
                interrupted = true;
            }
            left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private final class DurableSteps implements SyncStage.Listener {
        @Override
        public void durable(Outcome outcome) {
            int shard = outcome.view().shard();
            outcome.faults().forEach(fault -> report(shard, fault));
            counters.durable(outcome);
            heat.add(outcome.replies());
        }

        private void report(int shard, Fault fault) {
            faults.report(shard, fault);
            if (fault.kind() == Fault.Kind.FORKED) {
                whenForked.accept(fault.origin());
            }
            if (fault.kind().isDoubt()) {
                doubt(fault.from() + " says of shard " + shard + ": " + fault.detail());
            }
        }

        @Override
        public void send(List<ShardSend> sends) {
            links.accept(sends);
        }
    }

    private final class RecoveryHooks implements StoreRecovery.Hooks {
        @Override
        public boolean isQuiet(Generation failed) {
            // The writers first, because they hand steps to the sync stage.
            boolean writersLeft = true;
            for (Writer writer : writers) {
                if (!writer.hasLeft(failed)) {
                    writer.wake();
                    writersLeft = false;
                }
            }
            return writersLeft && sync.isDrained();
        }

        @Override
        public void membersSaved() {
            doubtIfRetired();
        }

        @Override
        public void resumed() {
            counts.clearBefore(recovery.current().number());
            sync.watch().changedAll();
            writers.forEach(Writer::wake);
        }
    }

    public Taps taps() {
        return taps;
    }

    public Reads reads() {
        return reads;
    }

    public Receipts receipts() {
        return receipts;
    }

    public EventLog events() {
        return events;
    }

    public ReplicaId self() {
        return self;
    }

    /** The current store, for reading. After a disk failure it may be closed, and another store replaces it. */
    public NodeStore store() {
        return recovery.current().store();
    }

    /** Why taps are refused; empty if they are taken. */
    public Optional<String> refusal() {
        return gate.refusal();
    }

    /** Why reads should go to another node; empty if they are served. A disk that only refuses writes is no reason. */
    public Optional<String> refusalOfReads() {
        return recovery.current().isReadable()
                ? gate.refusalOfReads()
                : Optional.of("the store failed, and is closed until it can be opened again");
    }

    /** Sets who measures the time of commits and syncs. */
    public void observe(StepObserver turns) {
        counters.turns = turns;
    }

    /** The number of faults of one kind that peers have shown. */
    public long faults(Fault.Kind kind) {
        return faults.count(kind);
    }

    /** The posts with the most taps on this node. */
    public HotPosts hotPosts() {
        return heat;
    }

    public EngineCounters counters() {
        return counters;
    }

    /** The durable member table. */
    public MemberTable members() {
        return members.durable();
    }

    /** The durable views of all shards, by number. */
    public List<ShardView> views() {
        return views.all();
    }

    public Freshness freshness() {
        return freshness.freshness();
    }

    /** The digests of all shards, by number; blocks for reading the whole store. */
    public List<ShardDigest> digests() {
        return digests.of(store());
    }
}
