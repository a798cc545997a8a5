package dev.likewise.node.http.auth;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.auth.AdminCredentials.Credential;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.Dispatcher.Authenticator;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.http.server.HttpException;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Role;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Admits a request to the admin port if its token has one of the route's roles (ADR 0064). The token is a credential
 * from the file, or a signed token whose scopes grant a role. A cross-origin page has neither, so {@code Host} and
 * {@code Origin} need not be checked.
 *
 * @param signed verifies signed tokens; empty without {@code auth jwt}
 */
record AdminAccess(
        AdminCredentials credentials, Optional<BearerCredentials> signed, HttpCounters counters, AuditLog log)
        implements Gate, Authenticator {

    /** Rejects what it can at once, so that an unauthenticated client learns nothing from the route's own checks. */
    @Override
    public void check(Request request) {
        if (!request.spec().open()) {
            credentialOf(request);
        }
    }

    @Override
    public void identify(Request request, Requester requester, Runnable next) {
        if (request.spec().open()) {
            next.run();
            return;
        }
        Optional<Credential> credential = credentialOf(request);
        if (credential.isPresent()) {
            Credential one = credential.get();
            request.signIn(callerOf(one), one.name(), one.role());
            next.run();
            return;
        }
        Requester logged = requester.onRejection(problem -> requester.reject(
                problem.code() == ErrorCode.UNAUTHORIZED ? log.rejected(request, Caller.ANONYMOUS, problem) : problem));
        logged.guard(() -> signed.orElseThrow().identify(BearerCredentials.tokenOf(request), logged, caller -> {
            String why = "the token of the identity provider has no role here";
            Role role = request.spec().roleOf(caller).orElseThrow(() -> forbidden(request, caller, why));
            request.signIn(caller, caller.user(), role);
            next.run();
        }));
    }

    @Override
    public ServiceException revoked(Request request, ServiceException problem) {
        return log.rejected(request, request.caller(), problem);
    }

    /**
     * Returns the credential of a request, or empty if it has a signed token, which has yet to be verified.
     *
     * @throws ServiceException 401 for any other token, and 403 if the credential has the wrong role
     */
    private Optional<Credential> credentialOf(Request request) {
        Optional<Credential> found;
        Optional<String> revoked = Optional.empty();
        try {
            String token = BearerCredentials.tokenOf(request);
            if (token == null) {
                throw BearerCredentials.missingToken();
            }
            found = credentials.find(token);
            revoked = credentials.nameOf(token);
            if (found.isEmpty() && (signed.isEmpty() || revoked.isPresent() || token.indexOf('.') < 0)) {
                counters.rejected().count(TokenFault.ADMIN);
                throw BearerCredentials.invalid("the token is not in admin-credentials-file");
            }
        } catch (ServiceException e) {
            throw log.rejected(
                    request, revoked.map(name -> callerOf(name, () -> true)).orElse(Caller.ANONYMOUS), e);
        }
        found.filter(one -> one.role() != Role.ADMIN && !request.spec().roles().contains(one.role()))
                .ifPresent(one -> {
                    String who = "the credential " + one.name() + " has the role "
                            + one.role().label();
                    throw forbidden(request, callerOf(one), who);
                });
        return found;
    }

    /** The role has been checked against the route, so the route itself need not check any scope. */
    private Caller callerOf(Credential one) {
        return callerOf(one.name(), () -> credentials.isRevoked(one));
    }

    private static Caller callerOf(String name, BooleanSupplier revoked) {
        return new Caller(null, Set.of(), true, Caller.NO_EXPIRY, revoked, false, name);
    }

    private ServiceException forbidden(Request request, Caller caller, String who) {
        counters.rejected().count(TokenFault.ROLE);
        Set<Role> roles = request.spec().roles();
        String expected = "the role "
                + Stream.concat(roles.stream(), Stream.of(Role.ADMIN))
                        .distinct()
                        .map(Role::label)
                        .collect(Collectors.joining(" or "));
        if (caller.credential() == null) {
            expected += roles.stream()
                    .flatMap(role -> role.scopes().stream())
                    .map(scope -> ", or the scope " + scope)
                    .collect(Collectors.joining());
        }
        return log.rejected(
                request,
                caller,
                new HttpException(ErrorCode.INSUFFICIENT_SCOPE, who + " (expected: " + expected + ")")
                        .withHeader("WWW-Authenticate", "Bearer error=\"insufficient_scope\""));
    }
}
