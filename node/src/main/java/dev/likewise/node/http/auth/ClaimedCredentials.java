package dev.likewise.node.http.auth;

import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HeaderNames;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * {@code auth none}, for development: trusts the user id in a request, and grants every scope. The id is raw UTF-8 in
 * the header, or percent-encoded in the query. Under {@code auth none,visitor}, a request that names no user may
 * have the token of a visitor. All other tokens are ignored.
 */
public final class ClaimedCredentials implements Credentials {
    private static final String HEADER = "X-User-Id";
    private static final String PARAMETER = "user";
    private static final String IN_QUERY = "the user in the address, percent-encoded, as ?user=J%C3%B6rg";
    private static final Caller ANONYMOUS = new Caller(null, Set.of(), true);

    private final Optional<BearerCredentials> ofVisitors;

    /** Without visitors. */
    public ClaimedCredentials() {
        this(Optional.empty());
    }

    ClaimedCredentials(Optional<BearerCredentials> ofVisitors) {
        this.ofVisitors = ofVisitors;
    }

    @Override
    public void identify(Request request, Awaiting asker, Runnable next) {
        String user = user(request);
        if (user == null && ofVisitors.isPresent() && hasVisitorToken(request)) {
            ofVisitors.get().identify(request, asker, next);
            return;
        }
        request.setCaller(user == null ? ANONYMOUS : new Caller(user, Set.of(), true));
        next.run();
    }

    @Override
    public void identify(String token, Awaiting asker, Consumer<Caller> next) {
        if (ofVisitors.isEmpty() || !VisitorTokens.isToken(token)) {
            throw ProblemException.field("token", "token: this node uses no tokens (expected: ?user= in the address)");
        }
        ofVisitors.get().identify(token, asker, next);
    }

    private static boolean hasVisitorToken(Request request) {
        try {
            String token = BearerCredentials.tokenOf(request);
            return token != null && VisitorTokens.isToken(token);
        } catch (ProblemException otherScheme) {
            return false;
        }
    }

    @Override
    public Optional<VisitorTokens> visitors() {
        return ofVisitors.flatMap(BearerCredentials::visitors);
    }

    private static String user(Request request) {
        String header = request.onlyHeader(HeaderNames.USER_ID, HEADER);
        String parameter = request.query().text(PARAMETER);
        if (header == null) {
            return parameter == null ? null : Query.checkedId(PARAMETER, parameter);
        }
        if (header.indexOf('?') >= 0) {
            throw ProblemException.field(
                    HEADER,
                    HEADER + ": has a question mark, which many clients send in place of a character that is not ASCII"
                            + " (expected: " + IN_QUERY + ")");
        }
        String user = Query.checkedId(HEADER, Query.decodeHeader(HEADER, header, IN_QUERY));
        if (parameter != null && !parameter.equals(user)) {
            throw ProblemException.field(PARAMETER, "user: not the one in X-User-Id");
        }
        return user;
    }

    /** An anonymous caller may do everything that needs no user. */
    @Override
    public boolean areMissing(Request request) {
        return false;
    }

    @Override
    public ProblemException missing() {
        return ProblemException.field(PARAMETER, "user: missing (expected: the header X-User-Id, or ?user=)");
    }
}
