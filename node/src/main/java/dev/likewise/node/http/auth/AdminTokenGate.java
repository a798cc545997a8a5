package dev.likewise.node.http.auth;

import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.Dispatcher.Identification;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.security.WatchedFiles;
import java.util.Set;

/**
 * Admits requests that have an admin token. No foreign page has one, so {@code Host} and {@code Origin} need no check.
 *
 * <p>Health checks are open, because supervisors have no place for a secret. The console's files are open, because a
 * browser has no token until the page asks for it. Those files hold no data.
 */
final class AdminTokenGate implements Gate, Identification {
    private static final Set<String> OPEN = Set.of("/healthz", "/readyz", "/", "/moderation");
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
        if (isOpen(request)) {
            return;
        }
        String given = BearerCredentials.tokenOf(request);
        if (given == null) {
            throw BearerCredentials.missingToken();
        }
        if (!tokens.current().contains(given)) {
            counters.refused().count(TokenFault.ADMIN);
            throw BearerCredentials.invalid("not the token of this port");
        }
    }

    /** Identifies an operator whose rights end when the token is removed from the file. */
    @Override
    public void identify(Request request, Awaiting asker, Runnable next) {
        if (!isOpen(request)) {
            String given = BearerCredentials.tokenOf(request);
            request.setCaller(
                    OPERATOR_RIGHTS.revokedWhen(() -> !tokens.current().contains(given)));
        }
        next.run();
    }

    private static boolean isOpen(Request request) {
        return OPEN.contains(request.template()) || request.template().startsWith(CONSOLE);
    }
}
