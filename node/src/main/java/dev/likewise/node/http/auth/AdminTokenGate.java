package dev.likewise.node.http.auth;

import dev.likewise.node.api.Requester;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.Dispatcher.Authenticator;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.security.WatchedFiles;
import java.util.Set;

/**
 * Admits requests that carry an admin token. A cross-origin page cannot have one, so {@code Host} and {@code Origin}
 * need not be checked.
 *
 * <p>Health checks are exempt, because supervisors cannot supply a secret. The console's static files, which contain no
 * data, are exempt because a browser has no token until the page prompts for it.
 */
final class AdminTokenGate implements Gate, Authenticator {
    private static final Set<String> EXEMPT_PATHS = Set.of("/healthz", "/readyz", "/", "/moderation");
    private static final String CONSOLE = "/console/";
    private static final Caller OPERATOR_RIGHTS = new Caller(null, Set.of(), true);

    private final WatchedFiles<AdminTokens> tokens;
    private final HttpCounters counters;

    AdminTokenGate(WatchedFiles<AdminTokens> tokens, HttpCounters counters) {
        this.tokens = tokens;
        this.counters = counters;
    }

    @Override
    public void check(Request request) {
        if (isExempt(request)) {
            return;
        }
        String given = BearerCredentials.tokenOf(request);
        if (given == null) {
            throw BearerCredentials.missingToken();
        }
        if (!tokens.current().contains(given)) {
            counters.rejected().count(TokenFault.ADMIN);
            throw BearerCredentials.invalid("not a valid admin token");
        }
    }

    /** Identifies an operator, whose rights are revoked when the token is removed from the file. */
    @Override
    public void identify(Request request, Requester requester, Runnable next) {
        if (!isExempt(request)) {
            String given = BearerCredentials.tokenOf(request);
            request.setCaller(
                    OPERATOR_RIGHTS.revokedWhen(() -> !tokens.current().contains(given)));
        }
        next.run();
    }

    private static boolean isExempt(Request request) {
        return EXEMPT_PATHS.contains(request.template()) || request.template().startsWith(CONSOLE);
    }
}
