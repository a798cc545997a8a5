package dev.likewise.node.http.auth;

import dev.likewise.node.config.Settings.JwtSettings;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How callers are identified, and what they may see.
 *
 * @param jwt how tokens are checked; empty for {@code auth none}, which trusts every caller
 * @param adminTokenFile holds the token of the admin port; without it, that port must listen on loopback
 */
public record AuthSettings(
        Optional<JwtSettings> jwt, LikersVisibility likersVisibility, Optional<Path> adminTokenFile) {
    /** Trusts every caller, and shows likers to users. */
    public static final AuthSettings NONE =
            new AuthSettings(Optional.empty(), LikersVisibility.USERS, Optional.empty());

    /** The callers that may list the likers of a post. */
    public enum LikersVisibility {
        /** All callers, including anonymous ones. */
        EVERYONE,
        /** Identified users. Anonymous callers still see the sample beside a count. */
        USERS,
        /** Callers with the scope {@link #SCOPE_NAME}. The sample needs the scope too. */
        SCOPE;

        public static final String SCOPE_NAME = "likers:read";
    }
}
