package dev.likewise.node.http.likes;

import dev.likewise.node.http.auth.VisitorTokens;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Cors;
import dev.likewise.node.http.server.HttpCounters.VisitorEvent;
import dev.likewise.node.http.server.Json;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** {@code POST /v1/visitors}: gives a browser an identity, or renews the token of its identity. Writes nothing. */
final class VisitorRoute implements Route {
    private static final String CHALLENGE = "challenge";
    private static final String NONCE = "nonce";

    private final Services services;
    private final RateLimits rates;
    private final Cors cors;

    VisitorRoute(Services services, RateLimits rates, Cors cors) {
        this.services = services;
        this.rates = rates;
        this.cors = cors;
    }

    @Override
    public void handle(Request request, Responder responder) {
        VisitorTokens tokens = services.credentials().requireVisitors();
        requireAllowedPage(request);
        Instant now = services.clock().instant();
        Optional<String> proven = proven(request, tokens, now);
        String caller = request.caller().user();
        boolean renews = VisitorTokens.isVisitor(caller);
        VisitorTokens.Issued issued = tokens.issue(renews ? caller : newVisitor(request, tokens, proven, now), now);
        services.counters().visitors().count(renews ? VisitorEvent.RENEWED : VisitorEvent.NEW);
        responder.respond(Response.of(
                renews ? HttpResponseStatus.OK : HttpResponseStatus.CREATED, Answers.TAP, Json.object(json -> {
                    json.writeStringField("token", issued.token());
                    json.writeStringField("expires_at", Answers.rfc3339(issued.expiresAt()));
                })));
    }

    /**
     * A browser sends a POST without a body for any page, with no preflight. A foreign page cannot read the token, but
     * it could use up the new visitors of its readers' addresses.
     */
    private void requireAllowedPage(Request request) {
        String site = request.header("sec-fetch-site");
        if (site != null && !site.equals("same-origin") && !cors.allows(request.header(HttpHeaderNames.ORIGIN))) {
            throw ProblemException.field(
                    ProblemType.FOREIGN_REQUEST,
                    "Origin",
                    "Origin: a page of another origin (expected: one of cors-origins)");
        }
    }

    /** The visitor of the solved challenge in the body; empty if there is none. */
    private static Optional<String> proven(Request request, VisitorTokens tokens, Instant now) {
        if (request.body().length == 0) {
            return Optional.empty();
        }
        JsonFields body = JsonFields.read(request.body());
        body.requireOnly(Set.of(CHALLENGE, NONCE));
        String challenge = body.has(CHALLENGE) ? body.text(CHALLENGE) : "";
        return tokens.solved(challenge, body.has(NONCE) ? body.text(NONCE) : "", now);
    }

    private String newVisitor(Request request, VisitorTokens tokens, Optional<String> proven, Instant now) {
        if (proven.isEmpty() && tokens.workBits() > 0) {
            services.counters().visitors().count(VisitorEvent.CHALLENGED);
            throw new ProblemException(
                            ProblemType.WORK_REQUIRED,
                            "no solved challenge (expected: challenge and nonce, so that the SHA-256 of"
                                    + " challenge:nonce begins with " + tokens.workBits() + " zero bits)")
                    .saying(CHALLENGE, tokens.challenge(now))
                    .saying("bits", tokens.workBits());
        }
        rates.countNewVisitor(request);
        return proven.orElseGet(VisitorTokens::newVisitor);
    }
}
