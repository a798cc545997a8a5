package dev.likewise.node.feature.visitors;

import dev.likewise.crdt.Ids;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.RateSettings;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.auth.VisitorTokens;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.Responses;
import dev.likewise.node.telemetry.EnumCounters;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.ObjIntConsumer;

/** {@code POST /v1/visitors}: issues an identity to a browser, or renews its token. Writes nothing to the store. */
final class VisitorRoute implements Route {

    private final Services services;
    private final EnumCounters<VisitorEvent> events;
    private final ObjIntConsumer<Request> limit;

    private record Solution(Optional<String> challenge, Optional<String> nonce) {}

    private record TokenResponse(String token, Instant expiresAt) {}

    VisitorRoute(Services services, EnumCounters<VisitorEvent> events) {
        this.services = services;
        this.events = events;
        RateSettings settings = services.settings().rates();
        RateLimits rates = services.rates();
        this.limit = rates.byAddress(
                "rate-visitors",
                rates.perAddressAndNetwork(
                        "new visitors", settings.visitorsPerHour(), Duration.ofHours(1), settings.visitorsBurst()));
    }

    @Override
    public void handle(Request request, Responder responder) {
        VisitorTokens tokens = services.credentials().requireVisitors();
        requireAllowedOrigin(request);
        Instant now = services.clock().instant();
        Optional<String> solvedVisitor = solvedVisitor(request, tokens, now);
        String caller = request.caller().user();
        boolean isRenewal = Ids.isVisitor(caller);
        VisitorTokens.Issued issued =
                tokens.issue(isRenewal ? caller : newVisitor(request, tokens, solvedVisitor, now), now);
        events.count(isRenewal ? VisitorEvent.RENEWED : VisitorEvent.NEW);
        responder.respond(Response.of(
                isRenewal ? HttpResponseStatus.OK : HttpResponseStatus.CREATED,
                Responses.TAP,
                Json.bytes(new TokenResponse(issued.token(), issued.expiresAt()))));
    }

    /**
     * Rejects cross-origin requests, because a browser sends a POST without a body from any page without a preflight.
     * Such a page cannot read the token, but it could exhaust the new-visitor quota of its readers' addresses.
     */
    private void requireAllowedOrigin(Request request) {
        String site = request.header("sec-fetch-site");
        if (site != null
                && !site.equals("same-origin")
                && !services.cors().allows(request.header(HttpHeaderNames.ORIGIN))) {
            throw ServiceException.field(
                    ErrorCode.FOREIGN_REQUEST,
                    "Origin",
                    "Origin: a page of another origin (expected: one of cors-origins)");
        }
    }

    /** Returns the visitor whose challenge the body solves, or empty if there is none. */
    private static Optional<String> solvedVisitor(Request request, VisitorTokens tokens, Instant now) {
        if (request.body().length == 0) {
            return Optional.empty();
        }
        Solution body = JsonBody.read(request.body(), Solution.class);
        return tokens.verifySolution(body.challenge().orElse(""), body.nonce().orElse(""), now);
    }

    private String newVisitor(Request request, VisitorTokens tokens, Optional<String> solvedVisitor, Instant now) {
        if (solvedVisitor.isEmpty() && tokens.workBits() > 0) {
            events.count(VisitorEvent.CHALLENGED);
            throw new ServiceException(
                            ErrorCode.WORK_REQUIRED,
                            "no solved challenge (expected: challenge and nonce, so that the SHA-256 of"
                                    + " challenge:nonce begins with " + tokens.workBits() + " zero bits)")
                    .withDetail("challenge", tokens.challenge(now))
                    .withDetail("bits", tokens.workBits());
        }
        limit.accept(request, 1);
        return solvedVisitor.orElseGet(VisitorTokens::newVisitor);
    }
}
