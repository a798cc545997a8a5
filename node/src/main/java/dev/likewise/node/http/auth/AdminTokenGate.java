package dev.likewise.node.http.auth;

import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.HttpCounters.TokenFault;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.security.WatchedFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Set;

/**
 * Admits requests that have the admin token. No foreign page has it, so {@code Host} and {@code Origin} need no check.
 *
 * <p>Health checks are open, because supervisors have no place for a secret. The console's files are open, because a
 * browser has no token until the page asks for it. Those files hold no data.
 */
final class AdminTokenGate implements Gate {
    private static final Set<String> OPEN = Set.of("/healthz", "/readyz", "/", "/moderation");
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
        String given = BearerCredentials.tokenOf(request);
        if (given == null) {
            throw BearerCredentials.missingToken();
        }
        if (!token.current().matches(given)) {
            counters.refused().count(TokenFault.ADMIN);
            throw BearerCredentials.invalid("not the token of this port");
        }
    }

    /** The one token of an admin port. Immutable. */
    static final class AdminToken {
        private static final int BYTES_MIN = 16;
        private static final int BYTES_MAX = 1_024;

        private final byte[] token;

        private AdminToken(byte[] token) {
            this.token = token;
        }

        /** Reads the token from a file with one line of ASCII without spaces. Blocks. */
        static AdminToken read(Path path) throws KeyFileException {
            SecretFile file = new SecretFile(
                    "admin-token-file",
                    path,
                    "a file with one line of " + BYTES_MIN + " to " + BYTES_MAX
                            + " printable characters without spaces");
            byte[] token = file.read();
            if (token.length < BYTES_MIN || token.length > BYTES_MAX) {
                throw file.wrong("holds " + token.length + " bytes", null);
            }
            for (byte b : token) {
                if (b <= ' ' || b > '~') {
                    throw file.wrong("holds something else than such characters", null);
                }
            }
            return new AdminToken(token);
        }

        /** Compares in constant time. */
        boolean matches(String given) {
            return MessageDigest.isEqual(token, given.getBytes(StandardCharsets.ISO_8859_1));
        }
    }
}
