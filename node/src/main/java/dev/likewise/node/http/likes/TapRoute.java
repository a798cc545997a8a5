package dev.likewise.node.http.likes;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.auth.Credentials;
import dev.likewise.node.http.server.HeaderNames;
import dev.likewise.node.http.server.HttpCounters.TapCounters;
import dev.likewise.node.http.server.HttpCounters.TapCounters.Via;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.TapOutcome;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Likes and unlikes as requests: {@code POST} and {@code DELETE /v1/posts/{post}/likes}, and {@code PUT} and
 * {@code DELETE /v1/me/likes/{post}}. The post may also stand in the query, {@code /v1/me/likes?post=…}, because some
 * proxies decode paths and so break an id with a slash.
 */
public final class TapRoute implements Route {
    private static final String POST = "post";
    private static final String USER = "user";
    private static final Set<String> USER_ONLY = Set.of(USER);
    private static final Set<String> USER_AND_POST = Set.of(USER, POST);

    /** The header with the idempotency key. */
    public static final String KEY_HEADER = "Idempotency-Key";

    private static final String AGE_HEADER = "Likewise-Tap-Age";
    private static final String TIME_HEADER = "Likewise-Tap-Time";
    private static final int DIGITS_MAX = 15;

    /** The size of an answer without its ids. */
    private static final int USUAL_BYTES = 224;

    /** Some clients send these headers with a POST and mean a DELETE. Nodes do not obey them. */
    private static final List<String> METHOD_OVERRIDES =
            List.of("x-http-method-override", "x-http-method", "x-method-override");

    private final Credentials credentials;
    private final TapService taps;
    private final TapCounters counters;
    private final Reactions reactions;
    private final boolean like;

    /** @param like false for the route of unlikes */
    public TapRoute(Services services, boolean like) {
        this.reactions = services.reactions();
        this.credentials = services.credentials();
        this.taps = services.taps();
        this.counters = services.counters().taps();
        this.like = like;
    }

    /** A line of the routing table. DELETE is an unlike, all other methods are likes. */
    static RouteSpec spec(HttpMethod method, String template, Services services) {
        return RouteSpec.changeWithBody(method, template, new TapRoute(services, !method.equals(HttpMethod.DELETE)));
    }

    @Override
    public void handle(Request request, Responder responder) {
        requireNothingElse(request);
        String post =
                request.hasPath(POST) ? request.pathId(POST) : request.query().id(POST);
        prepare(request, responder, post).run();
    }

    /**
     * Reads the tap of a request. The result takes the tap and answers; it never blocks.
     *
     * @throws ProblemException if the request is no tap
     */
    public Runnable prepare(Request request, Responder responder, String post) {
        String user = credentials.requireUser(request);
        Session session = SessionToken.of(request, user);
        TapRequest tap = new TapRequest(
                        RegisterKey.like(post, user),
                        like,
                        !like && wantsStrict(request),
                        session.tapOn(post),
                        age(request),
                        key(request))
                .reacting(reaction(request));
        HttpReply reply = new HttpReply(tap, session, responder, counters, reactions, request.hidesCounts());
        return () -> reply.guard(() -> taps.take(request, tap, reply));
    }

    /** Answers the request: 201 for a new like, else 200, with the session after the tap. */
    private record HttpReply(
            TapRequest tap,
            Session session,
            Responder responder,
            TapCounters counters,
            Reactions reactions,
            boolean hidesCounts)
            implements TapService.Reply {
        @Override
        public Client chargedTo() {
            return responder.chargedTo();
        }

        @Override
        public Executor executor() {
            return responder.executor();
        }

        @Override
        public String keyName() {
            return KEY_HEADER;
        }

        @Override
        public void taken(TapService.Answer answer) {
            counters.count(Via.HTTP, tap.like(), answer.counted());
            boolean created = answer.outcome().liked() && answer.outcome().kind() == TapOutcome.Kind.CHANGED;
            JsonBytes json =
                    new JsonBytes(USUAL_BYTES + tap.post().length() + tap.user().length());
            Answers.tap(json.raw('{'), hidesCounts ? answer.withoutCounts() : answer, reactions)
                    .raw('}');
            Response response = Response.of(
                            created ? HttpResponseStatus.CREATED : HttpResponseStatus.OK, Answers.TAP, json)
                    .with(Answers.SESSION, SessionToken.encode(tap.user(), answer.addTo(session)));
            if (tap.strict()) {
                response.with(TapService.APPLIED, TapService.STRICT);
            }
            responder.respond(answer.replayed() ? response.with(TapService.REPLAYED, "true") : response);
        }

        @Override
        public void refuse(ProblemException problem) {
            counters.count(Via.HTTP, tap.like(), TapService.counted(problem));
            responder.refuse(problem);
        }
    }

