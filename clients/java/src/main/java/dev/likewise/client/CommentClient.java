package dev.likewise.client;

import static dev.likewise.client.Transport.await;

import java.time.Clock;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

/** The comments of one post, as one user. A text is 1 to 10,000 bytes of UTF-8. */
public final class CommentClient {
    private static final String ALL = "/v1/posts/{post}/comments";
    private static final String ONE = ALL + "/{id}";

    private final Sender sender;
    private final String user;
    private final String post;

    CommentClient(Sender sender, String user, String post) {
        this.sender = sender;
        this.user = user;
        this.post = post;
    }

    /**
     * Writes a comment. The client's retries create it once. For retries across a network partition, that requires
     * this machine's clock to be within a few seconds of the cluster's.
     */
    public Comment add(String text) {
        return create(Map.of("text", text));
    }

    /** Like {@link #add}, as a reply to the comment with the id {@code parent}. */
    public Comment reply(String parent, String text) {
        return create(Map.of("text", text, "parent", parent));
    }

    private Comment create(Map<String, String> fields) {
        Map<String, String> body = new HashMap<>(fields);
        body.put("id", newId());
        return comment(Request.write("POST", ALL, post).json(body));
    }

    /** Returns a version 7 UUID (RFC 9562), which is a random one with the time in its first 48 bits. */
    private static String newId() {
        UUID random = UUID.randomUUID();
        long high = (Clock.systemUTC().millis() << 16) | 0x7000 | (random.getMostSignificantBits() & 0xFFF);
        return new UUID(high, random.getLeastSignificantBits()).toString();
    }

    /** Returns a comment. The call is rejected with {@code not-found} if the user may not see it. */
    public Comment get(String id) {
        return comment(Request.read("GET", ONE, post, id));
    }

    /** Replaces the text of the user's own comment, which is possible for the cluster's {@code comment-edit-time}. */
    public Comment edit(String id, String text) {
        return comment(Request.write("PATCH", ONE, post, id).json(Map.of("text", text)));
    }

    private Comment comment(Request request) {
        return await(sender.send(request.as(user), json -> Json.read(json, Comment.class)));
    }

    /** Deletes a comment permanently. Allowed for its author, the post's author and moderators. */
    public void delete(String id) {
        await(sender.send(Request.write("DELETE", ONE, post, id).as(user)));
    }

    /** Likes or unlikes a comment. */
    public TapResult setLiked(String id, boolean liked) {
        Request request = Request.write(liked ? "PUT" : "DELETE", ONE + "/like", post, id);
        return await(sender.send(request.as(user).asNewTap(), TapResult::of));
    }

    /** Pins or unpins a top-level comment. The post's author can pin up to three. */
    public void setPinned(String id, boolean pinned) {
        await(sender.send(
                Request.write(pinned ? "PUT" : "DELETE", ONE + "/pin", post, id).as(user)));
    }

    /**
     * Reports a comment to the moderators.
     *
     * @param reason up to 200 bytes of UTF-8; may be empty
     */
    public void report(String id, String reason) {
        await(sender.send(withReason("/reports", id, reason).as(user)));
    }

    /** Asks the moderators to review the user's own hidden comment, once. The reason is as in {@link #report}. */
    public Comment appeal(String id, String reason) {
        return comment(withReason("/appeal", id, reason));
    }

    private Request withReason(String action, String id, String reason) {
        return Request.write("POST", ONE + action, post, id)
                .json(reason.isEmpty() ? Map.of() : Map.of("reason", reason));
    }

    /** Lists the top-level comments that the user may see. A page has up to 50. */
    public Listing<Comment> list(Order order) {
        return listing(
                () -> Request.read("GET", ALL, post).query("sort", order.name().toLowerCase(Locale.ROOT)));
    }

    /** Lists the replies to a top-level comment, oldest first. A page has up to 50. */
    public Listing<Comment> replies(String id) {
        return listing(() -> Request.read("GET", ONE + "/replies", post, id));
    }

    private Listing<Comment> listing(Supplier<Request> request) {
        return new Listing<>(
                sender, () -> request.get().as(user), json -> Json.list(json.required("comments"), Comment.class));
    }

    /** The order of top-level comments. */
    public enum Order {
        /** The first page is ranked, and later pages are newest first. */
        TOP,
        /** Newest first. */
        NEW,
        /** Oldest first. */
        OLD
    }
}
