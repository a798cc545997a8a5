package dev.likewise.node.feature.visitors;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.config.RelationDeclaration;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.auth.VisitorTokens;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.KeyedLock;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.Admission;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * {@code POST /v1/me/adopt}: moves a visitor's registers of every {@linkplain Relation#isAdoptable adoptable} relation
 * to an account (ADR 0029). Each of the three stages is durable before the next begins, so an interrupted request loses
 * nothing and a retry completes the work.
 *
 * <ol>
 *   <li>A register records which account adopts the visitor. From then on, other accounts get nothing.
 *   <li>The account gets a copy of each register with its original time, so that a later removal by the account wins
 *       regardless of the order and region in which the two are written.
 *   <li>The visitor's registers are removed.
 * </ol>
 *
 * <p>Before the first stage, each copy passes {@link Admission} under the account's name. A register that the filter
 * rejects or holds stays with the visitor.
 */
final class AdoptRoute implements Route {
    /** The maximum number of registers that one request takes from the visitor's lists. */
    private static final int ROWS_MAX = 200;

    /** Far more adopters than all nodes can record concurrently. */
    private static final int ADOPTERS_MAX = 1_000;

    /** The maximum concurrent admissions per request, because all users share a small number of filter hook calls. */
    private static final int ADMISSIONS_MAX = 8;

    private final SharedServices shared;
    private final Services services;
    private final EnumCounters<VisitorEvent> events;
    private final RegisterReader reader;
    private final KeyedLock<String> visitors = new KeyedLock<>();

    private record AdoptBody(String visitorToken, Optional<String> visitorSession, List<String> posts) {}

    AdoptRoute(SharedServices shared, EnumCounters<VisitorEvent> events) {
        this.shared = shared;
        this.services = shared.services();
        this.events = events;
        this.reader = shared.reader();
    }

    @Override
    public void handle(Request request, Responder responder) {
        VisitorTokens tokens = services.credentials().requireVisitors();
        String account = services.credentials().requireAccount(request);
        Session session = SessionToken.of(request, account);
        AdoptBody body = JsonBody.read(request.body(), AdoptBody.class);
        String visitor = tokens.visitorOf(
                "visitor_token", body.visitorToken(), services.clock().instant());
        Session recent = recentTaps(body.visitorSession().orElse(""), visitor);
        List<String> listedPosts = JsonBody.checkedIds("posts", body.posts(), Integer.MAX_VALUE);
        // Without the lock, two accounts could both find the visitor unclaimed.
        visitors.acquire(visitor, responder, locked -> {
            Adoption adoption = new Adoption(request, visitor, recent, account, session, locked);
            services.pool().run(locked, () -> adoption.start(listedPosts));
        });
    }

    /**
     * Returns the taps in the visitor's session that may not have been replicated yet. Older taps are ignored, because
     * they could restore a like whose unlike has been purged. A corrupt session is treated as empty, because the client
     * cannot repair it.
     */
    private Session recentTaps(String token, String visitor) {
        long oldest = services.clock().millis() - services.view().tapAgeLimitMillis();
        try {
            return new Session(SessionToken.decode("visitor_session", token, visitor).taps().stream()
                    .filter(tap -> tap.time().millis() > oldest)
                    .toList());
        } catch (ServiceException corrupt) {
            return Session.EMPTY;
        }
    }

    /**
     * The writes that move one register.
     *
     * @param copy the account's register; empty if a session or the rules of {@code Followers} deny it one
     * @param removal removes the visitor's register
     * @param present whether the visitor's register is present, taking the session into account
     */
    private record Move(Optional<Input.BackdatedWrite> copy, TapRequest removal, boolean present) {
        /** Returns the tap that admits the move of a like. A move without a copy still writes the unlike. */
        TapRequest asTap() {
            return copy.map(backdated -> {
                        Session.Tap original = new Session.Tap(
                                Session.hashOf(removal.key().subject()), backdated.date(), true, backdated.kind());
                        return new TapRequest(
                                backdated.key(), true, false, original, TapRequest.Age.now(), Optional.empty());
                    })
                    .orElse(removal);
        }
    }

    /**
     * The state of one request. A read thread plans the moves; admission and the stages run on the responder's
     * executor.
     */
    private final class Adoption {
        private final Request request;
        private final String visitor;
        private final Session recent;
        private final String account;
        private final Responder responder;
        private final List<Move> moves = new ArrayList<>();
        private final Set<Move> rejected = new HashSet<>();

