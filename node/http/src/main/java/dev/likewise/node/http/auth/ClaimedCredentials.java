package dev.likewise.node.http.auth;

import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HeaderNames;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Implements {@code auth none}, for development, which trusts the user id in a request and grants every scope. The id
 * is raw UTF-8 in the header, or percent-encoded in the query. Under {@code auth none,visitor}, a request without a
 * user id may carry a visitor token. All other tokens are ignored.
 */
public final class ClaimedCredentials implements Credentials {
    private static final String HEADER = "X-User-Id";
    private static final String PARAMETER = "user";
    private static final String IN_QUERY = "the user in the URL, percent-encoded, as ?user=J%C3%B6rg";
    private static final Caller ANONYMOUS = new Caller(null, Set.of(), true);

    private final Optional<BearerCredentials> visitorCredentials;

    ClaimedCredentials(Optional<BearerCredentials> visitorCredentials) {
        this.visitorCredentials = visitorCredentials;
    }

    @Override
    public void identify(Request request, Requester requester, Runnable next) {
        String user = user(request);
        if (user == null && visitorCredentials.isPresent() && hasVisitorToken(request)) {
            visitorCredentials.get().identify(request, requester, next);
            return;
        }
        request.setCaller(user == null ? ANONYMOUS : new Caller(user, Set.of(), true));
        next.run();
    }

    @Override
    public void identify(String token, Requester requester, Consumer<Caller> next) {
        if (visitorCredentials.isEmpty() || !VisitorTokens.isToken(token)) {
            throw ServiceException.field("token", "token: this node does not use tokens (expected: ?user= in the URL)");
        }
        visitorCredentials.get().identify(token, requester, next);
    }

    private static boolean hasVisitorToken(Request request) {
        try {
            String token = BearerCredentials.tokenOf(request);
            return token != null && VisitorTokens.isToken(token);
        } catch (ServiceException otherScheme) {
            return false;
        }
    }

    @Override
    public Optional<VisitorTokens> visitors() {
        return visitorCredentials.flatMap(BearerCredentials::visitors);
    }

    /**
     * Returns the user whom a request names, or {@code null}.
     *
     * @throws ServiceException 400 if the id is invalid or ambiguous
     */
    static String user(Request request) {
        String header = request.onlyHeader(HeaderNames.USER_ID, HEADER);
        String parameter = request.query().text(PARAMETER);
        if (header == null) {
            return parameter == null ? null : Query.checkedId(PARAMETER, parameter);
        }
        if (header.indexOf('?') >= 0) {
            throw ServiceException.field(
                    HEADER,
                    HEADER + ": has a question mark, which many clients send in place of a character that is not ASCII"
                            + " (expected: " + IN_QUERY + ")");
        }
        String user = Query.checkedId(HEADER, Query.decodeHeader(HEADER, header, IN_QUERY));
        if (parameter != null && !parameter.equals(user)) {
            throw ServiceException.field(PARAMETER, "user: does not match X-User-Id");
        }
        return user;
    }

    /** Returns false, because an anonymous caller may do everything that does not require a user. */
    @Override
    public boolean areMissing(Request request) {
        return false;
    }

    @Override
    public ServiceException missing() {
        return ServiceException.field(PARAMETER, "user: missing (expected: the header X-User-Id, or ?user=)");
    }
}
