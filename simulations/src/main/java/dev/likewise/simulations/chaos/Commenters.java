package dev.likewise.simulations.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Comment;
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.HistoryEvent.CommentAction;
import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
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
 * The users who comment during a run. They change each other's recent comments at any node, so that the changes
 * conflict. After convergence they record what each node returns. Thread-safe.
 */
final class Commenters {
    private static final List<String> POSTS = List.of("commented-0", "commented-1");
    private static final List<String> VERDICTS = List.of("visible", "visible", "pending", "filtered", "restricted");
    private static final String MODERATOR = "moderator";
    private static final int AUTHORS = 10;
    private static final int ATTEMPTS = 3;
    /** The number of newest comments that are changed. Some predate a partition, so both sides have them. */
    private static final int RECENT = 30;

    /**
     * A comment that a client has sent.
     *
     * @param replyTo the id of the comment that it replies to; empty for a top-level comment
     * @param top the top-level comment of its thread; empty for a top-level comment
     */
    private record Sent(String post, String id, String author, String text, String replyTo, Optional<Sent> top) {
        String parent() {
            return top.map(Sent::id).orElse("");
        }
    }

    private final RunContext context;
    private final List<Sent> sent = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger texts = new AtomicInteger();

    Commenters(RunContext context) {
        this.context = context;
    }

    /** Writes comments until the run stops. */
    void run(long pauseMillis, SplittableRandom random) throws InterruptedException {
        while (!context.stop().pause(pauseMillis)) {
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
                // A late retry must not undo any change that was made to the comment since.
                send(recent, CommentAction.ADD, recent.text(), random);
            } else if (percent < 75) {
                send(recent, CommentAction.EDIT, newText(), random);
            } else if (percent < 90) {
                send(recent, CommentAction.MODERATE, VERDICTS.get(random.nextInt(VERDICTS.size())), random);
            } else {
                send(recent, CommentAction.DELETE, "", random);
            }
        }
    }

    private void add(String post, String replyTo, Optional<Sent> top, SplittableRandom random)
            throws InterruptedException {
        String id = CommentIds.generate(
                context.recorder().began().plus(context.recorder().now(), ChronoUnit.MICROS));
        Sent comment = new Sent(post, id, "author-" + random.nextInt(AUTHORS), newText(), replyTo, top);
        if (send(comment, CommentAction.ADD, comment.text(), random)) {
            sent.add(comment);
        }
    }

    /** Returns a unique text, so that a comment's final text identifies the request that wrote it. */
    private String newText() {
        return "text " + texts.incrementAndGet() + " é\n\"❤\"";
    }

    /** Tries one node after another until one responds. Returns whether any attempt may have taken effect. */
    private boolean send(Sent comment, CommentAction action, String value, SplittableRandom random)
            throws InterruptedException {
        Site site = context.any(random);
        int attempts = 1;
        OperationResult outcome = call(site, comment, action, value);
        while (outcome == OperationResult.UNKNOWN
                && attempts < ATTEMPTS
                && !context.stop().isRequested()) {
            site = context.next(site);
            attempts++;
            outcome = call(site, comment, action, value);
        }
        return attempts > 1 || outcome != OperationResult.FAIL;
    }

    private OperationResult call(Site site, Sent comment, CommentAction action, String value)
            throws InterruptedException {
        String all = url(site, comment.post());
        String one = all + "/" + comment.id();
        HttpRequest request = switch (action) {
            case ADD -> request("POST", all, comment.author(), body(comment));
            case EDIT -> request("PATCH", one, comment.author(), Map.of("text", value));
            case MODERATE ->
                request(
                        "PUT",
                        one + "/status",
                        MODERATOR,
                        Map.of("status", value, "version", versionAt(site, comment)));
            case DELETE -> request("DELETE", one, comment.author(), Map.of());
        };
        long begin = context.recorder().now();
        int status = context.send(request).map(HttpResponse::statusCode).orElse(0);
        OperationResult outcome = OperationResult.of(status);
        context.recorder()
                .add(new HistoryEvent.Write(
                        site.name(),
                        comment.post(),
                        comment.id(),
                        comment.parent(),
                        action,
                        value,
                        begin,
                        context.recorder().now(),
                        outcome,
                        status));
        return outcome;
    }

    /** Returns the version that a moderator reads at a node, or that of the original text if the read fails. */
    private String versionAt(Site site, Sent comment) throws InterruptedException {
        return context.send(request(
                        "GET",
                        site.url() + "/v1/moderation/comments/" + comment.id() + "?post=" + comment.post(),
                        MODERATOR,
                        Map.of()))
                .filter(response -> response.statusCode() == 200)
                .map(response -> Http.json(response.body()).path("version").textValue())
                .orElse(Comment.versionOf(comment.text()));
    }

    private static Map<String, String> body(Sent comment) {
        Map<String, String> body = new HashMap<>(Map.of("id", comment.id(), "text", comment.text()));
        if (!comment.replyTo().isEmpty()) {
            body.put("parent", comment.replyTo());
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

    // ---- final state ----

    /** Records each comment as its author sees it at a node, and each list as the public sees it there. */
    void recordFinalState(Site site) throws InterruptedException {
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
        Optional<HttpResponse<String>> response = context.http().fetch(url + comment.author());
        if (comment.top().isPresent()
                && response.filter(received -> received.statusCode() == 404).isPresent()) {
            // Only the author of a hidden comment sees its thread.
            response = context.http().fetch(url + comment.top().get().author());
        }
        int status = response.map(HttpResponse::statusCode).orElse(0);
        if (status == 200) {
            context.recorder()
                    .add(new HistoryEvent.FinalComment(
                            site.name(),
                            toState(Http.json(response.orElseThrow().body()))));
        } else if (status == 404) {
            context.recorder()
                    .add(new HistoryEvent.FinalComment(
                            site.name(),
                            new HistoryEvent.CommentState(comment.id(), HistoryEvent.CommentState.ABSENT, "")));
        }
    }

    /**
     * Records all pages of a list, or nothing if a request fails.
     *
     * @param parent empty for the top-level comments
     * @param replies the reply count of the parent
     */
    private List<JsonNode> recordList(Site site, String post, String parent, long replies) throws InterruptedException {
        String url = url(site, post) + (parent.isEmpty() ? "?sort=old&" : "/" + parent + "/replies?") + "limit=50";
        List<JsonNode> comments = new ArrayList<>();
        JsonNode page = null;
        do {
            String cursor = page == null
                    ? ""
                    : "&cursor=" + Http.encode(page.path("next_cursor").asText());
            page = context.http().get(url + cursor).orElse(null);
            if (page == null) {
                return List.of();
            }
            page.path("comments").forEach(comments::add);
        } while (page.path("next_cursor").isTextual());
        context.recorder()
                .add(new HistoryEvent.FinalList(
                        site.name(),
                        post,
                        parent,
                        parent.isEmpty() ? page.path("count").asLong(-1) : replies,
                        comments.stream().map(Commenters::toState).toList()));
        return comments;
    }

    private static HistoryEvent.CommentState toState(JsonNode comment) {
        return new HistoryEvent.CommentState(
                comment.path("id").asText(),
                comment.path("status").asText(),
                comment.path("text").asText(""));
    }
}
