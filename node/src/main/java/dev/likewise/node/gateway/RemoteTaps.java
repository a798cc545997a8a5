package dev.likewise.node.gateway;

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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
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

        boolean follows(Turn earlier) {
            return ageMicros == 0 || tappedNanos - earlier.tappedNanos > -TOLERANCE_NANOS;
        }

        Turn after(Turn earlier) {
            return new Turn(tappedNanos, Math.min(ageMicros, earlier.ageMicros), earlier.stamp);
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

    /** One write, from its arrival to its end. One of its attempts runs at a time. */
    private final class Write {
        private final RegisterKey key;
        private final ForwardedTap.Builder tap;
        private final Function<ForwardedTap.Builder, Call.Builder> call;
        private final long roomUntilNanos;
        private final CompletableFuture<Turn> ended = new CompletableFuture<>();
        private long waitsSinceNanos;
        private long afterStamp;
        private boolean mayBeWritten;

        /**
         * @param call puts the tap into a call
         * @param roomNanos how long the write is sent again while its cell is overloaded
         */
        Write(
                RegisterKey key,
                ForwardedTap.Builder tap,
                Function<ForwardedTap.Builder, Call.Builder> call,
                long roomNanos) {
            long now = System.nanoTime();
            this.key = key;
            this.tap = tap;
            this.call = call;
            this.roomUntilNanos = now + roomNanos;
            this.waitsSinceNanos = now - TimeUnit.MICROSECONDS.toNanos(tap.getWaitedMicros());
        }

        /**
         * Sends the write when the one before it on the same register has ended. Otherwise a write that is sent again
         * could overtake the next one.
         */
        CompletableFuture<CallReply> begin() {
            Turn own = new Turn(
                    waitsSinceNanos - TimeUnit.MICROSECONDS.toNanos(tap.getAgeMicros()), tap.getAgeMicros(), 0);
            CompletableFuture<Turn> before = underWay.put(key, ended);
            if (before == null) {
                return finish(own);
            }
            // Not on the same thread: a long queue of failures must not end by recursion.
            return before.thenComposeAsync(earlier -> {
                if (!own.follows(earlier)) {
                    return finish(earlier);
                }
                Turn turn = own.after(earlier);
                tap.setAgeMicros(turn.ageMicros());
                waitsSinceNanos = System.nanoTime();
                afterStamp = turn.stamp();
                return finish(turn);
            });
        }

        /** @param turn goes to the next write, when this one has ended */
        private CompletableFuture<CallReply> finish(Turn turn) {
            return send().whenComplete((reply, failure) -> {
                underWay.remove(key, ended);
                ended.complete(turn.answered(reply));
            });
        }

        private CompletableFuture<CallReply> send() {
            boolean ofUser = UserRange.placed(key.subject()) == UserRange.Placed.BY_SUBJECT;
            String user = ofUser ? key.subject().id() : key.member();
            return cells.write(UserRange.positionOf(key), user, this::attempt, () -> mayBeWritten = true)
                    .thenApply(replied -> {
                        parts.keep(replied);
                        reads.written(key);
                        return replied.reply();
                    })
                    .exceptionallyCompose(this::refused);
        }

        private Call.Builder attempt() {
            tap.setWaitedMicros(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - waitsSinceNanos));
            return call.apply(tap).setAfter(afterStamp);
        }

        private CompletableFuture<CallReply> refused(Throwable failure) {
            if (Answers.is(failure, ProblemType.OVERLOADED) && System.nanoTime() - roomUntilNanos < 0) {
                return Answers.pause(ROOM_PAUSE_MILLIS).thenCompose(paused -> send());
            }
            // A refusal promises that nothing has happened, but it is only the word of the last node.
            return CompletableFuture.failedFuture(
                    mayBeWritten && !Answers.is(failure, ProblemType.OUTCOME_UNKNOWN)
                            ? TapService.unknown("a node did not answer, and then: "
                                    + problem(failure).getMessage())
                            : failure);
        }
    }

    @Override
    public void forward(Region.Errand errand) {
        Forward.Builder forward = Forward.newBuilder().setUser(errand.user());
        errand.describe(forward);
        RegisterKey key = RegisterKey.like(forward.getTap().getPost(), errand.user());
        List<Subject> shown = List.of(
                key.subject(), new Subject(Relation.HIDES_COUNT, key.subject().id()));
        // The other cells' parts travel while the tap waits for its disk.
        CompletableFuture<?> others = parts.read(cells.map(), shown, rangeOf(key));
        Write write = new Write(
                key, forward.getTap().toBuilder(), tap -> Call.newBuilder().setTap(forward.setTap(tap)), 0);
        write.begin().whenComplete((reply, failure) -> {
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
        if (Answers.cause(failure) instanceof ProblemException problem) {
            return problem;
        }
        SafeLog.error(LOG, "A write failed", Answers.cause(failure));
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
                ? writeOf(tap).begin()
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

    private Write writeOf(PendingTap tap) {
        TapRequest request =
                tap.dated().map(dated -> tap.request().reacting(dated.kind())).orElse(tap.request());
        WriteCall.Builder write =
                WriteCall.newBuilder().setKey(CellFrames.bytes(tap.key())).setBarrier(!tap.writes());
        tap.dated().ifPresent(dated -> write.setDate(dated.date().packed()));
        return new Write(
                tap.key(),
                Forwarding.toForward(request, "key"),
                dated -> Call.newBuilder().setWrite(write.setTap(dated)),
                ROOM_NANOS);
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
