package dev.likewise.simulations.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.Entry;
import dev.likewise.simulations.chaos.check.Entry.Outcome;
import dev.likewise.simulations.chaos.check.Observed.Pair;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** One user's app. It taps and reads, and records each call in the history. Not thread-safe. */
final class Client {
    private static final String SESSION = "Likewise-Session";
    private static final String REPLAYED = "Idempotent-Replayed";

    private final Stage stage;
    private final String user;
    private final boolean carries;
    private String session = "";

    /** @param carries whether the client sends its session with each request */
    Client(Stage stage, String user, boolean carries) {
        this.stage = stage;
        this.user = user;
        this.carries = carries;
    }

    String user() {
        return user;
    }

    /**
     * Likes or unlikes, once.
     *
     * @param key the idempotency key, or empty for none
     */
    Outcome tap(Site site, String post, boolean like, String key) throws InterruptedException {
        return tap(site, post, like, key, "");
    }

    /** @param reaction of a like, or empty for none */
    Outcome tap(Site site, String post, boolean like, String key, String reaction) throws InterruptedException {
        HttpRequest.Builder request = request(site, "/v1/posts/" + Http.encode(post) + "/likes");
        if (!key.isEmpty()) {
            request.header("Idempotency-Key", key);
        }
        if (reaction.isEmpty()) {
            request.method(like ? "POST" : "DELETE", BodyPublishers.noBody());
        } else {
            Http.withJson(request, "POST", Map.of("reaction", reaction));
        }
        stage.tapped().add(new Pair(post, user));
        long begin = stage.recorder().now();
        Optional<HttpResponse<String>> answer = stage.http().send(request.build());
        long end = stage.recorder().now();
        int status = answer.map(HttpResponse::statusCode).orElse(0);
        Outcome outcome = Outcome.of(status);
        boolean changed = false;
        long count = -1;
        String version = "";
        String durability = "";
        if (outcome == Outcome.OK) {
            JsonNode said = Http.json(answer.orElseThrow().body());
            changed = said.path("changed").asBoolean();
            // A repeated answer has the count of an earlier time.
            boolean repeated = answer.get().headers().firstValue(REPLAYED).isPresent();
            count = repeated ? -1 : said.path("count").asLong(-1);
            durability = said.path("durability").asText();
            version = said.path("version").asText();
            keep(answer.get());
        }
        stage.recorder()
                .add(new Entry.Tap(
                        site.name(),
                        user,
                        post,
                        like,
                        carries,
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

    /** Reads a count, and records it if the node answers. */
    void read(Site site, String post) throws InterruptedException {
        HttpRequest request =
                request(site, "/v1/posts/" + Http.encode(post) + "/likes").GET().build();
        long begin = stage.recorder().now();
        Optional<HttpResponse<String>> answer = stage.http().send(request);
        long end = stage.recorder().now();
        if (answer.isEmpty() || answer.get().statusCode() != 200) {
            return;
        }
        keep(answer.get());
        JsonNode said = Http.json(answer.get().body());
        stage.recorder()
                .add(new Entry.Read(
                        site.name(),
                        user,
                        post,
                        carries,
                        begin,
                        end,
                        said.path("count").asLong(),
                        said.path("liked").asBoolean(),
                        stage.recorder().at(Instant.parse(said.path("as_of").asText()))));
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

    private void keep(HttpResponse<String> answer) {
        if (carries) {
            session = answer.headers().firstValue(SESSION).orElse(session);
        }
    }
}
