package dev.likewise.cli.client;

import java.util.Optional;

/**
 * The user of a call.
 *
 * @param user for nodes with {@code auth none}; ignored if there is a token
 * @param token a bearer token
 * @param session the {@code Likewise-Session} of the user's last answer
 */
public record Who(Optional<String> user, Optional<String> token, Optional<String> session) {
    public static final Who ANONYMOUS = new Who(Optional.empty(), Optional.empty(), Optional.empty());

    public static Who user(String user) {
        return new Who(Optional.of(user), Optional.empty(), Optional.empty());
    }

    public boolean isKnown() {
        return user.isPresent() || token.isPresent();
    }

    /** The same user with the session of a later answer, if it has one. */
    public Who withSession(Optional<String> later) {
        return later.isPresent() ? new Who(user, token, later) : this;
    }

    /**
     * A call of this user. A user id that does not fit into a header goes into the query.
     *
     * @param path its segments; each may have any character
     */
    HttpCall call(String method, String... path) {
        HttpCall call = HttpCall.of(method, path);
        if (token.isPresent()) {
            call.withHeader("Authorization", "Bearer " + token.get());
        } else if (user.isPresent() && fitsHeader(user.get())) {
            call.withHeader("X-User-Id", user.get());
        } else if (user.isPresent()) {
            call.withQuery("user", user.get());
        }
        session.ifPresent(value -> call.withHeader("Likewise-Session", value));
        return call;
    }

    /**
     * Nodes refuse a question mark in the header, because many clients send one in place of a character that is not
     * ASCII.
     */
    private static boolean fitsHeader(String user) {
        return HttpCall.isPrintableAscii(user) && user.equals(user.trim()) && user.indexOf('?') < 0;
    }
}
