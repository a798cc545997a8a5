package dev.likewise.node.http.likes;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.api.TapRequest;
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
import dev.likewise.replication.proto.Forward;
import dev.likewise.replication.proto.ForwardAnswer;
import dev.likewise.replication.proto.ForwardedTap;
import dev.likewise.replication.proto.TapAnswer;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.wire.ReceiptEntries;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Requests on their way to their user's home, and the answers on their way back. The errands are the entry node's side;
 * {@link #serve} is the home's side. {@link Region} chooses the home, and the next one if the home is silent.
 *
 * <p>A tap travels as data, because sockets and requests share it. A read travels as its HTTP request, so that each
 * route is written only once. Safe for all threads; never blocks.
 */
public final class Forwarding {
    /** A read with a larger body stays here. Else one client could fill the link with a body that inflates. */
    private static final int BODY_BYTES_MAX = 64 << 10;

    private final TapService taps;
    private final RateLimits rates;
    private final HttpServer server;

    /** @param server the public port, whose routes and event loops serve the siblings too */
    public Forwarding(TapService taps, RateLimits rates, HttpServer server) {
        this.taps = taps;
        this.rates = rates;
        this.server = server;
    }

    /** Makes a route that only reads run at the home of its user. Anonymous requests stay where they are. */
    static Route atHome(Siblings siblings, Route read) {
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
                    .ifPresent(key ->
                            sent.setKeyHigh(key.high()).setKeyLow(key.low()).setKeyName(reply.keyName()));
            forward.setTap(sent);
        }

        @Override
        public void answered(ForwardAnswer answer) {
            resume(reply, () -> {
                if (answer.hasProblem()) {
                    throw ProblemException.of(answer.getProblem());
                }
                TapAnswer got = answer.getTap();
                reply.taken(new TapService.Answer(
                        tap.key(),
                        ReceiptEntries.outcome(got.getOutcome()),
                        got.getInRegion() ? Durability.REGION : Durability.NODE,
                        got.getHidden(),
                        got.getReplayed(),
                        got.hasCurrent() ? Optional.of(got.getCurrent()) : Optional.empty(),
                        got.getReactionCountsCount() == 0
                                ? Optional.empty()
                                : Optional.of(
                                        new Reactions.Tally(got.getReactionCountsList(), got.getOwnReactionsList()))));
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
            String user = Query.checkedId("user", request.getUser());
            taps.requireOwn(user);
            rates.countUser(user);
            if (request.hasTap()) {
                taps.takeHere(tap(user, visit), reply);
            } else if (request.hasRead()) {
                resume(reply, () -> server.runForwarded(user, request.getRead(), reply));
            } else {
                // A kind of request from a newer version.
                reply.decline();
            }
        });
    }

    private static TapRequest tap(String user, Region.Visit visit) {
        ForwardedTap got = visit.request().getTap();
        String post = Query.checkedId("post", got.getPost());
        Session.Tap last = got.getSessionTime() == 0
                ? null
                : new Session.Tap(
                        SubjectHash.of(post),
                        new HybridTimestamp(got.getSessionTime()),
                        got.getSessionLiked(),
                        got.getSessionReaction());
        long now = System.nanoTime();
        long readAt = now - TimeUnit.MICROSECONDS.toNanos(got.getWaitedMicros() + visit.transitMicros());
        Optional<ReceiptKey> key = got.getKeyName().isEmpty()
                ? Optional.empty()
                : Optional.of(new ReceiptKey(got.getKeyHigh(), got.getKeyLow()));
        return new TapRequest(
                RegisterKey.like(post, user),
                got.getLike(),
                got.getStrict(),
                last,
                new TapRequest.Age(got.getAgeMicros(), now, readAt),
                key,
                visit.fence(),
                got.hasReaction() ? got.getReaction() : TapRequest.NO_REACTION);
    }

    /** Sends the home's answer back to the entry node. */
    private record VisitReply(Region.Visit visit, Executor executor) implements TapService.Reply, Responder {
        @Override
        public String keyName() {
            return visit.request().getTap().getKeyName();
        }

        @Override
        public void taken(TapService.Answer answer) {
            TapAnswer.Builder tap = TapAnswer.newBuilder()
                    .setOutcome(ReceiptEntries.entry(answer.outcome()))
                    .setInRegion(answer.durability() == Durability.REGION)
                    .setHidden(answer.hidden())
                    .setReplayed(answer.replayed());
            answer.current().ifPresent(tap::setCurrent);
            answer.reactions()
                    .ifPresent(tally -> tap.addAllReactionCounts(tally.counts()).addAllOwnReactions(tally.mine()));
            visit.reply().accept(ForwardAnswer.newBuilder().setTap(tap));
        }

        @Override
        public void respond(Response response) {
            visit.reply().accept(ForwardAnswer.newBuilder().setRead(response.toForward()));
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
