package dev.likewise.node.http.auth;

import dev.likewise.node.config.Settings.JwtSettings;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How callers are identified, and what they may see.
 *
 * @param jwt how the tokens of accounts are checked; empty without {@code auth jwt}
 * @param adminTokenFile holds the token of the admin port; without it, that port must listen on loopback
 * @param visitors empty without {@code auth visitor}
 */
public record AuthSettings(
        Optional<JwtSettings> jwt,
        LikersVisibility likersVisibility,
        Optional<Path> adminTokenFile,
        Optional<Visitors> visitors) {
    /** Trusts every caller, and shows likers to users. */
    public static final AuthSettings NONE =
            new AuthSettings(Optional.empty(), LikersVisibility.USERS, Optional.empty());

    /** Settings without visitors. */
    public AuthSettings(Optional<JwtSettings> jwt, LikersVisibility likersVisibility, Optional<Path> adminTokenFile) {
        this(jwt, likersVisibility, adminTokenFile, Optional.empty());
    }

    /** Whether only a signed token names a user. If not, this is {@code auth none}, which trusts every caller. */
    public boolean needsTokens() {
        return jwt.isPresent() || visitors.filter(each -> !each.besideClaims()).isPresent();
    }

    /**
     * How visitors get their tokens.
     *
     * @param makesKey whether the node makes the key file if it is missing
     * @param workBits the zero bits of the proof of work; 0 for no proof
     * @param besideClaims whether this is {@code auth none,visitor}
     */
    public record Visitors(Path keyFile, boolean makesKey, long ttlMillis, int workBits, boolean besideClaims) {}

    /** The callers that may list the likers of a post. */
    public enum LikersVisibility {
        /** All callers, including anonymous ones. */
        EVERYONE,
        /** Users with an account. Visitors and anonymous callers still see the sample beside a count. */
        USERS,
        /** Callers with the scope {@link #SCOPE_NAME}. The sample needs the scope too. */
        SCOPE;

        public static final String SCOPE_NAME = "likers:read";
    }
}
