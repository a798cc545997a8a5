package dev.likewise.simulations.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Comment;
import dev.likewise.node.http.comments.CommentIds;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.Entry;
import dev.likewise.simulations.chaos.check.Entry.Act;
import dev.likewise.simulations.chaos.check.Entry.Outcome;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * The people who comment in a run. They change each other's recent comments at any node, so that changes collide. At
 * rest they record what each node shows. Thread-safe.
 */
final class Commenters {
    private static final List<String> POSTS = List.of("commented-0", "commented-1");
    private static final List<String> VERDICTS = List.of("visible", "visible", "pending", "filtered", "restricted");
    private static final String MODERATOR = "moderator";
    private static final int AUTHORS = 10;
    private static final int ATTEMPTS = 3;
    /** Changes go to so many of the newest comments. Some of these are older than a cut, so both sides have them. */
    private static final int RECENT = 30;

    /**
     * A comment that a client has sent.
     *
     * @param answered the comment that it answers; empty for a top comment
     * @param top the top comment of its thread; empty for a top comment
     */
    private record Sent(String post, String id, String author, String text, String answered, Optional<Sent> top) {
        String parent() {
            return top.map(Sent::id).orElse("");
        }
    }

    private final Stage stage;
    private final List<Sent> sent = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger texts = new AtomicInteger();

    Commenters(Stage stage) {
        this.stage = stage;
    }

    /** Writes until the stage's stop. */
    void play(long pauseMillis, SplittableRandom random) throws InterruptedException {
        while (!stage.stop().pause(pauseMillis)) {
            int percent = random.nextInt(100);
            if (percent < 25 || sent.isEmpty()) {
                add(POSTS.get(random.nextInt(POSTS.size())), "", Optional.empty(), random);
                continue;
            }
            int size = sent.size();
            Sent recent = sent.get(random.nextInt(Math.max(0, size - RECENT), size));
            if (percent < 45) {
                add(recent.post(), recent.id(), Optional.of(recent.top().orElse(recent)), random);
            } else if (percent < 55) {
                // A late retry must undo nothing that has happened to the comment since.
                send(recent, Act.ADD, recent.text(), random);
            } else if (percent < 75) {
                send(recent, Act.EDIT, newText(), random);
            } else if (percent < 90) {
                send(recent, Act.JUDGE, VERDICTS.get(random.nextInt(VERDICTS.size())), random);
            } else {
                send(recent, Act.DELETE, "", random);
            }
        }
    }

    private void add(String post, String answered, Optional<Sent> top, SplittableRandom random)
            throws InterruptedException {
        String id =
                CommentIds.make(stage.recorder().began().plus(stage.recorder().now(), ChronoUnit.MICROS));
        Sent comment = new Sent(post, id, "author-" + random.nextInt(AUTHORS), newText(), answered, top);
        if (send(comment, Act.ADD, comment.text(), random)) {
            sent.add(comment);
        }
    }

    /** No two texts are the same, so a text at rest names the call that wrote it. */
    private String newText() {
        return "text " + texts.incrementAndGet() + " é\n\"❤\"";
    }

    /** Tries node after node, until one answers. Returns whether some attempt may have had an effect. */
    private boolean send(Sent comment, Act act, String value, SplittableRandom random) throws InterruptedException {
        Site site = stage.any(random);
        int attempts = 1;
        Outcome outcome = call(site, comment, act, value);
        while (outcome == Outcome.UNKNOWN
                && attempts < ATTEMPTS
                && !stage.stop().isAsked()) {
            site = stage.next(site);
            attempts++;
            outcome = call(site, comment, act, value);
        }
        return attempts > 1 || outcome != Outcome.FAIL;
    }

    private Outcome call(Site site, Sent comment, Act act, String value) throws InterruptedException {
        String all = url(site, comment.post());
        String one = all + "/" + comment.id();
        HttpRequest request = switch (act) {
            case ADD -> request("POST", all, comment.author(), body(comment));
            case EDIT -> request("PATCH", one, comment.author(), Map.of("text", value));
            case JUDGE ->
                request(
                        "PUT",
                        one + "/status",
                        MODERATOR,
                        Map.of("status", value, "version", versionAt(site, comment)));
            case DELETE -> request("DELETE", one, comment.author(), Map.of());
        };
        long begin = stage.recorder().now();
        int status = stage.http().send(request).map(HttpResponse::statusCode).orElse(0);
        Outcome outcome = Outcome.of(status);
        stage.recorder()
                .add(new Entry.Write(
                        site.name(),
                        comment.post(),
                        comment.id(),
                        comment.parent(),
                        act,
                        value,
                        begin,
                        stage.recorder().now(),
                        outcome,
                        status));
        return outcome;
    }

