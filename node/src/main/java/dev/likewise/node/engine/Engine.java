package dev.likewise.node.engine;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.DatedTaps.NotWrittenException;
import dev.likewise.node.api.EventLog;
import dev.likewise.node.api.HotPosts;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.NodeView.ShardDigest;
import dev.likewise.node.api.PauseWatch;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Receipts;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Taps;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.config.Settings.EngineSettings;
import dev.likewise.node.engine.EngineCounters.StepObserver;
import dev.likewise.node.engine.StoreRecovery.Generation;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.driver.Effects.ShardSend;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.Outcome.Fault;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.Stepper;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All shards of a node on their threads, with a store below. Knows nothing of sockets: {@link #deliver} takes what
 * peers send, and {@link #sendTo} says where messages go. Safe for all threads; start and stop it once, on one thread.
 */
public final class Engine implements Taps {
    private static final Logger LOG = LoggerFactory.getLogger(Engine.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final ReplicaId self;
    private final ShardPlacement placement;
    private final SystemClock clock;
    private final Refusals refusals = new Refusals();
    private final PauseWatch pauses;
    private final EngineCounters counters;
    private final PostHeat heat;
    private final FaultLog faults;
    private final ShardViews views;
    private final PublishedCounts counts;
    private final Digests digests;
    private final StoreRecovery recovery;
    private final SyncStage sync;
    private final Supervisor supervisor;
    private final Worker pauseWorker;
    private final Worker syncWorker;
    private final Worker writerWorker;
    private final List<Writer> writers = new ArrayList<>();

    private final NodeReads reads;
    private final AtomicReference<String> doubt = new AtomicReference<>();
    private final CellFence fence = new CellFence();
    private volatile Consumer<List<ShardSend>> links = sends -> {};
    private volatile Consumer<String> whenDoubted = why -> {};
    private volatile Consumer<ReplicaId> whenForked = origin -> {};
    private volatile Runnable whenPending = () -> {};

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
            EngineStore store,
            Supplier<EngineStore> reopen,
            Supervisor supervisor) {
        this.supervisor = supervisor;
        this.self = self;
        this.placement = placement;
        this.clock = clock;
        refusals.add(Refusals.Reason.STARTING, "the node starts");
        pauses = new PauseWatch(clock::nanos);
        counters = new EngineCounters(placement.shards());
        heat = new PostHeat(clock::ticks, clock::wallMicros);
        faults = new FaultLog(clock);
        views = new ShardViews(placement.shards());
        counts = new PublishedCounts(placement.shards(), settings.countCacheBytes());
        digests = new Digests(placement.shards());
        recovery = new StoreRecovery(
                store,
                reopen,
                refusals,
                settings.storeRetryMillis(),
                new RecoveryHooks(),
                supervisor.worker("store-recovery"));
        sync = new SyncStage(counts, views, counters, fence, this::durable, sends -> links.accept(sends));
        pauseWorker = supervisor.worker("pauses");
        syncWorker = supervisor.worker("sync");
        Writer.Context context =
                new Writer.Context(settings, self, clock, pauses, recovery, replicas, views, sync, counters, fence);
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
        }
        writerWorker = supervisor.worker("writer", n);
        reads = new NodeReads(self, placement, recovery, views, counts, sync::watch, counters);
    }

    @Override
    public Accepted submit(PendingTap tap) {
        if (refusals.forTaps().isPresent()) {
            return Accepted.NOT_WRITABLE;
        }
        if (!tap.fits(fence.range())) {
            return Accepted.MISDIRECTED;
        }
        return offer(tap) ? Accepted.TAKEN : Accepted.OVERLOADED;
    }

    @Override
    public int submit(List<? extends PendingTap> taps) {
        if (refusals.forTaps().isPresent()) {
            return 0;
        }
        Map<Writer, List<Mailbox.ShardInput>> groups = new HashMap<>();
        int taken = 0;
        for (PendingTap tap : taps) {
            int shard = placement.shardOf(tap.key());
            if (!tap.fits(fence.range()) || !reserve(shard)) {
                break;
            }
            groups.computeIfAbsent(writerOf(shard), writer -> new ArrayList<>())
                    .add(new Mailbox.ShardInput(shard, tap));
            taken++;
        }
        groups.forEach(Writer::putTaps);
        return taken;
    }

    /** Takes a recovered tap, even while other taps are refused. */
    public Accepted takeAgain(PendingTap tap) {
        if (!tap.fits(fence.range())) {
            return Accepted.MISDIRECTED;
        }
        return offer(tap) ? Accepted.TAKEN : Accepted.OVERLOADED;
    }

    @Override
    public UserRange range() {
        return fence.range();
    }

    /**
     * From now on, takes only the taps of this range. Taps that were taken before still commit. Never blocks.
     *
     * @param dividing whether the store also has the registers of another range. Long work is slower then.
     */
    public void takeOnly(UserRange range, boolean dividing) {
        if (!range.equals(fence.range())) {
            // Both halves of a cell have counted all likes so far. Their sum would be twice the trend.
            heat.forgetLikes();
        }
        fence.moveTo(range, dividing);
    }

    /**
     * Blocks until no tap outside the {@link #range} can commit any more. All earlier ones are in {@link #views} then.
     *
     * @throws NotWrittenException if the node is full or its store fails; try again
     */
    public void awaitFence() throws InterruptedException {
        UserRange range = fence.range();
        // The first wait lets the taps in the mailboxes commit, so that their users need not send them again.
        awaitWriters();
        fence.seal(range);
        awaitWriters();
    }

    private void awaitWriters() throws InterruptedException {
        for (int shard = 0; shard < writers.size(); shard++) {
            if (!reserve(shard)) {
                throw new NotWrittenException("the node has too many taps to take");
            }
            CellFence.Barrier barrier = new CellFence.Barrier();
            writerOf(shard).putTaps(List.of(new Mailbox.ShardInput(shard, barrier)));
            barrier.await();
        }
    }

    /** Takes taps of all users. A cell that has divided drops the other half's registers with it. */
    public Taps pastFence() {
        return new Taps() {
            @Override
            public Accepted submit(PendingTap tap) {
                tap.allowForeign();
                return Engine.this.submit(tap);
            }

            @Override
            public int submit(List<? extends PendingTap> taps) {
                taps.forEach(PendingTap::allowForeign);
                return Engine.this.submit(taps);
            }

            @Override
            public boolean isBusy() {
                return Engine.this.isBusy();
            }

            @Override
            public boolean knowsAge(TapRequest.Age age) {
                return Engine.this.knowsAge(age);
            }

            @Override
            public Optional<String> refusal() {
                return Engine.this.refusal();
            }
        };
    }

    /** Follows the registers of all shards. */
    public interface CommitWatch {
        /**
         * A commit is durable. Runs on the sync stage before all other effects of its step, so it must not block.
         *
         * @param number rises with each commit of the shard; see {@link Engine#moment}
         * @param counts must be told if a count changes through this call
         */
        void durable(long number, Commit commit, CountWatch counts);

        /** The store was opened again after a failure. It may have commits that were not reported. May read it. */
        void reopened();
    }

    /** Sets who follows the commits. Call this before {@link #start}. */
    public void watchCommits(CommitWatch watch) {
        sync.watchCommits(watch);
    }

    /**
     * Reads a frozen view of a shard. Blocks.
     *
     * @param numbered gets the number of the last commit in the view, before a later commit is written; must not block
     */
    public <T> T moment(int shard, LongConsumer numbered, Function<ShardMoment, T> reading) {
        return recovery.current().read(store -> {
            try (ShardMoment moment = writerOf(shard).moment(store.shard(shard), numbered)) {
                return reading.apply(moment);
            }
        });
    }

    private boolean offer(PendingTap tap) {
        int shard = placement.shardOf(tap.key());
        if (!reserve(shard)) {
            return false;
        }
        writerOf(shard).putTaps(List.of(new Mailbox.ShardInput(shard, tap)));
        return true;
    }

    /** Counts the tap before it can be answered, see {@link EngineCounters#allAnswered}. */
    private boolean reserve(int shard) {
        boolean hasRoom = writerOf(shard).reserveTap();
        (hasRoom ? counters.tapsTaken : counters.tapsShed).increment();
        return hasRoom;
    }

    private Writer writerOf(int shard) {
        return writers.get(shard % writers.size());
    }

    @Override
    public boolean isBusy() {
        for (Writer writer : writers) {
            if (writer.isBusy()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean knowsAge(TapRequest.Age age) {
        pauses.look();
        return pauses.knowsAge(age);
    }

    @Override
    public Optional<String> refusal() {
        return refusals.forTaps();
    }

    /**
     * Starts the threads and returns when every shard has its replica. Taps are refused until {@link #open}.
     *
     * @throws StoreException if the store cannot be read
     */
    public void start() {
        pauses.start(pauseWorker);
        syncWorker.runCritical(() -> runStage(sync));
        writers.forEach(writer -> writerWorker.runCritical(() -> runStage(writer)));
        Generation first = recovery.current();
        while (!views.complete()) {
            first.requireWorking();
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Writers and the sync stage handle their own errors. If one still dies, no write must wait for it. */
    private void runStage(Runnable stage) {
        try {
            stage.run();
        } catch (RuntimeException | Error e) {
            recovery.current().fail(Generation.Cause.BROKEN, e);
            throw e;
        }
    }

    /** Takes taps, unless there is another reason to refuse them. */
    public void open() {
        refusals.remove(Refusals.Reason.STARTING);
    }

    /** Sets the target of messages to peers; earlier messages are lost. The target must not block. */
    public void sendTo(Consumer<List<ShardSend>> target) {
        links = target;
    }

    /**
     * Sets who may delay answers. The holder gets all durable steps before their messages leave, and must not block. If
     * it returns true, it calls {@link #answer} for their taps later.
     */
    public void holdAnswersIn(Predicate<List<Outcome>> holder) {
        sync.holdAnswersIn(holder);
    }

    /** Completes taps that were held. Never blocks. */
    public void answer(List<Outcome.Reply> replies, Durability durability) {
        sync.answer(replies, durability);
    }

    /**
     * Refuses taps until each shard has its first snapshot, or knows that no peer has one. Call it before the links
     * start.
     *
     * @param why a sentence for refused clients
     * @param joined called once, before taps are taken
     */
    public void joinFirst(String why, Runnable joined) {
        refusals.add(Refusals.Reason.JOINING, why);
        views.whenJoined(() -> {
            joined.run();
            refusals.remove(Refusals.Reason.JOINING);
        });
    }

    /**
     * Sets the receiver of the reason why this replica must not continue: its disk has lost data that peers know, or
     * the replica is retired. Called at most once, on any thread; taps are refused then. Call this before
     * {@link #start}.
     */
    public void whenDoubted(Consumer<String> told) {
        whenDoubted = told;
    }

    /**
     * Sets the callback that retires a replica whose log has forked. Called on any thread, perhaps many times for one
     * replica.
     */
    public void whenForked(Consumer<ReplicaId> told) {
        whenForked = told;
    }

    /**
     * Sets what runs after each durable step of a shard that waits for a snapshot or merges one, before the messages of
     * that step leave. Call this before {@link #start}.
     */
    public void whenPending(Runnable told) {
        whenPending = told;
    }

    /** Refuses taps and reads while this node fetches what its siblings have. */
    public void arriving(boolean still) {
        if (still) {
            refusals.add(
                    Refusals.Reason.ARRIVING, "catching up: this node fetches what the other nodes of its region have");
        } else {
            refusals.remove(Refusals.Reason.ARRIVING);
        }
    }

    /** Refuses taps and reads while a node that began alone lacks what its cluster has. Any thread. */
    public void behindItsCluster(boolean still) {
        if (still) {
            refusals.add(Refusals.Reason.BEHIND, "joining: this node began alone, and fetches what its cluster has");
        } else {
            refusals.remove(Refusals.Reason.BEHIND);
        }
    }

    /** Ends this replica: it must not continue. Any thread; the first reason counts. */
    public void doubt(String why) {
        if (doubt.compareAndSet(null, why)) {
            refusals.add(Refusals.Reason.STARTING_OVER, "starting over: " + why);
            whenDoubted.accept(why);
        }
    }

    /** Refuses taps permanently, because the data directory is gone. Any thread. */
    public void diskGone(String sentence) {
        refusals.add(Refusals.Reason.DISK_GONE, sentence);
    }

    /**
     * Refuses taps while peers agree that this node's clock is wrong; empty when the clock is right again. Any thread.
     */
    public void clockJudged(Optional<String> wrong) {
        wrong.ifPresentOrElse(
                sentence -> refusals.add(Refusals.Reason.CLOCK_WRONG, sentence),
                () -> refusals.remove(Refusals.Reason.CLOCK_WRONG));
    }

    /** Puts an input that is not a tap into a shard's mailbox; never blocks. */
    public void deliver(int shard, Input input) {
        writerOf(shard).put(shard, input);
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
        MemberTable before = recovery.members();
        // If the store has failed, the recovery saves the table and creates the replicas with it.
        if (recovery.saveMembers(table)) {
            MemberTable saved = recovery.members();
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
        if (recovery.members().isRetired(self)) {
            doubt("this replica, " + self + ", is retired");
        }
    }

    /** Refuses taps permanently, then waits until all taps under way are answered; false if that took too long. */
    public boolean drain(long timeoutMillis) {
        refusals.add(Refusals.Reason.STOPPING, "the node stops");
        return await(counters::allAnswered, timeoutMillis);
    }

    /** Waits until some peer has every own record; false if that took too long. */
    public boolean awaitSent(long timeoutMillis) {
        return await(() -> views.all().stream().allMatch(view -> view.unsentRecords() == 0), timeoutMillis);
    }

    /** Waits until a condition holds; false if that took too long. */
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

    /** Ends the threads, the writers first, and closes the store. Also works without {@link #start}. */
    public void stop() {
        refusals.add(Refusals.Reason.STOPPING, "the node stops");
        recovery.stop(STOP_TIMEOUT);
        pauseWorker.cancel();
        writers.forEach(Writer::stop);
        boolean writersEnded = writerWorker.finish(STOP_TIMEOUT);
        sync.stop();
        if (!syncWorker.finish(STOP_TIMEOUT) || !writersEnded) {
            LOG.error("The store is left open: a thread is stuck in it");
        } else {
            writers.forEach(Writer::closeReplicas);
            recovery.current().store().close();
        }
    }

    /** Counts a durable step of one shard and acts on its faults. Runs on the sync stage. */
    private void durable(Outcome outcome) {
        int shard = outcome.view().shard();
        outcome.faults().forEach(fault -> report(shard, fault));
        if (outcome.view().pending()) {
            whenPending.run();
        }
        counters.durable(outcome);
        heat.add(
                outcome.replies(),
                outcome.commit().map(commit -> ownOf(commit.registers())).orElse(List.of()));
    }

    /** Trending is a sum over the cells, so each like must count in one of them only. */
    private List<Commit.RegisterWrite> ownOf(List<Commit.RegisterWrite> writes) {
        UserRange range = fence.range();
        return range.isAll()
                ? writes
                : writes.stream().filter(write -> range.has(write.key())).toList();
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

    private final class RecoveryHooks implements StoreRecovery.Hooks {
        @Override
        public boolean isQuiet(Generation failed) {
            // Check the writers first, because they hand steps to the sync stage.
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
        public void broken(Throwable thrown) {
            supervisor.stopped("engine", thrown);
        }

        @Override
        public void membersSaved() {
            doubtIfRetired();
        }

        @Override
        public void resumed() {
            counts.clearBefore(recovery.current().number());
            try {
                sync.commitWatch().ifPresent(CommitWatch::reopened);
            } catch (StoreException e) {
                // The watch may lack a new map, so no tap must be taken. The next recovery calls it again.
                recovery.current().fail(Generation.Cause.WRITE, e);
            } catch (RuntimeException | Error e) {
                recovery.current().fail(Generation.Cause.BROKEN, e);
            }
            sync.watch().changedAll();
            writers.forEach(Writer::wake);
        }
    }

    public Reads reads() {
        return reads;
    }

    public Receipts receipts() {
        return reads;
    }

    /**
     * Works on the store beside the writers, and then syncs. So all that the work has read or written is durable.
     * Blocks.
     *
     * @throws StoreException if the store fails
     */
    public <T> T durably(Function<EngineStore, T> work) {
        Generation now = recovery.current();
        now.requireWorking();
        T result = now.read(store -> {
            Generation.Cause cause = Generation.Cause.WRITE;
            try {
                T done = work.apply(store);
                cause = Generation.Cause.SYNC;
                store.sync();
                return done;
            } catch (StoreException e) {
                now.fail(cause, e);
                throw e;
            }
        });
        now.requireWorking();
        return result;
    }

    public EventLog events() {
        return reads;
    }

    public ReplicaId self() {
        return self;
    }

    /** The current store, for reading. After a disk failure it may be closed, and another store replaces it. */
    public NodeStore store() {
        return recovery.current().store();
    }

    /**
     * For background work that has caught an exception of the store and will try again. If the node refuses writes,
     * health already says why. Otherwise nothing does, so this throws the exception on to the job's worker.
     */
    public void rethrowIfUnreported(RuntimeException caught) {
        if (!(caught instanceof NotWrittenException) && refusal().isEmpty()) {
            throw caught;
        }
    }

    /** Why reads should go to another node; empty if they are served. A disk that only refuses writes is no reason. */
    public Optional<String> refusalOfReads() {
        return recovery.current().isReadable()
                ? refusals.forReads()
                : Optional.of("the store failed, and is closed until it can be opened again");
    }

    /** Sets the observer that measures the time of commits and syncs. */
    public void observe(StepObserver observer) {
        counters.observer = observer;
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
        return recovery.members();
    }

    /** The durable views of all shards, by number. */
    public List<ShardView> views() {
        return views.all();
    }

    public Freshness freshness() {
        return views.freshness(self, recovery.members(), clock);
    }

    /** The digests of all shards, by number; blocks for reading the whole store. */
    public List<ShardDigest> digests() {
        return digests.of(store());
    }

    /** Whether this node takes taps, and why not. Safe for all threads; asking costs one volatile read. */
    static final class Refusals {
        /** Why taps are refused. If there are several reasons, clients get the first one. */
        enum Reason {
            STOPPING,
            STARTING_OVER,
            BROKEN,
            DISK_GONE,
            STORE_FAILED,
            CLOCK_WRONG,
            STARTING,
            JOINING,
            BEHIND,
            ARRIVING
        }

        /** Reasons to refuse reads, too. */
        private static final Set<Reason> FOR_READS =
                EnumSet.of(Reason.STOPPING, Reason.STARTING, Reason.JOINING, Reason.BEHIND, Reason.ARRIVING);

        private final Map<Reason, String> sentences = new EnumMap<>(Reason.class);
        private volatile Optional<String> forTaps = Optional.empty();
        private volatile Optional<String> forReads = Optional.empty();

        /** Refuses taps for this reason, or replaces its sentence. */
        synchronized void add(Reason reason, String sentence) {
            sentences.put(reason, sentence);
            update();
        }

        /** Removes a reason. Taps are taken when there is none left. */
        synchronized void remove(Reason reason) {
            sentences.remove(reason);
            update();
        }

        private void update() {
            forTaps = sentences.values().stream().findFirst();
            forReads = sentences.keySet().stream()
                    .filter(FOR_READS::contains)
                    .map(sentences::get)
                    .findFirst();
        }

        /** Why taps are refused, in a sentence; empty if they are taken. */
        Optional<String> forTaps() {
            return forTaps;
        }

        /** Why reads are refused, in a sentence; empty if they are not. */
        Optional<String> forReads() {
            return forReads;
        }
    }
}
