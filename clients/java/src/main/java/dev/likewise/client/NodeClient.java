package dev.likewise.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Stamp;
import java.net.URI;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A client for the public port of one node or gateway, for tools that inspect or compare particular nodes. It neither
 * retries nor fails over, so applications should use {@link Likewise} instead. Immutable and thread-safe.
 */
public final class NodeClient implements AutoCloseable {
    private final NodePort port;
    private final String user;
    private final Optional<String> session;

    private NodeClient(NodePort port, String user, Optional<String> session) {
        this.port = port;
        this.user = user;
        this.session = session;
    }

    /**
     * Returns a builder of a client that acts as the subject of its token, or anonymously.
     *
     * @throws IllegalArgumentException if the URL is not an HTTP or HTTPS URL
     */
    public static NodeBuilder<NodeClient> builder(String url) {
        return new NodeBuilder<>(url, port -> new NodeClient(port, Request.SELF, Optional.empty()));
    }

    /** Returns a client that acts for a user, and shares this one's connections. */
    public NodeClient as(String id) {
        return as(id, Optional.empty());
    }

    /** Like {@link #as(String)}, but the user's taps win over those in a {@link NodeResponse#session} of any node. */
    public NodeClient as(String id, Optional<String> lastSession) {
        return new NodeClient(port, Request.checkId("user", id), lastSession);
    }

    /** Returns the base URL. */
    public URI url() {
        return port.url();
    }

    /** Checks that the node responds. */
    public void ping() {
        port.call(Request.read("GET", "/v1/ping"));
    }

    /** Sends a like or an unlike. Unlike {@link UserClient#tap}, it adds neither a key nor a time. */
    public NodeResponse<TapResult> tap(Tap tap) {
        return port.call(request(tap), TapResult::of);
    }

    /** Removes a like. The node rejects this with 409 if the user does not like the post. */
    public NodeResponse<TapResult> unlikeStrictly(String post) {
        return port.call(request(Tap.unlike(post)).header("Prefer", "handling=strict"), TapResult::of);
    }

    private Request request(Tap tap) {
        Request request = Request.tap(tap).as(user);
        session.ifPresent(value -> request.header("Likewise-Session", value));
        return request;
    }

    /** Returns the count of a post, and whether the user likes it. */
    public PostLikes lookup(String post) {
        return lookup(List.of(post), List.of()).value().get(post);
    }

    /**
     * Returns an entry for each post, in the given order. A long list takes several requests, and the body is that of
     * the last.
     *
     * @param posts at least one
     * @param follows the users who come first in a sample; if empty, the node uses the relation {@code follows}
     */
    public NodeResponse<Map<String, PostLikes>> lookup(
            List<String> posts, List<String> follows, UserClient.Detail... details) {
        Map<String, PostLikes> all = new LinkedHashMap<>();
        NodeResponse<Map<String, PostLikes>> last = null;
        for (List<String> chunk : Request.chunks(posts, PostLikes.perRequest(details))) {
            last = port.call(PostLikes.request(user, chunk, follows, details), json -> PostLikes.of(json, chunk));
            all.putAll(last.value());
        }
        if (last == null) {
            throw new IllegalArgumentException("posts: none (expected: at least one)");
        }
        return last.map(chunk -> all);
    }

    /** Lists the users who like a post, by id. */
    public Listing<Listing.Entry> likers(String post) {
        return Listing.likers(port, user, post, Optional.empty());
    }

    /** Lists the users who have given a post one reaction, by id. Pages of a rare reaction are often empty. */
    public Listing<Listing.Entry> likers(String post, String reaction) {
        return Listing.likers(port, user, post, Optional.of(reaction));
    }

    /** Lists the posts that the user likes, newest first. */
    public Listing<Listing.Entry> likes() {
        return Listing.likes(port, user);
    }

    /** Returns a reader of the cluster's changes that calls only this node. */
    public ChangeFeed changeFeed(ChangeFeed.Content content) {
        return new ChangeFeed(port, content);
    }

    /** Returns the PN-counter vector of a post. */
    public NodeResponse<PostVector> vector(String post) {
        return port.call(Request.read("GET", "/v1/posts/{post}/vector", post).as(user), json -> {
            json.required(json.has("hidden") ? "hidden" : "raw");
            return Json.read(json, PostVector.class);
        });
    }

    /** Returns the register of any user's like. Requires the scope {@code inspect}. */
    public NodeResponse<LikeState> register(String post, String liker) {
        return port.call(Request.read("GET", "/v1/posts/{post}/likers/{user}", post, liker), LikeState::of);
    }

    /** Returns the regions that the node knows. */
    public NodeResponse<List<Region>> regions() {
        return port.call(Request.read("GET", "/v1/regions"), json -> Json.list(json.required("regions"), Region.class));
    }

    /** Releases the connections. Wait for pending calls first, and make none afterward. */
    @Override
    public void close() {
        port.http().close();
    }

    /**
     * A region, as one node sees it.
     *
     * @param http the URLs of its public ports
     * @param state {@code up} for the node's own region, and for those to which it has a link
     * @param neverSeen the members that the node waits for but has never been in contact with
     */
    public record Region(String region, List<String> http, Optional<String> state, List<String> neverSeen) {}

    /**
     * The PN-counter vector of a post on one node.
     *
     * @param hidden whether the caller may not see the count, in which case there are no figures
     * @param count the count that the node serves
     * @param raw the sum of the counter entries, which can be temporarily negative
     * @param baseCount the part of the count that was imported without users
     * @param clusterId empty for a gateway, and for a node that has not met its cluster
     * @param joining whether the node's copy of the data is incomplete
     */
    public record PostVector(
            boolean hidden,
            long count,
            long raw,
            long baseCount,
            Map<String, RegionEntries> regions,
            Optional<String> clusterId,
            boolean joining) {
        /** Returns the entries of all regions, by replica. */
        public SortedMap<String, ReplicaEntry> counterEntries() {
            SortedMap<String, ReplicaEntry> entries = new TreeMap<>();
            regions.values().forEach(region -> entries.putAll(region.replicas));
            return entries;
        }
    }

    /** The counter entries of a region's replicas, and their sums. */
    public record RegionEntries(long likes, long unlikes, Map<String, ReplicaEntry> replicas) {}

    /** The increments and decrements that a replica has counted for a post, including retractions. */
    public record ReplicaEntry(long likes, long unlikes) {}

    /**
     * The register of one like on one node.
     *
     * @param present whether the user likes the post
     * @param stamp of the last tap; empty if there never was one
     * @param at the time of that tap
     * @param credits what each replica has counted for this like, without zeros
     */
    public record LikeState(
            boolean present, Optional<Stamp> stamp, Optional<Instant> at, SortedMap<String, Long> credits) {
        private static LikeState of(JsonNode json) {
            JsonNode given = json.required("credits");
            SortedMap<String, Long> credits = new TreeMap<>();
            given.fieldNames()
                    .forEachRemaining(
                            replica -> credits.put(replica, given.get(replica).asLong()));
            return new LikeState(
                    json.required("present").asBoolean(),
                    Optional.ofNullable(json.path("version").textValue()).map(Stamp::parse),
                    Optional.ofNullable(json.path("at").textValue()).map(Instant::parse),
                    credits);
        }
    }
}
