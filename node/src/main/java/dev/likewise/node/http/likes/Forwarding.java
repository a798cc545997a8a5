package dev.likewise.node.http.likes;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.Forward;
import dev.likewise.replication.proto.ForwardAnswer;
import dev.likewise.replication.proto.ForwardedTap;
import dev.likewise.replication.proto.TapAnswer;
import dev.likewise.replication.proto.WriteCall;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.wire.CellFrames;
import dev.likewise.replication.wire.ReceiptEntries;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Requests on their way to their user's home, and the answers on their way back. The errands are the entry node's side;
 * {@link #serve} is the home's side. {@link Region} chooses the home, and the next one if the home is silent.
 *
 * <p>A tap travels as data, because sockets and requests share it. A read travels as its HTTP request, so that each
 * route is written only once. A gateway is an entry node too; the methods for a {@link Relay} serve it.
 * Safe for all threads; never blocks.
 */
public final class Forwarding {
    /** A read with a larger body stays here. Else one client could fill the link with a body that inflates. */
    private static final int BODY_BYTES_MAX = 64 << 10;

    /** The entry node serves a read with a larger response itself, so that one client cannot congest the link. */
    private static final int RESPONSE_BYTES_MAX = 256 << 10;

    private final TapService taps;
    private final RateLimits rates;
    private final HttpServer server;

    /** @param server the public port, whose routes and event loops serve the siblings too */
    public Forwarding(TapService taps, RateLimits rates, HttpServer server) {
        this.taps = taps;
        this.rates = rates;
        this.server = server;
    }

    /**
     * Makes a route that only reads run at the home of its user. Anonymous requests stay where they are. So do
     * all reads at a gateway, because no home has the whole count.
     */
    static Route atHome(Siblings siblings, Route read) {
        if (siblings.areCells()) {
            return read;
        }
        return (request, responder) -> {
            String user = request.caller().user();
            if (user == null
                    || request.isForwarded()
                    || request.body().length > BODY_BYTES_MAX
                    || siblings.isHomeOf(user)) {
                read.handle(request, responder);
            } else {
                siblings.forward(new ReadErrand(read, request, responder));
            }
        };
    }

    /** The client to which the receiver of a forwarded request charges its work. */
    public static Client clientOf(Forward request) {
        return Request.clientOf(request.getRead()).map(Client::of).orElse(Client.TRUSTED);
    }

    /** Leaves the links' thread, which all users share. */
    private static void resume(Awaiting asker, Runnable work) {
        asker.executor().execute(() -> asker.guard(work));
    }

    private record ReadErrand(Route read, Request request, Responder responder) implements Region.Errand {
        @Override
        public String user() {
            return request.caller().user();
        }

        @Override
        public void describe(Forward.Builder forward) {
            forward.setRead(request.toForward());
        }

        @Override
        public void answered(ForwardAnswer answer) {
            resume(
                    responder,
                    () -> responder.respond(
                            answer.hasProblem()
                                    ? ProblemException.of(answer.getProblem()).response()
                                    : Response.of(answer.getRead())));
        }

        @Override
        public void takeHere(Fence fence) {
            resume(responder, () -> read.handle(request, responder));
        }
    }

    record TapErrand(TapService taps, TapRequest tap, TapService.Reply reply) implements Region.Errand {
        @Override
        public String user() {
            return tap.user();
        }

        @Override
        public void describe(Forward.Builder forward) {
            forward.setTap(toForward(tap, reply.keyName()));
        }

        @Override
        public void answered(ForwardAnswer answer) {
            resume(reply, () -> {
                if (answer.hasProblem()) {
                    throw ProblemException.of(answer.getProblem());
                }
                TapAnswer got = answer.getTap();
                taps.passOn(
                        tap,
                        new TapService.Answer(
                                tap.key(),
                                ReceiptEntries.outcome(got.getOutcome()),
                                got.getInRegion() ? Durability.REGION : Durability.NODE,
                                got.getHidden(),
                                got.getReplayed(),
                                got.hasCurrent() ? Optional.of(got.getCurrent()) : Optional.empty(),
                                got.getReactionCountsCount() == 0
                                        ? Optional.empty()
                                        : Optional.of(new Reactions.Tally(
                                                got.getReactionCountsList(), got.getOwnReactionsList()))),
                        reply);
            });
        }

        @Override
        public void takeHere(Fence fence) {
            LastTry last = new LastTry(reply, fence);
            resume(last, () -> taps.takeHere(tap.within(fence), last));
        }
    }

    /** The reply to a tap that has come back to its entry node. */
    private record LastTry(TapService.Reply reply, Fence fence) implements TapService.Reply {
        @Override
        public Client chargedTo() {
            return reply.chargedTo();
        }

        @Override
        public Executor executor() {
            return reply.executor();
        }

        @Override
        public String keyName() {
            return reply.keyName();
        }

        @Override
        public void taken(TapService.Answer answer) {
            reply.taken(answer);
        }

        @Override
        public void refuse(ProblemException problem) {
            reply.refuse(refusalOfTap(problem, fence));
        }
    }

    /** These refusals promise that nothing has happened. After a failover, the silent home may have taken the tap. */
    private static ProblemException refusalOfTap(ProblemException problem, Fence fence) {
        return fence.isFailover() && (problem.retrySeconds() > 0 || problem.type() == ProblemType.NOT_LIKED)
                ? TapService.unknown("the user's home did not answer, and the next node says: " + problem.getMessage())
                : problem;
    }

    /** Takes a request that a sibling has forwarded. The home sees all requests of a user, so it applies the limit. */
    public void serve(Region.Visit visit) {
        Forward request = visit.request();
        VisitReply reply = new VisitReply(visit, server.nextLoop());
        reply.guard(() -> {
            String user = Query.checkedInternalId("user", request.getUser());
            taps.requireOwn(user);
            rates.countUser(user);
            if (request.hasTap()) {
                taps.takeHere(tap(user, request.getTap(), visit.transitMicros(), visit.fence()), reply);
            } else if (request.hasRead()) {
                resume(reply, () -> server.runForwarded(user, request.getRead(), reply));
            } else {
                // A kind of request from a newer version.
                reply.decline();
            }
        });
    }

    /** @param keyName the name of the idempotency key for problems; not empty */
    public static ForwardedTap.Builder toForward(TapRequest tap, String keyName) {
        ForwardedTap.Builder sent = ForwardedTap.newBuilder()
                .setPost(tap.post())
                .setLike(tap.like())
                .setStrict(tap.strict())
                .setAgeMicros(tap.age().micros())
                .setWaitedMicros(TimeUnit.NANOSECONDS.toMicros(
                        System.nanoTime() - tap.age().readAt()));
        if (tap.lastTap() != null) {
            sent.setSessionTime(tap.lastTap().time().packed())
                    .setSessionLiked(tap.lastTap().liked())
                    .setSessionReaction(tap.lastTap().reaction());
        }
        if (tap.reaction() != TapRequest.NO_REACTION) {
            sent.setReaction(tap.reaction());
        }
        tap.receiptKey()
                .ifPresent(
                        key -> sent.setKeyHigh(key.high()).setKeyLow(key.low()).setKeyName(keyName));
        return sent;
    }

    private static TapRequest tap(String user, ForwardedTap got, long transitMicros, Fence fence) {
        return tap(RegisterKey.like(Query.checkedInternalId("post", got.getPost()), user), got, transitMicros, fence);
    }

    private static TapRequest tap(RegisterKey written, ForwardedTap got, long transitMicros, Fence fence) {
        Session.Tap last = got.getSessionTime() == 0
                ? null
                : new Session.Tap(
                        SubjectHash.of(written.subject().id()),
                        new HybridTimestamp(got.getSessionTime()),
                        got.getSessionLiked(),
                        got.getSessionReaction());
        long now = System.nanoTime();
        long readAt = now - TimeUnit.MICROSECONDS.toNanos(got.getWaitedMicros() + transitMicros);
        Optional<ReceiptKey> key = got.getKeyName().isEmpty()
                ? Optional.empty()
                : Optional.of(new ReceiptKey(got.getKeyHigh(), got.getKeyLow()));
        return new TapRequest(
                written,
                got.getLike(),
                got.getStrict(),
                last,
                new TapRequest.Age(got.getAgeMicros(), now, readAt),
                key,
                fence,
                got.hasReaction() ? got.getReaction() : TapRequest.NO_REACTION);
    }

    private static TapAnswer.Builder toForward(TapService.Answer answer) {
        TapAnswer.Builder tap = TapAnswer.newBuilder()
                .setOutcome(ReceiptEntries.entry(answer.outcome()))
                .setInRegion(answer.durability() == Durability.REGION)
                .setHidden(answer.hidden())
                .setReplayed(answer.replayed());
        answer.current().ifPresent(tap::setCurrent);
        answer.reactions()
                .ifPresent(tally -> tap.addAllReactionCounts(tally.counts()).addAllOwnReactions(tally.mine()));
        return tap;
    }

    /** A gateway that waits for the answer to one call. It gets a refusal as it is, and decides what to do. */
    public interface Relay extends Awaiting {
        void reply(CallReply.Builder reply);
    }

    /** Takes a gateway's tap, as if a client had sent it to this node. The gateway has admitted it. */
    public void serveTap(Forward call, Fence fence, Relay gateway) {
        String user = Query.checkedInternalId("user", call.getUser());
        rates.countUser(user);
        taps.takeAtHome(tap(user, call.getTap(), 0, fence), new RelayReply(call, gateway));
    }

    /** Runs a route of the public port for a gateway. */
    public void serveRequest(Forward call, Relay gateway) {
        String user = call.getUser().isEmpty() ? null : Query.checkedInternalId("user", call.getUser());
        server.runForwarded(user, call.getRead(), new RelayReply(call, gateway));
    }

    /** Gives a gateway's write to this node's writers. The reply has the writer's result. */
    public void serveWrite(WriteCall call, Fence fence, Relay gateway) {
        RegisterKey key = CellFrames.key(call.getKey());
        TapRequest tap = tap(key, call.getTap(), 0, fence);
        taps.submit(
                call.hasDate()
                        ? new RelayWrite(
                                new Input.Dated(
                                        key,
                                        tap.like() ? 1 : 0,
                                        new HybridTimestamp(call.getDate()),
                                        Math.max(0, tap.reaction()),
                                        Body.NONE),
                                gateway)
                        : new RelayWrite(tap, !call.getBarrier(), gateway));
    }

    private final class RelayWrite extends PendingTap {
        private final boolean writes;
        private final Relay gateway;

        RelayWrite(TapRequest tap, boolean writes, Relay gateway) {
            super(tap);
            this.writes = writes;
            this.gateway = gateway;
        }

        RelayWrite(Input.Dated tap, Relay gateway) {
            super(tap);
            this.writes = true;
            this.gateway = gateway;
        }

        @Override
        public Executor executor() {
            return gateway.executor();
        }

        @Override
        public boolean writes() {
            return writes;
        }

        @Override
        public Optional<Receipt> receipt(TapResult result) {
            return writes ? taps.receiptFor(request(), result) : Optional.empty();
        }

        @Override
        public void complete(TapResult result, Durability durability) {
            gateway.reply(CallReply.newBuilder()
                    .setWritten(result.kind().name())
                    .addRegisters(CellFrames.bytes(result.register()))
                    .addRegisters(CellFrames.bytes(result.before()))
                    .setInRegion(durability == Durability.REGION));
        }

        @Override
        public void fail(String reason) {
            gateway.refuse(TapService.unknown(reason));
        }
    }

    private record RelayReply(Forward call, Relay gateway) implements TapService.Reply, Responder {
        @Override
        public Client chargedTo() {
            return gateway.chargedTo();
        }

        @Override
        public Executor executor() {
            return gateway.executor();
        }

        @Override
        public String keyName() {
            return call.getTap().getKeyName();
        }

        @Override
        public void taken(TapService.Answer answer) {
            gateway.reply(
                    CallReply.newBuilder().setAnswer(ForwardAnswer.newBuilder().setTap(toForward(answer))));
        }

        @Override
        public void respond(Response response) {
            gateway.reply(
                    CallReply.newBuilder().setAnswer(ForwardAnswer.newBuilder().setRead(response.toForward())));
        }

        @Override
        public void refuse(ProblemException problem) {
            gateway.refuse(problem);
        }
    }

    /** Sends the home's answer back to the entry node. */
    private record VisitReply(Region.Visit visit, Executor executor) implements TapService.Reply, Responder {
        @Override
        public Client chargedTo() {
            return clientOf(visit.request());
        }

        @Override
        public String keyName() {
            return visit.request().getTap().getKeyName();
        }

        @Override
        public void taken(TapService.Answer answer) {
            visit.reply().accept(ForwardAnswer.newBuilder().setTap(toForward(answer)));
        }

        @Override
        public void respond(Response response) {
            if (response.bodyBytes() > RESPONSE_BYTES_MAX) {
                decline();
            } else {
                visit.reply().accept(ForwardAnswer.newBuilder().setRead(response.toForward()));
            }
        }

        @Override
        public void fenced() {
            decline();
        }

        void decline() {
            visit.reply().accept(ForwardAnswer.newBuilder());
        }

        @Override
        public void refuse(ProblemException problem) {
            boolean isTap = visit.request().hasTap();
            switch (problem.type()) {
                case NOT_WRITABLE, CLOCK_REFUSED, MISDIRECTED -> decline();
                case NOT_READABLE, OUTCOME_UNKNOWN -> {
                    // A tap may be on the disk. It gets no answer, so that the next node takes it above the fence.
                    if (!isTap) {
                        decline();
                    }
                }
                default -> {
                    ProblemException told = isTap ? refusalOfTap(problem, visit.fence()) : problem;
                    visit.reply().accept(ForwardAnswer.newBuilder().setProblem(told.toForward()));
                }
            }
        }
    }
}
