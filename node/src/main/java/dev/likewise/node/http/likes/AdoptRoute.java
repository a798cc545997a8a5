package dev.likewise.node.http.likes;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.auth.VisitorTokens;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.HttpCounters.VisitorEvent;
import dev.likewise.node.http.server.Json;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardReader.PresentMember;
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

/**
 * {@code POST /v1/me/adopt}: moves a visitor's likes to an account (ADR 0029). Each of the three stages is durable
 * before the next one begins, so a request that breaks off loses no like, and the next request finishes the work.
 *
 * <ol>
 *   <li>A register notes which account adopts the visitor. Other accounts get nothing from then on.
 *   <li>The account likes each post at the time of the visitor's like, and with its reaction. So a later unlike
 *       of the account wins, in whichever order and region the two are written.
 *   <li>The visitor takes the likes back.
 * </ol>
 *
 * <p>Before the first stage, each like passes {@link Admission} as if the account had made it. A like that the filter
 * refuses or holds stays with the visitor.
 */
final class AdoptRoute implements Route {
    /** The most likes that one request takes from the visitor's list. */
    private static final int LIKES_MAX = 200;

    /** Far more than nodes can note at the same time. */
    private static final int ADOPTERS_MAX = 1_000;

    /** How many likes of one request wait for admission at once. The filter hook has few calls for all users. */
    private static final int ADMISSIONS_MAX = 8;

    private static final String TOKEN = "visitor_token";
    private static final String SESSION = "visitor_session";
    private static final String POSTS = "posts";

    private final Services services;
    private final LikeReader reader;
    private final KeyedLock<String> visitors = new KeyedLock<>();

    AdoptRoute(Services services) {
        this.services = services;
        this.reader = services.reader();
    }

    @Override
    public void handle(Request request, Responder responder) {
        VisitorTokens tokens = services.credentials().requireVisitors();
        String account = services.credentials().requireAccount(request);
        Session session = SessionToken.of(request, account);
        JsonFields body = JsonFields.read(request.body());
        body.requireOnly(Set.of(TOKEN, SESSION, POSTS));
        String visitor =
                tokens.visitorOf(TOKEN, body.text(TOKEN), services.clock().instant());
        Session recent = recentTaps(body, visitor);
        List<String> named = body.ids(POSTS, Integer.MAX_VALUE);
        // Without the lock, two accounts could both find the visitor free.
        visitors.acquire(visitor, responder, locked -> {
            Adoption adoption = new Adoption(request, visitor, recent, account, session, locked);
            services.pool().run(locked, () -> adoption.start(named));
        });
    }

    /**
     * The taps in the visitor's session that may still be on their way. An older tap could bring back a like whose
     * unlike is purged. A damaged session counts as empty, because the client can do nothing about it.
     */
    private Session recentTaps(JsonFields body, String visitor) {
        String text = body.has(SESSION) ? body.text(SESSION) : "";
        long oldest = services.clock().millis() - services.view().tapAgeLimitMillis();
        try {
            return new Session(SessionToken.decode(SESSION, text, visitor).taps().stream()
                    .filter(tap -> tap.time().millis() > oldest)
                    .toList());
        } catch (ProblemException damaged) {
            return Session.EMPTY;
        }
    }

    /**
     * What adoption does with one post.
     *
     * @param like the account's like; empty if the account gets none
     * @param unlike the visitor's unlike
     * @param liked whether the visitor likes the post
     */
    private record Move(Optional<Input.Dated> like, TapRequest unlike, boolean liked) {
        /** The tap that admission judges. A move without a like still writes the unlike. */
        TapRequest asTap() {
            return like.map(dated -> {
                        Session.Tap original =
                                new Session.Tap(SubjectHash.of(unlike.post()), dated.date(), true, dated.kind());
                        return new TapRequest(
                                dated.key(), true, false, original, TapRequest.Age.now(), Optional.empty());
                    })
                    .orElse(unlike);
        }
    }

    /** One request. A read thread plans all moves. Admission and the stages then run on the responder's executor. */
    private final class Adoption {
        private final Request request;
        private final String visitor;
        private final Session recent;
        private final String account;
        private final Responder responder;
        private final List<Move> moves = new ArrayList<>();
        private final Set<Move> refused = new HashSet<>();

        /** The register that names the adopter; empty if it exists already. */
        private Optional<RegisterKey> note = Optional.empty();

        private Session session;
        private int adopted;
        private boolean more;

        private int underWay;
        private ProblemException problem;
        private Runnable afterStage;

        /** @param session the account's */
        Adoption(
                Request request, String visitor, Session recent, String account, Session session, Responder responder) {
            this.request = request;
            this.visitor = visitor;
            this.recent = recent;
            this.account = account;
            this.session = session;
            this.responder = responder;
        }

        /** Blocks for the disk. */
        void start(List<String> named) {
            Subject adopters = new Subject(Relation.ADOPTED_BY, visitor);
            String mark = VisitorTokens.adopterMark(visitor, account);
            Optional<String> first = reader.members(adopters, "", ADOPTERS_MAX).stream()
                    .min(Comparator.comparing(noted -> noted.register().stamp()))
                    .map(PresentMember::member);
            if (first.isEmpty() || first.get().equals(mark)) {
                planMoves(named);
            } else {
                services.counters().visitors().count(VisitorEvent.TAKEN);
            }
            if (first.isEmpty()) {
                note = Optional.of(new RegisterKey(adopters, mark));
            }
            responder.executor().execute(() -> responder.guard(() -> admitFrom(0)));
        }

