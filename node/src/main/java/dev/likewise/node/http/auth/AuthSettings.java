package dev.likewise.node.http.auth;

import dev.likewise.node.config.Settings.JwtSettings;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How callers are known, and what they may see and do.
 *
 * @param jwt how tokens are checked; without, everybody is verified: {@code auth none}
 * @param likersVisibility who may see who likes a post
 * @param adminTokenFile the file with the token that the admin port asks for; without, that port has to be on loopback
 */
public record AuthSettings(
        Optional<JwtSettings> jwt, LikersVisibility likersVisibility, Optional<Path> adminTokenFile) {
    /** Believes everybody; likers are shown to users. */
    public static final AuthSettings NONE =
            new AuthSettings(Optional.empty(), LikersVisibility.USERS, Optional.empty());

    /** Who may see who likes a post. */
    public enum LikersVisibility {
        /** Everyone, also nobody in particular. */
        EVERYONE,
        /** Whoever says who they are; the sample of three beside a count is for everyone still. */
        USERS,
        /** Who has the scope {@link #SCOPE_NAME}, and that goes for the sample too. */
        SCOPE;

        /** The scope that shows them. */
        public static final String SCOPE_NAME = "likers:read";
    }
}
