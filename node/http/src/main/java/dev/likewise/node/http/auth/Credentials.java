package dev.likewise.node.http.auth;

import dev.likewise.crdt.Ids;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.Dispatcher.Authenticator;
import dev.likewise.node.http.server.HttpException;
import dev.likewise.node.http.server.Request;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Optional;
import java.util.function.Consumer;

/** Identifies callers, and rejects those that lack a required user or scope. Thread-safe and non-blocking. */
public interface Credentials extends Authenticator {
    /**
     * Identifies the caller by a token from a socket message.
     *
     * @param next receives the caller on {@link Requester#executor}; not called if the token is rejected
     * @throws ServiceException if the token is rejected immediately, or this node does not use tokens
     */
    void identify(String token, Requester requester, Consumer<Caller> next);

    /**
     * Returns the caller of a request that has a valid token, which is a user whom the request names or else the bearer.
     *
     * @throws ServiceException 403 if the bearer may not act for the named user
     */
    default Caller callerOf(Request request, Caller bearer) {
        return bearer;
    }

    /** Whether the headers have a back end's token that has been verified before. Never verifies a signature. */
    default boolean isKnownBackEnd(HttpHeaders headers) {
        return false;
    }

    /** Returns the visitor token service with the current keys; empty without {@code auth visitor}. */
    Optional<VisitorTokens> visitors();

    /** @throws ServiceException 404 without {@code auth visitor} */
    default VisitorTokens requireVisitors() {
        return visitors()
                .orElseThrow(
                        () -> new ServiceException(
                                ErrorCode.NOT_FOUND,
                                "visitors are not enabled on this node (expected: a node with auth visitor, or auth jwt,visitor)"));
    }

    /**
     * Returns the authenticator for {@code private-reads}, which rejects anonymous callers unless the route is
     * {@linkplain dev.likewise.node.http.server.RouteSpec#allowAnyone exempt}. It covers writes too, because
     * their responses contain counts.
     */
    default Authenticator rejectingAnonymous() {
        return (request, requester, next) -> {
            if (!request.spec().open() && areMissing(request)) {
                throw missing();
            }
            identify(request, requester, next);
        };
    }

    /** Whether the request lacks the credentials that this node requires. */
    boolean areMissing(Request request);

    /** Returns the error for a request that requires a user but has none. */
    ServiceException missing();

    /**
     * Returns the user of the request.
     *
     * @throws ServiceException if the caller is anonymous
     */
    default String requireUser(Request request) {
        String user = request.caller().user();
        if (user == null) {
            throw missing();
        }
        return user;
    }

    /**
     * Returns the user of a request that requires an account. A visitor does not qualify, because anyone can become
     * one.
     *
     * @throws ServiceException as {@link #requireUser}; 403 for a visitor
     */
    default String requireAccount(Request request) {
        String user = requireUser(request);
        if (Ids.isVisitor(user)) {
            throw new HttpException(
                            ErrorCode.INSUFFICIENT_SCOPE, "the user is a visitor (expected: a user with an account)")
                    .withHeader("WWW-Authenticate", "Bearer error=\"insufficient_scope\"");
        }
        return user;
    }

    /**
     * Checks that the caller has a scope. Only callers with a token can lack one.
     *
     * @throws ServiceException 401 for an anonymous caller, 403 for a user without the scope
     */
    default void requireScope(Request request, String scope) {
        if (!request.caller().has(scope)) {
            throw lacksScope(request, scope);
        }
    }

    /** Returns the error for a caller without a scope. */
    default ServiceException lacksScope(Request request, String scope) {
        return request.caller().user() == null ? missing() : BearerCredentials.insufficientScope(scope);
    }

    /** Writes a command that the Redis port has refused to the audit log. */
    default void recordRefusal(Client client, Caller caller, String command, String reason) {}
}
