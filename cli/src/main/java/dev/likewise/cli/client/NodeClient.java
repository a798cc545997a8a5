package dev.likewise.cli.client;

import dev.likewise.cli.client.Counts.PostCountView;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.feature.changes.Change;
import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.json.JsonText;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A client for the public port of one node. Thread-safe. Every call blocks, is idempotent, and throws
 * {@link Unreachable} or {@link Refused} on failure.
 */
public final class NodeClient implements AutoCloseable {
    private static final String EXTRAS = "reactions,comments,viewers";

    /** The maximum number of posts in one lookup. */
    private static final int LOOKUP_POSTS_MAX = 200;

    /** The maximum number of posts in a lookup that includes comments. */
    private static final int LOOKUP_COMMENTED_POSTS_MAX = 50;

    /** A longer cursor is sent in the body, because nodes and proxies limit the request line. */
    private static final int QUERY_CURSOR_MAX = 4_000;

    private final Caller caller;

    public NodeClient(URI url, Duration timeout, Consumer<String> trace) {
        this(url, false, Trust.DEFAULT, timeout, trace);
    }

    /**
     * @param assumed whether the URL is the default, in which case errors explain how to start a node
     */
    public NodeClient(URI url, boolean assumed, Trust trust, Duration timeout, Consumer<String> trace) {
        this.caller = new Caller(url, "--url", assumed, trust, timeout, trace);
    }

    public URI url() {
        return caller.url();
    }

    /**
     * Returns the node's identity, such as {@code node us/us-1 at http://us-1:8080}. The public port does not reveal
     * the cluster's name.
     */
    public String describe() {
        return "node " + regions().label() + " at " + url();
    }

    /** Checks that the node responds. */
    public void ping() {
        caller.send(CallerIdentity.ANONYMOUS.call("GET", "v1", "ping"));
    }

    /**
     * Sends a like or an unlike.
     *
     * @param strict whether the node refuses, with 409, to unlike a post that is not liked
     */
    public NodeResponse<TapReceived> tap(CallerIdentity who, String post, boolean like, boolean strict) {
        HttpCall call = who.call(like ? "POST" : "DELETE", "v1", "posts", post, "likes");
        if (strict) {
            call.withHeader("Prefer", "handling=strict");
        }
        return caller.send(call, TapReceived::of);
    }

    /** Sends a like with a reaction, which replaces the user's previous reaction. */
    public NodeResponse<TapReceived> react(CallerIdentity who, String post, String reaction) {
        HttpCall call = who.call("POST", "v1", "posts", post, "likes");
        return caller.send(call.withJson(JsonText.of(Map.of("reaction", reaction))), TapReceived::of);
    }

    /**
     * Returns the counts of posts in the given order, with {@code liked} if the user is known. Long lists are sent in
     * several requests.
     */
    public NodeResponse<Map<String, PostCountView>> counts(CallerIdentity who, List<String> posts) {
        return freshCounts(who, posts, false).map(Counts::posts);
    }

    /**
     * Like {@link #counts}, but includes the freshness of the last response. The posts are sent in the body, because an
     * id in a query cannot contain a comma.
     *
     * @param full whether to include reactions, comments and viewers
     */
    public NodeResponse<Counts> freshCounts(CallerIdentity who, List<String> posts, boolean full) {
        return lookUp(who, posts, full ? EXTRAS : "", List.of());
    }

    /**
     * Like {@link #freshCounts} in full, with a sample of each post's likers.
     *
     * @param follows the users who come first; if empty, the node uses the relation {@code follows}
     */
    public NodeResponse<Counts> countsWithLikers(CallerIdentity who, List<String> posts, List<String> follows) {
        return lookUp(who, posts, EXTRAS + ",sample", follows);
    }

    private NodeResponse<Counts> lookUp(CallerIdentity who, List<String> posts, String with, List<String> follows) {
        boolean full = !with.isEmpty();
        int most = full ? LOOKUP_COMMENTED_POSTS_MAX : LOOKUP_POSTS_MAX;
        Map<String, PostCountView> all = new LinkedHashMap<>();
        NodeResponse<Counts> last = null;
        for (int start = 0; start < posts.size(); start += most) {
            List<String> some = posts.subList(start, Math.min(posts.size(), start + most));
            HttpCall call = who.call("POST", "v1", "likes:lookup")
                    .withJson(JsonText.of(
                            follows.isEmpty() ? Map.of("posts", some) : Map.of("posts", some, "follows", follows)));
            last = caller.send(full ? call.withQuery("with", with) : call, Counts::of);
            all.putAll(last.value().posts());
        }
        if (last == null) {
            throw new IllegalArgumentException("posts: none (expected: at least one)");
        }
        return last.map(counts -> new Counts(all, counts.asOf(), counts.behind()));
    }

    /** Returns whether the user, who must be known, likes each post. */
    public NodeResponse<Map<String, Boolean>> liked(CallerIdentity who, List<String> posts) {
        return counts(who, posts).map(counts -> {
            Map<String, Boolean> liked = new LinkedHashMap<>();
            counts.forEach((post, counted) -> liked.put(post, counted.liked().orElseThrow()));
            return liked;
        });
    }