        /** The register that records the adopter; empty if another account has adopted the visitor. */
        private Optional<RegisterKey> claim = Optional.empty();

        /** Whether an earlier request has written the claim, which may have failed before its writes were copied. */
        private boolean isClaimed;

        private Session session;
        private int adopted;
        private boolean more;

        private int inFlight;
        private ServiceException failure;
        private Runnable afterStage;

        /**
         * @param session the account's session
         */
        Adoption(
                Request request, String visitor, Session recent, String account, Session session, Responder responder) {
            this.request = request;
            this.visitor = visitor;
            this.recent = recent;
            this.account = account;
            this.session = session;
            this.responder = responder;
        }

        /** Blocks on disk reads. */
        void start(List<String> listedPosts) {
            Subject adopters = new Subject(Relation.ADOPTED_BY, visitor);
            String adopterId = VisitorTokens.adopterHash(visitor, account);
            Optional<String> first = reader.elementsAfter(adopters, "", ADOPTERS_MAX).stream()
                    .min(Comparator.comparing(adopter -> adopter.register().stamp()))
                    .map(PresentElement::element);
            if (first.isEmpty() || first.get().equals(adopterId)) {
                planMoves(listedPosts);
                claim = Optional.of(new RegisterKey(adopters, adopterId));
                isClaimed = first.isPresent();
            } else {
                events.count(VisitorEvent.ALREADY_ADOPTED);
            }
            responder.executor().execute(() -> responder.guard(() -> admitFrom(0)));
        }

        private void planMoves(List<String> listedPosts) {
            Stream<Relation> named = shared.relations().declarations().stream().map(RelationDeclaration::relation);
            List<ElementRow> rows = Stream.concat(Relation.all().stream(), named)
                    .filter(relation -> relation.isAdoptable() && !relation.isFlag())
                    .flatMap(relation -> reader.rowsOf(visitor, relation, Optional.empty(), ROWS_MAX + 1).stream())
                    .sorted(Comparator.comparing(ElementRow::time).reversed())
                    .toList();
            more = rows.size() > ROWS_MAX;
            Set<Subject> subjects = new LinkedHashSet<>();
            rows.stream().limit(ROWS_MAX).forEach(row -> subjects.add(row.subject()));
            // A session contains only hashes of posts, so the client lists the posts and the session supplies the
            // times.
            listedPosts.stream()
                    .filter(post -> recent.tapOn(post) != null)
                    .map(Subject::post)
                    .forEach(subjects::add);
            subjects.forEach(subject -> planMove(new RegisterKey(subject, visitor), new RegisterKey(subject, account)));
            Relation.all().stream()
                    .filter(relation -> relation.isAdoptable() && relation.isFlag())
                    .forEach(flag -> planMove(
                            new RegisterKey(new Subject(flag, visitor), Relation.FLAG),
                            new RegisterKey(new Subject(flag, account), Relation.FLAG)));
        }

        private void planMove(RegisterKey from, RegisterKey to) {
            LwwRegister register = reader.register(from);
            Session.Tap last = isLike(from) ? recent.tapOn(from.subject()) : null;
            Session.Tap own = isLike(to) ? session.tapOn(to.subject()) : null;
            SessionOverlay state = SessionOverlay.of(register, last);
            HybridTimestamp time =
                    state.bySession() ? timeOf(last) : register.stamp().time();
            Optional<Input.BackdatedWrite> copy = state.liked()
                            && (own == null || own.time().compareTo(time) < 0)
                            && shared.followers().mayAdd(to)
                            && !isBanned(to)
                    ? Optional.of(new Input.BackdatedWrite(to, 1, time, state.reaction(), register.body()))
                    : Optional.empty();
            if (state.liked() || register.present()) {
                TapRequest removal = new TapRequest(from, false, false, last, TapRequest.Age.now(), Optional.empty());
                moves.add(new Move(copy, removal, state.liked()));
            }
        }

        private boolean isBanned(RegisterKey to) {
            return shared.bans().covers(to.subject().relation())
                    && shared.bans().read(reader, account).isPresent();
        }

        /** Only likes are recorded in sessions. */
        private static boolean isLike(RegisterKey key) {
            return key.subject().relation().isLike();
        }

