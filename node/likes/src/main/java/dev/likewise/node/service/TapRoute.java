package dev.likewise.node.service;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.node.http.auth.Credentials;
import dev.likewise.node.http.server.HeaderNames;
import dev.likewise.node.http.server.HttpException;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.TapCounters.Via;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.TapOutcome;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Handles likes and unlikes over HTTP: {@code POST} and {@code DELETE /v1/posts/{post}/likes}. For ids that a proxy
 * would alter in a path, the same methods take the post in the query, as {@code /v1/me/likes?post=…}.
 */
public final class TapRoute implements Route {
    private static final String PREFERENCE_APPLIED_HEADER = "Preference-Applied";
    private static final String STRICT_HANDLING = "handling=strict";
    private static final String REPLAYED_HEADER = "Idempotent-Replayed";

    private static final String POST = "post";
    private static final String USER = "user";
    private static final Set<String> USER_ONLY = Set.of(USER);
    private static final Set<String> USER_AND_POST = Set.of(USER, POST);

    /** The header that carries the idempotency key. */
    public static final String KEY_HEADER = "Idempotency-Key";

    private static final String AGE_HEADER = "Likewise-Tap-Age";
    private static final String TIME_HEADER = "Likewise-Tap-Time";
    private static final String BEFORE_HEADER = "Likewise-Tap-Before";
    private static final Pattern WHOLE_NUMBER = Pattern.compile("[0-9]{1,15}");
    private static final Pattern DECIMAL_NUMBER = Pattern.compile("[0-9]{1,20}(\\.[0-9]{1,9})?");

    /** The typical size of a response, excluding its ids. */
    private static final int TYPICAL_BYTES = 224;

    /** Some clients send one of these headers with a POST to mean DELETE. Such requests are rejected. */
    private static final List<AsciiString> METHOD_OVERRIDES = Stream.of(
                    "x-http-method-override", "x-http-method", "x-method-override")
            .map(AsciiString::cached)
            .toList();

    private record TapBody(Optional<String> action, Optional<String> reaction) {}

    private final Credentials credentials;
    private final TapService taps;
    private final TapAges ages;
    private final TapCounters counters;
    private final Reactions reactions;
    private final Visibility visibility;
    private final boolean like;

    /**
     * @param like whether this route likes or unlikes
     */
    public TapRoute(SharedServices shared, boolean like) {
        this.reactions = shared.reactions();
        this.visibility = shared.visibility();
        this.credentials = shared.services().credentials();
        this.taps = shared.taps();
        this.ages = shared.ages();
        this.counters = shared.counters();
        this.like = like;
    }

    /** Returns an entry for the routing table. DELETE unlikes, and every other method likes. */
    public static RouteSpec spec(HttpMethod method, String template, SharedServices shared) {
        return RouteSpec.changeWithBody(method, template, new TapRoute(shared, !method.equals(HttpMethod.DELETE)));
    }

    @Override
    public void handle(Request request, Responder responder) {
        rejectConflictingInput(request);
        String post =
                request.hasPath(POST) ? request.pathId(POST) : request.query().id(POST);
        prepare(request, responder, Subject.post(post)).run();
    }

    /**
     * Parses a request into a tap.
     *
     * @return an action that submits the tap and responds, and never blocks
     * @throws ServiceException if the request is not a valid tap
     */
    public Runnable prepare(Request request, Responder responder, Subject subject) {
        return prepare(request, responder, subject, () -> false);
    }

    /** @param hidesCounts whether the user hides all counts, which may be stored in another cell; must not block */
    public Runnable prepare(Request request, Responder responder, Subject subject, BooleanSupplier hidesCounts) {
        rejectMethodOverride(request);
        String user = credentials.requireUser(request);
        Session session = SessionToken.of(request, user);
        TapRequest tap = new TapRequest(
                        new RegisterKey(subject, user),
                        like,
                        !like && prefersStrict(request),
                        session.tapOn(subject),
                        age(request),
                        idempotencyKey(request))
                .withReaction(reaction(request));
        return () -> {
            boolean omitsCounts = hidesCounts.getAsBoolean() || !visibility.hasPublicCount(subject.relation());
            HttpCallback callback = new HttpCallback(tap, session, responder, counters, reactions, omitsCounts);
            callback.guard(() -> taps.submit(request, tap, callback));
        };
    }

    /** Returns the error for a strict unlike without a like. Only HTTP has strict unlikes. */
    static ServiceException notLiked(boolean replayed) {
        HttpException problem = new HttpException(ErrorCode.NOT_LIKED, "there is no like to remove")
                .withHeader(PREFERENCE_APPLIED_HEADER, STRICT_HANDLING);
        return replayed ? problem.withHeader(REPLAYED_HEADER, "true") : problem;
    }

    /** Like {@link TapRequest#dependsOnKey}, for a tap that a gateway relays without parsing it. */
    public boolean dependsOnKey(Request request) {
        return idempotencyKey(request).isPresent() && age(request).micros() == 0;
    }