    /**
     * Method, path and headers describe a tap completely, except for its reaction. Anything more is refused, because the
     * client might get the opposite of what it meant: a POST is a like, even with {@code {"action":"unlike"}} in its
     * body.
     */
    private void requireNothingElse(Request request) {
        String is =
                like ? "this request is a like; DELETE takes one back" : "this request takes a like back; POST likes";
        request.query().requireOnly(request.hasPath(POST) ? USER_ONLY : USER_AND_POST, is);
        for (String header : METHOD_OVERRIDES) {
            if (request.header(header) != null) {
                throw ProblemException.field(header, header + ": not obeyed (" + is + ")");
            }
        }
        if (request.body().length > 0
                && !JsonFields.read(request.body())
                        .without(Reactions.FIELD)
                        .isWithin(Map.of("action", like ? "like" : "unlike"))) {
            throw ProblemException.field("body", "body: says something else than the request (" + is + ")");
        }
    }

    private int reaction(Request request) {
        return request.body().length == 0
                ? TapRequest.NO_REACTION
                : reactions.kindIn(JsonFields.read(request.body()), like);
    }

    /** RFC 7240: {@code Prefer: handling=strict}, among other preferences. */
    private static boolean wantsStrict(Request request) {
        for (String field : request.headers(HeaderNames.PREFER)) {
            for (String preference : field.split(",", -1)) {
                String[] parts = preference.split(";", 2);
                if (parts[0].replace(" ", "")
                        .replace("\"", "")
                        .toLowerCase(Locale.ROOT)
                        .equals("handling=strict")) {
                    return true;
                }
            }
        }
        return false;
    }

    /** @throws ProblemException 400 if a header is no age or no time */
    private Age age(Request request) {
        long millis = number(request.onlyHeader(HeaderNames.TAP_AGE, AGE_HEADER));
        String time = request.onlyHeader(HeaderNames.TAP_TIME, TIME_HEADER);
        taps.requireAge(AGE_HEADER, millis);
        return time == null
                ? new Age(TimeUnit.MILLISECONDS.toMicros(millis), request.readAfter(), System.nanoTime())
                : taps.ageByTime(TIME_HEADER, number(time), millis, request.readAfter());
    }

    /** The number in a header; 0 without the header, -1 if it is no number. */
    private static long number(String text) {
        if (text == null) {
            return 0;
        }
        boolean digits = !text.isEmpty() && text.length() <= DIGITS_MAX;
        for (int i = 0; digits && i < text.length(); i++) {
            digits = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        return digits ? Long.parseLong(text) : -1;
    }

    /** @throws ProblemException 400 if the header is no key */
    public static Optional<ReceiptKey> key(Request request) {
        String text = request.onlyHeader(HeaderNames.IDEMPOTENCY_KEY, KEY_HEADER);
        return text == null ? Optional.empty() : Optional.of(TapService.receiptKey(KEY_HEADER, unquoted(text.trim())));
    }

    /**
     * The key may be a string by RFC 8941, section 3.3.3: in quotes, with a backslash before quotes and backslashes.
     */
    private static String unquoted(String text) {
        if (!text.startsWith("\"")) {
            return text;
        }
        StringBuilder inside = new StringBuilder();
        for (int i = 1; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' && i == text.length() - 1) {
                return inside.toString();
            } else if (c == '"') {
                break;
            }
            inside.append(c == '\\' && i + 1 < text.length() ? text.charAt(++i) : c);
        }
        throw ProblemException.field(KEY_HEADER, KEY_HEADER + ": the closing quote must end the value");
    }
}