    /** Lists the users who like a post, ordered by id. */
    public ListPage likers(CallerIdentity who, String post, Optional<String> cursor, int limit) {
        return page(caller, who.call("GET", "v1", "posts", post, "likers"), cursor, limit, "likers", "user");
    }

    /** Lists the posts that the user likes, newest first. */
    public ListPage likes(CallerIdentity who, Optional<String> cursor, int limit) {
        return page(caller, who.call("GET", "v1", "me", "likes"), cursor, limit, "likes", "post");
    }

    static ListPage page(Caller caller, HttpCall call, Optional<String> cursor, int limit, String list, String name) {
        call.withQuery("limit", Integer.toString(limit));
        cursor.ifPresent(at -> call.withQuery("cursor", at));
        return caller.send(call, json -> ListPage.of(json, list, name)).value();
    }

    /**
     * One page of a list.
     *
     * @param next cursor of the next page; empty on the last page
     * @param hidden whether the post's author withholds the list
     */
    public record ListPage(List<ListItem> entries, Optional<String> next, boolean hidden) {
        /**
         * One like in a list.
         *
         * @param name the id of the user or the post
         * @param at when it was liked, in RFC 3339
         */
        public record ListItem(String name, String at) {}

        private static ListPage of(JsonObject json, String list, String name) {
            return new ListPage(
                    json.list(list).stream()
                            .map(entry -> new ListItem(entry.text(name), entry.text("at")))
                            .toList(),
                    json.optionalText("next_cursor"),
                    json.optionalFlag("hidden"));
        }
    }

    public NodeResponse<PostVector> vector(CallerIdentity who, String post) {
        return caller.send(who.call("GET", "v1", "posts", post, "vector"), PostVector::of);
    }

    /** Returns the register of a user's like. */
    public NodeResponse<LikeState> register(CallerIdentity who, String post, String user) {
        return caller.send(who.call("GET", "v1", "posts", post, "likers", user), LikeState::of);
    }

    /**
     * Returns the changes of the whole cluster after a cursor.
     *
     * @param everything whether to read all relations, not only likes
     */
    public ChangesResponse changes(CallerIdentity who, String after, boolean everything) {
        return caller.sendForText(
                ofCluster(who, "changes", everything ? "everything" : "likes", Optional.of(after)),
                ChangesResponse::of);
    }

    /**
     * Returns one page of all registers. The cursor of the last page continues in {@link #changes}.
     *
     * @param after the cursor of the previous page; empty for the first page
     */
    public ChangesResponse export(CallerIdentity who, Optional<String> after, boolean everything) {
        return caller.sendForText(
                ofCluster(who, "export", everything ? "everything" : "likes", after), ChangesResponse::of);
    }

    /**
     * Returns the first page of an export that includes all changes up to a cursor. A node that lacks some of them
     * responds with 503.
     *
     * @param notBefore a cursor for {@link #changes}
     */
    public ChangesResponse exportNotBefore(CallerIdentity who, String notBefore, boolean everything) {
        HttpCall call = withCursor(who, "export", everything ? "everything" : "likes", "not_before", notBefore);
        return caller.sendForText(call, ChangesResponse::of);
    }

    /**
     * Returns an unparsed page of the change feed or of an export.
     *
     * @param route {@code changes} or {@code export}
     * @param of {@code likes}, {@code counts} or {@code everything}
     */
    public FeedPage lines(CallerIdentity who, String route, String of, Optional<String> after) {
        return caller.sendForText(ofCluster(who, route, of, after), FeedPage::of);
    }

    private static HttpCall ofCluster(CallerIdentity who, String route, String of, Optional<String> after) {
        return after.map(cursor -> withCursor(who, route, of, "after", cursor))
                .orElseGet(() -> who.call("GET", "v1", route).withQuery("of", of));
    }

    private static HttpCall withCursor(CallerIdentity who, String route, String of, String name, String cursor) {
        return cursor.length() > QUERY_CURSOR_MAX
                ? who.call("POST", "v1", route).withQuery("of", of).withJson(JsonText.of(Map.of(name, cursor)))
                : who.call("GET", "v1", route).withQuery("of", of).withQuery(name, cursor);
    }

    private static String cursor(RawResponse response) {
        return response.header("Likewise-Cursor")
                .orElseThrow(() -> new JsonException("no Likewise-Cursor in a page of the feed"));
    }

    private static long unreadableRows(RawResponse response) {
        return response.header("Likewise-Unreadable-Rows").map(Long::parseLong).orElse(0L);
    }

    private static boolean hasMore(RawResponse response) {
        return response.header("Likewise-More").orElse("").equals("true");
    }

