package dev.likewise.simulations.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
import dev.likewise.simulations.chaos.check.IndexedHistory.Pair;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A simulated user's app, which taps, reads and records each request in the history. Not thread-safe. */
final class Client {
    private static final String SESSION = "Likewise-Session";
    private static final String REPLAYED = "Idempotent-Replayed";

    private final RunContext context;
    private final String user;
    private final boolean usesSession;
    private String session = "";

    /** @param usesSession whether the client sends its session with each request */
    Client(RunContext context, String user, boolean usesSession) {
        this.context = context;
        this.user = user;
        this.usesSession = usesSession;
    }

    String user() {
        return user;
    }

    /**
     * Sends one like or unlike, without retrying.
     *
     * @param key the idempotency key, or an empty string for none
     */
    OperationResult tap(Site site, String post, boolean like, String key) throws InterruptedException {
        return tap(site, post, like, key, "");
    }

    /**
     * @param reaction the like's reaction, or an empty string for none
     */
    OperationResult tap(Site site, String post, boolean like, String key, String reaction) throws InterruptedException {
        HttpRequest.Builder request = request(site, "/v1/posts/" + Http.encode(post) + "/likes");
        if (!key.isEmpty()) {
            request.header("Idempotency-Key", key);
        }
        if (reaction.isEmpty()) {
            request.method(like ? "POST" : "DELETE", BodyPublishers.noBody());
        } else {
            Http.withJson(request, "POST", Map.of("reaction", reaction));
        }
        context.tapped().add(new Pair(post, user));
        long begin = context.recorder().now();
        Optional<HttpResponse<String>> response = context.send(request.build());
        long end = context.recorder().now();
        int status = response.map(HttpResponse::statusCode).orElse(0);
        OperationResult outcome = OperationResult.of(status);
        boolean changed = false;
        long count = -1;
        String version = "";
        String durability = "";
        if (outcome == OperationResult.OK) {
            JsonNode json = Http.json(response.orElseThrow().body());
            changed = json.path("changed").asBoolean();
            // A replayed response has an outdated count.
            boolean replayed = response.get().headers().firstValue(REPLAYED).isPresent();
            count = replayed ? -1 : json.path("count").asLong(-1);
            durability = json.path("durability").asText();
            version = json.path("version").asText();
            updateSession(response.get());
        }
        context.recorder()
                .add(new HistoryEvent.Tap(
                        site.name(),
                        user,
                        post,
                        like,
                        usesSession,
                        begin,
                        end,
                        outcome,
                        status,
                        changed,
                        count,
                        version,
                        durability,
                        reaction));
        return outcome;
    }

    /** Reads a count, and records it if the request succeeds. */
    void read(Site site, String post) throws InterruptedException {
        HttpRequest request =
                request(site, "/v1/posts/" + Http.encode(post) + "/likes").GET().build();
        long begin = context.recorder().now();
        Optional<HttpResponse<String>> response = context.send(request);
        long end = context.recorder().now();
        if (response.isEmpty() || response.get().statusCode() != 200) {
            return;
        }
        updateSession(response.get());
        JsonNode json = Http.json(response.get().body());
        if (json.has("unavailable")) {
            return;
        }
        context.recorder()
                .add(new HistoryEvent.Read(
                        site.name(),
                        user,
                        post,
                        usesSession,
                        begin,
                        end,
                        json.path("count").asLong(),
                        json.path("liked").asBoolean(),
                        context.recorder().at(Instant.parse(json.path("as_of").asText(Instant.EPOCH.toString())))));
    }

    private HttpRequest.Builder request(Site site, String path) {
        HttpRequest.Builder request = Http.request(site.url() + path);
        if (!user.isEmpty()) {
            request.header("X-User-Id", user);
        }
        if (!session.isEmpty()) {
            request.header(SESSION, session);
        }
        return request;
    }

    private void updateSession(HttpResponse<String> response) {
        if (usesSession) {
            session = response.headers().firstValue(SESSION).orElse(session);
        }
    }
}
