package dev.likewise.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Remembers the session tokens of recent users, and makes each user's writes take turns. A node derives the next token
 * from the one in the request, so of two concurrent writes, even to different posts, the session would keep only one.
 * Thread-safe.
 */
final class Sessions {
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9_-]{1,512}");

    private final int usersMax;
    private final Map<String, String> tokens = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<String, CompletableFuture<Void>> lastWrites = new ConcurrentHashMap<>();

    Sessions(int usersMax) {
        this.usersMax = usersMax;
    }

    synchronized Optional<String> get(String user) {
        return Optional.ofNullable(tokens.get(user));
    }

    /** Stores a token unless it is obviously damaged, in which case it might not even be a valid header. */
    void restore(String user, String token) {
        if (TOKEN.matcher(token).matches()) {
            put(user, token);
        }
    }

    synchronized void put(String user, String token) {
        tokens.put(user, token);
        if (tokens.size() > usersMax) {
            tokens.remove(tokens.keySet().iterator().next());
        }
    }

    synchronized void discard(String user, String token) {
        tokens.remove(user, token);
    }

    /**
     * Returns a future that completes when the user's earlier writes have ended.
     *
     * @param ended must complete when this write has ended, and not before its turn
     */
    CompletableFuture<Void> turnToWrite(String user, CompletableFuture<Void> ended) {
        CompletableFuture<Void> previous = lastWrites.put(user, ended);
        ended.thenRun(() -> lastWrites.remove(user, ended));
        return previous == null ? CompletableFuture.completedFuture(null) : previous;
    }
}
