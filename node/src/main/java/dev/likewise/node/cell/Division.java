package dev.likewise.node.cell;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Member;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.DatedTaps.NotWrittenException;
import dev.likewise.node.api.Divisions;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.cell.Notes.Note;
import dev.likewise.node.cell.Notes.Step;
import dev.likewise.node.engine.Engine;
import dev.likewise.node.engine.SystemClock;
import dev.likewise.node.peer.PeerLinks;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.replica.Input.Dated;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes this node through a division of its cell (ADR 0038). Safe for all threads; one thread does the work.
 *
 * <p>All members run the same steps, and each step waits for the {@link Notes} of all:
 *
 * <pre>
 * linked   the map gives half of the users away -> FENCED -> READY -> cut
 * apart    FENCED -> DROPPED -> READY -> the columns count only this half
 * give up  STOPPED, instead of the cut -> the map is taken back
 * </pre>
 *
 * <p>All state is in registers and in the member table, so a restart loses nothing. {@code simulations/model/cells.py}
 * has the same steps, and shows what breaks without each of them.
 */
public final class Division implements Divisions, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Division.class);
    /** The pause between two looks. */
    private static final long LOOK_MILLIS = 100;

    /** How long the map has the new cell's URLs before that cell gets users. Gateways dial meanwhile, so no tap waits. */
    private static final long DIAL_MILLIS = 1_000;

    /** How often a member that drops tells the others that it still comes further. */
    private static final long TELL_MILLIS = 5_000;

    /** The rows of one piece of the dropping. A tap can wait for one piece. */
    private static final int PAGE = 200;

    /**
     * A division, as the map shows it.
     *
     * @param own the cell of this node
     */
    private record Halves(StoredMap stored, String own) {
        String from() {
            return stored.holder();
        }

        /** The other half may divide again before this one has ended. That never moves the middle. */
        String into() {
            return stored.map().cellOf(stored.held().middle()).name();
        }

        String other() {
            return own.equals(from()) ? into() : from();
        }

        UserRange range() {
            return stored.rangeOf(own);
        }

        boolean runs() {
            return !range().equals(stored.held());
        }

        /** A division into the same cell has a new name after the first one was given up. */
        String name() {
            return into() + " " + stored.map().entry(into()).orElseThrow().version() + " " + stored.held();
        }
    }

    private final LocalCell cell;
    private final Engine engine;
    private final PeerLinks links;
    private final SystemClock clock;
    private final BooleanSupplier recoversTaps;

    /** How long the dropping works in one look. Users' taps share the writers and the links with it. */
    private final long dropMillis;

    private final Worker worker;
    private volatile Progress progress = Progress.NONE;

    // Only for the thread.
    private Dropping dropping = new Dropping("");
    private boolean saidJoined;
    private int lastNotes;
    private long movedAt;

    /**
     * @param percent the dropping's share of the time, 1 to 99
     * @param recoversTaps whether this node still takes the taps of a former life again
     */
    public Division(
            LocalCell cell,
            Engine engine,
            PeerLinks links,
            SystemClock clock,
            int percent,
            BooleanSupplier recoversTaps,
            Supervisor supervisor) {
        this.worker = supervisor.worker("split");
        this.cell = cell;
        this.engine = engine;
        this.links = links;
        this.clock = clock;
        this.dropMillis = LOOK_MILLIS * percent / (100 - percent);
        this.recoversTaps = recoversTaps;
    }

    /**
     * Checks the setting {@code cell}, before the links start.
     *
     * @throws IOException if the node would change sides, and says what to do
     */
    public void requireOwnHalf() throws IOException {
        MemberTable members = engine.members();
        Member known = members.get(engine.self());
        boolean changed = known.addressVersion() > 0 && !known.cell().equals(cell.name());
        if (changed && (halves().runs() || members.hasLeft(cell.name()))) {
            throw new IOException("cell: " + cell.name() + " (expected: " + known.cell()
                    + "); a node cannot change sides in a division, or after it");
        }
    }

    public void start() {
        worker.repeat(Duration.ZERO, Duration.ofMillis(LOOK_MILLIS), this::look);
    }

    private Halves halves() {
        return new Halves(cell.stored(), cell.name());
    }

    /**
     * Whether a tap of a former life may still be taken here. Before the cut it reaches the other half, because this
     * node writes no note until it has taken all such taps.
     */
    public boolean handsOver(RegisterKey key) {
        Halves halves = halves();
        return halves.runs()
                && halves.stored().held().has(key)
                && !engine.members().hasLeft(halves.other());
    }

    @Override
    public Progress progress() {
        return progress;
    }

    // Orders.

    private interface Order {
        void run() throws InterruptedException;
    }

    private CompletionStage<Progress> onThread(long delayMillis, Order order) {
        return worker.submit(Duration.ofMillis(delayMillis), answer -> run(order, answer));
    }

    private void run(Order order, CompletableFuture<Progress> answer) {
        try {
            engine.refusal().ifPresent(why -> {
                throw new NotWrittenException(why);
            });
            order.run();
            look();
            answer.complete(progress);
        } catch (InterruptedException | StoreException e) {
            answer.completeExceptionally(new NotWrittenException("the node stops, or its store fails"));
        } catch (NotWrittenException | IllegalStateException | IllegalArgumentException e) {
            answer.completeExceptionally(e);
        }
    }

    @Override
    public CompletionStage<Progress> divide(String into, List<String> urls) {
        return onThread(0, () -> announce(into, urls))
                .thenCompose(now -> now.runs()
                        ? CompletableFuture.completedFuture(now)
                        : onThread(DIAL_MILLIS, () -> begin(into, urls)));
    }

    private void announce(String into, List<String> urls) {
        // Version 1 loses to each other entry. A later one without users would give up another operator's division.
        CellMap announced = CellMap.of(List.of(new CellMap.Entry(into, 1, UserRange.POSITIONS, urls)));
        if (mayBegin(into) && cell.map().entry(into).isEmpty()) {
            cell.change(announced);
        }
    }

    private void begin(String into, List<String> urls) {
        StoredMap stored = cell.stored();
        if (mayBegin(into)) {
            LOG.info("an operator divides cell {}: {} gets the upper half", stored.holder(), into);
            cell.change(stored.map().with(into, stored.held().middle(), urls));
        }
    }

    /** Returns false if this division runs already, and throws if it cannot begin. */
    private boolean mayBegin(String into) {
        Halves halves = halves();
        StoredMap stored = halves.stored();
        require(
                !stored.isNone(),
                "this cluster has no map of cells; start a gateway, and send all clients through it first");
        if (halves.runs()) {
            require(halves.into().equals(into), "the cell divides into " + halves.into() + "; wait for the end");
            return false;
        }
        require(stored.map().rangeOf(into).isEmpty(), "cell " + into + " has users already; see 'likewise cells'");
        requireNewNodes(stored.holder(), into);
        return true;
    }

    private void requireNewNodes(String from, String into) {
        MemberTable members = engine.members();
        Set<String> regions = new TreeSet<>();
        List<ReplicaId> fresh = new ArrayList<>();
        for (ReplicaId member : members.active()) {
            regions.add(member.region());
            if (members.get(member).cell().equals(into)) {
                require(Note.of(body(Notes.keyOf(member))).isPresent(), member + " has not joined yet; wait for it");
                fresh.add(member);
            }
        }
        fresh.forEach(member -> regions.remove(member.region()));
        require(
                regions.isEmpty(),
                "cell " + into + " has no node in " + String.join(", ", regions) + "; start one in each region with"
                        + " --cell " + into + " and a --peer of cell " + from);
        for (ReplicaId member : members.active()) {
            String of = members.get(member).cell();
            require(of.equals(from) || of.equals(into), third(member, of));
        }
        List<String> linked = links.status().stream()
                .filter(PeerStatus::isUp)
                .map(PeerStatus::replica)
                .toList();
        require(
                fresh.stream().anyMatch(member -> member.equals(engine.self()) || linked.contains(member.toString())),
                "this node reaches no node of cell " + into + "; start them, or repair the network");
    }

    private static String third(ReplicaId member, String cell) {
        return member + " is in cell " + cell + ", which is neither half; stop that node, and retire it";
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }

    @Override
    public CompletionStage<Progress> giveUp() {
        return onThread(0, () -> {
            Halves halves = halves();
            require(halves.runs(), "no division runs");
            require(!halves.range().isEmpty(), "this node is in neither half; ask another node");
            Notes notes = notes(halves, engine.views());
            require(!notes.members().hasLeft(halves.other()), "the halves are apart already; the division must end");
            LOG.info("an operator gives up the division into {}", halves.into());
            note(notes, Step.STOPPED);
        });
    }

    // Steps.

    private void look() throws InterruptedException {
        try {
            // The views come first. The map must have all that they promise.
            List<ShardView> views = engine.views();
            Halves halves = halves();
            if (halves.runs()) {
                advance(halves, views);
            } else {
                progress = Progress.NONE;
                sayJoined(halves);
            }
        } catch (NotWrittenException | StoreException | IllegalStateException e) {
            engine.rethrowIfUnreported(e);
            LOG.debug("The division waits: {}", e.getMessage());
        }
    }

    /** A node takes writes only when it has joined. So its note is the proof. */
    private void sayJoined(Halves halves) throws InterruptedException {
        if (!saidJoined && !halves.stored().isNone() && !halves.own().equals(halves.from())) {
            if (Note.of(body(Notes.keyOf(engine.self()))).isEmpty()) {
                write(Note.JOINED);
            }
            saidJoined = true;
        }
    }

    private Notes notes(Halves halves, List<ShardView> views) {
        return new Notes(halves.name(), engine.members(), views, this::body);
    }

    private Body body(RegisterKey key) {
        return engine.reads().registers(List.of(key)).get(0).register().body();
    }

    private void advance(Halves halves, List<ShardView> views) throws InterruptedException {
        Notes notes = notes(halves, views);
        boolean apart = !halves.range().isEmpty() && notes.members().hasLeft(halves.other());
        String step = !apart
                ? notes.anyStopped() ? "giving-up" : "handing-over"
                : notes.hasReached(engine.self(), Step.DROPPED) ? "ending" : "dropping";
        List<String> waitsFor = new ArrayList<>(strangers(halves, notes.members()));
        try {
            if (halves.range().isEmpty()) {
                return;
            }
            if (engine.refusal().isPresent() || views.stream().anyMatch(ShardView::pending)) {
                waitsFor.add("this node: " + engine.refusal().orElse("it fetches a snapshot"));
            } else if (!apart && notes.anyStopped()) {
                waitsFor.addAll(stop(halves, notes));
            } else if (notes.stepOf(engine.self()).isEmpty()) {
                waitsFor.addAll(fence(halves, notes));
            } else {
                waitsFor.addAll(apart ? end(halves, notes) : handOver(halves, notes));
            }
        } finally {
            show(step, halves, notes, waitsFor);
        }
    }

    /** A member of a third cell writes no notes. It would be a bridge between the halves. */
    private static List<String> strangers(Halves halves, MemberTable members) {
        return members.active().stream()
                .filter(member -> !List.of(halves.from(), halves.into())
                        .contains(members.get(member).cell()))
                .map(member -> third(member, members.get(member).cell()))
                .toList();
    }

    private void show(String step, Halves halves, Notes notes, List<String> waitsFor) {
        if (!step.equals(progress.step())) {
            LOG.info("the division of cell {} into {}: {}", halves.from(), halves.into(), step);
        }
        if (!progress.runs() || notes.fingerprint() != lastNotes) {
            lastNotes = notes.fingerprint();
            movedAt = clock.ticks();
        }
        long idle = TimeUnit.MILLISECONDS.toSeconds(clock.ticks() - movedAt);
        progress = new Progress(step, halves.from(), halves.into(), List.copyOf(waitsFor), notes.scanned(), idle);
    }

    // Each of the following methods takes one step if it can, and returns what it waits for.

    private List<String> fence(Halves halves, Notes notes) throws InterruptedException {
        if (recoversTaps.getAsBoolean()) {
            return List.of("this node takes the taps of its former disk again");
        }
        if (engine.range().equals(halves.range())) {
            engine.awaitFence();
            note(notes, Step.FENCED);
        }
        return List.of();
    }

    private List<String> handOver(Halves halves, Notes notes) throws InterruptedException {
        MemberTable members = notes.members();
        if (members.active().stream()
                .allMatch(member -> members.get(member).cell().equals(halves.own()))) {
            // This half has the only copy of the other's likes, and must not drop them.
            return List.of("cell " + halves.other() + " has no member; start new nodes for it, or give up");
        }
        if (!notes.hasReached(engine.self(), Step.READY)) {
            return noteAfter(notes, Step.FENCED, Step.READY);
        }
        List<String> missing = notes.missing(Step.READY);
        if (missing.isEmpty()) {
            links.part(halves.other());
            // An order to give up must find the cut in the member table.
            awaitCut(halves.other());
        }
        return missing;
    }

    private void awaitCut(String other) throws InterruptedException {
        while (!engine.await(() -> engine.members().hasLeft(other), LOOK_MILLIS)) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    private List<String> end(Halves halves, Notes notes) throws InterruptedException {
        if (!notes.hasReached(engine.self(), Step.DROPPED)) {
            return drop(halves, notes);
        }
        if (!notes.hasReached(engine.self(), Step.READY)) {
            return noteAfter(notes, Step.DROPPED, Step.READY);
        }
        List<String> missing = notes.missing(Step.READY);
        if (missing.isEmpty()) {
            cell.divided(halves.range());
        }
        return missing;
    }

    private List<String> drop(Halves halves, Notes notes) throws InterruptedException {
        // A member that does not know of the cut would pass the tombstones on to the other half.
        List<String> missing = notes.missing(Step.FENCED);
        if (!missing.isEmpty()) {
            return missing;
        }
        // One member is enough. The others only check that nothing is left.
        ReplicaId first = notes.members().active().iterator().next();
        if (!first.equals(engine.self()) && !notes.hasReached(first, Step.DROPPED)) {
            return List.of(first + " drops the registers of the other half");
        }
        if (!dropping.round.equals(notes.round())) {
            dropping = new Dropping(notes.round());
        }
        if (!dropping.work(halves.range(), notes)) {
            return List.of("this node drops the registers of the other half, in shard " + dropping.shard);
        }
        for (int shard = 0; shard < engine.views().size(); shard++) {
            if (!engine.store()
                    .shard(shard)
                    .state()
                    .derived()
                    .containsAll(notes.members().retired())) {
                return List.of("this node derives the columns of the other half, in shard " + shard);
            }
        }
        note(notes, Step.DROPPED);
        return List.of();
    }

    private List<String> stop(Halves halves, Notes notes) throws InterruptedException {
        if (!notes.hasReached(engine.self(), Step.STOPPED)) {
            note(notes, Step.STOPPED);
            return List.of();
        }
        List<String> missing = notes.missing(Step.STOPPED);
        if (missing.isEmpty()) {
            CellMap map = halves.stored().map();
            // Of two divisions at the same time, the loser's entry would get the users next.
            for (CellMap.Entry entry : map.entries()) {
                if (entry.from() == halves.stored().held().middle()) {
                    map = map.with(entry.name(), UserRange.POSITIONS, List.of());
                }
            }
            cell.change(map);
        }
        return missing;
    }

    private List<String> noteAfter(Notes notes, Step ofAll, Step next) throws InterruptedException {
        List<String> missing = notes.missing(ofAll);
        if (missing.isEmpty()) {
            note(notes, next);
        }
        return missing;
    }

    private void note(Notes notes, Step step) throws InterruptedException {
        long scanned = dropping.round.equals(notes.round()) ? dropping.scanned : 0;
        write(notes.next(engine.self(), step, scanned, engine.views()));
    }

    private void write(Note note) throws InterruptedException {
        DatedTaps.change(engine, Map.of(Notes.keyOf(engine.self()), CountingRule.put(0, note.body())));
    }

    /** Stops the work. It goes on after the next start. */
    @Override
    public void close() {
        worker.close();
    }

    /** One pass over all registers. It begins again after a restart, or when the members change. */
    private final class Dropping {
        final String round;
        int shard;
        long scanned;
        private Optional<RegisterKey> after = Optional.empty();
        private long toldAt = Long.MIN_VALUE / 2;

        Dropping(String round) {
            this.round = round;
        }

        /** Drops for a while, unless users' taps wait. Returns whether the pass has ended. */
        boolean work(UserRange own, Notes notes) throws InterruptedException {
            int shards = engine.views().size();
            long until = clock.ticks() + dropMillis;
            while (shard < shards && clock.ticks() < until && !engine.isBusy()) {
                List<KeyedRegister> page = engine.reads().registersOf(shard, after, PAGE);
                DatedTaps.drop(engine.pastFence(), foreign(page, own));
                scanned += page.size();
                after = page.size() < PAGE
                        ? Optional.empty()
                        : Optional.of(page.get(PAGE - 1).key());
                shard += after.isEmpty() ? 1 : 0;
            }
            if (shard < shards && clock.ticks() - toldAt >= TELL_MILLIS) {
                toldAt = clock.ticks();
                note(notes, Step.FENCED);
            }
            return shard == shards;
        }

        private List<Dated> foreign(List<KeyedRegister> page, UserRange own) {
            HybridTimestamp now = HybridTimestamp.ofMicros(clock.wallMicros());
            List<Dated> drops = new ArrayList<>();
            for (KeyedRegister one : page) {
                Register register = one.stored().register();
                if (register.present() && !own.has(one.key())) {
                    drops.add(new Dated(
                            one.key(),
                            0,
                            HybridTimestamp.max(now, register.stamp().time().next())));
                }
            }
            return drops;
        }
    }
}