    /** The version that a moderator reads at a node. If the node does not respond, it is that of the first text. */
    private String versionAt(Site site, Sent comment) throws InterruptedException {
        return stage.http()
                .send(request("GET", site.url() + "/v1/moderation/comments/" + comment.id(), MODERATOR, Map.of()))
                .filter(response -> response.statusCode() == 200)
                .map(response -> Http.json(response.body()).path("version").textValue())
                .orElse(Comment.versionOf(comment.text()));
    }

    private static Map<String, String> body(Sent comment) {
        Map<String, String> body = new HashMap<>(Map.of("id", comment.id(), "text", comment.text()));
        if (!comment.answered().isEmpty()) {
            body.put("parent", comment.answered());
        }
        return body;
    }

    private static HttpRequest request(String method, String url, String user, Map<String, String> body) {
        HttpRequest.Builder request = Http.request(url).header("X-User-Id", user);
        return body.isEmpty()
                ? request.method(method, BodyPublishers.noBody()).build()
                : Http.withJson(request, method, body).build();
    }

    private static String url(Site site, String post) {
        return site.url() + "/v1/posts/" + Http.encode(post) + "/comments";
    }

    // ---- at rest ----

    /** Records each comment as its author sees it at a node, and each list as everybody sees it there. */
    void recordRest(Site site) throws InterruptedException {
        if (sent.isEmpty()) {
            return;
        }
        for (Sent comment : sent) {
            recordComment(site, comment);
        }
        Set<String> parents = sent.stream().map(Sent::parent).collect(Collectors.toSet());
        for (String post : POSTS) {
            for (JsonNode top : recordList(site, post, "", -1)) {
                String id = top.path("id").asText();
                long replies = top.path("replies").asLong();
                if (replies != 0 || parents.contains(id)) {
                    recordList(site, post, id, replies);
                }
            }
        }
    }

    private void recordComment(Site site, Sent comment) throws InterruptedException {
        String url = url(site, comment.post()) + "/" + comment.id() + "?user=";
        Optional<HttpResponse<String>> answer = stage.http().fetch(url + comment.author());
        if (comment.top().isPresent()
                && answer.filter(said -> said.statusCode() == 404).isPresent()) {
            // Only the author of a hidden comment sees its thread.
            answer = stage.http().fetch(url + comment.top().get().author());
        }
        int status = answer.map(HttpResponse::statusCode).orElse(0);
        if (status == 200) {
            stage.recorder()
                    .add(new Entry.Held(
                            site.name(), shown(Http.json(answer.orElseThrow().body()))));
        } else if (status == 404) {
            stage.recorder()
                    .add(new Entry.Held(site.name(), new Entry.Comment(comment.id(), Entry.Comment.ABSENT, "")));
        }
    }

    /**
     * Records all pages of a list, unless the node refuses one.
     *
     * @param parent empty for the top comments
     * @param replies the count that the parent shows
     */
    private List<JsonNode> recordList(Site site, String post, String parent, long replies) throws InterruptedException {
        String url = url(site, post) + (parent.isEmpty() ? "?sort=old&" : "/" + parent + "/replies?") + "limit=50";
        List<JsonNode> comments = new ArrayList<>();
        JsonNode page = null;
        do {
            String cursor = page == null
                    ? ""
                    : "&cursor=" + Http.encode(page.path("next_cursor").asText());
            page = stage.http().get(url + cursor).orElse(null);
            if (page == null) {
                return List.of();
            }
            page.path("comments").forEach(comments::add);
        } while (page.path("next_cursor").isTextual());
        stage.recorder()
                .add(new Entry.Listed(
                        site.name(),
                        post,
                        parent,
                        parent.isEmpty() ? page.path("count").asLong(-1) : replies,
                        comments.stream().map(Commenters::shown).toList()));
        return comments;
    }

    private static Entry.Comment shown(JsonNode comment) {
        return new Entry.Comment(
                comment.path("id").asText(),
                comment.path("status").asText(),
                comment.path("text").asText(""));
    }
}