    /**
     * @param more whether the next page is available now
     * @param isBehind whether the node is missing changes that precede the cursor
     * @param missingCells the cells whose changes a gateway could not read; empty if there are none
     * @param unreadableRows only in an export: the number of rows that the node omitted from this page
     */
    public record ChangesResponse(
            List<Change> changes,
            String cursor,
            boolean more,
            boolean isBehind,
            String missingCells,
            long unreadableRows) {
        private static ChangesResponse of(RawResponse response) {
            return new ChangesResponse(
                    Change.decode(response.body()),
                    NodeClient.cursor(response),
                    hasMore(response),
                    response.header("Likewise-Behind-Cursor").isPresent(),
                    response.header("Likewise-Missing-Cells").orElse(""),
                    NodeClient.unreadableRows(response));
        }
    }

    /**
     * A page of the changes or of an export.
     *
     * @param lines one JSON object each, as the node wrote it
     * @param next the cursor for the next page
     * @param more whether the next page is available now
     * @param unreadableRows only in an export: how many rows the node has left out of this page
     */
    public record FeedPage(List<String> lines, String next, boolean more, long unreadableRows) {
        static FeedPage of(RawResponse response) {
            return new FeedPage(
                    new String(response.body(), StandardCharsets.UTF_8).lines().toList(),
                    cursor(response),
                    hasMore(response),
                    NodeClient.unreadableRows(response));
        }
    }

    /** Returns the regions that the node knows, with the URLs of their nodes. */
    public NodeResponse<Map<String, List<String>>> regions() {
        return caller.send(CallerIdentity.ANONYMOUS.call("GET", "v1", "regions"), json -> {
            Map<String, List<String>> regions = new LinkedHashMap<>();
            json.list("regions").forEach(region -> regions.put(region.text("region"), region.texts("http")));
            return regions;
        });
    }

    /** Returns the node's own region and the regions to which it has a link. */
    public List<String> linkedRegions() {
        return caller.send(
                        CallerIdentity.ANONYMOUS.call("GET", "v1", "regions"),
                        json -> json.list("regions").stream()
                                .filter(region -> region.optionalText("state").equals(Optional.of("up")))
                                .map(region -> region.text("region"))
                                .toList())
                .value();
    }

    /** Returns the cluster members that the node waits for but has never been in contact with. */
    public List<String> neverSeen() {
        return caller.send(
                        CallerIdentity.ANONYMOUS.call("GET", "v1", "regions"),
                        json -> json.list("regions").stream()
                                .flatMap(region -> region.texts("never_seen").stream())
                                .toList())
                .value();
    }

    /** Returns the base count of a post, or 0 if the node does not show it to this caller. */
    public long baseCount(CallerIdentity who, String post) {
        try {
            return vector(who, post).value().baseCount();
        } catch (Refused e) {
            if (e.isTemporary()) {
                throw e;
            }
            return 0;
        }
    }

    @Override
    public void close() {
        caller.close();
    }

    /**
     * The result of a like or unlike.
     *
     * @param liked whether the user likes the post now
     * @param changed whether this tap changed that
     * @param superseded whether a newer tap takes precedence
     * @param version the version of the tap
     * @param durability {@code region} if two nodes have the tap on disk, {@code node} if one has
     */
    public record TapReceived(
            boolean liked,
            boolean changed,
            boolean superseded,
            PostCountView counted,
            String version,
            String durability) {
        static TapReceived of(JsonObject json) {
            return new TapReceived(
                    json.flag("liked"),
                    json.flag("changed"),
                    json.optionalFlag("superseded"),
                    PostCountView.of(json),
                    json.text("version"),
                    json.text("durability"));
        }
    }

    /**
     * The register of one like on one node.
     *
     * @param present whether the user likes the post
     * @param stamp of the last tap; empty if there never was one
     * @param at time of the last tap, in RFC 3339; empty without a stamp
     * @param credits what each replica has counted for this like; without zeros
     */
    public record LikeState(boolean present, Optional<Stamp> stamp, String at, SortedMap<String, Long> credits) {
        /** Orders by stamp, with a missing stamp first, so that the maximum is the winner. */
        public static final Comparator<LikeState> BY_STAMP = Comparator.comparing(
                register -> register.stamp().orElse(null), Comparator.nullsFirst(Comparator.naturalOrder()));

        static LikeState of(JsonObject json) {
            SortedMap<String, Long> credits = new TreeMap<>();
            JsonObject given = json.object("credits");
            given.members().keySet().forEach(replica -> credits.put(replica, given.number(replica)));
            return new LikeState(
                    json.flag("present"),
                    json.optionalText("version").map(LikeState::stamp),
                    json.optionalText("at").orElse(""),
                    credits);
        }

        private static Stamp stamp(String version) {
            try {
                return Stamp.parse(version);
            } catch (IllegalArgumentException e) {
                throw new JsonException(e.getMessage());
            }
        }

        /** Returns whether the registers are equal in all parts, as they must be after a merge. */
        public boolean isSameAs(LikeState other) {
            return present == other.present && stamp.equals(other.stamp) && credits.equals(other.credits);
        }
    }
}
