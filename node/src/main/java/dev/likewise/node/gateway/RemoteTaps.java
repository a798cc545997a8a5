package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.PauseWatch;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Taps;
import dev.likewise.node.http.likes.Forwarding;
import dev.likewise.node.http.likes.TapService;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.security.SafeLog;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.Forward;
import dev.likewise.replication.proto.ForwardAnswer;
import dev.likewise.replication.proto.ForwardedTap;
import dev.likewise.replication.proto.WriteCall;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.wire.CellFrames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes each write to the cell of its register. Safe for all threads; never blocks.
 *
 * <p>A single tap goes to its user's home, as from a sibling. The home keeps its idempotency key and its limits, so
 * these hold across gateways. All other writes go to a node's writers as they are: batches, Redis commands, settings.
 */
final class RemoteTaps implements Taps, Siblings {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteTaps.class);

    /** The most writes of batches, settings and Redis that wait for their cells. Further ones get 503. */
    private static final int WRITES_MAX = CellLink.CALLS_MAX / 2;

    /** How long the answer of a durable tap waits for the other cells' parts. Then it leaves without a count. */
    private static final long PARTS_MILLIS = 1_000;

    /** How long a write of a batch or of Redis waits for room in its cell, as it would on a node. */
    private static final long ROOM_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long ROOM_PAUSE_MILLIS = 100;

    private final Cells cells;
    private final Parts parts;
    private final RemoteReads reads;
    private final NodeView view;
    private final PauseWatch pauses;
    private final AtomicInteger writes = new AtomicInteger();

    /** The end of the last write of each register that is under way. */
    private final Map<RegisterKey, CompletableFuture<Turn>> underWay = new ConcurrentHashMap<>();

    /**
     * What a write must know of the earlier writes of its register, if it has waited for them.
     *
     * <p>A node dates a tap back to its arrival, and the tap loses to a later one of another node. After a failover the
     * earlier writes are such taps, because the lost node has stamped them while this one waited. So the wait of a write
     * begins only with its turn, and its stamp must be above theirs. A tap that says that it is older than they are keeps
     * its time, and loses.
     *
     * @param tappedNanos when the user made the newest of these taps
     * @param ageMicros the age with which that tap was sent
     * @param stamp the newest time that a node has answered with, packed
     */
    private record Turn(long tappedNanos, long ageMicros, long stamp) {
        /** Clients state an age in whole milliseconds. */
        private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1) / 2;

        static Turn of(Call.Builder call) {
            ForwardedTap.Builder tap = tapIn(call);
            long ago = TimeUnit.MICROSECONDS.toNanos(tap.getAgeMicros() + tap.getWaitedMicros());
            return new Turn(System.nanoTime() - ago, tap.getAgeMicros(), 0);
        }

        private static ForwardedTap.Builder tapIn(Call.Builder call) {
            return call.hasTap()
                    ? call.getTapBuilder().getTapBuilder()
                    : call.getWriteBuilder().getTapBuilder();
        }

        boolean follows(Turn earlier) {
            return ageMicros == 0 || tappedNanos - earlier.tappedNanos > -TOLERANCE_NANOS;
        }

        Turn after(Turn earlier) {
            return new Turn(tappedNanos, Math.min(ageMicros, earlier.ageMicros), earlier.stamp);
        }

        /** @param sinceNanos when the turn has come */
        Call.Builder date(Call.Builder call, long sinceNanos) {
            tapIn(call)
                    .setAgeMicros(ageMicros)
                    .setWaitedMicros(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - sinceNanos));
            return call.setAfter(stamp);
        }

        /** @param reply {@code null} if the write has failed */
        Turn answered(CallReply reply) {
            long time = reply == null
                    ? 0
                    : reply.hasAnswer()
                            ? reply.getAnswer().getTap().getOutcome().getVersionTime()
                            : CellFrames.register(reply.getRegisters(0))
                                    .stamp()
                                    .time()
                                    .packed();
            return new Turn(tappedNanos, ageMicros, Math.max(stamp, time));
        }
    }

    RemoteTaps(Cells cells, Parts parts, RemoteReads reads, NodeView view, PauseWatch pauses) {
        this.cells = cells;
        this.parts = parts;
        this.reads = reads;
        this.view = view;
        this.pauses = pauses;
    }

    /**
     * Sends a write when the one before it on the same register has ended. Otherwise a write that is sent again could
     * overtake the next one.
     *
     * @param roomNanos how long the write is sent again while its cell is overloaded
     */
    private CompletableFuture<CallReply> write(RegisterKey key, Supplier<Call.Builder> call, long roomNanos) {
        long until = System.nanoTime() + roomNanos;
        Turn own = Turn.of(call.get());
        CompletableFuture<Turn> ended = new CompletableFuture<>();
        CompletableFuture<Turn> before = underWay.put(key, ended);
        if (before == null) {
            return send(key, call, until, own, ended);
        }
        // Not on the same thread: a long queue of failures must not end by recursion.
        return before.thenComposeAsync(earlier -> {
            if (!own.follows(earlier)) {
                return send(key, call, until, earlier, ended);
            }
            Turn turn = own.after(earlier);
            long since = System.nanoTime();
            return send(key, () -> turn.date(call.get(), since), until, turn, ended);
        });
    }

    /** @param ended gets the turn for the next write, when this one has ended */
    private CompletableFuture<CallReply> send(
            RegisterKey key, Supplier<Call.Builder> call, long untilNanos, Turn turn, CompletableFuture<Turn> ended) {
        boolean ofUser = UserRange.placed(key.subject()) == UserRange.Placed.BY_SUBJECT;
        String user = ofUser ? key.subject().id() : key.member();
        Supplier<CompletableFuture<CallReply>> writing = () -> cells.byMap(map -> {
            Cell cell = map.cellOf(UserRange.positionOf(key));
            return cells.ask(cell, user, call).thenApply(replied -> {
                parts.keep(cell.range(), replied);
                reads.written(key);
                return replied.reply();
            });
        });
        return withRoom(writing, untilNanos).whenComplete((reply, failure) -> {
            underWay.remove(key, ended);
            ended.complete(turn.answered(reply));
        });
    }

    private static CompletableFuture<CallReply> withRoom(
            Supplier<CompletableFuture<CallReply>> writing, long untilNanos) {
        return writing.get().exceptionallyCompose(failure -> {
            if (!Cells.is(failure, ProblemType.OVERLOADED) || System.nanoTime() - untilNanos >= 0) {
                return CompletableFuture.failedFuture(failure);
            }
            Executor later = CompletableFuture.delayedExecutor(ROOM_PAUSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);
            return CompletableFuture.runAsync(() -> {}, later).thenCompose(paused -> withRoom(writing, untilNanos));
        });
    }

    @Override
    public void forward(Region.Errand errand) {
        Supplier<Call.Builder> call = () -> {
            Forward.Builder tap = Forward.newBuilder().setUser(errand.user());
            errand.describe(tap);
            return Call.newBuilder().setTap(tap);
        };
        RegisterKey key = RegisterKey.like(call.get().getTap().getTap().getPost(), errand.user());
        List<Subject> shown = List.of(
                key.subject(), new Subject(Relation.HIDES_COUNT, key.subject().id()));
        // The other cells' parts travel while the tap waits for its disk.
        CompletableFuture<?> others = parts.read(cells.map(), shown, rangeOf(key));
        write(key, call, 0).whenComplete((reply, failure) -> {
            if (failure != null) {
                errand.answered(ForwardAnswer.newBuilder()
                        .setProblem(problem(failure).toForward())
                        .build());
            } else if (others.isDone()) {
                errand.answered(reply.getAnswer());
            } else {
                others.handle((known, failed) -> reply.getAnswer())
                        .completeOnTimeout(withoutCount(reply.getAnswer()), PARTS_MILLIS, TimeUnit.MILLISECONDS)
                        .thenAccept(errand::answered);
            }
        });
    }

    private UserRange rangeOf(RegisterKey key) {
        return cells.map().isComplete()
                ? cells.map().cellOf(UserRange.positionOf(key)).range()
                : UserRange.NONE;
    }

    private static ForwardAnswer withoutCount(ForwardAnswer answer) {
        return answer.toBuilder()
                .setTap(answer.getTap().toBuilder().setHidden(true))
                .build();
    }

    private static ProblemException problem(Throwable failure) {
        if (Cells.cause(failure) instanceof ProblemException problem) {
            return problem;
        }
        SafeLog.error(LOG, "A write failed", Cells.cause(failure));
        return TapService.unknown("a bug; the gateway's log has more");
    }

    @Override
    public Accepted submit(PendingTap tap) {
        if (!tap.isData()) {
            throw new IllegalStateException("invariant broken: only a node can run the change of a register");
        }
        if (refusal().isPresent()) {
            return Accepted.NOT_WRITABLE;
        }
        if (writes.incrementAndGet() > WRITES_MAX) {
            writes.decrementAndGet();
            return Accepted.OVERLOADED;
        }
        CompletableFuture<CallReply> written = knowsAge(tap.request().age())
                ? write(tap.key(), () -> call(tap), ROOM_NANOS)
                : CompletableFuture.failedFuture(
                        TapService.unknown("the gateway stood still, so the age of the tap is not known"));
        written.whenComplete((reply, failure) -> {
            writes.decrementAndGet();
            tap.executor().execute(() -> {
                if (failure == null) {
                    tap.complete(result(reply), reply.getInRegion() ? Durability.REGION : Durability.NODE);
                } else {
                    tap.fail(problem(failure).getMessage());
                }
            });
        });
        return Accepted.TAKEN;
    }

    private static Call.Builder call(PendingTap tap) {
        TapRequest request =
                tap.dated().map(dated -> tap.request().reacting(dated.kind())).orElse(tap.request());
        WriteCall.Builder write = WriteCall.newBuilder()
                .setKey(CellFrames.bytes(tap.key()))
                .setTap(Forwarding.toForward(request, "key"))
                .setBarrier(!tap.writes());
        tap.dated().ifPresent(dated -> write.setDate(dated.date().packed()));
        return Call.newBuilder().setWrite(write);
    }

    /** The result has no columns: no answer to such a write shows them. */
    private static TapResult result(CallReply reply) {
        return new TapResult(
                TapResult.Kind.valueOf(reply.getWritten()),
                CellFrames.register(reply.getRegisters(0)),
                CellFrames.register(reply.getRegisters(1)),
                PnVector.EMPTY);
    }

    @Override
    public boolean isBusy() {
        return writes.get() > WRITES_MAX / 2;
    }

    @Override
    public boolean knowsAge(TapRequest.Age age) {
        pauses.look();
        return pauses.knowsAge(age);
    }

    @Override
    public Optional<String> refusal() {
        return view.isJoining() ? Optional.of("the gateway has no map of the cells yet") : Optional.empty();
    }

    @Override
    public boolean areCells() {
        return true;
    }

    @Override
    public boolean areLinked() {
        return true;
    }

    @Override
    public boolean isHomeOf(String user) {
        return false;
    }

    /** No sibling forwards to a gateway. */
    @Override
    public void serveWith(Consumer<Region.Visit> home) {}
}
