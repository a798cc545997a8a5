package dev.likewise.client;

import static dev.likewise.client.Transport.await;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and writes as one user; see {@link Likewise#as(String)}.
 *
 * <p>A user's writes are sent one at a time, in the order of the calls. Likes and relations keep that order even if a
 * failed attempt reaches its node late, which can overwrite a newer edit, block or pin.
 *
 * <p>A read that starts after a like, a change of a relation or a new comment has completed reflects it in every region,
 * if it is among the user's last 16. This covers the user's own state and counts, but lists of likers and targets
 * include a write only once it has replicated.
 */
public final class UserClient {
    private static final int FOLLOWS_MAX = 500;

    private final Sender sender;
    private final Sessions sessions;
    private final String user;

    UserClient(Sender sender, Sessions sessions, String user) {
        this.sender = sender;
        this.sessions = sessions;
        this.user = user;
    }

    /** Likes a post, and returns once that is durable. If the user already likes it, nothing changes. */
    public TapResult like(String post) {
        return tap(Tap.like(post));
    }

    /** The asynchronous form of {@link #like}. */
    public CompletableFuture<TapResult> likeAsync(String post) {
        return tapAsync(Tap.like(post));
    }

    /** Removes a like, and returns once that is durable. If there is none, nothing changes. */
    public TapResult unlike(String post) {
        return tap(Tap.unlike(post));
    }

    /** The asynchronous form of {@link #unlike}. */
    public CompletableFuture<TapResult> unlikeAsync(String post) {
        return tapAsync(Tap.unlike(post));
    }

    /** Sends a like with a reaction, or a tap with its own idempotency key and time. */
    public TapResult tap(Tap tap) {
        return await(tapAsync(tap));
    }

    /** The asynchronous form of {@link #tap}. */
    public CompletableFuture<TapResult> tapAsync(Tap tap) {
        return sender.send(Request.tap(tap.completed(Tap.now())).as(user), TapResult::of);
    }

    /** Returns the count of a post, and whether the user likes it. The count of an unknown post is 0. */
    public PostLikes lookup(String post, Detail... details) {
        return await(lookupAsync(post, details));
    }

    /** The asynchronous form of {@link #lookup(String, Detail...)}. */
    public CompletableFuture<PostLikes> lookupAsync(String post, Detail... details) {
        List<String> one = List.of(Request.checkId("post", post));
        return sender.send(
                PostLikes.request(user, one, List.of(), details),
                json -> PostLikes.of(json, one).get(post));
    }

    /**
     * Returns an entry for each post, in the given order. One request covers 200 posts, or 50 with comments or samples.
     */
    public Map<String, PostLikes> lookup(Collection<String> posts, Detail... details) {
        return await(lookupAsync(posts, details));
    }

    /** The asynchronous form of {@link #lookup(Collection, Detail...)}. */
    public CompletableFuture<Map<String, PostLikes>> lookupAsync(Collection<String> posts, Detail... details) {
        return lookupAsync(posts, List.of(), details);
    }

    /**
     * Like {@link #lookup(Collection, Detail...)}, for an application that stores follows itself.
     *
     * @param follows the users who come first in a {@link Detail#SAMPLE}, most important first, of which the first 500
     *     count. If it is empty, the node uses the relation {@code follows}. For a post with a hidden count, they apply
     *     only with the scope {@code likers:read}.
     */
    public Map<String, PostLikes> lookup(Collection<String> posts, List<String> follows, Detail... details) {
        return await(lookupAsync(posts, follows, details));
    }

    /** The asynchronous form of {@link #lookup(Collection, List, Detail...)}. */
    public CompletableFuture<Map<String, PostLikes>> lookupAsync(
            Collection<String> posts, List<String> follows, Detail... details) {
        List<String> first = follows.stream().limit(FOLLOWS_MAX).toList();
        return Transport.inChunks(
                posts,
                PostLikes.perRequest(details),
                chunk ->
                        sender.send(PostLikes.request(user, chunk, first, details), json -> PostLikes.of(json, chunk)));
    }

    /** Lists the users who like a post: newest first, or by id above 5,000 likes. By default, this requires a user. */
    public Listing<Listing.Entry> likers(String post) {
        return Listing.likers(sender, user, post, Optional.empty());
    }

    /**
     * Lists the users who have given a post one reaction, in the same order. Pages of a rare reaction are often empty.
     */
    public Listing<Listing.Entry> likers(String post, String reaction) {
        return Listing.likers(sender, user, post, Optional.of(reaction));
    }

    /** Lists the posts that the user likes, newest first. */
    public Listing<Listing.Entry> likes() {
        return Listing.likes(sender, user);
    }

    /** Returns a client for {@code shares}, {@code saves} or a relation that the cluster declares, such as follows. */
    public RelationClient relation(String name) {
        return new RelationClient(sender, user, name);
    }

    /** Returns a client for the comments of a post. */
    public CommentClient comments(String post) {
        return new CommentClient(sender, user, post);
    }

    /**
     * Blocks or unblocks another user. A block hides them from this user and from everybody under this user's posts, and
     * removes them from this user's followers.
     */
    public void setBlocked(String other, boolean blocked) {
        await(sender.send(Request.write(blocked ? "PUT" : "DELETE", "/v1/me/blocked/{other}", other)
                .as(user)));
    }

    /** Removes one of this user's followers, who can follow again unless they are blocked. */
    public void removeFollower(String other) {
        await(sender.send(
                Request.write("DELETE", "/v1/me/followers/{other}", other).as(user)));
    }

    /** Lists the users whom this user has blocked, by id. */
    public Listing<String> blocked() {
        return new Listing<>(
                sender,
                () -> Request.read("GET", "/v1/me/blocked").as(user),
                json -> Json.list(json.required("users"), String.class));
    }

    /**
     * Returns the user's session, which records their latest writes in up to 512 characters that are safe in a cookie.
     * If another process may serve the user's next request, pass it to {@link Likewise#as(String, String)} there.
     *
     * @return empty if this client knows of no write by the user
     */
    public Optional<String> session() {
        return sessions.get(user);
    }

    /** Additional data in a {@link PostLikes}. */
    public enum Detail {
        /** Fills {@link PostLikes#reactions} and {@link PostLikes#ownReactions}. */
        REACTIONS,
        /** Fills {@link PostLikes#commentCount} and {@link PostLikes#comments}. */
        COMMENTS,
        /** Fills {@link PostLikes#relations}. */
        RELATIONS,
        /** Fills {@link PostLikes#viewers}. */
        VIEWERS,
        /** Fills {@link PostLikes#sample}. */
        SAMPLE
    }
}