        private void planMoves(List<String> named) {
            List<MemberRow> rows = reader.likesOf(visitor, Optional.empty(), LIKES_MAX + 1);
            more = rows.size() > LIKES_MAX;
            Set<String> posts = new LinkedHashSet<>();
            rows.stream()
                    .limit(LIKES_MAX)
                    .forEach(row -> posts.add(row.subject().id()));
            // A session has only hashes of posts. The client names the posts, and the session has their times.
            named.stream().filter(post -> recent.tapOn(post) != null).forEach(posts::add);
            posts.forEach(this::planMove);
        }

        private void planMove(String post) {
            RegisterKey key = RegisterKey.like(post, visitor);
            Register register = reader.register(key);
            Session.Tap last = recent.tapOn(post);
            SessionOverlay like = SessionOverlay.of(register, last);
            Optional<Input.Dated> accountsLike = like.liked()
                    ? planLike(
                            post,
                            like.bySession() ? timeOf(last) : register.stamp().time(),
                            like.reaction())
                    : Optional.empty();
            if (like.liked() || register.present()) {
                TapRequest unlike = new TapRequest(key, false, false, last, TapRequest.Age.now(), Optional.empty());
                moves.add(new Move(accountsLike, unlike, like.liked()));
            }
        }

        /** A session can be forged, so its time must not be in the future. */
        private HybridTimestamp timeOf(Session.Tap tap) {
            HybridTimestamp now = HybridTimestamp.ofMicros(
                    TimeUnit.MILLISECONDS.toMicros(services.clock().millis()));
            return HybridTimestamp.min(tap.time(), now);
        }

        private Optional<Input.Dated> planLike(String post, HybridTimestamp liked, int reaction) {
            Session.Tap own = session.tapOn(post);
            return own == null || own.time().compareTo(liked) < 0
                    ? Optional.of(new Input.Dated(RegisterKey.like(post, account), 1, liked, reaction, Body.NONE))
                    : Optional.empty();
        }

        /** Admits the next group of moves, or begins to write after the last one. */
        private void admitFrom(int from) {
            if (from == moves.size()) {
                writeMoves();
                return;
            }
            List<Move> group = moves.subList(from, Math.min(moves.size(), from + ADMISSIONS_MAX));
            afterStage = () -> admitFrom(from + group.size());
            underWay = group.size();
            group.forEach(this::admit);
        }

        private void admit(Move move) {
            Executor loop = responder.executor();
            Awaiting verdict = new Awaiting() {
                @Override
                public Executor executor() {
                    return loop;
                }

                @Override
                public Client chargedTo() {
                    return responder.chargedTo();
                }

                @Override
                public void refuse(ProblemException refusal) {
                    loop.execute(() -> {
                        if (refusal.type() == ProblemType.REFUSED_BY_FILTER
                                || refusal.type() == ProblemType.HELD_BY_FILTER) {
                            refused.add(move);
                        } else {
                            problem = refusal;
                        }
                        ended();
                    });
                }
            };
            verdict.guard(() ->
                    services.admission().admitTap(request, move.asTap(), verdict, () -> loop.execute(this::ended)));
        }

        private void writeMoves() {
            moves.removeAll(refused);
            adopted = (int) moves.stream().filter(Move::liked).count();
            // Otherwise a client whose likes are all refused would repeat the request forever.
            more &= !moves.isEmpty();
            List<Write> notes = note.filter(key -> !moves.isEmpty()).stream()
                    .map(key -> new Write(TapRequest.plain(key, true, TapRequest.Age.now())))
                    .toList();
            List<Write> likes = moves.stream()
                    .flatMap(move -> move.like().stream())
                    .map(Write::new)
                    .toList();
            List<Write> unlikes =
                    moves.stream().map(move -> new Write(move.unlike())).toList();
            write(notes, () -> write(likes, () -> write(unlikes, this::answer)));
        }

        /** Submits one stage. When all its writes have ended, goes on, or answers with a problem of one write. */
        private void write(List<Write> stage, Runnable next) {
            afterStage = next;
            // One more than the writes, so that the stage cannot end before all are submitted.
            underWay = 1;
            try {
                // From the oldest like to the newest, so that the session keeps the newest ones.
                for (int i = stage.size() - 1; i >= 0; i--) {
                    services.taps().submit(stage.get(i));
                    underWay++;
                }
            } catch (ProblemException notTaken) {
                problem = notTaken;
            }
            ended();
        }

        private void ended() {
            if (--underWay > 0) {
                return;
            }
            if (problem == null) {
                responder.guard(afterStage);
            } else {
                responder.refuse(problem);
            }
        }

        private void answer() {
            if (adopted > 0 && !more) {
                services.counters().visitors().count(VisitorEvent.ADOPTED);
            }
            byte[] body = Json.object(json -> {
                json.writeNumberField("adopted", adopted);
                json.writeBooleanField("more", more);
            });
            responder.respond(Response.of(HttpResponseStatus.OK, Answers.TAP, body)
                    .with(Answers.SESSION, SessionToken.encode(account, session)));
        }

        private final class Write extends PendingTap {
            Write(TapRequest tap) {
                super(tap);
            }

            /** A like that keeps its time, as an imported like does. Any newer register supersedes it. */
            Write(Input.Dated like) {
                super(like);
            }

            @Override
            public Executor executor() {
                return responder.executor();
            }

            @Override
            public void complete(TapResult result, Durability durability) {
                if (result.kind() == TapResult.Kind.CLOCK_REFUSED) {
                    problem = TapService.clockRefused();
                } else if (dated().isPresent()) {
                    Register now = result.register();
                    session = session.after(new Session.Tap(
                            SubjectHash.of(request().post()), now.stamp().time(), now.present(), now.kind()));
                }
                ended();
            }

            @Override
            public void fail(String reason) {
                problem = TapService.unknown(reason);
                ended();
            }
        }
    }
}
