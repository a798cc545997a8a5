package dev.likewise.node.http.likes;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.TapOutcome;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.http.server.HeaderNames;
import dev.likewise.node.http.server.HttpCounters.TapCounters;
import dev.likewise.node.http.server.HttpCounters.TapCounters.Via;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Responses;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.http.server.Status;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Likes and unlikes as requests: {@code POST} and {@code DELETE /v1/posts/{post}/likes}, and {@code PUT} and {@code DELETE
 * /v1/me/likes/{post}}. The post may also stand in the query, {@code /v1/me/likes?post=…}, because some proxies decode paths and
 * so break an id with a slash.
 */
final class TapRoute implements Route {
    private static final String POST = "post";
    private static final String USER = "user";
    /** Some clients send these headers with a POST and mean a DELETE. Nodes do not obey them. */
    private static final List<String> METHOD_OVERRIDES =
            List.of("x-http-method-override", "x-http-method", "x-method-override");

    private final Services services;
    private final TapFields fields;
    private final TapService taps;
    private final boolean like;

    private TapRoute(Services services, boolean like) {
        this.services = services;
        this.fields = new TapFields(services);
        this.taps = new TapService(services);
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
        String user = services.users().require(request);
        Session session = SessionToken.of(request, user);
        TapRequest tap = new TapRequest(
                RegisterKey.like(post, user),
                like,
                !like && wantsStrict(request),
                session.tapOn(post),
                fields.age(request),
                TapFields.key(request));
        Answer answer = new Answer(tap, session, responder, services.counters().taps());
        Responses.guard(answer, () -> taps.take(tap, answer));
    }

    /**
     * Method, path and headers say all of a tap. A client that sends more expects it to count, and might get the opposite: a POST is
     * a like, even with {@code {"action":"unlike"}} in its body.
     */
    private void requireNothingElse(Request request) {
        String is =
                like ? "this request is a like; DELETE takes one back" : "this request takes a like back; POST likes";
        request.query().requireOnly(request.hasPath(POST) ? Set.of(USER) : Set.of(USER, POST), is);
        for (String header : METHOD_OVERRIDES) {
            if (request.header(header) != null) {
                throw ProblemException.field(header, header + ": not obeyed (" + is + ")");
            }
        }
        if (request.body().length > 0
                && !JsonFields.read(request.body()).isWithin(Map.of("action", like ? "like" : "unlike"))) {
            throw ProblemException.field("body", "body: says something else than the request (" + is + ")");
        }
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

    /** Answers the request: 201 for a new like, else 200, with the session after the tap. */
    private record Answer(TapRequest tap, Session session, Responder responder, TapCounters counters)
            implements TapService.Reply {
        @Override
        public Executor executor() {
            return responder.executor();
        }

        @Override
        public String keyName() {
            return TapFields.KEY_HEADER;
        }

        @Override
        public void taken(TapAnswer answer) {
            counters.count(Via.HTTP, tap.like(), answer.counted());
            boolean created = answer.outcome().liked() && answer.outcome().kind() == TapOutcome.Kind.CHANGED;
            Response response = Response.of(created ? Status.CREATED : Status.OK, Headers.TAP, answer.json())
                    .with(Headers.SESSION, SessionToken.encode(tap.user(), answer.addTo(session)));
            if (tap.strict()) {
                response.with(TapService.APPLIED, TapService.STRICT);
            }
            responder.respond(answer.replayed() ? response.with(TapService.REPLAYED, "true") : response);
        }

        @Override
        public void refuse(ProblemException problem) {
            counters.count(Via.HTTP, tap.like(), TapAnswer.counted(problem));
            responder.refuse(problem);
        }
    }
}