        /** Caps the tap's time at the current time, because a session can be forged. */
        private HybridTimestamp timeOf(Session.Tap tap) {
            HybridTimestamp now = HybridTimestamp.ofMicros(
                    TimeUnit.MILLISECONDS.toMicros(services.clock().millis()));
            return HybridTimestamp.min(tap.time(), now);
        }

        /** Admits the next group of moves, or starts writing after the last group. */
        private void admitFrom(int from) {
            if (from == moves.size()) {
                writeMoves();
                return;
            }
            List<Move> group = moves.subList(from, Math.min(moves.size(), from + ADMISSIONS_MAX));
            afterStage = () -> admitFrom(from + group.size());
            inFlight = group.size();
            group.forEach(this::admit);
        }

        private void admit(Move move) {
            Executor loop = responder.executor();
            Requester verdict = responder.onRejection(rejection -> loop.execute(() -> {
                if (rejection.code() == ErrorCode.REJECTED_BY_FILTER || rejection.code() == ErrorCode.HELD_BY_FILTER) {
                    rejected.add(move);
                } else {
                    failure = rejection;
                }
                finishOne();
            }));
            Runnable admitted = () -> loop.execute(this::finishOne);
            verdict.guard(
                    isLike(move.removal().key())
                            ? () -> shared.admission().admitTap(request, move.asTap(), verdict, admitted)
                            : () -> move.copy()
                                    .ifPresentOrElse(
                                            copy -> shared.admission()
                                                    .admitAdopted(request, copy.key(), verdict, admitted),
                                            admitted));
        }

        private void writeMoves() {
            moves.removeAll(rejected);
            adopted = (int) moves.stream().filter(Move::present).count();
            // Otherwise a client whose moves are all rejected would repeat the request forever.
            more &= !moves.isEmpty();
            List<PendingWrite> claims = claim.filter(key -> isClaimed || !moves.isEmpty()).stream()
                    .map(key -> PendingWrite.of(TapRequest.plain(key, true, TapRequest.Age.now())))
                    .map(write -> isClaimed ? write.asBarrier().afterAllWrites() : write)
                    .toList();
            List<PendingWrite> copies = moves.stream()
                    .flatMap(move -> move.copy().stream())
                    .map(PendingWrite::of)
                    .toList();
            List<PendingWrite> removals =
                    moves.stream().map(move -> PendingWrite.of(move.removal())).toList();
            write(claims, () -> write(copies, () -> write(removals, this::respond)));
        }

        /**
         * Submits one stage. When all its writes have finished, runs {@code next}, or responds with an error if one
         * failed.
         */
        private void write(List<PendingWrite> stage, Runnable next) {
            afterStage = next;
            // Start at one, so that the stage cannot finish before all writes are submitted.
            inFlight = 1;
            try {
                // Submit the oldest like first, so that the session retains the newest ones.
                for (int i = stage.size() - 1; i >= 0; i--) {
                    services.writes().submitBulk(pending(stage.get(i)));
                    inFlight++;
                }
            } catch (ServiceException rejectedWrite) {
                failure = rejectedWrite;
            }
            finishOne();
        }

        private void finishOne() {
            if (--inFlight > 0) {
                return;
            }
            if (failure == null) {
                responder.guard(afterStage);
            } else {
                responder.reject(failure);
            }
        }

        private void respond() {
            if (adopted > 0 && !more) {
                events.count(VisitorEvent.ADOPTED);
            }
            byte[] body = Json.bytes(new AdoptResponse(adopted, more));
            responder.respond(Response.of(HttpResponseStatus.OK, Responses.TAP, body)
                    .with(Responses.SESSION, SessionToken.encode(account, session)));
        }

        /** A copy keeps its original time, as an imported register does, so any newer register supersedes it. */
        private PendingWrite pending(PendingWrite write) {
            return write.onCompletion(
                    responder.executor(),
                    (result, durability) -> {
                        if (write.backdated().isPresent() && isLike(write.key())) {
                            LwwRegister now = result.register();
                            session = session.after(new Session.Tap(
                                    Session.hashOf(write.key().subject()),
                                    now.stamp().time(),
                                    now.present(),
                                    now.kind()));
                        }
                        finishOne();
                    },
                    problem -> {
                        failure = problem;
                        finishOne();
                    });
        }
    }

    private record AdoptResponse(int adopted, boolean more) {}
}
