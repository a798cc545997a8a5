package dev.likewise.cli.client;

import dev.likewise.cli.client.CommentPage.Place;
import dev.likewise.cli.client.CommentPage.Shown;
import dev.likewise.cli.client.NodeClient.TapAnswer;
import dev.likewise.node.json.JsonText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The comments of one post at one node, for one user. {@link NodeClient#comments} makes it. Every call blocks, throws
 * {@link Unreachable} or {@link Refused}, and can be repeated without harm.
 */
public final class CommentClient {
    private final Caller caller;
    private final Who who;
    private final String post;

    CommentClient(Caller caller, Who who, String post) {
        this.caller = caller;
        this.who = who;
        this.post = post;
    }

    /** @param sort {@code top}, {@code new} or {@code old} */
    public Answer<CommentPage> page(String sort, Place place) {
        return caller.send(place.in(call("GET").withQuery("sort", sort)), CommentPage::of);
    }

    public Answer<CommentPage> replies(String id, Place place) {
        return caller.send(place.in(call("GET", id, "replies")), CommentPage::of);
    }

    /**
     * Adds a comment, unless it is there.
     *
     * @param id a UUID of version 7
     * @param parent the comment that this one answers
     */
    public Answer<Shown> add(String id, String text, Optional<String> parent) {
        Map<String, String> body = new LinkedHashMap<>();
        body.put("id", id);
        body.put("text", text);
        parent.ifPresent(answered -> body.put("parent", answered));
        return caller.send(call("POST").withJson(JsonText.of(body)), Shown.class);
    }

    public Answer<Shown> edit(String id, String text) {
        return caller.send(call("PATCH", id).withJson(JsonText.of(Map.of("text", text))), Shown.class);
    }

    public void delete(String id) {
        caller.send(call("DELETE", id));
    }

    /** @param like false takes the like back */
    public Answer<TapAnswer> like(String id, boolean like) {
        return caller.send(call(like ? "PUT" : "DELETE", id, "like"), TapAnswer::of);
    }

    /** @param pin false takes the pin away */
    public void pin(String id, boolean pin) {
        caller.send(call(pin ? "PUT" : "DELETE", id, "pin"));
    }

    public void report(String id, Optional<String> reason) {
        Map<String, String> body = reason.map(why -> Map.of("reason", why)).orElse(Map.of());
        caller.send(call("POST", id, "reports").withJson(JsonText.of(body)));
    }

    /** A moderator's verdict. The node refuses it if the comment no longer has this version. */
    public Answer<Shown> judge(String id, String version, String status) {
        String body = JsonText.of(Map.of("status", status, "version", version));
        return caller.send(call("PUT", id, "status").withJson(body), Shown.class);
    }

    private HttpCall call(String method, String... below) {
        return who.call(
                method,
                Stream.concat(Stream.of("v1", "posts", post, "comments"), Stream.of(below))
                        .toArray(String[]::new));
    }
}
