package dev.likewise.node.gateway;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.PauseWatch;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.WriteErrors;
import dev.likewise.node.api.Writes;
import dev.likewise.node.cells.link.ForwardedTaps;
import dev.likewise.node.http.server.Problems;
import dev.likewise.node.telemetry.RequestContext;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.ForwardResponseFrame;
import dev.likewise.replication.proto.ForwardedTap;
import dev.likewise.replication.proto.WriteCall;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.wire.CellFrames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Writes} on a gateway, by sending each write to the cell that owns its register. Thread-safe, and
 * never blocks.
 *
 * <p>A single tap goes to its user's home node, as if a sibling had forwarded it. The home node enforces the
 * idempotency key and the user's limits, which therefore hold across gateways. All other writes, such as batches, Redis
 * commands and settings, go directly to a node's writers.
 */
public final class RemoteWrites implements Writes {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteWrites.class);

    /** The maximum number of writes in flight, excluding single taps. Further writes get a 503. */
    private static final int WRITES_MAX = CellLink.CALLS_MAX / 2;

    /** How long the response to a durable tap waits for the other cells' parts, before it is sent without a count. */
    private static final long PARTS_TIMEOUT_MILLIS = 1_000;

    /** How long a batch or Redis write is retried while its cell is overloaded, which matches the wait on a node. */
    private static final long OVERLOAD_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long OVERLOAD_RETRY_MILLIS = 100;

    private final Cells cells;
    private final PartialCounts parts;
    private final RemoteReads reads;
    private final ServerView view;
    private final PauseWatch pauses;
    private final AtomicInteger inFlight = new AtomicInteger();

    /** For each register with writes in flight, the completion of the last one. */
    private final Map<RegisterKey, CompletableFuture<Turn>> lastWrites = new ConcurrentHashMap<>();

    /**
     * The state that is passed along a queue of writes to the same register, to preserve their order.
     *
     * <p>A node backdates a tap to its arrival, so the tap loses to one that another node has timestamped later. After
     * a failover, that would apply to the earlier writes in the queue, which the lost node timestamped while this write
     * was waiting. A write's wait is therefore measured only from the start of its turn, and its timestamp must exceed
     * those of its predecessors. A tap that declares itself older than them keeps its time, and loses.
     *
     * @param tappedNanos when the user made the most recent of these taps
     * @param ageMicros the age with which that tap was sent
     * @param stamp the latest timestamp that a node has returned, in packed form
     */
    private record Turn(long tappedNanos, long ageMicros, long stamp) {
        /** Clients report ages in whole milliseconds. */
        private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1) / 2;

        boolean follows(Turn earlier) {
            return ageMicros == 0 || tappedNanos - earlier.tappedNanos > -TOLERANCE_NANOS;
        }

        Turn after(Turn earlier) {
            return new Turn(tappedNanos, Math.min(ageMicros, earlier.ageMicros), earlier.stamp);
        }

        /**
         * @param reply {@code null} if the write failed
         */
        Turn withReply(CallReply reply) {
            long time = reply == null
                    ? 0
                    : reply.hasResponse()
                            ? reply.getResponse().getTap().getOutcome().getVersionTime()
                            : CellFrames.register(reply.getRegisters(0))
                                    .stamp()
                                    .time()
                                    .packed();
            return new Turn(tappedNanos, ageMicros, Math.max(stamp, time));
        }
    }

    RemoteWrites(Cells cells, PartialCounts parts, RemoteReads reads, ServerView view, PauseWatch pauses) {
        this.cells = cells;
        this.parts = parts;
        this.reads = reads;
        this.view = view;
        this.pauses = pauses;
    }

    /** One write, from its arrival to its completion. Its attempts run one at a time. */
    private final class Write {
        private final RegisterKey key;
        private final boolean dependsOnKey;
        private final ForwardedTap.Builder tap;
        private final Function<ForwardedTap.Builder, Call.Builder> call;
        private final long retryUntilNanos;
        private final CompletableFuture<Turn> completed = new CompletableFuture<>();
        private long waitingSinceNanos;
        private long afterStamp;
        private boolean mayBeWritten;

        /**
         * @param call wraps the write in a call
         * @param retryNanos how long to retry while the cell is overloaded
         */
        Write(
                RegisterKey key,
                boolean dependsOnKey,
                ForwardedTap.Builder tap,
                Function<ForwardedTap.Builder, Call.Builder> call,
                long retryNanos) {
            long now = System.nanoTime();
            this.key = key;
            this.dependsOnKey = dependsOnKey;
            this.tap = tap;
            this.call = call;
            this.retryUntilNanos = now + retryNanos;
            this.waitingSinceNanos = now - TimeUnit.MICROSECONDS.toNanos(tap.getWaitedMicros());
        }

        /**
         * Sends the write once the previous write to the same register has completed, because a retry could otherwise
         * overtake its successor.
         */
        CompletableFuture<Cells.Reply> start() {
            Turn own = new Turn(
                    waitingSinceNanos - TimeUnit.MICROSECONDS.toNanos(tap.getAgeMicros()), tap.getAgeMicros(), 0);
            CompletableFuture<Turn> before = lastWrites.put(key, completed);
            if (before == null) {
                return sendAndComplete(own);
            }
            // Continue asynchronously, so that a long queue of failures cannot overflow the stack.
            return before.thenComposeAsync(earlier -> {
                if (!own.follows(earlier)) {
                    return sendAndComplete(earlier);
                }
                Turn turn = own.after(earlier);
                tap.setAgeMicros(turn.ageMicros());
                waitingSinceNanos = System.nanoTime();
                afterStamp = turn.stamp();
                return sendAndComplete(turn);
            });
        }

        /**
         * @param turn is passed to the next write when this one completes
         */
        private CompletableFuture<Cells.Reply> sendAndComplete(Turn turn) {
            return send().whenComplete((replied, failure) -> {
                lastWrites.remove(key, completed);
                completed.complete(turn.withReply(failure == null ? replied.reply() : null));
            });
        }

        private CompletableFuture<Cells.Reply> send() {
            String user = key.subject().relation().isOfUser() ? key.subject().id() : key.element();
            return cells.write(UserRange.positionOf(key), user, dependsOnKey, this::attempt, () -> mayBeWritten = true)
                    .thenApply(replied -> {
                        cacheWrittenPart(replied);
                        return replied;
                    })
                    .exceptionallyCompose(this::handleFailure);
        }

        private void cacheWrittenPart(Cells.Reply replied) {
            if (replied.reply().hasParts()) {
                parts.put(
                        replied.cell().range(),
                        key.subject(),
                        replied.parts(List.of(key.subject())).get(0));
            }
        }

        private Call.Builder attempt() {
            tap.setWaitedMicros(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - waitingSinceNanos));
            return call.apply(tap).setAfter(afterStamp);
        }

        private CompletableFuture<Cells.Reply> handleFailure(Throwable failure) {
            if (CellResponses.is(failure, ErrorCode.OVERLOADED) && System.nanoTime() - retryUntilNanos < 0) {
                return CellResponses.delay(OVERLOAD_RETRY_MILLIS).thenCompose(paused -> send());
            }
            // A rejection promises that the write had no effect, but an earlier node may have applied it.
            return CompletableFuture.failedFuture(
                    mayBeWritten && !CellResponses.is(failure, ErrorCode.OUTCOME_UNKNOWN)
                            ? WriteErrors.outcomeUnknown("a node did not respond, and the retry failed: "
                                    + problem(failure).getMessage())
                            : failure);
        }
    }

    /**
     * The result of {@link #sendTap}.
     *
     * @param node the node that has executed the tap; empty if the response is a rejection
     * @param partsAreLate whether another cell has not sent its part of the count in time
     */
    public record TapReply(ForwardResponseFrame response, Optional<ReplicaId> node, boolean partsAreLate) {}

    /**
     * Sends a tap to its user's home node, and meanwhile fetches the other cells' parts of its count.
     *
     * @param keyName the name of the idempotency key, for error messages
     * @return never fails; a rejection is part of the response
     * @throws ServiceException if this process was paused, so that the age of the tap is unknown
     */
    public CompletableFuture<TapReply> sendTap(TapRequest request, String keyName, RequestContext context) {
        if (!isAgeKnown(request.age())) {
            throw ageUnknown();
        }
        RegisterKey key = request.key();
        CompletableFuture<?> others = reads.prefetchForTap(key.subject(), rangeOf(key));
        return CellResponses.traced(
                        context,
                        span -> new Write(
                                        key,
                                        request.dependsOnKey(),
                                        ForwardedTaps.encode(request, keyName, span),
                                        tap -> Call.newBuilder()
                                                .setTap(ForwardFrame.newBuilder()
                                                        .setUser(request.user())
                                                        .setTap(tap)),
                                        0)
                                .start())
                .thenCompose(replied -> others.handle((known, failed) -> false)
                        .completeOnTimeout(true, PARTS_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .thenApply(
                                late -> new TapReply(replied.reply().getResponse(), Optional.of(replied.node()), late)))
                .exceptionally(failure -> new TapReply(
                        ForwardResponseFrame.newBuilder()
                                .setProblem(Problems.encode(problem(failure)))
                                .build(),
                        Optional.empty(),
                        false));
    }

    private static ServiceException ageUnknown() {
        return WriteErrors.outcomeUnknown("the gateway was paused, so the age of this write is unknown");
    }

    private UserRange rangeOf(RegisterKey key) {
        return cells.map().isComplete()
                ? cells.map().cellOf(UserRange.positionOf(key)).range()
                : UserRange.NONE;
    }

    private static ServiceException problem(Throwable failure) {
        if (CellResponses.cause(failure) instanceof ServiceException problem) {
            return problem;
        }
        LOG.error("A write failed", CellResponses.cause(failure));
        return WriteErrors.outcomeUnknown("internal error; see the gateway's log");
    }

    @Override
    public SubmitResult submit(PendingWrite pending) {
        if (!pending.isPortable()) {
            throw new IllegalStateException("invariant broken: only a node can run the change of a register");
        }
        if (rejection().isPresent()) {
            return SubmitResult.NOT_WRITABLE;
        }
        if (inFlight.incrementAndGet() > WRITES_MAX) {
            inFlight.decrementAndGet();
            return SubmitResult.OVERLOADED;
        }
        CompletableFuture<Cells.Reply> written = isAgeKnown(pending.request().age())
                ? CellResponses.traced(
                        pending.context(), span -> writeOf(pending, span).start())
                : CompletableFuture.failedFuture(ageUnknown());
        written.thenApply(Cells.Reply::reply).whenComplete((reply, failure) -> {
            inFlight.decrementAndGet();
            pending.executor().execute(() -> {
                if (failure == null) {
                    pending.complete(result(reply), Durability.of(reply.getDurability()));
                } else if (CellResponses.is(failure, ErrorCode.MISDIRECTED)) {
                    pending.fail(WriteErrors.notWritable("the cell map has just changed"));
                } else {
                    pending.fail(problem(failure));
                }
            });
        });
        return SubmitResult.ACCEPTED;
    }

    private Write writeOf(PendingWrite pending, RequestContext span) {
        TapRequest request = pending.backdated()
                .map(backdated -> pending.request().withReaction(backdated.kind()))
                .orElse(pending.request());
        WriteCall.Builder write = WriteCall.newBuilder()
                .setKey(CellFrames.bytes(pending.key()))
                .setBarrier(!pending.writes())
                .setAwaitsAllWrites(pending.awaitsAllWrites())
                .setRecorded(pending.hasIdempotencyRecord());
        pending.backdated()
                .ifPresent(backdated -> write.setDate(backdated.date().packed()));
        return new Write(
                pending.key(),
                request.dependsOnKey(),
                ForwardedTaps.encode(request, "key", span),
                encoded -> Call.newBuilder().setWrite(write.setTap(encoded)),
                OVERLOAD_TIMEOUT_NANOS);
    }

    /** The result has no counter entries, because no response to such a write includes them. */
    private static WriteResult result(CallReply reply) {
        return new WriteResult(
                WriteResult.Kind.valueOf(reply.getResultKind()),
                CellFrames.register(reply.getRegisters(0)),
                CellFrames.register(reply.getRegisters(1)),
                PnVector.EMPTY);
    }

    @Override
    public boolean isBusy() {
        return inFlight.get() > WRITES_MAX / 2;
    }

    @Override
    public boolean isAgeKnown(TapRequest.Age age) {
        pauses.sample();
        return pauses.isAgeKnown(age);
    }

    /** Returns empty while any node accepts writes, because the users of that node's cell are still served. */
    @Override
    public Optional<String> rejection() {
        return view.isJoining() ? Optional.of("the gateway has no cell map yet") : cells.writeRejection(cell -> true);
    }
}
