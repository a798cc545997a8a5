package dev.likewise.client;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The session tokens of the most recently active users. Thread-safe. */
final class Sessions {
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9_-]{1,512}");
    private static final int PREDECESSORS_MAX = 16;

    /** @param predecessors the hashes of the tokens that this one has replaced, newest first */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and a list would take five times the memory
    private record Session(String token, int[] predecessors) {}

    private final int usersMax;
    private final Map<String, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);

    Sessions(int usersMax) {
        this.usersMax = usersMax;
    }

    synchronized Optional<String> get(String user) {
        return Optional.ofNullable(sessions.get(user)).map(Session::token);
    }

    /**
     * Stores a token from the application, unless this client has seen a later one. A browser's concurrent requests
     * carry the same cookie, which the first of them makes stale.
     */
    synchronized void restore(String user, String token) {
        Session known = sessions.get(user);
        if (known == null || Arrays.stream(known.predecessors).noneMatch(hash -> hash == token.hashCode())) {
            put(user, token);
        }
    }

    /** Ignores a token that is obviously damaged, because it might not even be a valid header. */
    synchronized void put(String user, String token) {
        Session old = sessions.get(user);
        if (!TOKEN.matcher(token).matches() || (old != null && old.token.equals(token))) {
            return;
        }
        IntStream predecessors = old == null
                ? IntStream.empty()
                : IntStream.concat(IntStream.of(old.token.hashCode()), Arrays.stream(old.predecessors));
        sessions.put(
                user, new Session(token, predecessors.limit(PREDECESSORS_MAX).toArray()));
        if (sessions.size() > usersMax) {
            sessions.remove(sessions.keySet().iterator().next());
        }
    }

    synchronized void discard(String user, String token) {
        if (get(user).equals(Optional.of(token))) {
            sessions.remove(user);
        }
    }
}
