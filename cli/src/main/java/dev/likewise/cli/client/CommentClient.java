package dev.likewise.cli.client;

import dev.likewise.cli.client.CommentPage.CommentPageRequest;
import dev.likewise.cli.client.CommentPage.CommentView;
import dev.likewise.cli.client.NodeClient.TapReceived;
import dev.likewise.node.json.JsonText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A client for the comments of one post at one node, acting as one user; see {@link NodeClient#comments}. Every call
 * blocks, is idempotent, and throws {@link Unreachable} or {@link Refused} on failure.
 */
public final class CommentClient {
    private final Caller caller;
    private final CallerIdentity who;
    private final String post;

    CommentClient(Caller caller, CallerIdentity who, String post) {
        this.caller = caller;
        this.who = who;
        this.post = post;
    }

    /** @param sort {@code top}, {@code new} or {@code old} */
    public NodeResponse<CommentPage> page(String sort, CommentPageRequest pageRequest) {
        return caller.send(pageRequest.in(call("GET").withQuery("sort", sort)), CommentPage::of);
    }

    public NodeResponse<CommentPage> replies(String id, CommentPageRequest pageRequest) {
        return caller.send(pageRequest.in(call("GET", id, "replies")), CommentPage::of);
    }

    /**
     * Adds a comment unless it already exists.
     *
     * @param id a version 7 UUID
     * @param parent the comment that this one replies to
     */
    public NodeResponse<CommentView> add(String id, String text, Optional<String> parent) {
        Map<String, String> body = new LinkedHashMap<>();
        body.put("id", id);
        body.put("text", text);
        parent.ifPresent(parentId -> body.put("parent", parentId));
        return caller.send(call("POST").withJson(JsonText.of(body)), CommentView.class);
    }

    public NodeResponse<CommentView> edit(String id, String text) {
        return caller.send(call("PATCH", id).withJson(JsonText.of(Map.of("text", text))), CommentView.class);
    }

    public void delete(String id) {
        caller.send(call("DELETE", id));
    }

    /**
     * @param like false removes the like
     */
    public NodeResponse<TapReceived> like(String id, boolean like) {
        return caller.send(call(like ? "PUT" : "DELETE", id, "like"), TapReceived::of);
    }

    /**
     * @param pin false removes the pin
     */
    public void pin(String id, boolean pin) {
        caller.send(call(pin ? "PUT" : "DELETE", id, "pin"));
    }

    public void report(String id, Optional<String> reason) {
        Map<String, String> body = reason.map(why -> Map.of("reason", why)).orElse(Map.of());
        caller.send(call("POST", id, "reports").withJson(JsonText.of(body)));
    }

    /** Sets the status as a moderator. The node refuses if the comment no longer has this version. */
    public NodeResponse<CommentView> setStatus(String id, String version, String status) {
        String body = JsonText.of(Map.of("status", status, "version", version));
        return caller.send(call("PUT", id, "status").withJson(body), CommentView.class);
    }

    private HttpCall call(String method, String... below) {
        return who.call(
                method,
                Stream.concat(Stream.of("v1", "posts", post, "comments"), Stream.of(below))
                        .toArray(String[]::new));
    }
}
