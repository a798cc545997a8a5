package dev.likewise.node.http.server;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a credential of the admin port may do. Each route declares its roles with {@link RouteSpec#allow}. No role
 * includes another, except that {@link #ADMIN} may call every route.
 */
public enum Role {
    /** Reads {@code /metrics}. */
    METRICS,
    /** Reads the state of nodes and of the cluster, and changes nothing. */
    OPERATOR,
    /** Moderates on the public port, where the audit log records it. No credential has this role. */
    MODERATOR("moderate"),
    /** Reads the change feed and exports. */
    FEED("events:read", "events:everything"),
    /** Opens the link over which a gateway serves its clients. */
    GATEWAY,
    /** Erases users and posts, and exports one user at a time. It reads the cell map to find their data. */
    PRIVACY,
    /** Copies the store. */
    BACKUP,
    /** Does everything. */
    ADMIN;

    @SuppressWarnings("ImmutableEnumChecker") // From List.of.
    private final List<String> scopes;

    Role(String... scopes) {
        this.scopes = List.of(scopes);
    }

    /** Returns the roles that a credential can have. */
    public static List<Role> ofCredentials() {
        return Stream.of(values()).filter(role -> role != MODERATOR).toList();
    }

    /** Returns the role of a credential with this {@link #label}. */
    public static Optional<Role> of(String label) {
        return ofCredentials().stream()
                .filter(role -> role.label().equals(label))
                .findFirst();
    }

    /** Returns the name in the credentials file and in messages. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the scopes that give a signed token this role. Only the roles whose routes the public port also offers
     * have any, so an identity provider cannot grant more through the admin port.
     */
    public List<String> scopes() {
        return scopes;
    }
}
