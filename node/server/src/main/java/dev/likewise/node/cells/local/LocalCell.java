package dev.likewise.node.cells.local;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.BackdatedWrites.NotWrittenException;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Splits;
import dev.likewise.node.api.Splits.SavedWrites;
import dev.likewise.node.runtime.disk.DroppedWrites;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.EngineListener;
import dev.likewise.node.runtime.engine.Lifecycle.Fault;
import dev.likewise.node.runtime.peer.PeerLinks;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Notice;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.cells.CellIdentity;
import dev.likewise.replication.cells.CellIdentity.Offer;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.store.Commit;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's cell. It follows the {@link CellState} in the durable member table, and passes changes to the node's
 * links. Thread-safe.
 */
public final class LocalCell implements OwnCell, EngineListener, Monitored, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalCell.class);

    /** A gateway repeats a rejected map twice a second, so after this long it has been corrected or stopped. */
    private static final long REJECTION_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * @param counts counts this node's half of the users before and during a split; otherwise {@code null}
     */
    private record State(CellState cell, UserRange range, boolean splitting, RegisterCounts counts) {
        /** Returns the counts that reads must use instead of the counter entries, or {@code null}. */
        RegisterCounts half() {
            return splitting ? counts : null;
        }
    }

    /** Something that gateways repeat for as long as it is true. */
    private static final class Recent<T> {
        private T value;
        private long atNanos;

        synchronized void set(T latest) {
            value = latest;
            atNanos = System.nanoTime();
        }

        synchronized Optional<T> get() {
            return Optional.ofNullable(value).filter(any -> System.nanoTime() - atNanos < REJECTION_NANOS);
        }
    }

    private final String name;
    private final ShardPlacement placement;
    private final Engine engine;
    private final PeerLinks links;
    private final Worker countWorker;
    private volatile State state = new State(CellState.NONE, UserRange.ALL, false, null);
    private final Recent<String> rejection = new Recent<>();
    private final Recent<Offer> offered = new Recent<>();
    private final Recent<Boolean> servedElsewhere = new Recent<>();
    private volatile Optional<String> outdated = Optional.empty();

    /** The map that expected a cell's data here while this node was empty. A gateway that restarts forgets it. */
    private volatile CellMap lostInstallation = CellMap.EMPTY;

    private volatile Runnable changeListener = () -> {};

    /** The caller must register it as a listener of the engine, and call {@link #load} before the links start. */
    public LocalCell(String name, ShardPlacement placement, Engine engine, PeerLinks links, Supervisor supervisor) {
        this.countWorker = supervisor.worker("split-counts");
        this.name = name;
        this.placement = placement;
        this.engine = engine;
        this.links = links;
    }

    /** Sets the listener that is called whenever the cell state has changed. It must not block. */
    void onChange(Runnable listener) {
        changeListener = listener;
    }

    /**
     * Adopts the stored cell state.
     *
     * @throws IOException if the {@code cell} setting does not fit the data; the message includes the remedy
     */
    public void load() throws IOException {
        try {
            new CellIdentity(engine.self(), engine.members()).checkSetting(name);
        } catch (IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
        adopt(engine.members());
    }

    @Override
    public void membersSaved(MemberTable members, CountWatch counts) {
        if (adopt(members)) {
            counts.changedAll();
        }
    }

    @Override
    public void commitDurable(long number, Commit commit, CountWatch counts) {
        RegisterCounts half = state.counts();
        if (half != null) {
            half.apply(number, commit, counts);
        }
    }

    @Override
    public void reopened() {
        registerCounts().ifPresent(RegisterCounts::invalidateAll);
        precount();
    }

    @Override
    public void onInitialSyncComplete() {
        precount();
    }

    /** Counts this node's half of the large subjects in the background, if a split is running or expected. */
    private void precount() {
        registerCounts().ifPresent(counts -> counts.precountLarge(countWorker));
    }

    Optional<RegisterCounts> registerCounts() {
        return Optional.ofNullable(state.counts());
    }

    /**
     * Returns the half of the users that this node would get, if nodes have joined in order to become a new cell.
     * Counting that half in advance keeps the taps of large posts from waiting for a scan when the split begins.
     */
    private Optional<UserRange> expectedHalf(CellState cell, MemberTable members) {
        boolean hasGuests = !cell.isNone()
                && members.active().stream()
                        .anyMatch(member -> !members.get(member).cell().equals(cell.name()));
        UserRange held = cell.held();
        return hasGuests
                ? Optional.of(held.halfWith(name.equals(cell.name()) ? held.from() : held.middle()))
                : Optional.empty();
    }

    /** Returns whether the new state has changed how this node counts. */
    private synchronized boolean adopt(MemberTable saved) {
        State before = state;
        CellState cell = CellState.merge(before.cell(), saved.cell());
        UserRange range = cell.rangeOf(name);
        boolean splitting = cell.isSplitting() && !cell.hasMissedCutover();
        Optional<UserRange> half = splitting ? Optional.of(range) : expectedHalf(cell, saved);
        outdated = new CellIdentity(engine.self(), saved.with(cell)).whyOutdated();
        outdated.filter(why -> cell.hasMissedCutover())
                .ifPresent(why -> engine.lifecycle().raise(Fault.MISSED_CUTOVER, why));
        boolean keepsCounts = half.equals(registerCounts().map(RegisterCounts::range));
        if (cell.equals(before.cell()) && keepsCounts) {
            return false;
        }
        boolean recounts = !range.equals(before.range()) || splitting != before.splitting();
        RegisterCounts counts = keepsCounts
                ? before.counts()
                : half.map(users -> new RegisterCounts(users, placement, engine))
                        .orElse(null);
        // Publish the map first, because a client whose write is rejected will ask for it.
        state = new State(cell, range, splitting, counts);
        engine.writes().restrictTo(range, splitting);
        if (!cell.hasMissedCutover()) {
            engine.lifecycle().clear(Fault.MISSED_CUTOVER);
        }
        if (!keepsCounts && before.counts() != null) {
            before.counts().close();
        }
        if (recounts || !keepsCounts) {
            precount();
        }
        if (recounts) {
            LOG.info(
                    "Cell {} owns {}{}; the cell map is {}",
                    name,
                    range,
                    splitting ? " and is splitting" : "",
                    cell.map());
        }
        if (before.cell().isNone()) {
            rejection.set(null);
        }
        changeListener.run();
        return recounts;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public CellMap map() {
        return state.cell().map();
    }

    @Override
    public UserRange range() {
        return state.range();
    }

    @Override
    public boolean isSplitting() {
        return state.splitting();
    }

    @Override
    public void mergeMap(Offer offer) {
        CellMap received = offer.map();
        boolean isFirst = state.cell().isNone();
        if (isFirst) {
            // A node that is still performing its initial sync may appear to be empty.
            requireWritable();
        }
        boolean hasData = isFirst && hasData();
        boolean reinstalls = isFirst
                && lostInstallation.isComplete()
                && received.clusterOf(name).equals(engine.members().cluster())
                && !received.installation().equals(lostInstallation.installation());
        CellMap map = reinstalls ? lostInstallation : received;
        if (new CellIdentity(engine.self(), engine.members()).mayRecoverInto(map)) {
            if (offer.isCellServed()) {
                servedElsewhere.set(true);
            }
            if (offered.get().map(offer::supersedes).orElse(true)) {
                offered.set(new Offer(map, offer.isCellServed(), offer.otherCells()));
            }
        }
        try {
            change((gossip, now) -> gossip.merge(now, identity(gossip).accept(map, hasData)));
        } catch (IllegalStateException e) {
            String reason =
                    e.getMessage() + (reinstalls ? ". To start a new installation instead, restart the node" : "");
            if (rejection.get().filter(reason::equals).isEmpty()) {
                LOG.warn("Rejecting a gateway's cell map: {}", reason);
            }
            if (isFirst && !hasData) {
                lostInstallation = map;
            }
            rejection.set(reason);
            throw new IllegalStateException(reason, e);
        }
    }

    /** Returns why a gateway cannot use this node. Never blocks. */
    public Optional<String> mismatch() {
        return outdated.or(rejection::get);
    }

    /**
     * Returns whether this node stands in for a cell whose current data it does not have. Any other {@link #mismatch}
     * may be the test of a backup, or the mistake of a foreign gateway. Never blocks.
     */
    public boolean lacksCellData() {
        CellState cell = state.cell();
        return cell.hasMissedCutover()
                || (offered.get().isPresent()
                        && (cell.isNone() ? lostInstallation.isComplete() : outdated.isPresent()));
    }

    @Override
    public Optional<String> whyOutdated() {
        return outdated;
    }

    @Override
    public Optional<String> outsideInstallation() {
        return state.cell().isNone() || lacksCellData() ? mismatch() : Optional.empty();
    }

    /** See {@link Splits#recover}. Blocks. */
    SavedWrites recover(boolean allowEmpty, DroppedWrites dropped) {
        if (!engine.lifecycle().status().fault().equals(Optional.of(Fault.MISSED_CUTOVER))) {
            requireWritable();
        }
        CellIdentity before = new CellIdentity(engine.self(), engine.members());
        Optional<Offer> offer = offer();
        CellState planned = before.recover(offer).cell();
        UserRange kept = planned.held();
        boolean isReplacement = state.cell().isNone()
                && !offer.orElseThrow()
                        .map()
                        .clusterOf(name)
                        .equals(before.members().cluster());
        if (!allowEmpty && !dropped.keepsAny(before, kept, isReplacement)) {
            throw new IllegalStateException(describeLoss());
        }
        // A write that arrived after the scan would be deleted without being saved.
        engine.writes().restrictTo(kept, state.splitting());
        try {
            change((gossip, now) -> CellIdentity.requireWritesOfPeers(gossip.stability()));
            SavedWrites saved = dropped.save(before, planned);
            change((gossip, now) -> {
                MemberTable recovered = identity(gossip).recover(offer());
                if (!recovered.cell().held().equals(kept)) {
                    throw new IllegalStateException("the cell map has changed meanwhile; run the command again");
                }
                LOG.warn("Continuing as {} at an operator's request; other users' data is deleted", recovered.cell());
                gossip.merge(now, recovered);
            });
            return saved;
        } finally {
            synchronized (this) {
                engine.writes().restrictTo(state.range(), state.splitting());
            }
        }
    }

    private Optional<Offer> offer() {
        return offered.get()
                .map(best -> new Offer(best.map(), servedElsewhere.get().isPresent(), best.otherCells()));
    }

    private String describeLoss() {
        return "this node has no data that cell " + name
                + " had before, so all likes, blocks, bans and settings of its users would be gone, and so would the comments,"
                + " base counts and settings of its posts. Their hidden counts would become public."
                + " Restore a backup or import the archive first, or use --allow-empty";
    }

    private CellIdentity identity(Gossip gossip) {
        return new CellIdentity(engine.self(), gossip.members());
    }

    void requireWritable() {
        engine.writes().rejection().filter(reason -> !engine.isOperational()).ifPresent(reason -> {
            throw new NotWrittenException(reason);
        });
    }

    /**
     * Runs a change of the cell state on the thread of the links, and blocks until it is durable.
     *
     * @throws NotWrittenException if it is not known to be durable
     */
    void change(BiConsumer<Gossip, Now> change) {
        boolean isDurable = links.call((gossip, now) -> {
                    change.accept(gossip, now);
                    return gossip.members().cell().equals(engine.members().cell());
                })
                .orElse(false);
        if (!isDurable) {
            throw new NotWrittenException("the node is starting or shutting down, or its store has failed");
        }
    }

    @Override
    public boolean hasData() {
        return IntStream.range(0, placement.shards())
                .anyMatch(shard ->
                        !engine.reads().registersOf(shard, Optional.empty(), 1).isEmpty());
    }

    @Override
    public Optional<Reads> reads(UserRange range) {
        State now = state;
        if (range.equals(now.range())) {
            return Optional.of(now.half() == null ? engine.reads() : new CellReads(engine.reads(), now::half));
        }
        return Optional.empty();
    }

    /** Returns reads that are restricted to this node's range at the time of each call. */
    public Reads ownReads() {
        return new CellReads(engine.reads(), () -> state.half());
    }

    @Override
    public void checkHealth(HealthCheck check) {
        mismatch()
                .ifPresent(why -> check.raise(
                        lacksCellData()
                                ? Alert.cellDataMissing(check.node(), why)
                                : Notice.CELL_MISMATCH.issue(check.node(), why, List.of())));
    }

    @Override
    public synchronized void close() {
        countWorker.cancel();
        registerCounts().ifPresent(RegisterCounts::close);
    }
}
