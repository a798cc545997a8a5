package dev.likewise.node.http.auth;

import dev.likewise.node.http.server.Gate;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.security.WatchedFiles;
import java.util.Set;

/**
 * Lets those in who have the admin port's token. No web page has it, so neither {@code Host} nor {@code Origin} matter any
 * more. Whether the node lives and takes requests everybody may ask: what starts nodes has no place for a secret. Everybody
 * may load the console, too, as a browser has no token before a page asks for it; the page holds no data.
 */
final class AdminTokenGate implements Gate {
    private static final Set<String> OPEN = Set.of("/healthz", "/readyz", "/");
    private static final String CONSOLE = "/console/";

    private final WatchedFiles<AdminToken> token;
    private final HttpCounters counters;

    AdminTokenGate(WatchedFiles<AdminToken> token, HttpCounters counters) {
        this.token = token;
        this.counters = counters;
    }

    @Override
    public void check(Request request) {
        if (OPEN.contains(request.template()) || request.template().startsWith(CONSOLE)) {
            return;
        }
        String given = BearerToken.of(request);
        if (given == null) {
            throw Challenges.missing();
        }
        if (!token.current().matches(given)) {
            counters.refused().count(TokenFault.ADMIN);
            throw Challenges.invalid("not the token of this port");
        }
    }
}
