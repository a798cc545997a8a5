package dev.likewise.node.http.auth;

import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.Dispatcher.Identification;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import java.util.Optional;
import java.util.function.Consumer;

/** Identifies callers, and refuses callers that lack a user or a scope. Safe for all threads; never blocks. */
public interface Credentials extends Identification {
    /**
     * Identifies the caller by a token from a socket message.
     *
     * @param next gets the caller, on {@link Awaiting#executor}; not called if this method throws or refuses
     * @throws ProblemException if the token is refused at once, or this node uses no tokens
     */
    void identify(String token, Awaiting asker, Consumer<Caller> next);

    /** The current keys of visitors; empty without {@code auth visitor}. */
    Optional<VisitorTokens> visitors();

    /** @throws ProblemException 404 without {@code auth visitor} */
    default VisitorTokens requireVisitors() {
        return visitors()
                .orElseThrow(() -> new ProblemException(
                        ProblemType.NOT_FOUND,
                        "this node has no visitors (expected: a node with auth visitor, or auth jwt,visitor)"));
    }

    /** Whether the request's head lacks the credentials that this node asks for. */
    boolean areMissing(Request request);

    /** The problem of a request that needs a user and names none. */
    ProblemException missing();

    /**
     * The user of a request that needs one.
     *
     * @throws ProblemException if it names none
     */
    default String requireUser(Request request) {
        String user = request.caller().user();
        if (user == null) {
            throw missing();
        }
        return user;
    }

    /**
     * The user of a request that needs an account. Everybody can become a visitor, so a visitor is not enough.
     *
     * @throws ProblemException as {@link #requireUser}; 403 for a visitor
     */
    default String requireAccount(Request request) {
        String user = requireUser(request);
        if (VisitorTokens.isVisitor(user)) {
            throw new ProblemException(
                            ProblemType.INSUFFICIENT_SCOPE, "the user is a visitor (expected: a user with an account)")
                    .with("WWW-Authenticate", "Bearer error=\"insufficient_scope\"");
        }
        return user;
    }

    /**
     * Checks that the caller has a scope. Only callers with a token can lack one.
     *
     * @throws ProblemException 401 for an anonymous caller, 403 for a user without the scope
     */
    default void requireScope(Request request, String scope) {
        if (!request.caller().has(scope)) {
            throw request.caller().user() == null ? missing() : BearerCredentials.lacking(scope);
        }
    }
}