    /** Sends the HTTP response with the updated session token. The status is 201 for a new like, and otherwise 200. */
    private record HttpCallback(
            TapRequest tap,
            Session session,
            Responder delegate,
            TapCounters counters,
            Reactions reactions,
            boolean hidesCounts)
            implements TapCallback, Requester.Delegating {
        @Override
        public String keyName() {
            return KEY_HEADER;
        }

        @Override
        public void complete(TapResponse result) {
            counters.count(Via.HTTP, tap.like(), result.status());
            boolean created = result.outcome().liked() && result.outcome().kind() == TapOutcome.Effect.CHANGED;
            JsonBytes json = new JsonBytes(TYPICAL_BYTES
                    + tap.key().subject().id().length()
                    + tap.user().length());
            Responses.tap(json.raw('{'), hidesCounts ? result.withoutCounts() : result, reactions)
                    .raw('}');
            Response response = Response.of(
                            created ? HttpResponseStatus.CREATED : HttpResponseStatus.OK, Responses.TAP, json)
                    .with(Responses.SESSION, SessionToken.encode(tap.user(), result.addTo(session)));
            result.node().ifPresent(response::executedBy);
            if (tap.strict()) {
                response.with(PREFERENCE_APPLIED_HEADER, STRICT_HANDLING);
            }
            delegate.respond(result.replayed() ? response.with(REPLAYED_HEADER, "true") : response);
        }

        @Override
        public void reject(ServiceException problem) {
            counters.count(Via.HTTP, tap.like(), TapCounters.TapStatus.of(problem));
            delegate.reject(problem);
        }
    }

    /**
     * Rejects any parameter or body that could contradict the request. The method, path and headers
     * fully describe a tap except for its reaction, so ignoring such input could do the opposite of what the client
     * meant: a POST would like the post even with {@code {"action":"unlike"}} in its body.
     */
    private void rejectConflictingInput(Request request) {
        String hint =
                like ? "this request is a like; use DELETE to unlike" : "this request is an unlike; use POST to like";
        request.query().requireOnly(request.hasPath(POST) ? USER_ONLY : USER_AND_POST, hint);

        if (request.body().length > 0 && !agreesWithMethod(request.body())) {
            throw ServiceException.field("body", "body: contradicts the request (" + hint + ")");
        }
    }

    private boolean agreesWithMethod(byte[] body) {
        try {
            return JsonBody.read(body, TapBody.class)
                    .action()
                    .map(action -> action.equals(like ? "like" : "unlike"))
                    .orElse(true);
        } catch (ServiceException e) {
            if (e.isInvalidField("body") || e.isInvalidField(Reactions.FIELD)) {
                throw e;
            }
            return false;
        }
    }

    private static void rejectMethodOverride(Request request) {
        for (AsciiString header : METHOD_OVERRIDES) {
            if (request.header(header) != null) {
                throw ServiceException.field(
                        header.toString(), header + ": not supported (use DELETE to unlike or remove)");
            }
        }
    }

    private int reaction(Request request) {
        return request.body().length == 0
                ? TapRequest.NO_REACTION
                : reactions.parseKind(
                        JsonBody.readPart(request.body(), TapBody.class).reaction(), like);
    }

    /** Returns whether the {@code Prefer} header includes {@code handling=strict} (RFC 7240). */
    private static boolean prefersStrict(Request request) {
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

    /**
     * @throws ServiceException 400 if a header about the tap's time is invalid
     */
    private Age age(Request request) {
        String millis = request.onlyHeader(HeaderNames.TAP_AGE, AGE_HEADER);
        String before = request.onlyHeader(HeaderNames.TAP_BEFORE, BEFORE_HEADER);
        String time = request.onlyHeader(HeaderNames.TAP_TIME, TIME_HEADER);
        Age age = request.arrival();
        if (millis != null) {
            age = ages.reported(AGE_HEADER, (long) parse(millis, WHOLE_NUMBER), age);
        }
        if (before != null) {
            age = ages.atLeastSince(BEFORE_HEADER, parse(before, WHOLE_NUMBER), age);
        }
        return time == null ? age : ages.stated(TIME_HEADER, parse(time, DECIMAL_NUMBER));
    }

    /** Returns -1 if the text does not have the format. */
    private static double parse(String text, Pattern format) {
        return format.matcher(text).matches() ? Double.parseDouble(text) : -1;
    }

    /**
     * Returns the request's idempotency key, if it has one.
     *
     * @throws ServiceException 400 if the key is invalid
     */
    public static Optional<IdempotencyKey> idempotencyKey(Request request) {
        String text = request.onlyHeader(HeaderNames.IDEMPOTENCY_KEY, KEY_HEADER);
        return text == null ? Optional.empty() : Optional.of(IdempotencyKeys.parse(KEY_HEADER, unquote(text.trim())));
    }

    /**
     * Unquotes a key that is an RFC 8941 string (section 3.3.3), in which a backslash escapes quotes and backslashes.
     */
    private static String unquote(String text) {
        if (!text.startsWith("\"")) {
            return text;
        }
        StringBuilder unescaped = new StringBuilder();
        for (int i = 1; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' && i == text.length() - 1) {
                return unescaped.toString();
            } else if (c == '"') {
                break;
            }
            unescaped.append(c == '\\' && i + 1 < text.length() ? text.charAt(++i) : c);
        }
        throw ServiceException.field(KEY_HEADER, KEY_HEADER + ": the closing quote must end the value");
    }
}
